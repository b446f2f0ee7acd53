import { continuesUnit, encodeMsgpack, GomqError, NO_OFFSET, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import {
  PRODUCER_KEPT_MS,
  PRODUCER_WINDOW_BATCHES,
  PRODUCERS_CROWDED_SHARE,
  PRODUCERS_FORGOTTEN_AT_ONCE,
  PRODUCERS_LIMIT,
  QOS0_WAITING_BYTES_MAX,
  QOS0_WAITING_MAX,
} from '../../../src/limits.js'
import { KEY_PRODUCER_EPOCH, WILL_PRODUCER_EPOCH } from '../../../src/state/producers/producers.js'
import { batchOf } from '../../support/client-batch.js'
import { EngineBench } from '../../support/engine-bench.js'

/** Number of producers above which idle ones are forgotten early. */
const CROWDED = PRODUCERS_CROWDED_SHARE * PRODUCERS_LIMIT

function withPublisher(log?: readonly Uint8Array[]): EngineBench {
  const bench = new EngineBench(log === undefined ? {} : { log })
  bench.connect(1, 'p')
  bench.take(1)
  return bench
}

/** Request and offset of each PUBACK since the last call. */
function acks(bench: EngineBench): [requestId: number, baseOffset: number][] {
  return bench
    .take(1)
    .filter((packet) => packet.type === PacketType.PUBACK)
    .map(({ requestId, baseOffset }) => [requestId, baseOffset])
}

describe('a publish', () => {
  test('is acknowledged when it has committed, and not before, in the order of the log', () => {
    const bench = withPublisher()
    const base = bench.logEnd
    const first = bench.sendPublish(1, 'a', ['1', '2'])
    const second = bench.sendPublish(1, 'b', ['3'])
    const third = bench.sendPublish(1, 'a', ['4'])
    expect(acks(bench)).toEqual([])
    bench.commit(bench.log.length - 1)
    expect(acks(bench)).toEqual([
      [first, base],
      [second, base + 2],
    ])
    bench.commitAll()
    expect(acks(bench)).toEqual([[third, base + 3]])
  })

  test('with QoS 0 is delivered to connected subscribers, is not stored, and waits for those without credit', () => {
    const bench = withPublisher()
    bench.connect(2, 'listens')
    bench.sendSubscribe(2, 1, ['a'])
    bench.connect(3, 'has no credit')
    bench.subscribe(3, 1, ['a'], { messages: 0 })
    const batches = bench.log.length
    bench.sendPublish(1, 'a', ['now'], { qos: 0 })
    expect(bench.takeTexts(2)).toEqual(['now'])
    expect(bench.takeTexts(3)).toEqual([])
    bench.request(3, { type: PacketType.CREDIT, subscriptionId: 1, messages: 5, bytes: 500 })
    expect(bench.takeTexts(3)).toEqual(['now'])
    expect(bench.log.length).toBe(batches)
  })

  test.each([
    ['more of them than may wait', QOS0_WAITING_MAX + 10, 1],
    ['a batch that is too large to wait', 5, QOS0_WAITING_BYTES_MAX / 4],
  ])('of QoS 0 waits for earlier ones of QoS 1, and never overtakes another of QoS 0: %s', (_, count, valueBytes) => {
    const bench = withPublisher()
    bench.connect(2, 'listens')
    bench.subscribe(2, 1, ['a'])
    const sent: string[] = []
    const publish = (...texts: string[]) => {
      bench.sendPublish(1, 'a', texts, { qos: 0 })
      sent.push(...texts)
    }
    bench.sendPublish(1, 'b', ['stored'])
    publish('behind the first')
    bench.sendPublish(1, 'b', ['stored'])
    for (let i = 1; i < count; i++) publish(`${i}`)
    publish(...['w', 'x', 'y', 'z'].map((letter) => letter.repeat(valueBytes)))
    bench.sendPublish(1, 'b', ['stored'])
    publish('behind the last')
    const before = bench.takeTexts(2)
    expect(before).toEqual(sent.slice(0, -1))
    bench.commitAll()
    expect([...before, ...bench.takeTexts(2)]).toEqual(sent)
  })

  test('with QoS 0 and retain is stored, and not acknowledged', () => {
    const bench = withPublisher()
    bench.publish(1, 'a', ['kept'], { qos: 0, retain: true })
    expect(bench.take(1)).toEqual([])
    expect(bench.engine.stats['retainedMessages']).toBe(1)
  })

  test('to a topic that begins with $ is refused', () => {
    const bench = withPublisher()
    bench.sendPublish(1, '$sys/x', ['m'])
    expect(bench.takeRefusal(1)).toBe('NOT_AUTHORIZED')
  })

  test('with QoS 0 is dropped if its topic is refused or there is no space, and the connection stays open', () => {
    const bench = withPublisher()
    bench.sendPublish(1, '$sys/x', ['m', 'n'], { qos: 0 })
    bench.sendPublish(1, '$sys/x', ['m'], { qos: 0, retain: true })
    expect(bench.take(1)).toMatchObject([{ type: PacketType.ERROR, requestId: 0, code: 'NOT_AUTHORIZED' }])
    expect(bench.closed.size).toBe(0)
    expect(bench.engine.stats['droppedMessages']).toBe(3)
    bench.packet(1, { type: PacketType.PUBLISH, requestId: 5, batch: batchOf('$sys/x', ['m'], { qos: 0 }) })
    expect(bench.take(1), 'who asks is answered').toMatchObject([{ requestId: 5, code: 'NOT_AUTHORIZED' }])
  })

  test('is refused if it is not a valid batch, or if a message exceeds the limit', () => {
    const bench = withPublisher()
    bench.packet(1, { type: PacketType.PUBLISH, requestId: 5, batch: new Uint8Array(200) })
    expect(bench.take(1)).toMatchObject([{ type: PacketType.ERROR, requestId: 5, code: 'MALFORMED_BATCH' }])
    bench.sendPublish(1, 'a', ['x'.repeat(300_000)])
    expect(bench.takeRefusal(1)).toBe('MESSAGE_TOO_LARGE')
  })
})

describe('a batch that is sent again', () => {
  test('is not stored again, and is acknowledged with the offset of the original', () => {
    const bench = withPublisher()
    const base = bench.logEnd
    bench.publish(1, 'a', ['m'], { id: 7 })
    acks(bench)
    const batches = bench.log.length
    const again = bench.sendPublish(1, 'a', ['m'], { id: 7 })
    expect(acks(bench)).toEqual([[again, base]])
    expect(bench.log.length).toBe(batches)
  })

  test('while the original is being stored is acknowledged together with it', () => {
    const bench = withPublisher()
    const base = bench.logEnd
    const first = bench.sendPublish(1, 'a', ['m'], { id: 7 })
    const again = bench.sendPublish(1, 'a', ['m'], { id: 7 })
    expect(acks(bench)).toEqual([])
    bench.commitAll()
    expect(acks(bench)).toEqual([
      [first, base],
      [again, base],
    ])
  })

  test('on another connection after a crash is recognized', () => {
    const bench = withPublisher()
    const base = bench.logEnd
    bench.publish(1, 'a', ['m'], { id: 7 })
    bench.crash()
    bench.connect(1, 'p')
    bench.take(1)
    const again = bench.sendPublish(1, 'a', ['m'], { id: 7 })
    expect(acks(bench)).toEqual([[again, base]])
  })

  test('after the original was lost in a crash is stored', () => {
    const bench = withPublisher()
    bench.sendPublish(1, 'a', ['m'], { id: 7 })
    bench.crash()
    bench.connect(1, 'p')
    bench.take(1)
    bench.publish(1, 'a', ['m'], { id: 7 })
    expect(acks(bench)).toHaveLength(1)
    expect(bench.dataBatches()).toHaveLength(1)
  })

  test('that is older than the window is not acknowledged before the original has committed', () => {
    const bench = withPublisher()
    const count = PRODUCER_WINDOW_BATCHES + 10
    for (let i = 0; i < count; i++) {
      bench.sendPublish(1, 'a', ['m'], { id: 7, sequence: i })
      bench.sendPublish(1, 'a', ['of no producer'])
    }
    const again = bench.sendPublish(1, 'a', ['m'], { id: 7, sequence: 0 })
    expect(acks(bench)).toEqual([])
    bench.commitAll()
    expect(acks(bench).map(([requestId]) => requestId)).toContain(again)
    bench.publish(1, 'a', ['m'], { id: 7, sequence: count })
    acks(bench)
    const later = bench.sendPublish(1, 'a', ['m'], { id: 7, sequence: 0 })
    expect(acks(bench)).toEqual([[later, NO_OFFSET]])
    expect(bench.dataBatches()).toHaveLength(2 * count + 1)
  })
})

test('a snapshot during many unfinished batches of a producer does not lose the producer', () => {
  const bench = withPublisher()
  bench.publish(1, 'a', ['m'], { id: 7, sequence: 0 })
  for (let i = 1; i <= 2 * PRODUCER_WINDOW_BATCHES; i++) bench.sendPublish(1, 'a', ['m'], { id: 7, sequence: i })
  const snapshot = [...bench.engine.snapshotEntries()]
  const restored = withPublisher()
  for (const entry of snapshot) restored.engine.restoreEntry(entry)
  restored.publish(1, 'a', ['m'], { id: 7, sequence: 1 })
  expect(acks(restored)).toHaveLength(1)
})

describe('the number of remembered producers', () => {
  const START_MS = new EngineBench().nowMs
  /**
   * Snapshot entry of a producer that last published at `offset`. By default, that was just long enough ago that the
   * engine may forget the producer.
   */
  const entry = (id: number, offset: number, seenMs = START_MS - PRODUCER_KEPT_MS) =>
    encodeMsgpack([1, id, 0, 1, seenMs, offset, [2 ** 32 - 1, offset - 1, offset, 0, offset, offset + 1]])

  test(`is limited to ${CROWDED}, and the longest idle ones are removed by a record`, () => {
    const bench = new EngineBench()
    for (let id = 1; id <= CROWDED; id++) bench.engine.restoreEntry(entry(id, id - CROWDED - 1))
    bench.connect(1, 'p')
    bench.publish(1, 'a', ['m'], { id: 5, sequence: 1 })
    expect(bench.engine.stats['producers']).toBe(CROWDED)
    for (let i = 1; i <= 3; i++) bench.sendPublish(1, 'a', ['m'], { id: CROWDED + i })
    bench.commitAll()
    expect(bench.controlRecords().filter(({ kind }) => kind === 'forgetProducers')).toHaveLength(1)
    expect(bench.engine.stats['producers']).toBe(CROWDED + 3 - PRODUCERS_FORGOTTEN_AT_ONCE)
    bench.take(1)
    bench.sendPublish(1, 'a', ['m'], { id: 5, sequence: 2 })
    bench.publish(1, 'a', ['m'], { id: CROWDED, sequence: 1 })
    expect(acks(bench), 'those that published lately are known').toHaveLength(2)
    bench.sendPublish(1, 'a', ['m'], { id: 6, sequence: 1 })
    expect(bench.takeRefusal(1)).toBe('OUTCOME_UNKNOWN')
  })

  test('may exceed the limit for an hour, so that repeated batches are stored once, up to a higher limit, where new ones are refused', () => {
    const bench = new EngineBench()
    for (let id = 1; id < PRODUCERS_LIMIT; id++)
      bench.engine.restoreEntry(entry(id, id - PRODUCERS_LIMIT, START_MS - PRODUCER_KEPT_MS + 1))
    bench.connect(1, 'p')
    bench.publish(1, 'a', ['m'], { id: PRODUCERS_LIMIT })
    bench.sendPublish(1, 'a', ['m'], { id: 1 })
    expect(acks(bench), 'a new one, and a repetition').toHaveLength(2)
    bench.sendPublish(1, 'a', ['m'], { id: PRODUCERS_LIMIT + 1 })
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    expect(bench.controlRecords().filter(({ kind }) => kind === 'forgetProducers')).toEqual([])
    bench.sendPublish(1, 'a', ['m'], { id: 2, sequence: 1 })
    bench.publish(1, 'a', ['m'])
    expect(acks(bench), 'a known one, and one without an identity').toHaveLength(2)
  })

  test('can fall by the whole excess at once if all are idle, in records of limited size', () => {
    const bench = new EngineBench()
    for (let id = 1; id <= CROWDED; id++) bench.engine.restoreEntry(entry(id, id - CROWDED - 1))
    bench.pass(7 * 24 * 3_600_000 + 2 * 3_600_000)
    expect(bench.engine.stats['producers']).toBe(0)
    const sizes = bench
      .controlRecords()
      .flatMap((record) => ('producerIds' in record ? [record.producerIds.length] : []))
    expect(sizes).toEqual(Array(CROWDED / PRODUCERS_FORGOTTEN_AT_ONCE).fill(PRODUCERS_FORGOTTEN_AT_ONCE))
    expect(() => bench.crash()).not.toThrow()
  })

  test('also falls by all producers that were idle for 7 days', () => {
    const bench = withPublisher()
    bench.publish(1, 'a', ['m'], { id: 7 })
    bench.cut(1)
    bench.pass(7 * 24 * 3_600_000)
    expect(bench.engine.stats['producers']).toBe(1)
    bench.pass(2 * 3_600_000)
    expect(bench.engine.stats['producers']).toBe(0)
  })
})

describe('without space on the disk', () => {
  const diskFullError = new GomqError('DISK_FULL', 'no room')
  const full = () => {
    const bench = withPublisher()
    bench.publish(1, 'a', ['stored'], { id: 7 })
    bench.take(1)
    bench.engine.handleDiskSpace(diskFullError)
    return bench
  }

  test('a publish that must be stored is refused with DISK_FULL, and counted', () => {
    const bench = full()
    const end = bench.logEnd
    bench.sendPublish(1, 'a', ['m'])
    expect(bench.takeRefusal(1)).toBe('DISK_FULL')
    bench.sendPublish(1, 'a', ['m'], { qos: 0, retain: true })
    bench.sendPublish(1, 'a', ['m'], { id: 8 })
    expect([bench.logEnd, bench.engine.stats['refusedForDisk']]).toEqual([end, 3])
  })

  test('a batch that is already stored is acknowledged again', () => {
    const bench = full()
    bench.sendPublish(1, 'a', ['stored'], { id: 7 })
    expect(acks(bench)).toHaveLength(1)
  })

  test('a refused batch leaves no trace, and is stored once when there is space', () => {
    const bench = full()
    bench.sendPublish(1, 'a', ['m'], { id: 7, sequence: 1 })
    expect(bench.takeRefusal(1)).toBe('DISK_FULL')
    bench.sendPublish(1, 'a', ['n'], { id: 7, sequence: 2 })
    expect(bench.takeRefusal(1)).toBe('OUT_OF_SEQUENCE')
    bench.engine.handleDiskSpace(undefined)
    for (let i = 0; i < 2; i++) bench.sendPublish(1, 'a', ['m'], { id: 7, epoch: 1, sequence: 0 })
    bench.publish(1, 'a', ['n'], { id: 7, epoch: 1, sequence: 1 })
    expect(acks(bench)).toHaveLength(3)
    expect(bench.dataBatches()).toHaveLength(3)
  })

  test('a late batch from an old connection of the producer is not stored, because it was sent again and refused', () => {
    const bench = full()
    bench.connect(2, null)
    bench.sendPublish(2, 'a', ['m'], { id: 7, sequence: 1 })
    expect([bench.takeRefusal(2), bench.closed.has(1)]).toEqual(['DISK_FULL', true])
    bench.engine.handleDiskSpace(undefined)
    bench.sendPublish(1, 'a', ['m'], { id: 7, sequence: 1 })
    bench.publish(2, 'a', ['m'], { id: 7, epoch: 1, sequence: 0 })
    expect(bench.dataBatches()).toHaveLength(2)
  })

  test('such a late batch is not stored after the newer connection has ended either', () => {
    const bench = full()
    for (const connection of [2, 3]) bench.connect(connection, null)
    bench.sendPublish(3, 'a', ['m'], { id: 8 })
    expect(bench.takeRefusal(3)).toBe('DISK_FULL')
    bench.cut(3)
    bench.engine.handleDiskSpace(undefined)
    bench.sendPublish(2, 'a', ['m'], { id: 8 })
    expect(bench.closed.has(2)).toBe(true)
    bench.connect(4, null)
    bench.publish(4, 'a', ['m'], { id: 8, epoch: 1 })
    expect(bench.dataBatches()).toHaveLength(2)
  })

  test('messages of QoS 0, acknowledgements, subscriptions and wills still work', () => {
    const bench = full()
    bench.connect(2, 'c', { will: batchOf('w', ['gone']) })
    bench.subscribe(2, 1, ['#'])
    bench.sendPublish(1, 'a', ['now'], { qos: 0 })
    expect(bench.takeTexts(2)).toEqual(['now'])
    const before = bench.dataBatches().length
    bench.lose(2)
    expect(bench.dataBatches()).toHaveLength(before + 1)
  })
})

describe('a producer', () => {
  test('is only accepted on its newest connection, in whichever order the connections are read', () => {
    const bench = withPublisher()
    bench.connect(2, null)
    bench.sendPublish(2, 'a', ['m'], { id: 7 })
    bench.sendPublish(1, 'a', ['m'], { id: 7 })
    expect(bench.takeRefusal(1)).toBe('PRODUCER_FENCED')
    expect([bench.closed.has(1), bench.closed.has(2)]).toEqual([true, false])
    bench.commitAll()
    expect(bench.dataBatches()).toHaveLength(1)
  })

  test('does not belong to a shared connection, on which many clients publish', () => {
    const bench = withPublisher()
    bench.connect(2, null)
    bench.connect(3, null, {}, true)
    for (const connection of [2, 3, 1, 3]) bench.sendPublish(connection, 'a', ['m'], { id: 7 })
    bench.commitAll()
    expect([1, 2, 3].map((connection) => bench.closed.has(connection))).toEqual([true, false, false])
    expect(bench.dataBatches()).toHaveLength(1)
  })

  test.each([WILL_PRODUCER_EPOCH, KEY_PRODUCER_EPOCH])(
    "begins again as another one before epoch %i, which is for the broker's own use, and leaves no will under it",
    (epoch) => {
      const bench = new EngineBench()
      bench.connect(1, null)
      bench.sendPublish(1, 'a', ['m'], { id: 7, epoch })
      expect(bench.takeRefusal(1)).toBe('OUT_OF_SEQUENCE')
      expect([bench.closed.size, bench.dataBatches()]).toEqual([0, []])
      bench.connect(2, null, { will: batchOf('a', ['m'], { id: 7, epoch }) })
      expect(bench.takeRefusal(2)).toBe('OUT_OF_SEQUENCE')
    },
  )

  test("closes no other client's connection, nor one that has published as several producers", () => {
    const bench = withPublisher()
    bench.connect(2, null)
    bench.connect(3, null)
    for (const id of [7, 8]) bench.sendPublish(1, 'a', ['m'], { id })
    for (const connection of [2, 3]) bench.sendPublish(connection, 'a', ['m'], { id: 7 + 2 * connection })
    bench.sendPublish(2, 'a', ['m'])
    bench.publish(2, 'a', ['m'], { id: 7, sequence: 1 })
    expect([1, 2, 3].map((connection) => bench.closed.has(connection))).toEqual([false, false, false])
    expect(bench.dataBatches()).toHaveLength(6)
  })
})

describe('messages that are published together', () => {
  const unit = () => [batchOf('a', ['1', '2']), batchOf('b', ['3'])]

  test('are one atomic unit, and are delivered when all have committed', () => {
    const bench = withPublisher()
    bench.subscribe(1, 1, ['#'])
    const end = bench.logEnd
    const offsets = bench.engine.commands.publishing.publishTogether(unit(), bench.nowMs)
    expect(offsets).toEqual([end, end + 2])
    expect(bench.dataBatches().map(continuesUnit)).toEqual([true, false])
    expect(bench.takeTexts(1)).toEqual([])
    bench.commitAll()
    expect(bench.takeTexts(1)).toEqual(['1', '2', '3'])
  })

  test('are refused as a whole if one is refused, or if there is no space', () => {
    const bench = withPublisher()
    const before = bench.log.length
    const refusalOf = (batches: Uint8Array[]) => {
      try {
        return void bench.engine.commands.publishing.publishTogether(batches, bench.nowMs)
      } catch (error) {
        return (error as GomqError).code
      }
    }
    expect(refusalOf([...unit(), batchOf('$x', ['4'])])).toBe('NOT_AUTHORIZED')
    bench.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
    expect(refusalOf(unit())).toBe('DISK_FULL')
    expect(bench.log).toHaveLength(before)
  })
})

test('a will with an old sequence number counts as published', () => {
  const bench = new EngineBench()
  bench.connect(1, 'c', { will: batchOf('a', ['m'], { id: 7, sequence: 5 }) })
  expect(bench.takeConnack(1)).toBeDefined()
  expect(() => bench.cut(1)).not.toThrow(GomqError)
  expect(bench.dataBatches()).toEqual([])
})

describe('a list of batches', () => {
  const listOf = (first: number, topics: readonly string[]) => ({
    type: PacketType.PUBLIST,
    publishes: topics.map((topic, i) => ({
      requestId: 1000 + first + i,
      batch: batchOf(topic, ['m'], { id: 7, sequence: first + i }),
    })),
  })

  test.for(['log', 'snapshot'])('takes one place in the window, also after a start from the %s', (source) => {
    const bench = withPublisher()
    const sendWindow = () => {
      for (let place = 0; place < PRODUCER_WINDOW_BATCHES; place++) {
        bench.request(1, listOf(3 * place, ['a', 'b', 'c']))
        bench.publishFrom('other', ['between'])
      }
      return acks(bench)
    }
    const answers = sendWindow()
    expect(answers).toHaveLength(3 * PRODUCER_WINDOW_BATCHES)
    if (source === 'snapshot') bench.snapshot()
    bench.crash()
    bench.connect(1, 'p')
    expect(sendWindow()).toEqual(answers)
  })

  test('is stored up to a refused batch, and each batch gets its own answer', () => {
    const bench = withPublisher()
    bench.request(1, listOf(0, ['a', '$forbidden', 'c']))
    bench.commitAll()
    expect(bench.take(1)).toMatchObject([
      { requestId: 1001, code: 'NOT_AUTHORIZED' },
      { requestId: 1002, code: 'OUT_OF_SEQUENCE' },
      { requestId: 1000, type: PacketType.PUBACK },
    ])
  })

  test('ends at a batch that closes the connection', () => {
    const bench = withPublisher()
    const { type, publishes } = listOf(0, ['a'])
    bench.request(1, { type, publishes: [{ requestId: 0, batch: batchOf('$forbidden', ['m']) }, ...publishes] })
    expect(bench.dataBatches()).toEqual([])
  })
})
