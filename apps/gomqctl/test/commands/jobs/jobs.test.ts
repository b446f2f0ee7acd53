import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../../harness/run.js'

useCleanEnvironment()

const JOB = {
  ...{ id: 'a', group: 'g', topic: 't', offset: 7, state: 'inWork', attempt: 1, at: null },
  ...{ progress: { page: 3 }, result: null, error: null, children: 0 },
}

test('show prints the state and the progress', async () => {
  expect((await against('jobs show a', [JOB])).stdout).toBe(
    'job a of group g: in progress, attempt 1\n  message: t 7\n  progress: {"page":3}\n',
  )
})

test('wait asks until the job has ended, and prints its result', async () => {
  expect((await against('jobs wait a', [JOB, JOB, { ...JOB, state: 'done', result: [1] }])).stdout).toBe('[1]\n')
})

const [TYPED, ID] = ['ann\x1b[2J\u009b2J', '5f0c9e2b7a41d38c6e90b1a4']

test.each([
  ['the error of a job', [], { state: 'dead', error: TYPED }],
  ['a result', [], { state: 'done', error: null, result: TYPED }],
  ['JSON', ['--json'], { state: 'done', error: null, result: TYPED }],
  ['a refusal', [], { code: 'NOT_AUTHORIZED', detail: TYPED }],
  ['an unknown option', [`--${TYPED}`], {}],
])('escape sequences in %s reach a terminal as text', async (_, options, answer) => {
  const { stdout, stderr } = await against(['jobs', 'wait', ID, ...options], [{ id: ID, ...answer }], true)
  expect(stdout + stderr).toContain('ann\\u001b[2J\\u009b2J')
})
