/** A smaller chunk counts for each wire. Its places in the queues take much of the memory that sharing saves. */
const SHARED_CHUNK_BYTES_MIN = 128

/**
 * Counts the output that all wires have not sent yet. Beyond its limit the output is crowded: connections are blocked
 * sooner, and large reads from the log wait here. Memory that several wires share counts once.
 */
export class PendingOutput {
  readonly #bytesMax: number
  #bytes = 0
  /** The sum of the pending chunks in each buffer. No more than the size of the buffer counts. */
  readonly #byBuffer = new Map<ArrayBufferLike, number>()
  /** In the order of their arrival. */
  readonly #waiting = new Set<() => void>()

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get isCrowded(): boolean {
    return this.#bytes > this.#bytesMax
  }

  /** Whether a read waits for memory that unread output takes. */
  get isInTheWay(): boolean {
    return this.isCrowded && this.#waiting.size > 0
  }

  add(chunk: Uint8Array): void {
    this.#count(chunk, chunk.byteLength)
  }

  /** Called when a chunk was sent or dropped. The caller must call {@link admitNext} after its last chunk. */
  remove(chunk: Uint8Array): void {
    this.#count(chunk, -chunk.byteLength)
  }

  /** Calls `read` when there is space again. Its caller must call {@link admitNext} after it has used the result. */
  wait(read: () => void): void {
    this.#waiting.add(read)
  }

  /** Starts the read that has waited longest, if there is space. The results of all would crowd the output again. */
  admitNext(): void {
    if (this.#waiting.size === 0 || this.isCrowded) return
    const [read] = this.#waiting
    this.#waiting.delete(read!)
    read!()
  }

  /** Drops the reads that wait. */
  stop(): void {
    this.#waiting.clear()
  }

  #count(chunk: Uint8Array, bytes: number): void {
    if (chunk.byteLength < SHARED_CHUNK_BYTES_MIN) {
      this.#bytes += bytes
      return
    }
    const { buffer } = chunk
    const before = this.#byBuffer.get(buffer) ?? 0
    const after = before + bytes
    if (after === 0) this.#byBuffer.delete(buffer)
    else this.#byBuffer.set(buffer, after)
    this.#bytes += Math.min(after, buffer.byteLength) - Math.min(before, buffer.byteLength)
  }
}
