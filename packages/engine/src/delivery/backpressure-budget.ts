import { BACKPRESSURE_MS_MAX, BACKPRESSURE_SHARE_MAX } from '../limits.js'

/**
 * Limits how long a subscription may pause publishers. One pause lasts at most {@link BACKPRESSURE_MS_MAX}. All pauses
 * together take at most the share {@link BACKPRESSURE_SHARE_MAX} of the time: the budget refills at that rate, up to
 * {@link BACKPRESSURE_MS_MAX}.
 */
export class BackpressureBudget {
  #leftMs = BACKPRESSURE_MS_MAX
  #countedMs = 0
  #sinceMs: number | undefined

  /** Starts a pause. Does nothing if one is already running. */
  begin(nowMs: number): void {
    if (this.#sinceMs !== undefined) return
    this.#count(nowMs, BACKPRESSURE_SHARE_MAX)
    this.#sinceMs = nowMs
  }

  /**
   * Ends the pause.
   * @returns the duration of the pause in ms, and whether the budget is used up
   */
  end(nowMs: number): { readonly heldMs: number; readonly isUsedUp: boolean } {
    if (this.#sinceMs === undefined) return { heldMs: 0, isUsedUp: false }
    const heldMs = nowMs - this.#sinceMs
    this.#sinceMs = undefined
    this.#count(nowMs, BACKPRESSURE_SHARE_MAX - 1)
    return { heldMs, isUsedUp: this.#leftMs <= 0 }
  }

  #count(nowMs: number, rate: number): void {
    this.#leftMs = Math.min(BACKPRESSURE_MS_MAX, this.#leftMs + (nowMs - this.#countedMs) * rate)
    this.#countedMs = nowMs
  }
}
