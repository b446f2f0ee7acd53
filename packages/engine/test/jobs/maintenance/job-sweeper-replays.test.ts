import { expect, test } from 'vitest'
import { SCANS, SWEEP_REST_MS } from '../../../src/limits.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

const READER = 1

/** A new leader that has swept 2 of its 10 jobs when a replay begins. */
function replaying(messages: number = SCANS.firstLagMin) {
  const bench = new QueueBench({ groupMessagesPerTurn: 2 })
  bench.add(...Array.from({ length: 10 }, (_, i) => queueJob(i + 1)))
  for (let count = 0; count < messages; count += 1000) bench.publishFrom('news', Array(1000).fill('x'))
  bench.crash({ commits: false })
  bench.commit(bench.log.length)
  bench.sendConnect(READER, null)
  bench.commit(bench.log.length)
  bench.sendSubscribe(READER, 1, ['news'], { from: { kind: 'earliest' }, messages: 1 })
  bench.commit(bench.log.length)
  bench.commitAll()
  return { bench, swept: () => bench.engine.listing.jobsOf(QUEUE)!.counts.queued }
}

test("a new leader's sweep rests during a replay, and goes on when the replay reads no more", () => {
  const { bench, swept } = replaying()
  bench.pass(SWEEP_REST_MS - 1)
  expect(swept()).toBe(2)
  expect(bench.engine.nextDeadlineMs()).toBe(bench.nowMs + 1)
  bench.pass(1)
  expect(swept()).toBe(10)
})

test('it takes a portion after each rest, however long the replay is', () => {
  const { bench, swept } = replaying()
  bench.pass(SWEEP_REST_MS / 2)
  bench.subscribe(READER, 2, ['news'], { from: { kind: 'earliest' }, messages: 1 })
  bench.pass(SWEEP_REST_MS / 2)
  expect(swept()).toBe(4)
})

test('it does not rest while a caller waits for counts', () => {
  const { bench, swept } = replaying()
  expect(bench.changeAll('remove', 'done')).toHaveLength(1)
  expect(swept()).toBe(10)
})

test('it does not rest for a reader that is only a little behind', () => {
  expect(replaying(1000).swept()).toBe(10)
})

test('the sweep of a deleted queue does not rest', () => {
  const { bench } = replaying()
  bench.command(({ groups }, nowMs) => groups.remove(QUEUE, nowMs))
  expect(bench.state.jobs.ofGroup(QUEUE)?.open.size ?? 0).toBe(0)
})

test('the sweep that a new `keep` starts does not rest, although the first one has not ended', () => {
  const { bench, swept } = replaying()
  bench.command(({ groups }, nowMs) => groups.put(QUEUE, { keep: { done: { count: 1 } } }, undefined, nowMs))
  expect(swept()).toBe(10)
})
