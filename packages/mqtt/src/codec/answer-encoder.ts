import { FieldWriter } from './field-writer.js'
import type { MqttAnswer, MqttConfirmation, MqttMessage } from './mqtt-packet.js'
import { encodeProperties } from './properties.js'

/** First byte of each acknowledgement packet: type and flags. */
export const CONFIRMATION_HEAD: Readonly<Record<MqttConfirmation['cmd'], number>> = {
  puback: 0x40,
  pubrec: 0x50,
  pubrel: 0x62,
  pubcomp: 0x70,
}

/** First byte of each other packet that a broker sends, except PUBLISH. */
const HEAD: Readonly<Record<Exclude<MqttAnswer['cmd'], 'publish'>, number>> = {
  ...CONFIRMATION_HEAD,
  connack: 0x20,
  suback: 0x90,
  unsuback: 0xb0,
  pingresp: 0xd0,
  disconnect: 0xe0,
}

/** Encodes any packet that the broker sends, except PUBLISH. */
export function encodeAnswer(packet: Exclude<MqttAnswer, MqttMessage>, protocolVersion: number): Uint8Array {
  const fields = new FieldWriter()
  writeFields(fields, packet, protocolVersion)
  const body = fields.take()
  const bytes = new FieldWriter()
  bytes.u8(HEAD[packet.cmd])
  bytes.variable(body.byteLength)
  bytes.raw(body)
  return bytes.take()
}

function writeFields(fields: FieldWriter, packet: Exclude<MqttAnswer, MqttMessage>, protocolVersion: number): void {
  const hasProperties = protocolVersion === 5
  switch (packet.cmd) {
    case 'connack':
      fields.u8(packet.sessionPresent ? 1 : 0)
      fields.u8(packet.returnCode)
      if (hasProperties) fields.raw(encodeProperties(packet.properties ?? {}))
      return
    case 'suback':
    case 'unsuback':
      fields.u16(packet.messageId)
      if (hasProperties) fields.raw(encodeProperties(packet.properties ?? {}))
      if (packet.cmd === 'suback' || hasProperties) fields.raw(Uint8Array.from(packet.granted))
      return
    case 'disconnect':
      fields.u8(packet.reasonCode)
      fields.raw(encodeProperties(packet.properties ?? {}))
      return
    case 'pingresp':
      return
    default:
      fields.u16(packet.messageId)
      if (packet.reasonCode === undefined) return
      fields.u8(packet.reasonCode)
      if (packet.properties !== undefined) fields.raw(encodeProperties(packet.properties))
  }
}
