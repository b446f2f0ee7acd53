import { expect, test } from 'vitest'
import { producerPair as pair } from '../../harness/producer-pair.js'

const LARGE = 'x'.repeat(10_000)

test('a batch that is too large for the new limit of a broker is rejected, sent before or not, and the others are stored once and in order', () => {
  const { producer, publish, answer, broker, sent } = pair()
  const outcomes = [publish('a', 'first'), publish('b', LARGE), publish('c', 'third'), publish('d', 'fourth')]
  producer.flush()
  const later = [publish('e', LARGE), publish('f', 'sixth')]
  // The broker stops before it has answered any packet.
  sent.splice(0)
  producer.handleConnected(4, false, 5_000)
  for (let i = 0; i < 5; i++) {
    answer()
    producer.flush()
  }
  expect(outcomes.map(({ value, error }) => value?.offset ?? error?.code)).toEqual([0, 'MESSAGE_TOO_LARGE', 1, 2])
  expect(outcomes[1]!.error?.message).toMatch(/at most 5000; .* The message may still be stored/)
  expect(later[0]!.error?.message).toMatch(/raise --message-bytes-max$/)
  expect(broker.stored.map(({ text }) => text)).toEqual(['first', 'third', 'fourth', 'sixth'])
  expect([producer.isIdle, producer.bufferedBytes]).toEqual([true, 0])
})
