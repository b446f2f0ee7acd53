import { recordCountOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { BUFFER_SHARE, BULK_BUFFER_SHARE } from '../../../src/session/limits.js'
import { Outcome } from '../../harness/messages.js'
import { producerPair as pair } from '../../harness/producer-pair.js'

const BUFFER_BYTES = 16 * 1024

/**
 * Publishes to `topics` topics in turn while there is buffer space. Four batches are inflight; the others wait and
 * grow.
 */
function fill(topics: number, share: number, buffer = BUFFER_BYTES) {
  const made = pair(buffer)
  for (let i = 0; made.producer.hasBufferSpace(share); i++) made.publish(`t/${i % topics}`, 'x'.repeat(100))
  return made
}

test('a paced producer may use nearly all of the buffer, not only its share, while many small batches wait', () => {
  for (const share of [BUFFER_SHARE, BULK_BUFFER_SHARE]) {
    const { producer, sent, answer } = fill(50, share)
    expect(producer.bufferedBytes).toBeGreaterThan(0.8 * BUFFER_BYTES)
    expect(producer.bufferedBytes).toBeLessThan(BUFFER_BYTES)
    const space = new Outcome<void>()
    producer.waitForBufferSpace(share, space)
    answer()
    expect(space.isSettled).toBe(true)
    producer.flush()
    expect(sent.map(({ batch }) => recordCountOf(batch))).toEqual([3, 3, 3, 3])
  }
})

test('a paced producer stays within its share if few batches wait', () => {
  for (const topics of [1, 4, 8]) {
    const { producer } = fill(topics, BUFFER_SHARE, 1024 * 1024)
    expect(producer.bufferedBytes).toBeLessThan((BUFFER_SHARE + 0.01) * 1024 * 1024)
  }
})

test('a producer has a backlog while more batches wait than may be under way', () => {
  const { producer, publish, answer } = pair()
  for (let i = 0; i < 9; i++) {
    publish(`t/${i}`, 'x')
    expect([i, producer.isBacklogged]).toEqual([i, i === 8])
  }
  answer()
  expect(producer.isBacklogged).toBe(true)
  producer.flush()
  expect(producer.isBacklogged).toBe(false)
})
