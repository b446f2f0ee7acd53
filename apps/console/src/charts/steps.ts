/** A value for each time; null: not known. */
export type Values = readonly (number | null)[]

/** Series over the same times, which are in ms since 1970, the oldest first. */
export interface Samples {
  readonly times: readonly number[]
  readonly series: readonly Values[]
}

const STEPS_MS = [10, 20, 30, 60, 120, 300, 600, 1800, 3600, 10_800].map((seconds) => 1000 * seconds)
const STEPS_MAX = 60

/**
 * Rates as their means over about 60 equal steps at most, so that bars have one width. A sample is the rate since the
 * sample before it, and the time of a step is its start.
 */
export function inSteps({ times, series }: Samples): Samples {
  if (times.length < 2) return { times, series }
  const [fromMs, toMs] = [2 * times[0]! - times[1]!, times.at(-1)!]
  const stepMs = STEPS_MS.find((ms) => ms * STEPS_MAX >= toMs - times[0]!) ?? STEPS_MS.at(-1)!
  const starts: number[] = []
  for (let startMs = fromMs - (fromMs % stepMs); startMs < toMs; startMs += stepMs) starts.push(startMs)
  const meanOf = (values: Values, startMs: number) => {
    let [sum, knownMs] = [0, 0]
    values.forEach((value, at) => {
      const sharedMs = Math.min(times[at]!, startMs + stepMs) - Math.max(times[at - 1] ?? fromMs, startMs)
      if (value === null || sharedMs <= 0) return
      sum += value * sharedMs
      knownMs += sharedMs
    })
    return knownMs === 0 ? null : sum / knownMs
  }
  return { times: starts, series: series.map((values) => starts.map((startMs) => meanOf(values, startMs))) }
}

/** Leaves out the times before the first known value. */
export function fitted({ times, series }: Samples): Samples {
  const first = times.findIndex((_, at) => series.some((values) => values[at] != null))
  const from = first < 0 ? times.length : first
  return { times: times.slice(from), series: series.map((values) => values.slice(from)) }
}

/** Each series on top of those before it. */
export function stacked(series: readonly Values[]): Values[] {
  return series.map((values, row) =>
    values.map((value, at) => value && series.slice(0, row).reduce((sum, below) => sum + (below[at] ?? 0), value)),
  )
}
