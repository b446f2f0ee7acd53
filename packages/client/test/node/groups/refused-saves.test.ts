import { GomqError, JOBS_FULL_TEXT } from '@gomq/protocol'
import { afterEach, expect, test, vi } from 'vitest'
import { waitsForCapacity } from '../../../src/node/groups/refused-saves.js'
import { followUps } from '../../../src/node/jobs/follow-ups.js'
import * as internal from '../../../src/node/member-keys.js'
import { errorFrom, plainError } from '../../../src/node/threads/thread-messages.js'
import type { HeldMessage } from '../../../src/session/groups/membership.js'
import { type AttemptFacts, attemptedJob } from '../../harness/attempted-job.js'

afterEach(() => void vi.restoreAllMocks())

const refusal = new GomqError('LIMIT_EXCEEDED', JOBS_FULL_TEXT, { subcode: 'JOBS_FULL' })
const quote = new Error(`cannot bill: ${refusal.message}`)
const waits = (facts: AttemptFacts, thrown: unknown) =>
  waitsForCapacity(attemptedJob(0, facts)[internal.attempt].held as HeldMessage, thrown)

test('only a last retry waits for capacity', () => {
  expect(waits({ attempt: 3 }, refusal)).toBe(true)
  expect(waits({ attempt: 2 }, refusal)).toBe(false)
  expect(waits({ maxAttempts: 1 }, refusal)).toBe(false)
})

test('a full disk is a refusal, unless it has dropped the result of a child', () => {
  const [disk, dropped] = [true, false].map((retriable) => new GomqError('DISK_FULL', 'no space', { retriable }))
  const fromThread = (error: unknown) => errorFrom(plainError(new Error('cannot bill', { cause: error })))
  const errors = [disk, fromThread(disk), dropped, fromThread(dropped)]
  expect(errors.map((error) => waits({ attempt: 3 }, error))).toEqual([true, true, false, false])
  const printed = new Error('gomqctl: the disk of broker b is full')
  expect([false, true].map((isNearlyFull) => waits({ attempt: 3, isNearlyFull }, printed))).toEqual([false, true])
})

test('a quoted refusal counts only while the broker is full', () => {
  expect(waits({ attempt: 3 }, quote)).toBe(false)
  expect(waits({ attempt: 3, isNearlyFull: true }, quote)).toBe(true)
  vi.spyOn(followUps, 'isRefused', 'get').mockReturnValue(true)
  expect(waits({ attempt: 3 }, quote)).toBe(true)
  expect(waits({ attempt: 3 }, new Error('down'))).toBe(false)
})

test('a refusal of jobs is known by its subcode, also from a thread', () => {
  const unmarked = new GomqError('LIMIT_EXCEEDED', JOBS_FULL_TEXT)
  const errors = [errorFrom(plainError(refusal)), unmarked]
  expect(errors.map((error) => waits({ attempt: 3 }, error))).toEqual([true, false])
})
