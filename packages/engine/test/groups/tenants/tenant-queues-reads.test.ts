import { expect, test } from 'vitest'
import { GROUPS_BUFFER_BYTES_MAX, TENANT_CACHE_BYTES_MAX } from '../../../src/limits.js'
import { JobBench } from '../../support/job-bench.js'

const [TENANTS, BATCH_MESSAGES, MESSAGE_BYTES] = [100, 10, 600]
const ROUND_MESSAGES = TENANTS * BATCH_MESSAGES
const tenants = { by: { topicLevel: 2 } }

function idleWorker(): JobBench {
  const bench = new JobBench()
  bench.work(1, { settings: { filters: ['jobs/#'], tenants }, messages: 0 })
  return bench
}

/** Each tenant publishes a batch in each round. */
function publish(bench: JobBench, rounds: number): void {
  const values = Array<string>(BATCH_MESSAGES).fill('x'.repeat(MESSAGE_BYTES))
  for (let i = 0; i < rounds * TENANTS; i++) bench.publishFrom(`jobs/t${i % TENANTS}`, values)
}

/** Lets the worker fetch the messages of these rounds. @returns the bytes that each read has asked for */
function readsFor(bench: JobBench, rounds: number): number[] {
  const reads: number[] = []
  bench.credit(1, rounds * ROUND_MESSAGES, 100_000_000)
  bench.wake()
  bench.commit(bench.log.length)
  for (; bench.reads.length > 0; bench.answerRead()) reads.push(bench.reads[0]!.read.bytesMax)
  expect(bench.takeHanded(1)).toHaveLength(rounds * ROUND_MESSAGES)
  return reads
}

test('the newest batches of a hundred tenants are handed out without a read', () => {
  const bench = idleWorker()
  publish(bench, 2)
  expect(readsFor(bench, 2)).toEqual([])
})

test('all groups together keep no more batches than fit into the buffers', () => {
  const bench = idleWorker()
  publish(bench, 2)
  for (let i = 0; i < GROUPS_BUFFER_BYTES_MAX / TENANT_CACHE_BYTES_MAX; i++) {
    bench.work(100 + i, { settings: { filters: [`mail/${i}`], tenants }, messages: 0 }, `other${i}`)
    for (let part = 0; part < 128; part++) bench.publishFrom(`mail/${i}`, ['x'.repeat(TENANT_CACHE_BYTES_MAX / 128)])
  }
  expect(readsFor(bench, 2)).not.toEqual([])
})

test('the backlog of tenants that took turns in the log is read about once, in large parts', () => {
  const [bench, rounds] = [idleWorker(), 30]
  publish(bench, rounds)
  const reads = readsFor(bench, rounds)
  expect(reads.reduce((sum, bytes) => sum + bytes)).toBeLessThan(2 * rounds * ROUND_MESSAGES * MESSAGE_BYTES)
  expect(reads.length).toBeLessThan(3 * rounds)
})
