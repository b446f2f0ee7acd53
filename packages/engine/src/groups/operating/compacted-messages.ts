import {
  appendTimeMsOf,
  Compression,
  compactionKeyOf,
  compressionOf,
  isExpired,
  presentRanges,
  type RetentionPolicy,
  topicOf,
} from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { PREVIEW_KEY_BYTES_MAX } from '../../limits.js'
import { orderNameOf, recordAt } from '../../records/message-key.js'

/** Memory of a key besides its characters and those who need it. */
const KEY_OVERHEAD_BYTES = 128

type CompactionRules = Pick<RetentionPolicy, 'tombstoneMs' | 'isCompactedByTopic'>

/**
 * Finds the messages that compaction would remove: those with a later message of the same topic and key, and
 * tombstones that are old enough. It must get the batches in the order of the log.
 */
export class CompactedMessages<Loser> {
  /** False: there were too many keys to remember, so more messages may go. */
  isExact: boolean = true
  /** By topic and key: those who still need its last message so far. */
  readonly #needed = new Map<string, readonly Loser[]>()
  #bytes = 0;

  /**
   * Takes the next batch, and yields for each of its keys those who lose a message.
   * @param losersAt  by the index of a record: those who still need it
   */
  *add(
    batch: Uint8Array,
    rules: CompactionRules,
    losersAt: ReadonlyMap<number, readonly Loser[]>,
    nowMs: number,
  ): Generator<readonly Loser[]> {
    // The cleaner reads no keys of batches that cannot be decompressed.
    if (compressionOf(batch) !== Compression.NONE) return
    const topic = topicOf(batch)
    const isOld = appendTimeMsOf(batch) + rules.tombstoneMs <= nowMs
    for (const index of offsetsOf(presentRanges(batch))) {
      const record = recordAt(batch, index)
      if (record === undefined) continue
      const key = compactionKeyOf(rules, topic, record.key)
      if (key === null || (isExpired(batch, nowMs) && record.value.byteLength > 0)) continue
      const name = `${topic}\0${orderNameOf({}, topic, key)}`
      const replaced = this.#take(name)
      yield replaced
      const losers = losersAt.get(index)
      if (losers === undefined) continue
      // The time of a tombstone counts from the removal of the value before it.
      const isRipe = replaced.length === 0 ? isOld : rules.tombstoneMs === 0
      if (isRipe && record.value.byteLength === 0) yield losers
      else this.#keep(name, losers)
    }
  }

  #take(name: string): readonly Loser[] {
    const losers = this.#needed.get(name)
    if (losers === undefined) return []
    this.#needed.delete(name)
    this.#bytes -= bytesOf(name, losers)
    return losers
  }

  #keep(name: string, losers: readonly Loser[]): void {
    if (this.#bytes >= PREVIEW_KEY_BYTES_MAX) {
      this.isExact = false
      return
    }
    this.#needed.set(name, losers)
    this.#bytes += bytesOf(name, losers)
  }
}

function bytesOf(name: string, losers: readonly unknown[]): number {
  return KEY_OVERHEAD_BYTES + 2 * name.length + 8 * losers.length
}
