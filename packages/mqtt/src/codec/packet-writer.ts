import { encodeUtf8 } from '@gomq/protocol'
import { CONFIRMATION_HEAD, encodeAnswer } from './answer-encoder.js'
import type { MqttAnswer, MqttConfirmation, MqttMessage } from './mqtt-packet.js'

/** Payloads up to this size are copied into the buffer; larger ones are passed by reference. */
const JOINED_PAYLOAD_BYTES_MAX: number = 8 * 1024

const BUFFER_BYTES_MIN = 64
const BUFFER_BYTES_MAX: number = 64 * 1024

/**
 * The empty buffer that all idle clients share. A new one for each client would cost time, mostly in the garbage
 * collector.
 */
const NO_BYTES: Uint8Array = new Uint8Array(0)

/** Caches the encoded topic of the last message, because the next message often has the same topic. */
const lastTopic = { text: '', utf8: NO_BYTES }

/**
 * Collects the packets for one client in few chunks. It writes PUBLISH and its acknowledgements directly into the
 * buffer, because nearly all packets are of these types. A separate buffer for each packet would take several times as
 * long.
 */
export class PacketWriter {
  #chunks: Uint8Array[] = []
  #buffer: Uint8Array = NO_BYTES
  #bytes = 0
  /** Size of the last finished buffer. The next one is often as large. */
  #lastBytes = 0

  get isEmpty(): boolean {
    return this.#bytes === 0 && this.#chunks.length === 0
  }

  add(packet: MqttAnswer, protocolVersion: number): void {
    if (packet.cmd === 'publish') return this.#addPublish(packet)
    if (packet.cmd in CONFIRMATION_HEAD && (packet as MqttConfirmation).reasonCode === undefined)
      return this.#addConfirmation(packet as MqttConfirmation)
    const bytes = encodeAnswer(packet, protocolVersion)
    this.#reserve(bytes.byteLength)
    this.#addBytes(bytes)
  }

  /** Returns the bytes that were added since the last call, in order. */
  take(): Uint8Array[] {
    this.#finishBuffer()
    const chunks = this.#chunks
    this.#chunks = []
    return chunks
  }

  #addPublish({ topic, payload, qos, dup, retain, messageId, encodedProperties }: MqttMessage): void {
    if (topic !== lastTopic.text) {
      lastTopic.utf8 = encodeUtf8(topic) as Uint8Array<ArrayBuffer>
      lastTopic.text = topic
    }
    const { utf8 } = lastTopic
    const isJoined = payload.byteLength <= JOINED_PAYLOAD_BYTES_MAX
    let length = 2 + utf8.byteLength + (qos > 0 ? 2 : 0) + payload.byteLength
    if (encodedProperties !== undefined) length += encodedProperties.byteLength
    this.#reserve(5 + length - (isJoined ? 0 : payload.byteLength))
    this.#addByte(0x30 | (dup ? 8 : 0) | (qos << 1) | (retain ? 1 : 0))
    for (let rest = length; ; rest >>>= 7) {
      this.#addByte(rest > 0x7f ? (rest & 0x7f) | 0x80 : rest)
      if (rest <= 0x7f) break
    }
    this.#addU16(utf8.byteLength)
    this.#addBytes(utf8)
    if (qos > 0) this.#addU16(messageId!)
    if (encodedProperties !== undefined) this.#addBytes(encodedProperties)
    if (isJoined) return this.#addBytes(payload)
    this.#finishBuffer()
    this.#chunks.push(payload)
  }

  #addConfirmation({ cmd, messageId }: MqttConfirmation): void {
    this.#reserve(4)
    this.#addByte(CONFIRMATION_HEAD[cmd])
    this.#addByte(2)
    this.#addU16(messageId)
  }

  #addByte(byte: number): void {
    this.#buffer[this.#bytes++] = byte
  }

  #addU16(value: number): void {
    this.#buffer[this.#bytes++] = value >>> 8
    this.#buffer[this.#bytes++] = value
  }

  #addBytes(bytes: Uint8Array): void {
    this.#buffer.set(bytes, this.#bytes)
    this.#bytes += bytes.byteLength
  }

  #reserve(bytes: number): void {
    if (this.#bytes + bytes <= this.#buffer.byteLength) return
    const wanted = Math.max(BUFFER_BYTES_MIN, Math.min(this.#lastBytes, BUFFER_BYTES_MAX), 2 * this.#buffer.byteLength)
    if (this.#buffer.byteLength < BUFFER_BYTES_MAX) {
      const grown = new Uint8Array(Math.max(wanted, this.#bytes + bytes))
      grown.set(this.#buffer.subarray(0, this.#bytes))
      this.#buffer = grown
      return
    }
    this.#finishBuffer()
    this.#buffer = new Uint8Array(Math.max(BUFFER_BYTES_MAX, bytes))
  }

  /** Moves the buffer to the output. It must not change afterwards, so the next chunk gets new memory. */
  #finishBuffer(): void {
    if (this.#bytes === 0) return
    this.#chunks.push(this.#buffer.subarray(0, this.#bytes))
    this.#lastBytes = this.#bytes
    this.#buffer = NO_BYTES
    this.#bytes = 0
  }
}
