import { expect, test } from 'vitest'
import type { GroupChange } from '../../../src/groups/operating/group-commands.js'
import { QUEUE, QueueBench } from '../../support/queue-bench.js'

/** A queue whose `maxAttempts` of 5 is covered by a pin of 2. */
function pinnedQueue() {
  const bench = new QueueBench()
  const set = (change: GroupChange) => bench.command(({ groups }, nowMs) => groups.put(QUEUE, change, undefined, nowMs))
  set({ maxAttempts: 5 })
  set({ maxAttempts: 2, pin: true })
  return { bench, set, settings: () => bench.state.groups.get(QUEUE)!.settings }
}

test("a worker's value applies only when the pin is removed, and before a later one of an operator", () => {
  const { bench, set, settings } = pinnedQueue()
  bench.work(1, { settings: { maxAttempts: 7, inWorkMax: 3 } }, QUEUE)
  expect(settings()).toMatchObject({ maxAttempts: 2, inWorkMax: 3 })
  set({ maxAttempts: 9 })
  set({ unpin: ['maxAttempts'] })
  expect(settings().maxAttempts).toBe(7)
})

test('a change without a pin changes only the covered value, also after a restart', () => {
  const { bench, set, settings } = pinnedQueue()
  bench.crash()
  set({ maxAttempts: 9 })
  expect(settings().maxAttempts).toBe(2)
  set({ unpin: ['maxAttempts'] })
  expect(settings().maxAttempts).toBe(9)
})

test('a second pin of a setting covers the same value as the first', () => {
  const { set, settings } = pinnedQueue()
  set({ maxAttempts: 3, pin: true })
  expect(settings().maxAttempts).toBe(3)
  set({ unpin: ['maxAttempts'] })
  expect(settings().maxAttempts).toBe(5)
})

test('removing one pin leaves the others', () => {
  const { set, settings } = pinnedQueue()
  set({ inWorkMax: 1, pin: true })
  set({ unpin: ['inWorkMax'] })
  expect(settings().maxAttempts).toBe(2)
})
