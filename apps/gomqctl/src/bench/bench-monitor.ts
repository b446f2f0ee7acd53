import { say, type TextStream } from '../output/output.js'
import type { Progress } from '../output/progress.js'

const PROGRESS_INTERVAL_MS = 100

/** Progress of a running benchmark. */
export interface BenchProgress {
  /** In messages or ms, like `total`; in messages if there is no total. */
  readonly done: number
  readonly total: number | undefined
  /** Numbers of acknowledged and received messages. */
  readonly counts: Readonly<Record<string, number>>
}

/** Shows the progress of a benchmark: a bar on a terminal, or a line at each interval. Stops when it is disposed. */
export class BenchMonitor implements Disposable {
  readonly #check: () => BenchProgress
  readonly #progress: Progress
  readonly #stderr: TextStream
  readonly #timer: NodeJS.Timeout
  readonly #now: () => number
  readonly #startedMs: number
  #lastMs: number
  #lastCounts: Readonly<Record<string, number>>

  /** @param intervalMs  interval of the lines; if undefined, a bar is shown */
  constructor(
    readProgress: () => BenchProgress,
    progress: Progress,
    stderr: TextStream,
    intervalMs: number | undefined,
    now: () => number,
  ) {
    this.#check = readProgress
    this.#progress = progress
    this.#stderr = stderr
    this.#now = now
    this.#startedMs = this.#lastMs = now()
    this.#lastCounts = readProgress().counts
    this.#timer =
      intervalMs === undefined
        ? setInterval(() => this.#showProgress(), PROGRESS_INTERVAL_MS)
        : setInterval(() => this.writeLine(), intervalMs)
  }

  /** Writes the rates since the last line. */
  writeLine(): void {
    const nowMs = this.#now()
    const { counts } = this.#check()
    const seconds = (nowMs - this.#lastMs) / 1000
    const rates = Object.entries(counts).map(
      ([name, count]) => `${name} ${Math.round((count - (this.#lastCounts[name] ?? 0)) / seconds)}/s`,
    )
    say(this.#stderr, `${((nowMs - this.#startedMs) / 1000).toFixed(1)}s  ${rates.join('  ')}\n`)
    this.#lastMs = nowMs
    this.#lastCounts = counts
  }

  [Symbol.dispose](): void {
    clearInterval(this.#timer)
    this.#progress.stop()
  }

  #showProgress(): void {
    const { done, total } = this.#check()
    this.#progress.update(total === undefined ? done : Math.min(done, total), total)
  }
}
