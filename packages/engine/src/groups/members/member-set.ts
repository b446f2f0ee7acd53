import { invariant, type OffsetRanges } from '@gomq/protocol'
import { countOf } from '../../collections/flat-ranges.js'
import { Ranking } from '../../collections/ranking.js'
import type { Connection } from '../../connections/connection.js'
import { ALONE } from '../messages/crash-suspects.js'
import { HeldSuspects } from './held-suspects.js'
import type { Member } from './member.js'

/**
 * A member's rank is `heldCount` times this value, plus `servedTurn` modulo this value. Even the largest rank fits into
 * 53 bits.
 */
const TURNS = 2 ** 20

/**
 * The members of a group. Chooses the member that gets the next messages: the ready member with the fewest messages,
 * and in a tie the one that has waited longest. The choice costs hardly more with ten thousand members than with ten.
 */
export class MemberSet {
  readonly members: Set<Member> = new Set()
  /** Number of messages that members hold. */
  inWork: number = 0
  /** Number of separate ranges of these messages. */
  inWorkRanges: number = 0
  readonly #byMemberId = new Map<number, Member>()
  /** Members that can take more messages. Some of their connections may have become blocked since. */
  readonly #ready = new Ranking<Member>()
  /** The members of each connection, also those that are away. They share a process, so they crash together. */
  readonly #byConnection = new WeakMap<Connection, readonly Member[]>()
  readonly #doSuspectsWait: (connection: Connection, limit: number) => boolean
  #turn = 0

  /** @param doSuspectsWait  whether suspects with this limit must leave the connection to another group */
  constructor(doSuspectsWait: (connection: Connection, limit: number) => boolean = () => false) {
    this.#doSuspectsWait = doSuspectsWait
  }

  /** Number of members that can take more messages. May be slightly too high. */
  get readyCount(): number {
    return this.#ready.count
  }

  /** The member that gets the next messages; undefined: none can take any now. */
  get next(): Member | undefined {
    for (;;) {
      const { first } = this.#ready
      if (first === undefined || first.isReady) return first
      this.#ready.delete(first)
    }
  }

  /** Like {@link next}, among the members that are fit for a message. Checks each member. */
  nextAmong(isFit: (member: Member) => boolean): Member | undefined {
    let next: Member | undefined
    for (const member of this.members)
      if (member.isReady && isFit(member) && (next === undefined || rankOf(member) < rankOf(next))) next = member
    return next
  }

  /** How many more suspects with this limit the member's client may get; undefined stands for other messages. */
  freeSlotsForSuspects(member: Member, limit: number | undefined): number {
    if (limit === undefined) return Number.POSITIVE_INFINITY
    // A client lets a suspect wait for its other messages. An HTTP worker starts all that a request gets.
    if (limit === ALONE && member.isRequest && member.heldCount > 0) return 0
    const { connection } = member
    if (Number.isFinite(limit) && this.#doSuspectsWait(connection, limit)) return 0
    return HeldSuspects.freeSlotsAmong(
      this.#membersOf(connection).flatMap(({ suspects }) => suspects ?? []),
      limit,
    )
  }

  withMemberId(memberId: number | null | undefined): Member | undefined {
    return memberId == null ? undefined : this.#byMemberId.get(memberId)
  }

  add(member: Member): void {
    this.members.add(member)
    const others = this.#membersOf(member.connection).filter((each) => each !== member)
    this.#byConnection.set(member.connection, [...others, member])
    if (member.memberId !== undefined) this.#byMemberId.set(member.memberId, member)
    this.#serve(member)
  }

  /** Removes a member, which then gets nothing more. @returns whether it was a member */
  delete(member: Member): boolean {
    this.#ready.delete(member)
    if (this.withMemberId(member.memberId) === member) this.#byMemberId.delete(member.memberId!)
    return this.members.delete(member)
  }

  /** Must be called when a member's messages have changed, or whether it is ready to take more. */
  update(member: Member): void {
    invariant(this.inWork >= 0, 'members give up no more messages than they have got')
    this.inWorkRanges += member.heldRanges - member.countedRanges
    member.countedRanges = member.heldRanges
    if (!member.isReady || !this.members.has(member)) this.#ready.delete(member)
    else this.#ready.set(member, rankOf(member))
  }

  /**
   * Records that the member gets messages.
   * @param unsent  the dispatch that they join; by default a new one
   * @returns the number of the dispatch
   */
  hold(member: Member, ranges: readonly number[], unsent?: number): number {
    const dispatchId = member.hold(ranges, unsent)
    this.inWork += countOf(ranges)
    this.#serve(member)
    return dispatchId
  }

  /** Takes half-open ranges of a dispatch from the member. @returns those that it held */
  release(member: Member, dispatchId: number, named: readonly number[]): number[] {
    const ranges: number[] = []
    for (let i = 0; i < named.length; i += 2)
      for (const bound of member.release(dispatchId, named[i]!, named[i + 1]!)) ranges.push(bound)
    this.inWork -= countOf(ranges)
    this.update(member)
    return ranges
  }

  /** Takes all messages from a member that abandons them. @returns half-open ranges, ascending */
  releaseAll(member: Member): number[] {
    this.inWork -= member.heldCount
    const ranges = member.releaseAll()
    this.update(member)
    return ranges
  }

  /**
   * Adds a member that has returned, perhaps with fewer messages than before.
   * @returns as {@link Member.handleReturn}
   */
  handleReturn(member: Member, ...how: Parameters<Member['handleReturn']>): ReturnType<Member['handleReturn']> {
    const returned = member.handleReturn(...how)
    this.inWork -= countOf(returned.free)
    this.add(member)
    return returned
  }

  /** Records messages that the member got from an earlier leader. */
  restore(member: Member, dispatchId: number, ranges: readonly number[]): void {
    member.hold(ranges, dispatchId)
    this.inWork += countOf(ranges)
  }

  /** Takes messages from a member before its client knows. @returns as {@link Member.forgetAll} */
  revoke(member: Member, kept: OffsetRanges): number[] {
    const lost = member.forgetAll(kept)
    this.inWork -= countOf(lost)
    this.update(member)
    return lost
  }

  /** Takes all messages from a member that is lost. @returns as {@link Member.lose} */
  lose(member: Member): ReturnType<Member['lose']> {
    this.inWork -= member.heldCount
    const lost = member.lose()
    this.update(member)
    return lost
  }

  /** The messages that the members of a connection have started, as half-open ranges. */
  startedOn(connection: Connection): number[] {
    return this.#membersOf(connection).flatMap(({ heldByStart }) => heldByStart.started)
  }

  /** See {@link HeldSuspects.holdUp}. @internal */
  holdUp(connection: Connection, limit: number, nowMs: number): boolean {
    return this.#membersOf(connection).some(({ suspects }) => suspects?.holdUp(limit, nowMs))
  }

  #membersOf(connection: Connection): Member[] {
    return this.#byConnection.get(connection)?.filter((each) => this.members.has(each) || each.heldCount > 0) ?? []
  }

  #serve(member: Member): void {
    member.servedTurn = this.#turn++
    this.update(member)
  }
}

function rankOf({ heldCount, servedTurn }: Member): number {
  return heldCount * TURNS + (servedTurn % TURNS)
}
