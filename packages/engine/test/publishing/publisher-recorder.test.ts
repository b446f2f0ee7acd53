import { PacketType, topicOf } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { PUBLISHERS_NAMED_AT_ONCE, PUBLISHERS_NAMED_MS } from '../../src/limits.js'
import { batchOf } from '../support/client-batch.js'
import { EngineBench } from '../support/engine-bench.js'

function publishers({ engine }: EngineBench, messages: readonly Uint8Array[]): (string | null)[] {
  return messages.map((batch) => engine.listing.publisherOf(batch).clientId)
}

test('a message names its publisher after that has disconnected, also after a crash and from a snapshot', () => {
  const bench = new EngineBench()
  bench.connect(1, 'shop-1')
  bench.sendPublish(1, 'a', ['of a producer'], { id: 7, sequence: 0 })
  bench.connect(2, 'sensor-1')
  // An MQTT client has no producer. The fields for epoch and sequence contain its tag.
  bench.publish(2, 'a', ['of a device'], { id: 0, sequence: 5 })
  const messages = bench.dataBatches()
  expect(publishers(bench, messages)).toEqual(['shop-1', 'sensor-1'])
  for (const connection of [1, 2]) bench.cut(connection)
  expect(publishers(bench, messages)).toEqual(['shop-1', 'sensor-1'])
  const before = bench.log.length
  bench.pass(PUBLISHERS_NAMED_MS)
  expect(bench.log).toHaveLength(before + 1)
  bench.crash()
  expect(publishers(bench, messages)).toEqual(['shop-1', 'sensor-1'])

  const other = new EngineBench()
  for (const entry of bench.engine.snapshotEntries()) other.engine.restoreEntry(entry)
  expect(publishers(other, messages)).toEqual(['shop-1', 'sensor-1'])
})

test('messages of transactions, with an id and with a delay name their publisher', () => {
  const bench = new EngineBench()
  bench.connect(1, 'shop-1')
  bench.connect(2, 'shop-2')
  const requestId = bench.requestId()
  bench.packet(1, {
    type: PacketType.TRANSACT,
    requestId,
    acks: [],
    batches: [batchOf('a', ['1']), batchOf('b', ['2'])],
  })
  const once = { dedupeId: 'hook-7', dedupeMs: 60_000, isReplacing: false, callId: 1, heldMs: 0 }
  bench.request(2, { type: PacketType.PUBID, requestId: bench.requestId(), ...once, batch: batchOf('c', ['3']) })
  expect(publishers(bench, bench.dataBatches())).toEqual(['shop-1', 'shop-1', 'shop-2'])

  bench.sendPublish(1, 'd', ['4'], { id: 7, sequence: 0, delay: 1000 })
  bench.publish(2, 'e', ['5'], { id: 0, sequence: 5, delay: 1000 })
  for (let tick = 0; tick < 20; tick++) bench.pass(100)
  const released = bench.dataBatches().filter((batch) => ['d', 'e'].includes(topicOf(batch)))
  expect(publishers(bench, released)).toEqual(['shop-1', 'shop-2'])
  for (let tick = 0; tick < 2; tick++) bench.pass(PUBLISHERS_NAMED_MS)
  bench.crash()
  expect(publishers(bench, released)).toEqual(['shop-1', 'shop-2'])
})

test('very many new publishers are named one record after the other, also while more come', () => {
  const bench = new EngineBench()
  bench.connect(1, 'shop-1')
  for (let id = 1; id <= PUBLISHERS_NAMED_AT_ONCE + 5; id++) bench.sendPublish(1, 'a', ['m'], { id, sequence: 0 })
  bench.commitAll()
  bench.nowMs += PUBLISHERS_NAMED_MS
  bench.engine.handleTick(bench.nowMs)
  bench.publish(1, 'a', ['m'], { id: 1_000_000, sequence: 0 })
  bench.engine.handleTick(bench.nowMs)
  const named = bench
    .controlRecords()
    .flatMap((record) => (record.kind === 'namePublishers' ? record.numbers.length : []))
  expect(named).toEqual([PUBLISHERS_NAMED_AT_ONCE, 6])
})
