import { expect, test } from 'vitest'
import { attemptsOf } from '../../src/parts/job-attempts.js'
import type { JobInfo } from '../../src/parts/job-info.js'

const failures = [{ attempt: 1, startedAt: 10, at: 20, error: 'no' }]

/** The number and the end of each attempt. */
const attemptsOfDone = (job: object) =>
  attemptsOf({ state: 'done', at: 99, ...job } as JobInfo).map(({ attempt, finishedAt }) => `${attempt} ${finishedAt}`)

test.for<[string, object, string[]]>([
  ['has not run', { attempt: 0 }, []],
  ['was postponed', { attempt: 0, begunAt: 10, startedAttempt: 1 }, ['1 null']],
  ['has failed', { attempt: 1, begunAt: 10, failures }, ['1 20']],
])('completing a job that %s by hand adds no attempt', ([, job, attempts]) => {
  expect(attemptsOfDone({ ...job, completedBy: null })).toEqual(attempts)
})

test.for<[string, object, number]>([
  ['by an operator', { attempt: 1, begunAt: 30, failures }, 1],
  ['within a millisecond', { attempt: 2, begunAt: 10, failures }, 2],
  ['with unknown starts', { attempt: 1, failures: [{ ...failures[0], startedAt: null }] }, 1],
])('a job that was retried %s shows the attempt that has succeeded', ([, job, attempt]) => {
  expect(attemptsOfDone(job)).toEqual(['1 20', `${attempt} 99`])
})

test.for<[string, object, string[]]>([
  ['has finished', { attempt: 1, begunAt: 50 }, ['1 20', '2 40', '1 99']],
  ['was completed by hand', { attempt: 2, begunAt: 30, completedBy: 'ann' }, ['1 20', '2 40']],
  ['was postponed', { state: 'delayed', attempt: 0, begunAt: 50, startedAttempt: 1 }, ['1 20', '2 40', '1 null']],
])('a job that has suspended and %s shows its runs in their order', ([, job, attempts]) => {
  const suspensions = [{ attempt: 2, startedAt: 30, at: 40, worker: 'w' }]
  expect(attemptsOfDone({ ...job, failures, suspensions })).toEqual(attempts)
})

test('a note stands where the number of an attempt is missing', () => {
  const job = { state: 'dead', attempt: 4, failures: [2, 4].map((attempt) => ({ attempt, at: attempt, error: 'no' })) }
  expect(attemptsOf(job as unknown as JobInfo).map(({ isLeftOut }) => isLeftOut)).toEqual([
    true,
    undefined,
    true,
    undefined,
  ])
})
