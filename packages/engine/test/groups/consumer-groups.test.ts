import { PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { GroupBench, texts, working } from '../support/group-bench.js'

describe('a group', () => {
  test('delivers each message to one member', () => {
    const bench = new GroupBench()
    bench.join(1, 'g')
    bench.join(2, 'g')
    for (let i = 0; i < 10; i++) bench.publishFrom('jobs/a', [`m${i}`])
    const [first, second] = [bench.takeHanded(1), bench.takeHanded(2)]
    expect([...texts(first), ...texts(second)].sort()).toEqual(Array.from({ length: 10 }, (_, i) => `m${i}`))
    expect(Math.min(first.length, second.length)).toBe(5)
  })

  test('splits a batch among its members', () => {
    const bench = new GroupBench()
    for (const id of [1, 2, 3]) bench.join(id, 'g')
    bench.publishFrom('jobs/a', ['a', 'b', 'c', 'd', 'e', 'f', 'g'])
    expect([1, 2, 3].map((id) => texts(bench.takeHanded(id)))).toEqual([
      ['a', 'b', 'c'],
      ['d', 'e'],
      ['f', 'g'],
    ])
  })

  test('splits a batch once for each member, however many messages it has', () => {
    const bench = new GroupBench()
    const ids = [1, 2, 3, 4]
    for (const id of ids) bench.join(id, 'g')
    const values = Array.from({ length: 100 }, (_, i) => `m${i}`)
    bench.publishFrom('jobs/a', values)
    const handed = ids.map((id) => bench.takeHanded(id))
    expect(handed.flat().map(({ text }) => text)).toEqual(values)
    expect(handed.map((messages) => new Set(messages.map(({ dispatchId }) => dispatchId)).size)).toEqual([1, 1, 1, 1])
  })

  test('gives each member whole batches of messages that commit together', () => {
    const bench = new GroupBench()
    for (const id of [1, 2]) bench.join(id, 'g')
    bench.connect(9, 'producer')
    bench.sendPublish(9, 'jobs/a', ['a', 'b', 'c', 'd'])
    bench.publish(9, 'jobs/a', ['e', 'f', 'g', 'h'])
    expect([1, 2].map((id) => texts(bench.takeHanded(id)))).toEqual([
      ['a', 'b', 'c', 'd'],
      ['e', 'f', 'g', 'h'],
    ])
  })

  test('has one position for all its members, which may join and leave', () => {
    const bench = new GroupBench()
    bench.publishFrom('jobs/a', ['old'])
    bench.join(1, 'g')
    const [old] = bench.takeHanded(1)
    expect(old).toMatchObject({ text: 'old', attempt: 1 })
    bench.settle(1, [old!])
    bench.sendLeave(1)
    bench.publishFrom('jobs/a', ['new'])
    bench.join(2, 'g')
    expect(texts(bench.takeHanded(2))).toEqual(['new'])
  })

  test('continues after a crash of the broker: finished messages do not come again, and all others do', () => {
    const bench = working(['a', 'b', 'c', 'd'])
    const [a, , c] = bench.takeHanded(1)
    bench.settle(1, [a!, c!])
    bench.crash()
    bench.join(2, 'g')
    expect(texts(bench.takeHanded(2))).toEqual(['b', 'd'])
  })

  test('answers when a settlement has committed', () => {
    const bench = working(['a'])
    const [a] = bench.takeHanded(1)
    const requestId = bench.sendSettle(1, [a!])
    expect(bench.takeSettled(1)).toEqual([])
    bench.commitAll()
    expect(bench.takeSettled(1)).toEqual([{ type: PacketType.SETTLED, requestId, late: null }])
  })

  test('delivers the messages of a member that has left to another one', () => {
    const bench = working(['a', 'b'])
    const [a] = bench.takeHanded(1)
    bench.join(2, 'g')
    bench.lose(1)
    const again = bench.takeHanded(2)
    expect(again).toMatchObject([
      { text: 'a', attempt: 2 },
      // This message only waited in the client.
      { text: 'b', attempt: 1 },
    ])
    bench.join(3, 'g')
    // The client of the first member is back, and settles its message late.
    bench.settle(3, [a!])
    expect(bench.takeSettled(3)).toMatchObject([{ late: [a!.offset, a!.offset + 1] }])
  })

  test('counts an attempt for each message that a lost member had started: all before the last one that it settled, and the next', () => {
    const bench = working(['a', 'b', 'c'])
    bench.publishFrom('jobs/b', ['d', 'e', 'f'])
    const handed = bench.takeHanded(1)
    bench.sendSettle(1, [handed[5]!], 'returned')
    bench.settle(1, [handed[1]!, handed[3]!])
    bench.cut(1)
    bench.join(2, 'g')
    const again = bench.takeHanded(2).map(({ text, attempt }) => `${text}${attempt}`)
    expect(again.sort()).toEqual(['a2', 'c2', 'e2', 'f1'])
  })

  test('gives up a message that crashes each consumer, and none of those that wait after it', () => {
    const bench = new GroupBench()
    const settings = { filters: ['jobs/#'], maxAttempts: 3 }
    bench.publishFrom('jobs/a', ['a', 'b', 'poison', 'c', 'd', 'e'])
    const done: string[] = []
    for (let id = 1; id <= 10; id++) {
      bench.join(id, 'g', { settings })
      for (const message of bench.takeHanded(id)) {
        if (message.text === 'poison') break
        bench.sendSettle(id, [message])
        done.push(message.text)
      }
      bench.commitAll()
      bench.lose(id)
    }
    expect(done).toEqual(['a', 'b', 'c', 'd', 'e'])
    expect(texts(bench.stored('dead/g'))).toEqual(['poison'])
  })

  test('does not count a delivery that the member released, or that was left when it disconnected normally', () => {
    const bench = working(['a', 'b'])
    const [a] = bench.takeHanded(1)
    bench.settle(1, [a!], 'returned')
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'a', attempt: 1 }])
    bench.leave(1)
    bench.join(2, 'g')
    expect(bench.takeHanded(2)).toMatchObject([
      { text: 'a', attempt: 1 },
      { text: 'b', attempt: 1 },
    ])
  })

  test('delivers no more than the credit allows, and later the rest of a batch', () => {
    const bench = working(['a', 'b', 'c'], { messages: 2 })
    bench.publishFrom('jobs/b', ['d'])
    expect(texts(bench.takeHanded(1))).toEqual(['a', 'b'])
    bench.credit(1, 5)
    bench.commitAll()
    expect(texts(bench.takeHanded(1))).toEqual(['c', 'd'])
  })

  test('gets only its own topics, and never its own dead letters', () => {
    const bench = new GroupBench()
    bench.join(1, 'g', { settings: { filters: ['#'] } })
    bench.publishFrom('dead/g', ['x'])
    bench.publishFrom('jobs/a', ['a'])
    expect(texts(bench.takeHanded(1))).toEqual(['a'])
  })
})

describe('a failed message', () => {
  test('is delivered again after the delay that the member names', () => {
    const bench = working(['a'])
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 5000 })
    bench.pass(4900)
    expect(bench.takeHanded(1)).toEqual([])
    bench.pass(200)
    expect(bench.takeHanded(1)).toMatchObject([{ text: 'a', attempt: 2 }])
  })

  test('waits longer after each failure, also over a crash of the broker', () => {
    const bench = new GroupBench()
    const settings = { filters: ['jobs/#'], retry: { delaysMs: [1000, 60_000] } }
    bench.join(1, 'g', { settings })
    bench.publishFrom('jobs/a', ['a'])
    bench.settle(1, bench.takeHanded(1), 'retry')
    bench.pass(1100)
    bench.settle(1, bench.takeHanded(1), 'retry')
    bench.crash()
    bench.join(2, 'g')
    bench.pass(59_000)
    expect(bench.takeHanded(2)).toEqual([])
    bench.pass(1100)
    expect(bench.takeHanded(2)).toMatchObject([{ text: 'a', attempt: 3 }])
  })

  test('becomes a dead letter with its error after the last attempt', () => {
    const bench = working(['a'], { settings: { filters: ['jobs/#'], maxAttempts: 2 } })
    for (const reason of ['first', 'no such customer']) {
      bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 0, reason })
    }
    const [original] = bench.stored('jobs/a')
    const letters = bench.stored('dead/g')
    expect(letters).toEqual([
      {
        text: 'a',
        offset: expect.any(Number),
        headers: {
          'dead-group': 'g',
          'dead-cause': 'no such customer',
          'dead-attempts': '2',
          'dead-topic': 'jobs/a',
          'dead-offset': String(original!.offset),
          'dead-time': expect.stringMatching(/^1970-01-01T00:16:40/),
        },
      },
    ])
    expect(bench.takeHanded(1)).toEqual([])
    bench.crash()
    bench.join(2, 'g')
    expect(bench.takeHanded(2)).toEqual([])
    expect(bench.engine.snapshotEntries().next().done).toBe(false)
  })

  test('that is given up becomes a dead letter at once, and only one even after a crash', () => {
    const bench = working(['a', 'b'])
    const [a, b] = bench.takeHanded(1)
    bench.sendSettle(1, [a!], 'dead', { reason: 'bad' })
    bench.settle(1, [b!])
    expect(bench.stored('dead/g')).toMatchObject([
      { text: 'a', headers: { 'dead-cause': 'bad', 'dead-attempts': '1' } },
    ])
    bench.crash()
    bench.join(2, 'g')
    bench.pass(1000)
    expect(bench.stored('dead/g')).toHaveLength(1)
    expect(bench.takeHanded(2)).toEqual([])
  })

  test('does not delay the others', () => {
    const bench = working(['a', 'b', 'c'], { messages: 1 })
    bench.settle(1, bench.takeHanded(1), 'retry', { delayMs: 60_000 })
    for (const text of ['b', 'c']) {
      bench.credit(1, 1)
      const [message] = bench.takeHanded(1)
      expect(message).toMatchObject({ text })
      bench.settle(1, [message!])
    }
  })
})

test('the messages of a silent member are delivered to another one', () => {
  const bench = working(['a'], { settings: { filters: ['jobs/#'], ackTimeoutMs: 10_000 } })
  bench.pass(9_000)
  bench.join(2, 'g')
  bench.commitAll()
  expect(bench.takeHanded(2)).toEqual([])
  bench.pass(3_500)
  const again = bench.takeHanded(2)
  expect(again).toMatchObject([{ text: 'a', attempt: 2 }])

  // The first member sends a packet again, and counts as a member as before.
  bench.sendSettle(2, again)
  bench.sendLeave(2)
  bench.packet(1, { type: PacketType.PINGREQ, requestId: 1 })
  bench.pass(3_000)
  bench.publishFrom('jobs/a', ['b'])
  expect(bench.takeHanded(1).at(-1)).toMatchObject({ text: 'b', attempt: 1 })
})

test('a group without members is removed after its expiry, but not a group with a member', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], idleExpirySec: 60 } })
  bench.pass(120_000)
  expect(bench.engine.stats['groups']).toBe(1)
  bench.sendLeave(1)
  bench.pass(59_000)
  expect(bench.engine.stats['groups']).toBe(1)
  bench.pass(2_000)
  expect(bench.engine.stats['groups']).toBe(0)
})

test('a group that no member joins is also removed after its expiry: after a crash of the broker, or if an operator has created it', () => {
  const bench = new GroupBench()
  const settings = { filters: ['jobs/#'], idleExpirySec: 60 }
  bench.join(1, 'g', { settings })
  bench.crash()
  bench.command(({ groups }, nowMs) => groups.put('h', settings, undefined, nowMs))
  bench.pass(59_000)
  expect(bench.engine.stats['groups']).toBe(2)
  bench.pass(2_000)
  expect(bench.engine.stats['groups']).toBe(0)
})

test('a group that expires during a change is removed afterwards', () => {
  const bench = new GroupBench()
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], idleExpirySec: 60 } })
  bench.leave(1)
  bench.engine.commands.groups.put('g', { maxAttempts: 3 }, undefined, bench.nowMs)
  bench.nowMs += 61_000
  bench.engine.handleTick(bench.nowMs)
  expect(bench.engine.stats['groups']).toBe(1)
  bench.commitAll()
  bench.pass(1)
  expect(bench.engine.stats['groups']).toBe(0)
})

test('messages of a filter with a higher priority come first', () => {
  const bench = new GroupBench()
  bench.publishFrom('jobs/slow', ['s1', 's2', 's3'])
  bench.publishFrom('jobs/fast', ['f1'])
  bench.join(1, 'g', { settings: { filters: ['jobs/#', 'jobs/fast'], priorities: [0, 9] }, messages: 0 })
  bench.credit(1, 1)
  bench.commitAll()
  expect(texts(bench.takeHanded(1))).toEqual(['f1'])
})

test('a group delivers no more messages a second, and no more at the same time, than its settings allow', () => {
  const bench = working(['a', 'b', 'c', 'd', 'e'], { settings: { filters: ['jobs/#'], ratePerSec: 2, inWorkMax: 3 } })
  const first = bench.takeHanded(1)
  expect(texts(first)).toEqual(['a'])
  bench.pass(500)
  first.push(...bench.takeHanded(1))
  expect(texts(first)).toEqual(['a', 'b'])
  bench.pass(500)
  expect(texts(bench.takeHanded(1))).toEqual(['c'])
  bench.pass(5000)
  expect(texts(bench.takeHanded(1))).toEqual([])
  bench.settle(1, first)
  expect(texts(bench.takeHanded(1))).toEqual(['d'])
})

test('no message is skipped if the last member leaves while the log is read for it', () => {
  const bench = new GroupBench()
  const values = Array.from({ length: 12 }, (_, i) => `${i} `.padEnd(90_000, '.'))
  for (const value of values) bench.publishFrom('jobs/a', [value])
  bench.join(1, 'g', { messages: 1000, bytes: 4 * 90_000 })
  expect(bench.takeHanded(1)).toHaveLength(4)
  bench.reads = []
  bench.credit(1, 0, 90_000)
  expect(bench.reads, 'the next messages are read ahead').toHaveLength(1)
  const done = bench.takeHanded(1)
  bench.sendSettle(1, done)
  bench.sendLeave(1)
  bench.connect(2, 'c2')
  bench.sendJoin(2, 'g', { bytes: 10_000_000 })
  bench.commitAll()
  const rest = bench.takeHanded(2).map(({ text }) => Number.parseInt(text, 10))
  expect(rest.sort((a, b) => a - b)).toEqual([0, 1, 2, 3, 5, 6, 7, 8, 9, 10, 11])
})

test('an atomic unit contains dead letters and the record that they replace their messages, and nothing else', () => {
  const bench = working(['a', 'b'])
  const [a, b] = bench.takeHanded(1)
  bench.sendSettle(1, [a!], 'dead')
  // The record of the first message is being written, so this message waits for the next record.
  bench.sendSettle(1, [b!], 'retry')
  bench.answerRead()
  const records = bench.controlRecords().flatMap((record) => (record.kind === 'groupProgress' ? [record] : []))
  expect(records.at(-1)).toMatchObject({ dead: [a!.offset, expect.any(Number)], retries: [] })
  expect(records.at(-2)).toMatchObject({ dead: [], retries: [b!.offset, 1, expect.any(Number)] })
  bench.commitAll()
  expect(texts(bench.stored('dead/g'))).toEqual(['a'])
})

test('a postponed message is delivered again after its delay, also after a crash, and the attempt does not count', () => {
  const bench = new GroupBench()
  bench.publishFrom('jobs/a', ['a'])
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], maxAttempts: 1 } })
  for (const id of [1, 2]) {
    const handed = bench.takeHanded(id)
    expect(handed).toMatchObject([{ text: 'a', attempt: 1 }])
    bench.settle(id, handed, 'returned', { delayMs: 60_000 })
    expect(bench.takeSettled(id)).toMatchObject([{ late: null }])
    bench.pass(30_000)
    expect(bench.takeHanded(id)).toEqual([])
    bench.crash()
    bench.join(id + 1, 'g', { settings: {} })
    bench.pass(29_000)
    expect(bench.takeHanded(id + 1)).toEqual([])
    bench.pass(1_200)
  }
  expect(bench.takeHanded(3)).toMatchObject([{ text: 'a', attempt: 1 }])
  expect(bench.stored('dead/g')).toEqual([])
  expect(bench.engine.listing.group('g')!.counts.failed).toBe(0)
})
