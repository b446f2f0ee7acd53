import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { ANONYMOUS_FINISHER, isOpen } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { JobCancelling } from '../job-cancelling.js'
import type { CommandWaits } from '../operating/command-waits.js'
import type { JobCopies } from './job-copies.js'

/** The parts with which {@link LateFinishes} and `JobMoves` work. */
export interface RedriveParts {
  readonly groups: GroupPort
  readonly waits: CommandWaits
  readonly cancelling: JobCancelling
  readonly copies: JobCopies
}

/** Ends jobs that a worker has finished after it had lost them, as a delete of SQS does. */
export class LateFinishes {
  readonly #context: EngineContext
  readonly #parts: RedriveParts

  constructor(context: EngineContext, parts: RedriveParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Makes a job done although it is dead, or another worker has it. That worker is told as of a cancellation, and keeps
   * the job's key until it has stopped. The caller must have checked the receipt, and the permissions of its sender.
   * @param evenIfHeld  false: a job stays with the worker that has it
   * @param then  called after the commit, with whether the job gets no further attempt
   */
  finish(group: string, offset: number, evenIfHeld: boolean, then: (hasEnded: boolean) => void): void {
    const { jobs, queue } = this.#context
    const { groups, waits, cancelling, copies } = this.#parts
    const job = jobs.ofMessage(group, offset)
    const copy = job?.state === 'dead' ? copies.copyOf(job) : undefined
    const busy = [job, copy].find(
      (each) => each && (jobs.isPending(each.rowId) || !groups.of(each.attributes.group).prepare()),
    )
    if (busy) return waits.whenSure(busy.attributes.group, false, () => this.finish(group, offset, evenIfHeld, then))
    if (job?.stage === 'queued' && !evenIfHeld && groups.of(group).holderOf(offset).mayBeInWork) return then(false)
    if (job?.stage === 'queued' || job?.stage === 'dead') this.#end(job)
    if (copy && isOpen(copy)) cancelling.cancel(copy, 'asked', 'a worker that finished the original')
    cancelling.flush([])
    queue.whenCommitted(() => then(true))
  }

  #end(job: JobRow): void {
    const { jobs, state } = this.#context
    const { rowId, attributes, offset, stage, attempt } = job
    if (stage === 'dead') {
      if (state.groups.get(attributes.group)?.dead.has(offset))
        this.#parts.groups.of(attributes.group).discard([offset])
      jobs.step(job, { type: 'retry' })
    } else this.#parts.cancelling.withdraw(job)
    jobs.step(jobs.get(rowId)!, { type: 'finish', attempt, finisher: ANONYMOUS_FINISHER })
  }
}
