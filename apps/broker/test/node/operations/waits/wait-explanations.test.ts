import { expect, test } from 'vitest'
import { waitWords } from '../../../../src/node/operations/waits/wait-explanations.js'

test.each([
  ['key', 'cancelled job holds up the others until its handler ends'],
  ['name', 'cancelled job holds up the others until its handler ends'],
  ['lostWorker', 'Start another worker only if none is left'],
] as const)('the advice for %s says: %s', (reason, words) => {
  expect(waitWords('$queues/q', { reason, since: 0 }, false).advice).toContain(words)
})

test.for([
  [false, 'its child c1 is dead or cancelled'],
  [true, 'a child has failed'],
] as const)(
  'a parent is said to fail when its other children have finished; names are hidden: %s',
  ([hides, cause]) => {
    const { text } = waitWords('$queues/q', { reason: 'children', since: 0, heldBy: 'c1', willFail: true }, hides)
    expect(text).toBe(`other children to finish, and then it will fail, because ${cause}`)
  },
)

test.for([
  [1, false, 'its child c1, which is dead or cancelled'],
  [2, false, 'a dead or cancelled child, such as c1'],
  [1, true, 'a dead or cancelled child'],
] as const)('%s parents are not all said to wait for one child; names are hidden: %s', ([count, hides, text]) => {
  const words = waitWords('$queues/q', { reason: 'children', since: 0, heldBy: 'c1', count }, hides)
  expect(words).toEqual({ text, advice: expect.stringContaining(`jobs retry ${hides ? 'ID' : 'c1'}.`) })
})
