import { expect, it } from 'vitest'
import { type Change, type Job, JobHistory, type JobRun, NEVER } from '../../src/jobs/job-history.js'
import { queuePlan } from '../../src/jobs/job-plan.js'
import { checkRuns } from '../../src/jobs/run-checker.js'

const TWICE = 'no job runs twice while its worker lives'
const WITHDRAWN = 'a removed or cancelled job does not start'

/** Checks a queue with tenants. */
function findings(...jobs: readonly Partial<Job>[]): string[] {
  const history = new JobHistory(queuePlan(2))
  for (const job of jobs) Object.assign(history.add({ traits: {}, key: undefined, after: [], dueMs: 0 }), job)
  const found: string[] = []
  checkRuns(history, (invariant) => found.push(invariant))
  return found
}

/** A run that never ends, in a worker of its own that stays silent. */
function runAt(startedMs: number, fields: Partial<JobRun> = {}, diedMs = NEVER): JobRun {
  const worker = { name: 'w', diedMs, contacts: [] }
  return { worker, attempt: 1, epoch: 1, handedMs: startedMs, startedMs, ...fields }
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

it('two jobs of a key must not run at once, whatever their tenants', () => {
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

it('no job starts during a pause, even if it was dispatched before', () => {
  const history = new JobHistory(queuePlan(2))
  history.pauses.push({ fromMs: 50, toMs: 70 })
  for (const startedMs of [40, 60, 80])
    history.add({ traits: {}, key: undefined, after: [], dueMs: 0 }).runs.push(runAt(startedMs, { handedMs: 30 }))
  const found: string[] = []
  checkRuns(history, (invariant) => found.push(invariant))
  expect(found).toEqual(['no job starts in a paused queue'])
})
