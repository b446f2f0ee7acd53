import { expect, test } from 'vitest'
import { type Comparison, listChanges, type Outcome, slowest, summarize } from '../src/summary.js'

const passed = (project: string): Outcome => ({ project, file: 'a.test.ts', state: 'passed' })
const skipped = (reason?: string): Outcome => ({ project: 'e2e', file: 'a.test.ts', state: 'skipped', reason })

test('the summary counts passed tests by project, skipped tests by reason, and failed tests by file', () => {
  const failed: Outcome = { project: 'e2e', file: 'b.test.ts', state: 'failed' }
  const outcomes = [passed('unit'), passed('e2e'), passed('unit'), failed, skipped('no etcd'), skipped('no etcd')]
  expect(summarize(outcomes, false)).toEqual({
    lines: ['passed: 1 e2e, 2 unit tests', 'skipped: 2, no etcd', 'FAILED: 1 in b.test.ts'],
    isIncomplete: false,
  })
})

test('a strict run is incomplete if a test skips itself, unless the test is behind a flag', () => {
  const flagged = skipped('needs a container engine: GOMQ_CONTAINERS=1')
  expect(summarize([flagged], true).isIncomplete).toBe(false)
  expect(summarize([flagged, skipped('no etcd')], true)).toEqual({
    lines: ['passed: no tests', 'skipped: 1, needs a container engine: GOMQ_CONTAINERS=1', 'FAILED to run: 1, no etcd'],
    isIncomplete: true,
  })
})

test('the slowest files are listed with their times', () => {
  const files = [900, 12_340, 2_000].map((ms, i) => ({ file: `${i}.test.ts`, ms }))
  expect(slowest(files, 2)).toEqual(['slow:  12.3 s  1.test.ts', 'slow:   2.0 s  2.test.ts'])
})

test('a test that a filter leaves out is not reported', () => {
  expect(summarize([passed('sim'), skipped()], true)).toEqual({
    lines: ['passed: 1 sim tests', 'skipped: nothing'],
    isIncomplete: false,
  })
})

test('programs that are wrong on some version are listed, and all are counted', () => {
  const release = '0.13.0'
  const comparisons: Comparison[] = [
    { release, program: 'a webhook is sent once', change: 'worse', reason: 'it is dead\nat line 7' },
    { release, program: 'a mail is sent', change: 'right on both', reason: undefined },
    { release, program: 'a flow ends', change: 'better', reason: 'it waits' },
  ]
  expect(listChanges(comparisons)).toEqual([
    'better: a flow ends (it waits)',
    'worse: a webhook is sent once (it is dead)',
    'programs against 0.13.0: 1 right on both, 0 right without a run on the release, 0 wrong on both, 1 better, 1 worse',
  ])
  expect(listChanges([])).toEqual([])
})
