import type { TransactionForm } from './transaction-form.js'

/** Pause between two attempts to store follow-up jobs in a full broker. */
const RETRY_MS = 50

/** After this time without room, the handlers that wait may be the ones that would have to make it. */
const DEADLOCK_MS = 2_000

/** Jobs that the handler of a running job adds. */
export interface FollowUp {
  /** The group of the running job. */
  readonly group: string
  /** The same jobs with the highest priority; undefined if one has a key, whose earlier jobs it must not pass. */
  readonly promoted: (() => TransactionForm | undefined) | undefined
}

/**
 * Decides what follow-up jobs do when a full broker refuses them (docs/decisions/0062). They wait while other workers
 * make room. In the handler's own queue only they can make room, so there they must run before the backlog.
 */
export class RoomWait {
  readonly followUp: FollowUp
  readonly #sinceMs: number
  readonly #waitMsMax: number
  #isPromotionTried = false

  constructor(followUp: FollowUp, nowMs: number, timeoutMs: number) {
    this.followUp = followUp
    this.#sinceMs = nowMs
    // Later calls wait behind this one, and must get their own answer in time.
    this.#waitMsMax = timeoutMs / 2
  }

  /** When to send the jobs again, and in which form if it changes; undefined: the handler gets the refusal. */
  next(
    { jobs }: TransactionForm,
    nowMs: number,
    mayChange = true,
  ): { atMs: number; form?: TransactionForm } | undefined {
    const isOwn = jobs?.some((each) => each?.group === this.followUp.group)
    const waitedMs = nowMs - this.#sinceMs
    if (mayChange && !this.#isPromotionTried && (isOwn || waitedMs >= DEADLOCK_MS)) {
      this.#isPromotionTried = true
      const form = this.followUp.promoted?.()
      if (form !== undefined) return { atMs: nowMs, form }
      if (isOwn) return undefined
    }
    const atMs = nowMs + RETRY_MS
    return atMs > this.#sinceMs + this.#waitMsMax || (isOwn && waitedMs >= DEADLOCK_MS) ? undefined : { atMs }
  }
}
