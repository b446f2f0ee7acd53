import { baseOffsetOf, type DecodedRecord, type GomqError, isHole } from '@gomq/protocol'
import type { ListedJob } from '@gomq/protocol/internal'
import { ReadableBatches } from '../delivery/readable-batches.js'
import type { EngineContext } from '../engine-context.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import { DEAD_LETTER_HEADERS } from '../groups/failures/dead-letter.js'
import { messageState } from '../groups/operating/message-state.js'
import { READ_BYTES_MAX } from '../limits.js'
import type { LogReads } from '../log-reads.js'
import { CANCEL_REASONS, cancelReasonOf, type Job, NO_DETAIL } from '../state/jobs/job.js'
import { storedRecord } from '../stored-record.js'

/** The fields of a {@link ListedJob} that depend on its state. */
type Standing = Pick<ListedJob, 'state' | 'attempt' | 'atMs' | 'progress' | 'error' | 'code'>

/** A job whose report needs a record from the log. */
export interface Report {
  readonly listed: ListedJob
  /** The offset of its result or its dead letter; {@link NO_DETAIL}: nothing must be read. */
  readonly detail: number
}

/** The last progress of a job. */
interface Progress {
  readonly attempt: number
  readonly value: Uint8Array
  readonly number: number
}

const NOTHING = { atMs: null, progress: null, error: null, code: null }

/** Stands for a child that is unknown although its parent still holds its children. Its id is empty. */
export const MISSING_CHILD: ListedJob = {
  ...{ ...NOTHING, id: '', group: '', topic: '', offset: 0, state: 'cancelled', attempt: 0, result: null, children: 0 },
  error: 'it was erased, or its dedupeId was that of a message that is no job',
  version: '',
}

/** Describes committed jobs for their callers, and keeps their progress. */
export class JobReports {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #reads: LogReads
  readonly #readable: ReadableBatches | undefined
  readonly #progress = new Map<number, Progress>()
  #progressCount = 0

  constructor(context: EngineContext, groups: ConsumerGroups, reads: LogReads) {
    const { inflate, crc32 } = context.options
    this.#context = context
    this.#groups = groups
    this.#reads = reads
    this.#readable = inflate && new ReadableBatches(inflate, crc32)
  }

  /** @param value  is copied, because it is a view of a frame */
  setProgress(key: number, attempt: number, value: Uint8Array): void {
    this.#progress.set(key, { attempt, value: new Uint8Array(value), number: ++this.#progressCount })
  }

  forgetProgress(key: number): void {
    this.#progress.delete(key)
  }

  /** The job as it is now. {@link complete} adds what is in the log. */
  report(job: Job, wantsResult: boolean): Report {
    const { key, offset, stage, detail, kind } = job
    const { state, attempt, atMs, progress, error, code } = this.#standingOf(job)
    const step = progress === null ? '' : `${this.#context.options.epoch}.${this.#progress.get(key)!.number}`
    const listed = {
      id: this.#context.state.jobs.idOf(key)!,
      group: kind.group,
      topic: kind.topic,
      offset,
      state,
      attempt,
      atMs,
      progress,
      result: null,
      error,
      code,
      children: job.wait?.after.length ?? 0,
      version: `${state} ${attempt} ${step}`,
    }
    return { listed, detail: stage === 'dead' || (stage === 'done' && wantsResult) ? detail : NO_DETAIL }
  }

  /**
   * Reads results and causes, a limited number of bytes but at least one.
   * @param then  gets for each report the job, the error of its read, or undefined if it was not read
   */
  complete(reports: readonly Report[], then: (jobs: (ListedJob | GomqError | undefined)[]) => void): void {
    const offsets = new Set(reports.map(({ detail }) => detail))
    offsets.delete(NO_DETAIL)
    const keep = (batch: Uint8Array) => this.#readable?.of(batch) ?? batch
    this.#reads.readEach(
      [...offsets],
      () => true,
      READ_BYTES_MAX,
      keep,
      ({ kept, gone, damaged, error }) => {
        const missing = new Set(gone)
        then(
          reports.map(({ listed, detail }) => {
            if (detail === NO_DETAIL) return listed
            const batch = kept.get(detail)
            if (batch === undefined && !missing.has(detail)) return damaged.get(detail) ?? error
            const index = batch && detail - baseOffsetOf(batch)
            return withRecord(
              listed,
              batch === undefined || isHole(batch, index!) ? undefined : storedRecord(batch, index!),
            )
          }),
        )
      },
    )
  }

  #standingOf(job: Job): Standing {
    const { key, stage, offset, attempt, atMs, kind } = job
    if (stage === 'done') return { state: stage, attempt, atMs, progress: null, error: null, code: null }
    const { groups, delays } = this.#context.state
    const group = groups.get(kind.group)
    const last = group?.failed.of(offset).findLast(({ isCancelled }) => !isCancelled)
    const failure = last === undefined ? {} : { error: last.error, code: last.details?.code ?? null }
    if (stage === 'cancelled')
      return { ...NOTHING, state: stage, attempt, atMs, error: CANCEL_REASONS[cancelReasonOf(job)] }
    if (stage === 'dead') return { ...NOTHING, state: stage, attempt, atMs, ...failure }
    if (stage === 'blocked') return { ...NOTHING, state: stage, attempt }
    const { nowMs } = this.#context.delivery
    if (stage === 'delayed') {
      const dueMs = delays.dueMsOf(key) ?? nowMs
      return { ...NOTHING, attempt, ...(dueMs > nowMs ? { state: stage, atMs: dueMs } : { state: 'queued' }) }
    }
    const work = this.#groups.workOf(kind.group)
    const now = group && messageState({ state: this.#context.state, group, work, nowMs }, offset)
    const failures = now?.failures ?? 0
    const known = { ...NOTHING, ...(failures > 0 && failure) }
    // A job that has just ended stays in work until its end has committed.
    const coming = this.#context.jobs.get(key)
    const ending = coming?.stage === 'done' || coming?.stage === 'dead' ? coming.attempt : undefined
    const running = ending ?? (now?.state === 'inWork' && now.isBegun ? now.attempt : undefined)
    if (running !== undefined) {
      const progress = this.#progress.get(key)
      const value = progress?.attempt === running ? progress.value : null
      return { ...known, state: 'inWork', attempt: running, progress: value }
    }
    const dueMs = now?.state === 'waiting' && now.dueMs > nowMs ? now.dueMs : null
    const state = failures > 0 ? 'retrying' : dueMs === null ? 'queued' : 'delayed'
    return { ...known, state, attempt: failures, atMs: dueMs }
  }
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
    return { ...job, error: header(DEAD_LETTER_HEADERS.cause), code: header(DEAD_LETTER_HEADERS.code) }
  }
  if (record === undefined) return { ...job, code: 'OFFSET_OUT_OF_RANGE', error: 'its result is no longer in the log' }
  return record.headers === null
    ? { ...job, result: record.value }
    : { ...job, code: header('code'), error: header('error') }
}
