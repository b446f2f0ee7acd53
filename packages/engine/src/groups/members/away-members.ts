import { OffsetRanges, type SessionJoinPacket } from '@gomq/protocol'
import type { Connection } from '../../connection.js'
import type { EngineContext } from '../../engine-context.js'
import { pairsOf } from '../../flat-ranges.js'
import { GROUP_AWAY_MS, GROUP_BUSY_MS, GROUP_CLAIMED_MAX, GROUP_SILENCE_MS_MIN } from '../../limits.js'
import { isPostponement } from '../../state/groups/waits.js'
import type { MessageStates } from '../messages/message-states.js'
import type { AbsentMembers } from './absent-members.js'
import { HeldMessages } from './held-messages.js'
import type { LeaseWatch } from './lease-watch.js'
import { type Claim, claimsOf, Member } from './member.js'
import type { MemberSet } from './member-set.js'
import type { Roster } from './roster.js'

/** A member whose connection has ended. */
interface AwayMember {
  readonly member: Member
  /** When its messages may go to others, in ms. */
  readonly untilMs: number
}

/** What a member that returns says of a message. */
type Claimed = 'in work' | 'done' | 'given up'

/** `held`: the member has the message again. `answered`: what the member reports is recorded. `lost`: neither. */
type Outcome = 'held' | 'answered' | 'lost'

/**
 * Members whose connection has ended. They keep their messages for a while, because their client may still be alive and
 * connect again. Members that joined under an earlier leader come back, too, and claim their messages.
 */
export class AwayMembers {
  readonly #absent: AbsentMembers
  readonly #roster: Roster
  #hasMoved = false
  readonly #context: EngineContext
  readonly #memberSet: MemberSet
  readonly #leases: LeaseWatch
  readonly #messages: () => MessageStates
  readonly #byKey = new Map<number, AwayMember>()
  #nextMs = Number.POSITIVE_INFINITY
  /** JOINs that wait in {@link knowsClaimed} or {@link waitsForReturn}. */
  readonly #waiting: (() => void)[] = []

  /** @param messages  returns the current messages of the group */
  constructor(
    context: EngineContext,
    memberSet: MemberSet,
    leases: LeaseWatch,
    messages: () => MessageStates,
    absent: AbsentMembers,
    roster: Roster,
  ) {
    this.#context = context
    this.#memberSet = memberSet
    this.#leases = leases
    this.#messages = messages
    this.#absent = absent
    this.#roster = roster
  }

  get members(): Iterable<Member> {
    return [...this.#byKey.values()].map(({ member }) => member)
  }

  /** Lower bound of the time at which {@link takeDue} returns the next member; infinity: never. Cheap to read. */
  get nextMs(): number {
    return this.#nextMs
  }

  /**
   * Adds a member whose connection has ended without a DISCONNECT. The member must have a `key`.
   * @param silentMs  for how long the client had sent nothing
   */
  add(member: Member, silentMs: number, ackTimeoutMs: number, nowMs: number): void {
    const awayMs = Math.min(GROUP_AWAY_MS, Math.max(ackTimeoutMs, GROUP_SILENCE_MS_MIN))
    // If the client was silent for long, its process is probably busy, and cannot reconnect until that work ends.
    const untilMs = nowMs + (silentMs >= GROUP_BUSY_MS ? Math.max(awayMs, ackTimeoutMs - silentMs) : awayMs)
    this.keep(member, untilMs, nowMs)
  }

  /** Adds a member that keeps its messages until this time, also with the next leader. */
  keep(member: Member, untilMs: number, nowMs: number): void {
    const { key, heldCount, firstHandout } = member
    this.#byKey.set(key!, { member, untilMs })
    this.#nextMs = Math.min(this.#nextMs, untilMs)
    this.#roster.set(key, { untilMs: heldCount > 0 ? untilMs : nowMs, firstHandout })
  }

  /** An operator has moved the group to another position. */
  handleMoved(): void {
    this.#hasMoved = true
  }

  /** Takes out the members that were away for too long. */
  takeDue(nowMs: number): Member[] {
    const due = [...this.#byKey.values()].filter(({ untilMs }) => untilMs <= nowMs).map(({ member }) => member)
    for (const { key } of due) this.#byKey.delete(key!)
    this.#nextMs = Number.POSITIVE_INFINITY
    for (const { untilMs } of this.#byKey.values()) this.#nextMs = Math.min(this.#nextMs, untilMs)
    return due
  }

  /**
   * Whether {@link admit} can decide which member gets the claimed messages. For this the group must have loaded all
   * messages that an earlier leader has left unfinished. If the result is false, `again` is called when they are
   * loaded.
   */
  knowsClaimed(packet: SessionJoinPacket, again: () => void): boolean {
    const { member, claims, givenUp, done } = packet
    if (claims == null || (member != null && this.#byKey.has(member))) return true
    const messages = this.#messages()
    const { highWatermark } = this.#context.delivery
    const unrecorded = new OffsetRanges()
    // Claims show how far the earlier leader had handed out messages. After a seek, that no longer matters.
    for (const [, , from, end] of this.#hasMoved ? [] : claimsOf(claims, done, givenUp)) {
      if (end > highWatermark) continue
      let to = end
      while (to > from && messages.progress.isNoted(to - 1)) to--
      unrecorded.add(from, to)
    }
    if (!messages.isLoading && messages.ready.inherit(unrecorded.toArray()) && messages.places.readKeys()) return true
    this.#waiting.push(again)
    return false
  }

  /** Whether members that joined under an earlier leader may still come back. If so, `again` is called later. */
  waitsForReturn(nowMs: number, again: () => void): boolean {
    if (nowMs >= this.#absent.returnUntilMs && !this.#absent.isUnsure(nowMs)) return false
    this.#waiting.push(again)
    return true
  }

  /**
   * Continues the JOINs that wait in {@link knowsClaimed} or {@link waitsForReturn}. Called when the group has loaded
   * its unfinished messages, or was deleted.
   */
  runWaiting(): void {
    for (const run of this.#waiting.splice(0)) run()
  }

  /**
   * Creates a member for a client that joins, or finds its member if it joins again on another connection. Call {@link
   * GroupWork.join} afterwards.
   * @returns `lost`: half-open ranges of the claimed messages that the member no longer has
   */
  admit(
    connection: Connection,
    packet: SessionJoinPacket,
    nowMs: number,
  ): { readonly member: Member; readonly lost: readonly number[] } {
    const away = this.#take(packet.member)
    if (away !== undefined) {
      const { free, lost } = this.#memberSet.handleReturn(away, connection, packet, nowMs)
      this.#messages().giveBack(free, nowMs)
      this.#leases.watch(away)
      return { member: away, lost }
    }
    const member = new Member(connection, packet)
    const lost = this.#restore(member, packet, nowMs)
    this.#absent.handleJoined(member.key)
    return { member, lost }
  }

  /** Takes out the member with this key, unless it was away for too long. */
  #take(key: number | null | undefined): Member | undefined {
    const away = key == null ? undefined : this.#byKey.get(key)
    if (away !== undefined) this.#byKey.delete(key!)
    if (this.#byKey.size === 0) this.#nextMs = Number.POSITIVE_INFINITY
    return away?.member
  }

  /**
   * Gives a member that joined under an earlier leader the messages that it claims.
   * @returns half-open ranges of the messages that it has lost
   */
  #restore(member: Member, { claims, givenUp, done }: SessionJoinPacket, nowMs: number): readonly number[] {
    const { highWatermark } = this.#context.delivery
    const messages = this.#messages()
    const { attempts } = messages
    const lost = new OffsetRanges()
    /** All claimed messages that the member neither holds nor has settled. */
    const forfeited = new HeldMessages()
    let left = GROUP_CLAIMED_MAX
    const restored: { readonly handout: number; readonly ranges: readonly number[] }[] = []
    const own = new OffsetRanges()
    const begun: Claim[] = []
    const firstHandout = this.#absent.firstHandoutOf(member.key)
    const hasRivals = this.#absent.hasOthersThan(member.key, nowMs)
    const restore = ([handout, attempt, from, to]: Claim, what: Claimed) => {
      left -= to - from
      if (to > highWatermark || left < 0) {
        forfeited.add(handout, [from, to])
        return lost.add(from, to)
      }
      const held = new OffsetRanges()
      for (let offset = from; offset < to; offset++) {
        // A message that was given up had begun if it has a lease, for which the log counts its attempt.
        if (what !== 'given up' || attempts.failuresOf(offset) === attempt)
          begun.push([handout, attempt, offset, offset + 1])
        const outcome = own.has(offset)
          ? 'answered'
          : this.#decide(what, offset, attempt, member, hasRivals && handout < firstHandout)
        if (outcome === 'held' && what === 'given up') this.#absent.handleGivenUp(offset)
        const isLast = messages.policy.isLastStart(offset, attempt)
        if (outcome === 'held' && messages.suspects.has(offset) && member.separatesSuspects(isLast))
          member.handleSuspect(offset, isLast)
        if (outcome === 'held') held.add(offset, offset + 1)
        else if (outcome === 'answered') member.handleAnswered(handout, offset)
        else {
          forfeited.add(handout, [offset, offset + 1])
          if (what === 'given up') continue
          lost.add(offset, offset + 1)
          if (handout < firstHandout) member.firstHandout = Math.max(member.firstHandout, handout + 1)
        }
      }
      if (held.isEmpty) return
      const ranges = held.toArray()
      for (const [heldFrom, heldTo] of pairsOf(ranges)) own.add(heldFrom, heldTo)
      restored.push({ handout, ranges })
    }
    // The latest claim comes first. If a failure was not recorded, the member may have got the same message twice.
    for (const claim of [...claimsOf(claims)].reverse()) restore(claim, 'in work')
    for (const claim of [...claimsOf(done)].reverse()) restore(claim, 'done')
    for (const claim of [...claimsOf(givenUp)].reverse()) restore(claim, 'given up')
    restored.sort((a, b) => a.handout - b.handout)
    for (const { handout, ranges } of restored) this.#memberSet.restore(member, handout, ranges)
    for (const [handout, , from, to] of begun) member.begin(handout, from, to, nowMs)
    if (forfeited.count > 0) member.handleLost(forfeited)
    if (member.heldCount > 0) this.#leases.handleServed(member, nowMs)
    return lost.toArray()
  }

  /** Decides one claim of a member that joined under an earlier leader. */
  #decide(what: Claimed, offset: number, attempt: number, member: Member, isStale: boolean): Outcome {
    const { nowMs } = this.#context.delivery
    const messages = this.#messages()
    const { attempts } = messages
    if (what === 'given up') {
      const wait = attempts.waitOf(offset)
      // The log has the member's report, or that of another member that got the message with the same attempt number.
      if ((wait && isPostponement(wait.reason) && wait.dueMs > nowMs) || attempts.isReported(offset, attempt))
        return 'answered'
    }
    const doneBy = what === 'done' ? member : undefined
    const state = isStale ? messages.claim(offset, attempt, doneBy, true) : this.#claim(offset, attempt, doneBy, nowMs)
    if (state === 'held') return state
    // The member is told of the cancellation instead, and its report is refused.
    if (member.reportsStarts && messages.isCancelled(offset)) return 'answered'
    if (what === 'given up') return attempts.counts(offset, attempt, state === 'done') ? 'answered' : 'lost'
    // If a message in work is done, another member has settled it.
    return state === 'done' && what === 'done' ? 'answered' : 'lost'
  }

  /**
   * Like {@link MessageStates.claim}. But if another member has claimed the message only to report that it gave up,
   * takes the message from that member.
   */
  #claim(offset: number, attempt: number, doneBy: Member | undefined, nowMs: number): 'held' | 'done' | 'lost' {
    const messages = this.#messages()
    const state = messages.claim(offset, attempt, doneBy)
    if (state !== 'lost') return state
    for (const other of [...this.#memberSet.members, ...this.members])
      for (const [handout, otherAttempt, from, to] of other.givenUp) {
        if (offset < from || offset >= to) continue
        const free = this.#memberSet.release(other, handout, [offset, offset + 1])
        if (free.length === 0) continue
        other.handleAnswered(handout, offset)
        messages.giveBack(free, nowMs)
        // Claim with the higher of the two attempt numbers, so that all earlier failures count.
        return messages.claim(offset, Math.max(attempt, otherAttempt))
      }
    return state
  }
}
