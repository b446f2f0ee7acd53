import { baseOffsetOf, type DecodedRecord, GomqError, isHole } from '@gomq/protocol'
import type { LoggedLine } from '@gomq/protocol/internal'
import { batchOfRanges, type DescribedJob, isJobEnd, jobTraitsOf, type ListedJob } from '@gomq/protocol/internal'
import type { Principal } from '../../access/principal.js'
import { ReadableBatches } from '../../delivery/readable-batches.js'
import type { EngineContext } from '../../engine-context.js'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import { CAUSES } from '../../groups/failures/causes.js'
import { DEAD_LETTER_HEADERS } from '../../groups/failures/dead-letter.js'
import { JOB_PAGE_BYTES_MAX, READ_BYTES_MAX } from '../../limits.js'
import type { LogReads } from '../../log-reads.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { FailedAttempt } from '../../state/groups/failed-attempts.js'
import { CANCEL_REASONS, cancelReasonOf, type Job, NO_DETAIL } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/transition.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'
import { storedRecord } from '../../stored-record.js'
import { failureIn, lineIn } from '../job-results.js'
import { mayChangeJob } from './job-access.js'
import type { JobError } from './job-filter.js'

/** A job whose report needs a record from the log. */
export interface Report {
  readonly listed: ListedJob
  /** The offset of its result or its dead letter; {@link NO_DETAIL}: nothing must be read. */
  readonly detail: number
  /** The offset of its last failed attempt, if that must be read. */
  readonly failure?: number | undefined
}

/** A described job, with what only the admin API shows. */
export interface JobDetails extends DescribedJob {
  /** Null: nobody has asked for it, or the user may not know who. */
  readonly cancelledBy: string | null
  readonly mayChange: boolean
  /** Whether it is cancelled, and its handler has not ended. */
  readonly isStopping: boolean
}

const NOTHING = { atMs: null, progress: null, error: null, code: null }

/** Stands for a child that is unknown although its parent still holds its children. Its id is empty. */
export const MISSING_CHILD: ListedJob = {
  ...{ ...NOTHING, id: '', group: '', topic: '', offset: 0, state: 'cancelled', attempt: 0, result: null, children: 0 },
  error: 'it was erased, or its dedupeId was that of a message that is no job',
  version: '',
}

/** Stands for a child that the caller may not see. */
export const HIDDEN_CHILD: Report = {
  listed: { ...MISSING_CHILD, error: 'your user may not read its topic', code: 'NOT_AUTHORIZED' },
  detail: NO_DETAIL,
}

/** Describes committed jobs for their callers. */
export class JobReports {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #reads: LogReads
  readonly #readable: ReadableBatches | undefined

  constructor(context: EngineContext, groups: ConsumerGroups, reads: LogReads) {
    const { inflate, crc32 } = context.options
    this.#context = context
    this.#groups = groups
    this.#reads = reads
    this.#readable = inflate && new ReadableBatches(inflate, crc32)
  }

  /** The job as it is now. {@link complete} adds what is in the log. */
  report(job: JobRow, wantsResult: boolean): Report {
    const { key, offset, stage, detail, state, attempt, dueMs } = job
    const { group, topic } = job.kind
    const { jobs } = this.#context.state
    const hasDueTime = dueMs > (state === 'delayed' ? 0 : this.#context.delivery.nowMs)
    const atMs = isJobEnd(state) ? job.atMs : hasDueTime ? dueMs : null
    const told = this.#context.jobs.runs.progressOf(key)
    const progress = state === 'inWork' && told?.attempt === attempt ? told : undefined
    const step = progress === undefined ? '' : `${this.#context.options.epoch}.${progress.number}`
    const failures = state === 'inWork' ? attempt - 1 : state === 'dead' || state === 'retrying' ? attempt : 0
    // The group has its latest errors in memory, which spares a read.
    const last = failures > 0 ? recentFailuresOf(this.#context.state, group, offset).at(-1) : undefined
    const knowsError = failures <= 0 || (last?.attempt === failures && !last.isRedriven)
    const failure = knowsError ? undefined : jobs.failuresOf(key).at(-1)
    const error = state === 'cancelled' ? CANCEL_REASONS[cancelReasonOf(job)] : (last?.error ?? null)
    const listed = {
      ...{ id: jobs.idOf(key)!, group, topic, offset, state, attempt, atMs },
      ...{ progress: progress?.value ?? null, result: null, error, code: last?.details?.code ?? null },
      children: job.wait?.after.length ?? 0,
      version: `${state} ${attempt} ${step}`,
    }
    return { listed, failure, detail: stage === 'dead' || (stage === 'done' && wantsResult) ? detail : NO_DETAIL }
  }

  /**
   * Reads results and causes, a limited number of bytes but at least one.
   * @param then  gets for each report the job, the error of its read, or undefined if it was not read
   */
  complete(reports: readonly Report[], then: (jobs: (ListedJob | GomqError | undefined)[]) => void): void {
    const offsets = reports.flatMap(({ detail, failure = NO_DETAIL }) => [detail, failure])
    this.#read(offsets, reports.length > 1 ? READ_BYTES_MAX : Number.POSITIVE_INFINITY, (find) => {
      const jobs = reports.map((report) => completed(report, find))
      // A job may need two records that are far apart.
      if (jobs.length < 2 || jobs.some(Boolean)) then(jobs)
      else this.complete(reports.slice(0, jobs.length >> 1), (some) => then(jobs.map((_, i) => some[i])))
    })
  }

  /** @param then  gets by key the error of each of these jobs that has one, unless it is done */
  errorsOf(keys: readonly number[], then: (errors: ReadonlyMap<number, JobError>) => void): void {
    const { jobs, state } = this.#context
    const errors = new Map<number, JobError>()
    const reports = keys
      .flatMap((key) => jobs.committed(key) ?? [])
      .map((job) => {
        // A group leaves the details out of its own record if many jobs fail at once.
        const isKept = job.state === 'retrying' || job.state === 'inWork'
        const kept = isKept ? state.jobs.failuresOf(job.key).at(-1) : undefined
        const recent = recentFailuresOf(state, job.kind.group, job.offset).at(-1)
        return { ...this.report(job, false), key: job.key, kept, recent }
      })
    const take = (report: (typeof reports)[number], find: Find) => {
      const { key, listed, detail, recent, kept = report.failure } = report
      const job = completed(report, find)
      if (job === undefined || (kept !== undefined && find(kept) === undefined)) return false
      const { error: text, topic, group } = job instanceof GomqError ? listed : job
      const letter = decodedAt(detail, find, ({ headers }) => headers)
      const failures = [recent, kept === undefined ? undefined : decodedAt(kept, find, failureIn)]
      const causes =
        letter?.[DEAD_LETTER_HEADERS.group] === group && letter[DEAD_LETTER_HEADERS.cause] === text
          ? letter[DEAD_LETTER_HEADERS.causes]
          : failures.find((each) => each?.error === text && each.details?.causes)?.details?.causes
      if (text !== null) errors.set(key, [text, typeof causes === 'string' ? causes : null, topic])
      return true
    }
    const read = (left: typeof reports, count: number) => {
      if (left.length === 0) return then(errors)
      const offsets = left
        .slice(0, count)
        .flatMap(({ detail, failure, kept }) => [detail, kept ?? failure ?? NO_DETAIL])
      this.#read(offsets, count > 1 ? READ_BYTES_MAX : Number.POSITIVE_INFINITY, (find) => {
        const unread = left.filter((report, i) => i >= count || !take(report, find))
        // A job may need two records that are far apart.
        read(unread, unread.length < left.length ? unread.length : Math.ceil(count / 2))
      })
    }
    read(reports, reports.length)
  }

  /**
   * Reads all about the first of these jobs, and about as many more as fit into a page.
   * @param then  gets them in their order, or why the first cannot be read
   */
  describe(principal: Principal, jobs: readonly JobRow[], then: (jobs: JobDetails[] | GomqError) => void): void {
    const reports = jobs.map((job) => ({
      ...this.report(job, true),
      known: this.#knownOf(principal, job),
      source: this.#context.state.jobs.updates.sourceOf(job.offset),
    }))
    const readFirst = (count: number) => {
      const some = reports.slice(0, count)
      const offsets = some.flatMap(({ source, detail, failure = NO_DETAIL }) => [source, detail, failure])
      this.#read(offsets, count > 1 ? JOB_PAGE_BYTES_MAX : Number.POSITIVE_INFINITY, (find) => {
        const page: JobDetails[] = []
        for (const report of some) {
          const [job, stored] = [completed(report, find), find(report.source)]
          if (job === undefined || stored === undefined) break
          if (job instanceof GomqError) return then(page.length > 0 ? page : job)
          if (stored instanceof GomqError) return then(page.length > 0 ? page : stored)
          const { progress, ...known } = report.known
          const message =
            stored && batchOfRanges(stored.batch, [stored.index, stored.index + 1], this.#context.options.crc32)
          page.push({ job: { ...job, progress }, ...known, message })
        }
        // The log is read in its own order, which may not be that of the page.
        if (page.length === 0 && count > 1) readFirst(count >> 1)
        else then(page)
      })
    }
    readFirst(reports.length)
  }

  /** The failed attempts of a group's message, the oldest first. A job keeps those that the group has forgotten. */
  failuresOf(group: string, offset: number, then: (failed: FailedAttempt[]) => void): void {
    const { jobs } = this.#context.state
    const offsets = jobs.failuresOf(jobs.ofMessage(group, offset)?.key ?? -1)
    this.#read(offsets, Number.POSITIVE_INFINITY, (find) => {
      const all = [
        ...recentFailuresOf(this.#context.state, group, offset),
        ...offsets.flatMap((at) => decodedAt(at, find, failureIn) ?? []),
      ]
      const distinct = new Map(all.map((each) => [`${each.atMs} ${each.attempt}`, each]))
      then([...distinct.values()].sort((a, b) => a.atMs - b.atMs || a.attempt - b.attempt))
    })
  }

  /** The lines of a job's log that can be read, the oldest first. */
  linesOf(key: number, then: (lines: LoggedLine[]) => void): void {
    const offsets = this.#context.state.jobs.linesOf(key)
    this.#read(offsets, Number.POSITIVE_INFINITY, (find) =>
      then(offsets.flatMap((at) => decodedAt(at, find, lineIn) ?? [])),
    )
  }

  /** What {@link describe} knows without the log. */
  #knownOf(principal: Principal, { key, offset, name, kind, stage, cancelledBy }: Job) {
    const { state, jobs } = this.#context
    const member = this.#groups.workOf(kind.group)?.holders.of(offset).member
    // A worker that reports no starts is known only while it has the job, and when it has settled it.
    const taken = member !== undefined && !member.reportsStarts && member.heldFrom(offset, 1)[0]
    const run = taken
      ? {
          begunMs: taken.sinceMs,
          worker: partsOfSessionKey(member.connection.clientId).clientId,
          process: member.process,
        }
      : jobs.runs.of(key)
    const seesClients = principal.isMonitor || principal.mayManage([kind.topic])
    return {
      name: name ?? null,
      maxAttempts: jobTraitsOf(kind.topic).maxAttempts ?? state.groups.get(kind.group)?.settings.maxAttempts,
      begunMs: run === undefined ? null : Math.floor(run.begunMs),
      worker: run !== undefined && seesClients ? run.worker : null,
      process: seesClients ? run?.process : undefined,
      cancelledBy: (seesClients && cancelledBy) || null,
      isStopping: stage === 'cancelled' && member?.hasBegun(offset) === true,
      mayChange: mayChangeJob(principal, kind),
      progress: jobs.runs.progressOf(key)?.value ?? state.jobs.runs.progressOf(key) ?? null,
    }
  }

  #read(offsets: readonly number[], bytesMax: number, then: (find: Find) => void): void {
    const wanted = new Set(offsets)
    wanted.delete(NO_DETAIL)
    const keep = (batch: Uint8Array) => this.#readable?.of(batch) ?? batch
    const anyTopic = () => true
    this.#reads.readEach([...wanted], anyTopic, bytesMax, keep, ({ kept, gone, damaged, error }) => {
      const missing = new Set(gone)
      then((offset) => {
        const batch = kept.get(offset)
        if (batch === undefined) return missing.has(offset) ? null : (damaged.get(offset) ?? error)
        const index = offset - baseOffsetOf(batch)
        return isHole(batch, index) ? null : { batch, index }
      })
    })
  }
}

/** The failed attempts of a message that its group still has in memory, the oldest first. */
export function recentFailuresOf({ groups }: CommittedState, group: string, offset: number): FailedAttempt[] {
  return (groups.get(group)?.failed.of(offset) ?? []).filter(({ isCancelled }) => !isCancelled)
}

/** Finds a record that was to be read. Null: it is no longer in the log. Undefined: it was not read. */
type Find = (offset: number) => { readonly batch: Uint8Array; readonly index: number } | null | GomqError | undefined

/** Undefined if it cannot be read. */
function decodedAt<T>(offset: number, find: Find, decode: (record: DecodedRecord) => T): T | undefined {
  const stored = find(offset)
  return stored && !(stored instanceof GomqError) ? decode(storedRecord(stored.batch, stored.index)) : undefined
}

function completed({ listed: known, detail, failure }: Report, find: Find): ListedJob | GomqError | undefined {
  if (failure !== undefined && find(failure) === undefined) return undefined
  const failed = failure === undefined ? undefined : decodedAt(failure, find, failureIn)
  const listed = failed === undefined ? known : { ...known, error: failed.error, code: failed.details?.code ?? null }
  if (detail === NO_DETAIL) return listed
  const stored = find(detail)
  if (stored === undefined || stored instanceof GomqError) return stored
  return withRecord(listed, stored === null ? undefined : storedRecord(stored.batch, stored.index))
}

/** @param record  its result or its dead letter; undefined: it is no longer in the log */
function withRecord(job: ListedJob, record: DecodedRecord | undefined): ListedJob {
  const header = (name: string) => {
    const value = record?.headers?.[name]
    return typeof value === 'string' ? value : null
  }
  if (job.state === 'dead') {
    // A message that is a dead letter itself gets no new one, and its headers tell of another group.
    if (header(DEAD_LETTER_HEADERS.group) !== job.group) return job
    if (header(DEAD_LETTER_HEADERS.cause) === CAUSES.forgotten && job.error !== null) return job
    return { ...job, error: header(DEAD_LETTER_HEADERS.cause), code: header(DEAD_LETTER_HEADERS.code) }
  }
  if (record === undefined) return { ...job, code: 'OFFSET_OUT_OF_RANGE', error: 'its result is no longer in the log' }
  return record.headers === null
    ? { ...job, result: record.value }
    : { ...job, code: header('code'), error: header('error') }
}
