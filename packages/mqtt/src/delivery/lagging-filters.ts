import { LAGGING_WAITS_MAX } from '../limits.js'
import type { ClientSubscriptions } from './client-subscriptions.js'

interface Wait {
  readonly offset: number
  readonly onPassed: () => void
}

/**
 * Waits for subscriptions that match a sent message and have not reached it yet. Such a subscription would deliver the
 * message again on the next connection, where only its packet id shows that the client has it.
 */
export class LaggingFilters {
  readonly #subscriptions: ClientSubscriptions
  /** By filter, because a subscription may be replaced. In the order in which the messages were sent. */
  readonly #waits = new Map<string, Wait[]>()
  #count = 0

  constructor(subscriptions: ClientSubscriptions) {
    this.#subscriptions = subscriptions
  }

  /**
   * @param onPassed  called for each of these subscriptions when it has reached the message, or has ended
   * @returns the number of subscriptions to wait for
   */
  waitFor(topic: string, offset: number, onPassed: () => void): number {
    const filters = this.#count < LAGGING_WAITS_MAX ? this.#subscriptions.filtersBehind(topic, offset) : []
    for (const filter of filters)
      if (!this.#waits.get(filter)?.push({ offset, onPassed })) this.#waits.set(filter, [{ offset, onPassed }])
    this.#count += filters.length
    return filters.length
  }

  /** Ends the waits that are over. */
  look(): void {
    for (const [filter, waits] of this.#waits) {
      const passedTo = this.#subscriptions.ofFilter(filter)?.passedTo ?? Number.POSITIVE_INFINITY
      const first = waits.findIndex(({ offset }) => offset >= passedTo)
      if (first === 0) continue
      const over = waits.splice(0, first < 0 ? waits.length : first)
      if (waits.length === 0) this.#waits.delete(filter)
      this.#count -= over.length
      for (const { onPassed } of over) onPassed()
    }
  }
}
