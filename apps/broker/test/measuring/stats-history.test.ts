import { expect, test } from 'vitest'
import { SAMPLE_INTERVAL_MS, StatsHistory } from '../../src/measuring/stats-history.js'

const START_MS = Date.UTC(2026, 0, 1)
const MINUTE_MS = 60_000

/** A history with a sample every two seconds. Sample n has a rate of n published messages a second. */
function historyOf(samples: number): StatsHistory {
  const history = new StatsHistory()
  for (let i = 0; i < samples; i++)
    history.add(START_MS + i * SAMPLE_INTERVAL_MS, { publishedPerSec: i, diskFreeBytes: 1000 - i, connections: i % 3 })
  return history
}

test('a sample is available at once, and a minute when it has ended', () => {
  const history = historyOf(31)
  expect(history.samplesAfter(0).times).toHaveLength(31)
  const { times, series } = history.minutesAfter(0)
  expect(times).toEqual([START_MS + 29 * SAMPLE_INTERVAL_MS])
  expect(series).toMatchObject({ publishedPerSec: [14.5], diskFreeBytes: [971], connections: [2], groupLagSec: [null] })
})

test('only samples after the last known time are sent', () => {
  const history = historyOf(10)
  const { times, series } = history.samplesAfter(START_MS + 7 * SAMPLE_INTERVAL_MS)
  expect(times).toEqual([START_MS + 8 * SAMPLE_INTERVAL_MS, START_MS + 9 * SAMPLE_INTERVAL_MS])
  expect(series.publishedPerSec).toEqual([8, 9])
  expect(history.samplesAfter(times.at(-1)!).times).toEqual([])
})

test('a quarter of an hour is kept in steps of two seconds, and a day in minutes', () => {
  const minutes = 25 * 60
  const history = historyOf((minutes * MINUTE_MS) / SAMPLE_INTERVAL_MS)
  const endMs = START_MS + minutes * MINUTE_MS
  const samples = history.samplesAfter(0)
  expect([samples.times.length, samples.times[0]]).toEqual([450, endMs - 15 * MINUTE_MS])
  const day = history.minutesAfter(0)
  expect(day.times).toHaveLength(24 * 60)
  expect(day.times).toEqual([...day.times].sort((a, b) => a - b))
  // The last minute has not ended.
  expect(day.times.at(-1)).toBe(endMs - MINUTE_MS - SAMPLE_INTERVAL_MS)
})
