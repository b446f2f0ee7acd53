import { baseOffsetOf, OffsetRanges } from '@gomq/protocol'
import { offsetsOf } from '../../flat-ranges.js'
import { GROUP_BACKLOGS_MAX, KEY_BACKLOG_NAME_LENGTH_MAX } from '../../limits.js'
import type { KeyOrder } from '../messages/key-order.js'
import type { BacklogReader } from './backlog-reader.js'
import type { Backlogs } from './backlogs.js'

/** What {@link KeyBacklogs} needs from the group. */
export interface KeyBacklogsPort {
  readonly backlogs: Backlogs
  readonly reader: BacklogReader
  readonly order: KeyOrder
  /** Number of priority levels. */
  readonly levels: number
  /** Whether so many messages are unfinished that no more should be parked, and the log can hold backlogs. */
  isCrowded(): boolean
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

  constructor(port: KeyBacklogsPort) {
    this.#port = port
    for (const { kind, name } of port.backlogs.table.values()) if (kind === 'key') this.#free.add(name)
  }

  /**
   * Puts those new messages into backlogs that belong there.
   * @param ranges  half-open ranges of record positions
   * @returns the other messages
   */
  divert(level: number, batch: Uint8Array, ranges: number[]): number[] {
    const { backlogs, order } = this.#port
    const { table } = backlogs
    const takesKeys = table.sizeOf('key') < GROUP_BACKLOGS_MAX && this.#port.isCrowded()
    if (!takesKeys && table.sizeOf('key') === 0) return ranges
    const base = baseOffsetOf(batch)
    const left = new OffsetRanges()
    for (const index of offsetsOf(ranges)) {
      const name = order.nameAt(batch, index)
      const isDiverted =
        name !== undefined &&
        (table.get(level, 'key', name) !== undefined ||
          (takesKeys && order.has(name) && name.length <= KEY_BACKLOG_NAME_LENGTH_MAX))
      if (isDiverted) backlogs.add(level, 'key', name, base + index, base + index + 1)
      else left.add(index, index + 1)
    }
    return left.toArray()
  }

  /** Called when a key has no unfinished message any more, or a read has changed its backlog. */
  handleFree(name: string): void {
    if (this.#port.backlogs.table.sizeOf('key') > 0) this.#free.add(name)
  }

  /**
   * Takes the next message of each free key out of its backlog. The keys of all unfinished messages must be known.
   * @returns whether any key was free
   */
  release(): boolean {
    if (this.#free.size === 0) return false
    for (const name of this.#free) if (!this.#port.order.has(name)) this.#releaseNext(name)
    this.#free.clear()
    return true
  }

  #releaseNext(name: string): void {
    const { backlogs, reader, order, levels } = this.#port
    for (let level = 0; level < levels; level++) {
      const backlog = backlogs.table.get(level, 'key', name)
      if (backlog === undefined) continue
      const offset = backlog.queue.min
      if (offset === undefined) return reader.want(backlog)
      backlogs.removeBelow(backlog, offset + 1)
      order.addFirst(name, offset)
      return this.#port.handleReleased(offset)
    }
  }
}
