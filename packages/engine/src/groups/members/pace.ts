/** Milliseconds over which a member's acknowledgements are counted. */
const COUNTED_MS = 100

/** Milliseconds after which the speed of a member without messages is forgotten: its next messages may be slow ones. */
const FORGOTTEN_MS = 1_000

/**
 * How many messages an MQTT subscriber may hold if it has not said so. It cannot release messages, so those that wait
 * in its client are lost to idle members. It begins with one, and then may hold twice as many as it has just settled
 * within {@link COUNTED_MS}.
 */
export class Pace {
  #heldMax = 1
  #countedFromMs = Number.NEGATIVE_INFINITY
  #count = 0
  #countBefore = 0

  /** The most messages that the member may hold; at least 1. */
  get heldMax(): number {
    return this.#heldMax
  }

  handleSettled(count: number, nowMs: number): void {
    const elapsedMs = nowMs - this.#countedFromMs
    if (elapsedMs >= COUNTED_MS) {
      this.#countBefore = elapsedMs < 2 * COUNTED_MS ? this.#count : 0
      this.#count = 0
      this.#countedFromMs = nowMs
    }
    this.#count += count
    this.#heldMax = Math.max(1, 2 * this.#count, 2 * this.#countBefore)
  }

  /** Called before a member that holds nothing gets messages. */
  handleIdle(nowMs: number): void {
    if (nowMs - this.#countedFromMs >= FORGOTTEN_MS) this.#heldMax = 1
  }

  /**
   * Called when the member has settled nothing for long. Its program may hang, or collect messages before it settles
   * any. So it gets more only if no other member could take them.
   */
  handleStalled(heldCount: number, isAlone: boolean): void {
    this.#heldMax = isAlone ? Math.max(this.#heldMax, 2 * heldCount) : heldCount
  }
}
