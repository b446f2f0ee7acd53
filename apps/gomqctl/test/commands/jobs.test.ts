import { expect, test } from 'vitest'
import { against, useCleanEnvironment } from '../harness/run.js'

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
