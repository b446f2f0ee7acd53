import { expect, test } from 'vitest'
import { SPARSE_READ_BYTES_MAX } from '../../../src/limits.js'
import { type Handed, texts } from '../../support/group-bench.js'
import { JobBench } from '../../support/job-bench.js'

const [FIRST, SECOND] = [1, 2]
const settings = { filters: ['jobs/#'], tenants: { by: { topicLevel: 2 } } }

/** The first worker has fetched two of four messages, and loses them. @returns what the second worker gets */
function orderAfter(lose: (bench: JobBench, fetched: Handed[]) => void): string {
  const bench = new JobBench()
  bench.work(FIRST, { settings, messages: 2 })
  bench.publishFrom('jobs/a', ['1', '2', '3', '4'])
  bench.work(SECOND, { settings, messages: 0 })
  lose(bench, bench.takeHanded(FIRST))
  bench.credit(SECOND, 4)
  bench.commitAll()
  return texts(bench.takeHanded(SECOND)).join('')
}

test('no later message of a tenant passes those that a worker releases', () => {
  expect(orderAfter((bench, fetched) => bench.sendSettle(FIRST, fetched, 'returned'))).toBe('1234')
})

test('no later message of a tenant passes those of a worker that leaves', () => {
  expect(orderAfter((bench) => bench.sendLeave(FIRST))).toBe('1234')
})

test('messages that were released stay the first when the settings of the group change', () => {
  const bench = new JobBench()
  bench.work(FIRST, { settings, messages: 2 })
  bench.publishFrom('jobs/a', ['1', '2', '3', '4'])
  const fetched = bench.takeHanded(FIRST)
  bench.command(({ groups }, nowMs) => groups.put('g', { isPaused: true }, undefined, nowMs))
  bench.settle(FIRST, fetched, 'returned')
  bench.credit(FIRST, 4)
  // At the second priority, they need one read more than the new messages.
  const change = { filters: ['mail/#', 'jobs/#'], priorities: [9, 0], isPaused: false }
  bench.command(({ groups }, nowMs) => groups.put('g', change, undefined, nowMs))
  expect(texts(bench.takeHanded(FIRST)).join('')).toBe('1234')
})

test.each([0, 5000])('messages that were released after %i ms are also the first for the next leader', (heldMs) => {
  const bench = new JobBench()
  bench.work(FIRST, { settings, messages: 2 })
  bench.publishFrom('jobs/a', ['1', '2', '3', '4'])
  bench.pass(heldMs)
  bench.settle(FIRST, bench.takeHanded(FIRST), 'returned')
  bench.leave(FIRST)
  bench.crash()
  bench.work(SECOND, { settings })
  bench.pass(5000)
  expect(texts(bench.takeHanded(SECOND)).join('')).toBe('1234')
})

test('retries that become due faster than they are read do not keep the group waiting for given-back messages', () => {
  const bench = new JobBench()
  const retries = 20
  bench.work(FIRST, { settings, messages: retries + 1 })
  // Each of these needs a read of its own.
  for (let i = 0; i < retries; i++) bench.publishFrom('jobs/a', ['x'.repeat(SPARSE_READ_BYTES_MAX)])
  bench.publishFrom('jobs/b', ['given back'])
  const held = bench.takeHanded(FIRST)
  for (let i = 0; i < retries; i++) bench.settle(FIRST, [held[i]!], 'retry', { delayMs: 100 * (1 + i) })
  const nextIsDue = () => {
    bench.nowMs += 100
    bench.engine.handleTick(bench.nowMs)
  }

  nextIsDue()
  bench.sendSettle(FIRST, held.slice(retries), 'returned')
  bench.credit(FIRST, retries + 1)
  for (let i = 0; i < 5; i++) {
    nextIsDue()
    bench.answerRead()
  }
  const early = bench.takeHanded(FIRST)
  expect(early.map(({ topic }) => topic)).toContain('jobs/b')
  bench.pass(100 * retries)
  expect([...early, ...bench.takeHanded(FIRST)]).toHaveLength(retries + 1)
})
