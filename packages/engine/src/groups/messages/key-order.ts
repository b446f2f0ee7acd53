import {
  baseOffsetOf,
  decodeRecord,
  GomqError,
  OffsetRanges,
  readU32,
  recordsStartOf,
  tableStartOf,
} from '@gomq/protocol'

/** Largest number of arguments in one call, because each takes space on the stack. */
const ARGUMENTS_MAX = 4096

/** Messages that wait for an earlier one with their key, in order. */
interface KeyQueue {
  /** The key's current message. A member holds it, or it waits for a retry. */
  first: number
  readonly parked: OffsetRanges
  /** Messages that members got from an earlier leader. That leader knew that `first` was done. */
  readonly claimed: Set<number>
}

/**
 * Lets one message of each key through at a time. The others are parked until it is done or dead. Messages without a
 * key are never parked.
 *
 *     admit a1 b2 a3 -> a1 b2      release a1 -> a3
 */
export class KeyOrder {
  readonly #queues = new Map<string, KeyQueue>()
  /** The key of each message that is let through. */
  readonly #keys = new Map<number, string>()

  /**
   * Adds messages in the order in which members must process them. A message that was already let through may be added
   * again.
   * @param batch   not compressed
   * @param ranges  half-open ranges of record positions
   * @returns the messages that may be handed out now, also as ranges
   */
  admit(batch: Uint8Array, ranges: readonly number[]): number[] {
    const base = baseOffsetOf(batch)
    const admitted: number[] = []
    for (let i = 0; i < ranges.length; i += 2)
      for (let index = ranges[i]!; index < ranges[i + 1]!; index++) {
        if (!this.#takeTurn(keyOf(batch, index), base + index)) continue
        if (admitted.at(-1) === index) admitted[admitted.length - 1] = index + 1
        else admitted.push(index, index + 1)
      }
    return admitted
  }

  /**
   * Lets a member continue with a parked message that it got from an earlier leader. Checks all keys.
   * @returns whether the message was parked
   */
  claim(offset: number): boolean {
    for (const [key, { parked, claimed }] of this.#queues) {
      if (parked.remove(offset, offset + 1) === 0) continue
      claimed.add(offset)
      this.#keys.set(offset, key)
      return true
    }
    return false
  }

  /**
   * Releases the key of a message that is done or dead.
   * @returns the key's next message, which may be handed out now
   */
  release(offset: number): number | undefined {
    const key = this.#keys.get(offset)
    if (key === undefined) return undefined
    this.#keys.delete(offset)
    const queue = this.#queues.get(key)!
    if (queue.claimed.delete(offset)) return undefined
    const [claimed] = queue.claimed
    if (claimed !== undefined) {
      // A member already works on this message.
      queue.claimed.delete(claimed)
      queue.first = claimed
      return undefined
    }
    const next = queue.parked.min
    if (next === undefined) {
      this.#queues.delete(key)
      return undefined
    }
    queue.parked.remove(next, next + 1)
    queue.first = next
    this.#keys.set(next, key)
    return next
  }

  #takeTurn(key: string | undefined, offset: number): boolean {
    if (key === undefined) return true
    const queue = this.#queues.get(key)
    if (queue === undefined) {
      this.#queues.set(key, { first: offset, parked: new OffsetRanges(), claimed: new Set() })
      this.#keys.set(offset, key)
      return true
    }
    if (queue.first === offset) return true
    if (queue.claimed.delete(offset)) this.#keys.delete(offset)
    queue.parked.add(offset, offset + 1)
    return false
  }
}

/**
 * The key as a string; undefined if there is none or the record cannot be decoded. A binary key never equals a text
 * key.
 */
function keyOf(batch: Uint8Array, index: number): string | undefined {
  const table = tableStartOf(batch)
  const records = recordsStartOf(batch)
  const start = index === 0 ? 0 : readU32(batch, table + 4 * (index - 1))
  try {
    const { key } = decodeRecord(batch, records + start, records + readU32(batch, table + 4 * index))
    if (key === null) return undefined
    return typeof key === 'string' ? `t${key}` : `b${latin1(key)}`
  } catch (error) {
    if (error instanceof GomqError) return undefined
    throw error
  }
}

function latin1(bytes: Uint8Array): string {
  let text = ''
  for (let at = 0; at < bytes.byteLength; at += ARGUMENTS_MAX)
    text += String.fromCharCode(...bytes.subarray(at, at + ARGUMENTS_MAX))
  return text
}
