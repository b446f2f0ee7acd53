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
import { orderNameOf, recordAt } from '../messages/message-key.js'

/** Memory of a key besides its characters and its groups. */
const KEY_OVERHEAD_BYTES = 128

type CompactionRules = Pick<RetentionPolicy, 'tombstoneMs' | 'isCompactedByTopic'>

/**
 * Finds the unfinished messages that compaction would remove: those with a later message of the same topic and key, and
 * tombstones that are old enough. It must get the batches in the order of the log.
 */
export class CompactedMessages {
  /** False: there were too many keys to remember, so more messages may go. */
  isExact: boolean = true
  readonly #rules: CompactionRules
  /** By topic and key: the groups that still need its last message so far. */
  readonly #needed = new Map<string, readonly string[]>()
  #bytes = 0

  constructor(rules: CompactionRules) {
    this.#rules = rules
  }

  /**
   * Takes the next batch, and yields for each of its keys the groups that lose a message.
   * @param groupsAt  by the index of a record: the groups that still need it
   */
  *add(
    batch: Uint8Array,
    groupsAt: ReadonlyMap<number, readonly string[]>,
    nowMs: number,
  ): Generator<readonly string[]> {
    // The cleaner reads no keys of batches that cannot be decompressed.
    if (compressionOf(batch) !== Compression.NONE) return
    const topic = topicOf(batch)
    const isOld = appendTimeMsOf(batch) + this.#rules.tombstoneMs <= nowMs
    for (const index of offsetsOf(presentRanges(batch))) {
      const record = recordAt(batch, index)
      if (record === undefined) continue
      const key = compactionKeyOf(this.#rules, topic, record.key)
      if (key === null || (isExpired(batch, nowMs) && record.value.byteLength > 0)) continue
      const name = `${topic}\0${orderNameOf({}, topic, key)}`
      yield this.#take(name)
      const groups = groupsAt.get(index)
      if (groups === undefined) continue
      if (isOld && record.value.byteLength === 0) yield groups
      else this.#keep(name, groups)
    }
  }

  #take(name: string): readonly string[] {
    const groups = this.#needed.get(name)
    if (groups === undefined) return []
    this.#needed.delete(name)
    this.#bytes -= bytesOf(name, groups)
    return groups
  }

  #keep(name: string, groups: readonly string[]): void {
    if (this.#bytes >= PREVIEW_KEY_BYTES_MAX) {
      this.isExact = false
      return
    }
    this.#needed.set(name, groups)
    this.#bytes += bytesOf(name, groups)
  }
}

function bytesOf(name: string, groups: readonly string[]): number {
  return KEY_OVERHEAD_BYTES + 2 * name.length + 8 * groups.length
}
