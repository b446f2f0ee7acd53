import type { EngineContext } from '../../engine-context.js'
import type { ControlRecord } from '../../state/control-record.js'
import type { CancelReason, Job } from '../../state/jobs/job.js'
import type { ConsumerGroups } from '../consumer-groups.js'
import type { GroupWork } from '../group-work.js'
import { messageState } from './message-state.js'

/** Ends queued jobs, and cancels their messages in their groups. {@link write} stores both in one atomic unit. */
export class QueuedJobCancelling {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  /** The messages to cancel with the next write, by group. */
  readonly #queued = new Map<string, { readonly work: GroupWork | undefined; readonly offsets: number[] }>()

  constructor(context: EngineContext, groups: ConsumerGroups) {
    this.#context = context
    this.#groups = groups
  }

  /** @param work  that of the job's group; undefined: there is no such group */
  cancel(job: Job, work: GroupWork | undefined, reason: CancelReason, by: string | undefined): void {
    const { offset, kind } = job
    const { state, delivery } = this.#context
    const group = state.groups.get(kind.group)
    const now = group && messageState({ state, group, work, nowMs: delivery.nowMs }, offset)
    const attempt = now?.state === 'inWork' && now.isBegun ? now.attempt : (now?.failures ?? 0)
    this.#context.jobs.cancel(job, reason, by, attempt)
    if (!this.#queued.get(kind.group)?.offsets.push(offset)) this.#queued.set(kind.group, { work, offsets: [offset] })
  }

  /** Appends all noted changes of jobs and groups, together with `records`. Does nothing if all can wait. */
  write(records: readonly ControlRecord[], nowMs: number, onCommitted?: () => void): void {
    const all = [...records]
    const then = [...this.#queued].map(([name, { work, offsets }]) => {
      const cancelled = work?.cancel(offsets, nowMs) ?? { marked: offsets, handleCommitted: undefined }
      if (cancelled.marked.length > 0) all.push({ kind: 'cancelled', name, offsets: cancelled.marked })
      return cancelled.handleCommitted
    })
    this.#queued.clear()
    const handleCommitted = () => {
      for (const run of then) run?.()
      onCommitted?.()
    }
    if (all.length > 0 || this.#context.jobs.hasUrgentNotes) this.#groups.records.write([], nowMs, handleCommitted, all)
  }
}
