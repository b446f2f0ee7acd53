import { concatBytes } from '@gomq/protocol'
import * as fc from 'fast-check'
import mqtt, { type Packet } from 'mqtt-packet'
import { expect, test } from 'vitest'
import type { MqttAnswer, Qos } from '../../../src/codec/mqtt-packet.js'
import { PacketWriter } from '../../../src/codec/packet-writer.js'
import { decodeRequest } from '../../../src/codec/request-decoder.js'

const publish = fc
  .record({
    topic: fc.string({ unit: 'grapheme', minLength: 1, maxLength: 200 }).filter((topic) => !topic.includes('\0')),
    payload: fc.oneof(fc.uint8Array({ maxLength: 300 }), fc.constant(new Uint8Array(20_000).fill(7))),
    qos: fc.constantFrom<Qos>(0, 1, 2),
    dup: fc.boolean(),
    retain: fc.boolean(),
    messageId: fc.integer({ min: 1, max: 0xffff }),
  })
  .map(({ messageId, qos, dup, ...message }): MqttAnswer => {
    return { cmd: 'publish', ...message, qos, dup: dup && qos > 0, ...(qos > 0 && { messageId }) }
  })
const confirmation = fc.record({
  cmd: fc.constantFrom('puback' as const, 'pubrec' as const, 'pubrel' as const, 'pubcomp' as const),
  messageId: fc.integer({ min: 1, max: 0xffff }),
})
const other = fc.constantFrom<MqttAnswer>({ cmd: 'pingresp' }, { cmd: 'suback', messageId: 3, granted: [0, 128] })

/** The bytes that MQTT.js writes for a packet. */
function generated(packet: MqttAnswer): Uint8Array {
  const whole = packet.cmd === 'publish' ? { ...packet, payload: Buffer.from(packet.payload) } : packet
  return mqtt.generate(whole as Packet, { protocolVersion: 4 })
}

test('packets have the same bytes as in MQTT.js, in order and in any number', async () => {
  await fc.assert(
    fc.property(fc.array(fc.array(fc.oneof(publish, confirmation, other)), { maxLength: 5 }), (rounds) => {
      const writer = new PacketWriter()
      const taken: Uint8Array[] = []
      for (const packets of rounds) {
        for (const packet of packets) writer.add(packet, 4)
        taken.push(...writer.take())
      }
      const expected = rounds.flat().map(generated)
      expect(Buffer.compare(concatBytes(taken), concatBytes(expected))).toBe(0)
      expect(writer.isEmpty).toBe(true)
    }),
  )
})

test('a message or its answer is the same after encoding and decoding', async () => {
  await fc.assert(
    fc.property(fc.oneof(publish, confirmation), (packet) => {
      expect(decodeRequest(Uint8Array.from(generated(packet)), 4)).toEqual(packet)
    }),
  )
})
