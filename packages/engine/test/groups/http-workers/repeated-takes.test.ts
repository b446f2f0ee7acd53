import { expect, test } from 'vitest'
import { OPERATOR, QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'
import { TakingBench } from '../../support/taking-bench.js'

const [KEY, OTHER_KEY, LEASE_MS] = [7, 8, 30_000]

function benchWith(...texts: string[]): TakingBench {
  const bench = new TakingBench({ maxAttempts: 1, ackTimeoutMs: LEASE_MS })
  for (const text of texts) bench.publishFrom('jobs/a', [text, `${text}2`])
  return bench
}

const EVENTS = {
  nothing: () => {},
  'a crash': (bench: TakingBench) => bench.crash(),
  'a snapshot and a crash': (bench: TakingBench) => {
    bench.takeSnapshot()
    bench.crash()
  },
  'an outage that is longer than the leases': (bench: TakingBench) => {
    bench.nowMs += 10 * LEASE_MS
    bench.crash()
    bench.pass(5_000)
  },
}

test.for(Object.entries(EVENTS))('a take with the same key gets the same leases after %s', ([, happen]) => {
  const bench = benchWith('a', 'b', 'c')
  const first = bench.takeNow({ max: 3, key: KEY })
  happen(bench)
  expect(bench.takeNow({ max: 3, key: KEY })).toEqual(first)
  expect(bench.takeNow({ max: 1, key: OTHER_KEY })).toMatchObject([{ text: 'b2' }])
  expect(bench.finish(first)).toEqual(['ok', 'ok', 'ok'])
  expect(bench.takeNow({ max: 1, key: KEY }), 'a key without leases').toMatchObject([{ text: 'c', attempt: 1 }])
})

test('a repeat starts the leases anew, shortens none, and leaves out what is settled', () => {
  const bench = benchWith('a', 'b')
  const [done, extended, ...rest] = bench.takeNow({ key: KEY })
  bench.finish([done!])
  bench.extend([extended!], 10 * LEASE_MS)
  bench.pass(LEASE_MS - 1_000)
  expect(bench.takeNow({ key: KEY })).toEqual([extended, ...rest])
  bench.pass(LEASE_MS - 1_000)
  expect(bench.view.inWork).toBe(3)
  bench.pass(2_000)
  expect(bench.view.inWork).toBe(1)
})

test('a repeat may overtake the commit of the first answer, whose loss then frees nothing', () => {
  const bench = benchWith('a')
  bench.takeNow({ max: 1 })
  const first = bench.sendTake({ key: KEY })
  bench.wake()
  const items = bench.takeNow({ key: KEY })
  expect([first.answer, items.length]).toEqual([items, 1])
  first.hangUp()
  expect(bench.takeNow()).toEqual([])
})

test('a first answer that is known to be lost frees its messages without an attempt', () => {
  const bench = benchWith('a')
  const first = bench.sendTake({ key: KEY })
  bench.commitAll()
  first.hangUp()
  bench.commitAll()
  expect(bench.takeNow({ key: OTHER_KEY }).map(({ attempt }) => attempt)).toEqual([1, 1])
})

test('a repeat takes the place of a request that still waits', () => {
  const bench = benchWith()
  const [first, second] = [1, 2].map(() => bench.sendTake({ key: KEY, max: 1, waitMs: 10_000 }))
  bench.publishFrom('jobs/a', ['a', 'b'])
  expect([first!.answer, second!.answer]).toMatchObject([[], [{ text: 'a' }]])
})

test('the prefetched messages of a repeat come last, and may not start', () => {
  const bench = new TakingBench()
  bench.publishFrom('jobs/a', ['a', 'b', 'c'])
  const first = bench.takeNow({ max: 1, prefetch: 2, key: KEY })
  const again = bench.sendTake({ max: 1, prefetch: 2, key: KEY })
  bench.commitAll()
  expect(first.map(({ isPrefetched }) => isPrefetched)).toEqual([undefined, true, true])
  expect([again.answer, again.taken!.startWithinMs]).toEqual([first, 0])
})

test('a leader that stops asks for the same key again if the request may hold leases', () => {
  const bench = benchWith('a')
  bench.takeNow({ max: 1 })
  const leasing = bench.sendTake({ key: KEY })
  bench.wake()
  const waiting = bench.sendTake({ key: OTHER_KEY, waitMs: 10_000 })
  bench.engine.shutdown(bench.nowMs)
  expect([leasing.answer, waiting.answer]).toEqual(['UNAVAILABLE', 'SHUTTING_DOWN'])
})

test.for(Object.entries(EVENTS))('a repeat has the order of the priorities after %s', ([, happen]) => {
  const bench = new TakingBench({ filters: ['jobs/low', 'jobs/high'], priorities: [0, 5] })
  for (const name of ['low', 'high']) bench.publishFrom(`jobs/${name}`, [name])
  bench.takeNow({ key: KEY })
  happen(bench)
  expect(bench.takeNow({ key: KEY }).map(({ text }) => text)).toEqual(['high', 'low'])
})

test("a job's time limit starts anew with a repeat", () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, {}, { attemptTimeoutMs: 10_000 }))
  const request = {
    principal: OPERATOR,
    remote: '',
    messagesMax: 1,
    bytesMax: 1e6,
    waitMs: 0,
    leaseMs: LEASE_MS,
    key: KEY,
  }
  for (const _ of [1, 2]) {
    bench.ask(({ taking }, reply) => void taking.take(QUEUE, request, bench.nowMs, reply))
    bench.pass(8_000)
  }
  expect(bench.get(1).job).toMatchObject({ state: 'inWork', attempt: 1 })
  bench.pass(3_000)
  expect(bench.get(1).job.state).not.toBe('inWork')
})
