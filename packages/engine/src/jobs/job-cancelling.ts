import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { EngineContext } from '../engine-context.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { GroupWork } from '../groups/group-work.js'
import { messageState } from '../groups/operating/message-state.js'
import type { ControlRecord } from '../state/control-record.js'
import { endOfWait } from '../state/delays/delays.js'
import type { CancelReason, Job } from '../state/jobs/job.js'

/** Ends jobs, and sees to it that their messages do not run. {@link flush} stores both in one atomic unit. */
export class JobCancelling {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #delayed: DelayedMessages
  /** The messages to cancel with the next flush, by group. */
  readonly #queued = new Map<string, { readonly work: GroupWork | undefined; readonly offsets: number[] }>()
  #unpublished: number[] = []

  constructor(context: EngineContext, groups: ConsumerGroups, delayed: DelayedMessages) {
    this.#context = context
    this.#groups = groups
    this.#delayed = delayed
  }

  /** Cancels a delayed or blocked job. Its message is never published, so other groups do not get it either. */
  cancelUnpublished(job: Job, reason: CancelReason, records: ControlRecord[], nowMs: number): void {
    const { jobs, state } = this.#context
    jobs.cancel(job, reason)
    this.#unpublished.push(job.key)
    records.push(...state.dedupeIds.freeing([job.key], nowMs))
  }

  /** @param work  that of the job's group, which must be ready; undefined: there is no such group */
  cancelQueued(job: Job, work: GroupWork | undefined, reason: CancelReason): void {
    const { offset, kind } = job
    const { state, delivery } = this.#context
    const group = state.groups.get(kind.group)
    const now = group && messageState({ state, group, work, nowMs: delivery.nowMs }, offset)
    const attempt = now?.state === 'inWork' && now.isBegun ? now.attempt : (now?.failures ?? 0)
    this.#context.jobs.cancel(job, reason, attempt)
    if (!this.#queued.get(kind.group)?.offsets.push(offset)) this.#queued.set(kind.group, { work, offsets: [offset] })
  }

  /** Appends all noted changes of jobs and groups, together with `records`. */
  flush(records: readonly ControlRecord[], nowMs: number, onCommitted?: () => void): void {
    const unpublished = this.#unpublished
    const all = unpublished.length === 0 ? [...records] : [endOfWait(unpublished), ...records]
    const then = [...this.#queued].map(([name, { work, offsets }]) => {
      const cancelled = work?.cancel(offsets, nowMs) ?? { marked: offsets, handleCommitted: undefined }
      if (cancelled.marked.length > 0) all.push({ kind: 'cancelled', name, offsets: cancelled.marked })
      return cancelled.handleCommitted
    })
    this.#queued.clear()
    this.#unpublished = []
    const handleCommitted = () => {
      this.#delayed.forgetRead(unpublished)
      for (const run of then) run?.()
      onCommitted?.()
    }
    if (all.length > 0 || this.#context.jobs.hasNotes) this.#groups.records.write([], nowMs, handleCommitted, all)
    this.#groups.handOut(nowMs)
    this.#groups.records.flushIfIdle(nowMs)
  }
}
