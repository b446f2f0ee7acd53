/** The array is compacted only if it has at least this many settled messages. */
const SETTLED_MIN = 256

/**
 * Messages that the program works on, in the order in which it got them. Adding and settling a message needs no search:
 * settled ones stay in the array until they are half of it.
 */
export class HeldMessages<M extends { isSettled: boolean }> {
  #messages: M[] = []
  #count = 0
  readonly #onCounted: ((message: M, change: 1 | -1) => void) | undefined

  /** @param onCounted  called for each message by which {@link count} changes */
  constructor(onCounted?: (message: M, change: 1 | -1) => void) {
    this.#onCounted = onCounted
  }

  /** Number of messages that are not settled. */
  get count(): number {
    return this.#count
  }

  /** Adds a message that is not settled. */
  add(message: M): void {
    this.#messages.push(message)
    this.#count++
    this.#onCounted?.(message, 1)
  }

  /** Marks a message of this list as settled. */
  settle(message: M): void {
    message.isSettled = true
    this.#count--
    this.#onCounted?.(message, -1)
    const settled = this.#messages.length - this.#count
    if (settled >= SETTLED_MIN && settled > this.#count) this.#messages = this.toArray()
  }

  /** Makes a settled message unsettled again. */
  restore(message: M): void {
    // Drops the settled messages first. This message may be one of them, and would then be in the array twice.
    this.#messages = this.toArray()
    message.isSettled = false
    this.add(message)
  }

  /** The messages that are not settled. */
  toArray(): M[] {
    return this.#messages.filter(({ isSettled }) => !isSettled)
  }

  /**
   * Removes all messages.
   *
   * @returns those that were not settled
   */
  clear(): M[] {
    const messages = this.toArray()
    this.#messages = []
    this.#count = 0
    for (const message of messages) this.#onCounted?.(message, -1)
    return messages
  }
}
