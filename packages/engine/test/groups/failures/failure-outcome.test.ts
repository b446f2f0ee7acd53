import { expect, test } from 'vitest'
import { type FailedMessage, outcomeOf } from '../../../src/groups/failures/failure-outcome.js'
import type { Failure } from '../../../src/groups/failures/failure-queue.js'
import { SUSPECT_WAIT_MS } from '../../../src/limits.js'
import type { Wait } from '../../../src/state/groups/waits.js'

const FAILURE: Failure = { cause: 'boom', clientId: 'w', reason: 'retry', isFinal: false, delayMs: null, atMs: 1000 }
const MESSAGE: FailedMessage = {
  failures: 0,
  interruptions: 0,
  hasCrashed: false,
  isSpared: false,
  limits: { maxAttempts: 3, maxInterruptions: 1 },
  retry: { delaysMs: [10, 20] },
}
const CRASH = { reason: 'lost', crash: { isShared: true, mustWait: true, suspects: new Map() } } as const
const INTERRUPTED = { failures: 1, interruptions: 1, hasCrashed: true }

const retry = (wait: Partial<Wait>) => ({ kind: 'retry', wait })
const dead = (failures: number, cause = 'boom') => ({ kind: 'deadLetter', wait: { failures }, cause: { cause } })

test.each<[string, Partial<Failure>, Partial<FailedMessage>, object]>([
  ['the first failure waits for the first delay', {}, {}, retry({ failures: 1, dueMs: 1010 })],
  ['the second failure waits for the second delay', {}, { failures: 1 }, retry({ failures: 2, dueMs: 1020 })],
  ['a backoff has jitter', {}, { retry: { firstMs: 100, maxMs: 900 } }, retry({ dueMs: 1075 })],
  ["the handler's delay replaces the backoff", { delayMs: 0 }, {}, retry({ dueMs: 1000 })],
  ['the last attempt leads to a dead letter', {}, { failures: 2 }, dead(3)],
  ['a final failure leads to a dead letter at once', { isFinal: true }, {}, dead(1)],
  ['a withheld error stays out of the letter', { isFinal: true, letterCause: 'hidden' }, {}, dead(1, 'hidden')],
  ['postponing does not count', { reason: 'postponed', delayMs: 5 }, { failures: 3 }, retry({ failures: 3 })],
  ['an interruption does not lengthen the backoff', {}, INTERRUPTED, retry({ dueMs: 1010, followsCrash: false })],
  ['the first crash is retried at once', CRASH, {}, retry({ interruptions: 1, dueMs: 1000 })],
  ['a crash does not use up the last attempt', CRASH, { failures: 2 }, retry({ failures: 3, interruptions: 1 })],
  ['a crash beyond maxInterruptions leads to a dead letter', CRASH, INTERRUPTED, dead(2)],
  [
    'a spared message survives that crash, and waits for other suspects',
    CRASH,
    { ...INTERRUPTED, isSpared: true },
    retry({ reason: 'requeued', followsCrash: true, dueMs: 1000 + SUSPECT_WAIT_MS }),
  ],
])('%s', (_, failure, message, outcome) => {
  expect(outcomeOf({ ...FAILURE, ...failure }, { ...MESSAGE, ...message }, { next: () => 0.5 })).toMatchObject(outcome)
})
