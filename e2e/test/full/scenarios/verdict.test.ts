import { expect, test } from 'vitest'
import { judge, type Run } from '../../support/scenarios/verdict.js'

const RUNS = {
  right: { isRight: true },
  wrong: { isRight: false, error: new Error('mails: expected 2 to be 1') },
  broken: { isRight: false, error: new Error('queue is not a function') },
  'not run': undefined,
} satisfies Record<string, Run | undefined>
const MARKS = { unmarked: undefined, marked: { reason: 'a step is repeated', shows: 'mails: expected 2' } }

test.for([
  ['unmarked', 'right', 'right', 'right on both', 'passes'],
  ['unmarked', 'not run', 'right', 'right without a run on the release', 'passes'],
  ['unmarked', 'wrong', 'right', 'better', 'passes'],
  ['unmarked', 'right', 'wrong', 'worse', 'fails'],
  ['unmarked', 'wrong', 'wrong', 'wrong on both', 'fails'],
  ['marked', 'right', 'right', 'right on both', 'fails'],
  ['marked', 'not run', 'right', 'right without a run on the release', 'fails'],
  ['marked', 'wrong', 'right', 'better', 'fails'],
  ['marked', 'right', 'wrong', 'worse', 'fails'],
  ['marked', 'wrong', 'wrong', 'wrong on both', 'passes'],
  ['marked', 'wrong', 'broken', 'wrong on both', 'fails'],
] as const)('a program that is %s, %s on the release and %s today is %s, and %s', (row) => {
  const [mark, released, today, ...expected] = row
  const { change, failure } = judge(RUNS[released], RUNS[today], MARKS[mark])
  expect([change, failure === undefined ? 'passes' : 'fails']).toEqual(expected)
})
