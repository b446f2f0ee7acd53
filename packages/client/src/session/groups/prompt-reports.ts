/** Starts that may be reported at once in a row. One more is allowed for each millisecond that passes. */
const PROMPT_REPORTS_MAX = 100

/**
 * A start that is not reported at once takes a part of a report, up to a debt. So a worker stops writing for single
 * starts while it is too fast to report more than a few of them.
 */
const UNREPORTED_COST = 1 / 4

/** Limits the starts that are reported with a write of their own. A write costs more than a quick handler. */
export class PromptReports {
  #left = PROMPT_REPORTS_MAX
  #lastMs = Number.NEGATIVE_INFINITY

  /** The time of the last start. */
  get lastMs(): number {
    return this.#lastMs
  }

  /** Counts a start. @returns whether it is within the limit */
  take(nowMs: number): boolean {
    const left = Math.min(PROMPT_REPORTS_MAX, this.#left + Math.max(0, nowMs - this.#lastMs))
    this.#lastMs = Math.max(this.#lastMs, nowMs)
    this.#left = left >= 1 ? left - 1 : Math.max(left - UNREPORTED_COST, -PROMPT_REPORTS_MAX)
    return left >= 1
  }
}
