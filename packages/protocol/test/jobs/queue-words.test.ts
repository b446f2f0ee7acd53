import { expect, test } from 'vitest'
import { GomqError } from '../../src/errors.js'
import { errorOfGroup, inQueueWords, jobErrorText } from '../../src/jobs/queue-words.js'

test.each([
  ['the group "$queues/a/group" has 2 consumers', 'the queue "a/group" has 2 workers'],
  ["the group's topic '$queues/q/$0/t' has no message.", "the queue's queue 'q' has no job."],
  ['a message of "$delayed/$queues/q/$0"', 'a job of "q"'],
])('%s', (text, reworded) => {
  expect(inQueueWords(text)).toBe(reworded)
})

test('names, options, paths and real topics keep their words', () => {
  const text = `"a group", 'a batch', value.message, batch.size, --message-bytes-max, /v1/groups, the topic "dead/q"`
  expect(inQueueWords(text)).toBe(text)
})

test('only our errors about a queue change, and keep their code and cause', () => {
  const [ours, foreign] = [new GomqError('TIMEOUT', 'no group', { cause: 1 }), new Error('no group')]
  expect(errorOfGroup('$queues/q', ours)).toMatchObject({ code: 'TIMEOUT', message: 'no queue', cause: 1 })
  expect(errorOfGroup('g', ours)).toBe(ours)
  expect(errorOfGroup('$queues/q', foreign)).toBe(foreign)
})

test.each([
  ['$queues/q', 'cancelled', 'its queue'],
  ['$queues/q', 'dead', 'its group'],
  ['g', 'cancelled', 'its group'],
])('the error of a job of %s that is %s says %j', (group, state, text) => {
  expect(jobErrorText({ group, state, error: 'its group' })).toBe(text)
})
