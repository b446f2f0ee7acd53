import type { OffsetRanges } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import { unfinished } from '../../state/groups/groups.js'
import type { HttpLeases } from '../http-workers/http-leases.js'
import { RecentHttpWorkers } from '../http-workers/recent-http-workers.js'
import type { Member } from '../members/member.js'
import { rangeSetOf } from '../range-sets.js'
import { Claims, type ClaimsPort } from './claims.js'
import { DisconnectedMembers } from './disconnected-members.js'
import { InheritedMembers, type Takeover } from './inherited-members.js'
import { Roster } from './roster.js'

/** Who has a message. */
export interface Holder {
  /**
   * - `member`: a connected member.
   * - `disconnected`: a member whose connection has ended, and that may come back.
   * - `httpWorker`: a worker that has taken it over HTTP.
   * - `inherited`: a member of an earlier leader, as a lease in the log says.
   * - `heldBack`: perhaps a member of an earlier leader.
   * - `unknown`: the same, but the group has not worked out yet what to hold back.
   */
  readonly kind: 'member' | 'disconnected' | 'httpWorker' | 'inherited' | 'heldBack' | 'unknown' | 'none'
  /** For the first three kinds. */
  readonly member: Member | undefined
  /** Whether the message takes its locks, which is so for all kinds but the last two. */
  readonly isInWork: boolean
  /** Whether it is in work without a `member`. */
  readonly isInherited: boolean
  /** Whether a program is known to have started on it. */
  readonly isStarted: boolean
}

const NONE: Holder = { kind: 'none', member: undefined, isInWork: false, isInherited: false, isStarted: false }
const UNKNOWN: Holder = { ...NONE, kind: 'unknown' }
const HELD_BACK: Holder = { ...NONE, kind: 'heldBack', isInWork: true, isInherited: true }

/** What {@link Holders} needs from the group. */
export interface HoldersPort extends Omit<ClaimsPort, 'disconnected' | 'inheritedMembers'> {
  httpLeases(): HttpLeases
  /** Asks for a progress record. */
  needRecord(): void
  dispatchLater(): void
}

/** Who has or may have the messages of a group. Each kind of holder has its own rules, and all answer here. */
export class Holders {
  /** The member that has left last, if it was lost while it had messages. */
  lastLost: { readonly clientId: string; readonly process: string | undefined } | undefined
  readonly recentHttpWorkers: RecentHttpWorkers = new RecentHttpWorkers()
  readonly disconnected: DisconnectedMembers
  readonly inheritedMembers: InheritedMembers
  readonly roster: Roster
  readonly claims: Claims
  readonly #port: HoldersPort

  /** @param takeover  undefined: the group had no earlier leader */
  constructor(port: HoldersPort, takeover: Takeover | undefined) {
    const { context, memberSet, needRecord } = port
    const { name, settings } = port.group()
    const stored = context.state.rosters.of(name)
    this.#port = port
    this.inheritedMembers = new InheritedMembers(takeover, stored, settings.ackTimeoutMs)
    const rosterPort = {
      name,
      needRecord,
      isLocal: context.options.isLocalMember,
      nowMs: () => context.delivery.nowMs,
      hasInheritedMembers: () => this.inheritedMembers.entries.size > 0,
      handleStored: (members: readonly Member[]) => {
        for (const member of members) memberSet.update(member)
        port.dispatchLater()
      },
    }
    this.roster = new Roster(rosterPort, this.inheritedMembers.entries, stored)
    this.disconnected = new DisconnectedMembers(this.roster)
    this.claims = new Claims({ ...port, disconnected: this.disconnected, inheritedMembers: this.inheritedMembers })
  }

  /** Who has the message now. */
  of(offset: number): Holder {
    const { memberSet, context } = this.#port
    const { inherited, attempts } = this.#port.messages()
    const { leased, heldBack } = inherited
    if (leased.has(offset)) return { ...HELD_BACK, kind: 'inherited', isStarted: leased.hasStarted(offset) }
    if (heldBack.has(offset)) return HELD_BACK
    if (memberSet.inWork > 0) {
      const httpWorker = this.#port.httpLeases().httpWorkerOf(offset)
      if (httpWorker?.has(offset)) return heldBy('httpWorker', httpWorker, offset)
      for (const member of memberSet.members) if (member.has(offset)) return heldBy('member', member, offset)
      for (const member of this.disconnected.members)
        if (member.has(offset)) return heldBy('disconnected', member, offset)
    }
    const { nowMs } = context.delivery
    return this.inheritedMembers.isUnsure(nowMs) && (attempts.waitOf(offset)?.dueMs ?? 0) <= nowMs ? UNKNOWN : NONE
  }

  /** All members, including those that are disconnected or answered and still hold their messages. */
  get all(): Member[] {
    return [...this.#port.memberSet.members, ...this.disconnected.members, ...this.#port.httpLeases().httpWorkers]
  }

  /** Number of messages that members hold, also members of an earlier leader that have not returned. */
  get inWork(): number {
    return this.#port.memberSet.inWork + this.#port.messages().inherited.leased.count
  }

  /** Number of messages that count against `inWorkMax`. @internal */
  get slotsInUse(): number {
    const { leased, heldBack } = this.#port.messages().inherited
    return this.#port.memberSet.inWork + this.inheritedMembers.runningAmong(leased.count + heldBack.count)
  }

  /**
   * Called when a worker's concurrency has changed. It gets no message until the next leader would know that.
   * @internal
   */
  handleSlots(member: Member, slots: number): void {
    member.slots = slots
    // The report of a start may be on its way.
    if (member.boundRunning(member.heldCount)) this.roster.add(member)
  }

  /** The messages that are {@link inWork}, and those that an absent member may have. */
  get held(): OffsetRanges {
    return this.#heldWith(this.all)
  }

  /** Like {@link held}, to look messages up. It visits no HTTP workers, of which there may be one for each message. */
  get heldLookup(): Pick<OffsetRanges, 'has'> {
    const others = this.#heldWith([...this.#port.memberSet.members, ...this.disconnected.members])
    return { has: (offset) => others.has(offset) || this.#port.httpLeases().httpWorkerOf(offset)?.has(offset) === true }
  }

  #heldWith(members: readonly Member[]): OffsetRanges {
    const { leased, heldBack } = this.#port.messages().inherited
    return rangeSetOf([...members.flatMap(({ held }) => held), ...leased.within(0), ...heldBack.within(0)])
  }

  /** The messages that wait in the clients of members, as far as these report their starts. */
  get unstarted(): OffsetRanges {
    return rangeSetOf(this.all.flatMap(({ heldByStart }) => heldByStart.unstarted))
  }

  /** The messages that a worker has started, if that worker can be notified of a cancellation. Half-open ranges. */
  get running(): number[] {
    const reporting = this.all.filter((member) => member.reportsStarts || member.isRequest)
    return [
      this.#port.messages().inherited.leased.started,
      ...reporting.map(({ heldByStart }) => heldByStart.started),
    ].flat()
  }

  /**
   * Number of unfinished messages that were dispatched before, and that no member holds now. Messages with a pending
   * record may count twice.
   */
  get unheld(): number {
    return Math.max(0, this.#port.messages().progress.openMessages + unfinished(this.#port.group()) - this.inWork)
  }

  /** Number of failed messages that no member holds. */
  get waitingUnheld(): number {
    const { waiting } = this.#port.group()
    let count = waiting.size - this.#port.messages().released
    if (count > 0) for (const [from, to] of pairsOf(this.held.toArray())) count -= waiting.countIn(from, to)
    return Math.max(0, count)
  }

  /** Whether workers over HTTP hold messages, or have asked for some of late. A request that waits is a member. */
  hasHttpWorkers(nowMs: number): boolean {
    return !this.#port.httpLeases().isEmpty || this.recentHttpWorkers.hasAny(nowMs)
  }
}

function heldBy(kind: Holder['kind'], member: Member, offset: number): Holder {
  return { kind, member, isInWork: true, isInherited: false, isStarted: member.hasStarted(offset) }
}
