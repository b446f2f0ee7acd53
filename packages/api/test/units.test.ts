import { expect, test } from 'vitest'
import { parseFields } from '../src/field.js'
import { OPERATIONS } from '../src/operation-table.js'
import { durationText, parseDuration, parseMoment, parsePosition, parseSize, sizeText } from '../src/units.js'

test.each([
  ['2026-01-31T12:00:00Z', Date.UTC(2026, 0, 31, 12)],
  ['2026-01-31 12:00z', Date.UTC(2026, 0, 31, 12)],
  ['2026-01-31 12:00:00.250+01:00', Date.UTC(2026, 0, 31, 11, 0, 0, 250)],
  ['2026-01-31 12:00:00,5 -0330', Date.UTC(2026, 0, 31, 15, 30, 0, 500)],
  ['2026-01-31T12:00:00.57999Z', Date.UTC(2026, 0, 31, 12, 0, 0, 579)],
  ['2026-01-31T00:00+02', Date.UTC(2026, 0, 30, 22)],
  ['2024-02-29T00:00:00Z', Date.UTC(2024, 1, 29)],
])('%s is read in the time zone that it names', (text, timeMs) => {
  expect(parseMoment(text)).toBe(timeMs)
})

test('a date or time without a zone is in the time zone of this machine', () => {
  expect(parseMoment('2026-07-31')).toBe(new Date(2026, 6, 31).getTime())
  expect(parseMoment('2026-07-31 12:30')).toBe(new Date(2026, 6, 31, 12, 30).getTime())
})

test.each([
  ...['2026-02-30', '2026-13-01', '2026-00-01', '2026-04-31T10:00Z', '2026-01-31T24:00Z', '2026-01-31T12:60Z'],
  ...['2026-1-5', '31.01.2026', '01/31/2026', '2026-01-31T12', '2026', 'May 5', ''],
])("'%s' is refused", (text) => {
  expect(parseMoment(text)).toBeUndefined()
})

test.each([
  ['500ms', 500],
  ['1h30m', 5_400_000],
  [' 1 hour 30 minutes ', 5_400_000],
  ['2w', 1_209_600_000],
  ['7 days', 604_800_000],
  ['1.1d', 95_040_000],
  ['1.1h', 3_960_000],
  ['999999999999s', 999_999_999_999_000],
])("'%s' is %d ms", (text, timeMs) => {
  expect(parseDuration(text)).toBe(timeMs)
})

test('a number without a unit is a duration only where the caller names the unit', () => {
  expect([parseDuration('30'), parseDuration('30', 's'), parseDuration('30', 'ms')]).toEqual([undefined, 30_000, 30])
})

test.each(['', 'h', '10,000', '1,5h', '10 000s', '1.2.3', '30m1h', '1h30', '1M', '-1s', '1e3s', '1 year'])(
  "'%s' is not a duration",
  (text) => expect(parseDuration(text, 's')).toBeUndefined(),
)

test('a size has a binary unit or none', () => {
  const sizes = ['4096', '0', ' 16 mib ', '1.5GiB', '1TiB', '1.1KiB'].map(parseSize)
  expect(sizes).toEqual([4096, 0, 16 * 2 ** 20, 1.5 * 2 ** 30, 2 ** 40, 1126])
  for (const text of ['', '10,000', '1,5GiB', '1.5', '1GB', '1k', '-1', '9999999TiB'])
    expect(parseSize(text), text).toBeUndefined()
})

test('a duration or a size is printed in the largest unit that gives a whole number', () => {
  expect([604_800_000, 5_400_000, 90_000, 1500, 0].map(durationText)).toEqual(['7d', '90m', '90s', '1500ms', '0'])
  expect([2 ** 30, 1.5 * 2 ** 30, 1000, 2 ** 40].map(sizeText)).toEqual(['1GiB', '1536MiB', '1000B', '1TiB'])
})

test.each([
  ['earliest', 'earliest'],
  ['42', { offset: 42 }],
  ['1970-01-01T00:00:01Z', { time: 1000 }],
  ['1h', { time: 6_400_000 }],
  ['2 minutes ago', { time: 9_880_000 }],
])("the position '%s' means the same in a request", (to, position) => {
  expect(parsePosition(to, 10_000_000)).toEqual(position)
  expect(parseFields(OPERATIONS.seekGroup.input, { name: 'g', to }, 'field', 10_000_000).to).toEqual(position)
})

test.each(['yesterday', '10,000', '1.5', '-1', '2026-02-30', '1d', '9999999999999999'])(
  "'%s' is not a position",
  (to) => {
    expect(() => parseFields(OPERATIONS.seekGroup.input, { name: 'g', to }, 'field', 10_000_000)).toThrow(
      'to is not one of',
    )
  },
)

test('the time to live of a request is milliseconds or a duration', () => {
  const { ttlMs } = OPERATIONS.setSchedule.input
  expect([ttlMs.parse(5, 'ttlMs'), ttlMs.parse('1m30s', 'ttlMs')]).toEqual([5, 90_000])
  for (const wrong of ['5', '0s', '0.5ms', null])
    expect(() => ttlMs.parse(wrong, 'ttlMs')).toThrow('ttlMs is not an integer')
})

test('the times of a group are numbers or durations in a request', () => {
  const given = { name: 'g', ackTimeoutMs: '1m30s', idleExpirySec: '2h', retry: { delaysMs: [5, '1s', '1,5s'] } }
  expect(parseFields(OPERATIONS.setGroup.input, given, 'field')).toEqual({
    name: 'g',
    ackTimeoutMs: 90_000,
    idleExpirySec: 7200,
    retry: { delaysMs: [5, 1000, '1,5s'] },
  })
})
