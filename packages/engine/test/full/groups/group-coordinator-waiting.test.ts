import { type Offset, PacketType } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { countOf } from '../../../src/collections/flat-ranges.js'
import { GROUP_MESSAGES_PER_TURN } from '../../../src/limits.js'
import { GroupBench, type Handed } from '../../support/group-bench.js'

const MESSAGES = process.env['GOMQ_LONG'] ? 1_000_000 : 12_000
const PER_BATCH = 1000
const DELAY_MS = 60_000

/** A group whose messages have all failed once, in any order, and are due at the same time. */
function allWaiting(settings: { orderBy?: 'key' } = {}): GroupBench {
  const bench = new GroupBench()
  // The clients send heartbeats, however much time passes.
  bench.silentMs = 0
  const random = new SeededRandom(7)
  bench.join(1, 'g', { settings: { filters: ['jobs/#'], ...settings }, messages: 2 * MESSAGES, bytes: 0xffff_ffff })
  for (let at = 0; at < MESSAGES; at += PER_BATCH) {
    const values = Array.from({ length: PER_BATCH }, (_, i) => `m${at + i}`)
    bench.publishFrom('jobs/a', values, settings.orderBy && { keys: values })
    const failed = bench
      .takeHanded(1)
      .map((message) => ({ message, at: random.next() }))
      .sort((a, b) => a.at - b.at)
    bench.settle(
      1,
      failed.map(({ message }) => message),
      'retry',
      { delayMs: DELAY_MS },
    )
  }
  return bench
}

/** Runs only the turns that the engine requests. @returns their number */
function takeTurns(bench: GroupBench): number {
  let turns = 0
  for (; bench.wakes > 0; turns++) bench.wake()
  return turns
}

function checkAll(handed: readonly Handed[]): void {
  expect(handed).toHaveLength(MESSAGES)
  expect(new Set(handed.map(({ text }) => text)).size).toBe(MESSAGES)
  expect(handed.every(({ attempt }) => attempt === 2)).toBe(true)
}

test.each([undefined, 'key' as const])(
  'a group takes up the messages that wait for a retry in slices, when it begins and when they are due (order: %s)',
  (orderBy) => {
    const bench = allWaiting(orderBy && { orderBy })
    bench.crash()
    bench.connect(2, 'c2')
    bench.sendJoin(2, 'g', { settings: {}, messages: 2 * MESSAGES, bytes: 0xffff_ffff })
    // With an order, a second pass finds the messages whose keys must be read.
    expect(takeTurns(bench)).toBe(Math.floor(((orderBy ? 2 : 1) * MESSAGES) / GROUP_MESSAGES_PER_TURN))
    bench.commitAll()
    expect(bench.takeHanded(2)).toEqual([])

    bench.nowMs += DELAY_MS
    bench.engine.handleTick(bench.nowMs)
    expect(takeTurns(bench)).toBe(Math.floor(MESSAGES / GROUP_MESSAGES_PER_TURN))
    bench.commitAll()
    checkAll(bench.takeHanded(2))
  },
)

test('dead messages that are delivered again while a group starts are delivered once, and are stored before the operator gets the answer', () => {
  const bench = allWaiting()
  bench.publishFrom('jobs/a', ['dead'])
  bench.settle(1, bench.takeHanded(1), 'dead')
  const { offset } = bench.stored('jobs/a').at(-1)!
  bench.crash()
  bench.connect(2, 'c2')
  bench.sendJoin(2, 'g', { settings: {}, messages: 2 * MESSAGES, bytes: 0xffff_ffff })
  let isNotified = false
  bench.engine.commands.groups.redrive('g', [offset], bench.nowMs, () => (isNotified = true))
  bench.commit(Number.POSITIVE_INFINITY)
  expect(isNotified).toBe(false)
  bench.commitAll()
  expect(isNotified).toBe(true)
  expect(bench.takeHanded(2)).toMatchObject([{ text: 'dead', attempt: 1 }])
  bench.pass(2 * DELAY_MS)
  expect(bench.takeHanded(2)).toHaveLength(MESSAGES)
})

test.each(['seek', 'remove'] as const)(
  'a group that lets go of many messages at once (%s) is done with them at that moment, and clears up in slices',
  (command) => {
    const bench = allWaiting()
    const waiting = () => bench.engine.listing.group('g')?.waiting ?? 0
    expect([bench.engine.pinnedOffsets().count, waiting()]).toEqual([MESSAGES, MESSAGES])
    bench.leave(1)
    if (command === 'seek') bench.engine.commands.groups.seek('g', bench.highWatermark as Offset, bench.nowMs)
    else bench.engine.commands.groups.remove('g', bench.nowMs)
    bench.commit(Number.POSITIVE_INFINITY)
    let slices = 1
    for (; bench.isStateWaiting; slices++) {
      expect(waiting()).toBe(0)
      // A broker that crashes here leaves nothing half done.
      if (slices === 2) {
        const restored = new GroupBench()
        for (const entry of bench.engine.snapshotEntries()) restored.engine.restoreEntry(entry)
        expect([...restored.engine.pinnedOffsets().offsets]).toEqual([])
      }
      bench.wakeState()
    }
    expect(slices).toBe(Math.ceil(MESSAGES / GROUP_MESSAGES_PER_TURN))
    expect([waiting(), bench.engine.pinnedOffsets().count]).toEqual([0, 0])
  },
)

test('a group skips the waiting messages of a deleted topic in steps', () => {
  const bench = allWaiting()
  const from = bench.controlRecords().length
  bench.command(({ policies }, nowMs) => policies.deleteTopic('jobs/a', nowMs))
  bench.clean()
  bench.nowMs += 2 * DELAY_MS
  bench.engine.handleTick(bench.nowMs)
  while (bench.reads.length > 0 || bench.wakes > 0) {
    bench.wake()
    bench.answerRead()
    bench.commit(Number.POSITIVE_INFINITY)
  }
  expect(bench.takeHanded(1)).toEqual([])
  const finished = bench
    .controlRecords()
    .slice(from)
    .flatMap((record) => (record.kind === 'groupProgress' ? countOf(record.done) : []))
  expect(finished.reduce((sum, count) => sum + count, 0)).toBe(MESSAGES)
  expect(Math.max(...finished)).toBeLessThanOrEqual(GROUP_MESSAGES_PER_TURN)
  expect(bench.engine.listing.group('g')).toMatchObject({ waiting: 0 })
})

/** The number of failed attempts in each record since `from`. */
const failuresNoted = (bench: GroupBench, from: number) =>
  bench
    .controlRecords()
    .slice(from)
    .flatMap((record) => (record.kind === 'groupProgress' ? record.retries.length / 3 : []))

/** A group with 10 messages, all of which connection 1 has. */
function tenHeld() {
  const bench = new GroupBench({ groupMessagesPerTurn: 3 })
  bench.join(1, 'g')
  bench.publishFrom('jobs/a', ['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h', 'i', 'j'])
  return { bench, handed: bench.takeHanded(1), from: bench.controlRecords().length }
}

test('the messages that a lost member had started are recorded in steps, and all are delivered again', () => {
  const { bench, handed, from } = tenHeld()
  bench.settle(1, [handed[9]!])
  bench.lose(1)
  expect(failuresNoted(bench, from)).toEqual([0, 3, 3, 3])
  bench.join(2, 'g')
  const again = bench.takeHanded(2)
  expect(again.map(({ text, attempt }) => text + attempt).sort()).toEqual('a2 b2 c2 d2 e2 f2 g2 h2 i2'.split(' '))
})

describe('a member with more leases than one record can name', () => {
  const TEXTS = [...'abcdefghijkl']

  /** Member 1 holds all messages, each with a lease. */
  function leased() {
    const bench = new GroupBench({ groupMessagesPerTurn: 3, groupReturnMs: 2000 })
    bench.silentMs = 0
    bench.join(1, 'g', { member: 1, messages: TEXTS.length })
    for (const text of TEXTS) {
      bench.publishFrom('jobs/a', [text])
      bench.pass(300)
    }
    return { bench, handed: bench.takeHanded(1) }
  }

  /** The group has just taken the lost member's messages back, and has handed the first one to another member. */
  function requeued() {
    const { bench, handed } = leased()
    bench.lose(1)
    bench.join(2, 'g', { member: 2, messages: 1 })
    const from = bench.controlRecords().length
    bench.nowMs += 8000
    bench.engine.handleTick(bench.nowMs)
    bench.commit(bench.log.length)
    while (bench.reads.length > 0) bench.answerRead()
    expect(bench.takeHanded(2)).toMatchObject([{ text: 'a', attempt: 2 }])
    return { bench, handed, from }
  }

  /** Expects that a new member soon gets these messages, and that none of them has failed. */
  function expectFree(bench: GroupBench, texts = TEXTS.slice(1)): void {
    // After a crash, the stored members return without their messages.
    if (bench.engine.stats['connections'] === 0)
      for (const member of [1, 2]) bench.join(20 + member, 'g', { settings: {}, member, messages: 0 })
    bench.join(9, 'g', { settings: {} })
    bench.pass(3000)
    const again = bench.takeHanded(9).map(({ text, attempt }) => text + attempt)
    expect(again.sort()).toEqual(texts.map((text) => `${text}1`))
  }

  test('has them ended in steps when it leaves', () => {
    const { bench } = leased()
    const from = bench.controlRecords().length
    bench.leave(1)
    bench.commitAll()
    expect(failuresNoted(bench, from)).toEqual([3, 3, 3, 3])
    bench.crash()
    expectFree(bench, TEXTS)
  })

  test('has them ended if it leaves while a change of the group is pending', () => {
    const { bench } = leased()
    bench.engine.commands.groups.put('g', { orderBy: 'key' }, undefined, bench.nowMs)
    bench.leave(1)
    bench.crash()
    expectFree(bench, TEXTS)
  })

  test('does not end the lease of the next member that gets a message', () => {
    const { bench } = leased()
    bench.join(2, 'g', { member: 2, messages: TEXTS.length })
    bench.sendLeave(1)
    while (bench.reads.length > 0) bench.answerRead()
    const handed = bench.takeHanded(2)
    expect(handed).toHaveLength(TEXTS.length)
    bench.sendSettle(2, handed.slice(0, -1))
    bench.nowMs += 300
    bench.engine.handleTick(bench.nowMs)
    bench.commitAll()
    bench.crash()
    expectFree(bench, [])
  })

  test('has them ended in steps when it is lost', () => {
    const { bench, from } = requeued()
    bench.commitAll()
    expect(failuresNoted(bench, from).filter(Boolean)).toEqual([3, 3, 3, 3])
    bench.pass(300)
    bench.crash()
    expectFree(bench)
  })

  test('has all of them ended before the broker stops', () => {
    const { bench } = requeued()
    bench.engine.shutdown(bench.nowMs)
    bench.commit(Number.POSITIVE_INFINITY)
    bench.crash()
    expectFree(bench)
  })

  test('has all of them ended before the group changes', () => {
    const { bench } = requeued()
    bench.command(({ groups }, nowMs) => groups.put('g', { orderBy: 'key' }, undefined, nowMs))
    expectFree(bench)
  })

  test('can claim its messages meanwhile', () => {
    const { bench, handed } = requeued()
    bench.sendConnect(3, null)
    bench.sendJoin(3, 'g', { member: 1, messages: 0, claims: handed.slice(-2) })
    bench.nowMs += 300
    bench.engine.handleTick(bench.nowMs)
    bench.commitAll()
    expect(bench.take(3).filter(({ type }) => type === PacketType.JOINED)).toMatchObject([{ lost: null }])
    bench.crash()
    expectFree(bench, TEXTS.slice(1, -2))
  })

  test('does not keep another member from getting a lease meanwhile', () => {
    const { bench } = requeued()
    bench.wake()
    bench.nowMs += 300
    bench.engine.handleTick(bench.nowMs)
    bench.commitAll()
    bench.crash()
    expectFree(bench)
  })
})

test('many failures are all recorded if the group is still taking up its messages after a change', () => {
  const bench = new GroupBench({ groupMessagesPerTurn: 3 })
  bench.join(1, 'g')
  bench.publishFrom('jobs/a', Array(60).fill('m'))
  const handed = bench.takeHanded(1)
  bench.settle(1, handed.slice(0, 48), 'retry', { delayMs: DELAY_MS })
  bench.take(1)
  bench.engine.commands.groups.put('g', { orderBy: 'key' }, undefined, bench.nowMs)
  bench.commit(Number.POSITIVE_INFINITY)
  bench.sendSettle(1, handed.slice(48), 'retry', { delayMs: DELAY_MS })
  for (let turn = 0; turn < 40; turn++) {
    bench.commit(Number.POSITIVE_INFINITY)
    bench.wake()
  }
  expect(bench.takeSettled(1)).toHaveLength(1)
})

test('a member that reports many messages as failed at once gets the answer when all of that has committed', () => {
  const { bench, handed, from } = tenHeld()
  const requestId = bench.sendSettle(1, handed, 'dead')
  for (let commits = 1; commits <= 4; commits++) {
    expect(bench.takeSettled(1)).toEqual([])
    bench.commit(Number.POSITIVE_INFINITY)
    bench.wake()
  }
  expect(failuresNoted(bench, from)).toEqual([3, 3, 3, 1])
  expect(bench.takeSettled(1), 'the dead letters are not stored yet').toEqual([])
  bench.commitAll()
  expect(bench.takeSettled(1)).toMatchObject([{ requestId, late: null }])
  expect(bench.stored('dead/g')).toHaveLength(10)
})

test('a member that waits for such an answer gets it if the group is moved to another position', () => {
  const { bench, handed } = tenHeld()
  const requestId = bench.sendSettle(1, handed, 'retry')
  bench.command(({ groups }, nowMs) => groups.seek('g', bench.highWatermark as Offset, nowMs))
  expect(bench.takeSettled(1)).toMatchObject([{ requestId, late: null }])
  bench.pass(DELAY_MS)
  expect(bench.takeHanded(1)).toEqual([])
})
