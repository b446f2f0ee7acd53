import type { OffsetRanges } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { KEYS_AHEAD } from '../../limits.js'
import type { GroupReads } from '../group-reads.js'

/**
 * Brings the next messages of long lines into the log's cache. A key frees one message at a time, so each would
 * otherwise wait for a disk read of its own. A _line_ has the offsets of a key's messages.
 */
export class KeyReadAhead {
  readonly #reads: Pick<GroupReads, 'warm'>
  readonly #readTo = new WeakMap<OffsetRanges, number>()
  /** The lines that have moved since the last read. They share the next one, as their messages are often neighbours. */
  readonly #moved = new Set<OffsetRanges>()
  #batchBytes = Number.POSITIVE_INFINITY

  constructor(reads: Pick<GroupReads, 'warm'>) {
    this.#reads = reads
  }

  /** Called for each batch with keys. The next ones are assumed to have its size. */
  handleBatch(batch: Uint8Array): void {
    this.#batchBytes = batch.byteLength
  }

  /** Called when the first message of one of `lineCount` lines has its turn. */
  handleTurn(line: OffsetRanges, lineCount: number): void {
    const { bytesMax, batchBytesMax, depthMin, depthMax } = KEYS_AHEAD
    const depth = Math.min(depthMax, Math.floor(bytesMax / lineCount / this.#batchBytes))
    if (this.#batchBytes > batchBytesMax || depth < depthMin) return
    const [readTo, soonTo] = [this.#readTo.get(line) ?? 0, line.after(depthMin)]
    if (line.firstFrom(Math.max(readTo, soonTo)) === undefined) return
    this.#moved.add(line)
    if (readTo >= soonTo) return
    const offsets = [...this.#moved].flatMap((moved) => this.#takeUnread(moved, depth))
    this.#moved.clear()
    this.#reads.warm(offsets, bytesMax)
  }

  #takeUnread(line: OffsetRanges, depth: number): number[] {
    const ranges = line.within(this.#readTo.get(line) ?? 0, line.after(depth))
    if (ranges.length > 0) this.#readTo.set(line, ranges.at(-1)!)
    return [...offsetsOf(ranges)]
  }
}
