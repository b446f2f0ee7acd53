import { expect, test } from 'vitest'
import { numberOf } from '../../support/job-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const keys = ['a']

test.each(['expired', 'cancelled'])('%s jobs in the backlog of a key hold up no job of a higher priority', (end) => {
  const bench = new QueueBench({ groupMessagesPerTurn: 2, backlogLimits: { groupCrowdedRanges: 0 } })
  const ending = [2, 3, 4, 5, 6, 7, 8]
  bench.work(1, { settings: {}, messages: 2 }, QUEUE)
  bench.add(queueJob(1, { keys }))
  bench.add(...ending.map((number) => queueJob(number, { keys, ttlMs: end === 'expired' ? 1_000 : 0 })), queueJob(9))
  if (end === 'cancelled') for (const number of ending) bench.cancel(number)
  bench.pass(2_000)
  expect(bench.state.backlogs.of(QUEUE)?.table.size).toBe(1)
  const batches = bench.log.length
  bench.settle(1, bench.takeHanded(1), 'done')
  bench.pass(10)
  expect(bench.state.backlogs.of(QUEUE)?.table.size ?? 0).toBe(0)
  // They leave in portions, each with its record.
  expect(bench.log.length - batches).toBeGreaterThan(ending.length / 2)
  bench.add(queueJob(10, {}, { priority: 3 }), queueJob(11, { keys }, { priority: 9 }))
  bench.credit(1, 1)
  bench.commitAll()
  expect(bench.takeHanded(1).map(numberOf)).toEqual([11])
})

test('nor do they under a new leader that misses no worker', () => {
  const bench = new QueueBench({ backlogLimits: { groupCrowdedRanges: 0 } })
  bench.add(queueJob(1, { keys }), queueJob(2, { keys }), queueJob(3))
  bench.crash()
  bench.work(1, { settings: {}, messages: 2 }, QUEUE)
  bench.cancel(2)
  bench.pass(2_000)
  expect(bench.state.backlogs.of(QUEUE)?.table.size).toBe(1)
  bench.settle(1, bench.takeHanded(1), 'done')
  bench.add(queueJob(4, {}, { priority: 3 }), queueJob(5, { keys }, { priority: 9 }))
  bench.credit(1, 1)
  bench.commitAll()
  expect(bench.takeHanded(1).map(numberOf)).toEqual([5])
})

test('a new leader keeps the key of a cancelled job for a missing worker, but not that of an expired job', () => {
  const bench = new QueueBench({ groupReturnMs: 1_000 })
  bench.work(1, { settings: {}, messages: 1 }, QUEUE)
  bench.add(queueJob(1), queueJob(2, { keys: ['b'] }), queueJob(3, { keys, ttlMs: 1_000 }))
  bench.pass(2_000)
  expect(bench.get(3).job.state).toBe('cancelled')
  bench.crash()
  bench.cancel(2)
  bench.work(2, { settings: {}, messages: 5 }, QUEUE)
  bench.add(queueJob(4, { keys }), queueJob(5), queueJob(6, { keys: ['b'] }))
  bench.pass(2_000)
  expect(bench.takeHanded(2).map(numberOf)).toEqual([4, 5])
})
