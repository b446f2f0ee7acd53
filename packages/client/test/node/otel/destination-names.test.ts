import { expect, test } from 'vitest'
import { DestinationNames } from '../../../src/node/otel/destination-names.js'

test.each([
  '7',
  'user-7',
  'device42',
  'cus_NffrFeUfNVHib2xK',
  '3f2504e0-4f89-41d3-9a0c-0305e82c3301',
  '507f1f77bcf86cd799439011',
  '01ARZ3NDEKTSV4RRFFQ69G5FAV',
  'tzaabcxxatvqiwsnzmbrgjza',
  'VStGXR_ZjdHiBmyTqWeRt',
  'ann@example.com',
  '2026-03-01',
  'aa:bb:cc:00:11:ff',
])('the level %s is an id, in a topic and in a filter', (id) => {
  const names = new DestinationNames(undefined)
  expect([names.ofTopic(`a/${id}/b`), names.ofFilters([`a/${id}/#`, 'c/+'])]).toEqual(['a/+/b', 'a/+/# c/+'])
})

test.each(['order.created', 'sendWelcomeMailToCustomer', 'PAYMENT_WAS_DECLINED', 's3', 'v12', 'oauth2', 'größe', ''])(
  'the level %j stays',
  (word) => expect(new DestinationNames(undefined).ofTopic(`a/${word}`)).toBe(`a/${word}`),
)

test('ids that look like words make a bounded number of names', () => {
  const names = new DestinationNames(undefined)
  const word = (i: number) => `${i}`.replace(/\d/g, (digit) => 'abcdefghij'[Number(digit)]!)
  const users = new Set(Array.from({ length: 5_000 }, (_, i) => names.ofTopic(`users/${word(i)}`)))
  expect([users.size, names.ofTopic('users/zoe'), names.ofTopic('users/b')]).toEqual([1_001, 'users/#', 'users/b'])
  const tops = new Set(Array.from({ length: 5_000 }, (_, i) => names.ofTopic(`${word(i)}/x`)))
  expect(tops.size).toBe(1_000)
})
