import { DeliveredRecords, TRANSACTION_BATCHES_MAX } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { PublishEncoder } from '../../../src/node/publishing/publish-encoder.js'
import { TransactionBatches } from '../../../src/node/publishing/transaction-batches.js'
import { type QueueJobOptions, queueJobRequest, queueTarget } from '../../../src/node/queues/queue-options.js'

/**
 * The numbers of the jobs in each batch, and whether the batch has the settings of the queue.
 * @param isFair  whether the program has named `tenants` for the queue, for all jobs or for each
 */
function batchesOf(isFair: boolean | readonly boolean[], jobs: readonly QueueJobOptions[], areSeparate = true) {
  const batches = new TransactionBatches({ crc32, random: new SeededRandom(1), keepsOrder: false }, areSeparate)
  for (const [number, given] of jobs.entries()) {
    const queue = queueTarget(
      'mail',
      (typeof isFair === 'boolean' ? isFair : isFair[number]) ? { tenants: {} } : { maxAttempts: 3 },
    )
    const { topic, options, job } = queueJobRequest(queue, given)
    batches.add(new PublishEncoder(1000).encode(topic, String(number), options, 0, true, null, job), job)
  }
  const content = batches.finish()
  const numbers = content.batches.map((batch) => {
    const records = DeliveredRecords.ofBatch(batch, crc32)
    return Array.from({ length: records.count }, (_, i) => Number(Buffer.from(records.record(i).value).toString()))
  })
  return { numbers, haveSettings: content.jobs!.map((each) => each!.settings != null) }
}

const [a, b] = [{ tenant: 'a' }, { tenant: 'b' }]

test('jobs of one tenant share a batch, and only the first batch has the settings of the queue', () => {
  expect(batchesOf(true, [a, b, a, b, a])).toEqual({
    numbers: [
      [0, 2, 4],
      [1, 3],
    ],
    haveSettings: [true, false],
  })
})

test('no job passes another of its tenant', () => {
  expect(batchesOf(true, [a, { ...a, kind: 'other' }, b, a]).numbers).toEqual([[0], [1], [2], [3]])
})

test.each([{ key: 'k' }, { unique: 'u' }, { dedupeId: 'd' }])('a job with %o passes none', (more) => {
  expect(batchesOf(true, [{ ...a, ...more }, b, { ...a, ...more }]).numbers).toEqual([[0], [1], [2]])
})

test('a queue whose tenants take no turns keeps the order of all jobs', () => {
  expect(batchesOf(false, [a, b, a]).numbers).toEqual([[0], [1], [2]])
})

test('no job passes one that was added without the setting `tenants`', () => {
  expect(batchesOf([true, true, false, true], [a, b, a, a]).numbers).toEqual([[0], [1], [2, 3]])
})

test('the first batch has the settings of the queue also when the jobs were sorted by topic', () => {
  const jobs = Array.from({ length: TRANSACTION_BATCHES_MAX + 1 }, (_, i) => (i % 2 === 0 ? a : b))
  expect(batchesOf(false, jobs).haveSettings).toEqual([true, false])
})

test('a transaction keeps the order of all jobs', () => {
  expect(batchesOf(true, [a, b, a], false).numbers).toEqual([[0], [1], [2]])
})
