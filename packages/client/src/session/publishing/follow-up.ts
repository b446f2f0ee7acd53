import type { TransactPacket } from '@gomq/protocol'
import type { TransactionForm } from './transaction-form.js'

/** Pause between two attempts to store follow-up jobs in a full broker. */
const RETRY_MS = 50

/** After this time without capacity, the handlers that wait may be the ones that would have to free it. */
const DEADLOCK_MS = 2_000

/** For so long after a deadlock, the handlers of that group do not wait for the next. A cycle of queues has many. */
const DEADLOCK_KEPT_MS = 30_000

/** Jobs that the handler of a running job adds. */
export interface FollowUp {
  /** The group of the running job. */
  readonly group: string
  /** The message of the running job. Several, if their handlers share the transaction. */
  readonly offsets?: number[]
  /** The same jobs, of which those without a key run before the backlog. */
  readonly promoted?: (() => TransactionForm) | undefined
  /**
   * The keys, `unique` names and ids of the jobs. If both have such a list, only a common name orders two calls. Any
   * call may pass one whose list is empty.
   */
  readonly orderNames?: readonly string[] | undefined
  /** Notifies the worker of the running job that the jobs are promoted. */
  handlePromoted(): void
  /** Called each time that the jobs were refused, and wait. */
  handleBrokerFull?(): void
}

/**
 * Decides what follow-up jobs do when a full broker refuses them (docs/decisions/0114). They wait while other workers
 * free capacity. In the handler's own queue only they can free capacity, so there they must run before the backlog.
 */
export class CapacityWait {
  readonly followUp: FollowUp
  readonly #sinceMs: number
  readonly #waitMsMax: number
  readonly #deadlocks: Map<string, number>
  #isUrgent = false

  /** @param deadlocks  shared by the waits of a session: by group, until when its last deadlock counts */
  constructor(followUp: FollowUp, nowMs: number, timeoutMs: number, deadlocks: Map<string, number>) {
    this.#deadlocks = deadlocks
    this.followUp = followUp
    this.#sinceMs = nowMs
    // Later calls wait behind this one, and must get their own answer in time.
    this.#waitMsMax = timeoutMs / 2
  }

  /** What TRANSACT says of these jobs now. */
  get marks(): Pick<TransactPacket, 'isFollowUp' | 'isUrgent' | 'addedBy'> {
    const { group, offsets } = this.followUp
    return { isFollowUp: true, isUrgent: this.#isUrgent, addedBy: offsets && { group, offsets } }
  }

  /** When to send the jobs again; 'promote': at once, as urgent ones; undefined: the handler gets the refusal. */
  next({ jobs }: TransactionForm, nowMs: number): number | 'promote' | undefined {
    const { group } = this.followUp
    const isOwn = jobs?.some((each) => each?.group === group)
    const isDeadlock = nowMs - this.#sinceMs >= DEADLOCK_MS
    if (isDeadlock) this.#deadlocks.set(group, nowMs + DEADLOCK_KEPT_MS)
    if (!this.#isUrgent && (isOwn || nowMs < (this.#deadlocks.get(group) ?? nowMs))) {
      this.#isUrgent = true
      return 'promote'
    }
    const atMs = nowMs + RETRY_MS
    return atMs > this.#sinceMs + this.#waitMsMax || (isOwn && isDeadlock) ? undefined : atMs
  }
}
