import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { EngineContext } from '../engine-context.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { GroupWork } from '../groups/group-work.js'
import { QueuedJobCancelling } from '../groups/operating/queued-job-cancelling.js'
import type { ControlRecord } from '../state/control-record.js'
import { endOfWait } from '../state/delays/delays.js'
import type { CancelReason, Job } from '../state/jobs/job.js'

/** Ends jobs, and sees to it that their messages do not run. {@link flush} stores both in one atomic unit. */
export class JobCancelling {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #delayed: DelayedMessages
  readonly #queued: QueuedJobCancelling
  #unpublished: number[] = []

  constructor(context: EngineContext, groups: ConsumerGroups, delayed: DelayedMessages) {
    this.#context = context
    this.#groups = groups
    this.#delayed = delayed
    this.#queued = new QueuedJobCancelling(context, groups)
  }

  /** Cancels a delayed or blocked job. Its message is never published, so other groups do not get it either. */
  cancelUnpublished(job: Job, reason: CancelReason, records: ControlRecord[], nowMs: number, by?: string): void {
    const { jobs, state } = this.#context
    jobs.cancel(job, reason, by)
    this.#unpublished.push(job.key)
    records.push(...state.dedupeIds.freeing([job.key], nowMs))
  }

  /** @param work  that of the job's group, which must be ready; undefined: there is no such group */
  cancelQueued(job: Job, work: GroupWork | undefined, reason: CancelReason, by?: string): void {
    this.#queued.cancel(job, work, reason, by)
  }

  /** Appends all noted changes of jobs and groups, together with `records`. */
  flush(records: readonly ControlRecord[], nowMs: number, onCommitted?: () => void): void {
    const unpublished = this.#unpublished
    this.#unpublished = []
    this.#queued.write(unpublished.length === 0 ? records : [endOfWait(unpublished), ...records], nowMs, () => {
      this.#delayed.forgetRead(unpublished)
      onCommitted?.()
    })
    this.#groups.handOut(nowMs)
    this.#groups.records.flushIfIdle(nowMs)
  }
}
