import { baseOffsetOf } from '@gomq/protocol'
import { filterRanges } from '../../collections/flat-ranges.js'
import { GROUP_BACKLOGS_MAX, KEY_BACKLOG_NAME_LENGTH_MAX } from '../../limits.js'
import type { KeyOrder, KeyOrderPort } from '../messages/key-order.js'
import type { KeyReadAhead } from '../messages/key-read-ahead.js'
import type { BacklogReader } from './backlog-reader.js'
import type { Backlog, Backlogs } from './backlogs.js'

/** What {@link KeyBacklogs} needs from the group. */
export interface KeyBacklogsPort extends Pick<KeyOrderPort, 'holderOf'> {
  readonly backlogs: Backlogs
  readonly reader: BacklogReader
  readonly order: KeyOrder
  readonly ahead: KeyReadAhead
  /** The name of a message's backlog; undefined: it has no key. */
  nameAt(batch: Uint8Array, index: number): string | undefined
  /** The key in `order` for which a backlog waits. */
  keyOf(name: string): string
  /** Whether the log lists the message as unfinished, so that it is in no backlog. */
  isUnfinished(offset: number): boolean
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
  /** The messages of a backlog below this offset leave it at once: see {@link pull}. */
  readonly #pulledTo = new WeakMap<Backlog, number>()
  /** The keys with backlogs from the log, in which no message was looked for yet. */
  readonly #inherited: string[]

  constructor(port: KeyBacklogsPort) {
    this.#port = port
    for (const backlog of port.backlogs.table.values()) if (backlog.kind === 'key') this.#list(backlog)
    this.#inherited = [...this.#byKey.keys()]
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
      const key = this.#port.keyOf(name)
      if (this.#port.holderOf(key)?.allows(base + index)) this.pull(key, [base + index])
      return false
    })
  }

  /**
   * Lets these messages leave the backlogs of a key before their turn, because a suspended job keeps the key and waits
   * for them. A backlog has no gaps, so the messages before them leave too, and are parked.
   */
  pull(key: string, offsets: readonly number[]): void {
    for (const backlog of this.#byKey.get(key) ?? [])
      for (const offset of offsets) {
        const from = Math.max(backlog.from, this.#pulledTo.get(backlog) ?? 0)
        if (offset < from || offset >= backlog.to || this.#port.isUnfinished(offset)) continue
        this.#pulledTo.set(backlog, offset + 1)
        this.#free.add(key)
      }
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
    for (const key of this.#inherited.splice(0)) this.pull(key, this.#port.holderOf(key)?.allowed() ?? [])
    if (this.#free.size === 0) return false
    for (const name of this.#free) {
      // A message that ends at once adds its key again.
      this.#free.delete(name)
      for (const backlog of this.#byKey.get(name) ?? []) this.#releasePulled(name, backlog)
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
    const left = this.#byKey.get(key)!.filter(({ count }) => count > 0)
    if (left.length === 0) return void this.#byKey.delete(key)
    this.#byKey.set(key, left)
    this.#releaseFirst(
      key,
      left.reduce((a, b) => ((a.level - b.level || a.from - b.from) <= 0 ? a : b)),
    )
  }

  #releasePulled(key: string, backlog: Backlog): void {
    const to = this.#pulledTo.get(backlog) ?? 0
    while (backlog.count > 0 && backlog.from < to) {
      const mustRead = backlog.queue.isEmpty
      this.#releaseFirst(key, backlog)
      if (mustRead) return
    }
  }

  #releaseFirst(key: string, backlog: Backlog): void {
    const { backlogs, reader, order } = this.#port
    const offset = backlog.queue.min
    if (offset === undefined) return reader.want(backlog)
    this.#port.ahead.handleTurn(backlog.queue, this.#byKey.size)
    backlogs.removeBelow(backlog, offset + 1)
    order.addFirst(key, offset)
    this.#port.handleReleased(offset)
  }
}
