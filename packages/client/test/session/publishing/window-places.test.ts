import { Attribute } from '@gomq/protocol'
import { deflate } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import type { ProducerPort } from '../../../src/session/publishing/producer.js'
import { producerPair } from '../../harness/producer-pair.js'

const KEYED = 1 | Attribute.KEYED

/** A producer that is about to send readings of one key, which changes its topic with each. */
function uploading(count: number, initOf: (i: number) => object = () => ({}), port: Partial<ProducerPort> = {}) {
  const pair: ReturnType<typeof producerPair> = producerPair(undefined, {
    nowMs: () => pair.line.nowMs,
    ...port,
  })
  pair.producer.handleConnected(4, true)
  pair.line.isOpen = false
  const outcomes = Array.from({ length: count }, (_, i) =>
    pair.publish('abc'[i % 3]!, `${i}`, { attributes: KEYED, key: 'meter', timeoutMs: 30_000, ...initOf(i) }),
  )
  pair.line.isOpen = true
  return {
    ...pair,
    outcomes,
    flushed: () => {
      pair.producer.flush()
      return pair.packetSizes.splice(0)
    },
  }
}

test('closed batches share a place, which is free when its last batch is answered', () => {
  const { flushed, sent, reply, broker, answerAll, outcomes } = uploading(200)
  expect(flushed()).toEqual([32, 32, 32, 32])
  for (const packet of sent.splice(0, 31)) reply(broker.handlePublish(packet, null))
  expect(flushed()).toEqual([])
  reply(broker.handlePublish(sent.shift()!, null))
  expect(flushed()).toEqual([32])
  answerAll()
  expect(outcomes.map(({ value }) => value?.offset)).toEqual([...outcomes.keys()])
})

test('an open batch takes a place of its own', () => {
  expect(uploading(10).flushed()).toEqual([7, 1, 1, 1])
})

test('a list is no larger than a full batch, even when it is decompressed', () => {
  const large = () => ({ value: 'x'.repeat(40_000) })
  expect(uploading(20, large, { deflate }).flushed()).toEqual([3, 3, 3, 3])
})

test.for<[string, object]>([
  ['QoS 0', { attributes: Attribute.KEYED }],
  ['a delay', { attributes: KEYED | Attribute.DELAYED, delay: 5 }],
  ['an id', { dedupe: { dedupeId: 'id', dedupeMs: 1000, isReplacing: false } }],
])('a batch with %s is in no list', ([, init]) => {
  expect(
    uploading(20, (i) => (i === 5 ? init : {}))
      .flushed()
      .slice(0, 3),
  ).toEqual([5, 1, 11])
})

test('a list ends before a batch that waits for a transaction', () => {
  const { producer, line, publish, flushed } = uploading(0)
  producer.holdInOrder(new Set(['c']), () => {})
  line.isOpen = false
  for (const topic of 'abcabc') publish(topic, '', { attributes: KEYED, key: 'meter' })
  line.isOpen = true
  expect(flushed()).toEqual([2])
})

test('lists are sent again as they were', () => {
  const { producer, flushed } = uploading(10)
  const first = flushed()
  producer.handleConnected(4)
  expect(flushed()).toEqual(first)
})

test('lists keep their size when they move to the next producer epoch', () => {
  const { flushed, answer } = uploading(200)
  flushed()
  answer('OUT_OF_SEQUENCE')
  expect(flushed()).toEqual([32, 32, 32, 32])
})

test('a full disk is tried with one batch', () => {
  const { producer, flushed, answer } = uploading(10)
  flushed()
  answer('DISK_FULL')
  producer.handleTick(10_000)
  expect(flushed()).toEqual([1])
})

test.for<[string, object, number, boolean]>([
  ['waits for a broker that stores the batches of a key', {}, 50, false],
  ['ends when that broker stops answering', {}, 20, true],
  ['that the program has set is kept', { timeoutMs: 29_000 }, 50, true],
  ['is kept if no key is the cause', { attributes: 1 | Attribute.RETAIN, key: null }, 50, true],
])('a timeout %s', ([, init, answeredSeconds, isLate]) => {
  const { producer, line, answer, outcomes } = uploading(45 * 32, () => init)
  producer.handleConnected(1)
  for (let second = 0; second < 50; second++) {
    producer.flush()
    producer.handleTick((line.nowMs += 1000))
    if (second < answeredSeconds) answer()
  }
  expect(outcomes.every(({ isSettled }) => isSettled)).toBe(true)
  expect(outcomes.some(({ error }) => error?.code === 'TIMEOUT')).toBe(isLate)
})
