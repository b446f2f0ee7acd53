import { performance } from 'node:perf_hooks'
import { immediate } from '@gomq/protocol/node'

/** Time that all long requests together may use in one turn of the event loop. */
const TURN_MS = 1

/**
 * Settles at the turn of the last request in the queue. Global, because all brokers of a process share its event loop.
 */
let lastTurn: Promise<unknown> = Promise.resolve()

/**
 * Splits the work of a long request into slices. However many such requests there are, only one slice runs in each turn
 * of the event loop, so that messages are not delayed.
 *
 *     if (work.isPauseDue) await work.pause()
 */
export class LongWork {
  #endMs = 0

  /** Whether the request has used its time in this turn. */
  get isPauseDue(): boolean {
    return performance.now() >= this.#endMs
  }

  /** Runs `steps` to their end, and pauses between them when a pause is due. */
  async finish<Result>(steps: Generator<void, Result>): Promise<Result> {
    for (;;) {
      if (this.isPauseDue) await this.pause()
      const { done, value } = steps.next()
      if (done === true) return value
    }
  }

  /** Waits for a turn of the event loop in which no other long request works. */
  async pause(): Promise<void> {
    lastTurn = lastTurn.then(() => immediate())
    await lastTurn
    this.#endMs = performance.now() + TURN_MS
  }
}
