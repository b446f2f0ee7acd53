import { BoundedMap } from '@gomq/protocol'

/** The entries of a table that may be forgotten for lack of memory, the oldest first. Inherited ones are left out. */
export class Evictable<Key> {
  /** The bytes of each entry. */
  readonly #entries = new BoundedMap<Key, number>(Number.POSITIVE_INFINITY)
  #bytes = 0

  get bytes(): number {
    return this.#bytes
  }

  get count(): number {
    return this.#entries.size
  }

  keys(): Iterable<Key> {
    return this.#entries.keys()
  }

  /** A known entry keeps its place. */
  set(key: Key, bytes: number): void {
    this.#bytes += bytes - (this.#entries.get(key) ?? 0)
    this.#entries.set(key, bytes)
  }

  delete(key: Key): void {
    this.#bytes -= this.#entries.get(key) ?? 0
    this.#entries.delete(key)
  }

  /** There must be an entry. */
  takeOldest(): Key {
    const [key, bytes] = this.#entries.takeOldestEntry()
    this.#bytes -= bytes
    return key
  }

  clear(): void {
    this.#entries.clear()
    this.#bytes = 0
  }
}
