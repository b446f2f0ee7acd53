import { createHash } from 'node:crypto'
import type { StoredMessage } from './history-reader.js'

/** A message at a given offset that may have been delayed. */
export interface Released {
  readonly offset: number
  readonly publishedAtMs: number
  readonly valueHash: string
  /** The offsets of the delayed messages with its content. */
  readonly originals: number[]
}

type Stored = [replaced: [string, [string, number][]][], released: [string, Released[]][]]

/**
 * What leads from the messages at the given offsets to older ones. These messages are erased first, so a run that goes
 * on with the erasure cannot read them. The task keeps the clues in the place of a key's hash.
 */
export class ErasureClues {
  /** By compacted topic and hash of the key, the newest message that is erased by its offset. */
  readonly replaced: Map<string, Map<string, number>>
  /** By the topic in which they would have waited. */
  readonly released: Map<string, Released[]>
  readonly #salt: string

  /** @param text  an earlier result of {@link toText}, or empty */
  constructor(salt: string, text: string) {
    const [replaced, released] = text === '' ? [[], []] : (JSON.parse(text) as Stored)
    this.replaced = new Map(replaced.map(([topic, newest]) => [topic, new Map(newest)]))
    this.released = new Map(released)
    this.#salt = salt
  }

  /** Notes a message of a compacted topic. @param key  by which it is compacted */
  addReplaced(topic: string, offset: number, key: string | Uint8Array | null): void {
    if (key === null) return
    const [newest, hash] = [this.replaced.get(topic) ?? new Map<string, number>(), this.#hashOf(key)]
    this.replaced.set(topic, newest.set(hash, Math.max(offset, newest.get(hash) ?? 0)))
  }

  /** Whether a noted message has replaced this one. */
  isReplaced(topic: string, offset: number, key: string | Uint8Array | null): boolean {
    return key !== null && offset < (this.replaced.get(topic)?.get(this.#hashOf(key)) ?? 0)
  }

  /** Notes a message that may have waited in the topic. */
  addReleased(topic: string, { offset, record, publishedAtMs }: StoredMessage): void {
    const known = this.released.get(topic) ?? []
    if (known.some((one) => one.offset === offset)) return
    this.released.set(topic, [
      ...known,
      { offset, publishedAtMs, valueHash: this.#hashOf(record.value), originals: [] },
    ])
  }

  /** Notes a delayed message if a noted message may have come from it. Returns whether that is so. */
  addOriginal(topic: string, { offset, record, publishedAtMs }: StoredMessage): boolean {
    const same = (this.released.get(topic) ?? []).filter(
      (one) =>
        one.publishedAtMs === publishedAtMs && one.offset > offset && one.valueHash === this.#hashOf(record.value),
    )
    for (const { originals } of same) if (!originals.includes(offset)) originals.push(offset)
    return same.length > 0
  }

  toText(): string {
    const replaced: Stored[0] = [...this.replaced].map(([topic, newest]) => [topic, [...newest]])
    return JSON.stringify([replaced, [...this.released]] satisfies Stored)
  }

  /** A text and its bytes have the same hash. */
  #hashOf(content: string | Uint8Array): string {
    return createHash('sha256').update(this.#salt).update(content).digest('base64')
  }
}
