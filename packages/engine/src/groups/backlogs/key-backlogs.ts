import { baseOffsetOf } from '@gomq/protocol'
import { filterRanges } from '../../collections/flat-ranges.js'
import { GROUP_BACKLOGS_MAX, KEY_BACKLOG_NAME_LENGTH_MAX } from '../../limits.js'
import type { KeyOrder } from '../messages/key-order.js'
import type { KeyReadAhead } from '../messages/key-read-ahead.js'
import type { BacklogReader } from './backlog-reader.js'
import type { Backlog, Backlogs } from './backlogs.js'

/** What {@link KeyBacklogs} needs from the group. */
export interface KeyBacklogsPort {
  readonly backlogs: Backlogs
  readonly reader: BacklogReader
  readonly order: KeyOrder
  readonly ahead: KeyReadAhead
  /** The name of a message's backlog; undefined: it has no key. */
  nameAt(batch: Uint8Array, index: number): string | undefined
  /** The key in `order` for which a backlog waits. */
  keyOf(name: string): string
  /** Whether so many messages are unfinished that no more should be parked, and the log can hold backlogs. */
  isCrowded(parkedRanges: number): boolean
  /** Called for a message that has left its backlog, because its turn has come. */
  handleReleased(offset: number): void
}

/**
 * Keeps stuck keys from filling the window. A parked message takes a place in it. So when the window is crowded, the
 * later messages of a key go into a backlog instead, which they leave one at a time.
 */
export class KeyBacklogs {
  readonly #port: KeyBacklogsPort
  /** Keys whose next message may have its turn. */
  readonly #free = new Set<string>()
  /** The backlogs of each key: one for each level, and in a queue for each tenant. Some may have ended. */
  readonly #byKey = new Map<string, Backlog[]>()

  constructor(port: KeyBacklogsPort) {
    this.#port = port
    for (const backlog of port.backlogs.table.values()) if (backlog.kind === 'key') this.#list(backlog)
  }

  /**
   * Puts those new messages into backlogs that belong there.
   * @param ranges  half-open ranges of record positions
   * @returns the other messages
   */
  divert(level: number, batch: Uint8Array, ranges: number[]): number[] {
    const { backlogs, order } = this.#port
    const { table } = backlogs
    const takesKeys = table.sizeOf('key') < GROUP_BACKLOGS_MAX && this.#port.isCrowded(order.parkedRanges)
    if (!takesKeys && table.sizeOf('key') === 0) return ranges
    const base = baseOffsetOf(batch)
    return filterRanges(ranges, (index) => {
      const name = this.#port.nameAt(batch, index)
      if (!name) return true
      const isNew = table.get(level, 'key', name) === undefined
      if (isNew && !(takesKeys && order.has(this.#port.keyOf(name)) && name.length <= KEY_BACKLOG_NAME_LENGTH_MAX))
        return true
      const backlog = backlogs.add(level, 'key', name, base + index, base + index + 1)
      if (isNew) this.#list(backlog)
      return false
    })
  }

  /** Called when a key has no unfinished message any more, or a read has changed its backlog. */
  handleFree(name: string): void {
    if (this.#byKey.has(name)) this.#free.add(name)
  }

  /**
   * Takes the next message of each free key out of its backlog. The keys of all unfinished messages must be known.
   * @returns whether any key was free
   */
  release(): boolean {
    if (this.#free.size === 0) return false
    for (const name of this.#free) {
      // A message that ends at once adds its key again.
      this.#free.delete(name)
      if (!this.#port.order.has(name)) this.#releaseNext(name)
    }
    return true
  }

  #list(backlog: Backlog): void {
    const key = this.#port.keyOf(backlog.name)
    if (!this.#byKey.get(key)?.push(backlog)) this.#byKey.set(key, [backlog])
    this.#free.add(key)
  }

  #releaseNext(key: string): void {
    const { backlogs, reader, order } = this.#port
    const left = this.#byKey.get(key)!.filter(({ count }) => count > 0)
    if (left.length === 0) return void this.#byKey.delete(key)
    this.#byKey.set(key, left)
    const backlog = left.reduce((a, b) => ((a.level - b.level || a.from - b.from) <= 0 ? a : b))
    const offset = backlog.queue.min
    if (offset === undefined) return reader.want(backlog)
    this.#port.ahead.handleTurn(backlog.queue, this.#byKey.size)
    backlogs.removeBelow(backlog, offset + 1)
    order.addFirst(key, offset)
    this.#port.handleReleased(offset)
  }
}
