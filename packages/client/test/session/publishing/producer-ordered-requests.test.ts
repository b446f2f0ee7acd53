import { expect, test } from 'vitest'
import { producerPair } from '../../harness/producer-pair.js'

/** A producer whose ordered requests appear among the broker's stored messages, so tests see the order. */
function ordering(bufferBytesMax?: number) {
  const pair = producerPair(bufferBytesMax)
  const { producer, broker, sent, answer } = pair
  /** Sends a request that must be stored after earlier publishes, as a transaction is. */
  const request = (name: string, ...topics: string[]) =>
    producer.sendInOrder(new Set(topics), () => void broker.stored.push({ topic: topics[0]!, text: name } as never))
  /** Answers packets until none is inflight. */
  const settle = () => {
    for (let i = 0; i < 20; i++) {
      producer.flush()
      answer()
    }
    expect(sent).toEqual([])
    return broker.stored.map(({ text }) => text)
  }
  return { ...pair, request, settle }
}

test('a request waits for earlier publishes to its topics, and not for other topics', () => {
  const { publish, request, settle, broker } = ordering()
  publish('a', 'a1')
  publish('a', 'a2')
  request('r', 'a', 'b')
  request('other', 'c')
  expect(broker.stored.map(({ text }) => text)).toEqual(['other'])
  expect(settle()).toEqual(['other', 'a1', 'a2', 'r'])
})

test('later publishes to its topics, and other requests, follow after the request', () => {
  const { publish, request, settle } = ordering()
  publish('a', 'a1')
  publish('a', 'a2')
  request('r1', 'a')
  publish('a', 'a3')
  request('r2', 'a')
  request('r3', 'a')
  publish('a', 'a4')
  expect(settle()).toEqual(['a1', 'a2', 'r1', 'a3', 'r2', 'r3', 'a4'])
})

test('publishes that wait for buffer space keep their place in this order', () => {
  const { publish, request, settle } = ordering(10)
  publish('a', 'fills the buffer')
  publish('a', 'a2')
  request('r', 'a')
  publish('a', 'a3')
  expect(settle()).toEqual(['fills the buffer', 'a2', 'r', 'a3'])
})

test('a batch that is sent again because an earlier one was refused stays before the request', () => {
  const { producer, publish, request, settle, broker, sent, reply } = ordering()
  publish('forbidden', 'x')
  publish('a', 'a1')
  producer.flush()
  publish('a', 'a2')
  request('r', 'a')
  reply(broker.handlePublish(sent.shift()!, 'NOT_AUTHORIZED'))
  expect(settle()).toEqual(['a1', 'a2', 'r'])
})
