import { expect, test } from 'vitest'
import type { DeliverPacket } from '../../src/packets/deliver.js'
import { encodeFrameHead } from '../../src/packets/packet.js'
import { PacketType } from '../../src/packets/packet-type.js'
import { decodeWholeDelivery } from '../../src/packets/whole-delivery.js'
import { concatBytes } from '../../src/wire/bytes.js'

const payload = Uint8Array.from({ length: 300 }, (_, i) => i)
const packet: DeliverPacket = { type: PacketType.DELIVER, subscriptionId: 127, header: null, ranges: null, payload }
const frame = concatBytes([encodeFrameHead(packet), payload]).subarray(4)

test("the broker's usual delivery needs no general decoder", () => {
  expect(decodeWholeDelivery(frame)).toEqual(packet)
})

test('a frame with another head or length is left to the general decoder', () => {
  const changed = Array.from({ length: 10 }, (_, at) => frame.map((byte, i) => (i === at ? byte + 1 : byte)))
  for (const other of [...changed, frame.subarray(0, -1), frame.subarray(0, 6), concatBytes([frame, payload])])
    expect(decodeWholeDelivery(other)).toBeUndefined()
})
