import { nextTick } from '@gomq/protocol/node'
import { ACKS_TOGETHER_MAX, ACKS_TOGETHER_MS } from '../../session/limits.js'

/**
 * Decides when acknowledgements are sent. Acknowledgements of quick handlers are sent together, because a packet for
 * each message would cost more than the handler. They wait until all runnable handlers have run, but at most
 * {@link ACKS_TOGETHER_MS}, or until there are {@link ACKS_TOGETHER_MAX}.
 */
export class AckFlusher {
  readonly #nowMs: () => number
  readonly #flushSoon: () => void
  /** When {@link flushSoon} last sent everything at once, and how often it was called since then. */
  #flushedMs = Number.NEGATIVE_INFINITY
  #count = 0
  #isWaiting = false

  /** @param flushSoon  sends everything in a microtask */
  constructor(nowMs: () => number, flushSoon: () => void) {
    this.#nowMs = nowMs
    this.#flushSoon = flushSoon
  }

  /** Called when there is an acknowledgement or credit to send. */
  flushSoon(): void {
    const nowMs = this.#nowMs()
    if (++this.#count >= ACKS_TOGETHER_MAX || nowMs - this.#flushedMs >= ACKS_TOGETHER_MS) {
      this.#count = 0
      this.#flushedMs = nowMs
      // The microtask runs before the next handler, which may block the event loop.
      this.#flushSoon()
    } else this.flushAfterTurn()
  }

  /**
   * Called when there is something to send that is not urgent: credit, or automatic acknowledgements. Does not read the
   * clock, which would take a tenth of the time spent on a message.
   */
  flushLater(): void {
    if (++this.#count < ACKS_TOGETHER_MAX) return this.flushAfterTurn()
    this.#count = 0
    this.#flushSoon()
  }

  /** Called when there is something to send only if it is still true after the runnable handlers have run. */
  flushAfterTurn(): void {
    if (this.#isWaiting) return
    this.#isWaiting = true
    // Runs after all pending microtasks.
    nextTick(() => {
      this.#isWaiting = false
      this.#flushSoon()
    })
  }
}
