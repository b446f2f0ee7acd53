import type { MessageHistory } from '@gomq/api'
import { expect, test } from 'vitest'
import { historyText } from '../../../src/commands/topics/why.js'

const NOW_MS = Date.parse('2026-01-31T12:00:00Z')
const MESSAGE: MessageHistory = {
  ...{
    topic: 'orders/eu',
    offset: 812,
    gone: null,
    deliverAt: null,
    key: 'order-7',
    storedAt: NOW_MS - 61_000,
    expiresAt: null,
  },
  ...{ deliveredOffset: null, publishedAt: null, schedule: null, mayChange: true },
  ...{ user: 'shop', clientId: null, groups: [], subscriptions: [], hasMoreSubscriptions: false },
}
const GROUP = { group: 'mail room', state: 'done', isPaused: false, members: 1, mayChange: true } as const

const textOf = (change: Partial<MessageHistory>) => historyText({ ...MESSAGE, ...change }, NOW_MS).split('\n')

test('the publisher and the time of a message are shown', () => {
  expect(textOf({})).toEqual([
    'orders/eu 812, key order-7',
    'stored 2026-01-31T11:58:59.000Z (1m 1s ago), published by shop',
    '',
    'No consumer group and no durable subscription that you may see reads this topic.',
  ])
})

test('a failed message is shown with its reason, the time of the next attempt, and the commands that change it', () => {
  const waiting = {
    ...GROUP,
    state: 'waiting' as const,
    attempts: 3,
    dueAt: NOW_MS + 90_000,
    error: 'SMTP 421\u001b[2J',
  }
  expect(textOf({ groups: [waiting] }).slice(3)).toEqual([
    'group mail room: failed, attempt 3: SMTP 421\\u001b[2J',
    '  next attempt 2026-01-31T12:01:30.000Z (in 1m 30s)',
    "  gomqctl groups retry 'mail room' 812   retries it now",
    "  gomqctl groups cancel 'mail room' 812   cancels the retry",
  ])
})

test('a group that dispatches nothing is shown with the reason', () => {
  const ahead = { ...GROUP, state: 'ahead' as const }
  expect(textOf({ groups: [{ ...ahead, isPaused: true }] }).slice(3)).toEqual([
    'group mail room: not delivered yet',
    "  gomqctl groups resume 'mail room'   the group is paused",
  ])
  expect(textOf({ groups: [{ ...ahead, members: 0 }] }).at(-1)).toBe('  no consumer of the group is connected')
})

test('the name of a group is quoted for the shell in the commands', () => {
  const dead = { ...GROUP, group: "it's $&", state: 'dead' as const }
  expect(textOf({ groups: [dead] }).at(-1)).toBe("  gomqctl groups redrive 'it'\\''s $&' 812   delivers it again")
  expect(textOf({ gone: 'unknown', groups: [dead] }).at(-1)).toMatch(/groups discard .* 812 {3}discards it$/)
  expect(textOf({ groups: [{ ...dead, isDiscarded: true }] }).at(-1)).toMatch(/^ {2}it cannot be redriven/)
})

test('a delayed message is shown with the time when consumers get it', () => {
  expect(textOf({ deliverAt: NOW_MS + 60_000 }).slice(2)).toEqual([
    'delayed: consumers get it 2026-01-31T12:01:00.000Z (in 1m 0s)',
    '  gomqctl delayed deliver orders/eu 812   delivers it now',
    '  gomqctl delayed cancel orders/eu 812   cancels it',
  ])
})

test('a message that was delayed leads to where it was delivered', () => {
  expect(textOf({ gone: 'delivered', deliveredOffset: 900 }).slice(2)).toEqual([
    'it was delayed, and delivered as message 900',
    '  gomqctl why orders/eu 900   shows what happened to it',
  ])
})

test.each([
  [{ delayOutcome: 'cancelled' }, 'was cancelled'],
  [{ delayOutcome: 'replaced' }, 'has replaced it'],
  [{ delayOutcome: 'delivered' }, 'was delivered;'],
  [{ delayOutcome: 'unknown' }, 'cannot tell whether'],
  [{}, 'cannot tell whether'],
] as const)('a delayed message with %j is told as: %s', (outcome, words) => {
  expect(textOf({ gone: 'delivered', ...outcome }).slice(2)).toEqual([expect.stringContaining(words)])
})

test('what was postponed or cancelled is not told as a failure', () => {
  const postponed = { ...GROUP, state: 'waiting' as const, attempts: 0, dueAt: NOW_MS + 90_000, error: null }
  expect(textOf({ groups: [postponed] })[3]).toBe('group mail room: postponed by its consumer')
  const failures = [{ attempt: 1, at: NOW_MS - 60_000, clientId: 'mailer-1', error: 'SMTP 550' }]
  const cancelled = { ...GROUP, state: 'cancelled' as const, since: NOW_MS, failures }
  expect(textOf({ groups: [cancelled] }).slice(3)).toEqual([
    'group mail room: cancelled 2026-01-31T12:00:00.000Z (0s ago), it is not retried',
    '  attempt 1 failed 2026-01-31T11:59:00.000Z (1m 0s ago) at mailer-1: SMTP 550',
  ])
})
