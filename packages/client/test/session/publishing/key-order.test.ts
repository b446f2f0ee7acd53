import { Attribute, encodeUtf8, PacketType, recordCountOf } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { ORDERED_KEYS_MAX } from '../../../src/session/limits.js'
import { KeyOrder, laneOfKey } from '../../../src/session/publishing/key-order.js'
import { producerPair } from '../../harness/producer-pair.js'

const attributes = 1 | Attribute.KEYED

test.each([1, 2, 3, 4, 5])('keys and topics keep their order through refusals and reconnects (seed %i)', (seed) => {
  const random = new SeededRandom(seed)
  const { line, publish, producer, sent, answerAll, broker } = producerPair()
  for (let i = 0; i < 400; i++) {
    const [topic, key] = [random.pick(['a', 'b', 'c']), random.pick(['x', 'y', 'z', 'ü'])]
    line.isOpen = false
    publish(topic, `${i} ${topic} ${key}`, { attributes, key: random.chance(0.5) ? key : encodeUtf8(key) })
    line.isOpen = true
    if (random.chance(0.9)) continue
    producer.flush()
    const lost = sent.splice(0)
    if (random.chance(0.5)) producer.handleConnected(4)
    else {
      for (const { requestId } of lost)
        producer.handleRefused({ type: PacketType.ERROR, requestId, code: 'OUT_OF_SEQUENCE', message: '' }, 0)
      answerAll()
    }
  }
  answerAll()
  expect(broker.stored).toHaveLength(400)
  for (const name of 'abcxyzü') {
    const calls = broker.stored.filter(({ text }) => text.includes(name)).map(({ text }) => Number.parseInt(text, 10))
    expect(calls, name).toEqual(calls.toSorted((a, b) => a - b))
  }
})

test('events of many keys share a batch for each topic', () => {
  const { line, publish, producer, sent } = producerPair()
  line.isOpen = false
  for (let i = 0; i < 50; i++)
    for (const topic of ['created', 'paid', 'paid', 'sent']) publish(topic, '', { attributes, key: `order-${i}` })
  line.isOpen = true
  producer.flush()
  expect(sent.map(({ batch }) => recordCountOf(batch))).toEqual([50, 100, 50])
})

test('a key that was forgotten at the limit keeps its order', () => {
  const order = new KeyOrder()
  order.add('first', 2)
  for (let i = 0; i < ORDERED_KEYS_MAX + 100; i++) order.add(`${i}`, 1)
  expect([order.allows('first', 1), order.allows('new', 1), order.allows('first', 2)]).toEqual([false, false, true])
})

test.each([1, 1_000_000])('a transaction keeps its place among publishes of its key (buffer of %i bytes)', (bytes) => {
  const { publish, producer, answer, answerAll, broker } = producerPair(bytes)
  const releases = new Map<string, () => void>()
  const stored = () => broker.stored.map(({ text }) => text)
  publish('other', 'first')
  publish('created', 'before', { attributes, key: 'x' })
  for (const key of ['x', 'y'])
    producer.holdInOrder(new Set([`paid/${key}`, laneOfKey(key)]), (release) => releases.set(key, release))
  publish('sent', 'after', { attributes, key: encodeUtf8('x') })
  expect([...releases.keys()]).toEqual(['y'])
  for (let i = 0; i < 5; i++) {
    producer.flush()
    answer()
  }
  expect(stored()).toEqual(['first', 'before'])
  releases.get('x')!()
  answerAll()
  expect(stored()).toEqual(['first', 'before', 'after'])
})
