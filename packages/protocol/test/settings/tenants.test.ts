import { expect, test } from 'vitest'
import {
  completeGroupSettings,
  differingSetting,
  type GroupSettingsPart,
  storedGroupSettings,
  toGroupFields,
} from '../../src/settings/group-settings.js'
import { tenantOf } from '../../src/settings/tenants.js'
import { encodeUtf8, utf8Bytes } from '../../src/wire/utf8.js'

const rate = { count: 30, perMs: 60_000 }
const complete = (part: object, known?: ReturnType<typeof completeGroupSettings>) =>
  completeGroupSettings('g', { filters: ['exports/+'], ...part } as GroupSettingsPart, known)

test.each([
  [{ tenants: 'key' }, 'must be an object'],
  [{ tenants: {} }, "{ topicLevel: 2 }, or 'key'"],
  [{ tenants: { by: 'key', concurrency: 5 } }, 'no field "concurrency"'],
  [{ tenants: { by: { topicLevel: 0 } } }, 'acme is level 2'],
  [{ tenants: { by: { topicLevel: 1 } } }, 'it is "exports" in all its topics'],
  [{ tenants: { by: { topicLevel: 3 } } }, 'no topic of the group has this level'],
  [{ tenants: { by: 'key', inWorkMax: 5 }, orderBy: 'key' }, 'one message in work at a time'],
  [{ tenants: { by: 'key', inWorkMax: -1 } }, 'tenants.inWorkMax is -1'],
  [{ tenants: { by: 'key', rate: { count: 0.5, perMs: 1000 } } }, 'tenants.rate.count is 0.5'],
  [{ rate: { count: 1, perMs: 31 * 86_400_000 + 1 } }, 'which is 31 days'],
  [{ rate: { ...rate, count: 1_000_001 } }, 'from 1 to 1000000'],
  [{ rate: { ...rate, costPerJob: 0.5 } }, 'for fractions, count a smaller unit'],
  [{ rate: { ...rate, costPerJob: 31 } }, 'so no job could start'],
  [{ rate: { ...rate, count: 5_000_001, costPerJob: 5 } }, 'raise costPerJob to 6 or more'],
  [{ rate: { ...rate, burst: 4, costPerJob: 5 } }, 'a burst is an amount of cost too'],
  [{ rate, ratePerSec: 5 }, 'a group has one rate'],
])('%j is refused with the reason', (part, reason) => {
  expect(() => complete(part)).toThrow(reason)
})

test('tenants and a rate are stored, stay if they are left out, and are removed by false', () => {
  const known = complete({ rate, tenants: { by: { topicLevel: 2 }, inWorkMax: 5, rate } })
  expect(storedGroupSettings(toGroupFields(known))).toEqual(known)
  expect(complete({}, known)).toEqual(known)
  expect(differingSetting(known, { tenants: false })).toBe('tenants')
  expect(complete({ rate: false, tenants: false }, known)).toStrictEqual(complete({}))
})

test('the cost per job is stored with and without a burst', () => {
  const ofCost = { count: 5e9, perMs: 60_000, costPerJob: 5_000 }
  const known = complete({ rate: ofCost, tenants: { by: 'key', rate: { ...ofCost, burst: 1e9 } } })
  expect(storedGroupSettings(toGroupFields(known))).toStrictEqual(known)
  expect(differingSetting(known, { rate: { ...ofCost, costPerJob: 6_000 } })).toBe('rate')
})

test('each form of the rate replaces the other', () => {
  expect(complete({ rate }, complete({ ratePerSec: 5 }))).toMatchObject({ rate, ratePerSec: 0 })
  expect(complete({ ratePerSec: 5 }, complete({ rate }))).toStrictEqual(complete({ ratePerSec: 5 }))
})

test('a key in bytes names the same tenant as its text, and long names stay apart within the limit', () => {
  expect(tenantOf('key', 'a', encodeUtf8('müller'))).toBe('müller')
  expect(tenantOf('key', 'a', Uint8Array.of(0xff, 1))).toBe('0xff01')
  expect([tenantOf('key', 'a', null), tenantOf({ topicLevel: 3 }, 'a/b', 'k')]).toEqual(['', ''])
  const [one, other] = ['1', '2'].map((end) => tenantOf('key', 'a', 'ü'.repeat(200) + end))
  expect(one).not.toBe(other)
  expect(utf8Bytes(one!)).toBeLessThanOrEqual(256)
  expect(tenantOf('key', 'a', one!)).toBe(one)
})
