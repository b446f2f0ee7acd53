import { PacketType, tenantLevelOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { JOB_SAMPLE_MAX } from '../../../src/limits.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'
import { teamBench } from '../../support/team-bench.js'

const [MINUTE_MS, DAY_MS] = [60_000, 86_400_000]
const REQUEST = {
  ...{ type: PacketType.QUEUEREQ, requestId: 1, action: 'counts' as const, group: QUEUE },
  ...{ id: null, selection: null, settings: null, soonMs: 2 * MINUTE_MS },
} as const
const TENANTS = { by: { topicLevel: tenantLevelOf(QUEUE) } }

function startsSoon(bench: QueueBench): unknown {
  bench.request(1, REQUEST)
  bench.pass(10)
  return bench.take(1).find((packet) => packet.type === PacketType.QUEUERESP)?.startsSoon
}

/** Jobs of one tenant. The worker has fetched the first one. */
function queueOf(count: number, settings: object = {}, keys?: string[]) {
  const bench = new QueueBench()
  bench.work(1, { settings, messages: keys ? 5 : 1 }, QUEUE)
  bench.add(...Array.from({ length: count }, (_, i) => queueJob(i + 1, keys && { keys }, { tenant: 'a' })))
  return { bench, first: bench.takeHanded(1) }
}

describe.for([
  [MINUTE_MS, true],
  [DAY_MS, false],
] as const)('after %i ms is soon: %s', ([delayMs, isSoon]) => {
  test('a retry under a rate limit', () => {
    const { bench, first } = queueOf(1, { ratePerSec: 100 })
    bench.settle(1, first, 'retry', { delayMs })
    expect(startsSoon(bench)).toBe(isSoon)
  })

  test.for(['group', 'tenant'] as const)('a job whose %s a handler has paused', (pauses) => {
    const { bench, first } = queueOf(2, { tenants: TENANTS })
    bench.settle(1, first, 'returned', { delayMs, pauses })
    expect(startsSoon(bench)).toBe(isSoon)
  })

  test.for(['retry', 'returned'] as const)('jobs behind the key of a job that waits: %s', (outcome) => {
    const { bench, first } = queueOf(900, {}, ['k'])
    bench.settle(1, first, outcome, { delayMs })
    expect(startsSoon(bench)).toBe(isSoon)
  })
})

const rate = { count: 1, perMs: 60 * MINUTE_MS }

test.for([{ rate }, { tenants: { ...TENANTS, rate } }])('a job counts under the slow rate limit %j', (settings) => {
  const { bench, first } = queueOf(2, settings)
  bench.settle(1, first)
  expect([first.length, startsSoon(bench)]).toEqual([1, true])
})

test('a running job, a delayed job and a retry without a rate limit do not count', () => {
  const { bench, first } = queueOf(1)
  bench.add(queueJob(2, { delay: 5_000 }))
  bench.sendBegin(1, first, 'stored')
  expect(startsSoon(bench)).toBe(false)
  bench.settle(1, first, 'retry', { delayMs: 5_000 })
  expect(startsSoon(bench)).toBe(false)
})

test('one job is found behind many of a paused tenant', () => {
  const { bench, first } = queueOf(2 * JOB_SAMPLE_MAX, { tenants: TENANTS })
  bench.settle(1, first, 'returned', { delayMs: DAY_MS, pauses: 'tenant' })
  expect(startsSoon(bench)).toBe(false)
  bench.add(queueJob(5_000, {}, { tenant: 'b' }))
  expect(startsSoon(bench)).toBe(true)
})

test('a user who may only add jobs cannot ask', () => {
  const bench = teamBench({ sender: { publish: ['q'] } })
  bench.request(1, REQUEST)
  expect(bench.take(1)).toMatchObject([{ code: 'NOT_AUTHORIZED' }])
})

test('a job whose kind no worker has does not start soon, nor does the next one of its key', () => {
  const bench = new QueueBench()
  bench.work(1, { settings: { ratePerSec: 100 }, kinds: ['a'] }, QUEUE)
  bench.add(queueJob(1, { keys: ['x'] }, { kind: 'b' }), queueJob(2, { keys: ['x'] }, { kind: 'a' }))
  expect(startsSoon(bench)).toBe(false)
})
