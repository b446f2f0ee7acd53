import type { DeadLetterInfo } from '@gomq/api'
import { expect, test } from 'vitest'
import { historyText } from '../src/messages/message-history.js'
import {
  alikeAttempts,
  bytesText,
  commonCauseText,
  cursorBefore,
  exactSpanText,
  groupUrl,
  namesText,
  pageUrl,
  partsOfUrl,
  placeOf,
  queryOfUrl,
  spanText,
  valueText,
} from '../src/words.js'

test('one sentence describes the state of a message, with the worst group first', () => {
  const groups = [
    { group: 'audit', state: 'done' },
    { group: 'billing', state: 'done' },
    { group: 'mailer', state: 'dead' },
  ] as const
  expect(historyText(groups)).toBe('mailer has made it a dead letter, audit and billing are done with it.')
  expect(namesText(['a', 'b', 'c', 'd', 'e'])).toBe('a, b and 3 others')
})

test('attempts with the same error share one line', () => {
  const failure = (attempt: number, error: string) => ({ attempt, at: attempt, clientId: 'm-1', error })
  const alike = alikeAttempts([failure(1, 'SMTP 421'), failure(2, 'SMTP 550'), failure(3, 'SMTP 550')])
  expect(alike.map(({ first, last, at, error }) => [first, last, at, error])).toEqual([
    [1, 1, 1, 'SMTP 421'],
    [2, 3, 3, 'SMTP 550'],
  ])
})

test('grouped errors are shown as a pattern, unless all are the same', () => {
  const message = (offset: number, cause: string | null): DeadLetterInfo => ({
    offset,
    letterOffset: offset,
    topic: 'mails',
    key: null,
    cause,
    attempts: 3,
    diedAt: 0,
  })
  const textOf = (kind: string, count: number, ...errors: (string | null)[]) =>
    commonCauseText({ kind, count, messages: errors.map((error, at) => message(at, error)) })
  expect(textOf('user #', 2, 'user 7', 'user 8')).toBe('user …')
  expect(textOf('user #', 2, 'user 7', 'user 7')).toBe('user 7')
  expect(textOf('user #', 30, 'user 7', 'user 7')).toBe('user …')
  expect(textOf('', 30, null)).toBe('The error is no longer known')
})

test('a search with an offset opens the message, and any other search looks for the text', () => {
  expect(placeOf('  orders/eu 48213 ')).toBe('#/messages/orders%2Feu/48213')
  expect(placeOf('orders/eu 48,213')).toBe('#/messages/orders%2Feu/48213')
  expect(placeOf('order 7')).toBe('#/messages?text=order%207')
  expect(placeOf('orders/#')).toBe('#/messages?topic=orders%2F%23')
  expect(placeOf('order #7')).toBe('#/messages?text=order%20%237')
  expect(placeOf('order 7 & more')).toBe('#/messages?text=order%207%20%26%20more')
  expect(partsOfUrl('#/messages?text=a/b')).toEqual(['messages'])
  expect(placeOf(' ')).toBeUndefined()
})

test.each(['a/b', '%', 'ä #?&', '<b>', '..'])('the name %s survives in the address of a page', (name) => {
  expect(partsOfUrl(pageUrl('topics', name))).toEqual(['topics', name])
})

test('an address that was mistyped is used unchanged', () => {
  expect(partsOfUrl('#/topics/%E4')).toEqual(['topics', '%E4'])
  expect(partsOfUrl('')).toEqual([])
})

test('a list from a name on begins with this name', () => {
  expect(cursorBefore('orders/') < 'orders/').toBe(true)
  expect(cursorBefore('orders/') > 'orders.zzz').toBe(true)
  expect(cursorBefore('')).toBe('')
})

test('sizes and durations have units that people can read', () => {
  expect([bytesText(0), bytesText(1536), bytesText(20 * 2 ** 30)]).toEqual(['0 bytes', '1.5 KiB', '20.0 GiB'])
  expect([spanText(0.2), spanText(61), spanText(90_000)]).toEqual(['0s', '1m 1s', '1d 1h'])
})

test('JSON is shown with line breaks, and everything else unchanged', () => {
  expect(valueText({ value: { a: 1 }, encoding: 'json' })).toBe('{\n  "a": 1\n}')
  expect(valueText({ value: '{"a":1}', encoding: 'text' })).toBe('{\n  "a": 1\n}')
  for (const text of ['{not json', '{"id":12345678901234567890}', '{ "a": 1 }'])
    expect(valueText({ value: text, encoding: 'text' })).toBe(text)
})

test('the address of a queue keeps its name and its filters, whatever they hold', () => {
  const url = groupUrl('$queues/shop/mails?', { kind: 'a&b=c #+?', tenant: '', state: undefined })
  expect(partsOfUrl(url)).toEqual(['queues', 'shop/mails?'])
  expect(queryOfUrl(url)).toEqual({ kind: 'a&b=c #+?' })
  expect(groupUrl('billing')).toBe('#/groups/billing')
})

test.for([
  ['say "hi"', undefined, 'say "hi"'],
  ['"say \\"hi\\', 99, 'say "hi'],
  ['"a\\n\\u00', 99, 'a\n'],
  ['{"a":"\\"', 99, '{"a":"\\"'],
] as const)('the JSON value %j of the length %s is shown as %j', ([value, length, text]) => {
  expect(valueText({ value, encoding: 'json', length })).toBe(text)
})

test('a duration that somebody has set is not rounded', () => {
  expect([95_400, 0.4, 1.5, 86_401, 0].map(exactSpanText)).toEqual(['1d 2h 30m', '400 ms', '1s 500 ms', '1d 1s', '0s'])
})
