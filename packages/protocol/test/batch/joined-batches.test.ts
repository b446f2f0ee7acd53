import { expect, test } from 'vitest'
import { BatchBuilder } from '../../src/batch/batch-builder.js'
import { BatchRun } from '../../src/batch/batch-run.js'
import { DeliveredRecords } from '../../src/batch/delivered-records.js'
import { Attribute, stampLeader } from '../../src/batch/header.js'
import { joinRun } from '../../src/batch/joined-batches.js'
import { NO_PRODUCER } from '../../src/batch/no-producer.js'
import { crc32 } from '../../src/node/crc32.js'
import { epoch, offset } from '../../src/numbers.js'
import { decodeUtf8 } from '../../src/wire/utf8.js'

function stored(baseOffset: number, topic: string, qos: number, ...values: string[]): Uint8Array {
  const builder = new BatchBuilder(topic, qos)
  for (const value of values) builder.append({ timestampDeltaMs: 0, key: null, value, headers: null })
  const batch = builder.finish({ baseTimestampMs: 1000 * qos, ...NO_PRODUCER }, crc32)
  stampLeader(batch, offset(baseOffset), epoch(1), 5000)
  return batch
}

const [first, second] = [stored(7, 'a', 1, 'x', 'y'), stored(2 ** 40, 'b/é', 2, 'z')]
const read = (...batches: Uint8Array[]) => DeliveredRecords.ofPacket(joinRun(BatchRun.of(batches), crc32), crc32)

test('each record keeps the offset, topic, QoS and time of its batch', () => {
  const records = read(first, second)
  const shown = Array.from({ length: records.count }, (_, i) =>
    [
      records.offsetAt(i),
      records.topicAt(i),
      records.attributesAt(i),
      records.baseTimestampAt(i),
      decodeUtf8(records.record(i).value),
    ].join(' '),
  )
  expect(shown).toEqual(['7 a 1 1000 x', '8 a 1 1000 y', `${2 ** 40} b/é 2 2000 z`])
  expect(records.bytes).toBe(3 * records.bytesAt(2))
  expect(decodeUtf8(joinRun(BatchRun.of([first]), crc32).header.subarray(0, 4))).toBe('GMQJ')
})

test('batches are copied unless they lie directly behind each other', () => {
  const all = new Uint8Array([...first, ...second, ...second])
  const [a, b, c] = [
    all.subarray(0, first.length),
    all.subarray(first.length, -second.length),
    all.subarray(-second.length),
  ]
  const payloads = [b, c, all.slice().subarray(first.length, -second.length)].map(
    (next) => joinRun(BatchRun.of([a, next]), crc32).payload,
  )
  expect(payloads.map(({ buffer }) => buffer === all.buffer)).toEqual([true, false, false])
  expect(payloads[0]).toEqual(payloads[1])
})

test('a flipped bit is found in every byte', () => {
  const packet = joinRun(BatchRun.of([first, second]), crc32)
  for (const field of ['header', 'payload'] as const)
    for (const [at, byte] of packet[field].entries())
      expect(() => DeliveredRecords.ofPacket({ ...packet, [field]: packet[field].with(at, byte ^ 1) }, crc32)).toThrow(
        'malformed',
      )
})

test.for([
  ['header is incomplete', [first, second.subarray(0, 50)]],
  ['wrong length', [first.subarray(0, -1)]],
  ['wrong length', [first.with(60, 0)]],
  ['wrong length', [first.with(63, 1)]],
  ['sparse', [first, second.with(52, Attribute.SPARSE)]],
  ['newer format', [first.with(48, 1)]],
  ['do not ascend', [second, first]],
  ['ends before its start', [first.with(105, 200)]],
  ['does not end with its last record', [first.with(109, 200)]],
] as const)('batches are refused despite a valid checksum: %s', ([reason, batches]) => {
  expect(() => read(...batches)).toThrow(reason)
})
