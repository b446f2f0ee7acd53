import { encodeUtf8 } from '@gomq/protocol'

const BYTES_MIN = 64

/**
 * Writes the fields of an MQTT packet, or MQTT 5 properties. For speed, {@link PacketWriter} writes plain
 * acknowledgements and the other fields of PUBLISH without this class.
 */
export class FieldWriter {
  #buffer: Uint8Array = new Uint8Array(BYTES_MIN)
  #bytes = 0

  u8(value: number): void {
    this.#reserve(1)
    this.#buffer[this.#bytes++] = value
  }

  u16(value: number): void {
    this.u8(value >>> 8)
    this.u8(value)
  }

  u32(value: number): void {
    this.u16(value >>> 16)
    this.u16(value)
  }

  /** Writes a variable byte integer in its shortest form [MQTT-1.5.5-1]. */
  variable(value: number): void {
    let rest = value
    for (; rest > 0x7f; rest >>>= 7) this.u8((rest & 0x7f) | 0x80)
    this.u8(rest)
  }

  /** Writes a two-byte length, then the bytes (at most 65,535). */
  bytes(value: Uint8Array): void {
    this.u16(value.byteLength)
    this.raw(value)
  }

  /** Writes a two-byte length, then the text in UTF-8 (at most 65,535 bytes). */
  text(value: string): void {
    this.bytes(encodeUtf8(value))
  }

  /** Writes the bytes without a length. */
  raw(value: Uint8Array): void {
    this.#reserve(value.byteLength)
    this.#buffer.set(value, this.#bytes)
    this.#bytes += value.byteLength
  }

  /** Returns the written bytes as a view of the writer's buffer. Call it last. */
  take(): Uint8Array {
    return this.#buffer.subarray(0, this.#bytes)
  }

  #reserve(bytes: number): void {
    if (this.#bytes + bytes <= this.#buffer.byteLength) return
    const grown = new Uint8Array(Math.max(2 * this.#buffer.byteLength, this.#bytes + bytes))
    grown.set(this.#buffer.subarray(0, this.#bytes))
    this.#buffer = grown
  }
}
