import { describe, expect, test } from 'vitest'
import { DELIVER_AT_MIN, type DelayOptions, delayFrom, GomqError } from '../../src/index.js'

const NOON_MS = Date.UTC(2027, 2, 1, 12)

describe('a delay', () => {
  test.each<[string, DelayOptions, number | undefined]>([
    ['that is missing, null or 0 is none', { delayMs: 0, deliverAt: null }, undefined],
    ['never ends early, so that a part of a millisecond counts as one', { delayMs: 1.2 }, 2],
    ['may last 60 days', { delayMs: 60 * 86_400_000 }, 5_184_000_000],
    ['may be a Date', { deliverAt: new Date(NOON_MS) }, NOON_MS],
    ['may be a time in ms', { deliverAt: NOON_MS }, NOON_MS],
    ['may be a time in UTC', { deliverAt: '2027-03-01T12:00:00Z' }, NOON_MS],
    ['may be a time with an offset', { deliverAt: ' 2027-03-01T13:00+01:00 ' }, NOON_MS],
    ['may be a time with a short offset', { deliverAt: '2027-03-01T13:00:00,000+01' }, NOON_MS],
    ['may be a time as databases print it', { deliverAt: '2027-03-01 13:00:00+01' }, NOON_MS],
    ['may be a time as git prints it', { deliverAt: '2027-03-01 13:00:00 +0100' }, NOON_MS],
    ['may be a time that names UTC', { deliverAt: '2027-03-01 12:00:00 UTC' }, NOON_MS],
    ['that ended long ago is over', { deliverAt: new Date(0) }, DELIVER_AT_MIN],
  ])('%s', (_, options, expected) => {
    expect(delayFrom(options)).toBe(expected)
  })

  test.each<[string, object, RegExp]>([
    ['negative', { delayMs: -1 }, /delayMs is -1; it must be a number of milliseconds from 0/],
    ['no number', { delayMs: Number.NaN }, /delayMs is NaN/],
    ['text', { delayMs: '10m' }, /delayMs is "10m"/],
    ['endless', { delayMs: Number.POSITIVE_INFINITY }, /more than .* \(ten years\)/],
    ['too long', { delayMs: 1e12 }, /ten years.*for a moment, use deliverAt/],
    ['given twice', { delayMs: 1, deliverAt: NOON_MS }, /not both/],
    ['a time in seconds', { deliverAt: NOON_MS / 1000 }, /seems to be in seconds.*: 1803902400000/],
    ['a delay in the place of a time', { deliverAt: 5000 }, /use delayMs/],
    ['no date', { deliverAt: new Date('x') }, /deliverAt is Invalid Date/],
    ['a time without a zone', { deliverAt: '2027-03-01T12:00:00' }, /without a time zone; add Z/],
    ['a time without T and a zone', { deliverAt: '2027-03-01 12:00' }, /without a time zone; add Z/],
    ['a time from now', { deliverAt: '10m' }, /for a time from now, use delayMs/],
    ['30 February', { deliverAt: '2027-02-30T12:00:00Z' }, /no such day/],
    ['25 o’clock', { deliverAt: '2027-02-20T25:00:00Z' }, /no such day or time/],
    ['other text', { deliverAt: 'tomorrow' }, /write a time such as/],
  ])('that is %s is refused, with what to write', (_, options, message) => {
    expect(() => delayFrom(options as DelayOptions)).toThrow(GomqError)
    expect(() => delayFrom(options as DelayOptions)).toThrow(message)
  })
})
