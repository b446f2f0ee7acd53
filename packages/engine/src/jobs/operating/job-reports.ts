import {
  attemptsMaxOf,
  batchOfRanges,
  batchWithRecords,
  type DescribedJob,
  GomqError,
  isJobEnd,
  jobTraitsOf,
  type ListedJob,
} from '@gomq/protocol'
import { mayChangeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { type JobLine, lineIn } from '../../job-table/job-results.js'
import { JOB_PAGE_BYTES_MAX, READ_BYTES_MAX } from '../../limits.js'
import { headerOf, storedRecord } from '../../records/stored-record.js'
import { NO_DETAIL } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'
import { ChildErrors } from './child-errors.js'
import type { ErrorSources, JobErrors } from './job-errors.js'
import { decodedAt, type Find, type RecordReads } from './record-reads.js'

/** A job whose report needs a record from the log. */
export interface Report {
  readonly listed: ListedJob
  /** The offset of its result; {@link NO_DETAIL}: none must be read. */
  readonly result: number
  readonly errors?: ErrorSources | undefined
  /** The user who asks. */
  readonly principal?: Principal
}

/** A described job, with what only the admin API shows. */
export interface JobDetails extends DescribedJob {
  /** Null: nobody has asked for it, or the user may not know who. */
  readonly cancelledBy: string | null
  /** The number of the attempt that began at `startedMs`; undefined: there is none. */
  readonly startedAttempt: number | undefined
  /** Undefined: it was not completed by hand. Null: the user may not know by whom, or that is not stored. */
  readonly completedBy: string | null | undefined
  /** Number of the children that it waits for; undefined: it is not blocked. */
  readonly blockingChildren: number | undefined
  readonly mayChange: boolean
  /** Whether it is cancelled, and its handler has not ended. */
  readonly isStopping: boolean
}

const NOTHING = { atMs: null, progress: null, error: null, code: null }

/** Stands for a child that is unknown although its parent still holds its children. Its id is empty. */
export const MISSING_CHILD: ListedJob = {
  ...NOTHING,
  id: '',
  group: '',
  topic: '',
  offset: 0,
  state: 'cancelled',
  attempt: 0,
  result: null,
  children: 0,
  error: 'it was erased, or its dedupeId was that of a message that is no job',
  version: '',
}

/** Stands for a child that the caller may not see. */
export const HIDDEN_CHILD: Report = {
  listed: { ...MISSING_CHILD, error: 'your user may not read its topic', code: 'NOT_AUTHORIZED' },
  result: NO_DETAIL,
}

/** Describes committed jobs for their callers. */
export class JobReports {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #reads: RecordReads
  readonly #errors: JobErrors
  readonly #childErrors: ChildErrors

  constructor(context: EngineContext, groups: GroupPort, reads: RecordReads, errors: JobErrors) {
    this.#context = context
    this.#groups = groups
    this.#reads = reads
    this.#errors = errors
    this.#childErrors = new ChildErrors(() => context.state.jobs, errors)
  }

  /** The job as it is now. {@link complete} adds its result or its error. */
  report(principal: Principal, job: JobRow, wantsResult: boolean): Report {
    const { rowId, offset, stage, detail, state, attempt, dueMs } = job
    const { group } = job.attributes
    const { jobs } = this.#context.state
    const hasDueTime = dueMs > (state === 'delayed' ? 0 : this.#context.delivery.nowMs)
    const atMs = isJobEnd(state) ? job.atMs : hasDueTime ? dueMs : null
    const reported = this.#context.jobs.runs.progressOf(rowId)
    const progress = state === 'inWork' && reported?.attempt === attempt ? reported : undefined
    const step = progress === undefined ? '' : `${this.#context.options.epoch}.${progress.number}`
    const listed = {
      id: jobs.idOf(rowId)!,
      group,
      topic: this.#context.jobs.topicInForce(job.attributes),
      offset,
      state,
      attempt,
      atMs,
      progress: progress?.value ?? null,
      result: null,
      error: null,
      code: null,
      children: job.wait?.after.length ?? 0,
      version: `${state} ${attempt} ${step}`,
    }
    return {
      listed,
      principal,
      errors: this.#errors.sourcesOf(job),
      result: stage === 'done' && wantsResult ? detail : NO_DETAIL,
    }
  }

  /**
   * Reads results and causes, a limited number of bytes but at least one.
   * @param then  gets for each report the job, the error of its read, or undefined if it was not read
   */
  complete(reports: readonly Report[], then: (jobs: (ListedJob | GomqError | undefined)[]) => void): void {
    const offsets = reports.flatMap(offsetsOf)
    this.#reads.read(offsets, reports.length > 1 ? READ_BYTES_MAX : Number.POSITIVE_INFINITY, (find) => {
      const jobs = reports.map((report) => completed(report, find))
      // A job may need two records that are far apart.
      if (jobs.length > 1 && !jobs.some(Boolean))
        return this.complete(reports.slice(0, jobs.length >> 1), (some) => then(jobs.map((_, i) => some[i])))
      const asked = jobs.map((job, i) => ({
        job: job instanceof GomqError ? undefined : job,
        principal: reports[i]!.principal,
      }))
      this.#childErrors.addTo(asked, (all) => then(all.map((job, i) => job ?? jobs[i])))
    })
  }

  /**
   * Reads all about the first of these jobs, and about as many more as fit into a page.
   * @param then  gets them in their order, or why the first cannot be read
   */
  describe(principal: Principal, jobs: readonly JobRow[], then: (jobs: JobDetails[] | GomqError) => void): void {
    const reports = jobs.map((job) => ({
      ...this.report(principal, job, true),
      known: this.#knownOf(principal, job),
      source: this.#context.state.jobs.updates.sourceOf(job.offset),
      checkpointAt: this.#context.state.jobs.checkpoints.byRowId.get(job.rowId) ?? NO_DETAIL,
    }))
    const answer = (page: JobDetails[]) =>
      this.#childErrors.addTo(
        page.map(({ job }) => ({ job, principal })),
        (all) => then(page.map((each, i) => ({ ...each, job: all[i]! }))),
      )
    const readFirst = (count: number) => {
      const some = reports.slice(0, count)
      const offsets = some.flatMap((report) => [report.source, report.checkpointAt, ...offsetsOf(report)])
      this.#reads.read(offsets, count > 1 ? JOB_PAGE_BYTES_MAX : Number.POSITIVE_INFINITY, (find) => {
        const page: JobDetails[] = []
        for (const report of some) {
          const [job, stored] = [completed(report, find), find(report.source)]
          if (job === undefined || stored === undefined) break
          if (report.checkpointAt !== NO_DETAIL && find(report.checkpointAt) === undefined) break
          if (job instanceof GomqError) return page.length > 0 ? answer(page) : then(job)
          if (stored instanceof GomqError) return page.length > 0 ? answer(page) : then(stored)
          const { progress, ...known } = report.known
          const checkpoint = decodedAt(report.checkpointAt, find, ({ value }) => value)
          const message = stored && this.#messageOf(stored.batch, stored.index, checkpoint)
          page.push({ job: { ...job, progress }, ...known, message })
        }
        // The log is read in its own order, which may not be that of the page.
        if (page.length === 0 && count > 1) readFirst(count >> 1)
        else answer(page)
      })
    }
    readFirst(reports.length)
  }

  /** The lines of a job's log that can be read, the oldest first. */
  linesOf(rowId: number, then: (lines: JobLine[]) => void): void {
    const offsets = this.#context.state.jobs.linesOf(rowId)
    this.#reads.read(offsets, Number.POSITIVE_INFINITY, (find) =>
      then(offsets.flatMap((at) => decodedAt(at, find, lineIn) ?? [])),
    )
  }

  /** A batch with only the message of a job. */
  #messageOf(batch: Uint8Array, index: number, checkpoint: Uint8Array | undefined): Uint8Array {
    const { crc32 } = this.#context.options
    const message = batchOfRanges(batch, [index, index + 1], crc32)
    if (checkpoint === undefined) return message
    return batchWithRecords(message, [0, 1], new Map([[0, { ...storedRecord(message, 0), checkpoint }]]), crc32)
  }

  /** What {@link describe} knows without the log. */
  #knownOf(principal: Principal, job: JobRow) {
    const { rowId, offset, name, attributes, stage, endedBy } = job
    const { state, jobs } = this.#context
    const { member, isStarted } = this.#groups.of(attributes.group).holderOf(offset)
    // A worker that reports no starts is known only while it has the job, and when it has settled it.
    const taken = member !== undefined && !member.reportsStarts && isStarted && member.heldFrom(offset, 1)[0]
    const run = taken
      ? {
          attempt: job.attempt,
          startedMs: taken.sinceMs,
          worker: partsOfSessionKey(member.connection.clientId).clientId,
          process: member.process,
        }
      : jobs.runs.of(rowId)
    const seesClients = principal.isMonitor || principal.mayManage([attributes.topic])
    const settings = state.groups.get(attributes.group)?.settings
    const ender = (seesClients && endedBy) || null
    // Releases up to 0.13.0 have not stored who completes a job.
    const isCompleted = stage === 'done' && (endedBy !== undefined || state.completions.has(rowId))
    return {
      name: name ?? null,
      maxAttempts:
        jobTraitsOf(jobs.topicInForce(attributes)).maxAttempts ??
        (settings && attemptsMaxOf(attributes.group, settings)),
      startedMs: run === undefined ? null : Math.floor(run.startedMs),
      startedAttempt: run?.attempt,
      worker: run !== undefined && seesClients ? run.worker : null,
      process: seesClients ? run?.process : undefined,
      cancelledBy: stage === 'cancelled' ? ender : null,
      completedBy: isCompleted ? ender : undefined,
      blockingChildren: job.state === 'blocked' ? jobs.parents.countBlocking(job) : undefined,
      isStopping: stage === 'cancelled' && member !== undefined && isStarted,
      mayChange: mayChangeJob(principal, attributes),
      progress: jobs.runs.progressOf(rowId)?.value ?? state.jobs.runs.progressOf(rowId) ?? null,
    }
  }
}

function offsetsOf({ result, errors }: Report): readonly number[] {
  return errors?.offsets ?? [result]
}

function completed({ listed, result, errors }: Report, find: Find): ListedJob | GomqError | undefined {
  if (errors !== undefined) {
    const last = errors.find(find)
    return last === undefined || last instanceof GomqError ? last : { ...listed, error: last.error, code: last.code }
  }
  if (result === NO_DETAIL) return listed
  const stored = find(result)
  if (stored === undefined || stored instanceof GomqError) return stored
  if (stored === null) return { ...listed, code: 'OFFSET_OUT_OF_RANGE', error: 'its result is no longer in the log' }
  const record = storedRecord(stored.batch, stored.index)
  return record.headers === null
    ? { ...listed, result: record.value }
    : { ...listed, code: headerOf(record, 'code'), error: headerOf(record, 'error') }
}
