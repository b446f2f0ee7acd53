import { PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GROUPS_BUFFER_BYTES_MAX } from '../../../../src/limits.js'
import { NATIVE } from '../../../support/engine-bench.js'
import { JobBench } from '../../../support/job-bench.js'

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

test('the newest batches of a hundred tenants are dispatched without a read', () => {
  const bench = idleWorker()
  publish(bench, 2)
  expect(readsFor(bench, 2)).toEqual([])
})

test('all groups together keep no more batches than fit into the buffers', () => {
  const bench = idleWorker()
  publish(bench, 2)
  for (let i = 0; i < 8; i++) {
    bench.work(100 + i, { settings: { filters: [`mail/${i}`], tenants }, messages: 0 }, `other${i}`)
    for (let part = 0; part < 128; part++)
      bench.publishFrom(`mail/${i}`, ['x'.repeat(GROUPS_BUFFER_BYTES_MAX / 8 / 128)])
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

test('tenants whose batches do not fit into the buffer together need a read for many messages, not for each', () => {
  const bench = idleWorker()
  for (let tenant = 0; tenant < 200; tenant++) bench.publishFrom(`jobs/t${tenant}`, Array(100).fill('x'.repeat(1200)))
  expect(readsFor(bench, 20).length).toBeLessThan(1000)
})

/** What a worker with these features gets at once of three tenants with a batch each. */
function roundFor(features: string[], count: number): { readonly packets: number; readonly topics: string[] } {
  const bench = new JobBench()
  bench.features = features
  bench.work(1, { settings: { filters: ['jobs/#'], tenants }, messages: 0 })
  for (const tenant of 'abc') bench.publishFrom(`jobs/${tenant}`, Array(count).fill('x'))
  bench.credit(1, 3 * count, 100_000_000)
  bench.commitAll()
  const packets = bench.sent.get(1)!.filter(({ type }) => type === PacketType.DISPATCH).length
  return { packets, topics: bench.takeHanded(1).map(({ topic }) => topic) }
}

test('a native worker gets the same order as any other member, with a packet for each batch', () => {
  const topics = Array(5).fill(['jobs/a', 'jobs/b', 'jobs/c']).flat()
  expect(roundFor([], 5)).toEqual({ packets: 15, topics })
  expect(roundFor(NATIVE, 5)).toEqual({ packets: 3, topics })
})

test('many tenants each have one turn in a cycle, in the order of the log, and none passes a new tenant', () => {
  const bench = idleWorker()
  const names = Array.from({ length: TENANTS }, (_, i) => `jobs/t${i}`)
  for (const topic of [...names, ...names.toReversed(), ...names]) bench.publishFrom(topic, ['x'])
  const next = (count: number) =>
    Array.from({ length: count }, () => {
      bench.credit(1, 1)
      bench.commitAll()
      const handed = bench.takeHanded(1)
      bench.settle(1, handed, 'done')
      return handed[0]!.topic
    })
  expect(next(1.5 * TENANTS)).toEqual([...names, ...names.toReversed().slice(0, TENANTS / 2)])
  bench.publishFrom('jobs/new', ['x'])
  expect(next(TENANTS + 1).at(-1)).toBe('jobs/new')
})

test('a change of settings keeps the buffered messages', () => {
  const bench = idleWorker()
  publish(bench, 2)
  bench.work(2, { settings: { filters: ['jobs/#'], tenants, maxAttempts: 7 }, messages: 0 })
  expect(bench.state.groups.get('g')!.settings.maxAttempts).toBe(7)
  expect(readsFor(bench, 2)).toEqual([])
})
