import { expect, test } from 'vitest'
import { jobErrorText } from '../../src/jobs/cancel-reasons.js'

test.each([
  ['$queues/q', 'cancelled', 'its group was deleted', 'its queue was deleted'],
  ['$queues/q', 'cancelled', 'it was erased', 'it was erased'],
  ['$queues/q', 'dead', 'its group was deleted', 'its group was deleted'],
  ['g', 'cancelled', 'its group was deleted', 'its group was deleted'],
])('a job of %s that is %s with the error %j shows %j', (group, state, error, text) => {
  expect(jobErrorText({ group, state, error })).toBe(text)
})
