import { DeliveredRecords } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { PublishEncoder } from '../../../src/node/publishing/publish-encoder.js'
import { TransactionBatches } from '../../../src/node/publishing/transaction-batches.js'
import { type QueueJobOptions, queueJobRequest, queueTarget } from '../../../src/node/queues/queue-options.js'

/** The numbers of the jobs in each batch, and whether the batch has the settings of the queue. */
function batchesOf(isFair: boolean, jobs: readonly QueueJobOptions[]) {
  const queue = queueTarget('mail', isFair ? { tenants: {} } : {})
  const batches = new TransactionBatches({ crc32, random: new SeededRandom(1), keepsOrder: false })
  for (const [number, given] of jobs.entries()) {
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
