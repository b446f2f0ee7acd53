import type { PendingOutput } from './pending-output.js'

/** The chunks that one wire has not sent yet. They count towards the output of all wires. */
export class WireOutput {
  readonly #all: PendingOutput
  readonly #chunks: Uint8Array[] = []
  #bytes = 0

  constructor(all: PendingOutput) {
    this.#all = all
  }

  /** Includes the part of the first chunk that was sent. */
  get bytes(): number {
    return this.#bytes
  }

  /** Called when the wire has got these chunks, and `pendingBytes` of all its chunks are not sent. */
  handleWritten(chunks: readonly Uint8Array[], pendingBytes: number): void {
    for (const chunk of chunks) {
      this.#chunks.push(chunk)
      this.#bytes += chunk.byteLength
      this.#all.add(chunk)
    }
    this.handleSent(pendingBytes)
  }

  /** Called when the wire has sent or dropped all but its last `pendingBytes`. */
  handleSent(pendingBytes: number): void {
    let count = 0
    for (const chunk of this.#chunks) {
      if (this.#bytes - chunk.byteLength < pendingBytes) break
      this.#bytes -= chunk.byteLength
      this.#all.remove(chunk)
      count++
    }
    if (count === 0) return
    this.#chunks.copyWithin(0, count).length -= count
    this.#all.admitNext()
  }
}
