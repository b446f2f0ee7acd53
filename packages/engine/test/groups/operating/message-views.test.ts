import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { GroupBench, type Handed, texts } from '../../support/group-bench.js'

/** A group whose consumer has received the messages `values`. */
function working(...values: string[]) {
  const bench = new GroupBench()
  bench.join(1, 'g', { member: 7, settings: { filters: ['jobs/#'], retry: { delaysMs: [60_000] } } })
  bench.publishFrom('jobs/a', values)
  const handed = bench.takeHanded(1)
  expect(texts(handed)).toEqual(values)
  const { groups } = bench.engine.commands
  const { listing } = bench.engine
  const fail = (...messages: Handed[]) => {
    for (const message of messages) bench.sendSettle(1, [message], 'retry', { reason: `no ${message.text}` })
    bench.commitAll()
  }
  return { bench, handed, listing, groups, fail }
}

test('messages in work are listed with their consumer, their attempt and the time at which the consumer got them', () => {
  const { bench, handed, listing } = working('a', 'b', 'c')
  const sinceMs = bench.nowMs
  bench.pass(500)
  bench.settle(1, [handed[1]!])
  const [a, , c] = handed.map(({ offset }) => offset)
  const consumer = { clientId: 'c1', remote: 'client-1', sinceMs, attempt: 1 }
  expect(listing.inWorkOf('g', 0, 10)).toEqual([
    { offset: a, ...consumer },
    { offset: c, ...consumer },
  ])
  expect(listing.inWorkOf('g', a! + 1, 10).map(({ offset }) => offset)).toEqual([c])
  expect(listing.inWorkOf('g', 0, 1)).toHaveLength(1)
  expect(listing.group('g')).toMatchObject({ inWork: 2, waiting: 0, returned: 0, lag: 0 })
})

test('messages that wait for a retry are listed with their time and their last error, also after a crash', () => {
  const { bench, handed, listing, fail } = working('a', 'b')
  fail(handed[0]!)
  const { offset } = handed[0]!
  const waiting = [{ offset, attempts: 1, dueMs: bench.nowMs + 60_000, error: 'no a' }]
  expect(listing.waitingOf('g', 0, 10)).toEqual(waiting)
  expect(listing.group('g')).toMatchObject({ inWork: 1, waiting: 1, returned: 0, lag: 0 })
  bench.crash()
  expect(bench.engine.listing.waitingOf('g', 0, 10)).toEqual(waiting)
})

test('messages that a consumer had and did not begin are included in the lag', () => {
  const { bench, listing, fail, handed } = working('a', 'b', 'c')
  fail(handed[0]!)
  // After a while the log records which messages a consumer holds.
  bench.pass(500)
  bench.commitAll()
  bench.leave(1)
  expect(listing.group('g')).toMatchObject({ inWork: 0, waiting: 1, returned: 2, lag: 2 })
  bench.join(2, 'g', { messages: 1 })
  expect(listing.group('g')).toMatchObject({ inWork: 1, waiting: 1, returned: 1, lag: 1 })
})

test('they stay in the lag while the record that lists them is written', () => {
  const { bench, listing, handed } = working('a', 'b', 'c')
  bench.sendSettle(1, handed, 'returned')
  bench.engine.handleTick((bench.nowMs += 500))
  expect(bench.highWatermark).toBeLessThan(bench.logEnd)
  expect(listing.group('g')).toMatchObject({ inWork: 0, returned: 3 })
  bench.commitAll()
  const { inWork, returned } = listing.group('g')!
  expect(inWork + returned).toBe(3)
})

test('a waiting message can be retried at once, or cancelled', () => {
  const { bench, handed, listing, groups, fail } = working('a', 'b', 'c', 'd')
  fail(handed[0]!, handed[1]!, handed[2]!)
  const [a, b, c, d] = handed.map(({ offset }) => offset)
  expect(groups.retryNow('g', [a!, d!], bench.nowMs)).toBe(1)
  expect(groups.cancel('g', [b!, d!], bench.nowMs)).toBe(1)
  bench.commitAll()
  const again = bench.takeHanded(1)
  expect(again).toMatchObject([{ text: 'a', attempt: 2 }])
  bench.settle(1, [...again, handed[3]!])
  expect(listing.waitingOf('g', 0, 10).map(({ offset }) => offset)).toEqual([c])
  bench.pass(70_000)
  expect(texts(bench.takeHanded(1))).toEqual(['c'])
  expect(bench.stored('dead/g')).toEqual([])
  bench.crash()
  expect(bench.engine.listing.waitingOf('g', 0, 10).map(({ offset }) => offset)).not.toContain(b)
})

test('in an ordered group, the next message of a key follows a cancelled one', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], orderBy: 'key', retry: { delaysMs: [60_000] } } })
  bench.publishFrom('jobs/a', ['a1', 'a2'], { keys: ['a', 'a'] })
  const [a1] = bench.takeHanded(1)
  bench.settle(1, [a1!], 'retry')
  bench.command(({ groups }, nowMs) => groups.cancel('g', [a1!.offset], nowMs))
  expect(texts(bench.takeHanded(1))).toEqual(['a2'])
})

test('a message that an operator has given up says so, also after a crash, until the group is moved back to it', () => {
  const { bench, handed, listing, groups, fail } = working('a', 'b')
  const [a, b] = handed.map(({ offset }) => offset as Offset)
  const stateOf = (offset: Offset) => listing.statusIn('g', 'jobs/a', offset)?.state
  fail(handed[0]!, handed[1]!)
  groups.cancel('g', [a!], bench.nowMs)
  bench.commitAll()
  expect([stateOf(a!), stateOf(b!)]).toEqual(['cancelled', 'waiting'])
  expect(listing.failedOf('g', a!).map(({ error }) => error)).toEqual(['no a'])
  bench.crash()
  expect(bench.engine.listing.statusIn('g', 'jobs/a', a!)?.state).toBe('cancelled')
  bench.command(({ groups }, nowMs) => groups.seek('g', a!, nowMs))
  expect(bench.engine.listing.statusIn('g', 'jobs/a', a!)?.state).toBe('ahead')
  bench.join(2, 'g', { member: 8 })
  bench.commitAll()
  bench.settle(2, bench.takeHanded(2))
  expect(bench.engine.listing.statusIn('g', 'jobs/a', a!)?.state).toBe('done')
})

test('a retry that is done is not listed as waiting while its end is being stored', () => {
  const { bench, handed, listing } = working('a')
  bench.settle(1, handed, 'retry', { delayMs: 0 })
  bench.sendSettle(1, bench.takeHanded(1))
  expect([bench.state.groups.get('g')!.waiting.size, listing.waitingOf('g', 0, 10)]).toEqual([1, []])
})
