import {
  countedBytesOf,
  encodeAroundPayload,
  encodeFrame,
  OutputList,
  type Packet,
  PacketType,
  type PushedPage,
} from '@gomq/protocol'
import { JOINED_FRAME_BYTES_MAX } from '../../limits.js'
import { SharedFrames } from './shared-frames.js'

const SHARED = new SharedFrames()

/**
 * Collects the packets of one step and returns them in few chunks. Small frames are joined into one chunk. The payload
 * of a large DELIVER or DISPATCH is a chunk of its own, so it is not copied. One write of a hundred joined frames takes
 * a seventh of the time of a hundred writes, and a third of the time of one `writev`.
 *
 * The engine makes a PAGES or WRITTEN for each entry. Those that follow each other become one packet.
 */
export class FrameWriter {
  #chunks: Uint8Array[] = []
  /** Small frames since the last large one. */
  #small: Uint8Array[] = []
  /** Most connections never need them. */
  #lists: { readonly pages: OutputList<PushedPage>; readonly written: OutputList<number> } | undefined

  add(packet: Packet): void {
    if (packet.type === PacketType.PAGES) {
      for (const page of packet.pages) this.#openLists().pages.add(page, countedBytesOf(page.chunks))
      return
    }
    if (packet.type === PacketType.WRITTEN) {
      for (const requestId of packet.requestIds) this.#openLists().written.add(requestId, 0)
      return
    }
    // The answer to a reader must not pass its pages.
    this.#endLists()
    if (packet.type === PacketType.DELIVER) this.#addPayload(SHARED.headOf(packet), packet.payload)
    else if (packet.type === PacketType.DISPATCH) {
      const [head, tail] = encodeAroundPayload(packet)
      this.#addPayload(head, packet.payload)
      if (tail.byteLength > 0) this.#small.push(tail)
    } else this.#small.push(encodeFrame(packet))
  }

  /** Adds bytes that are not a frame, for a client that speaks another protocol. */
  addBytes(bytes: Uint8Array): void {
    this.#small.push(bytes)
  }

  /** The output added since the last call, in order. */
  take(): Uint8Array[] {
    this.#endLists()
    this.#joinSmall()
    const chunks = this.#chunks
    this.#chunks = []
    return chunks
  }

  #openLists() {
    return (this.#lists ??= {
      pages: new OutputList((pages) => this.#small.push(encodeFrame({ type: PacketType.PAGES, pages }))),
      written: new OutputList((requestIds) => this.#small.push(encodeFrame({ type: PacketType.WRITTEN, requestIds }))),
    })
  }

  #endLists(): void {
    this.#lists?.pages.flush()
    this.#lists?.written.flush()
  }

  #addPayload(head: Uint8Array, payload: Uint8Array): void {
    this.#small.push(head)
    if (payload.byteLength <= JOINED_FRAME_BYTES_MAX) this.#small.push(payload)
    else {
      this.#joinSmall()
      this.#chunks.push(payload)
    }
  }

  #joinSmall(): void {
    if (this.#small.length === 0) return
    this.#chunks.push(this.#small.length === 1 ? this.#small[0]! : SHARED.join(this.#small))
    this.#small = []
  }
}
