import { describe, expect, test } from 'vitest'
import { partOfBatch } from '../../src/batch/batch-part.js'
import { BatchRun } from '../../src/batch/batch-run.js'
import { DeliveredRecords } from '../../src/batch/delivered-records.js'
import { stampLeader } from '../../src/batch/header.js'
import { joinRun } from '../../src/batch/joined-batches.js'
import { SHARED_BUFFER_BYTES_MAX } from '../../src/limits.js'
import { crc32 } from '../../src/node/crc32.js'
import { epoch, offset } from '../../src/numbers.js'
import { columnOf } from '../../src/packets/column.js'
import { batchOf, plainBatch } from '../arbitraries.js'

function stored(batch: Uint8Array, baseOffset: number): Uint8Array {
  stampLeader(batch, offset(baseOffset), epoch(2), 5000)
  return batch
}

const payload = stored(plainBatch(1500), 70)
const ranges = [0, 1, 3, 400, 402, 403, 900, 1500]
const small = Array.from({ length: 200 }, (_, i) => stored(plainBatch(5, `a/${i}`, 1 + (i % 2)), 10 * i))
const topics = columnOf(Array.from({ length: 1500 }, (_, i) => `a/${i % 3}`))

function shown(records: DeliveredRecords, index: number): string {
  const { epoch, appendTimeMs } = records
  const ofBatch = [epoch, appendTimeMs, records.attributesAt(index), records.baseTimestampAt(index)]
  return JSON.stringify([...ofBatch, records.offsetAt(index), records.topicAt(index), records.record(index)])
}

describe.for([
  ['a whole batch', { header: null, ranges: null, payload, topics }],
  ['some records of a batch', { header: null, ranges, payload }],
  ['a part', partOfBatch(payload, ranges)],
  ['joined batches', joinRun(BatchRun.of(small), crc32)],
] as const)('the pieces of %s', ([, packet]) => {
  test.for(['in order', 'in any order'])('have the same records in small buffers, %s', (order) => {
    const [records, whole] = [DeliveredRecords.ofPacket(packet, crc32), DeliveredRecords.ofPacket(packet, crc32)]
    const indexes = Array.from({ length: records.count }, (_, i) =>
      order === 'in order' ? i : (i * 37) % records.count,
    )
    const pieces = indexes.map((index) => records.pieceAt(index))
    expect(indexes.map((index, i) => shown(pieces[i]!, index))).toEqual(indexes.map((index) => shown(whole, index)))
    const sizes = indexes.map((index, i) => pieces[i]!.record(index).value.buffer.byteLength)
    expect(Math.max(...sizes)).toBeLessThanOrEqual(SHARED_BUFFER_BYTES_MAX)
    expect(pieces.every((piece, i) => piece.pieceAt(indexes[i]!) === piece)).toBe(true)
    expect(pieces.every(({ delivery }) => delivery === records.delivery)).toBe(true)
    if (order === 'in order') expect(new Set(pieces).size).toBeLessThan(20)
  })
})

test('a small delivery is not copied, nor is a record that fills a quarter of a large one', () => {
  const few = DeliveredRecords.ofBatch(plainBatch(3).slice(), crc32)
  expect(few.pieceAt(1)).toBe(few)
  const record = (bytes: number) => ({ timestampDeltaMs: 0, key: null, value: new Uint8Array(bytes), headers: null })
  const large = DeliveredRecords.ofBatch(batchOf('a', [record(100_000), record(10_000)]).slice(), crc32)
  expect(large.pieceAt(0)).toBe(large)
  expect(large.pieceAt(1).record(1).value.buffer.byteLength).toBeLessThan(10_100)
})
