import { completeScheduleSettings, type ScheduleSettingsPart } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { RunTimes } from '../../src/time/run-times.js'
import { nextRun } from '../support/calendar.js'

const HOUR_MS = 3_600_000

function timesOf(part: ScheduleSettingsPart): RunTimes {
  return new RunTimes(completeScheduleSettings(part), nextRun)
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
  const times = new RunTimes(completeScheduleSettings({ cron: '* * * * *' }), count)
  expect(times.latest(60_000, yearMs + 59_999)).toBe(yearMs)
  expect(times.latest(60_000, 60_000)).toBe(60_000)
  expect(calls).toBeLessThan(60)
})
