import { offsetsOf } from '../../collections/flat-ranges.js'
import { GROUP_SILENCE_MS_MIN } from '../../limits.js'
import type { Group } from '../../state/groups/groups.js'
import type { RosterEntry, StoredRoster } from '../../state/groups/rosters.js'
import type { MessageStates } from '../messages/message-states.js'
import type { Roster } from './roster.js'

/** The start of a leader, for the groups that existed before. */
export interface Takeover {
  readonly atMs: number
  /** The high watermark at that time. */
  readonly offset: number
  /** Since when clients can connect. */
  openMs: number
  /** Until then any member of an earlier leader may return, also one whose time is over. */
  returnUntilMs: number
}

/** The id that stands for the members of a leader that has stored no roster. */
const ANYONE = -1

/** Stands for slots that are not known. It is above every limit, and unlike infinity can be subtracted again. */
const ANY_SLOTS = 2 ** 32

/** How often a wait is stored. The next leader takes the time since the last record for downtime, and adds it. */
const [NOTES_PER_WAIT, NOTE_MS_MIN] = [60, 800]

/**
 * The members of earlier leaders that have not joined this one. At first the group is _unsure_, and dispatches nothing.
 * If members are still absent at `returnUntilMs`, it holds back what they may have, and goes on with the rest.
 */
export class InheritedMembers {
  readonly entries: Map<number, RosterEntry>
  /** They may have so many new messages of each priority and each backlog. */
  readonly aheadMax: number
  readonly #takeover: Takeover | undefined
  readonly #keptMs: number
  #slots = 0
  #isHoldingBack = false
  /** When the wait is stored again. */
  #noteMs = Number.POSITIVE_INFINITY
  /** Messages that a returned member has abandoned. The earlier leader may have passed them on to an absent one. */
  readonly #abandoned = new Set<number>()

  /** @param takeover  undefined: the group had no earlier leader */
  constructor(takeover: Takeover | undefined, stored: StoredRoster | undefined, ackTimeoutMs: number) {
    this.entries = new Map(takeover && (stored?.members ?? [[ANYONE, { untilMs: 1, firstDispatchId: 0, slots: 0 }]]))
    for (const entry of this.entries.values()) this.#slots += slotsOf(entry)
    this.aheadMax = stored?.aheadMax ?? 0
    this.#takeover = takeover
    this.#keptMs = Math.max(ackTimeoutMs, GROUP_SILENCE_MS_MIN)
  }

  /** See {@link Takeover.returnUntilMs}; 0: there was no earlier leader. */
  get returnUntilMs(): number {
    return this.#takeover?.returnUntilMs ?? 0
  }

  /**
   * How many of `count` messages that they may have can be running. For the same `count`, the answer never rises.
   * @internal
   */
  runningAmong(count: number): number {
    return Math.min(count, this.#slots || ANY_SLOTS)
  }

  /** When {@link review} must be called; infinity: no member is awaited. */
  nextMs(nowMs: number): number {
    if (this.entries.size > 0 && nowMs < this.returnUntilMs) return this.returnUntilMs
    for (const entry of this.entries.values())
      if (nowMs < this.#untilMsOf(entry)) return Math.min(this.#untilMsOf(entry), this.#noteMs)
    return Number.POSITIVE_INFINITY
  }

  areAwaited(nowMs: number): boolean {
    return this.entries.size > 0 && this.nextMs(nowMs) < Number.POSITIVE_INFINITY
  }

  /** Whether they may hold any message that is due, because the group has not found out which ones. */
  isUnsure(nowMs: number): boolean {
    return !this.#isHoldingBack && this.areAwaited(nowMs)
  }

  /** The first dispatch of a member that joins, of which no leader has taken messages away. */
  firstDispatchIdOf(memberId: number = ANYONE): number {
    return (this.entries.get(memberId) ?? this.entries.get(ANYONE))?.firstDispatchId ?? Number.POSITIVE_INFINITY
  }

  /** Whether another member than this one is awaited. */
  hasOthersThan(memberId: number | undefined, nowMs: number): boolean {
    return this.areAwaited(nowMs) && this.entries.size > Number(this.entries.has(memberId!))
  }

  handleJoined(memberId: number | undefined): void {
    const entry = this.entries.get(memberId!)
    // Leases that no member has claimed still count after the last one has returned.
    if (this.entries.delete(memberId!) && this.entries.size > 0) this.#slots -= slotsOf(entry!)
  }

  /** Called when a member has got a message back only to report that it has abandoned it. */
  handleAbandoned(offset: number): void {
    if (this.entries.size > 0) this.#abandoned.add(offset)
  }

  /** Holds back what absent members may have, and frees it when none is awaited. The messages must be loaded. */
  review(group: Group, messages: MessageStates, roster: Roster, clock: { readonly nowMs: number }): void {
    if (this.entries.size === 0 && !this.#isHoldingBack) return
    const { nowMs } = clock
    if (!this.areAwaited(nowMs)) return this.#end(messages, roster)
    if (this.#isHoldingBack) {
      if (nowMs >= this.#noteMs) this.#storeWait(roster, nowMs)
      for (const offset of this.#abandoned)
        if (messages.inherited.holdBack(offset) || !messages.leases.has(offset)) this.#abandoned.delete(offset)
    } else if (nowMs >= this.returnUntilMs && messages.ready.inheritUnrecorded())
      messages.load(this.#holdBack(group, messages, roster, clock))
  }

  /** Holds back the messages that are parked, ready or due. Yields after each. */
  *#holdBack(
    group: Group,
    messages: MessageStates,
    roster: Roster,
    clock: { readonly nowMs: number },
  ): Generator<void> {
    for (const offset of messages.locks.parked()) yield void messages.inherited.holdBack(offset)
    for (const offset of offsetsOf(messages.ready.again))
      yield void (offset < this.#takeover!.offset && messages.inherited.holdBack(offset))
    for (const [offset] of group.waiting)
      yield void (messages.attempts.waitOf(offset)!.dueMs <= clock.nowMs && messages.inherited.holdBack(offset))
    this.#isHoldingBack = true
    this.#storeWait(roster, clock.nowMs)
  }

  /** The next leader must not begin the wait again. */
  #storeWait(roster: Roster, nowMs: number): void {
    this.#noteMs = nowMs + Math.max(NOTE_MS_MIN, this.#keptMs / NOTES_PER_WAIT)
    for (const [memberId, entry] of this.entries) roster.set(memberId, { ...entry, untilMs: this.#untilMsOf(entry) })
  }

  #end(messages: MessageStates, roster: Roster): void {
    for (const memberId of this.entries.keys()) {
      roster.set(memberId, undefined)
      if (memberId !== ANYONE) roster.recordFirst()
    }
    this.entries.clear()
    this.#abandoned.clear()
    if (this.#isHoldingBack) messages.load(messages.inherited.freeHeldBack())
    this.#isHoldingBack = false
  }

  /** The earlier leader may have heard of a connected member until its last moment. */
  #untilMsOf({ untilMs }: RosterEntry): number {
    return Math.min(untilMs || Number.POSITIVE_INFINITY, this.#takeover!.openMs + this.#keptMs)
  }
}

function slotsOf({ slots }: RosterEntry): number {
  return slots || ANY_SLOTS
}
