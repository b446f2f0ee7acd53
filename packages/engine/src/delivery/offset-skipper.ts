import { isTransient, nextOffsetOf, type Offset, PacketType, topicOf } from '@gomq/protocol'
import type { Outbox } from '../outbox.js'
import { type Policies, type ThinnedBounds, thinnedBounds } from '../state/retention/policies.js'
import type { SkippedOffsets } from '../state/skipped-offsets.js'
import type { Subscription } from './subscription.js'

/**
 * Moves the positions of subscriptions over offsets that are not delivered to them. These offsets are removed from
 * `unacked`, so that the cursor does not wait for them. If retention has removed the messages, or the log has lost its
 * end, the client gets a MISSED packet.
 *
 * A range of missed offsets is reported once. It grows until {@link sendMissed} sends it, before the next delivery.
 */
export class OffsetSkipper {
  readonly #outbox: Outbox
  readonly #policies: Policies
  readonly #skipped: readonly SkippedOffsets[]

  /** @param skipped  ranges of offsets that the log has skipped */
  constructor(outbox: Outbox, policies: Policies, skipped: readonly SkippedOffsets[]) {
    this.#outbox = outbox
    this.#policies = policies
    this.#skipped = skipped.filter(({ isLossless }) => !isLossless)
  }

  /**
   * Moves the position to `to`, after a read has found nothing for the subscription up to there.
   *
   * An offset in `unacked` that the read did not return may have been removed from the log. But it may also belong to a
   * topic that the subscription no longer wants. If both are possible, the position moves only to the first such
   * offset, and the range must be read again with all topics.
   *
   * @param isThinned  whether batches below `to` may have been removed
   * @returns whether the position is now at `to`
   */
  skipGap(subscription: Subscription, to: Offset, isThinned: boolean): boolean {
    if (to <= subscription.position) return true
    this.#loseSkipped(subscription, to)
    if (isThinned) {
      const { position, resumeAt, unacked } = subscription
      const lost = position < resumeAt ? unacked.within(position, Math.min(to, resumeAt)) : []
      if (lost.length > 0 && subscription.isResumed && !subscription.readsAllTopics) {
        subscription.readsAllTopics = true
        subscription.position = lost[0] as Offset
        return false
      }
      this.#lose(subscription, to, lost)
    } else if (!subscription.isResumed && subscription.readable.denied.length > 0)
      // The search for retained messages also adds those of denied topics to `unacked`. They are never delivered.
      this.forget(subscription, subscription.position, to)
    this.#moveTo(subscription, to)
    return true
  }

  /**
   * Whether {@link skipGap} may find missed offsets between the position and `to`. The position must not be below
   * `resumeAt`. @internal
   */
  mayMiss(subscription: Subscription, to: number, isThinned: boolean): boolean {
    const isAhead = (range: ThinnedBounds) => range.from < to && range.to > subscription.position
    return this.#skipped.some(isAhead) || (isThinned && isAhead(this.#boundsOf(subscription)))
  }

  /** Moves a position that is below `logStartOffset` up to it. The messages in between were removed. */
  skipToLogStart(subscription: Subscription, logStartOffset: Offset): void {
    const { position, resumeAt, unacked } = subscription
    const lost = position < resumeAt ? unacked.within(position, Math.min(logStartOffset, resumeAt)) : []
    this.#lose(subscription, logStartOffset, lost)
    this.#moveTo(subscription, logStartOffset)
  }

  /** Counts offsets as missed for a subscription that asked to start at `from`, while the log begins at `to`. */
  missRange(subscription: Subscription, from: Offset, to: Offset): void {
    this.#miss(subscription, from, to)
  }

  /** Counts as missed everything from `from` up to the start of a subscription, because its predecessor has expired. */
  missSince(subscription: Subscription, from: number): void {
    grow(subscription, from, subscription.resumeAt)
  }

  /** Skips a batch that retention has removed. The wanted records count as missed, unless they are transient. */
  skipDead(subscription: Subscription, batch: Uint8Array): void {
    const wanted = subscription.wantedOf(batch)
    if (wanted.length > 0 && !isTransient(batch) && !this.#wasDeadBefore(subscription, batch)) {
      const isOwed = subscription.isResumed || wanted[0]! >= subscription.resumeAt
      if (isOwed) grow(subscription, wanted[0]!, wanted.at(-1)!)
    }
    this.skipBatch(subscription, batch)
  }

  /** Skips a batch, which then needs no acknowledgement. */
  skipBatch(subscription: Subscription, batch: Uint8Array): void {
    const next = nextOffsetOf(batch)
    this.forget(subscription, subscription.position, next)
    this.#moveTo(subscription, next)
  }

  /** Removes the offsets from `from` to `to` (exclusive) from those to deliver or acknowledge. */
  forget(subscription: Subscription, from: number, to: number): void {
    if (subscription.unacked.remove(from, to) > 0 && subscription.keepsAcks) subscription.isCursorDirty = true
  }

  /** Reports the missed offsets since the last call, if there are any. */
  sendMissed(subscription: Subscription): void {
    const { missedFrom, missedTo } = subscription
    if (missedTo === 0) return
    subscription.missedTo = 0
    this.#outbox.send(subscription.connection.id, {
      type: PacketType.MISSED,
      subscriptionId: subscription.id,
      from: missedFrom as Offset,
      to: missedTo as Offset,
    })
  }

  /**
   * Counts offsets that the log has skipped as missed, because they may once have held messages. Does nothing for a
   * subscription that started from 'earliest'.
   */
  #loseSkipped(subscription: Subscription, to: Offset): void {
    const { position, resumeAt, floorsAtStart } = subscription
    if (this.#skipped.length === 0 || floorsAtStart !== undefined) return
    const from = Math.max(position, resumeAt)
    for (const range of this.#skipped) grow(subscription, Math.max(from, range.from), Math.min(to, range.to))
  }

  /** @param lost  offsets in `unacked` between the position and `to` that were removed */
  #lose(subscription: Subscription, to: Offset, lost: readonly number[]): void {
    const { position, resumeAt, earlyAcks, isResumed } = subscription
    if (lost.length > 0) {
      this.forget(subscription, lost[0]!, lost.at(-1)!)
      // For a new subscription, the lost offsets are retained messages that were replaced. The subscription gets the
      // newer ones, so nothing is missed.
      if (isResumed) this.#miss(subscription, lost[0]!, lost.at(-1)!)
    }
    const rest = Math.max(position, resumeAt)
    if (rest >= to) return
    const gaps = earlyAcks.isEmpty ? [rest, to] : earlyAcks.gaps(rest, to)
    if (gaps.length > 0) this.#miss(subscription, gaps[0]!, gaps.at(-1)!)
  }

  /** Counts as missed the part of the range in which retention may have removed messages. */
  #miss(subscription: Subscription, from: number, to: number): void {
    const bounds = this.#boundsOf(subscription)
    grow(subscription, Math.max(from, bounds.from), Math.min(to, bounds.to))
  }

  #boundsOf(subscription: Subscription): ThinnedBounds {
    const { floors } = this.#policies
    if (subscription.thinned?.floors !== floors) {
      const bounds = thinnedBounds(floors, subscription.filters, subscription.floorsAtStart)
      subscription.thinned = { floors, bounds }
    }
    return subscription.thinned.bounds
  }

  #wasDeadBefore({ floorsAtStart }: Subscription, batch: Uint8Array): boolean {
    return floorsAtStart !== undefined && nextOffsetOf(batch) <= floorsAtStart.floorOf(topicOf(batch))
  }

  /** Moves the position, and drops the early acknowledgements below it, which the cursor now includes. */
  #moveTo(subscription: Subscription, to: Offset): void {
    subscription.position = to
    subscription.passEarlyAcks()
  }
}

function grow(subscription: Subscription, from: number, to: number): void {
  if (from >= to) return
  subscription.missedFrom = subscription.missedTo === 0 ? from : Math.min(subscription.missedFrom, from)
  subscription.missedTo = Math.max(subscription.missedTo, to)
}
