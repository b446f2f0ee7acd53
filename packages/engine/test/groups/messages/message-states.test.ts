import { describe, expect, test } from 'vitest'
import { GROUP_MESSAGES_PER_TURN, LEASE_AFTER_MS_MAX } from '../../../src/limits.js'
import { GroupBench, type Handed, texts } from '../../support/group-bench.js'

const HOUR_MS = 3_600_000

const change = (bench: GroupBench, settings: object) =>
  bench.command(({ groups }, nowMs) => groups.put('g', settings, undefined, nowMs))

describe('with an order by key', () => {
  /** `first` is dead and was redriven while `second`, which has the same key, is in work. */
  function redriven(): { bench: GroupBench; second: Handed[] } {
    const bench = new GroupBench({ groupReturnMs: 2000 })
    bench.join(1, 'g', { member: 1, settings: { filters: ['jobs/#'], orderBy: 'key' } })
    bench.publishFrom('jobs/a', ['first', 'second'], { keys: ['k', 'k'] })
    const first = bench.takeHanded(1)
    bench.settle(1, first, 'dead')
    const second = bench.takeHanded(1)
    bench.pass(LEASE_AFTER_MS_MAX)
    bench.command(({ groups }, nowMs) => groups.redrive('g', [first[0]!.offset], nowMs))
    expect([texts(second), bench.takeHanded(1)]).toEqual([['second'], []])
    return { bench, second }
  }

  test.each([0, 5000])(
    'a redriven message waits for the one in work, whose consumer returns %i ms after a crash',
    (ms) => {
      const { bench, second } = redriven()
      bench.crash()
      bench.join(2, 'g', { member: 2, settings: {} })
      bench.pass(ms)
      bench.join(3, 'g', { member: 1, settings: {}, claims: second, messages: 0 })
      bench.pass(2100)
      expect(bench.takeHanded(2)).toEqual([])
      bench.settle(3, second)
      expect(texts(bench.takeHanded(2))).toEqual(['first'])
    },
  )

  test('a message waits for the one in work when topics and priorities change', () => {
    const { bench, second } = redriven()
    change(bench, { filters: ['jobs/#', 'more'], priorities: [0, 9] })
    expect(bench.takeHanded(1)).toEqual([])
    bench.settle(1, second)
    expect(texts(bench.takeHanded(1))).toEqual(['first'])
  })

  test('parked messages are free when the order ends', () => {
    const { bench } = redriven()
    change(bench, { orderBy: 'none' })
    expect(texts(bench.takeHanded(1))).toEqual(['first'])
  })

  test('a message whose turn has come still waits for its due time', () => {
    const bench = new GroupBench()
    bench.join(1, 'g')
    bench.publishFrom('jobs/a', ['first', 'second'], { keys: ['k', 'k'] })
    const [first, second] = bench.takeHanded(1)
    bench.settle(1, [second!], 'retry', { delayMs: HOUR_MS })
    change(bench, { orderBy: 'key' })
    bench.settle(1, [first!])
    bench.pass(1000)
    expect(bench.takeHanded(1)).toEqual([])
  })
})

test('failures that are not recorded yet outlast a change of the order', () => {
  const bench = new GroupBench()
  const count = GROUP_MESSAGES_PER_TURN + 100
  bench.join(1, 'g', { messages: 2 * count })
  bench.publishFrom('jobs/a', Array<string>(count).fill('x'))
  bench.sendSettle(1, bench.takeHanded(1), 'retry', { delayMs: HOUR_MS })
  change(bench, { orderBy: 'key' })
  bench.pass(1000)
  expect(bench.takeHanded(1)).toEqual([])
  expect(bench.engine.listing.group('g')!.waiting).toBe(count)
})

test('a message that is due and waits for a consumer can be cancelled', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { messages: 1 })
  bench.publishFrom('jobs/a', ['a'])
  const held = bench.takeHanded(1)
  bench.settle(1, held, 'retry', { delayMs: 0 })
  bench.command(({ groups }, nowMs) => expect(groups.cancel('g', [held[0]!.offset], nowMs)).toBe(1))
  bench.credit(1, 1)
  bench.commitAll()
  expect(bench.takeHanded(1)).toEqual([])
})

test('retries and new messages are dispatched by their priority', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['low', 'mid', 'high'], priorities: [0, 5, 9] }, messages: 3 })
  for (const topic of ['low', 'mid', 'high']) bench.publishFrom(topic, [`${topic} again`])
  bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 0 })
  for (const topic of ['low', 'mid', 'high']) bench.publishFrom(topic, [topic])
  bench.credit(1, 6)
  bench.commitAll()
  expect(bench.takeHanded(1).map(({ topic }) => topic)).toEqual(['high', 'high', 'mid', 'mid', 'low', 'low'])
})

test('a change of settings does not refill the rate', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], ratePerSec: 5 } })
  bench.publishFrom('jobs/a', Array<string>(20).fill('x'))
  expect(bench.takeHanded(1)).toHaveLength(1)
  for (const maxAttempts of [2, 3, 4]) change(bench, { maxAttempts })
  expect(bench.takeHanded(1)).toEqual([])
})

test('a restart does not refill ratePerSec', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], ratePerSec: 1 } })
  bench.publishFrom('jobs/a', ['1', '2'])
  bench.settle(1, bench.takeHanded(1))
  bench.crash()
  bench.join(1, 'g', { settings: {} })
  bench.pass(900)
  expect(bench.takeHanded(1)).toEqual([])
  bench.pass(300)
  expect(bench.takeHanded(1)).toHaveLength(1)
})
