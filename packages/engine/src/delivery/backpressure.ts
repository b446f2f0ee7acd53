import { BACKPRESSURE_MS_MAX, SLOW_SUBSCRIBER_MS } from '../limits.js'
import type { Outbox } from '../outbox.js'
import type { Subscription } from './subscription.js'

/**
 * Pauses the publishers of unlogged messages while a subscriber is briefly behind, because only a limited number
 * of such messages can wait for it.
 *
 *     credit runs short -> pause the publisher -> credit comes     -> resume it; if the budget of the subscription is used up, it is slow
 *                                              -> BACKPRESSURE_MS_MAX over -> resume it; the subscription is slow, and stalled
 *
 * A slow subscription pauses no publisher until SLOW_SUBSCRIBER_MS have passed. A stalled subscription must also get
 * new credit before it may pause publishers again.
 *
 * A paused publisher's packets, of any QoS, stay in its socket.
 */
export class Backpressure {
  readonly #outbox: Outbox
  /** For each paused publisher, the subscriptions that it waits for. `#waitedFor` is the reverse map. */
  readonly #paused = new Map<number, Set<Subscription>>()
  readonly #waitedFor = new Map<Subscription, Set<number>>()

  constructor(outbox: Outbox) {
    this.#outbox = outbox
  }

  /**
   * Pauses the publisher of a message for a subscription that is short of credit or output space.
   * @param publisherId  the publisher's connection; 0: none. A publisher never waits for its own subscription, because
   *   a paused connection cannot send credit
   */
  hold(publisherId: number, subscription: Subscription, nowMs: number): void {
    if (publisherId === 0 || publisherId === subscription.connection.id) return
    if (subscription.isStalled || nowMs < subscription.slowUntilMs) return
    subscription.holdBudget.begin(nowMs)
    const subscriptions = this.#paused.get(publisherId)
    if (subscriptions === undefined) {
      this.#paused.set(publisherId, new Set([subscription]))
      this.#outbox.hold(publisherId, BACKPRESSURE_MS_MAX)
    } else subscriptions.add(subscription)
    const publishers = this.#waitedFor.get(subscription)
    if (publishers === undefined) this.#waitedFor.set(subscription, new Set([publisherId]))
    else publishers.add(publisherId)
  }

  /** Stops waiting for the subscription if it has enough credit and output space again. */
  check(subscription: Subscription, nowMs: number): void {
    if (subscription.isShort) return
    subscription.isStalled = false
    this.#end(subscription, nowMs)
  }

  /** Stops waiting for the subscription, and resumes the publishers that wait for no other one. */
  forget(subscription: Subscription): void {
    for (const publisherId of this.#waitedFor.get(subscription) ?? []) {
      const subscriptions = this.#paused.get(publisherId)!
      subscriptions.delete(subscription)
      if (subscriptions.size > 0) continue
      this.#paused.delete(publisherId)
      this.#outbox.release(publisherId)
    }
    this.#waitedFor.delete(subscription)
  }

  /** Called when a publisher has been paused for the longest allowed time. Does nothing if it is not paused. */
  handleOver(publisherId: number, nowMs: number): void {
    for (const subscription of this.#paused.get(publisherId)?.values() ?? []) this.#end(subscription, nowMs)
  }

  #end(subscription: Subscription, nowMs: number): void {
    if (!this.#waitedFor.has(subscription)) return
    this.forget(subscription)
    const { heldMs, isUsedUp } = subscription.holdBudget.end(nowMs)
    // A timer may fire a millisecond early.
    const isOver = heldMs >= BACKPRESSURE_MS_MAX - 1
    if (isOver) subscription.isStalled = subscription.isShort
    if (isOver || isUsedUp) subscription.slowUntilMs = nowMs + SLOW_SUBSCRIBER_MS
  }
}
