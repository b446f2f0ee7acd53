import { performance } from 'node:perf_hooks'
import { nextTurn } from '../timer.js'

/** If handlers block the event loop for this many ms, the worker yields to it before the next handler starts. */
const BLOCKED_MS = 100

/**
 * Lets the event loop run between CPU-bound handlers. Otherwise the handlers of messages that arrived together would
 * run back to back, and the client would send nothing to the broker for all that time.
 */
export class EventLoopTurns {
  /** Set while the worker yields to the event loop. No handler may start then. */
  pending: Promise<void> | undefined
  /** When the event loop last had a turn, as far as the worker knows. */
  #turnedMs: number = performance.now()

  handleTurned(): void {
    this.#turnedMs = performance.now()
  }

  /**
   * If a handler has awaited something, the event loop was not blocked, and the worker yields without need. That
   * happens once per `BLOCKED_MS`, and costs less than timing each handler with two readings of the clock.
   */
  yieldIfDue(): void {
    if (performance.now() - this.#turnedMs < BLOCKED_MS) return
    this.pending ??= nextTurn().then(() => {
      this.pending = undefined
      this.handleTurned()
    })
  }
}
