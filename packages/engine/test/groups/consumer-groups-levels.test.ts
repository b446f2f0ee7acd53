import { expect, test } from 'vitest'
import { QUEUE, QueueBench } from '../support/queue-bench.js'

test.each([false, true])('a purge needs feature level 7 only with reset: %s', (isReset) => {
  const bench = new QueueBench()
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, {}, undefined, nowMs))
  bench.command(({ groups }, nowMs) => groups.purge(QUEUE, nowMs, undefined, isReset))
  expect(bench.state.featureLevel >= 7).toBe(isReset)
})

test('labels need feature level 7', () => {
  const bench = new QueueBench()
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { labels: { a: 'b' } }, undefined, nowMs))
  expect(bench.state.featureLevel).toBe(7)
})

test('a group that is no queue cannot be reset', () => {
  const bench = new QueueBench()
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['a'] }, undefined, nowMs))
  expect(() => bench.command(({ groups }, nowMs) => groups.purge('g', nowMs, undefined, true))).toThrow('only a queue')
})
