import { differenceOf } from '../collections/flat-ranges.js'
import type { Subscription } from '../delivery/subscription.js'
import { CURSOR_CHANGE_RANGES_MAX, WHOLE_CURSOR_RANGES_MAX } from '../limits.js'
import type { CursorRecord } from '../state/sessions/durable-subscriptions.js'

/** A long cursor as its last record has left it. */
interface StoredCursor {
  readonly position: number
  readonly unacked: readonly number[]
  /** The ranges in all changes since the last whole cursor, and one for each change. */
  readonly changeCount: number
}

/**
 * Chooses how a cursor is stored. In a backlog between other topics each prefetched message is a range, so a long
 * cursor is stored as changes. It is stored whole again when these add up to its length. That keeps the average cost of
 * an acknowledgement constant (docs/decisions/0099).
 */
export class CursorRecords {
  readonly #stored = new WeakMap<Subscription, StoredCursor>()

  /** The record for the current cursor. The caller must append it. */
  next(subscription: Subscription, position: number): CursorRecord {
    const { clientId } = subscription.connection
    const name = subscription.name!
    const unacked = subscription.unacked.toArray()
    const whole: CursorRecord = { kind: 'cursor', clientId, name, position, unacked }
    const { count } = subscription.unacked
    if (count <= WHOLE_CURSOR_RANGES_MAX) {
      this.#stored.delete(subscription)
      return whole
    }
    const stored = this.#stored.get(subscription)
    if (stored !== undefined) {
      const [done, delivered] = [differenceOf(stored.unacked, unacked), differenceOf(unacked, stored.unacked)]
      const ranges = (done.length + delivered.length) / 2
      const changeCount = stored.changeCount + ranges + 1
      if (ranges <= CURSOR_CHANGE_RANGES_MAX && changeCount < count) {
        this.#stored.set(subscription, { position, unacked, changeCount })
        return { kind: 'cursorChange', clientId, name, formerPosition: stored.position, position, done, delivered }
      }
    }
    this.#stored.set(subscription, { position, unacked, changeCount: 0 })
    return whole
  }

  /** Makes the next record a whole cursor. @returns whether the last one was a change */
  reset(subscription: Subscription): boolean {
    const stored = this.#stored.get(subscription)
    this.#stored.delete(subscription)
    return stored !== undefined && stored.changeCount > 0
  }
}

/** The number of ranges in the record. */
export function rangeCountOf(record: CursorRecord): number {
  return (record.kind === 'cursor' ? record.unacked.length : record.done.length + record.delivered.length) / 2
}
