import { REFILL_AFTER_MS_MAX, REFILL_AFTER_MS_MIN } from '../limits.js'

/**
 * Decides when a copy is emptied and filled anew (R28). The delay doubles each time, so a log that fits only just
 * after each cleaning is not copied again and again.
 */
export class RefillDelay {
  #delayMs = REFILL_AFTER_MS_MIN
  #sinceMs: number | undefined
  #isOver = false

  /** Whether a refill has been possible throughout the delay. */
  get isOver(): boolean {
    return this.#isOver
  }

  handleTick(isPossible: boolean, nowMs: number): void {
    this.#sinceMs = isPossible ? (this.#sinceMs ?? nowMs) : undefined
    this.#isOver = nowMs - (this.#sinceMs ?? nowMs) >= this.#delayMs
  }

  handleEmptied(): void {
    this.#delayMs = Math.min(REFILL_AFTER_MS_MAX, 2 * this.#delayMs)
    this.#sinceMs = undefined
    this.#isOver = false
  }
}
