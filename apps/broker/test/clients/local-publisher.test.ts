import { baseOffsetOf } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import type { Broker } from '../../src/broker.js'
import { openBroker } from '../harness/memory-broker.js'
import { openPair } from '../harness/memory-replication.js'
import { batchOf } from '../harness/packets.js'

/** Number of unacknowledged batches that the engine accepts from one connection. */
const PRODUCER_WINDOW = 256

/** Publishes `count` messages, each in its own batch. Returns `stored` or the error code for each of them. */
function publishEach(broker: Broker, count: number): Promise<string[]> {
  const outcomes = Array.from({ length: count }, (_, i) =>
    broker.localPublisher.publish(batchOf('t', [`m${i}`])).then(
      () => 'stored',
      (error) => `${error.code}${error.retriable ? ', try again' : ''}`,
    ),
  )
  return Promise.all(outcomes)
}

describe('unconfirmed messages of a local publisher may be stored', () => {
  test('if another broker becomes the leader, but those that still waited are refused and not in the log', async () => {
    const { a, b } = await openPair()
    a.replication.commitsAtOnce = false
    const { log } = a.replication
    const from = log.logEndOffset
    const outcomes = publishEach(a.broker, PRODUCER_WINDOW + 5)
    await expect.poll(() => log.syncedOffset).toBe(from + PRODUCER_WINDOW)
    a.replication.follow(b.replication)
    const counts = new Map<string, number>()
    for (const outcome of await outcomes) counts.set(outcome, (counts.get(outcome) ?? 0) + 1)
    expect(counts).toEqual(
      new Map([
        ['OUTCOME_UNKNOWN', PRODUCER_WINDOW],
        ['NOT_LEADER, try again', 5],
      ]),
    )
    const { batches } = await log.read({ from, to: log.syncedOffset, bytesMax: 1e6 })
    expect(batches.map(baseOffsetOf)).toHaveLength(PRODUCER_WINDOW)
  })

  test('if the broker fails', async () => {
    const broker = await openBroker()
    const outcomes = publishEach(broker, 3)
    await broker.crash()
    expect(await outcomes).toEqual(['OUTCOME_UNKNOWN', 'OUTCOME_UNKNOWN', 'OUTCOME_UNKNOWN'])
  })
})

test('a broker that stops confirms the messages that its local publisher has passed to the engine, and refuses the others', async () => {
  const broker = await openBroker()
  const { localPublisher } = broker
  const outcomes = publishEach(broker, PRODUCER_WINDOW + 5)
  const stopped = broker.shutdown()
  const late = localPublisher.publish(batchOf('t', ['late'])).catch((error) => error.code)
  const results = await outcomes
  expect(results.slice(0, PRODUCER_WINDOW).every((outcome) => outcome === 'stored')).toBe(true)
  expect(results.slice(PRODUCER_WINDOW)).toEqual(Array(5).fill('SHUTTING_DOWN, try again'))
  expect(await late).toBe('SHUTTING_DOWN')
  await stopped
})
