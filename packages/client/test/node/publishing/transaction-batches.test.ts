import { DeliveredRecords, encodeFrame, PacketType, TRANSACTION_BATCHES_MAX, topicOf } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { PublishEncoder } from '../../../src/node/publishing/publish-encoder.js'
import { TransactionBatches } from '../../../src/node/publishing/transaction-batches.js'
import { type QueueJobOptions, queueJobRequest, queueTarget } from '../../../src/node/queues/queue-options.js'
import { refusalOfSize, type TransactionForm } from '../../../src/session/publishing/transaction-form.js'

const QUEUE = queueTarget('q', { maxAttempts: 3 })
const URGENT = { priority: 9 }

/** The value of each job is its index. */
function contentOf(jobs: readonly QueueJobOptions[], unsortedMax?: number, keepsOrder = false) {
  const batches = new TransactionBatches({ crc32, random: new SeededRandom(1), keepsOrder }, unsortedMax)
  for (const [number, given] of jobs.entries()) {
    const { topic, options, job } = queueJobRequest(QUEUE, given)
    batches.add(new PublishEncoder(1000).encode(topic, String(number), options, 0, true, null, job), job)
  }
  return batches.finish()
}

function numbersIn({ batches }: TransactionForm): number[][] {
  return batches.map((batch) => {
    const records = DeliveredRecords.ofBatch(batch, crc32)
    return Array.from({ length: records.count }, (_, i) => Number(Buffer.from(records.record(i).value).toString()))
  })
}

const many = (count: number, optionsOf: (i: number) => QueueJobOptions) =>
  Array.from({ length: count }, (_, i) => optionsOf(i))

test('jobs that differ share a batch, whose topic has only the priority', () => {
  const content = contentOf([
    { kind: 'a', key: 'k' },
    { tenant: 't', dedupeId: 'd' },
    { kind: 'a', unique: 'u', uniqueWhile: 'waiting', keepMs: 5000 },
  ])
  expect(content.batches.map(topicOf)).toEqual(['$queues/q/$0'])
  expect(content.ids).toMatchObject([{ ids: ['', 'd', ''] }])
  expect(content.jobs).toMatchObject([{ names: [null, null, 'u'], isUniqueWhileWaiting: true }])
  expect(content.jobs![0]!.columns).toBeDefined()
})

test.each([{ delayMs: 2 }, { keepMs: 5000 }, { dedupeId: 'd' }])(
  'a job that differs only in %o needs columns',
  (own) => {
    const content = contentOf([{ delayMs: 1 }, { delayMs: 1, ...own }])
    expect(numbersIn(content)).toEqual([[0, 1]])
    expect(content.jobs![0]!.columns).toBeDefined()
  },
)

test('jobs without traits need no columns', () => {
  const { jobs } = contentOf([{}, { key: 'k' }, { unique: 'u' }, URGENT])
  expect(jobs!.filter((each) => each!.columns)).toEqual([])
})

test.each<QueueJobOptions[]>([
  [{}, URGENT],
  [{}, { delayMs: 1 }],
  [{ ttlMs: 1 }, { ttlMs: 2 }],
  [{ dedupeId: 'a' }, { dedupeId: 'b', dedupeMs: 5000 }],
  [{ unique: 'a' }, { unique: 'b', uniqueWhile: 'waiting' }],
  [{ delayMs: 1 }, { after: ['0'.repeat(24)] }],
])('jobs with %o and %o share no batch', (...jobs) => {
  expect(numbersIn(contentOf(jobs))).toEqual([[0], [1]])
})

test('a batch stays small if its jobs are due at different times', () => {
  expect(contentOf(many(500, () => ({ delayMs: 1 }))).batches).toHaveLength(1)
  expect(contentOf(many(500, (i) => ({ delayMs: 1 + i }))).batches.length).toBeGreaterThan(2)
})

test('jobs are sorted by priority only when there are many batches, and never with `keepOrder`', () => {
  const jobs = many(6, (i) => (i % 2 === 0 ? { kind: `k${i}` } : URGENT))
  expect(numbersIn(contentOf(jobs, 2))).toEqual([[0], [1], [2, 4], [3, 5]])
  expect(contentOf(jobs).batches).toHaveLength(6)
  expect(contentOf(jobs, 2, true).batches).toHaveLength(6)
})

test.each([{ key: 'k' }, { unique: 'u' }, { dedupeId: 'd' }])('no job with %o passes another', (own) => {
  for (const other of [URGENT, { delayMs: 1 }])
    expect(numbersIn(contentOf([{}, { ...other, ...own }, own], 0))).toEqual([[0], [1], [2]])
})

test('too many batches are sorted by priority, and the first has the settings of the queue', () => {
  const { jobs } = contentOf(many(TRANSACTION_BATCHES_MAX + 1, (i) => ({ priority: i % 2 })))
  expect(jobs!.map((each) => each!.settings != null)).toEqual([true, false])
})

test.each([0, 1])('a bulk whose frame would be too large is refused, with a step of %i in ttlMs', (step) => {
  const { batches, ids, jobs } = contentOf(
    many(300, (i) => ({ tenant: `ü${i}`, delayMs: 2e11 + i, keepMs: 2e9 + i, ttlMs: 1 + step * i, unique: `u${i}` })),
  )
  const { byteLength } = encodeFrame({
    type: PacketType.TRANSACT,
    requestId: 1,
    acks: [],
    batches: [...batches],
    ids,
    jobs,
  })
  const refusalAt = (bulkBytesMax: number) =>
    refusalOfSize({ batches, ids, jobs }, [], { frameBytesMax: 1, bulkBytesMax })
  expect(refusalAt(byteLength - 1)?.message).toMatch(/300 jobs of \d+ bytes/)
  expect(refusalAt(1.5 * byteLength)).toBeUndefined()
})

test('a job with a key is never promoted, but the jobs beside it are', () => {
  const promoted = contentOf([{ key: 'k', priority: 1 }, { priority: 1 }, { kind: 'a' }]).promoted!(9)
  expect(promoted.batches.map(topicOf)).toEqual(['$queues/q/$1', '$queues/q/$9'])
  expect(numbersIn(promoted)).toEqual([[0], [1, 2]])
})

test('a transaction is ordered if a job has a key, or if the client keeps all order', () => {
  const contents = [contentOf([{}]), contentOf([{ key: 'k' }, {}]), contentOf([{}], undefined, true)]
  expect(contents.map(({ orderNames }) => orderNames?.length !== 0)).toEqual([false, true, true])
})

test('a promotion leaves the topics of messages, and of the jobs of a group, as they are', () => {
  const batches = new TransactionBatches({ crc32, random: new SeededRandom(1) })
  const message = new PublishEncoder(1000).encode('orders/eu', '', { qos: 1 }, 0, true, null)
  batches.add(message)
  batches.add(message, { ...queueJobRequest(QUEUE, {}).job, group: 'g' })
  expect(batches.finish().promoted!(9).batches.map(topicOf)).toEqual(['orders/eu', 'orders/eu'])
})

test('keys, ids and unique names order a transaction, and a key may be given as bytes', () => {
  const content = contentOf([{ key: 'ä' }, { key: Buffer.from('ä') }, { dedupeId: 'id' }, { unique: 'name' }, {}])
  expect(content.orderNames).toEqual(['ä', 'ä', 'id', 'name'])
})

test('a promoted job gets one priority more than the running one, unless it has a higher one', () => {
  const { batches } = contentOf([{}, { priority: 5 }]).promoted!(2)
  expect(batches.map(topicOf)).toEqual(['$queues/q/$3', '$queues/q/$5'])
})

test('no transaction passes one with a plain message', () => {
  const batches = new TransactionBatches({ crc32, random: new SeededRandom(1) })
  batches.add(new PublishEncoder(1000).encode('orders/eu', '', { qos: 1 }, 0, true, null))
  expect(batches.finish()).toMatchObject({ orderNames: undefined })
})
