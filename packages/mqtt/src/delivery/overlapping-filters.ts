import type { DeliverPacket } from '@gomq/protocol'
import type { ClientSubscription } from './client-subscription.js'
import type { ClientSubscriptions } from './client-subscriptions.js'

/**
 * Handles unlogged messages that match several subscriptions of a client. The engine delivers such a message to each
 * subscription when that has caught up, so the copies may arrive far apart.
 */
export class OverlappingFilters {
  readonly #subscriptions: ClientSubscriptions
  readonly #deliver: (packet: DeliverPacket) => void
  /** The lanes in which a batch was sent. An entry goes when the engine holds the batch no more. */
  #sentLanes: WeakMap<Uint8Array, readonly number[]> | undefined
  /** Number of subscriptions with postponed deliveries. */
  #postponedCount = 0

  /** @param deliver  gets a postponed packet again */
  constructor(subscriptions: ClientSubscriptions, deliver: (packet: DeliverPacket) => void) {
    this.#subscriptions = subscriptions
    this.#deliver = deliver
  }

  /**
   * Postpones an unlogged batch while another subscription may still send an older retained value of its topic. The
   * later deliveries of its own subscription wait behind it, so the credit limits how many wait. So do those of newer
   * subscriptions with the same topic.
   * @returns whether the batch waits
   */
  postpones(subscription: ClientSubscription, topic: string, packet: DeliverPacket, isUnlogged: boolean): boolean {
    if (!isUnlogged && this.#postponedCount === 0) return false
    const matching = this.#subscriptions.overlapping(topic)
    if (matching === undefined) return false
    const other = (isUnlogged ? matching.find(isSentRetained) : undefined) ?? awaitedByOlder(subscription, matching)
    if (other === undefined) return false
    const postponed = [packet]
    subscription.postponed = postponed
    subscription.postponedFor = other
    this.#postponedCount++
    other.whenTail(() => {
      this.#postponedCount--
      subscription.postponedFor = undefined
      subscription.postponed = undefined
      for (const one of postponed) this.#deliver(one)
    })
    return true
  }

  /** Notes that an unlogged batch is sent. @returns whether it is new to the lane of the subscription */
  note(subscription: ClientSubscription, topic: string, batch: Uint8Array): boolean {
    const lane = this.#subscriptions.laneOf(subscription)
    const lanes = this.#sentLanes?.get(batch)
    if (lanes?.includes(lane)) return false
    if (this.#subscriptions.overlapping(topic) === undefined) return true
    this.#sentLanes ??= new WeakMap()
    this.#sentLanes.set(batch, [...(lanes ?? []), lane])
    return true
  }
}

/** The engine sends no unlogged message before TAIL, so two subscriptions never wait for each other. */
function isSentRetained({ getsRetained, onTail }: ClientSubscription): boolean {
  return getsRetained && onTail !== undefined
}

/** What an older subscription waits for. One that has not caught up must not wait, because others may wait for it. */
function awaitedByOlder({ id, onTail }: ClientSubscription, matching: readonly ClientSubscription[]) {
  if (onTail !== undefined) return undefined
  return matching.find((older) => older.id < id && older.postponedFor?.onTail !== undefined)?.postponedFor
}
