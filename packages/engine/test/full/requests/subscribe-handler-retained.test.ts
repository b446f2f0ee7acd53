import { Attribute, attributesOf, encodeMsgpack, PacketType } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { RETAINED_PER_DURABLE_MAX, RETAINED_SEARCH_STEPS, SPARSE_READ_BYTES_MAX } from '../../../src/limits.js'
import { isClearing } from '../../../src/state/committed-state.js'
import { batchOf } from '../../support/client-batch.js'
import { connected, EngineBench } from '../../support/engine-bench.js'

const RETAIN = { retain: true } as const

/** A bench with retained messages and a connected client 1. */
function withRetained(...messages: [topic: string, text: string][]): EngineBench {
  const bench = connected()
  for (const [topic, text] of messages) bench.publishFrom(topic, [text], RETAIN)
  return bench
}

/** The messages that a new subscription receives until no more arrive. */
function subscribed(
  bench: EngineBench,
  filters: string[],
  options: Parameters<EngineBench['subscribe']>[3] = {},
): string[] {
  bench.subscribe(1, 1, filters, { retained: true, ...options })
  return bench.takeTexts(1)
}

describe('[MQTT-3.3.1-6] a new subscription gets the retained messages of its topics:', () => {
  test('the retained message of a topic is the last one with the retain flag', () => {
    expect(subscribed(withRetained(['a', 'old'], ['a', 'new']), ['a'])).toEqual(['new'])
  })

  test('a message without the retain flag is not retained', () => {
    const bench = withRetained(['a', 'kept'])
    bench.publishFrom('a', ['passed'])
    expect(subscribed(bench, ['a'])).toEqual(['kept'])
  })

  test('a topic that was cleared by an empty message has no retained message [MQTT-3.3.1-10]', () => {
    expect(subscribed(withRetained(['a', 'kept'], ['a', ''], ['b', 'other']), ['#'])).toEqual(['other'])
  })

  test('a filter with a wildcard gets the messages of all matching topics, oldest first, and each once even if several filters match', () => {
    const bench = withRetained(['a/x', '1'], ['b', '2'], ['a/y', '3'], ['a', '4'], ['c', '5'], ['a/x', '6'])
    expect(subscribed(bench, ['a/#', '+/x', 'b'])).toEqual(['2', '3', '4', '6'])
  })

  test('retained messages are delivered before any live message', () => {
    const bench = withRetained(['a', 'kept'])
    bench.sendSubscribe(1, 1, ['#'], { retained: true })
    bench.sendPublish(900, 'a', ['live'])
    bench.commit(bench.log.length)
    expect(bench.takeTexts(1)).toEqual([])
    bench.commitAll()
    expect(bench.takeTexts(1)).toEqual(['kept', 'live'])
  })

  test('retained messages are delivered after a crash, too, and from a snapshot', () => {
    const bench = withRetained(['a', 'kept'], ['b', 'gone'], ['b', ''])
    bench.crash()
    bench.connect(1, 'c')
    expect(subscribed(bench, ['#'])).toEqual(['kept'])
  })

  test('a subscription that does not ask for retained messages gets none', () => {
    expect(subscribed(withRetained(['a', 'kept']), ['a'], { retained: false })).toEqual([])
  })

  test('a retained message that has not committed yet counts as live', () => {
    const bench = withRetained(['a', 'kept'])
    bench.sendPublish(900, 'a', ['newer'], RETAIN)
    bench.subscribe(1, 1, ['a'], { retained: true })
    expect(bench.takeTexts(1)).toEqual(['newer'])
  })

  test('retained messages are delivered only within the credit of the subscription', () => {
    const bench = withRetained(['a', '1'], ['b', '2'], ['c', '3'])
    expect(subscribed(bench, ['#'], { messages: 2 })).toEqual(['1', '2'])
    bench.request(1, { type: PacketType.CREDIT, subscriptionId: 1, messages: 10, bytes: 1000 })
    bench.publishFrom('d', ['4'])
    expect(bench.takeTexts(1)).toEqual(['3', '4'])
  })
})

describe('a durable subscription', () => {
  test('gets retained messages when it is new, and none when it is resumed', () => {
    const bench = withRetained(['a', 'kept'])
    bench.subscribe(1, 1, ['a'], { name: 's', retained: true })
    const [message] = bench.takeDelivered(1)
    expect(message?.text).toBe('kept')
    bench.request(1, {
      type: PacketType.ACK,
      requestId: 1,
      subscriptionId: 1,
      ranges: [message!.offset, message!.offset + 1],
    })
    bench.connect(1, 'c')
    bench.publishFrom('a', ['kept later'], RETAIN)
    bench.take(1)
    bench.cut(1)
    bench.connect(2, 'c')
    bench.subscribe(2, 1, ['a'], { name: 's', retained: true })
    expect(bench.takeTexts(2)).toEqual(['kept later'])
  })

  test('gets them again if it was disconnected before it has acknowledged them, also after a crash', () => {
    const bench = withRetained(['a', '1'], ['b', '2'])
    expect(subscribed(bench, ['#'], { name: 's' })).toEqual(['1', '2'])
    bench.lose(1)
    bench.connect(1, 'c')
    expect(subscribed(bench, ['#'], { name: 's' })).toEqual(['1', '2'])
    bench.crash()
    bench.connect(1, 'c')
    expect(subscribed(bench, ['#'], { name: 's' })).toEqual(['1', '2'])
  })

  test('gets no retained messages if it changes its filter', () => {
    const bench = withRetained(['a', '1'], ['b', '2'])
    subscribed(bench, ['x'], { name: 's' })
    bench.lose(1)
    bench.connect(1, 'c')
    expect(subscribed(bench, ['a', 'b'], { name: 's' })).toEqual([])
  })
})

describe('a retained message that is replaced between SUBSCRIBE and its delivery', () => {
  test('is not delivered, because its replacement is live', () => {
    const bench = withRetained(['a', 'old'], ['b', 'stays'])
    bench.sendSubscribe(1, 1, ['#'], { name: 's', retained: true })
    bench.publish(900, 'a', ['new'], RETAIN)
    const delivered = bench.takeDelivered(1)
    expect(delivered.map(({ text }) => text)).toEqual(['stays', 'new'])
    // The cursor does not keep the replaced message as unacknowledged.
    const ranges = delivered.flatMap(({ offset }) => [offset, offset + 1])
    bench.request(1, { type: PacketType.ACK, requestId: 1, subscriptionId: 1, ranges })
    expect(bench.controlRecords().at(-1)).toMatchObject({ kind: 'cursor', unacked: [] })
  })

  test('is not delivered if it is cleared', () => {
    const bench = withRetained(['a', 'old'], ['b', 'stays'])
    bench.sendSubscribe(1, 1, ['#'], { retained: true })
    bench.publish(900, 'a', [''], RETAIN)
    expect(bench.takeTexts(1)).toEqual(['stays', ''])
  })
})

describe('a subscription reads little of a long log:', () => {
  /** Measures what a new subscription reads to get three retained messages from a log of 2000 batches of 1 KB. */
  function costOf(prepare: (bench: EngineBench) => void): { reads: number; bytes: number; texts: string[] } {
    const bench = connected()
    for (let i = 0; i < 2000; i++) {
      if (i % 700 === 300) bench.publishFrom(`kept/${i}`, [`kept ${i}`], RETAIN)
      else bench.publishFrom('noise', ['x'.repeat(1000)])
    }
    prepare(bench)
    let reads = 0
    let bytes = 0
    while (bench.reads.length > 0 || bench.highWatermark < bench.logEnd) {
      bench.commit(bench.log.length)
      for (const { read } of bench.reads) {
        reads++
        bytes += read.bytesMax
      }
      bench.answerRead()
    }
    return { reads, bytes, texts: bench.takeTexts(1) }
  }

  test('three retained messages in a long log need a small read each', () => {
    const { reads, bytes, texts } = costOf((bench) => bench.sendSubscribe(1, 1, ['#'], { retained: true }))
    expect(texts).toEqual(['kept 300', 'kept 1000', 'kept 1700'])
    expect(reads).toBeLessThanOrEqual(3)
    expect(bytes).toBeLessThanOrEqual(3 * SPARSE_READ_BYTES_MAX)
  })

  test('an old message that a durable subscriber has not acknowledged needs one small read', () => {
    const bench = connected()
    bench.sendSubscribe(1, 1, ['#'], { name: 's' })
    for (let i = 0; i < 500; i++) bench.publishFrom('a', [`${i}`.padEnd(1000)])
    const delivered = bench.takeDelivered(1)
    const ranges = [delivered[0]!.offset, delivered[3]!.offset, delivered[4]!.offset, delivered.at(-1)!.offset + 1]
    bench.request(1, { type: PacketType.ACK, requestId: 1, subscriptionId: 1, ranges })
    bench.lose(1)
    bench.connect(2, 'c')
    bench.sendSubscribe(2, 1, ['#'], { name: 's' })
    const requested = bench.reads.map(({ read }) => [read.from, read.bytesMax])
    expect(requested).toEqual([[delivered[3]!.offset, SPARSE_READ_BYTES_MAX]])
    bench.commitAll()
    expect(bench.takeTexts(2).map((text) => text.trim())).toEqual(['3'])
  })
})

describe('a search with a wildcard over many retained messages', () => {
  const TOPICS = 3 * RETAINED_SEARCH_STEPS
  const topicOf = (i: number) => `site/${i % 100}/${i}`

  /** A bench with `TOPICS` retained messages and two connected clients, 1 and 2. */
  function withMany(): EngineBench {
    const bench = connected()
    bench.connect(2, null)
    for (let i = 0; i < TOPICS; i++) bench.sendPublish(2, topicOf(i), ['old'], RETAIN)
    bench.commitAll()
    bench.take(1)
    return bench
  }

  const isAnswered = (bench: EngineBench) => (bench.sent.get(1) ?? []).length > 0

  test('is done in turns of limited size, so that other work can run between them', () => {
    const bench = withMany()
    bench.sendSubscribe(1, 1, ['#'], { retained: true })
    let turns = 1
    for (; !isAnswered(bench); turns++) {
      expect(bench.wakes).toBe(1)
      bench.wake()
    }
    // The search takes two steps for each topic: one to visit it, and one to sort it.
    expect(turns).toBeGreaterThanOrEqual((2 * TOPICS) / RETAINED_SEARCH_STEPS)
    expect(turns).toBeLessThan((3 * TOPICS) / RETAINED_SEARCH_STEPS)
    bench.commitAll()
    expect(bench.takeTexts(1)).toHaveLength(TOPICS)
  })

  test('finds each message once, as it is when the subscription has committed, whatever is replaced, cleared and added meanwhile', () => {
    const bench = withMany()
    const expected = new Map<string, string[]>()
    for (let i = 0; i < TOPICS; i++) expected.set(topicOf(i), ['old'])
    bench.sendSubscribe(1, 1, ['#'], { retained: true })
    for (let turn = 0; !isAnswered(bench); turn++) {
      for (let i = turn; i < TOPICS; i += 1009) {
        const text = i % 3 === 0 ? '' : `new ${turn}`
        const topic = i % 3 === 1 ? `added/${i}` : topicOf(i)
        bench.sendPublish(2, topic, [text], RETAIN)
        const live = (expected.get(topic) ?? []).filter((each) => each !== 'old')
        expected.set(topic, [...live, text])
      }
      bench.commit(bench.log.length)
      bench.wake()
    }
    bench.commitAll()
    const delivered = new Map<string, string[]>()
    for (const { topic, text } of bench.takeDelivered(1)) delivered.set(topic, [...(delivered.get(topic) ?? []), text])
    expect(delivered).toEqual(expected)
  })

  test('stops if the subscription or its connection ends', () => {
    const bench = withMany()
    const requestId = bench.sendSubscribe(1, 1, ['#'], { retained: true })
    bench.request(1, { type: PacketType.UNSUBSCRIBE, requestId: 900, subscriptionId: 1, forget: false })
    expect(bench.take(1)).toEqual([
      { type: PacketType.UNSUBACK, requestId: 900 },
      expect.objectContaining({ type: PacketType.ERROR, requestId, code: 'NO_SUCH_SUBSCRIPTION' }),
    ])
    bench.sendSubscribe(1, 1, ['#'], { retained: true })
    bench.lose(1)
    expect(bench.take(1)).toEqual([])
    expect(bench.engine.stats['subscriptions']).toBe(0)
  })

  test('delays others for a limited time: the next search begins after it, and a small one at once', () => {
    const bench = withMany()
    bench.connect(3, null)
    bench.sendSubscribe(1, 1, ['#'], { retained: true })
    bench.sendSubscribe(2, 1, ['site/+/1', 'site/#'], { retained: true })
    bench.sendSubscribe(3, 1, ['site/7/#'], { retained: true })
    const isOpen = (id: number) => (bench.sent.get(id) ?? []).some(({ type }) => type === PacketType.SUBACK)
    expect([1, 2, 3].map(isOpen)).toEqual([false, false, true])
    bench.commitAll()
    expect([1, 2, 3].map((id) => bench.takeTexts(id).length)).toEqual([TOPICS, TOPICS, TOPICS / 100])
  })

  test(`is refused for a durable subscription that would begin with more than ${RETAINED_PER_DURABLE_MAX} ranges`, () => {
    const bench = new EngineBench()
    for (let i = 0; i < 25; i++) bench.publishFrom('a', Array<string>(10_000).fill('x'))
    for (let i = 0; i <= RETAINED_PER_DURABLE_MAX; i++) bench.engine.restoreEntry(retainedEntry(`t/${i}`, 2 * i))
    bench.connect(1, 'c')
    bench.subscribe(1, 1, ['t/#'], { name: 's', retained: true })
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    expect(bench.engine.stats).toMatchObject({ subscriptions: 0, durableSubscriptions: 0 })
    bench.subscribe(1, 1, ['t/7'], { name: 's', retained: true })
    expect(bench.take(1)).toContainEqual(expect.objectContaining({ type: PacketType.SUBACK }))
  })
})

describe('the number of retained messages is limited', () => {
  const TOPICS_MAX = 300

  /** A bench with client 1, in which `free` more topics can have a retained message. */
  function nearlyFull(free: number): EngineBench {
    const bench = new EngineBench({ retainedTopicsMax: TOPICS_MAX })
    for (let i = free; i < TOPICS_MAX; i++) bench.engine.restoreEntry(retainedEntry(`t/${i}`, 0))
    bench.connect(1, 'c')
    return bench
  }

  test('to a number of topics, after which a new one is refused, while replacing and clearing still work', () => {
    const bench = nearlyFull(0)
    bench.sendPublish(1, 'one/more', ['x'], RETAIN)
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    bench.sendPublish(1, 't/5', ['x'], RETAIN)
    bench.sendPublish(1, 't/6', [''], RETAIN)
    bench.sendPublish(1, 'not/there', [''], RETAIN)
    bench.publish(1, 'not/retained', ['x'])
    expect(bench.takeRefusal(1)).toBeUndefined()
    expect(bench.engine.stats['retainedMessages']).toBe(TOPICS_MAX - 1)
    bench.publish(1, 'one/more', ['x'], RETAIN)
    expect(bench.takeRefusal(1)).toBeUndefined()
  })

  test('messages that have not committed are counted, too', () => {
    const bench = nearlyFull(3)
    for (const topic of ['a', 'a', 'b']) bench.sendPublish(1, topic, ['x'], RETAIN)
    const together = ['c', 'd'].map((topic) => batchOf(topic, ['x'], RETAIN))
    bench.packet(1, { type: PacketType.TRANSACT, requestId: 77, acks: [], batches: together })
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    for (const topic of ['c', 'd']) bench.sendPublish(1, topic, ['x'], RETAIN)
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    bench.commitAll()
    expect(bench.engine.stats['retainedMessages']).toBe(TOPICS_MAX)
  })

  test.each([
    [
      'a message that is cleared and published again',
      [
        ['a', ''],
        ['a', 'x'],
      ],
    ],
    [
      'a new message after one that is not retained',
      [
        ['b', 'x', {}],
        ['b', 'x'],
      ],
    ],
  ] as const)('%s takes the last place at once', (_, messages) => {
    const bench = nearlyFull(messages[0][0] === 'b' ? 2 : 1)
    bench.publish(1, 'a', ['x'], RETAIN)
    for (const [topic, value, shape = RETAIN] of messages) bench.sendPublish(1, topic, [value], shape)
    bench.commit(bench.log.length - 1)
    expect(bench.takeRefusal(1)).toBeUndefined()
    bench.sendPublish(1, 'one/more', ['x'], RETAIN)
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    bench.commitAll()
    expect(bench.engine.stats['retainedMessages']).toBe(TOPICS_MAX)
  })

  test('expired messages free capacity for others', () => {
    const bench = nearlyFull(1)
    bench.publish(1, 'short', ['x'], { ...RETAIN, ttlMs: 1000 })
    bench.sendPublish(1, 'one/more', ['x'], RETAIN)
    expect(bench.takeRefusal(1)).toBe('LIMIT_EXCEEDED')
    bench.nowMs += 1001
    bench.publish(1, 'one/more', ['x'], RETAIN)
    expect(bench.takeRefusal(1)).toBeUndefined()
    expect(bench.engine.stats['retainedMessages']).toBe(TOPICS_MAX)
  })

  test('beyond the limit a will is published, but not retained', () => {
    const bench = nearlyFull(0)
    bench.subscribe(1, 1, ['wills/#'])
    for (const qos of [0, 1]) {
      bench.connect(2 + qos, 'd', { will: batchOf('wills/c', [`lost ${qos}`], { id: 70 + qos, qos, retain: true }) })
      bench.cut(2 + qos)
    }
    bench.commitAll()
    expect(bench.takeTexts(1)).toEqual(['lost 0', 'lost 1'])
    expect(bench.engine.stats['retainedMessages']).toBe(TOPICS_MAX)
    expect(bench.dataBatches().map((batch) => attributesOf(batch) & Attribute.RETAIN)).toEqual([0])
  })
})

test('a durable subscription can have more retained messages than a frame may have elements, also after a crash and from a snapshot', () => {
  const bench = new EngineBench()
  for (let i = 0; i < 15; i++) bench.publishFrom('a', Array<string>(10_000).fill('x'))
  for (let i = 0; i < 60_000; i++) bench.engine.restoreEntry(retainedEntry(`t/${i % 300}/${i}`, 20 + 2 * i))
  bench.connect(1, 'c')
  bench.subscribe(1, 1, ['t/#'], { name: 's', retained: true, messages: 0 })
  expect(bench.take(1)).toContainEqual(expect.objectContaining({ type: PacketType.SUBACK }))
  const unacked = () => bench.engine.listing.subscriptionsOf('c').map((subscription) => subscription.unacked)
  expect(unacked()).toEqual([60_000])
  const snapshot = [...bench.engine.snapshotEntries()]
  bench.crash()
  expect(unacked()).toEqual([60_000])
  const restored = new EngineBench()
  for (const entry of snapshot) restored.engine.restoreEntry(entry)
  expect(restored.engine.listing.subscriptionsOf('c')).toMatchObject([{ unacked: 60_000 }])
})

test('a retained record that cannot be decoded does not clear its topic', () => {
  expect(isClearing(batchOf('a', ['']))).toBe(true)
  expect(isClearing(batchOf('a', ['x']))).toBe(false)
  const bad = batchOf('a', [''])
  bad[bad.length - 3] = 0xc1
  expect(isClearing(bad)).toBe(false)
})

/** Snapshot entry that says that the retained message of `topic` is at `offset`. */
function retainedEntry(topic: string, offset: number): Uint8Array {
  return encodeMsgpack([4, topic, offset])
}

test('a snapshot keeps which unacknowledged messages were retained before a subscription began', () => {
  const bench = new EngineBench()
  bench.publishFrom('a', ['old'], { retain: true })
  const subscribe = (id: number) => {
    bench.connect(id, 'reader', { sessionExpirySec: 600 })
    bench.subscribe(id, 1, ['a'], { name: 'n', retained: true })
    return bench.take(id).find((packet) => packet.type === PacketType.SUBACK)!
  }
  const { startOffset } = subscribe(1)
  bench.takeSnapshot()
  bench.crash()
  expect(subscribe(2)).toMatchObject({ resumed: true, retainedBelow: startOffset })
})
