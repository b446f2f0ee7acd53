import { JOB_KEEP_MS_MIN, type RunningMessages } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { TABLE_RESERVE_SHARE } from '../../limits.js'
import { DueOffsets } from '../../state/delays/due-offsets.js'
import type { Job } from '../../state/jobs/job.js'
import { ENDED_JOB_BYTES } from '../../state/jobs/job-usage.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'
import { NOTHING, sumOf, type TableUsage, UsageByUser } from '../../state/usage-by-user.js'
import { JobsByHandler } from '../flows/jobs-by-handler.js'

/** Milliseconds between two looks at which handlers still run. */
const REVIEW_MS = 500

/** Ended jobs, with the memory that each took when it came. */
class SizedJobs {
  readonly byGroup = new UsageByUser()
  readonly #bytes = new OffsetNumbers()

  add({ rowId, attributes }: Job, extraBytes: number): void {
    this.#bytes.set(rowId, extraBytes)
    this.byGroup.add(attributes.group, 1, extraBytes)
  }

  /** @returns its bytes; undefined: it was not here */
  delete({ rowId, attributes }: Job): number | undefined {
    const extraBytes = this.#bytes.size === 0 ? undefined : this.#bytes.get(rowId)
    if (extraBytes === undefined) return undefined
    this.#bytes.delete(rowId)
    this.byGroup.add(attributes.group, -1, -extraBytes)
    return extraBytes
  }
}

/**
 * The ended jobs that a full table would drop, although their callers may still name them in `after` or read their
 * results (docs/decisions/0114). A job is _held_ while the handler that added it runs. If its caller is unknown, it
 * _lingers_ beside the table as far as a reserve goes: for a second, and while an attempt from before its end runs.
 * At the edge of memory the largest sets end. A refusal would stop a handler that adds more jobs than fit, for ever.
 */
export class SparedJobs {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #followUps = new JobsByHandler()
  readonly #kept = new SizedJobs()
  readonly #lingering = new SizedJobs()
  /** By row id: the ends of the jobs that linger for an earlier attempt. */
  readonly #ends = new DueOffsets()
  #reviewMs = 0
  #isReviewing = false
  /** See {@link #firstStartMs}; undefined: not needed since the last review. */
  #startMs: number | undefined

  constructor(context: EngineContext, groups: GroupPort) {
    this.#context = context
    this.#groups = groups
  }

  /** The kept jobs. They take capacity in the table. */
  get held(): TableUsage {
    return this.#kept.byGroup
  }

  /** When {@link review} may free a job. */
  get nextMs(): number | undefined {
    return this.#followUps.isEmpty && this.#ends.count === 0 ? undefined : this.#reviewMs
  }

  /** See {@link JobsByHandler.handlersOf}. */
  handlersOf(rowId: number): readonly number[] | undefined {
    return this.#followUps.handlersOf(rowId)
  }

  handleAdded(by: RunningMessages, rowIds: readonly number[]): void {
    this.#followUps.add(by, rowIds)
  }

  /**
   * Takes a job that would be dropped before its time, if it must stay.
   * @returns when to look at it again, unless {@link review} frees it before; undefined: it may go
   */
  spare(job: Job, nowMs: number): number | undefined {
    const { keptJobs } = this.#context.budget
    const extraBytes = ENDED_JOB_BYTES + this.#context.state.jobs.extraBytesOf(job.rowId)
    this.release(job)
    if (this.#followUps.has(job.rowId)) {
      this.#kept.add(job, extraBytes)
      return Number.POSITIVE_INFINITY
    }
    const reserves =
      keptJobs.memoryShareOf(sumOf(this.#lingering.byGroup, { count: 1, extraBytes })) / TABLE_RESERVE_SHARE
    const isFresh = nowMs < job.atMs + JOB_KEEP_MS_MIN
    if (isFresh ? reserves > 1 : reserves > 1 / 2 || job.atMs < this.#firstStartMs()) return undefined
    this.#lingering.add(job, extraBytes)
    keptJobs.expect(null, -1, -extraBytes)
    if (isFresh) return job.atMs + JOB_KEEP_MS_MIN
    this.#ends.set(job.rowId, job.atMs)
    return Number.POSITIVE_INFINITY
  }

  /** Makes the job an ordinary one again. Does nothing if it is not spared. */
  release(job: Job): void {
    this.#kept.delete(job)
    const extraBytes = this.#lingering.delete(job)
    if (extraBytes === undefined) return
    this.#context.budget.keptJobs.expect(null, 1, extraBytes)
    this.#ends.delete(job.rowId)
  }

  forget(job: Job): void {
    this.release(job)
    this.#followUps.delete(job.rowId)
  }

  /**
   * The row ids of the jobs that are spared no longer, if it is time to find out. Each needs a check before the next.
   */
  review(nowMs: number): Iterator<number> | undefined {
    if (this.#isReviewing || (nowMs < this.#reviewMs && (this.#followUps.isEmpty || !this.#isCrowded))) return undefined
    this.#reviewMs = nowMs + REVIEW_MS
    this.#startMs = undefined
    this.#isReviewing = this.nextMs !== undefined
    return this.#isReviewing ? this.#freed() : undefined
  }

  /** Whether the kept jobs take more memory than a reserve, and the table has used its own up. */
  get #isCrowded(): boolean {
    const { keptJobs } = this.#context.budget
    // A low limit of entries is no reason to drop them, also in a broker without a budget.
    const share = Number.isFinite(keptJobs.bytesMax)
      ? keptJobs.memoryShareOf(this.held)
      : this.held.count / keptJobs.fixedCountMax
    return share > TABLE_RESERVE_SHARE && keptJobs.memoryDepthOf(keptJobs.totalWith(NOTHING)) > 1
  }

  *#freed(): Generator<number> {
    yield* this.#followUps.review((group, offset) => this.#groups.of(group).holderOf(offset).mayBeInWork)
    for (const rowIds of this.#isCrowded ? this.#followUps.largestFirst() : []) {
      if (!this.#isCrowded) break
      yield* rowIds
    }
    this.#isReviewing = false
    while (this.#ends.count > 0 && this.#ends.firstMs! < this.#firstStartMs()) {
      const rowId = this.#ends.first!
      this.#ends.delete(rowId)
      yield rowId
    }
  }

  /** When the oldest running attempt of any job began. */
  #firstStartMs(): number {
    if (this.#startMs !== undefined) return this.#startMs
    const { stored, states, runs } = this.#context.jobs
    const startMsOf = (rowId: number) => runs.of(rowId)?.startedMs ?? stored.get(rowId)!.atMs
    this.#startMs = this.#groups.awaitsMembers ? 0 : Number.POSITIVE_INFINITY
    for (const group of stored.groupNames) {
      const first = states
        .listOf(group, 'inWork')
        ?.earliest((rowIds) => rowIds.map((rowId) => [rowId, startMsOf(rowId)]))
      if (first !== undefined) this.#startMs = Math.min(this.#startMs, startMsOf(first))
    }
    return this.#startMs
  }
}
