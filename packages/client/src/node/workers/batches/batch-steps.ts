/**
 * Measures the steps between the checkpoints of one call of a batch handler. Nothing else tells a closing worker for
 * how long the steps of the other jobs may still run, or whether they run at all.
 */
export class BatchSteps {
  /** Milliseconds of the longest step so far. */
  longestMs = 0
  #lastSavedMs: number
  readonly #savedMs = new Map<object, number>()

  constructor(nowMs: number) {
    this.#lastSavedMs = nowMs
  }

  handleSaved(job: object, nowMs: number): void {
    // A handler that takes its jobs in turn begins a job's first step after the last save of another one.
    this.longestMs = Math.max(this.longestMs, nowMs - (this.#savedMs.get(job) ?? this.#lastSavedMs))
    this.#savedMs.set(job, nowMs)
    this.#lastSavedMs = nowMs
  }
}
