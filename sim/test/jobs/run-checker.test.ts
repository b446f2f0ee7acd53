import { expect, it } from 'vitest'
import { type Change, type Job, JobHistory, type JobRun, NEVER } from '../../src/jobs/job-history.js'
import { queuePlan } from '../../src/jobs/job-plan.js'
import { checkRuns } from '../../src/jobs/run-checker.js'

const TWICE = 'no job runs twice while its worker lives'
const WITHDRAWN = 'a removed or cancelled job does not start'

/** Checks a queue with tenants. Its first leader has stored all until 1,000 ms, and the next leads from 2,000. */
function findings(...jobs: readonly Partial<Job>[]): string[] {
  const reigns = new Map().set(1, { seenMs: 0, restedMs: 1_000 }).set(2, { seenMs: 2_000, restedMs: 60_000 })
  const history = new JobHistory(queuePlan(2), reigns)
  for (const job of jobs) Object.assign(history.add({ traits: {}, key: undefined, after: [], dueMs: 0 }), job)
  const found: string[] = []
  checkRuns(history, (invariant, _, fault) => found.push(fault ?? invariant))
  return found
}

/** A run that never ends, in a worker of its own that stays silent. */
function runAt(begunMs: number, fields: Partial<JobRun> = {}, diedMs = NEVER): JobRun {
  const [worker, connection] = [{ name: 'w', diedMs, contacts: [] }, { brokerClosedMs: NEVER }]
  return { worker, connection, attempt: 1, epoch: begunMs < 2_000 ? 1 : 2, handedMs: begunMs, begunMs, ...fields }
}

const confirmed = (action: Change['action']): Change[] => [{ action, askedMs: 40, answeredMs: 50, outcome: 'ok' }]

it('a job may run again only if its worker has given it up, has died, or was silent for too long', () => {
  const end = { atMs: 20, outcome: 'done', result: '' } as const
  expect(findings({ runs: [runAt(10), runAt(100)] })).toEqual([TWICE])
  expect(findings({ runs: [runAt(10, { end }), runAt(100)] })).toEqual([TWICE])
  expect(findings({ runs: [runAt(10, { end, confirmedMs: 30 }, 50), runAt(100)] })).toEqual(['done is final'])
  expect(findings({ runs: [runAt(10, { end: { ...end, outcome: 'retry' } }), runAt(100)] })).toEqual([])
  expect(findings({ runs: [runAt(10, {}, 50), runAt(100)] })).toEqual([])
  expect(findings({ runs: [runAt(10), runAt(8_010)] })).toEqual([])
})

it('a repeat under a new leader is known only without a stored lease, and after the wait for workers', () => {
  expect(findings({ runs: [runAt(990), runAt(4_000)] })).toEqual(['new-leader-repeats-jobs'])
  expect(findings({ runs: [runAt(10), runAt(4_000)] })).toEqual([TWICE])
  expect(findings({ runs: [runAt(990), runAt(3_000)] })).toEqual([TWICE])
})

it('two running jobs of a key are known only if their tenants differ', () => {
  const [first, second] = [
    { key: 'k', runs: [runAt(10)] },
    { key: 'k', runs: [runAt(20)] },
  ]
  expect(findings(first, second)).toEqual(['no key runs twice at a time'])
  expect(findings(first, { ...second, traits: { tenant: 'acme' } })).toEqual(['no key runs twice at a time'])
})

it('a cancellation may meet a job that a worker has, and a removal may not', () => {
  const fetched = [runAt(60, { handedMs: 30 })]
  expect(findings({ changes: confirmed('cancel'), runs: [runAt(60)] })).toEqual([WITHDRAWN])
  expect(findings({ changes: confirmed('cancel'), runs: fetched })).toEqual([])
  expect(findings({ changes: confirmed('remove'), runs: fetched })).toEqual([WITHDRAWN])
  expect(findings({ changes: confirmed('remove'), runs: [runAt(10)] })).toEqual(['a running job is not removed'])
  expect(findings({ changes: confirmed('remove'), dueMs: 55, runs: [runAt(60)] })).toEqual([WITHDRAWN])
})

it('a job starts after its delay, and within its own attempts', () => {
  expect(findings({ dueMs: 100, runs: [runAt(60)] })).toEqual(['a delayed job waits'])
  expect(findings({ dueMs: 100, changes: confirmed('runNow'), runs: [runAt(60)] })).toEqual([])
  expect(findings({ traits: { maxAttempts: 1 }, runs: [runAt(60, { attempt: 2 })] })).toEqual(['attempts are right'])
})
