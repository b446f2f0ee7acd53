import { expect, test } from 'vitest'
import { namedGroup, nounsOf, plainName } from '../../src/jobs/queue-words.js'

test.each([
  ['$queues/a/group', 'job', 'a/group'],
  ['$queues/q/$0/t', 'job', 'q'],
  ['$delayed/$queues/q/$0', 'job', 'q'],
  ['$delayed/orders', 'message', '$delayed/orders'],
  ['my/$queues/q', 'message', 'my/$queues/q'],
])('%s holds a %s, and is known as %s', (name, noun, plain) => {
  expect([nounsOf(name).message, plainName(name)]).toEqual([noun, plain])
})

test('a group and a queue are named as their users know them', () => {
  expect(['queue', '$queues/group'].map(namedGroup)).toEqual(['the group "queue"', 'the queue "group"'])
})
