/** Upper bounds of latencies in seconds: 0.25 ms to 10 s. */
export const LATENCY_BOUNDS: readonly number[] = [
  0.000_25, 0.000_5, 0.001, 0.002_5, 0.005, 0.01, 0.025, 0.1, 0.5, 1, 2.5, 10,
]

/** Upper bounds of long waits in seconds: 1 ms to 6 hours. */
export const WAIT_BOUNDS: readonly number[] = [0.001, 0.01, 0.1, 0.5, 1, 5, 10, 60, 300, 1_800, 3_600, 21_600]

/** Counts values in buckets with fixed bounds. */
export class Histogram {
  /** Upper bounds of the buckets, inclusive and ascending. There is one more bucket for everything greater. */
  readonly bounds: readonly number[]
  readonly #counts: Float64Array
  #sum = 0

  constructor(bounds: readonly number[]) {
    this.bounds = bounds
    this.#counts = new Float64Array(bounds.length + 1)
  }

  get sum(): number {
    return this.#sum
  }

  /** Number of values in each bucket. The last one is for values above all bounds. */
  get counts(): readonly number[] {
    return [...this.#counts]
  }

  /** Number of all values. */
  get count(): number {
    return this.#counts.reduce((sum, count) => sum + count)
  }

  /** Number of values in the buckets whose upper bound is above `bound`. */
  countAbove(bound: number): number {
    return this.#counts.reduce((sum, count, i) => ((this.bounds[i] ?? bound + 1) > bound ? sum + count : sum), 0)
  }

  /** Counts a value, `times` times. */
  observe(value: number, times: number = 1): void {
    let bucket = 0
    while (bucket < this.bounds.length && value > this.bounds[bucket]!) bucket++
    this.#counts[bucket]! += times
    this.#sum += value * times
  }
}
