import { PacketType } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { JobAdder } from '../../../src/node/jobs/job-adder.js'
import { jobRequest } from '../../../src/node/jobs/job-options.js'
import { PublishEncoder } from '../../../src/node/publishing/publish-encoder.js'

beforeEach(() => void vi.useFakeTimers())
afterEach(() => void vi.useRealTimers())

/** An adder whose transactions are answered after `answerMs`. */
function adding(canPipeline: boolean, answerMs: number) {
  const [counts, tookMs]: [number[], number[]] = [[], []]
  const timeoutsMs: number[] = []
  const stored = { type: PacketType.TRANSACTED, requestId: 1, epoch: 1 as never, durability: 'synced' } as const
  const adder = new JobAdder({
    ...{ crc32, random: new SeededRandom(1), keepsOrder: false, nowMs: Date.now },
    ask: () => expect.fail('nothing is asked'),
    canPipeline: () => canPipeline,
    after: (ms, listener) => clearTimeout.bind(null, setTimeout(listener, ms)),
    commit: ({ jobs }, _running, timeoutMs) => {
      timeoutsMs.push(timeoutMs)
      counts.push(jobs![0]!.ids.length)
      return new Promise((resolve) => setTimeout(resolve, answerMs, { ...stored, baseOffsets: [] }))
    },
  })
  const encoder = new PublishEncoder(60_000)
  const add = (count: number, thenMs = 0, value = 'a', options = {}) => {
    for (let i = 0; i < count; i++) {
      const [{ job }, startMs] = [jobRequest('g', {}), Date.now()]
      void adder
        .add(encoder.encode('t', value, options, 0, true, null, job), job)
        .then(() => tookMs.push(Date.now() - startMs))
    }
    return vi.advanceTimersByTimeAsync(thenMs)
  }
  return { adder, add, counts, tookMs, timeoutsMs }
}

test('if they cannot be pipelined, adds share a transaction while one is under way, within its limits', async () => {
  const { adder, add, counts } = adding(false, 40)
  for (const count of [3, 2, 2]) await add(count, 10)
  expect(counts).toEqual([3])
  await add(0, 10)
  expect(counts).toEqual([3, 4])
  await add(3, 0, 'x'.repeat(100_000))
  adder.sendBefore('t')
  expect(counts).toEqual([3, 4, 1, 1, 1])
})

test('an add does not wait for the answers to earlier ones', async () => {
  const { add, tookMs } = adding(true, 40)
  for (let i = 0; i < 50; i++) await add(1, 5)
  expect(new Set(tookMs)).toEqual(new Set([40]))
})

test('transactions grow with the load, and no add waits long for one', async () => {
  const { add, counts, tookMs } = adding(true, 40)
  for (let i = 1; i <= 2_000; i++) await add(1, Number(i % 10 === 0))
  expect(counts.length).toBeLessThan(120)
  expect(Math.max(...tookMs)).toBeLessThanOrEqual(45)
})

test('a broker that hangs gets ever fewer transactions', async () => {
  const { add, counts } = adding(true, 60_000)
  for (let i = 0; i < 2_000; i++) await add(1, 1)
  expect(counts.length).toBeLessThan(140)
})

test('any answer ends the gap, and its timer', async () => {
  const { adder, add, counts } = adding(true, 40)
  await add(1, 39)
  for (let i = 0; i < 20; i++) {
    await add(1)
    adder.sendAll()
  }
  await add(2)
  expect(counts.at(-1)).toBe(1)
  await add(0, 1)
  expect(counts.at(-1)).toBe(2)
  // Only those of the missing answers are left.
  expect(vi.getTimerCount()).toBe(21)
})

test('the wait for an earlier add counts towards the timeout, and an add with another timeout does not wait', async () => {
  const { add, timeoutsMs } = adding(false, 40)
  await add(1, 10)
  await add(1, 30)
  await add(1, 0, 'a', { timeoutMs: 20 })
  expect(timeoutsMs).toEqual([60_000, 59_970, 20])
})
