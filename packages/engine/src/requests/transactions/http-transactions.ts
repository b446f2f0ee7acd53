import { isJobsFull, jobTraitsOf } from '@gomq/protocol'
import type { Principal } from '../../access/principal.js'
import type { Reply } from '../../calls/reply.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import type { AddedBatch, HttpSuspension, LeasedMessage } from '../../job-table/job-port.js'
import type { Acks, ResolvedAcks, Stored, TransactionContent } from './transaction.js'
import type { TransactionPlan, TransactionSteps } from './transaction-steps.js'

const NOTHING_HELD: ResolvedAcks = { held: [], suspended: [], ofSubscriptions: [] }

const NO_ACKS: Acks = {
  acknowledgesNothing: true,
  acknowledges: () => false,
  settlesIn: () => false,
  resolve: () => NOTHING_HELD,
}

/** Runs the {@link TransactionSteps} for callers without a connection. They have checked the permission to publish. */
export class HttpTransactions {
  readonly #context: EngineContext
  readonly #steps: TransactionSteps
  readonly #groups: ConsumerGroups

  constructor(context: EngineContext, steps: TransactionSteps, groups: ConsumerGroups) {
    this.#context = context
    this.#steps = steps
    this.#groups = groups
  }

  /**
   * Adds jobs.
   * @param reply  called when they have committed
   * @throws GomqError  nothing is stored
   */
  addJobs(
    principal: Principal,
    added: AddedBatch | readonly AddedBatch[],
    nowMs: number,
    reply: Reply<Stored>,
    sender: Pick<TransactionContent, 'isFollowUp' | 'isUrgent' | 'addedBy'> = {},
  ): void {
    this.#steps.apply(this.#plan(principal, [added].flat(), sender, NO_ACKS, nowMs), nowMs, reply)
  }

  /** See `JobPort.suspend`. */
  suspend(principal: Principal, message: LeasedMessage, { added, ...terms }: HttpSuspension): void {
    const { nowMs } = this.#context.delivery
    const { group, offset } = message
    const resolve = (): ResolvedAcks => {
      message.checkHeld()
      const held = {
        coordinator: this.#groups.coordinatorOf(group)!,
        ranges: [offset, offset + 1],
        settle: message.settle,
      }
      return { ...NOTHING_HELD, held: [held], suspended: [{ ...terms, group, offset }] }
    }
    const rest = { isFollowUp: true, addedBy: { group, offsets: [offset] }, suspensions: [terms] }
    // The worker gets its answer as it does for any other outcome.
    this.#steps.apply(this.#plan(principal, added, rest, { ...NO_ACKS, resolve }, nowMs), nowMs, () => {})
  }

  /**
   * If a full broker refuses follow-up jobs, this plans them again as urgent ones, with a priority above that of the
   * running job. A client with a connection does so itself.
   */
  #plan(
    principal: Principal,
    added: readonly AddedBatch[],
    rest: Omit<TransactionContent, 'batches'>,
    acks: Acks,
    nowMs: number,
  ): TransactionPlan {
    const plan = (content: TransactionContent) =>
      this.#steps.plan({ principal, connection: undefined, content, acks }, nowMs)
    const [batches, ids, jobs] = [
      added.map(({ batch }) => batch),
      added.map(({ ids }) => ids),
      added.map(({ jobs }) => jobs),
    ]
    try {
      return plan({ ...rest, batches, ids, jobs })
    } catch (error) {
      const running = rest.addedBy && this.#context.jobs.ofMessage(rest.addedBy.group, rest.addedBy.offsets[0]!)
      if (!running || !isJobsFull(error) || !added.every(({ promoted }) => promoted)) throw error
      const { priority = 0 } = jobTraitsOf(running.attributes.topic)
      return plan({ ...rest, batches: added.map((each) => each.promoted!(priority)), ids, jobs, isUrgent: true })
    }
  }
}
