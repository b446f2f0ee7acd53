import type { EngineContext } from '../../context/engine-context.js'
import { GROUP_SILENCE_MS_MIN, WORKER_FROZEN_MS } from '../../limits.js'
import type { Member } from './member.js'
import type { MemberSet } from './member-set.js'

/** Finds members of a group that have been silent for too long. */
export class MemberWatch {
  readonly #context: EngineContext
  readonly #memberSet: MemberSet
  readonly #hasHttpWorkers: (nowMs: number) => boolean
  #hasSilentMember = false
  #nextCheckMs = 0

  /** @param hasTakers  whether the group has workers over HTTP, which are no members between their requests */
  constructor(context: EngineContext, memberSet: MemberSet, hasHttpWorkers: (nowMs: number) => boolean) {
    this.#context = context
    this.#memberSet = memberSet
    this.#hasHttpWorkers = hasHttpWorkers
  }

  /** When {@link check} must be called; infinity: never, because no member has messages or is marked as silent. */
  get nextMs(): number {
    return this.#memberSet.inWork > 0 || this.#hasSilentMember ? this.#nextCheckMs : Number.POSITIVE_INFINITY
  }

  /**
   * Marks members that have been silent for too long. They get no more messages until their client sends a packet.
   * @param onSilent  requeues the messages of such a member
   */
  check(ackTimeoutMs: number, nowMs: number, onSilent: (member: Member, silentMs: number) => void): void {
    if (nowMs < this.#nextCheckMs) return
    const silenceMsMax = Math.max(ackTimeoutMs, GROUP_SILENCE_MS_MIN)
    this.#nextCheckMs = nowMs + silenceMsMax / 4
    this.#hasSilentMember = false
    const isStalled = ({ stalledMs }: Member) => stalledMs !== undefined && nowMs - stalledMs >= silenceMsMax
    let areAllStalled: boolean | undefined
    for (const member of this.#memberSet.members) {
      if (member.pace !== undefined && isStalled(member)) {
        areAllStalled ??=
          !this.#hasHttpWorkers(nowMs) && [...this.#memberSet.members].every((each) => each.isSilent || isStalled(each))
        member.pace.handleStalled(member.heldCount, areAllStalled)
        this.#memberSet.update(member)
      }
      if (member.isSubscriber || member.isRequest) continue
      const silentMs = this.silentMsOf(member, nowMs)
      if (silentMs < silenceMsMax) {
        member.isSilent = false
        this.#memberSet.update(member)
      } else if (member.heldCount > 0) {
        member.isSilent = true
        onSilent(member, silentMs)
      }
      this.#hasSilentMember ||= member.isSilent
    }
  }

  /** Whether the member's process seems to have stopped, even if it still keeps its messages. */
  isFrozen(member: Member, nowMs: number): boolean {
    const mustPing = member.reportsStarts && !member.isRequest && member.heldCount > 0
    return member.isSilent || (mustPing && this.silentMsOf(member, nowMs) >= WORKER_FROZEN_MS)
  }

  /** For how long a member with messages has been silent, in ms. */
  silentMsOf({ connection, servedMs, excusedMs }: Member, nowMs: number): number {
    const silentMs = this.#context.options.outbox.silentMs?.(connection.id) ?? Number.POSITIVE_INFINITY
    return Math.min(nowMs - Math.max(connection.lastHeardMs, servedMs, excusedMs), silentMs)
  }
}
