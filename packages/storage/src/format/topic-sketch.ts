import type { Offset } from '@gomq/protocol'
import { ENTRIES_TAKEN_AT_ONCE, PREFIX_LEVELS_MAX, SKETCH_BLOCK_TOPICS } from '../limits.js'
import { BloomFilter } from './bloom-filter.js'
import { FNV_FACTOR, FNV_START } from './names-by-hash.js'
import type { IndexedBatches } from './segment-index.js'

const SLASH = 0x2f

/** Memory for the objects of a block. */
const BLOCK_BYTES = 256

/**
 * Says where a sealed segment has no batches of a topic, without its index. The segment is divided into blocks. Each
 * has a Bloom filter of the prefixes of its topics: for `a/b/c` these are `a`, `a/b` and `a/b/c`.
 */
export class TopicSketch {
  readonly #blocks: { readonly endOffset: Offset; readonly prefixes: BloomFilter }[] = []
  #entryCount = 0
  #memoryBytes = 0

  get memoryBytes(): number {
    return this.#memoryBytes
  }

  /** Adds the next block, unless the whole segment is covered. */
  extend(index: IndexedBatches): void {
    if (this.#blocks.at(-1)?.endOffset === index.endOffset) return
    const end = Math.min(index.count, this.#entryCount + ENTRIES_TAKEN_AT_ONCE)
    const topics = new Set<number>()
    while (this.#entryCount < end && topics.size < SKETCH_BLOCK_TOPICS) topics.add(index.topicAt(this.#entryCount++))
    const hashes = new Set<number>()
    for (const topic of topics) for (const hash of prefixHashesOf(index.names.at(topic))) hashes.add(hash)
    const prefixes = new BloomFilter(hashes)
    this.#blocks.push({ endOffset: index.offsetAt(this.#entryCount), prefixes })
    this.#memoryBytes += BLOCK_BYTES + prefixes.memoryBytes
  }

  /**
   * The first offset from `from` on at which a batch may match one of the filters.
   * @param filters  none may begin with a wildcard
   */
  skip(filters: readonly string[], from: Offset): Offset {
    const hashes = filters.map((filter) => prefixHashesOf(filter.split(/\/[+#]/, 1)[0]!).at(-1)!)
    let offset = from
    for (const { endOffset, prefixes } of this.#blocks) {
      if (endOffset <= offset) continue
      if (hashes.some((hash) => prefixes.mayHave(hash))) break
      offset = endOffset
    }
    return offset
  }
}

/** Hashes of the first level, of the first two, and so on, up to {@link PREFIX_LEVELS_MAX}. */
function prefixHashesOf(name: string): number[] {
  const hashes: number[] = []
  let hash = FNV_START | 0
  for (let i = 0; i <= name.length && hashes.length < PREFIX_LEVELS_MAX; i++) {
    const unit = i < name.length ? name.charCodeAt(i) : SLASH
    if (unit === SLASH) hashes.push(hash)
    hash = Math.imul(hash ^ unit, FNV_FACTOR)
  }
  return hashes
}
