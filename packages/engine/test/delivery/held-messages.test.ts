import { PacketType } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { seedsOf } from '@gomq/test-support/seeds'
import { expect, test } from 'vitest'
import { HELD_BYTES_MAX, HELD_SHARE } from '../../src/limits.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench, NATIVE } from '../support/engine-bench.js'

const SENSOR = 1
const READER = 2
const MIB = 1024 * 1024

function withClients(budgetBytes?: number): EngineBench {
  const bench = new EngineBench(budgetBytes === undefined ? {} : { budgetBytes })
  bench.connect(SENSOR, 'sensor')
  bench.connect(READER, 'reader', { features: NATIVE })
  return bench
}

function send(bench: EngineBench, text: string, topic = 'a'): void {
  bench.sendPublish(SENSOR, topic, [text], { qos: 0 })
}

function credit(bench: EngineBench, messages: number, connectionId = READER): void {
  bench.packet(connectionId, { type: PacketType.CREDIT, subscriptionId: 1, messages, bytes: 0 })
}

const missed = (bench: EngineBench) => bench.engine.stats['missedQos0Messages']
const usedBytes = (bench: EngineBench) => bench.engine.stats['memoryUsedBytes']!

test('a QoS 0 message follows the retained values that a new subscription is being sent', () => {
  const bench = withClients()
  bench.publish(SENSOR, 'a', ['old'], { retain: true })
  bench.sendSubscribe(READER, 1, ['a'], { retained: true })
  send(bench, 'new')
  bench.commitAll()
  expect(bench.takeTexts(READER)).toEqual(['old', 'new'])
})

test('a subscription that is behind gets TAIL before its first QoS 0 message, so a reader until the end gets none', () => {
  const bench = withClients()
  bench.publish(SENSOR, 'a', ['1'])
  bench.subscribe(READER, 1, ['a'], { from: { kind: 'earliest' }, messages: 0 })
  const offset = bench.highWatermark
  for (const text of ['2', '3']) {
    send(bench, text)
    bench.publish(SENSOR, 'a', ['stored'])
  }
  bench.take(READER)
  credit(bench, 10)
  bench.commitAll()
  const [delivery, tail] = [{ type: PacketType.DELIVER }, { type: PacketType.TAIL }]
  expect(bench.take(READER)).toMatchObject([delivery, { ...tail, offset }, ...Array(4).fill(delivery), tail])
})

test('a QoS 0 message needs no read if the subscription is behind only by later messages', () => {
  const bench = withClients()
  bench.subscribe(READER, 1, ['a'], { messages: 0 })
  send(bench, 'now')
  bench.publish(SENSOR, 'a', ['later'])
  credit(bench, 1)
  expect([bench.takeTexts(READER), bench.reads]).toEqual([['now'], []])
})

test.each(seedsOf(1, 40))('messages of each QoS arrive in order and within the credit, seed %i', (seed) => {
  const random = new SeededRandom(seed)
  const bench = withClients()
  const published = ['0']
  bench.publish(SENSOR, 'a', published, { retain: true })
  let granted = random.below(3)
  bench.sendSubscribe(READER, 1, ['a'], { retained: true, messages: granted })
  const got: string[] = []
  let isBlocked = false
  for (let step = 1; step < 200; step++) {
    const roll = random.below(10)
    if (roll < 5) {
      published.push(`${step}`)
      bench.sendPublish(SENSOR, roll < 4 ? 'a' : 'b', [`${step}`], { qos: random.below(2) })
      if (roll === 4) published.pop()
      bench.commit(bench.log.length)
    } else if (roll < 7) bench.answerRead()
    else if (roll < 9) {
      const messages = random.below(5)
      granted += messages
      credit(bench, messages)
    } else {
      isBlocked = !isBlocked
      if (isBlocked) bench.engine.handleBlocked(READER)
      else bench.engine.handleWritable(READER, bench.nowMs)
    }
    const texts = bench.takeTexts(READER)
    if (isBlocked) expect(texts).toEqual([])
    expect(got.push(...texts)).toBeLessThanOrEqual(granted)
  }
  bench.engine.handleWritable(READER, bench.nowMs)
  credit(bench, 1000)
  bench.commitAll()
  expect([[...got, ...bench.takeTexts(READER)], missed(bench)]).toEqual([published, 0])
})

test('a subscription that is too far behind misses the oldest messages, and each is counted', () => {
  const bench = withClients()
  bench.subscribe(READER, 1, ['a'], { messages: 0 })
  const texts = Array.from({ length: 200 }, (_, i) => `${i}`.padEnd(HELD_BYTES_MAX / 100))
  for (let i = 0; i < texts.length; i += 2) bench.sendPublish(SENSOR, 'a', texts.slice(i, i + 2), { qos: 0 })
  credit(bench, 1000)
  expect(bench.takeTexts(READER).map(Number)).toEqual(texts.slice(-98).map(Number))
  expect(missed(bench)).toBe(102)
})

test('messages that expire while they wait, or whose subscription ends, are counted and free their memory', () => {
  const bench = withClients(64 * MIB)
  const idleBytes = usedBytes(bench)
  bench.subscribe(READER, 1, ['a'], { messages: 0 })
  bench.sendPublish(SENSOR, 'a', ['expires'], { qos: 0, ttlMs: 10 })
  for (const text of ['arrives', 'stays', 'stays too']) send(bench, text)
  bench.pass(10)
  credit(bench, 1)
  expect([bench.takeTexts(READER), missed(bench)]).toEqual([['arrives'], 1])
  bench.packet(READER, { type: PacketType.UNSUBSCRIBE, requestId: 9, subscriptionId: 1, forget: false })
  expect([missed(bench), usedBytes(bench)]).toEqual([3, idleBytes])
})

test('a compressed batch that has waited is readable for a client without deflate', () => {
  const bench = withClients()
  bench.connect(3, 'packer', { features: ['deflate'] })
  bench.subscribe(READER, 1, ['a'], { messages: 0 })
  bench.sendPublish(3, 'a', ['packed'], { qos: 0, isCompressed: true })
  credit(bench, 1)
  expect(bench.takeTexts(READER).map((text) => text.trim())).toEqual(['packed'])
})

test('a new subscription gets only the latest of a retained status', () => {
  const bench = withClients()
  bench.subscribe(READER, 1, ['$SYS/#'], { retained: true, messages: 0 })
  for (const text of ['1', '2'])
    bench.engine.publishStatus(batchOf('$SYS/n', [text], { qos: 0, retain: true }), bench.nowMs)
  bench.engine.publishStatus(batchOf('$SYS/event', ['event'], { qos: 0 }), bench.nowMs)
  credit(bench, 10)
  expect(bench.takeTexts(READER)).toEqual(['2', 'event'])
})

test.each([
  ['share their messages', () => 'a', 1, 100],
  ['each have their own', (id: number) => `a/${id}`, 20, 7],
])('a thousand subscriptions that are behind and %s stay within the budget', (_, topicOf, rounds, keptMin) => {
  const budgetBytes = 128 * MIB
  const bench = withClients(budgetBytes)
  const ids = Array.from({ length: 1000 }, (_, i) => 100 + i)
  for (const id of ids) {
    bench.connect(id, null)
    bench.subscribe(id, 1, [topicOf(id)], { messages: 0 })
  }
  const idleBytes = usedBytes(bench)
  const topics = rounds === 1 ? Array<string>(100).fill('a') : Array(rounds).fill(ids.map(topicOf)).flat()
  for (const topic of topics) send(bench, 'x'.repeat(1000), topic)
  expect(usedBytes(bench) - idleBytes).toBeGreaterThan(100_000)
  expect(usedBytes(bench) - idleBytes).toBeLessThanOrEqual(HELD_SHARE * budgetBytes)
  for (const id of ids) credit(bench, 1000, id)
  const counts = ids.map((id) => bench.takeTexts(id).length)
  expect(Math.min(...counts)).toBeGreaterThanOrEqual(keptMin)
  expect(counts.reduce((sum, count) => sum + count) + missed(bench)!).toBe(1000 * (rounds === 1 ? 100 : rounds))
  expect(usedBytes(bench)).toBe(idleBytes)
})

test('one message may exceed the share of its subscription, but not the memory that is left', () => {
  const bench = withClients(80_000 / HELD_SHARE)
  bench.connect(3, 'other')
  bench.subscribe(READER, 1, ['a'], { messages: 0 })
  bench.subscribe(3, 1, ['b'], { messages: 0 })
  for (const topic of ['a', 'b']) send(bench, 'x'.repeat(60_000), topic)
  for (const id of [READER, 3]) credit(bench, 1, id)
  expect([bench.takeTexts(READER).length, bench.takeTexts(3).length, missed(bench)]).toEqual([1, 0, 1])
})

test('a subscription that has stopped reading leaves memory for the next one', () => {
  const bench = withClients(MIB / HELD_SHARE)
  bench.connect(3, 'other')
  bench.subscribe(READER, 1, ['a'], { messages: 0 })
  bench.subscribe(3, 1, ['b'], { messages: 0 })
  for (let i = 0; i < 200; i++) send(bench, 'x'.repeat(10_000))
  for (let i = 0; i < 20; i++) send(bench, 'x'.repeat(10_000), 'b')
  credit(bench, 100, 3)
  expect(bench.takeTexts(3)).toHaveLength(20)
})
