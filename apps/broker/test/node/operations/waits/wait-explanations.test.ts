import { expect, test } from 'vitest'
import { waitWords } from '../../../../src/node/operations/waits/wait-explanations.js'

test.each([
  ['key', 'cancelled job holds up the others until its handler ends'],
  ['name', 'cancelled job holds up the others until its handler ends'],
  ['lostWorker', 'Start another worker only if none is left'],
] as const)('the advice for %s says: %s', (reason, words) => {
  expect(waitWords('$queues/q', { reason, since: 0 }, false).advice).toContain(words)
})
