import type { Outbox } from '../outbox.js'
import type { Job, JobRun } from '../state/jobs/job.js'
import type { JobRunsRecord } from '../state/jobs/job-records.js'
import type { JobRuns } from '../state/jobs/job-runs.js'
import type { ReturnCause } from './job-port.js'

/** Most runs, and most values of progress, in one record. So it fits into one atomic unit with other batches. */
const RUNS_PER_RECORD = 500

/** The progress that the worker of a job has reported last. */
export interface Progress {
  readonly attempt: number
  /** msgpack. */
  readonly value: Uint8Array
  /** Grows with each progress that this leader gets. */
  readonly number: number
}

/**
 * Who has started which job, and how far it is, as far as no record says so. This causes no write of its own: it goes
 * into the next record of the groups. Progress does so only when its attempt ends, because it may be told very often.
 */
export class PendingJobRuns {
  readonly #committed: JobRuns
  readonly #nowMs: () => number
  readonly #outbox: Pick<Outbox, 'jobsMeasured'>
  readonly #progress = new Map<number, Progress>()
  #progressCount = 0
  /** Whether the last record had no space for all changes. */
  #hasRest = false
  /** The runs that have not committed, by row id. */
  readonly #latest = new Map<number, JobRun>()
  readonly #pending: (JobRun & { readonly rowIds: number[] })[] = []
  readonly #pendingProgress: (readonly [rowId: number, value: Uint8Array])[] = []

  constructor(committed: JobRuns, nowMs: () => number, outbox: Pick<Outbox, 'jobsMeasured'>) {
    this.#nowMs = nowMs
    this.#outbox = outbox
    this.#committed = committed
  }

  get hasChanges(): boolean {
    return this.#pending.length + this.#pendingProgress.length > 0
  }

  /** Whether the pending changes need a record of their own. */
  get isFull(): boolean {
    return this.#hasRest || Math.max(this.#pending.length, this.#pendingProgress.length) > RUNS_PER_RECORD
  }

  /** The running or last attempt of a job; undefined before the first. */
  of(rowId: number): JobRun | undefined {
    return this.#latest.get(rowId) ?? this.#committed.of(rowId)
  }

  /** Undefined: the job has told this leader none since its last stored change. */
  progressOf(rowId: number): Progress | undefined {
    return this.#progress.get(rowId)
  }

  /** @param value  is copied, because it is a view of a frame */
  setProgress(rowId: number, attempt: number, value: Uint8Array): void {
    this.#progress.set(rowId, { attempt, value: new Uint8Array(value), number: ++this.#progressCount })
  }

  /** Notes the job's progress for the next record, because its attempt ends. */
  keepProgress(rowId: number): void {
    const progress = this.#progress.get(rowId)
    if (progress !== undefined) this.#pendingProgress.push([rowId, progress.value])
  }

  forgetProgress(rowId: number): void {
    this.#progress.delete(rowId)
  }

  /** @param isClaimed  whether its worker has returned with the job. The attempt then keeps a known start */
  handleStarted(job: Job, run: JobRun, isClaimed = false): void {
    const known = this.of(job.rowId)
    if (isClaimed && known?.attempt === run.attempt && known.startedMs >= job.atMs) return
    this.#begin(job, run, known)
  }

  #begin({ rowId, attributes, stage, atMs }: Job, run: JobRun, earlier: JobRun | undefined): void {
    // A retry or a postponement waits on purpose, so only the first start counts.
    if (stage === 'queued' && run.attempt === 1 && (earlier === undefined || earlier.startedMs < atMs))
      this.#outbox.jobsMeasured?.(attributes.group, 'waited', Math.max(0, run.startedMs - atMs))
    this.#note(rowId, run, earlier?.postponements, earlier?.pausesInRow)
  }

  #note(rowId: number, run: JobRun, postponements?: number, pausesInRow?: number, handedOverOffset?: number): void {
    const last = this.#pending.at(-1)
    if (
      last?.startedMs === run.startedMs &&
      isSameAttempt(last, run) &&
      last.postponements === postponements &&
      last.pausesInRow === pausesInRow &&
      last.handedOverOffset === handedOverOffset
    )
      last.rowIds.push(rowId)
    else
      this.#pending.push({
        startedMs: run.startedMs,
        attempt: run.attempt,
        worker: run.worker,
        process: run.process,
        postponements,
        pausesInRow,
        handedOverOffset,
        rowIds: [rowId],
      })
    this.#latest.set(rowId, this.#pending.at(-1)!)
  }

  /** @param run  counts unless the start of this attempt was reported, which a quick handler leaves out */
  handleEnded(job: Job, run: JobRun): void {
    const known = this.of(job.rowId)
    const isKnown = known !== undefined && isSameAttempt(known, run)
    // A job that was redriven counts its attempts from 1 again.
    const isNew = !isKnown || (job.stage === 'queued' && known.startedMs < job.atMs)
    if (isNew) this.#begin(job, run, known)
    // A postponed job has the same attempt again, so a known start may be older than this dispatch.
    const startedMs = isNew ? run.startedMs : Math.max(known.startedMs, run.startedMs)
    this.#outbox.jobsMeasured?.(job.attributes.group, 'ran', Math.max(0, this.#nowMs() - startedMs))
    this.keepProgress(job.rowId)
  }

  /** Notes why a worker has left the job unfinished. @param assumed  stands in for a start that was never reported */
  handleReturned({ rowId, offset }: Job, cause: ReturnCause, assumed: JobRun): void {
    const run = this.of(rowId) ?? assumed
    const { postponements, pausesInRow, handedOverOffset } = run
    if (cause === 'pause' || cause === 'postponement')
      return this.#note(rowId, run, (postponements ?? 0) + 1, cause === 'pause' ? (pausesInRow ?? 0) + 1 : undefined)
    if (cause === 'handOver') this.#note(rowId, run, postponements, pausesInRow, offset)
    else if ((pausesInRow ?? handedOverOffset) !== undefined) this.#note(rowId, run, postponements)
  }

  /** Whether the job was handed over, and the record of that has not committed. */
  hasPendingHandOver(rowId: number): boolean {
    return this.#latest.get(rowId)?.handedOverOffset !== undefined
  }

  take(): { readonly record: JobRunsRecord; handleCommitted(): void } {
    const [runs, progress] = [
      this.#pending.splice(0, RUNS_PER_RECORD),
      this.#pendingProgress.splice(0, RUNS_PER_RECORD),
    ]
    this.#hasRest = this.hasChanges
    const handleCommitted = () => {
      for (const run of runs)
        for (const rowId of run.rowIds) if (this.#latest.get(rowId) === run) this.#latest.delete(rowId)
    }
    return { record: { kind: 'jobRuns', runs, progress }, handleCommitted }
  }
}

function isSameAttempt(one: JobRun, other: JobRun): boolean {
  return one.attempt === other.attempt && one.worker === other.worker && one.process === other.process
}
