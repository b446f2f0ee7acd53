import { GROUP_AWAY_MS, GROUP_BUSY_MS, GROUP_SILENCE_MS_MIN } from '../../limits.js'
import type { Member } from '../members/member.js'
import type { Roster } from './roster.js'

/** A member whose connection has ended. */
interface DisconnectedMember {
  readonly member: Member
  /** When its messages may go to others, in ms. */
  readonly untilMs: number
}

/**
 * Members whose connection has ended. They keep their messages for a while, because their client may still be alive and
 * connect again.
 */
export class DisconnectedMembers {
  readonly #roster: Roster
  readonly #byMemberId = new Map<number, DisconnectedMember>()
  #nextMs = Number.POSITIVE_INFINITY

  constructor(roster: Roster) {
    this.#roster = roster
  }

  get members(): Iterable<Member> {
    return [...this.#byMemberId.values()].map(({ member }) => member)
  }

  /** Lower bound of the time at which {@link takeDue} returns the next member; infinity: never. Cheap to read. */
  get nextMs(): number {
    return this.#nextMs
  }

  /**
   * Adds a member whose connection has ended without a DISCONNECT. The member must have a `memberId`.
   * @param silentMs  for how long the client had sent nothing
   */
  add(member: Member, silentMs: number, ackTimeoutMs: number, nowMs: number): void {
    const graceMs = Math.min(GROUP_AWAY_MS, Math.max(ackTimeoutMs, GROUP_SILENCE_MS_MIN))
    // If the client was silent for long, its process is probably busy, and cannot reconnect until that work ends.
    const untilMs = nowMs + (silentMs >= GROUP_BUSY_MS ? Math.max(graceMs, ackTimeoutMs - silentMs) : graceMs)
    this.keep(member, untilMs, nowMs)
  }

  /** Adds a member that keeps its messages until this time, also with the next leader. */
  keep(member: Member, untilMs: number, nowMs: number): void {
    const { memberId, heldCount, firstDispatchId, runningMax } = member
    this.#byMemberId.set(memberId!, { member, untilMs })
    this.#nextMs = Math.min(this.#nextMs, untilMs)
    this.#roster.set(memberId, { untilMs: heldCount > 0 ? untilMs : nowMs, firstDispatchId, slots: runningMax })
  }

  /** See `Engine.handleStall`. @internal */
  handleStall(lostMs: number, nowMs: number): void {
    for (const { member, untilMs } of this.#byMemberId.values()) this.keep(member, untilMs + lostMs, nowMs)
  }

  /** Takes out the members that were away for too long. */
  takeDue(nowMs: number): Member[] {
    const due = [...this.#byMemberId.values()].filter(({ untilMs }) => untilMs <= nowMs).map(({ member }) => member)
    for (const { memberId } of due) this.#byMemberId.delete(memberId!)
    this.#nextMs = Number.POSITIVE_INFINITY
    for (const { untilMs } of this.#byMemberId.values()) this.#nextMs = Math.min(this.#nextMs, untilMs)
    return due
  }

  has(memberId: number | null | undefined): boolean {
    return memberId != null && this.#byMemberId.has(memberId)
  }

  /** Takes out the member with this id, unless it was away for too long. */
  take(memberId: number | null | undefined): Member | undefined {
    const disconnected = memberId == null ? undefined : this.#byMemberId.get(memberId)
    if (disconnected !== undefined) this.#byMemberId.delete(memberId!)
    if (this.#byMemberId.size === 0) this.#nextMs = Number.POSITIVE_INFINITY
    return disconnected?.member
  }
}
