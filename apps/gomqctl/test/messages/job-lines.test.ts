import { GomqError } from '@gomq/client'
import { expect, test } from 'vitest'
import { addLines } from '../../src/messages/job-lines.js'

test.each([
  [new GomqError('INVALID_ARGUMENT', 'jobs[1]: too late', { jobIndex: 1 }), 'line 5: too late'],
  [new GomqError('LIMIT_EXCEEDED', 'too many'), 'lines 2 to 7: too many'],
])('a refusal names the line of its job, or else all lines of the call: %s', async (refusal, message) => {
  const lines = [2, 5, 7].map((number) => ({ number, content: { body: number } }))
  await expect(addLines(lines, () => Promise.reject(refusal), {}).next()).rejects.toMatchObject({ message })
})
