import type { BatchJobs } from '@gomq/protocol'
import { expect, test } from 'vitest'
import type { EngineOptions } from '../../src/engine-options.js'
import { checkTransactionSize } from '../../src/publishing/transaction-limits.js'

const MIB = 1024 * 1024

function check(group: string, count: number, bytes: number, resultCount = 0): () => void {
  const batch = new Uint8Array(bytes)
  const jobs = Array<BatchJobs>(count).fill({ group, ids: [''], keepMs: 0, names: null, after: null })
  const results = Array(resultCount).fill({ offset: 0, value: batch, code: null, error: null })
  const limits = { messageBytesMax: MIB } as EngineOptions['limits']
  return () => checkTransactionSize(Array(count).fill({ batch, topic: 't' }), { jobs, results }, limits)
}

test.each([
  [1001, 1],
  [47, MIB],
])('only jobs of queues may have %i batches of %i bytes', (count, bytes) => {
  expect(check('$queues/q', count, bytes)).not.toThrow()
  expect(check('g', count, bytes)).toThrow('limit')
})

test('a bulk has limits for its bytes, for each batch and for its results', () => {
  expect(check('$queues/q', 48, MIB)).toThrow(/48 jobs of \d+ bytes/)
  expect(check('$queues/q', 1, 2 * MIB)).toThrow('a batch')
  expect(check('$queues/q', 1, MIB, 16)).toThrow('16777216 is the limit')
})
