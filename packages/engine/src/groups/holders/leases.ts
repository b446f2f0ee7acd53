import { OffsetRanges } from '@gomq/protocol'
import { offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import { deleteOffsets } from '../../state/groups/groups.js'
import { FIXED_DUE_MS, type Wait } from '../../state/groups/waits.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'
import type { Attempts } from '../failures/attempts.js'
import type { PendingProgress } from '../messages/pending-progress.js'

/**
 * `unstarted`: the member has not reported a start. `started`: the attempt counts. `awaited`: it counts, and the member
 * waits for the record. `prefetched`: it does not count, and the member waits for the record.
 */
export type LeaseKind = 'unstarted' | 'started' | 'awaited' | 'prefetched'

/** The parts of a group that {@link Leases} updates. */
export interface LeasesParts {
  readonly attempts: Attempts
  readonly pending: PendingProgress
  /** Most leases that one record starts or ends. */
  readonly perRecord: number
  /** Called when the lease of a free message has ended, with the wait that follows it. */
  handleEnded(offset: number, wait: Wait): void
  /** Called when there is something to record soon. */
  handleProgress(): void
}

/**
 * The leases that this leader gives. The log lists a message with a lease as `running` or `reserved`, with the end of
 * the lease as its due time. If this broker is lost, the next leader dispatches the message at that time, unless its
 * member comes back before.
 */
export class Leases {
  readonly #parts: LeasesParts
  /**
   * Messages with a lease. The value is 1 if {@link Attempts.endsInLetter} was true before the lease, or if the member
   * has claimed the message. Otherwise it is 0.
   */
  readonly #leased = new OffsetNumbers()
  /**
   * Messages that are free again, but whose lease has not ended yet. The lease must end before anything else happens to
   * such a message.
   */
  readonly #released = new OffsetRanges()
  /** Number of leases in the next record. */
  #notedCount = 0

  constructor(parts: LeasesParts) {
    this.#parts = parts
  }

  /** Whether leases of free messages still have to end. */
  get hasReleased(): boolean {
    return !this.#released.isEmpty
  }

  has(offset: number): boolean {
    return this.#leased.has(offset)
  }

  /** Starts or renews the leases of held messages: all that are awaited, else as many as fit into the next record. */
  grant(ranges: readonly number[], untilMs: number, kind: LeaseKind): void {
    if (ranges.length === 0) return
    const { attempts, pending, perRecord } = this.#parts
    const isAwaited = kind === 'awaited' || kind === 'prefetched'
    const counts = kind === 'awaited' || kind === 'started'
    for (const offset of offsetsOf(ranges)) {
      if (this.#notedCount >= perRecord && !isAwaited) break
      this.#notedCount++
      this.#leased.set(offset, this.#leased.get(offset) ?? Number(attempts.endsInLetter(offset)))
      const [failures, followsCrash] = [attempts.failuresOf(offset), attempts.hasCrashed(offset)]
      const lease = { dueMs: untilMs, followsCrash, interruptions: attempts.interruptionsOf(offset) }
      // The count must not exceed the member's attempt, or the next leader would refuse the member's claim.
      if (counts) pending.wait(offset, { reason: 'running', failures: attempts.attemptOf(offset), ...lease })
      else pending.wait(offset, { reason: 'reserved', failures, ...lease })
      attempts.hold(offset, failures, followsCrash)
    }
    this.#parts.handleProgress()
  }

  /** Called when a member has claimed a message, for which the log may have a lease of an earlier leader. */
  handleClaimed(offset: number): void {
    this.#leased.set(offset, 1)
  }

  /** Called when the pending changes were taken for a record. */
  handleChangesTaken(): void {
    this.#notedCount = 0
  }

  /** Forgets the leases in [from, to), because the next record says that these messages are done or have failed. */
  forget(from: number, to: number): void {
    deleteOffsets(this.#leased, from, to)
  }

  /** Marks the messages in [from, to) as free. Their leases stay until {@link end} or {@link endSome} is called. */
  release(from: number, to: number): void {
    if (this.#leased.size > 0 && this.#leased.countIn(from, to) > 0) this.#released.add(from, to)
  }

  /** Ends as many leases of free messages as fit into the next record. */
  endSome(nowMs: number): void {
    let left = this.#parts.perRecord - this.#parts.pending.retryCount
    for (const [from, to] of pairsOf(this.#released.toArray())) {
      if (left <= 0) break
      this.end(from, Math.min(to, from + left), nowMs)
      left -= to - from
    }
  }

  /**
   * Ends the leases of the free messages in [from, to). The next record removes the extra failure that each lease has
   * added.
   */
  end(from: number, to: number, nowMs: number): void {
    if (this.#released.isEmpty) return
    const { attempts, handleEnded } = this.#parts
    for (const offset of offsetsOf(this.#released.within(from, to))) {
      const endsInLetter = this.#leased.get(offset)
      if (endsInLetter === undefined) continue
      this.#leased.delete(offset)
      attempts.handleReleased(offset)
      handleEnded(offset, {
        ...(endsInLetter ? { reason: 'requeued', dueMs: nowMs } : { reason: 'returned', dueMs: FIXED_DUE_MS.returned }),
        failures: attempts.failuresOf(offset),
        followsCrash: attempts.hasCrashed(offset),
        interruptions: attempts.interruptionsOf(offset),
      })
    }
    this.#released.remove(from, to)
    this.#parts.handleProgress()
  }
}
