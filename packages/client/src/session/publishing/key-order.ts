import { encodeUtf8 } from '@gomq/protocol'
import { ORDERED_KEYS_MAX } from '../limits.js'

type Key = string | Uint8Array

/**
 * Keeps a message from joining a batch that is sent before an earlier message with the same key. Batches are numbered
 * in the order in which they are sent.
 */
export class KeyOrder {
  /** By the hash of a key: the last batch with that key. A collision only makes a batch smaller. */
  readonly #lastBatches = new Map<number, number>()
  #highest = 0
  /** No forgotten key is in a later batch than this one. */
  #floor = 0

  /** Whether no message with this key is in a later batch. */
  allows(key: Key, batchNumber: number): boolean {
    return batchNumber >= this.#highest || batchNumber >= (this.#lastBatches.get(hashOf(key)) ?? this.#floor)
  }

  add(key: Key, batchNumber: number): void {
    if (this.#lastBatches.size >= ORDERED_KEYS_MAX) this.forget()
    this.#lastBatches.set(hashOf(key), batchNumber)
    this.#highest = Math.max(this.#highest, batchNumber)
  }

  /** Frees the memory. Afterwards every key counts as part of the last batch that had any. */
  forget(): void {
    if (this.#lastBatches.size > 0) this.#lastBatches.clear()
    this.#floor = this.#highest
  }
}

/** Stands for a key among the topics of an ordered request. No topic begins with `#`. */
export function laneOfKey(key: Key): string {
  return `#${hashOf(key)}`
}

/** The keys of a batch. They are indexed only when a transaction with keys asks for them. */
export class BatchKeys {
  readonly #unindexed: number[] = []
  #lanes: Set<string> | undefined

  add(key: Key): void {
    this.#unindexed.push(hashOf(key))
  }

  /** Whether one of `lanes` is the {@link laneOfKey} of one of the keys. */
  hasAny(lanes: Iterable<string>): boolean {
    for (const lane of lanes) {
      if (!lane.startsWith('#')) continue
      this.#lanes ??= new Set()
      while (this.#unindexed.length > 0) this.#lanes.add(`#${this.#unindexed.pop()}`)
      if (this.#lanes.has(lane)) return true
    }
    return false
  }
}

/** FNV-1a of the key's bytes, cut to a small integer. Text and its UTF-8 are the same key. */
function hashOf(key: Key): number {
  let hash = 0x811c_9dc5 | 0
  for (let i = 0; i < key.length; i++) {
    const unit = typeof key === 'string' ? key.charCodeAt(i) : key[i]!
    if (unit > 0x7f && typeof key === 'string') return hashOf(encodeUtf8(key))
    hash = Math.imul(hash ^ unit, 0x0100_0193)
  }
  return hash >> 1
}
