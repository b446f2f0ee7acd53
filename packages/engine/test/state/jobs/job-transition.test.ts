import { JOB_STATES, type JobState } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { NO_DETAIL } from '../../../src/state/jobs/job.js'
import { allows, type JobEvent, type JobRow, transition } from '../../../src/state/jobs/job-transition.js'

const NOW_MS = 1_000

const EVENTS: readonly JobEvent[] = [
  { type: 'unblock' },
  { type: 'publish', offset: 9 },
  { type: 'begin', attempt: 2 },
  { type: 'wait', failures: 1, dueMs: 0 },
  { type: 'finish', attempt: 2, finisher: 7 },
  { type: 'die', attempt: 2, letterOffset: 12 },
  { type: 'cancel', reason: 'asked' },
  { type: 'retry' },
]

function rowIn(state: JobState): JobRow {
  const attributes = { group: 'g', topic: 't', user: null, keepMs: 0, ttlMs: 0 }
  const stage = state === 'inWork' || state === 'retrying' ? 'queued' : state
  const step = { stage, offset: 5, atMs: 0, attempt: 1, detail: NO_DETAIL }
  return { rowId: 5, attributes, name: undefined, wait: { after: [1], dueMs: 0 }, ...step, state, dueMs: 0 }
}

test('an event leads to the same state from each that allows it, and is a bug in any other', () => {
  const targets = ['queued', 'queued', 'inWork', 'retrying', 'done', 'dead', 'cancelled', 'queued']
  for (const state of JOB_STATES)
    for (const [i, event] of EVENTS.entries()) {
      const step = () => transition(rowIn(state), event, NOW_MS).state
      if (allows(state, event.type)) expect(step()).toBe(targets[i])
      else expect(step).toThrow(`a job that is ${state} cannot ${event.type}`)
    }
})

test('a job has one end, unless it is dead and is retried; a blocked one cannot run', () => {
  const allowed = (state: JobState) => EVENTS.map(({ type }) => type).filter((type) => allows(state, type))
  expect((['done', 'cancelled', 'dead', 'blocked'] as const).map(allowed)).toEqual([
    [],
    [],
    ['retry'],
    ['unblock', 'finish', 'cancel'],
  ])
})

test.for([
  [0, NOW_MS, 'queued', 0],
  [0, NOW_MS + 1, 'delayed', NOW_MS + 1],
  [2, NOW_MS, 'retrying', 0],
  [2, NOW_MS + 1, 'retrying', NOW_MS + 1],
] as const)('a job with %i failures that waits until %i is %s', ([failures, until, state, dueMs]) => {
  const next = transition(rowIn('inWork'), { type: 'wait', failures, dueMs: until }, NOW_MS)
  expect(next).toMatchObject({ state, dueMs, attempt: failures, stage: 'queued', atMs: 0 })
})
