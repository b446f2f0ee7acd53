/** Calls `run` once, after at least `delayMs`. */
export type Schedule = (delayMs: number, run: () => void) => { cancel(): void }

/** The pause after a failure doubles from the first to the last of these. */
const RETRY_MS_MIN = 250
const RETRY_MS_MAX = 8_000

/** Runs work again and again, one call at a time, with growing pauses after failures. */
export class RepeatedWork {
  readonly #schedule: Schedule
  readonly #work: () => Promise<number>
  #timer: { cancel(): void } | undefined
  #isRunning = false
  #isWanted = false
  #isStopped = false
  #failures = 0

  /** @param work  returns the milliseconds until its next call */
  constructor(schedule: Schedule, work: () => Promise<number>) {
    this.#schedule = schedule
    this.#work = work
  }

  /** Runs the work as soon as possible, but does not shorten the pause after a failure. */
  wake(): void {
    if (this.#isWanted || this.#failures > 0) return
    this.#isWanted = true
    if (!this.#isRunning) this.#runAfter(0)
  }

  /** Begins no further call. */
  stop(): void {
    this.#isStopped = true
    this.#timer?.cancel()
  }

  #runAfter(delayMs: number): void {
    this.#timer?.cancel()
    if (!this.#isStopped) this.#timer = this.#schedule(delayMs, () => void this.#run())
  }

  async #run(): Promise<void> {
    this.#isRunning = true
    this.#isWanted = false
    const delayMs = await this.#work().catch(() => undefined)
    this.#isRunning = false
    this.#failures = delayMs === undefined ? this.#failures + 1 : 0
    if (delayMs === undefined) this.#runAfter(Math.min(RETRY_MS_MAX, RETRY_MS_MIN * 2 ** (this.#failures - 1)))
    else this.#runAfter(this.#isWanted ? 0 : Math.max(0, delayMs))
  }
}
