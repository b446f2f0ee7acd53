import { describe, expect, test } from 'vitest'
import { nextRun } from '../../../src/node/calendar/next-run.js'
import { readCron } from '../../../src/node/calendar/read-cron.js'

/** A Tuesday. */
const NOW_MS = Date.parse('2026-12-22T03:04:05.678Z')

function refusalOf(cron: string, timeZone: string | null = null, isZoneKept = false): string {
  try {
    readCron(cron, timeZone, isZoneKept)
  } catch (error) {
    expect(error).toMatchObject({ code: 'INVALID_ARGUMENT' })
    return (error as Error).message
  }
  return 'taken'
}

describe.each<[string, [given: string, stored: string, next: string][]]>([
  [
    'crontab and Kubernetes',
    [
      ['0 2 * * sat-sun', '0 2 * * sat-sun', '2026-12-26T02:00:00'],
      ['0 2 ? * 1', '0 2 ? * 1', '2026-12-28T02:00:00'],
      ['0 0 13 * 5', '0 0 13 * 5', '2026-12-25T00:00:00'],
      ['0 0 1, 15 * *', '0 0 1,15 * *', '2027-01-01T00:00:00'],
      ['@midnight', '@midnight', '2026-12-23T00:00:00'],
      ['0/15 * * * *', '0-59/15 * * * *', '2026-12-22T03:15:00'],
      ['1,5/20 * * * *', '1,5-59/20 * * * *', '2026-12-22T03:05:00'],
      ['0 0 1 February Monday', '0 0 1 FEB MON', '2027-02-01T00:00:00'],
      ['"0 2 * * *"', '0 2 * * *', '2026-12-23T02:00:00'],
      ['CRON_TZ=Europe/Berlin 0 2 * * *', '0 2 * * *', '2026-12-23T01:00:00'],
      ['TZ="Asia/Tokyo"\n@daily', '@daily', '2026-12-22T15:00:00'],
    ],
  ],
  [
    'NestJS and Spring',
    [
      ['* * * * * *', '* * * * * *', '2026-12-22T03:04:06'],
      ['*/30 * * * * *', '*/30 * * * * *', '2026-12-22T03:04:30'],
      ['0 */30 9-17 * * *', '*/30 9-17 * * *', '2026-12-22T09:00:00'],
      ['00 30 09 * * 3-5', '30 09 * * 3-5', '2026-12-23T09:30:00'],
      ['0 0 0 25 12 ?', '0 0 25 12 *', '2026-12-25T00:00:00'],
      ['0 0 0 * * THUL', '0 0 * * THUL', '2026-12-31T00:00:00'],
      ['0 0 0 * * 5L', '0 0 * * 5L', '2026-12-25T00:00:00'],
      ['0 0 0 ? * 0', '0 0 * * 0', '2026-12-27T00:00:00'],
      ['0 0 0 * * 5/2', '0 0 * * 5-7/2', '2026-12-25T00:00:00'],
      ['30 0 0 1-7 * +MON', '30 0 0 1-7 * +MON', '2027-01-04T00:00:30'],
    ],
  ],
  [
    'Quartz',
    [
      ['0 0 12 * * ?', '0 12 * * *', '2026-12-22T12:00:00'],
      ['0 0 12 1/1 * ? *', '0 12 1-31/1 * *', '2026-12-22T12:00:00'],
      ['0 10,44 14 ? 3 WED', '10,44 14 * 3 WED', '2027-03-03T14:10:00'],
      ['0 15 10 ? * 6L *', '15 10 * * FRIL', '2026-12-25T10:15:00'],
      ['0 15 10 ? * 6#3 *', '15 10 * * FRI#3', '2027-01-15T10:15:00'],
      ['0 0 12 ? * L', '0 12 * * SAT', '2026-12-26T12:00:00'],
      ['0 0 12 ? * FRI-MON', '0 12 * * 5,6,0,1', '2026-12-25T12:00:00'],
      ['10/20 * * ? * *', '10-59/20 * * * * *', '2026-12-22T03:04:10'],
    ],
  ],
  [
    'AWS',
    [
      ['0 12 * * ? *', '0 12 * * *', '2026-12-22T12:00:00'],
      ['0 12 ? * * *', '0 12 * * *', '2026-12-22T12:00:00'],
      ['cron(0 12 * * * *)', '0 12 * * *', '2026-12-22T12:00:00'],
      ['0 9 * * MON-FRI *', '0 9 * * MON-FRI', '2026-12-22T09:00:00'],
      ['cron(0 9 ? * 2#1 *)', '0 9 * * MON#1', '2027-01-04T09:00:00'],
      ['0 1 ? * 2-6 *', '0 1 * * MON-FRI', '2026-12-23T01:00:00'],
      ['0 1 ? * 7-1 *', '0 1 * * SAT-SUN', '2026-12-26T01:00:00'],
      ['0 1 ? * 1/3 *', '0 1 * * 0-6/3', '2026-12-23T01:00:00'],
      ['0/30 20-2 ? * MON-FRI *', '0-59/30 20,21,22,23,0,1,2 * * MON-FRI', '2026-12-22T20:00:00'],
      ['0 8 3W * ? *', '0 8 3W * *', '2027-01-04T08:00:00'],
    ],
  ],
])('an expression of %s', (_, examples) => {
  test.each(examples)('%j is stored as %j, and runs next at %s', (given, stored, next) => {
    const { cron, timeZone } = readCron(given, null, false)
    expect(cron).toBe(stored)
    expect(nextRun(cron, timeZone, NOW_MS)).toBe(Date.parse(`${next}Z`))
    expect(readCron(cron, timeZone, false)).toEqual({ cron, timeZone })
  })
})

test.each([
  ['0 0 30 2 *', 'names a day that does not exist'],
  ['0 0 0 31 4,6,9,11 ?', 'names a day that does not exist'],
  ['0 2 * *', 'has 4 fields'],
  ['', 'has 0 fields'],
  ['0 0 0 2 * * * *', 'has 8 fields'],
  ['daily', 'has 1 field; it needs five: minute, hour, day of month, month, day of week, or the name @daily'],
  ['2026-12-24', 'is a date, not a cron expression'],
  ['at(2026-12-24T10:00:00)', 'is a date, not a cron expression'],
  ['10:30', "is a time of day; for a run at this time each day, write '30 10 * * *'"],
  ['@every 5m', 'is not known here; for a fixed interval, give everyMs: 300000 in'],
  ['@every 1h30m', 'is not known here; for a fixed interval, give everyMs in'],
  ['rate(2 hours)', 'is not known here; for a fixed interval, give everyMs: 7200000 in'],
  ['@reboot', 'is not known here; publish the message or job when your program starts'],
  ['@nightly', 'is not valid; the names are'],
  ['61 * * * *', 'is not valid (Invalid value for minute: 61); correct the minute'],
  ['0 2 * * FOO', 'is not valid (FOO is no day of week)'],
  ['*/90 * * * *', 'is not valid (Syntax error, steps cannot be greater than maximum value of part (60)); a step'],
  ['0 2 * * * /usr/bin/backup', 'ends with "/usr/bin/backup", which is no field; leave out the command'],
  ['0 2 * * * monitor --all', 'ends with "monitor --all", which is no field'],
  ['0 2 * * * root backup a:b', 'ends with "root backup a:b", which is no field'],
  ['@daily backup', 'ends with "backup", which is no field'],
  ['0 2 * * * Europe/Berlin', 'ends with the time zone "Europe/Berlin"; give it as timeZone'],
  ['0 12 * * ? 2027', 'ends with the year "2027"'],
  ['0 12 * * * 2027-2030', 'ends with the year "2027-2030"'],
  ['0 15 10 * * ? 2027', 'ends with the year "2027"'],
  ['0 12 ? * 0 *', 'has the day of week "0"; in AWS and Quartz it is 1 to 7'],
  ['0 15 10 ? * 2-6', 'has the day of week "2-6", which is MON-FRI in Quartz and AWS, but TUE-SAT in Spring'],
  ['0 15 10 * * 2 *', 'has the day of week "2", which is MON in Quartz'],
  ['0 0 12 1-7 * MON', 'has both a day of month and a day of week'],
  ['0 15 10 L-2 * ?', 'counts days back from the end of the month'],
])('the expression %j is refused: it %s', (cron, reason) => {
  expect(refusalOf(cron)).toContain(`the cron expression ${JSON.stringify(cron)} ${reason}`)
})

test('a time zone in the expression must agree with the option', () => {
  expect(refusalOf('CRON_TZ=Asia/Tokyo @daily', 'UTC')).toContain('has the time zone "Asia/Tokyo", but timeZone is')
  expect(refusalOf('CRON_TZ=Asia/Tokyo @daily', 'Asia/Tokyo')).toBe('taken')
})

test.each([
  ['BST', 'Europe/London'],
  ['SST', 'Asia/Singapore'],
  ['ist', 'Asia/Kolkata'],
  ['EST', 'America/New_York'],
  ['CST', 'America/Chicago'],
  ['ART', 'America/Argentina/Buenos_Aires'],
])('the abbreviation %s is refused for %s, unless the schedule has it already', (zone, proposal) => {
  const advice = `is an abbreviation, which can mean several zones; give a name such as ${proposal}`
  expect(refusalOf('@daily', zone)).toContain(advice)
  expect(refusalOf(`TZ=${zone} @daily`, null, true)).toContain(advice)
  expect(refusalOf('@daily', zone, true)).toBe('taken')
  expect(nextRun('@daily', zone, NOW_MS)).toBeGreaterThan(NOW_MS)
})

test.each(['UTC', 'GMT', 'CET', 'JST', 'Egypt'])('the time zone %s is taken', (zone) => {
  expect(refusalOf('@daily', zone)).toBe('taken')
})
