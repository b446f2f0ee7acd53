import type { Offset } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GroupBench, texts } from '../../support/group-bench.js'
import { QUEUE, QueueBench, queueJob } from '../../support/queue-bench.js'

/** A group `g` with one consumer that has received these messages. */
function working(...values: string[]): GroupBench {
  const bench = new GroupBench()
  bench.join(1, 'g')
  for (const value of values) bench.publishFrom('jobs/a', [value])
  return bench
}

describe('an operator', () => {
  test('can create a group before a consumer joins it, and change it', () => {
    const bench = new GroupBench()
    bench.publishFrom('jobs/a', ['old'])
    let isDone = false
    bench.engine.commands.groups.put(
      'g',
      { filters: ['jobs/#'], maxAttempts: 3 },
      undefined,
      bench.nowMs,
      () => (isDone = true),
    )
    expect(isDone).toBe(false)
    bench.commitAll()
    expect(isDone).toBe(true)
    bench.publishFrom('jobs/a', ['new'])
    bench.engine.commands.groups.put('g', { maxAttempts: 4 }, undefined, bench.nowMs)
    bench.join(1, 'g', { settings: { maxAttempts: 4 } })
    expect(texts(bench.takeHanded(1))).toEqual(['new'])
  })

  test('can see what a group does', () => {
    const bench = working('a', 'b', 'c')
    const [a, b] = bench.takeHanded(1)
    bench.sendSettle(1, [a!])
    bench.settle(1, [b!], 'retry')
    expect([...bench.engine.listing.groupNames()]).toEqual(['g'])
    expect(bench.engine.listing.group('g')).toMatchObject({
      lag: 0,
      inWork: 1,
      waiting: 1,
      dead: 0,
      isPaused: false,
      members: [{ clientId: 'c1', remote: 'client-1', inWork: 1 }],
    })
    expect(bench.engine.listing.group('h')).toBeUndefined()
  })

  test('can see which messages consumers have not finished, also after a crash', () => {
    const bench = working('a', 'b', 'c')
    bench.settle(1, bench.takeHanded(1).slice(0, 1))
    bench.leave(1)
    expect(bench.engine.listing.group('g')).toMatchObject({ lag: 2, inWork: 0, waiting: 0, members: [] })
    bench.crash()
    expect(bench.engine.listing.group('g')).toMatchObject({ inWork: 0, waiting: 0, returned: 2 })
  })

  test('can pause a group: its consumers finish their messages and get no new ones', () => {
    const bench = working('a')
    bench.command(({ groups }, nowMs) => groups.pause('g', true, nowMs))
    bench.publishFrom('jobs/a', ['b'])
    const handed = bench.takeHanded(1)
    expect(texts(handed)).toEqual(['a'])
    bench.settle(1, handed)
    expect(bench.takeSettled(1)).toMatchObject([{ late: null }])
    bench.crash()
    bench.join(2, 'g')
    expect(bench.takeHanded(2)).toEqual([])
    bench.command(({ groups }, nowMs) => groups.pause('g', false, nowMs))
    expect(texts(bench.takeHanded(2))).toEqual(['b'])
  })

  test('can move a group back: all messages from there are delivered again, and settling earlier deliveries has no effect', () => {
    const bench = working('a', 'b', 'c')
    const [a, b, c] = bench.takeHanded(1)
    bench.settle(1, [a!, b!])
    bench.take(1)
    bench.command(({ groups }, nowMs) => groups.seek('g', b!.offset as Offset, nowMs))
    expect(texts(bench.takeHanded(1))).toEqual(['b', 'c'])
    bench.settle(1, [c!])
    expect(bench.takeSettled(1)).toMatchObject([{ late: [c!.offset, c!.offset + 1] }])
  })

  test('can move a group back while a consumer settles a message, and the new position is kept, also after a crash', () => {
    const bench = working('a', 'b', 'c')
    const [a, b] = bench.takeHanded(1)
    const { groups } = bench.engine.commands
    groups.seek('g', a!.offset as Offset, bench.nowMs)
    const requestId = bench.sendSettle(1, [b!])
    // Makes another group write a record.
    groups.put('h', { filters: ['jobs/#'] }, undefined, bench.nowMs)
    bench.commitAll()
    expect(bench.takeSettled(1)).toMatchObject([{ requestId, late: [b!.offset, b!.offset + 1] }])
    bench.crash()
    bench.join(2, 'g')
    expect(texts(bench.takeHanded(2))).toEqual(['a', 'b', 'c'])
  })

  test('can give a group priorities while a consumer settles messages, and the position of each priority is kept, also after a crash', () => {
    const bench = working('a', 'b')
    const [a, b] = bench.takeHanded(1)
    const { groups } = bench.engine.commands
    groups.put('g', { filters: ['jobs/#', 'slow'], priorities: [5, 0] }, undefined, bench.nowMs)
    bench.sendSettle(1, [a!, b!])
    groups.put('h', { filters: ['jobs/#'] }, undefined, bench.nowMs)
    bench.commitAll()
    bench.crash()
    bench.join(2, 'g', { settings: {} })
    bench.publishFrom('slow', ['c'])
    expect(texts(bench.takeHanded(2))).toEqual(['c'])
  })

  test('can order a group by key while a consumer settles a message, which is then done and not delivered again', () => {
    const bench = working('a')
    const handed = bench.takeHanded(1)
    bench.engine.commands.groups.put('g', { orderBy: 'key' }, undefined, bench.nowMs)
    bench.settle(1, handed)
    expect(bench.takeSettled(1)).toMatchObject([{ late: null }])
    expect(bench.takeHanded(1)).toEqual([])
  })

  test('can remove a group without consumers, and no other', () => {
    const bench = working('a')
    expect(() => bench.engine.commands.groups.remove('g', bench.nowMs)).toThrow(/1 consumer; stop it first/)
    bench.sendLeave(1)
    bench.command(({ groups }, nowMs) => groups.remove('g', nowMs))
    expect(bench.engine.stats['groups']).toBe(0)
    expect(() => bench.engine.commands.groups.remove('g', bench.nowMs)).toThrow(/no group has the name "g"/)
    expect(() => bench.engine.commands.groups.remove('$queues/q', bench.nowMs)).toThrow(
      /"q"; a queue of another cluster/,
    )
    bench.join(2, 'g')
    expect(texts(bench.takeHanded(2))).toEqual(['a'])
  })

  test('can remove a group while it reads the log, and a new one with its name begins where its settings say', () => {
    const bench = working('a', 'b')
    bench.sendSettle(1, bench.takeHanded(1).slice(0, 1), 'dead')
    bench.sendLeave(1)
    const commit = () => {
      while (bench.highWatermark < bench.logEnd) bench.commit(bench.log.length)
    }
    commit()
    bench.engine.commands.groups.remove('g', bench.nowMs)
    commit()
    bench.engine.commands.groups.put('g', { filters: ['jobs/#'] }, 0 as Offset, bench.nowMs)
    commit()
    bench.commitAll()
    bench.crash()
    bench.join(2, 'g')
    expect(texts(bench.takeHanded(2))).toEqual(['a', 'b'])
  })

  test('can have dead messages delivered again, each once, also after a crash', () => {
    const bench = working('a', 'b')
    bench.settle(1, bench.takeHanded(1), 'dead')
    bench.crash()
    bench.join(2, 'g')
    const dead = bench.engine.listing.deadOf('g', 0, 10)
    expect(dead).toHaveLength(2)
    const { groups } = bench.engine.commands
    expect(groups.redrive('g', [dead[1]!.offset, 7777], bench.nowMs)).toBe(1)
    bench.commitAll()
    const again = bench.takeHanded(2)
    expect(again).toMatchObject([{ text: 'b', attempt: 1 }])
    expect(groups.redrive('g', [dead[1]!.offset], bench.nowMs)).toBe(0)
    bench.settle(2, again)
    bench.crash()
    bench.join(3, 'g')
    expect(bench.takeHanded(3)).toEqual([])
    expect(bench.engine.listing.deadOf('g', 0, 10).map(({ offset }) => offset)).toEqual([dead[0]!.offset])
  })

  test('can give up dead messages for good, also after a crash, but not one that is being delivered again', () => {
    const bench = working('a', 'b', 'c')
    bench.settle(1, bench.takeHanded(1), 'dead')
    bench.crash()
    const { groups } = bench.engine.commands
    const { listing } = bench.engine
    const [a, b, c] = listing.deadOf('g', 0, 10).map(({ offset }) => offset)
    let isNotified = false
    expect(groups.discard('g', [a!, 7777], bench.nowMs, () => (isNotified = true))).toBe(1)
    expect(isNotified).toBe(false)
    bench.commitAll()
    expect(isNotified).toBe(true)
    groups.redrive('g', [b!], bench.nowMs)
    groups.discard('g', [b!], bench.nowMs)
    bench.commitAll()
    expect(groups.redrive('g', [a!], bench.nowMs)).toBe(0)
    bench.crash()
    expect(bench.engine.listing.deadOf('g', 0, 10).map(({ offset }) => offset)).toEqual([c])
    bench.join(2, 'g')
    bench.pass(1)
    expect(texts(bench.takeHanded(2))).toEqual(['b'])
  })

  test('can change the topics of a group with priorities while these have different positions', () => {
    const bench = new GroupBench()
    bench.publishFrom('jobs/slow', ['s1', 's2'])
    bench.join(1, 'g', { settings: { filters: ['jobs/#', 'jobs/fast'], priorities: [0, 9] }, messages: 1 })
    bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['jobs/#'], priorities: [0] }, undefined, nowMs))
    bench.credit(1, 5)
    bench.publishFrom('jobs/fast', ['f1'])
    expect(texts(bench.takeHanded(1))).toEqual(['s1', 's2', 'f1'])
  })

  test('can change the priorities of topics while a message is being stored, which is delivered once', () => {
    const bench = new GroupBench()
    const settings = { filters: ['jobs/a', 'jobs/b'], priorities: [5, 0] }
    bench.join(1, 'g', { settings })
    bench.connect(2, 'publisher')
    bench.sendPublish(2, 'jobs/a', ['a'])
    bench.sendPublish(2, 'jobs/b', ['b'])
    bench.command(({ groups }, nowMs) => groups.put('g', { ...settings, priorities: [0, 5] }, undefined, nowMs))
    expect(texts(bench.takeHanded(1))).toEqual(['b', 'a'])
  })

  test('can make two changes at the same time, and the second does not undo the first', () => {
    const bench = new GroupBench()
    const { groups } = bench.engine.commands
    bench.publishFrom('jobs/a', ['old'])
    groups.put('g', { filters: ['jobs/#'] }, 0 as Offset, bench.nowMs)
    groups.put('g', { maxAttempts: 3 }, undefined, bench.nowMs)
    groups.pause('g', true, bench.nowMs)
    groups.put('g', { ratePerSec: 7 }, undefined, bench.nowMs)
    bench.commitAll()
    expect(bench.engine.listing.group('g')).toMatchObject({
      isPaused: true,
      settings: { filters: ['jobs/#'], maxAttempts: 3, ratePerSec: 7 },
    })
    groups.pause('g', false, bench.nowMs)
    bench.join(1, 'g')
    expect(texts(bench.takeHanded(1))).toEqual(['old'])
  })

  test('can ask twice at the same time to have a dead message delivered again, and it is delivered once', () => {
    const bench = working('a')
    bench.settle(1, bench.takeHanded(1), 'dead')
    const [dead] = bench.engine.listing.deadOf('g', 0, 10)
    bench.engine.commands.groups.redrive('g', [dead!.offset], bench.nowMs)
    bench.answerRead()
    const first = bench.takeHanded(1)
    bench.command(({ groups }, nowMs) => groups.redrive('g', [dead!.offset], nowMs))
    expect(texts([...first, ...bench.takeHanded(1)])).toEqual(['a'])
  })

  test('can ask again while the message is being done, and then it is not delivered again', () => {
    const bench = working('a')
    bench.settle(1, bench.takeHanded(1), 'dead')
    const [dead] = bench.engine.listing.deadOf('g', 0, 10)
    bench.engine.commands.groups.redrive('g', [dead!.offset], bench.nowMs)
    bench.wake()
    bench.answerRead()
    bench.sendSettle(1, bench.takeHanded(1))
    expect(bench.engine.commands.groups.redrive('g', [dead!.offset], bench.nowMs)).toBe(0)
    bench.commitAll()
    expect(bench.takeHanded(1)).toEqual([])
  })

  test('sees dead messages in order, however many there are and in whatever order they failed', () => {
    const bench = working('a', 'b', 'c', 'd', 'e', 'f')
    const handed = bench.takeHanded(1)
    for (const at of [5, 2, 0, 4, 1, 3]) {
      bench.settle(1, [handed[at]!], 'dead')
    }
    const offsets = handed.map(({ offset }) => offset)
    const dead = (from: number, count: number) =>
      bench.engine.listing.deadOf('g', from, count).map(({ offset }) => offset)
    expect(dead(0, 2)).toEqual(offsets.slice(0, 2))
    expect(dead(offsets[1]! + 1, 2)).toEqual(offsets.slice(2, 4))
    expect(dead(offsets[4]!, 10)).toEqual(offsets.slice(4))
  })
})

test('a queue cannot lose its order of keys, and gets it back if an earlier release has turned it off', () => {
  const bench = new QueueBench()
  bench.add(queueJob(1, { keys: ['a'] }), queueJob(2, { keys: ['a'] }))
  expect(() => bench.command(({ groups }, nowMs) => groups.put(QUEUE, { orderBy: 'none' }, undefined, nowMs))).toThrow(
    'always runs jobs with the same key in order',
  )
  Object.assign(bench.state.groups.get(QUEUE)!.settings, { orderBy: 'none' })
  bench.takeSnapshot()
  bench.crash()
  expect(bench.state.groups.get(QUEUE)!.settings.orderBy).toBe('key')
  bench.work(1, { settings: {} }, QUEUE)
  expect(bench.takeHanded(1)).toHaveLength(1)
})

test('a group that is no queue cannot be reset', () => {
  const bench = new QueueBench()
  bench.command(({ groups }, nowMs) => groups.put('g', { filters: ['a'] }, undefined, nowMs))
  expect(() => bench.command(({ groups }, nowMs) => groups.purge('g', nowMs, undefined, true))).toThrow('only a queue')
})
