import { concatBytes, type DeliverPacket, encodeFrameHead } from '@gomq/protocol'

/**
 * Remembers the last encoded delivery. The subscribers of a topic mostly get the same frame, one after another. With
 * ten thousand subscribers, encoding the frame for each of them would block the event loop twice as long.
 */
export class SharedFrames {
  #head: { readonly subscriptionId: number; readonly payloadBytes: number; readonly bytes: Uint8Array } | undefined
  #joined: { readonly parts: readonly Uint8Array[]; readonly bytes: Uint8Array } | undefined

  headOf(packet: DeliverPacket): Uint8Array {
    const { subscriptionId, header, ranges, payload } = packet
    if (header !== null || ranges !== null) return encodeFrameHead(packet)
    if (this.#head?.subscriptionId !== subscriptionId || this.#head.payloadBytes !== payload.byteLength)
      this.#head = { subscriptionId, payloadBytes: payload.byteLength, bytes: encodeFrameHead(packet) }
    return this.#head.bytes
  }

  /** Like `concatBytes`. The parts must never change. */
  join(parts: readonly Uint8Array[]): Uint8Array {
    const last = this.#joined
    if (last?.parts.length === parts.length && parts.every((part, at) => part === last.parts[at])) return last.bytes
    this.#joined = { parts, bytes: concatBytes(parts) }
    return this.#joined.bytes
  }
}
