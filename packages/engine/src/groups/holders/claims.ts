import { OffsetRanges, type SessionJoinPacket } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import { GROUP_CLAIMED_MAX } from '../../limits.js'
import type { Group } from '../../state/groups/groups.js'
import { isPostponement } from '../../state/groups/waits.js'
import { HeldMessages } from '../members/held-messages.js'
import { type Claim, claimsOf, Member } from '../members/member.js'
import type { MemberSet } from '../members/member-set.js'
import type { MessageStates } from '../messages/message-states.js'
import { deliveryTo } from './deliveries.js'
import type { DisconnectedMembers } from './disconnected-members.js'
import type { InheritedMembers } from './inherited-members.js'
import type { LeaseWatch } from './lease-watch.js'

/** What a member that returns says of a message. */
type Claimed = 'in work' | 'done' | 'given up'

/** `held`: the member has the message again. `answered`: what the member reports is recorded. `lost`: neither. */
type Outcome = 'held' | 'answered' | 'lost'

/** What {@link Claims} needs from the group. */
export interface ClaimsPort {
  readonly context: EngineContext
  readonly memberSet: MemberSet
  readonly leases: LeaseWatch
  readonly disconnected: DisconnectedMembers
  readonly inheritedMembers: InheritedMembers
  group(): Group
  messages(): MessageStates
  /** See `GroupRates.dispatchIdMax`. @internal */
  dispatchIdMax(): number
}

/** Decides what a member gets back that returns on another connection, or that joined under an earlier leader. */
export class Claims {
  readonly #port: ClaimsPort
  #hasMoved = false
  /** Requests that wait in {@link knowsClaimed}, {@link knowsKeyOf} or {@link waitsForReturn}. */
  readonly #waiting: (() => void)[] = []

  constructor(port: ClaimsPort) {
    this.#port = port
  }

  /** An operator has moved the group to another position. */
  handleMoved(): void {
    this.#hasMoved = true
  }

  /**
   * Whether {@link admit} can decide which member gets the claimed messages. For this the group must have loaded all
   * messages that an earlier leader has left unfinished. If the result is false, `again` is called when they are
   * loaded.
   */
  knowsClaimed(packet: SessionJoinPacket, again: () => void): boolean {
    const { member, claims, abandoned, done } = packet
    if (claims == null || this.#port.disconnected.has(member)) return true
    const messages = this.#port.messages()
    const { highWatermark } = this.#port.context.delivery
    const unrecorded = new OffsetRanges()
    // Claims show how far the earlier leader had dispatched messages. After a seek, that no longer matters.
    for (const [, , from, end] of this.#hasMoved ? [] : claimsOf(claims, done, abandoned)) {
      if (end > highWatermark) continue
      let to = end
      while (to > from && messages.progress.isNoted(to - 1)) to--
      unrecorded.add(from, to)
    }
    if (!messages.isLoading && messages.ready.inherit(unrecorded.toArray()) && messages.locks.readKeys()) return true
    this.#waiting.push(again)
    return false
  }

  /** Whether the group knows the key of a message that is in work. If not, `again` is called when it does. */
  knowsKeyOf(offset: number, again: () => void): boolean {
    const { isLoading, locks } = this.#port.messages()
    if (!isLoading && (!locks.isUnread(offset) || locks.readKeys())) return true
    this.#waiting.push(again)
    return false
  }

  /** Whether members that joined under an earlier leader may still come back. If so, `again` is called later. */
  waitsForReturn(nowMs: number, again: () => void): boolean {
    if (nowMs >= this.#port.inheritedMembers.returnUntilMs && !this.#port.inheritedMembers.isUnsure(nowMs)) return false
    this.#waiting.push(again)
    return true
  }

  /**
   * Continues the requests that wait. Called when the group has loaded its unfinished messages, or was deleted.
   */
  runWaiting(): void {
    for (const run of this.#waiting.splice(0)) run()
  }

  /**
   * Creates a member for a client that joins, or finds its member if it joins again on another connection. Call {@link
   * GroupCoordinator.join} afterwards.
   * @returns `lost`: half-open ranges of the claimed messages that the member no longer has
   */
  admit(
    connection: Connection,
    packet: SessionJoinPacket,
    nowMs: number,
  ): { readonly member: Member; readonly lost: readonly number[] } {
    const disconnected = this.#port.disconnected.take(packet.member)
    if (disconnected !== undefined) {
      const { free, lost } = this.#port.memberSet.handleReturn(disconnected, connection, packet, nowMs)
      this.#port.messages().release(free, nowMs)
      this.#port.leases.watch(disconnected)
      return { member: disconnected, lost }
    }
    const member = new Member(connection, packet, this.#port.dispatchIdMax())
    const lost = this.#restore(member, packet, nowMs)
    this.#port.inheritedMembers.handleJoined(member.memberId)
    return { member, lost }
  }

  /**
   * Gives a member that joined under an earlier leader the messages that it claims.
   * @returns half-open ranges of the messages that it has lost
   */
  #restore(member: Member, { claims, abandoned, done, written }: SessionJoinPacket, nowMs: number): readonly number[] {
    const { highWatermark } = this.#port.context.delivery
    const messages = this.#port.messages()
    const { attempts } = messages
    const lost = new OffsetRanges()
    /** All claimed messages that the member neither holds nor has settled. */
    const forfeited = new HeldMessages()
    let left = GROUP_CLAIMED_MAX
    const restored: { readonly dispatchId: number; readonly ranges: readonly number[] }[] = []
    const own = new OffsetRanges()
    const started: Claim[] = []
    const firstDispatchId = this.#port.inheritedMembers.firstDispatchIdOf(member.memberId)
    const hasRivals = this.#port.inheritedMembers.hasOthersThan(member.memberId, nowMs)
    const sequences = new Map(pairsOf(written ?? []))
    const restore = ([dispatchId, attempt, from, to]: Claim, what: Claimed) => {
      left -= to - from
      if (to > highWatermark || left < 0) {
        forfeited.add(dispatchId, [from, to])
        return lost.add(from, to)
      }
      const held = new OffsetRanges()
      for (let offset = from; offset < to; offset++) {
        // A message that was abandoned had started if it has a lease, for which the log counts its attempt.
        if (what !== 'given up' || attempts.failuresOf(offset) === attempt)
          started.push([dispatchId, attempt, offset, offset + 1])
        const isStale =
          (hasRivals && dispatchId < firstDispatchId) ||
          messages.jobs.isSuperseded(offset, deliveryTo(member, dispatchId)) ||
          messages.jobs.lacksOutput(offset, sequences.get(offset))
        const outcome = own.has(offset) ? 'answered' : this.#decide(what, offset, attempt, member, isStale)
        if (outcome === 'held' && what === 'given up') this.#port.inheritedMembers.handleAbandoned(offset)
        const limit = outcome === 'held' ? messages.suspects.limitOf(offset) : undefined
        if (limit !== undefined && member.separatesSuspects(messages.suspects.isAtLastStart(offset)))
          member.handleSuspects([offset, offset + 1], limit)
        if (outcome === 'held') held.add(offset, offset + 1)
        else if (outcome === 'answered') member.handleAnswered(dispatchId, offset)
        else {
          forfeited.add(dispatchId, [offset, offset + 1])
          if (what === 'given up') continue
          lost.add(offset, offset + 1)
          if (dispatchId < firstDispatchId) member.firstDispatchId = Math.max(member.firstDispatchId, dispatchId + 1)
        }
      }
      if (held.isEmpty) return
      const ranges = held.toArray()
      for (const [heldFrom, heldTo] of pairsOf(ranges)) own.add(heldFrom, heldTo)
      restored.push({ dispatchId, ranges })
    }
    // The latest claim comes first. If a failure was not recorded, the member may have got the same message twice.
    for (const claim of [...claimsOf(claims)].reverse()) restore(claim, 'in work')
    for (const claim of [...claimsOf(done)].reverse()) restore(claim, 'done')
    for (const claim of [...claimsOf(abandoned)].reverse()) restore(claim, 'given up')
    restored.sort((a, b) => a.dispatchId - b.dispatchId)
    for (const { dispatchId, ranges } of restored) this.#port.memberSet.restore(member, dispatchId, ranges)
    for (const [dispatchId, , from, to] of started) member.begin(dispatchId, from, to, nowMs)
    if (forfeited.count > 0) member.handleLost(forfeited)
    if (member.heldCount > 0) this.#port.leases.handleServed(member, nowMs)
    return lost.toArray()
  }

  /** Decides one claim of a member that joined under an earlier leader. */
  #decide(what: Claimed, offset: number, attempt: number, member: Member, isStale: boolean): Outcome {
    const { nowMs } = this.#port.context.delivery
    const messages = this.#port.messages()
    const { attempts } = messages
    if (what === 'given up') {
      const wait = attempts.waitOf(offset)
      // The log has the member's report, or that of another member that got the message with the same attempt number.
      if ((wait && isPostponement(wait.reason) && wait.dueMs > nowMs) || attempts.isReported(offset, attempt))
        return 'answered'
    }
    const doneBy = what === 'done' ? member : undefined
    const state = isStale ? this.#claimFree(offset, attempt, doneBy, true) : this.#claim(what, offset, attempt, doneBy)
    if (state === 'held') return state
    // The member is notified of the cancellation instead, and its report is refused.
    if (member.reportsStarts && messages.isCancelled(offset)) return 'answered'
    if (what === 'given up') return attempts.counts(offset, attempt, state === 'done') ? 'answered' : 'lost'
    // If a message in work is done, another member has settled it.
    return state === 'done' && what === 'done' ? 'answered' : 'lost'
  }

  /**
   * Like `#claimFree`. But if another member has claimed the message only to report that it has abandoned it,
   * takes the message from that member.
   */
  #claim(what: Claimed, offset: number, attempt: number, doneBy: Member | undefined): 'held' | 'done' | 'lost' {
    const { nowMs } = this.#port.context.delivery
    const messages = this.#port.messages()
    const state = this.#claimFree(offset, attempt, doneBy)
    if (state !== 'lost') return state
    for (const other of [...this.#port.memberSet.members, ...this.#port.disconnected.members])
      for (const [dispatchId, otherAttempt, from, to] of other.abandoned) {
        if (offset < from || offset >= to) continue
        // Only one report of an attempt is stored. The first stays, or its failure could be confirmed and not count.
        if (what === 'given up' && otherAttempt === attempt) continue
        const free = this.#port.memberSet.release(other, dispatchId, [offset, offset + 1])
        if (free.length === 0) continue
        other.handleAnswered(dispatchId, offset)
        messages.release(free, nowMs)
        // Claim with the higher of the two attempt numbers, so that all earlier failures count.
        return this.#claimFree(offset, Math.max(attempt, otherAttempt))
      }
    return state
  }

  /**
   * @param doneBy   the member, if it has reported that attempt as done
   * @param isStale  whether the member had lost the message, and an absent member may have it now
   * @returns `held`: the member has the message again. `done`: the message is done. `lost`: another member has it or
   *   will get it
   */
  #claimFree(offset: number, attempt: number, doneBy?: Member, isStale = false): 'held' | 'done' | 'lost' {
    const messages = this.#port.messages()
    const { leases, attempts, locks, progress, jobs, ready } = messages
    leases.end(offset, offset + 1, this.#port.context.delivery.nowMs)
    // If a record lists the message, then the earlier ones of its key are recorded as finished.
    if (!attempts.has(offset) && locks.mustRepeat(offset)) return 'lost'
    if (!isStale && messages.takeover.claim(offset, attempt)) return 'held'
    const { open, dead, cancelled } = this.#port.group()
    // Perhaps no committed record lists the message yet, because a member has just got it, or it has just failed.
    if (leases.has(offset) || progress.isUnrecorded(offset)) return 'lost'
    if (open.has(offset) || dead.has(offset) || cancelled.has(offset)) return 'lost'
    return (jobs.isDone(offset, doneBy && { memberId: doneBy.memberId, attempt }) ?? !ready.mayBeNew(offset))
      ? 'done'
      : 'lost'
  }
}
