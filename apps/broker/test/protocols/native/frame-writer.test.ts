import { concatBytes, decodePacket, FrameSplitter, type Packet, PacketType } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { FrameWriter } from '../../../src/protocols/native/frame-writer.js'

const small: Packet = { type: PacketType.PINGRESP, requestId: 7 }
const delivery = (bytes: number): Packet => ({
  type: PacketType.DELIVER,
  subscriptionId: 3,
  header: null,
  ranges: null,
  payload: new Uint8Array(bytes).fill(bytes),
})

test('small frames are sent as one chunk, and large payloads without a copy, all in order', () => {
  const writer = new FrameWriter()
  const large = delivery(10_000)
  const packets = [small, small, delivery(50), large, small, delivery(20_000)]
  for (const packet of packets) writer.add(packet)
  const chunks = writer.take()
  expect(chunks).toHaveLength(4)
  expect(chunks[1]).toBe(large.type === PacketType.DELIVER ? large.payload : undefined)
  const splitter = new FrameSplitter(1_000_000)
  splitter.push(concatBytes(chunks))
  expect(packets.map(() => decodePacket(splitter.next()!))).toEqual(packets)
  expect(splitter.next()).toBeUndefined()
  expect(writer.take()).toEqual([])
})

test.each([
  {},
  { afterCrash: 'started' },
  { interruptions: 1 },
  { topics: [['a'], []] },
  { turns: [1, 0] },
  { isNearlyFull: true },
  { clockMs: 2 ** 40, sinceClockMs: 0 },
  { postponements: [2 ** 40, 3] },
  { suspensions: [2 ** 40, 3] },
])('a dispatch with %j is read as it was written', (more) => {
  const writer = new FrameWriter()
  const packet = { ...delivery(10_000), type: PacketType.DISPATCH, dispatchId: 1, attempt: 2, ...more } as Packet
  writer.add(packet)
  const missing = { afterCrash: null, interruptions: null, topics: null, turns: null, isNearlyFull: null }
  const chunks = writer.take()
  expect(chunks[1]).toBe('payload' in packet && packet.payload)
  const splitter = new FrameSplitter(1_000_000)
  splitter.push(concatBytes(chunks))
  expect(decodePacket(splitter.next()!)).toEqual({
    ...missing,
    clockMs: null,
    sinceClockMs: null,
    postponements: null,
    suspensions: null,
    ...packet,
  })
})

test('subscribers share the bytes of a delivery, but only if their frames are the same', () => {
  const written = (packet: Packet) => {
    const writer = new FrameWriter()
    writer.add(packet)
    return writer.take()[0]!
  }
  const first = delivery(50)
  expect(written({ ...first })).toBe(written({ ...first }))
  const changes = [{ subscriptionId: 4 }, { ranges: [0, 1] }, { payload: new Uint8Array(50) }, delivery(51)]
  for (const change of changes) {
    const other = { ...first, ...change } as Packet
    expect(decodePacket(written(first).subarray(4))).toEqual(first)
    expect(decodePacket(written(other).subarray(4))).toEqual(other)
  }
})

const page = (requestId: number, bytes = 1) => ({ requestId, offsets: [9], chunks: [new Uint8Array(bytes)] })
const pages = (...all: ReturnType<typeof page>[]): Packet => ({ type: PacketType.PAGES, pages: all })
const written = (...requestIds: number[]): Packet => ({ type: PacketType.WRITTEN, requestIds })

function sentFor(packets: readonly Packet[]): Packet[] {
  const [writer, splitter] = [new FrameWriter(), new FrameSplitter(1_000_000)]
  for (const packet of packets) writer.add(packet)
  splitter.push(concatBytes(writer.take()))
  const sent: Packet[] = []
  for (let frame = splitter.next(); frame; frame = splitter.next()) sent.push(decodePacket(frame))
  return sent
}

test('pages and confirmed writes are joined, and no other packet passes them', () => {
  const sent = sentFor([pages(page(1)), written(2), pages(page(3)), written(4), small, pages(page(5))])
  expect(sent).toEqual([pages(page(1), page(3)), written(2, 4), small, pages(page(5))])
})

test('a list ends at 1,000 entries or 128 KiB, and a larger entry is alone', () => {
  const ids = Array.from({ length: 1_001 }, (_, id) => id)
  expect(sentFor(ids.map((id) => written(id)))).toEqual([written(...ids.slice(0, -1)), written(1_000)])
  const sent = sentFor([60_000, 60_000, 60_000, 200_000, 1].map((bytes, id) => pages(page(id, bytes))))
  expect(sent.map((packet) => packet.type === PacketType.PAGES && packet.pages.length)).toEqual([2, 1, 1, 1])
})
