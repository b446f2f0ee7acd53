import {
  type BatchIds,
  DeliveredRecords,
  decodePacket,
  GomqError,
  type Offset,
  type Packet,
  PacketType,
  type PubackPacket,
  type PubidsPacket,
  topicOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import type { CommittedState } from '../../src/state/committed-state.js'
import { type BatchShape, batchOf } from '../support/client-batch.js'
import { EngineBench, restoredFrom } from '../support/engine-bench.js'

const MINUTE_MS = 60_000

/** A producer that sends batches with ids. The id of a message is the first letter of its text. */
class IdsBench extends EngineBench {
  #sequence = 0
  #calls = 0

  constructor(init?: ConstructorParameters<typeof EngineBench>[0]) {
    super(init)
    this.silentMs = 0
    this.reconnect()
  }

  reconnect(): void {
    this.connect(1, 'c')
    this.take(1)
  }

  /** The next batch of the producer. */
  next(texts: string[], how: Partial<BatchIds> = {}, shape: BatchShape = {}): PubidsPacket {
    const batch = batchOf('orders', texts, { id: 5, sequence: this.#sequence, ...shape })
    this.#sequence += texts.length
    const call = { caller: 9, number: this.#calls++, floor: 0, heldMs: 0 }
    return { type: PacketType.PUBIDS, requestId: this.requestId(), call, ids: idsOf(texts, how), batch }
  }

  nextPlain(text: string): Packet {
    const batch = batchOf('orders', [text], { id: 5, sequence: this.#sequence++ })
    return { type: PacketType.PUBLISH, requestId: this.requestId(), batch }
  }

  /** Sends copies of the packets, and then everything commits. @returns the answers without their epoch */
  answers(...packets: Packet[]): Partial<PubackPacket>[] {
    for (const packet of packets) this.packet(1, structuredClone(packet))
    this.commitAll()
    return (this.take(1) as PubackPacket[]).map(({ epoch: _, ...answer }) => answer)
  }

  /** The offset of each message of `orders`, by its text. */
  stored(): Record<string, number> {
    const offsets: Record<string, number> = {}
    for (const batch of this.dataBatches().filter((each) => topicOf(each) === 'orders')) {
      const records = DeliveredRecords.ofBatch(batch, crc32)
      for (let i = 0; i < records.count; i++) {
        const text = new TextDecoder().decode(records.record(i).value)
        expect(offsets).not.toHaveProperty(text)
        offsets[text] = records.offsetAt(i)
      }
    }
    return offsets
  }
}

function idsOf(texts: string[], how: Partial<BatchIds> = {}): BatchIds {
  return { ids: texts.map((text) => text[0]!), dedupeMs: MINUTE_MS, isReplacing: false, callId: 100, ...how }
}

test('duplicates are taken out of a batch, whether their id is committed, pending or in the same batch', () => {
  const b = new IdsBench()
  b.answers(b.next(['a1', 'b1']))
  const [, answer] = b.answers(b.next(['c1']), b.next(['a2', 'b2', 'd1', 'c2', 'e1', 'd2']))
  const stored = b.stored()
  expect(Object.keys(stored)).toEqual(['a1', 'b1', 'c1', 'd1', 'e1'])
  expect(answer).toMatchObject({
    baseOffset: stored['d1'],
    duplicates: [0, 2, stored['a1'], 3, 1, stored['c1'], 5, 1, stored['d1']],
  })
})

test('batches that are sent again get their first answers, before the commit, after it, and after a crash', () => {
  const b = new IdsBench()
  const packets = [b.next(['a1']), b.next(['a2']), b.nextPlain('p'), b.next(['b1', 'a3', 'c1']), b.next(['b2', 'c2'])]
  const twice = b.answers(...packets, ...packets)
  const first = twice.slice(0, packets.length)
  expect(first.map(({ type }) => type)).toEqual(packets.map(() => PacketType.PUBACK))
  expect(twice.slice(packets.length)).toEqual(first)
  b.pass(10 * MINUTE_MS)
  expect(b.answers(...packets)).toEqual(first)
  const restored = restoredFrom(b.engine.snapshotEntries())
  expect(decodePacket(restored.answers.get('9 ', 3)!)).toMatchObject(first[4]!)
  b.crash()
  b.reconnect()
  expect(b.answers(...packets)).toEqual(first)
  expect(b.answers(b.nextPlain('q'))).toMatchObject([{ type: PacketType.PUBACK }])
  expect(Object.keys(b.stored())).toEqual(['a1', 'p', 'b1', 'c1', 'q'])
})

test('a refused batch leaves no id, and later batches of its producer do not pass it', () => {
  const b = new IdsBench()
  const packets = [b.nextPlain('p'), b.next(['a1']), b.nextPlain('q'), b.next(['b1'])]
  b.answers(packets[0]!)
  b.engine.handleDiskSpace(new GomqError('DISK_FULL', 'full'))
  expect(b.answers(packets[1]!)).toMatchObject([{ code: 'DISK_FULL' }])
  b.engine.handleDiskSpace(undefined)
  expect(b.answers(...packets.slice(2))).toMatchObject([{ code: 'OUT_OF_SEQUENCE' }, { code: 'OUT_OF_SEQUENCE' }])
  b.answers(...packets.slice(1))
  expect(Object.keys(b.stored())).toEqual(['p', 'a1', 'q', 'b1'])
})

test('ids whose records have not committed are in no snapshot, and a truncation removes them', () => {
  const b = new IdsBench()
  b.answers(b.next(['a1', 'a2', 'é1', 'd1']))
  b.packet(1, b.next(['b1', 'c1']))
  const restored = restoredFrom(b.engine.snapshotEntries())
  b.engine.handleTruncated(b.highWatermark as Offset, b.nowMs)
  const truncated = b.state
  b.crash()
  const idsIn = ({ dedupeIds }: CommittedState) => ['a', 'é', 'd', 'b', 'c'].map((id) => dedupeIds.get('orders', id))
  expect(idsIn(b.state)).toMatchObject([{ callId: 100 }, { callId: 102 }, { callId: 103 }, undefined, undefined])
  for (const state of [restored, truncated]) expect(idsIn(state)).toEqual(idsIn(b.state))
})

test('messages of one batch replace each other, each within the longest wait of its own burst', () => {
  const b = new IdsBench()
  const debounce = (...texts: string[]) => b.next(texts, { isReplacing: true }, { delay: 50_000 })
  b.answers(debounce('a1'))
  b.pass(30_000)
  b.answers(debounce('b1', 'a2', 'b2', 'a3'))
  b.crash()
  b.pass(30_000 - 1)
  expect(b.stored()).toEqual({})
  b.pass(1)
  expect(Object.keys(b.stored())).toEqual(['a3'])
  b.pass(20_000)
  expect(Object.keys(b.stored())).toEqual(['a3', 'b2'])
})

test('at the limit of ids, duplicates are still answered, and a batch with a new id is refused as a whole', () => {
  const b = new IdsBench({ dedupeIdsMax: 2 })
  b.answers(b.next(['a1', 'b1']))
  expect(
    b
      .answers(b.next(['a2', 'b2']), b.next(['a3', 'c1']))
      .map(({ type }) => type)
      .sort(),
  ).toEqual([PacketType.ERROR, PacketType.PUBACK].sort())
  expect(Object.keys(b.stored())).toEqual(['a1', 'b1'])
})

test.each<[string, (b: IdsBench) => Packet]>([
  ['too few ids', (b) => b.next(['a', 'b'], { ids: ['a'] })],
  ['an empty id', (b) => b.next(['a'], { ids: [''] })],
  ['QoS 0', (b) => b.next(['a'], {}, { qos: 0 })],
  ['no producer', (b) => b.next(['a'], {}, { id: 0 })],
  ['replace and no delay', (b) => b.next(['a'], { isReplacing: true })],
])('a batch with %s is refused', (_, packetOf) => {
  const b = new IdsBench()
  expect(b.answers(packetOf(b))).toMatchObject([{ code: 'INVALID_ARGUMENT' }])
  expect(b.dataBatches()).toEqual([])
})

test('a transaction is stored without its duplicates, and once if it is sent again after a crash', () => {
  const b = new IdsBench()
  b.answers(b.next(['a1']))
  const texts = [['a2'], ['p'], ['b1', 'a3', 'c1'], ['b2']]
  const transact: Packet = {
    ...{ type: PacketType.TRANSACT, requestId: 50, acks: [], call: { caller: 9, number: 7, floor: 0, heldMs: 0 } },
    batches: texts.map((each) => batchOf('orders', each)),
    ids: texts.map((each) => (each[0] === 'p' ? null : idsOf(each))),
  }
  const answers = b.answers(transact)
  const { a1, p, b1 } = b.stored()
  expect(answers).toMatchObject([
    { baseOffsets: [-1, p, b1, -1], duplicates: [[0, 1, a1], [], [1, 1, a1], [0, 1, b1]] },
  ])
  b.crash()
  b.reconnect()
  expect(b.answers(transact)).toEqual(answers)
  expect(Object.keys(b.stored())).toEqual(['a1', 'p', 'b1', 'c1'])
})
