import { GROUP_REPEATED_KEYS_MAX } from '../../limits.js'

/**
 * The keys with which this leader may have started again. An earlier leader may have dispatched several messages of a
 * key without recording it. Once the first of them is repeated, the later ones must be repeated too, even if their
 * member returns and reports them as done.
 *
 *     earlier leader   a1 a2 a3, in no record
 *     this leader      a1                        the member returns: it has lost a2 and a3
 */
export class RepeatedKeys {
  /** No earlier leader has dispatched a message from this offset on. */
  readonly #end: number
  /** The last message of each key that this leader has dispatched. */
  readonly #last = new Map<string, number>()

  /** @param end  0: the group had no earlier leader */
  constructor(end: number) {
    this.#end = end
  }

  handleDispatched(key: string, offset: number): void {
    if (offset < this.#end && (!this.#isFull || this.#last.has(key))) this.#last.set(key, offset)
  }

  /**
   * Whether the message must be dispatched again, because an earlier one of its key may have been.
   * @param keyOf  finds the key of the message; undefined: it has none
   */
  mustRepeat(offset: number, keyOf: (offset: number) => string | undefined): boolean {
    const key = offset < this.#end && this.#last.size > 0 ? keyOf(offset) : undefined
    if (key === undefined) return false
    const last = this.#last.get(key)
    return last === undefined ? this.#isFull : last < offset
  }

  get #isFull(): boolean {
    return this.#last.size >= GROUP_REPEATED_KEYS_MAX
  }
}
