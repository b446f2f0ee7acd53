import type { EngineContext } from '../context/engine-context.js'
import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { GroupPort } from '../groups/group-port.js'
import type { TakenChanges } from '../job-table/job-port.js'
import type { ControlRecord } from '../state/control-record.js'
import { endOfWait } from '../state/delays/delays.js'
import type { CancelReason } from '../state/jobs/job.js'
import type { JobRow } from '../state/jobs/job-transition.js'

/** Ends jobs, and sees to it that their messages do not run. {@link flush} stores both in one atomic unit. */
export class JobCancelling {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #delayed: DelayedMessages
  readonly #unpublished: number[] = []
  /** The published messages, by group. */
  readonly #queued = new Map<string, number[]>()

  constructor(context: EngineContext, groups: GroupPort, delayed: DelayedMessages) {
    this.#context = context
    this.#groups = groups
    this.#delayed = delayed
  }

  /** The group of a published job must be ready. Any other job is never published, so no group gets its message. */
  cancel(job: JobRow, reason: CancelReason, by: string | undefined): void {
    this.#context.jobs.step(job, { type: 'cancel', reason, by })
    if (job.stage === 'queued') this.withdraw(job)
    else this.#unpublished.push(job.offset)
  }

  /** Keeps the published message of a job from running. The job must have taken its step. */
  withdraw({ attributes, offset }: JobRow): void {
    if (!this.#queued.get(attributes.group)?.push(offset)) this.#queued.set(attributes.group, [offset])
  }

  /** Appends all pending changes of jobs and groups, with `records` and `batches`. Does nothing if all can wait. */
  flush(records: readonly ControlRecord[], onCommitted?: () => void, batches: TakenChanges['batches'] = []): void {
    const { state, jobs } = this.#context
    const unpublished = this.#unpublished.splice(0)
    const ended = unpublished.length === 0 ? [] : [endOfWait(unpublished), ...state.dedupeIds.freeing(unpublished)]
    const all = [...ended, ...records]
    for (const [name, offsets] of this.#queued) this.#groups.of(name).cancel(offsets)
    this.#queued.clear()
    const handleCommitted = () => {
      this.#delayed.forgetRead(unpublished)
      onCommitted?.()
    }
    if (all.length > 0 || jobs.hasUrgentChanges) this.#groups.write(batches, all, handleCommitted)
  }
}
