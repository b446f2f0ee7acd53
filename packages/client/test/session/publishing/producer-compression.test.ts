import { Attribute, batchBytesOf, Compression, compressionOf, type PublishPacket } from '@gomq/protocol'
import { deflate, inflate } from '@gomq/protocol/node'
import { describe, expect, test } from 'vitest'
import { producerPair } from '../../harness/producer-pair.js'

const WIDE = (text: string) => text.padEnd(1200)

/** A producer that can compress, and that sends each message at once if its window allows. */
function pair() {
  const made = producerPair(undefined, { deflate, inflate })
  const publish = (value: string, init = {}) => {
    const outcome = made.publish('t', value, init)
    made.producer.flush()
    return outcome
  }
  return { ...made, publish }
}

const compressionsOf = (packets: readonly PublishPacket[]) => packets.map(({ batch }) => compressionOf(batch))

describe('the producer', () => {
  test('compresses a batch only if that makes it smaller and the broker accepts compressed batches', () => {
    const { producer, sent, publish, answer, broker } = pair()
    producer.handleConnected(10, true)
    const outcomes = [publish(WIDE('a')), publish('b'), publish(WIDE('c'), { attributes: 1 | Attribute.RETAIN })]
    outcomes.push(publish(WIDE('d'), { attributes: 0 }))
    const { DEFLATE, NONE } = Compression
    expect(compressionsOf(sent)).toEqual([DEFLATE, NONE, NONE, DEFLATE])
    answer()
    expect(broker.stored.map(({ text }) => text.trimEnd())).toEqual(['a', 'b', 'c'])
    expect(outcomes.map((each) => each.value?.offset)).toEqual([0, 1, 2, -1])
    producer.handleConnected(10, false)
    publish(WIDE('e'))
    expect(compressionsOf(sent)).toEqual([NONE])
    producer.handleConnected(10, true)
    sent.length = 0
    publish(WIDE('f'))
    expect(compressionsOf(sent)).toEqual([DEFLATE])
  })

  test('sends the same compressed bytes again on the next connection', () => {
    const { producer, sent, publish } = pair()
    producer.handleConnected(10, true)
    publish(WIDE('a'))
    const [first] = sent.splice(0)
    producer.handleConnected(10, true)
    expect(sent).toHaveLength(1)
    expect(Buffer.compare(sent[0]!.batch, first!.batch)).toBe(0)
  })

  test('sends batches uncompressed to a broker that accepts no compressed ones, also those compressed before, and each only once', () => {
    const { producer, sent, publish, answer, broker } = pair()
    producer.handleConnected(1, true)
    const outcomes = [publish(WIDE('a')), publish(WIDE('b')), publish(WIDE('c'))]
    // The batch is stored, but the answer is lost with the connection.
    for (const packet of sent) broker.handlePublish(packet, null)
    const [compressed] = sent.splice(0)
    producer.handleConnected(10, false)
    expect(compressionsOf(sent)).toEqual([Compression.NONE, Compression.NONE])
    expect(batchBytesOf(sent[0]!.batch)).toBeGreaterThan(batchBytesOf(compressed!.batch))
    answer()
    expect(outcomes.map((each) => each.value?.offset)).toEqual([0, 1, 2])
    expect(broker.stored.map(({ text }) => text.trimEnd())).toEqual(['a', 'b', 'c'])
  })

  test('sends compressed batches with a new producer epoch after a refusal', () => {
    const { producer, sent, publish, answer, reply, broker } = pair()
    producer.handleConnected(10, true)
    const refused = publish(WIDE('a'))
    const kept = publish(WIDE('b'))
    reply(broker.handlePublish(sent.shift()!, 'LIMIT_EXCEEDED'))
    answer()
    producer.flush()
    expect(compressionsOf(sent)).toEqual([Compression.DEFLATE])
    answer()
    expect([refused.error?.code, kept.value?.offset]).toEqual(['LIMIT_EXCEEDED', 0])
    expect(broker.stored.map(({ text }) => text.trimEnd())).toEqual(['b'])
  })
})
