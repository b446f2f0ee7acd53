import {
  completeGroupSettings,
  differingSetting,
  fromGroupFields,
  GomqError,
  type GroupSettingsPart,
  storedGroupSettings,
  toGroupFields,
  validateGroupName,
  validateRetryDelay,
} from '@gomq/protocol'
import { describe, expect, test } from 'vitest'

const orders = completeGroupSettings('billing', { filters: ['orders/#'] })

describe('the name of a group', () => {
  test.each(['billing', 'Zürich-2', 'a.b_c', 'with space'])('%s is accepted', (name) => {
    expect(() => validateGroupName(name)).not.toThrow()
  })

  test.each(['', 'a/b', '#', 'a+b', 'a\nb', '\ud800', 'é'.repeat(129)])('%j is refused', (name) => {
    expect(() => validateGroupName(name)).toThrow(GomqError)
  })

  test('the error says what is wrong with the name', () => {
    expect(() => validateGroupName('orders/eu')).toThrow(
      `the group name "orders/eu" holds "/"; use letters, digits, '-', '_' and '.', as in 'billing'`,
    )
  })
})

describe('the settings of a group', () => {
  test('have defaults, and a topic of the group for dead letters', () => {
    expect(orders).toEqual({
      filters: ['orders/#'],
      priorities: [0],
      ackTimeoutMs: 30_000,
      maxAttempts: 10,
      retry: { firstMs: 1000, maxMs: 600_000 },
      deadLetterTopic: 'dead/billing',
      orderBy: 'none',
      inWorkMax: 0,
      ratePerSec: 0,
      idleExpirySec: 0,
      mqttErrors: 'discard',
    })
  })

  test('keep their values if a new part does not change them', () => {
    const known = completeGroupSettings('billing', { filters: ['a', 'b'], priorities: [1, 2], maxAttempts: 3 })
    expect(completeGroupSettings('billing', { ackTimeoutMs: 1000 }, known)).toEqual({ ...known, ackTimeoutMs: 1000 })
    expect(completeGroupSettings('billing', { filters: ['c'] }, known).priorities).toEqual([0])
  })

  test('need filters if the group does not exist yet', () => {
    expect(() => completeGroupSettings('billing', {})).toThrow('there is no group "billing" yet; give topic filters')
  })

  const bad: [string, GroupSettingsPart, string][] = [
    ['no attempt at all', { maxAttempts: 0 }, "the group's maxAttempts is 0; it must be a whole number from 1 to 1000"],
    ['a delay beyond a year', { retry: { delaysMs: [400 * 86_400_000] } }, 'in milliseconds up to 366 days'],
    ['delays that shrink', { retry: { firstMs: 10, maxMs: 5 } }, 'at least firstMs, which is 10'],
    ['no delays', { retry: { delaysMs: [] } }, '1 to 100 delays'],
    ['a priority too many', { priorities: [1, 2] }, 'for each of the 1 filters'],
    ['a text for a number', { ackTimeoutMs: '5s' as never }, `the group's ackTimeoutMs is "5s"`],
    ['a fraction', { inWorkMax: 1.5 }, 'inWorkMax is 1.5'],
    ['another order', { orderBy: 'time' as never }, `orderBy is "time"; it must be 'none' or 'key'`],
    ['dead letters to a filter', { deadLetterTopic: 'dead/#' }, 'holds a wildcard'],
    ['dead letters to the broker', { deadLetterTopic: '$dead' }, "does not begin with '$'"],
    ['a bad filter', { filters: ['a/#/b'] }, "'#' must be the whole last level"],
    ['filters that are no list', { filters: 'a' as never }, 'a list of 1 to 1000 topic filters'],
    ['a filter that is no text', { filters: [7 as never] }, 'a list of topic filters'],
  ]
  test.each(bad)('%s is refused, and the error names valid values', (_, part, message) => {
    expect(() => completeGroupSettings('billing', { filters: ['orders/#'], ...part })).toThrow(message)
  })

  test('that differ between two members are reported with the first difference', () => {
    expect(differingSetting(orders, {})).toBeUndefined()
    expect(differingSetting(orders, { filters: ['orders/#'], priorities: [], maxAttempts: null })).toBeUndefined()
    expect(differingSetting(orders, { retry: { maxMs: 600_000, firstMs: 1000 } })).toBeUndefined()
    expect(differingSetting(orders, { maxAttempts: 5 })).toBe('maxAttempts')
    expect(differingSetting(orders, { filters: ['orders/eu'] })).toBe('filters')
    expect(differingSetting(orders, { retry: { delaysMs: [1000] } })).toBe('retry')
  })

  test('are equal for any order of the filters, each with its priority', () => {
    const mail = completeGroupSettings('mail', { filters: ['news', 'bills'], priorities: [0, 5] })
    expect(differingSetting(mail, { filters: ['bills', 'news'] })).toBeUndefined()
    expect(differingSetting(mail, { filters: ['bills', 'news'], priorities: [5, 0] })).toBeUndefined()
    expect(differingSetting(mail, { filters: ['bills', 'news'], priorities: [0, 5] })).toBe('priorities')
    expect(differingSetting(mail, { priorities: [5, 0] })).toBe('priorities')
    expect(differingSetting(mail, { filters: ['bills', 'bills'] })).toBe('filters')
    // Values from clients are not checked before this call, so they may have any type.
    for (const odd of [7, 'news', {}, [Object.create(null), null], [[]]])
      expect(differingSetting(mail, { filters: odd as never, priorities: odd as never })).toBe('filters')
  })

  test('keep their released places on the wire and on disk', () => {
    const part = { filters: ['a'], inWorkMax: 7, ratePerSec: 8, idleExpirySec: 9 }
    const released = [['a'], [0], 30_000, 10, [0, 1_000, 600_000], 'dead/billing', 'none', 7, 8, 9]
    expect(toGroupFields(completeGroupSettings('billing', part)).slice(0, 10)).toEqual(released)
  })

  test('have their default if the record is older than they are', () => {
    expect(storedGroupSettings(toGroupFields(orders).slice(0, 6))).toEqual(orders)
  })

  test('are restored from their fields, without those of a later version', () => {
    expect(fromGroupFields(Object.assign(toGroupFields(orders), { 99: 'later' }))).toEqual(orders)
    const listed = completeGroupSettings('billing', { filters: ['a'], retry: { delaysMs: [1, 2, 3] } })
    expect(fromGroupFields(toGroupFields(listed))).toEqual(listed)
    expect(completeGroupSettings('billing', fromGroupFields(toGroupFields({ filters: ['orders/#'] })))).toEqual(orders)
  })
})

test('the delay of a retry is between 0 and 366 days', () => {
  expect(() => validateRetryDelay(0)).not.toThrow()
  expect(() => validateRetryDelay(366 * 86_400_000)).not.toThrow()
  for (const delayMs of [-1, 0.5, Number.NaN, 367 * 86_400_000])
    expect(() => validateRetryDelay(delayMs)).toThrow('366 days')
})
