/** After so many deletions by callers, the iterator is dropped. It would keep every former table of the map alive. */
const DELETIONS_PER_ITERATOR = 1024

/**
 * A map that forgets its oldest entry when it has more than `sizeMax`. Setting a key again does not make it newer;
 * delete it first.
 *
 * A new iterator walks over all deleted entries before it finds the first key, which takes the longer the larger the
 * map is. So one iterator serves many removals.
 */
export class BoundedMap<Key, Value> extends Map<Key, Value> {
  readonly #sizeMax: number
  #oldest: Iterator<Key> | undefined
  #deletions = 0

  /** @param sizeMax  1 or more */
  constructor(sizeMax: number) {
    super()
    this.#sizeMax = sizeMax
  }

  override set(key: Key, value: Value): this {
    super.set(key, value)
    if (this.size <= this.#sizeMax) return this
    this.takeOldest()
    return this
  }

  /** Forgets the oldest entry, which must exist. @returns its value */
  takeOldest(): Value {
    return this.takeOldestEntry()[1]
  }

  /** Like {@link takeOldest}, with the key. */
  takeOldestEntry(): [Key, Value] {
    this.#oldest ??= this.keys()
    const key: Key = this.#oldest.next().value
    const value = this.get(key)!
    super.delete(key)
    return [key, value]
  }

  override delete(key: Key): boolean {
    if (!super.delete(key)) return false
    if (++this.#deletions % DELETIONS_PER_ITERATOR === 0) this.#oldest = undefined
    return true
  }

  override clear(): void {
    super.clear()
    this.#oldest = undefined
  }
}
