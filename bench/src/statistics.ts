/** Summary of latencies in microseconds. */
export interface LatencySummary {
  readonly count: number
  readonly p50Us: number
  readonly p99Us: number
  /** Undefined if there are too few samples above it, or if the measuring tool does not report it. */
  readonly p999Us: number | undefined
  readonly p9999Us: number | undefined
  readonly maxUs: number
  /** Points for a chart of the distribution: pairs of a quantile and the latency at that quantile. */
  readonly curve: readonly (readonly [share: number, us: number])[]
}

/** Smallest number of samples above a percentile. With fewer, its value is just noise. */
const BEYOND_MIN = 5
/** Points of the curve per decade. The decades are the quantiles 0 to 0.9, 0.9 to 0.99, and so on up to 0.9999. */
const POINTS_PER_DECADE = 9
const DECADES = 4

/** The `fraction` quantile of the samples (nearest rank); 0 if there are no samples. */
export function percentile(samples: ArrayLike<number>, fraction: number): number {
  return percentileOfSorted(Float64Array.from(samples).sort(), fraction)
}

/** Rounds to one decimal place. */
export function toTenths(value: number): number {
  return Math.round(10 * value) / 10
}

/** Rounds to three significant digits. */
export function toThreeDigits(value: number): number {
  return Number(value.toPrecision(3))
}

/** The median of the samples. */
export function median(samples: ArrayLike<number>): number {
  return percentile(samples, 0.5)
}

/** @param latenciesUs  in any order */
export function summarize(latenciesUs: ArrayLike<number>): LatencySummary {
  const sorted = Float64Array.from(latenciesUs).sort()
  const at = (share: number) => Math.round(percentileOfSorted(sorted, share))
  const tailAt = (share: number) => (isSignificant(share, sorted.length) ? at(share) : undefined)
  const shares = Array.from({ length: DECADES * POINTS_PER_DECADE + 1 }, (_, i) => 1 - 10 ** (-i / POINTS_PER_DECADE))
  return {
    count: sorted.length,
    p50Us: at(0.5),
    p99Us: at(0.99),
    p999Us: tailAt(0.999),
    p9999Us: tailAt(0.9999),
    maxUs: at(1),
    curve: shares.map((share) => [Number(share.toPrecision(6)), at(share)] as const),
  }
}

/** Whether there are enough samples for a percentile: at least five above it. */
export function isSignificant(share: number, samples: number): boolean {
  return Math.round(1e6 * (1 - share) * samples) / 1e6 >= BEYOND_MIN
}

function percentileOfSorted(sorted: Float64Array, fraction: number): number {
  if (sorted.length === 0) return 0
  return sorted[Math.max(0, Math.ceil(sorted.length * fraction) - 1)]!
}
