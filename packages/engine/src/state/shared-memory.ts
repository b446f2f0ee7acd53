/** Bytes that a part may always take, so that it can go on when the others have filled the memory. */
const PART_BYTES_MIN: number = 32 * 1024

/**
 * Memory that many groups share, for what they can do without. Each may take as much as it leaves free. So a single
 * group gets half, and some is always left for the next one.
 */
export class SharedMemory {
  bytes = 0
  bytesMax: number

  constructor(bytesMax: number = Number.POSITIVE_INFINITY) {
    this.bytesMax = bytesMax
  }
}

/** What one group takes of a {@link SharedMemory}. */
export class MemoryPart {
  readonly #memory: SharedMemory
  #bytes = 0

  constructor(memory: SharedMemory) {
    this.#memory = memory
  }

  get bytes(): number {
    return this.#bytes
  }

  /** Must be set to 0 when the group ends. */
  set bytes(bytes: number) {
    this.#memory.bytes += bytes - this.#bytes
    this.#bytes = bytes
  }

  /** From 1 on, the group must take no more. */
  get fill(): number {
    return this.#bytes / Math.max(PART_BYTES_MIN, this.#memory.bytesMax - this.#memory.bytes)
  }
}
