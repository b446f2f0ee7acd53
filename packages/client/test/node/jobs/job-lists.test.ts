import { GomqError } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { changeJobs, whenEmpty } from '../../../src/node/jobs/job-lists.js'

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
