import {
  Attribute,
  appendTimeMsOf,
  attributesOf,
  baseOffsetOf,
  GomqError,
  isExpired,
  type Packet,
  PacketType,
  topicOf,
} from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { allowAll } from '../../src/access/authorizer.js'
import { DELAYED_REMOVED_MAX } from '../../src/limits.js'
import { storedRecord } from '../../src/records/stored-record.js'
import { elementsOf } from '../../src/state/state-rows.js'
import { type BatchShape, batchOf } from '../support/client-batch.js'
import { EngineBench, restoredFrom } from '../support/engine-bench.js'

const DAY_MS = 86_400_000
const FOREVER = Number.MAX_SAFE_INTEGER

/** A bench with a publisher, connection 1, and a subscriber to everything, connection 2. */
function started(init: ConstructorParameters<typeof EngineBench>[0] = {}): EngineBench {
  const bench = new EngineBench(init)
  // A realistic clock, so that absolute times cannot be mistaken for delays.
  bench.nowMs = Date.UTC(2027, 0, 1)
  // Connections outlive long delays.
  bench.silentMs = 0
  connect(bench)
  return bench
}

function connect(bench: EngineBench): void {
  bench.connect(1, 'publisher')
  bench.connect(2, null)
  bench.subscribe(2, 1, ['#'])
  bench.take(1)
  bench.take(2)
}

/** Publishes one message. @returns its offset */
function delay(bench: EngineBench, text: string, delay: number, shape: BatchShape & { topic?: string } = {}): number {
  const { topic = 'jobs' } = shape
  bench.publish(1, topic, [text], { ...shape, delay })
  const answer = bench.take(1).find((packet) => packet.type === PacketType.PUBACK)
  return answer?.baseOffset ?? -1
}

/** Cancels messages, or publishes them at once. @returns how many waited, or the code of the refusal */
function settle(bench: EngineBench, offsets: number[], isCancelled = true, topic = 'jobs'): number | string {
  const requestId = bench.requestId()
  bench.packet(1, { type: PacketType.RETRYREQ, requestId, group: `$delayed/${topic}`, isCancelled, offsets })
  bench.commitAll()
  const isAnswer = (packet: Packet) => 'requestId' in packet && packet.requestId === requestId
  const answer = bench.take(1).find(isAnswer)
  if (answer?.type === PacketType.RETRYRESP) return answer.count
  return answer?.type === PacketType.ERROR ? answer.code : 'no answer'
}

function list(bench: EngineBench, topic = 'jobs', countMax = 1000): [offset: number, atMs: number][] {
  const request = {
    requestId: bench.requestId(),
    group: `$delayed/${topic}`,
    state: 'waiting',
    from: 0,
    countMax,
  } as const
  bench.packet(1, { type: PacketType.LISTREQ, ...request })
  bench.commitAll()
  const answer = bench.take(1).find((packet) => packet.type === PacketType.LISTRESP)
  return answer!.messages.map(({ offset, atMs }) => [offset, atMs])
}

describe('a delayed message', () => {
  test('is published when its delay has passed, and not a millisecond earlier', () => {
    const bench = started()
    delay(bench, 'late', 60 * DAY_MS)
    delay(bench, 'soon', 1000)
    bench.pass(999)
    expect(bench.takeTexts(2)).toEqual([])
    bench.pass(1)
    expect(bench.takeTexts(2)).toEqual(['soon'])
    bench.pass(60 * DAY_MS - 1001)
    expect(bench.takeTexts(2)).toEqual([])
    bench.pass(1)
    expect(bench.takeTexts(2)).toEqual(['late'])
    expect(bench.engine.stats['delayedMessages']).toBe(0)
  })

  test('is published at the time that it names, or at once if that has passed', () => {
    const bench = started()
    delay(bench, 'noon', bench.nowMs + 500)
    delay(bench, 'yesterday', bench.nowMs - DAY_MS)
    bench.pass(1)
    expect(bench.takeTexts(2)).toEqual(['yesterday'])
    bench.pass(499)
    expect(bench.takeTexts(2)).toEqual(['noon'])
  })

  test("has a delay by the clock of the broker, whatever the client's clock shows", () => {
    const bench = started()
    delay(bench, 'x', 1000, { packedMs: bench.nowMs - 3_600_000 })
    bench.pass(999)
    expect(bench.takeTexts(2)).toEqual([])
    bench.pass(1)
    expect(bench.takeTexts(2)).toEqual(['x'])
  })

  test('keeps its value, key, headers and QoS, and is retained from its due time on', () => {
    const bench = started()
    delay(bench, 'v', 10, { keys: ['k'], headers: { a: 'b' }, retain: true, qos: 2 })
    expect(bench.engine.listing.retainedOffsetOf('jobs')).toBeUndefined()
    bench.pass(10)
    const offset = bench.engine.listing.retainedOffsetOf('jobs')!
    const stored = bench.dataBatches().at(-1)!
    const plain = batchOf('jobs', ['v'], { keys: ['k'], headers: { a: 'b' }, retain: true, qos: 2 })
    expect(offset).toBeGreaterThan(0)
    expect([attributesOf(stored) & ~Attribute.ATOMIC_CONTINUES, topicOf(stored)]).toEqual([attributesOf(plain), 'jobs'])
    const origin = baseOffsetOf(bench.dataBatches().at(-2)!)
    expect(storedRecord(stored, 0)).toEqual({ ...storedRecord(plain, 0), origin })
  })

  test('with QoS 0 is stored, too', () => {
    const bench = started()
    delay(bench, 'x', 1000, { qos: 0 })
    bench.crash()
    connect(bench)
    bench.pass(1000)
    expect(bench.takeTexts(2)).toEqual(['x'])
  })

  test('has a time to live from its delivery on, however late that is', () => {
    const bench = started()
    delay(bench, 'in the past', bench.nowMs - DAY_MS, { ttlMs: 500 })
    bench.pass(1)
    expect(bench.takeTexts(2)).toEqual(['in the past'])
    delay(bench, 'in an outage', 1000, { ttlMs: 500 })
    bench.nowMs += DAY_MS
    expect(isExpired(bench.dataBatches().at(-1)!, bench.nowMs)).toBe(false)
    bench.crash()
    connect(bench)
    bench.pass(1)
    expect(bench.takeTexts(2)).toEqual(['in an outage'])
    const released = bench.dataBatches().at(-1)!
    expect([499, 500].map((ms) => isExpired(released, appendTimeMsOf(released) + ms))).toEqual([false, true])
  })

  test('that was compressed is published, too', () => {
    const bench = started()
    bench.connect(3, null, { features: ['deflate'] })
    const batch = batchOf('jobs', ['a', 'b'], { delay: 10, isCompressed: true })
    bench.packet(3, { type: PacketType.PUBLISH, requestId: 77, batch })
    bench.commitAll()
    bench.pass(10)
    expect(bench.takeTexts(2)).toEqual(['a', 'b'])
  })

  test('does not delay messages that are due earlier, and comes after those published before it for the same time', () => {
    const bench = started()
    const random = new SeededRandom(1)
    const expected: [dueMs: number, text: string][] = []
    for (let i = 0; i < 600; i++) {
      const dueMs = bench.nowMs + random.below(50) * 10
      delay(bench, `${i}`, dueMs, { topic: `jobs/${i % 3}` })
      expected.push([dueMs, `${i}`])
    }
    expected.sort(([a], [b]) => a - b)
    bench.pass(500)
    expect(bench.takeTexts(2)).toEqual(expected.map(([, text]) => text))
  })

  test('waits in a topic to which clients cannot subscribe, and a wildcard does not match that topic', () => {
    const bench = started()
    delay(bench, 'x', 1000)
    bench.sendSubscribe(2, 2, ['$delayed/#'])
    expect(bench.takeRefusal(2)).toBe('INVALID_FILTER')
    expect(() => bench.putPolicy('$delayed/#')).toThrow(/wait until they are due/)
  })

  test('needs the permissions to its own topic', () => {
    const mayPublish = (_: unknown, topic: string) =>
      topic === 'secret' ? new GomqError('NOT_AUTHORIZED', 'no') : undefined
    const bench = started({ authorizer: { ...allowAll, mayPublish } })
    bench.sendPublish(1, 'secret', ['x'], { delay: 1000 })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    const offset = delay(bench, 'x', 1000)
    expect(settle(bench, [offset], true, 'secret')).toBe('NOT_AUTHORIZED')
    // An offset with the wrong topic has no effect.
    expect(settle(bench, [offset], true, 'other')).toBe(0)
    bench.sendPublish(1, '$SYS/x', ['x'], { delay: 1000 })
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
    bench.pass(1000)
    expect(bench.takeTexts(2)).toEqual(['x'])
  })

  test('is refused if it is due in more than ten years', () => {
    const bench = started()
    bench.sendPublish(1, 'jobs', ['x'], { delay: 11 * 365 * DAY_MS })
    expect(bench.takeRefusal(1)).toBe('INVALID_ARGUMENT')
  })

  test('that is sent again after its answer was lost is stored once, even after its due time', () => {
    const bench = started()
    const shape = { id: 7, sequence: 0 }
    const first = delay(bench, 'x', 1000, shape)
    bench.pass(5000)
    expect(delay(bench, 'x', 1000, shape)).toBe(first)
    bench.pass(5000)
    expect(bench.takeTexts(2)).toEqual(['x'])
  })
})

describe('delayed messages survive', () => {
  test('a crash before their due time, also if no broker ran then: all are published after the start, also to groups and durable subscriptions', () => {
    const bench = started()
    bench.connect(3, 'durable')
    bench.subscribe(3, 1, ['jobs'], { name: 'all' })
    bench.lose(3)
    for (const text of ['a', 'b', 'c']) delay(bench, text, 1000)
    bench.nowMs += 60_000
    bench.crash()
    bench.pass(1)
    bench.connect(3, 'durable')
    bench.subscribe(3, 1, ['jobs'], { name: 'all' })
    expect(bench.takeTexts(3)).toEqual(['a', 'b', 'c'])
  })

  test('a crash at any moment while they are published: each is published once', () => {
    const crashedAfter = new Set<number>()
    for (let steps = 0; steps < 12; steps++) {
      const bench = started()
      for (let i = 0; i < 5; i++) delay(bench, `${i}`, 1000 + i, { topic: `jobs/${i % 2}` })
      const before = bench.highWatermark
      bench.nowMs += 1002
      bench.engine.handleTick(bench.nowMs)
      for (let step = 0; step < steps; step++) {
        if (bench.reads.length > 0) bench.answerRead()
        else commitNextUnit(bench)
      }
      crashedAfter.add(bench.highWatermark - before)
      bench.crash()
      bench.pass(10)
      bench.connect(3, null)
      bench.subscribe(3, 1, ['jobs/#'], { from: { kind: 'earliest' } })
      expect(bench.takeTexts(3).sort(), `${steps} steps`).toEqual(['0', '1', '2', '3', '4'])
    }
    // The broker has crashed both before and after the release had committed.
    expect(crashedAfter.size).toBeGreaterThan(1)
  })

  test('retention and the cleaner, which removes them after they were published', () => {
    const bench = started()
    bench.putPolicy('#', { maxCount: 1 })
    bench.putPolicy('jobs', { maxCount: 1, isCompacted: true })
    delay(bench, 'x', 1000, { keys: ['k'] })
    delay(bench, 'y', 2000, { keys: ['k'] })
    bench.publishFrom('jobs', ['now'])
    bench.raise(['#', bench.logEnd], ['jobs', bench.logEnd])
    bench.clean()
    bench.crash()
    connect(bench)
    bench.pass(2000)
    expect(bench.takeTexts(2)).toEqual(['x', 'y'])
    expect([...bench.engine.pinnedOffsets().offsets]).toEqual([])
  })

  test('do not include those of a deleted topic', () => {
    const bench = started()
    delay(bench, 'x', 1000)
    delay(bench, 'other', 1000, { topic: 'other' })
    bench.command(({ policies }, nowMs) => policies.deleteTopic('jobs', nowMs))
    delay(bench, 'new', 1000)
    // The message is removed at once, not only when it would have been due.
    expect(bench.engine.stats['delayedMessages']).toBe(2)
    bench.pass(1000)
    expect(bench.takeTexts(2)).toEqual(['other', 'new'])
  })

  test('of a deleted topic are removed in portions, also from the middle of a batch', () => {
    const bench = started()
    bench.publish(1, 'jobs', Array(2 * DELAYED_REMOVED_MAX + 1).fill('x'), { delay: 1000 })
    const before = bench.controlRecords().length
    bench.command(({ policies }, nowMs) => policies.deleteTopic('jobs', nowMs))
    const removed = bench
      .controlRecords()
      .slice(before)
      .flatMap((record) => (record.kind === 'delays' ? [record.due[1]! - record.due[0]!] : []))
    expect(removed).toEqual([DELAYED_REMOVED_MAX, DELAYED_REMOVED_MAX, 1])
    expect(bench.engine.stats['delayedMessages']).toBe(0)
  })

  test('do not include those of a deleted topic, at whichever step the broker crashes', () => {
    const left = new Set<number>()
    for (let steps = 2; steps < 10; steps++) {
      const bench = started()
      bench.publish(1, 'jobs', Array(2 * DELAYED_REMOVED_MAX + 1).fill('x'), { delay: 1000 })
      bench.engine.commands.policies.deleteTopic('jobs', bench.nowMs)
      bench.sendPublish(1, 'jobs', ['new'], { delay: 2000 })
      for (let step = 0; step < steps; step++) {
        if (step > 1 && bench.reads.length > 0) bench.answerRead()
        else if (step === 0) commitNextUnit(bench)
        else bench.commit(bench.log.length)
      }
      left.add(bench.state.delays.count)
      expect(restoredFrom(bench.engine.snapshotEntries()).delays.deleted).toEqual(bench.state.delays.deleted)
      bench.crash()
      // The new leader removes the rest long before it is due, and then forgets the deletion.
      expect([bench.state.delays.count, bench.state.delays.deleted.size]).toEqual([1, 0])
      connect(bench)
      bench.pass(2000)
      expect(bench.takeTexts(2), `${steps} steps`).toEqual(['new'])
    }
    expect(left.size).toBe(4)
  })

  test('of a deleted topic never come if the log cannot be read for their removal', () => {
    const bench = started()
    const offset = delay(bench, 'x', 1000)
    bench.engine.commands.policies.deleteTopic('jobs', bench.nowMs)
    bench.commit(bench.log.length)
    const error = new GomqError('STORAGE_FAILED', 'no')
    bench.engine.handleRead(bench.reads.shift()!.token, { error }, bench.nowMs)
    expect([...bench.engine.snapshotEntries()].map(elementsOf)).toContainEqual([38, 1, 'jobs', 0, 4, offset + 2])
    expect(settle(bench, [offset], false)).toBe(0)
    bench.pass(1000)
    expect(bench.takeTexts(2)).toEqual([])
  })

  test('do not include those that are being stored while their topic is deleted', () => {
    const bench = started()
    delay(bench, 'x', 1000)
    bench.nowMs += 1000
    bench.engine.commands.policies.deleteTopic('jobs', bench.nowMs)
    bench.engine.handleTick(bench.nowMs)
    bench.answerRead()
    bench.commitAll()
    bench.pass(1000)
    expect(bench.takeTexts(2)).toEqual([])
  })

  test('a nearly full disk: as many are published as the spare bytes allow', () => {
    const bench = started()
    for (let i = 0; i < 10; i++) delay(bench, 'x'.repeat(10_000), 1000)
    for (const count of [3, 3, 3, 1]) {
      bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'nearly full'), 25_000)
      bench.pass(5000)
      expect(bench.takeTexts(2)).toHaveLength(count)
    }
  })

  test('a full disk: they are published when there is space', () => {
    const bench = started()
    delay(bench, 'x', 1000)
    bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
    bench.pass(5000)
    expect(bench.takeTexts(2)).toEqual([])
    bench.engine.handleDiskSpace(undefined)
    bench.pass(1000)
    expect(bench.takeTexts(2)).toEqual(['x'])
  })
})

describe('a program', () => {
  test('can list waiting messages, cancel one and publish another at once', () => {
    const bench = started()
    const offsets = ['a', 'b', 'c'].map((text) => delay(bench, text, DAY_MS))
    delay(bench, 'x', DAY_MS, { topic: 'other' })
    expect(list(bench)).toEqual(offsets.map((offset) => [offset, bench.nowMs + DAY_MS]))
    expect(list(bench, 'jobs', 2)).toHaveLength(2)
    expect(settle(bench, [offsets[0]!, FOREVER])).toBe(1)
    expect(settle(bench, [offsets[1]!], false)).toBe(1)
    bench.pass(1)
    expect(bench.takeTexts(2)).toEqual(['b'])
    expect(list(bench).map(([offset]) => offset)).toEqual([offsets[2]])
    expect(settle(bench, offsets.slice(0, 2))).toBe(0)
  })

  test('that cancels a message while it is being published learns which of the two has happened', () => {
    for (const isFirst of [true, false]) {
      const bench = started()
      const offset = delay(bench, 'x', 1000)
      bench.nowMs += 999
      const requestId = bench.requestId()
      const cancel = () =>
        bench.packet(1, {
          type: PacketType.RETRYREQ,
          requestId,
          group: '$delayed/jobs',
          isCancelled: true,
          offsets: [offset],
        })
      if (isFirst) cancel()
      bench.nowMs += 1
      bench.engine.handleTick(bench.nowMs)
      bench.answerRead()
      if (!isFirst) cancel()
      bench.pass(10)
      const answer = bench.take(1).find((packet) => packet.type === PacketType.RETRYRESP)
      expect([answer?.count, bench.takeTexts(2)]).toEqual(isFirst ? [1, []] : [0, ['x']])
    }
  })
})

/** Commits the oldest uncommitted atomic unit, and nothing after it. */
function commitNextUnit(bench: EngineBench): void {
  const { highWatermark } = bench
  for (let count = 1; count <= bench.log.length && bench.highWatermark === highWatermark; count++) bench.commit(count)
}

describe('a message that is due and not published yet', () => {
  test.each(['its time has passed', 'it was to be delivered now'])('cannot be cancelled if %s', (why) => {
    const bench = started()
    const offset = delay(bench, 'x', DAY_MS)
    if (why === 'its time has passed') bench.nowMs += DAY_MS
    else expect(settle(bench, [offset], false)).toBe(1)
    expect(bench.takeTexts(2)).toEqual([])
    expect([settle(bench, [offset]), settle(bench, [offset], false)]).toEqual([0, 0])
    bench.pass(1000)
    expect(bench.takeTexts(2)).toEqual(['x'])
  })

  test('can be cancelled while the disk is full', () => {
    const bench = started()
    const offset = delay(bench, 'x', 1000)
    bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
    bench.pass(5000)
    expect(settle(bench, [offset])).toBe(1)
    bench.engine.handleDiskSpace(undefined)
    bench.pass(5000)
    expect(bench.takeTexts(2)).toEqual([])
  })
})
