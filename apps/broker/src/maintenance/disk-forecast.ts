import { SampleRing } from '../measuring/sample-ring.js'

/** Milliseconds between two samples. A shorter time says nothing about the rate. */
const SAMPLE_INTERVAL_MS = 60_000

/** The rate is that of the last day, so that the night and the rush hour count alike. */
const SAMPLES_MAX = 1_441

/** Says how long the disk lasts if the log goes on growing as it has. What the cleaner frees lowers the rate. */
export class DiskForecast {
  readonly #sizes = new SampleRing(['logBytes'], SAMPLES_MAX)
  #sampledMs = Number.NEGATIVE_INFINITY
  #bytesPerSec = 0

  /** Takes a sample once a minute. @param nowMs  of a monotonic clock */
  handleTick(sizeOfLog: () => number, nowMs: number): void {
    if (nowMs - this.#sampledMs < SAMPLE_INTERVAL_MS) return
    this.#sampledMs = nowMs
    const logBytes = sizeOfLog()
    this.#sizes.add(nowMs, { logBytes })
    const { times, series } = this.#sizes.after(Number.NEGATIVE_INFINITY)
    if (times.length > 1) this.#bytesPerSec = (1_000 * (logBytes - series.logBytes[0]!)) / (nowMs - times[0]!)
  }

  /** Whole seconds until the log has used `freeBytes`; undefined in the first minute, and if the log has not grown. */
  secondsFor(freeBytes: number): number | undefined {
    if (this.#bytesPerSec <= 0 || !Number.isFinite(freeBytes)) return undefined
    return Math.min(Math.floor(Math.max(0, freeBytes) / this.#bytesPerSec), Number.MAX_SAFE_INTEGER)
  }
}
