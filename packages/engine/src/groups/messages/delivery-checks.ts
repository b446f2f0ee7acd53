import { baseOffsetOf, isExpired, nextOffsetOf, redrivePolicyOf } from '@gomq/protocol'
import type { HiddenRecords } from '../../access/letter-access.js'
import { countOf, filterRanges, offsetsOf, pairsOf } from '../../collections/flat-ranges.js'
import { CAUSES, type Cause } from '../../records/causes.js'
import { isSpent } from '../../state/groups/waits.js'
import type { TopicBatch } from '../group-reads.js'
import type { BatchSlice } from './batch-slice.js'
import type { MessageExpiry, MessageExpiryPort } from './message-expiry.js'
import type { MessageLocksPort } from './message-locks.js'
import type { MessageParts } from './message-parts.js'

/**
 * Checks the messages that a worker is about to get. It takes out those that are cancelled, expired or out of attempts,
 * those that the worker may not read, and those whose key or `unique` name is in use.
 */
export class DeliveryChecks {
  readonly #states: MessageParts
  readonly #port: DeliveryChecksPort

  constructor(states: MessageParts, port: DeliveryChecksPort) {
    this.#states = states
    this.#port = port
  }

  /** @returns those of the record positions that can go to a member now */
  admit(found: TopicBatch, given: number[], isNew: boolean, hidden?: HiddenRecords): number[] {
    const { batch } = found
    const base = baseOffsetOf(batch)
    if (isNew) this.#port.roster.handleTaken(countOf(given))
    const hasCancelled = this.#hasCancelled(batch)
    const ranges = isNew && hasCancelled ? this.withoutAdopted(base, given) : given
    const taken = isNew ? this.#states.locks.divert(found, ranges) : ranges
    for (let i = 0; i < taken.length; i += 2) this.#port.handleTaken(base + taken[i]!, base + taken[i + 1]!, isNew)
    const free = this.#states.revoked.withhold(base, taken)
    const left = hasCancelled ? filterRanges(free, (at) => !this.#states.finishIfCancelled(base + at)) : free
    const admitted = this.#states.locks.admitByKey(
      batch,
      this.#withoutExpired(batch, isNew ? left : this.#withoutSpent(base, left)),
    )
    const inOrder = hidden === undefined ? admitted : this.#deadLetterHidden(base, admitted, hidden)
    return this.#states.locks.admitByJob(base, inOrder, (offset) => {
      const cause = this.#states.jobs.childFailureAt(offset)
      if (cause === undefined) this.#states.finish([offset, offset + 1])
      else this.#port.deadLetter(offset, cause)
    })
  }

  /** Whether {@link admit} may leave out messages of the batch. */
  mayLeaveOut(batch: Uint8Array): boolean {
    if (this.#port.expiry.lastingIn(batch, this.#port.context.delivery.nowMs) !== undefined) return true
    return !this.#states.locks.admitsAll(batch) || !this.#states.revoked.isEmpty || this.#hasCancelled(batch)
  }

  /**
   * Ready -> done or dying, for messages that cannot be redelivered. Messages of a deleted topic are done. So are
   * expired messages, unless {@link Attempts.endsInLetter} is true for them. Those, and those of a former topic that a
   * member may not read, become dead letters.
   * @returns whether they were ended
   */
  endIfGone(slice: BatchSlice, nowMs: number): boolean {
    if (!this.#port.expiry.isEnding(slice, nowMs, slice)) return false
    const { batch, topic, offsets } = slice
    const isDeleted = this.#port.context.state.isDeleted(topic, batch)
    const hasExpired = isExpired(batch, nowMs)
    for (const [from, to] of pairsOf(offsets)) this.#states.leases.end(from, to, nowMs)
    for (const offset of offsetsOf(offsets))
      if (isDeleted) this.#states.finish([offset, offset + 1])
      else if (hasExpired) this.#expire(offset)
      else this.#port.deadLetter(offset, { cause: CAUSES.notReadable })
    return true
  }

  /** After a seek back the group comes to the messages that it has adopted. Their members end them. */
  withoutAdopted(base: number, positions: readonly number[]): number[] {
    return filterRanges(
      positions,
      (position) => !this.#states.attempts.has(base + position) || !this.#states.isCancelled(base + position),
    )
  }

  /** A redrive policy also holds for the jobs that were ready when it was set. @returns the other record positions */
  #withoutSpent(base: number, positions: number[]): number[] {
    if (!redrivePolicyOf(this.#port.group.name, this.#port.settings().labels)) return positions
    return filterRanges(positions, (position) => {
      const wait = this.#states.attempts.waitOf(base + position)
      if (wait === undefined || !isSpent(wait, this.#states.policy.limitsOf(base + position))) return true
      this.#port.handleDue(base + position)
      return false
    })
  }

  /** @returns the other record positions */
  #deadLetterHidden(base: number, positions: readonly number[], isHidden: HiddenRecords): number[] {
    return filterRanges(positions, (position) => {
      if (!isHidden(position)) return true
      this.#port.deadLetter(base + position, { cause: CAUSES.denied })
      return false
    })
  }

  /** Ends the expired messages of a batch that is dispatched only for its tombstones or started jobs. */
  #withoutExpired(batch: Uint8Array, positions: number[]): number[] {
    const lasting = this.#port.expiry.lastingIn(batch, this.#port.context.delivery.nowMs)
    if (lasting === undefined) return positions
    return filterRanges(positions, (position) => {
      const offset = baseOffsetOf(batch) + position
      if (this.#port.expiry.outlasts(offset, lasting.has(position))) return true
      this.#expire(offset)
      return false
    })
  }

  #expire(offset: number): void {
    if (this.#states.attempts.endsInLetter(offset)) this.#port.deadLetter(offset, { cause: CAUSES.expired })
    else this.#states.finish([offset, offset + 1])
  }

  #hasCancelled(batch: Uint8Array): boolean {
    return this.#port.hasCancelled(baseOffsetOf(batch), nextOffsetOf(batch))
  }
}

interface DeliveryChecksPort
  extends Pick<MessageExpiryPort, 'context' | 'roster'>,
    Pick<MessageLocksPort, 'group' | 'settings'> {
  readonly expiry: MessageExpiry
  hasCancelled(from: number, to: number): boolean
  /** Called when the messages in [from, to) have left the ready queue. */
  handleTaken(from: number, to: number, isNew: boolean): void
  /** Makes a message ready again, or a dead letter if no attempt is left. */
  handleDue(offset: number): void
  /** Makes a message a dead letter. */
  deadLetter(offset: number, cause: Cause): void
}
