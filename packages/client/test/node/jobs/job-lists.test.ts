import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { changeJobs, listJobs, whenEmpty } from '../../../src/node/jobs/job-lists.js'

test.each([
  [0, 'TIMEOUT'],
  [3, 'OUTCOME_UNKNOWN'],
])('a removal that finds no broker after %i jobs ends with %s', async (count, code) => {
  const answers = [{ counts: [count], next: 7 }]
  const ask = async () => answers.pop() ?? Promise.reject(new GomqError('TIMEOUT', 'late'))
  await expect(changeJobs({ ask } as never, 'g', 'remove', { states: ['queued'] })).rejects.toMatchObject({
    code,
    retriable: true,
  })
})

test.each([
  [0, 'no answer'],
  [1, 'had open jobs'],
])('a wait for an empty queue that times out after %i counts says: %s', async (count, text) => {
  const answers = Array(count).fill({ counts: [1] })
  const ask = async () => answers.pop() ?? Promise.reject(new GomqError('TIMEOUT', 'no answer'))
  await expect(whenEmpty({ ask, nowMs: () => 0 }, 'g', { timeoutMs: 1 })).rejects.toThrow(text)
})

test.each([
  ['a', undefined, 100],
  [['a', 'b'], undefined, 500],
  [null, undefined, 500],
  [['a', 'b'], 7, 7],
])('a list of the queues %j with the limit %s asks for %i jobs at a time', async (scope, limit, asked) => {
  const requests: unknown[] = []
  const ask = async (request: unknown) => {
    requests.push(request)
    return { jobs: [], next: null }
  }
  await listJobs({ ask } as never, scope, limit === undefined ? {} : { limit }).next()
  expect(requests).toMatchObject([{ selection: { limit: asked } }])
})
