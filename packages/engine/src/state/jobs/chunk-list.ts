import { CHUNK_OVERHEAD_BYTES } from '@gomq/protocol'

/** Most chunks in one block. A snapshot has a row for each block, which takes only a small part of a turn. */
const BLOCK_CHUNKS = 256

/** Memory for a block without its characters. */
const BLOCK_BYTES = 40

/** Chunks with ascending offsets, and what each counts against the limit of an output. */
export interface Chunks {
  readonly offsets: readonly number[]
  readonly sizes: readonly number[]
}

/**
 * The chunks of one output, in about three bytes each. A block is a string, because that takes one byte for each
 * character and no spare space. It has two varints for each chunk:
 *
 *     [offset][size of the value][distance to the next offset][size of the value]...
 */
export class ChunkList {
  /** All but the last are full. */
  readonly #blocks: string[] = []
  #count = 0
  #bytes = 0
  #characters = 0
  #last = -1

  get count(): number {
    return this.#count
  }

  /** The sum of the sizes. */
  get bytes(): number {
    return this.#bytes
  }

  /** The offset of the last chunk; -1: there is none. */
  get last(): number {
    return this.#last
  }

  get memoryBytes(): number {
    return BLOCK_BYTES * this.#blocks.length + this.#characters
  }

  /** @param chunks  above {@link last} */
  append({ offsets, sizes }: Chunks): void {
    for (let i = 0; i < offsets.length;) {
      const open = this.#count % BLOCK_CHUNKS === 0 ? '' : this.#blocks.pop()!
      const codes: number[] = []
      do {
        writeVarint(codes, offsets[i]! - (this.#count % BLOCK_CHUNKS === 0 ? 0 : this.#last))
        writeVarint(codes, sizes[i]! - CHUNK_OVERHEAD_BYTES)
        this.#bytes += sizes[i]!
        this.#last = offsets[i++]!
      } while (++this.#count % BLOCK_CHUNKS !== 0 && i < offsets.length)
      // With `+`, V8 would keep a node of 32 bytes for each write.
      this.#blocks.push([open, String.fromCharCode(...codes)].join(''))
      this.#characters += codes.length
    }
  }

  /** Removes the chunks from this offset on. @returns their offsets */
  discardFrom(from: number): number[] {
    if (from > this.#last) return []
    // These blocks include the chunk before `from`, which becomes the last one.
    const blocks = this.#blocks.splice(this.#indexOf(from - 1))
    const { offsets, sizes } = unpack(blocks)
    for (const block of blocks) this.#characters -= block.length
    for (const size of sizes) this.#bytes -= size
    this.#count -= offsets.length
    this.#last = -1
    const discarded = offsets.splice(offsets.findIndex((offset) => offset >= from))
    this.append({ offsets, sizes })
    return discarded
  }

  /**
   * The blocks from the one that would have this offset. The last block leaves out its chunks below the offset, because
   * live readers ask for its end after each write. The list may change between two blocks.
   */
  *blocksFrom(offset: number): Generator<Chunks> {
    const blocks = this.#blocks
    for (let i = this.#indexOf(offset); i < blocks.length; i++)
      yield i === blocks.length - 1 ? unpackEnd(blocks[i]!, this.#last, offset) : unpack([blocks[i]!])
  }

  /** The last block that begins at or below the offset, or else the first. */
  #indexOf(offset: number): number {
    let low = 0
    for (let high = this.#blocks.length - 1; low < high;) {
      const middle = (low + high + 1) >>> 1
      if (readVarint(this.#blocks[middle]!, { at: 0 }) <= offset) low = middle
      else high = middle - 1
    }
    return low
  }
}

function unpack(blocks: readonly string[]): { offsets: number[]; sizes: number[] } {
  const [offsets, sizes]: [number[], number[]] = [[], []]
  for (const block of blocks)
    for (let offset = 0, position = { at: 0 }; position.at < block.length;) {
      offset += readVarint(block, position)
      offsets.push(offset)
      sizes.push(CHUNK_OVERHEAD_BYTES + readVarint(block, position))
    }
  return { offsets, sizes }
}

/** Reads a block backwards, down to the offset `from`. @param last  the offset of its last chunk */
function unpackEnd(block: string, last: number, from: number): Chunks {
  const [offsets, sizes]: [number[], number[]] = [[], []]
  for (let offset = last, end = block.length; end > 0 && offset >= from;) {
    end = varintStartOf(block, varintStartOf(block, end))
    const position = { at: end }
    offsets.push(offset)
    offset -= readVarint(block, position)
    sizes.push(CHUNK_OVERHEAD_BYTES + readVarint(block, position))
  }
  return { offsets: offsets.reverse(), sizes: sizes.reverse() }
}

/** Where the varint begins that ends before `end`. */
function varintStartOf(block: string, end: number): number {
  let at = end - 1
  while (at > 0 && block.charCodeAt(at - 1) & 128) at--
  return at
}

/** Seven bits in each character, the lowest first. Offsets exceed 32 bits, so it divides and does not shift. */
function writeVarint(codes: number[], value: number): void {
  let rest = value
  for (; rest >= 128; rest = Math.floor(rest / 128)) codes.push(128 + (rest % 128))
  codes.push(rest)
}

function readVarint(block: string, position: { at: number }): number {
  for (let value = 0, unit = 1; ; unit *= 128) {
    const code = block.charCodeAt(position.at++)
    value += (code & 127) * unit
    if (!(code & 128)) return value
  }
}
