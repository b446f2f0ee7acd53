import { LAGGING_WAITS_MAX } from '../limits.js'
import type { ClientSubscriptions } from './client-subscriptions.js'

interface Wait {
  readonly offset: number
  /** Number of filters that have not reached the message. */
  filters: number
  readonly onPassed: () => void
}

/**
 * Waits for subscriptions that match a sent message and have not reached it yet. Such a subscription would deliver the
 * message again on the next connection, where only its packet id shows that the client has it.
 */
export class LaggingFilters {
  readonly #subscriptions: ClientSubscriptions
  /** By filter, in the order in which the messages were sent. */
  readonly #waits = new Map<string, Wait[]>()
  /** Number of messages that wait for one filter or more. */
  #count = 0

  constructor(subscriptions: ClientSubscriptions) {
    this.#subscriptions = subscriptions
  }

  /**
   * @param onPassed  called when each of these subscriptions has reached the message, or has ended
   * @returns whether there is one to wait for
   */
  waitFor(topic: string, offset: number, onPassed: () => void): boolean {
    const filters = this.#count < LAGGING_WAITS_MAX ? this.#subscriptions.filtersBehind(topic, offset) : []
    if (filters.length === 0) return false
    const wait = { offset, filters: filters.length, onPassed }
    for (const filter of filters) if (!this.#waits.get(filter)?.push(wait)) this.#waits.set(filter, [wait])
    this.#count++
    return true
  }

  /** Ends the waits that are over. */
  check(): void {
    for (const [filter, waits] of this.#waits) {
      const reachedTo = this.#subscriptions.ofFilter(filter)?.reachedTo ?? Number.POSITIVE_INFINITY
      const first = waits.findIndex(({ offset }) => offset >= reachedTo)
      if (first === 0) continue
      const over = waits.splice(0, first < 0 ? waits.length : first)
      if (waits.length === 0) this.#waits.delete(filter)
      for (const wait of over) {
        if (--wait.filters > 0) continue
        this.#count--
        wait.onPassed()
      }
    }
  }
}
