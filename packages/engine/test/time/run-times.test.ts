import { completeScheduleSettings, type ScheduleSettingsPart } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { RunTimes } from '../../src/time/run-times.js'
import { nextRun } from '../support/calendar.js'

const HOUR_MS = 3_600_000

/** The delay of the name `syncs#acme` in a spread of an hour. */
const DELAY_MS = 800_452

function timesOf(part: ScheduleSettingsPart, name = 's'): RunTimes {
  return new RunTimes(name, completeScheduleSettings(part), nextRun)
}

test('an interval is counted from the last planned run, however late the clock is checked', () => {
  const times = timesOf({ everyMs: 1000 })
  expect(times.next(5_500, 5_500)).toBe(6_500)
  expect(times.next(5_500, 6_499)).toBe(6_500)
  expect(times.next(5_500, 6_500)).toBe(7_500)
  expect(times.latest(6_500, 9_999)).toBe(9_500)
})

test('a clock that was set back by an hour repeats no run, and one that was years ahead stops none', () => {
  for (const part of [{ cron: '@hourly' }, { everyMs: HOUR_MS }]) {
    const times = timesOf(part)
    expect(times.next(10 * HOUR_MS, 9 * HOUR_MS)).toBe(11 * HOUR_MS)
    expect(times.next(100_000 * HOUR_MS, 9 * HOUR_MS)).toBe(10 * HOUR_MS)
  }
})

test('the last of many missed runs is found in few steps', () => {
  let calls = 0
  const count: typeof nextRun = (...args) => {
    calls++
    return nextRun(...args)
  }
  const yearMs = 365 * 24 * HOUR_MS
  const times = new RunTimes('s', completeScheduleSettings({ cron: '* * * * *' }), count)
  expect(times.latest(60_000, yearMs + 59_999)).toBe(yearMs)
  expect(times.latest(60_000, 60_000)).toBe(60_000)
  expect(calls).toBeLessThan(60)
})

test.each([{ cron: '@hourly' }, { everyMs: HOUR_MS }])('a spread puts the names evenly over its time: %o', (part) => {
  const perMinute = new Array<number>(60).fill(0)
  for (let i = 0; i < 3_000; i++)
    perMinute[Math.floor((timesOf({ ...part, spreadMs: HOUR_MS }, `syncs#${i}`).first(0) % HOUR_MS) / 60_000)]!++
  expect(Math.min(...perMinute)).toBeGreaterThan(25)
  expect(Math.max(...perMinute)).toBeLessThan(80)
})

test.each([{ cron: '@hourly' }, { everyMs: HOUR_MS }])('a name has one delay, in every release: %o', (part) => {
  const times = timesOf({ ...part, spreadMs: HOUR_MS }, 'syncs#acme')
  expect(times.first(5 * HOUR_MS + DELAY_MS - 1)).toBe(5 * HOUR_MS + DELAY_MS)
  expect(times.first(5 * HOUR_MS + DELAY_MS)).toBe(6 * HOUR_MS + DELAY_MS)
  expect(times.latest(HOUR_MS + DELAY_MS, 9 * HOUR_MS + DELAY_MS - 1)).toBe(8 * HOUR_MS + DELAY_MS)
})

test('an interval with a spread counts from its start', () => {
  const times = timesOf({ everyMs: HOUR_MS, spreadMs: HOUR_MS, startAt: 5 * HOUR_MS + 7 }, 'syncs#acme')
  expect(times.first(0)).toBe(5 * HOUR_MS + 7 + DELAY_MS)
})
