import type { Offset } from '@gomq/protocol'

/** Memory of a key besides its characters: string object, map entry, offset. */
const KEY_OVERHEAD_BYTES = 96
const TOPIC_OVERHEAD_BYTES = 400

/**
 * The offset of the last record of each key in each topic, with bounded memory. It stores the keys themselves and not
 * their hashes: publishers choose the keys, and two different keys must never be confused. A string and a byte array
 * are never the same key.
 */
export class LatestKeys {
  readonly #bytesMax: number
  /** By topic and key: the offset of the last record, or `-1 - offset` if an older record was seen too. */
  readonly #topics = new Map<string, Map<string, number>>()
  #bytes = 0

  /** @param bytesMax  approximate memory limit. {@link add} may exceed it, so that the caller can finish a batch */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  get isFull(): boolean {
    return this.#bytes >= this.#bytesMax
  }

  get isHalfFull(): boolean {
    return 2 * this.#bytes >= this.#bytesMax
  }

  /** Adds a record of the key. `offset` must be above the key's earlier offsets. */
  add(topic: string, key: string | Uint8Array, offset: Offset): void {
    let keys = this.#topics.get(topic)
    if (keys === undefined) {
      keys = new Map<string, number>()
      this.#topics.set(topic, keys)
      this.#bytes += TOPIC_OVERHEAD_BYTES + 2 * topic.length
    }
    const text = textOf(key)
    const known = keys.size
    keys.set(text, offset)
    if (keys.size > known) this.#bytes += KEY_OVERHEAD_BYTES + 2 * text.length
  }

  /** Offset of the last record of the key that was added; undefined if there is none. */
  latest(topic: string, key: string | Uint8Array): Offset | undefined {
    const offset = this.#topics.get(topic)?.get(textOf(key))
    return (offset !== undefined && offset < 0 ? -1 - offset : offset) as Offset | undefined
  }

  /** Notes that the key has an older record than the last one. The note is cleared when the key is added again. */
  markOlder(topic: string, key: string | Uint8Array): void {
    const keys = this.#topics.get(topic)
    const text = textOf(key)
    const offset = keys?.get(text)
    if (offset !== undefined && offset >= 0) keys!.set(text, -1 - offset)
  }

  hasOlder(topic: string, key: string | Uint8Array): boolean {
    return (this.#topics.get(topic)?.get(textOf(key)) ?? 0) < 0
  }
}

/**
 * The key as a string. The first character distinguishes strings from byte arrays; each byte becomes the character with
 * its value.
 */
function textOf(key: string | Uint8Array): string {
  if (typeof key === 'string') return `t${key}`
  let text = 'b'
  for (let i = 0; i < key.byteLength; i++) text += String.fromCharCode(key[i]!)
  return text
}
