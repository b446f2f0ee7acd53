import { LEASE_AFTER_MS, LEASE_AFTER_MS_MAX, LEASE_MS_MIN, LEASED_SOON_MAX } from '../../limits.js'
import type { HeldByStart, Member } from '../members/member.js'
import type { MemberSet } from '../members/member-set.js'

/** Finds the messages that members have held for so long that the log should record a lease for them. */
export class LeaseWatch {
  readonly #memberSet: MemberSet
  readonly #perRecord: number
  /** Includes all members that hold messages. A check costs nothing for the idle ones, which may be thousands. */
  readonly #busy = new Set<Member>()
  /** When {@link check} must be called; infinity: not before a member gets messages. */
  nextMs: number = Number.POSITIVE_INFINITY

  /** @param perRecord  most leases that one record starts */
  constructor(memberSet: MemberSet, perRecord: number) {
    this.#memberSet = memberSet
    this.#perRecord = perRecord
  }

  /** Must be called when a member has got messages. */
  handleServed(member: Member, nowMs: number): void {
    member.handleServed(nowMs)
    this.watch(member)
  }

  /** Must be called when a member has started on messages, or has come back with them. */
  watch(member: Member): void {
    if (member.memberId === undefined || member.heldCount === 0) return
    this.#busy.add(member)
    this.nextMs = Math.min(this.nextMs, member.nextLeaseMs(this.#afterMs))
  }

  /** @param onLongHeld  gets messages of one member */
  check(ackTimeoutMs: number, nowMs: number, onLongHeld: (held: HeldByStart) => void): void {
    if (nowMs < this.nextMs) return
    this.nextMs = Number.POSITIVE_INFINITY
    const afterMs = this.#afterMs
    for (const member of this.#busy) {
      const hasLeft = !this.#memberSet.members.has(member)
      if (hasLeft || member.heldCount === 0) this.#busy.delete(member)
      if (hasLeft) continue
      const held = member.takeLongHeld(afterMs, Math.max(ackTimeoutMs, LEASE_MS_MIN), this.#perRecord, nowMs)
      if (ackTimeoutMs >= LEASE_MS_MIN) onLongHeld(held)
      this.nextMs = Math.min(this.nextMs, member.nextLeaseMs(afterMs))
    }
  }

  /** Milliseconds for which a member holds a message before the log records a lease. */
  get #afterMs(): number {
    return this.#memberSet.inWork > LEASED_SOON_MAX ? LEASE_AFTER_MS_MAX : LEASE_AFTER_MS
  }
}
