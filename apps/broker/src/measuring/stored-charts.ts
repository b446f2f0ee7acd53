import type { GroupStats } from '@gomq/api'
import { CHART_SPANS, CHART_SUMS, type ChartSpan, type QueueCharts } from '@gomq/engine'
import { ratesOf, SERIES } from './group-histories.js'
import { SampleRing } from './sample-ring.js'

/** Time between two stored samples of a busy queue. */
export const STORE_INTERVAL_MS: number = CHART_SPANS['1h'].stepMs

/**
 * The charts of a group or a queue.
 * @param recent  what this leader has in its memory. For the last hour that has shorter steps than the log
 */
export function chartsOf(
  charts: QueueCharts,
  group: string,
  span: ChartSpan,
  nowMs: number,
  recent: GroupStats,
): GroupStats {
  if (charts.lastOf(group) === undefined) return recent
  const stored = storedStats(charts, group, span, nowMs)
  if (span !== '1h' || recent.times.length === 0) return stored
  // The step in which this leader has started is kept, because it has the last sample of the leader before.
  // A first sample with rates has all that its step has, which must not count twice.
  const firstMs = recent.times[0]!
  const keptToMs = recent.series.donePerSec[0] === null ? firstMs : firstMs - STORE_INTERVAL_MS
  const times = stored.times.filter(
    (_, at) => (stored.times[at - 1] ?? stored.times[0]! - STORE_INTERVAL_MS) < keptToMs,
  )
  const series = SERIES.map((name) => [name, [...stored.series[name].slice(0, times.length), ...recent.series[name]]])
  return {
    times: [...times.map((timeMs) => Math.min(timeMs, firstMs - 1)), ...recent.times],
    series: Object.fromEntries(series),
  }
}

/** A value for each step since the first sample. In a step without a sample nothing has happened. */
function storedStats(charts: QueueCharts, group: string, span: ChartSpan, nowMs: number): GroupStats {
  const { count, stepMs } = CHART_SPANS[span]
  const steps = charts.stepsOf(group, span)
  const minuteMs = nowMs - (nowMs % STORE_INTERVAL_MS)
  const endMs = charts.lastOf(group)!.atMs < minuteMs ? minuteMs : minuteMs + STORE_INTERVAL_MS
  const ring = new SampleRing(SERIES, count)
  for (let startMs = (Math.ceil(endMs / stepMs) - count) * stepMs, at = -1; startMs < endMs; startMs += stepMs) {
    while (at + 1 < steps.length && steps[at + 1]!.startMs <= startMs) at++
    const step = steps[at]
    if (step === undefined) continue
    const lengthMs = Math.min(stepMs, endMs - startMs)
    const rates = ratesOf((name) => (step.startMs === startMs ? step.sums[CHART_SUMS.indexOf(name)]! : 0), lengthMs)
    ring.add(Math.min(startMs + lengthMs, Math.floor(nowMs)), { lag: step.queued, ...rates })
  }
  return ring.after(0)
}
