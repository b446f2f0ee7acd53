import { expect, test } from 'vitest'
import { DiskForecast } from '../../src/maintenance/disk-forecast.js'

const HOUR_SEC = 3_600

/** Tells the forecast the size of the log every ten seconds. */
function after(hours: number, bytesAt: (second: number) => number): DiskForecast {
  const forecast = new DiskForecast()
  for (let second = 0; second <= hours * HOUR_SEC; second += 10)
    forecast.handleTick(() => bytesAt(second), 1_000 * second)
  return forecast
}

test('a log that grows steadily uses its freeBytes at that rate, but its first minute says nothing', () => {
  const steady = (second: number) => 5e9 + 1_000 * second
  expect(after(50 / HOUR_SEC, steady).secondsFor(1e6)).toBeUndefined()
  expect([1e6, -1, Number.NaN].map((freeBytes) => after(1, steady).secondsFor(freeBytes))).toEqual([
    1_000,
    0,
    undefined,
  ])
})

test('a quiet night counts as much as the busy day before it, and what is older than a day does not', () => {
  const busyUntil = (hour: number) => (second: number) => 1_000 * Math.min(second, hour * HOUR_SEC)
  expect(after(24, busyUntil(12)).secondsFor(1e6)).toBe(2_000)
  expect(after(37, busyUntil(12)).secondsFor(1e6)).toBeUndefined()
})

test('a log that the cleaner shrinks has no end', () => {
  expect(after(1, (second) => 1e9 - second).secondsFor(1e6)).toBeUndefined()
})
