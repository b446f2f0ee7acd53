import { expect, test } from 'vitest'
import { splitByLimit } from '../../../../src/node/workers/batches/batch-limits.js'
import { type AttemptFacts, attemptedJob } from '../../../harness/attempted-job.js'

/** Each digit is a job with that limit. The fourth job has the `facts`. */
function callsOf(limits: string, facts: AttemptFacts = {}, previousMs = 0): string {
  const jobs = [...limits].map((limit, i) => attemptedJob(Number(limit), i === 3 ? facts : {}))
  const calls = splitByLimit(jobs, ({ value }) => value, previousMs)
  return calls.map((call) => call.map(({ value }) => value).join('')).join(' ')
}

test('a batch is divided into at most two calls for each limit', () => {
  expect(callsOf('11212')).toBe('11 2 1 2')
  expect(callsOf('12121', { attempt: 2 })).toBe('12121')
})

test.for([{ maxAttempts: 1 }, { maxInterruptions: 0 }, { attempt: 3 }])(
  'a job with %o shares no call with other limits',
  (facts) => expect(callsOf('12122121', facts)).toBe('121 22 121'),
)

test('a limit that the previous batch has outlasted shares no call with other limits', () => {
  expect(callsOf('891289891', {}, 5)).toBe('89 1 2 8989 1')
})
