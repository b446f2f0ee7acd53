import { millisecondsOf } from '@gomq/client/internal'
import type { GomqModuleOptions } from '../module-options.js'

/** Milliseconds that a step still gets when the time is up, to release messages and send its last ones. */
const STEP_MS_MIN = 100

/** The longest pause, in milliseconds, between two steps of one close. */
const SAME_CLOSE_MS = 30_000

/**
 * Shares `closeTimeoutMs` among the steps of a close: transporters, workers, streams and clients. The time that the
 * application's own hooks take between the steps does not count, because they may still publish.
 */
export class CloseTime {
  #spentMs = 0
  #lastStepEndMs = 0

  /** Runs a step. `leftMs` tells it how long it may take. */
  async spend(step: (leftMs: (options: GomqModuleOptions) => number) => Promise<unknown>): Promise<void> {
    const startMs = performance.now()
    // A transporter may be closed long before its application. That was another close.
    if (startMs - this.#lastStepEndMs > SAME_CLOSE_MS) this.#spentMs = 0
    const zeroMs = startMs - this.#spentMs
    try {
      await step((options) => {
        const allMs = closeTimeoutOf(options)
        return Math.max(Math.min(STEP_MS_MIN, allMs), Math.ceil(allMs - (performance.now() - zeroMs)))
      })
    } finally {
      this.#lastStepEndMs = performance.now()
      this.#spentMs = Math.max(this.#spentMs, this.#lastStepEndMs - zeroMs)
    }
  }
}

/** In milliseconds. @throws GomqError INVALID_ARGUMENT  the duration has no fixed length */
export function closeTimeoutOf({ closeTimeoutMs = 10_000 }: GomqModuleOptions): number {
  return millisecondsOf<number>('closeTimeoutMs', closeTimeoutMs)
}
