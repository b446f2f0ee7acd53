import { type EngineAnswer, type PacketIdChanges, PacketType, SessionPacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { batchOf } from '../support/client-batch.js'
import { connected, type EngineBench } from '../support/engine-bench.js'

const NOTHING: PacketIdChanges = { received: [], released: [], sending: [], delivered: [], done: [] }

const answers = (bench: EngineBench, requestId: number): EngineAnswer[] =>
  ((bench.sent.get(1) as EngineAnswer[] | undefined) ?? []).filter(
    (packet) => 'requestId' in packet && packet.requestId === requestId,
  )

function resume(bench: EngineBench): EngineAnswer | undefined {
  bench.engine.handlePacket(1, { type: SessionPacketType.RESUME, requestId: 100 }, bench.nowMs)
  bench.commitAll()
  return answers(bench, 100)[0]
}

function keep(bench: EngineBench, changes: Partial<PacketIdChanges>): void {
  const packet = { type: SessionPacketType.KEEP_PACKET_IDS, requestId: 101, changes: { ...NOTHING, ...changes } }
  bench.engine.handlePacket(1, packet, bench.nowMs)
}

test('a resumed session is stored without content', () => {
  const bench = connected()
  expect(resume(bench)).toMatchObject({ type: SessionPacketType.RESUMED, subscriptions: [], received: [], sent: [] })
  expect(bench.engine.stats['sessions']).toBe(1)
})

test('a message and its packet id are stored together, and the answer is sent when both are safe', () => {
  const bench = connected()
  const batch = batchOf('a', ['x'], { qos: 2 })
  const packet = { type: SessionPacketType.PUBLISH_ONCE, requestId: 102, batch, packetIds: [7] }
  bench.engine.handlePacket(1, packet, bench.nowMs)
  bench.commit(bench.log.length - 1)
  expect(answers(bench, 102)).toEqual([])
  bench.commitAll()
  expect(answers(bench, 102)).toMatchObject([{ type: PacketType.PUBACK }])
  bench.crash()
  bench.connect(1, 'c')
  expect(resume(bench)).toMatchObject({ received: [7] })
})

test('the packet id of a duplicate is stored, too, so that the message is not stored when it is sent again later', () => {
  const bench = connected()
  const dedupe = { dedupeId: 'e1', dedupeMs: 1000, callId: 1, heldMs: 0, isReplacing: false }
  for (const packetId of [7, 8]) {
    const batch = batchOf('a', ['x'], { qos: 2 })
    const packet = { type: SessionPacketType.PUBLISH_ONCE, requestId: packetId, batch, packetIds: [packetId], dedupe }
    bench.engine.handlePacket(1, packet, bench.nowMs)
  }
  bench.commit(bench.log.length - 1)
  expect(answers(bench, 8), 'its packet id is not safe yet').toEqual([])
  bench.commitAll()
  const [first] = answers(bench, 7)
  expect(answers(bench, 8)).toEqual([{ ...first, requestId: 8 }])
  expect(bench.dataBatches()).toHaveLength(1)
  bench.crash()
  bench.connect(1, 'c')
  expect(resume(bench)).toMatchObject({ received: [7, 8] })
})

test('a packet id to the client belongs to its offset until the client has released it', () => {
  const bench = connected()
  keep(bench, { sending: [3, 40, 4, 41] })
  expect(answers(bench, 101)).toEqual([])
  bench.commitAll()
  expect(answers(bench, 101)).toEqual([{ type: PacketType.ACKED, requestId: 101 }])
  keep(bench, { delivered: [3], done: [4] })
  bench.commitAll()
  bench.crash()
  bench.connect(1, 'c')
  expect(resume(bench)).toMatchObject({ sent: [{ packetId: 3, offset: 40, isReceived: true }] })
})

test('a packet id can be released and used again in one record', () => {
  const bench = connected()
  keep(bench, { received: [7], sending: [3, 40] })
  keep(bench, { released: [7], received: [7], done: [3], sending: [3, 44] })
  bench.commitAll()
  bench.crash()
  bench.connect(1, 'c')
  expect(resume(bench)).toMatchObject({ received: [7], sent: [{ packetId: 3, offset: 44, isReceived: false }] })
})

test("a session's packet ids are removed with it", () => {
  const bench = connected()
  resume(bench)
  keep(bench, { received: [1], sending: [2, 50] })
  bench.commitAll()
  bench.crash()
  bench.commitAll()
  bench.connect(1, 'c', { cleanSession: true })
  bench.sent.clear()
  expect(resume(bench)).toMatchObject({ received: [], sent: [] })
})

test('after a restore the packet ids of earlier messages are free, so a new message with such an id is stored', () => {
  const bench = connected()
  resume(bench)
  keep(bench, { received: [7, 8], sending: [3, 40] })
  bench.commitAll()
  bench.restore(bench.logEnd, 1_000_000)
  bench.connect(1, 'c')
  expect(resume(bench)).toMatchObject({ received: [], sent: [{ packetId: 3 }] })
  keep(bench, { received: [8] })
  bench.commitAll()
  bench.crash()
  bench.connect(1, 'c')
  expect(resume(bench)).toMatchObject({ received: [8], sent: [{ packetId: 3 }] })
})
