import { GomqError } from '@gomq/protocol'
import { NO_ROOM_FOR_JOBS } from '@gomq/protocol/internal'
import { afterEach, expect, test, vi } from 'vitest'
import { followUps } from '../../../src/node/jobs/follow-ups.js'
import { waitsForRoom } from '../../../src/node/workers/last-attempt.js'
import { type AttemptFacts, attemptedJob } from '../../harness/attempted-job.js'

afterEach(() => void vi.restoreAllMocks())

const refusal = new GomqError('LIMIT_EXCEEDED', NO_ROOM_FOR_JOBS)
const quote = new Error(`cannot bill: ${refusal.message}`)
const waits = (facts: AttemptFacts, thrown: unknown) => waitsForRoom(attemptedJob(0, facts), thrown)

test('only a last retry waits for room', () => {
  expect(waits({ attempt: 3 }, refusal)).toBe(true)
  expect(waits({ attempt: 2 }, refusal)).toBe(false)
  expect(waits({ maxAttempts: 1 }, refusal)).toBe(false)
})

test('a quoted refusal counts only while the broker is full', () => {
  expect(waits({ attempt: 3 }, quote)).toBe(false)
  expect(waits({ attempt: 3, isNearlyFull: true }, quote)).toBe(true)
  vi.spyOn(followUps, 'isRefused', 'get').mockReturnValue(true)
  expect(waits({ attempt: 3 }, quote)).toBe(true)
  expect(waits({ attempt: 3 }, new Error('down'))).toBe(false)
})
