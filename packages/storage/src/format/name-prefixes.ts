import { PREFIX_LEVELS_MAX } from '../limits.js'
import { FNV_FACTOR, FNV_START, NamesByHash } from './names-by-hash.js'

const SLASH = 0x2f

/**
 * Finds topic names by their first levels. It stores hashes of the prefixes of each name: for `a/b/c` those of `a/`,
 * `a/b/` and `a/b/c`. Beyond {@link PREFIX_LEVELS_MAX} levels it stores only the hash of the whole name.
 */
export class NamePrefixes {
  readonly #names = new NamesByHash()

  get memoryBytes(): number {
    return this.#names.memoryBytes
  }

  add(name: string, number: number): void {
    let hash = FNV_START
    let levels = 0
    for (let i = 0; i < name.length; i++) {
      const unit = name.charCodeAt(i)
      hash = Math.imul(hash ^ unit, FNV_FACTOR)
      if (unit === SLASH && ++levels <= PREFIX_LEVELS_MAX) this.#names.put(hash >>> 0, number)
    }
    this.#names.put(hash >>> 0, number)
  }

  /**
   * Returns the numbers of the names that may match a filter. Some may not match, and a number may occur twice.
   * @param filter  must not begin with a wildcard
   */
  candidatesFor(filter: string): Iterable<number> {
    const wildcard = filter.search(/[+#]/)
    if (wildcard < 0) return this.#names.under(hashOf(filter, filter.length))
    const prefix = filter.split('/', PREFIX_LEVELS_MAX).join('/').length + 1
    if (prefix < wildcard) return this.#names.under(hashOf(filter, prefix))
    const below = this.#names.under(hashOf(filter, wildcard))
    // `a/#` matches `a` as well [MQTT-4.7.1-2].
    return filter[wildcard] === '+' ? below : both(this.#names.under(hashOf(filter, wildcard - 1)), below)
  }
}

/** Hash of the first `length` UTF-16 units of a text. */
function hashOf(text: string, length: number): number {
  let hash = FNV_START
  for (let i = 0; i < length; i++) hash = Math.imul(hash ^ text.charCodeAt(i), FNV_FACTOR)
  return hash >>> 0
}

function* both(first: Iterable<number>, second: Iterable<number>): Generator<number> {
  yield* first
  yield* second
}
