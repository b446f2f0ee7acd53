import { baseOffsetOf, nextOffsetOf, OffsetRanges } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import { GROUP_AHEAD_MIN, GROUP_CLAIMED_MAX } from '../../limits.js'
import {
  ENDS_WITH_BROKER,
  type RosterEntry,
  type RosterRecord,
  type StoredRoster,
  storedMembers,
} from '../../state/groups/rosters.js'
import type { Member } from '../members/member.js'

/** Milliseconds after which an `aheadMax` that is far too high is lowered. */
const LOWER_AFTER_MS = 10_000

/** What a {@link Roster} needs from the group. */
export interface RosterPort {
  readonly name: string
  nowMs(): number
  /** See `EngineOptions.isLocalMember`. */
  readonly isLocal?: ((memberId: number) => boolean) | undefined
  /** Whether members of an earlier leader are still awaited. */
  hasInheritedMembers(): boolean
  /** Asks for a progress record. */
  needRecord(): void
  /** Called when more may be dispatched, also to these members. */
  handleStored(members: readonly Member[]): void
}

/**
 * Stores the members that can claim messages, and keeps dispatches within what the next leader can tell from the log: a
 * stored member holds only messages that the log lists as unfinished and due, or that are among the next `aheadMax`.
 * That number is raised before it is used up, so that dispatches need not wait for a sync.
 */
export class Roster {
  readonly #port: RosterPort
  readonly #connected = new Map<number, RosterEntry>()
  /** The entries for the next record; undefined: the member is gone. */
  readonly #changed: Map<number, RosterEntry | undefined>
  /** Whether the next record replaces the roster; undefined: the group needs no roster yet. */
  #isWhole: boolean | undefined
  /** The `aheadMax` and the number of new messages so far: in the log, in each pending record, and in the next one. */
  readonly #steps: Step[]
  #neededMs = 0

  /** @param members  those of earlier leaders */
  constructor(port: RosterPort, members: ReadonlyMap<number, RosterEntry>, stored: StoredRoster | undefined) {
    this.#port = port
    this.#changed = new Map(members)
    this.#isWhole = stored?.members.size ? true : undefined
    const first = { aheadMax: stored?.aheadMax ?? 0, taken: 0 }
    this.#steps = [stepAfter(first), stepAfter(first)]
  }

  /** How many messages may be dispatched before another record has committed. */
  get capacity(): number {
    let end = Number.POSITIVE_INFINITY
    if (this.#connected.size > 0) for (const { taken, aheadMax } of this.#steps) end = Math.min(end, taken + aheadMax)
    return end - this.#next.taken
  }

  /** Stores a member that is connected. It gets nothing until the record has committed. */
  add(member: Member): void {
    const { memberId, firstDispatchId, runningMax } = member
    if (memberId === undefined) return
    const entry = { untilMs: this.#port.isLocal?.(memberId) ? ENDS_WITH_BROKER : 0, firstDispatchId, slots: runningMax }
    this.#isWhole ??= true
    this.set(memberId, entry)
    this.#connected.set(memberId, entry)
    this.#next.joined.push([member, entry])
    member.isStored = false
    this.expect(member.creditMessages)
  }

  /** Stores a member that is not connected. @param entry  undefined: it is gone */
  set(memberId: number | undefined, entry: RosterEntry | undefined): void {
    if (memberId === undefined) return
    this.#connected.delete(memberId)
    this.#changed.set(memberId, entry)
    if (this.#isWhole !== undefined) this.#port.needRecord()
  }

  /** Allows so many messages between two records. */
  expect(count: number): void {
    if (this.#connected.size === 0) return
    const next = this.#next
    if (16 * count > next.aheadMax) this.#neededMs = this.#port.nowMs()
    if (2 * count < next.aheadMax || next.aheadMax === GROUP_CLAIMED_MAX) return
    next.aheadMax = Math.min(Math.max(4 * count, GROUP_AHEAD_MIN), GROUP_CLAIMED_MAX)
    this.#port.needRecord()
  }

  /** Must be called when the group moves past new messages. */
  handleTaken(count: number): void {
    if (this.#connected.size === 0) return
    const next = this.#next
    next.taken += count
    // A worker speeds up while the record is on its way.
    this.expect(4 * (next.taken - this.#steps[0]!.taken))
    if (2 * (next.taken - this.#steps.at(-2)!.taken) >= next.aheadMax) this.#port.needRecord()
  }

  /**
   * Lets free messages wait for the next record, because the log says that they are dead, not due, or with a member
   * that has lost them. @param ranges  half-open; by default all messages
   */
  recordFirst(ranges: readonly number[] = [0, Number.MAX_SAFE_INTEGER]): void {
    if (this.#connected.size === 0 || ranges.length === 0) return
    for (const [from, to] of pairsOf(ranges)) this.#next.freed.add(from, to)
    this.#port.needRecord()
  }

  /** Whether a message of the batch waits because of {@link recordFirst}. */
  waitsForRecord(batch: Uint8Array): boolean {
    return this.#steps.some(
      ({ freed }) => !freed.isEmpty && freed.within(baseOffsetOf(batch), nextOffsetOf(batch)).length > 0,
    )
  }

  /** Called when the broker stops, so that the next record lists all that members hold. */
  handleStopping(): void {
    if (this.#isWhole === undefined || this.#port.hasInheritedMembers()) return
    this.#next.aheadMax = 0
    this.#port.needRecord()
  }

  /** Must be called for each progress record. @returns what must follow it */
  takeRecords(): RosterRecord[] {
    const [last, next, isWhole] = [this.#steps.at(-2)!, this.#next, this.#isWhole]
    const nowMs = this.#port.nowMs()
    if (
      next.aheadMax > GROUP_AHEAD_MIN &&
      nowMs - this.#neededMs > LOWER_AFTER_MS &&
      !this.#port.hasInheritedMembers()
    ) {
      next.aheadMax = Math.max(next.aheadMax >> 2, GROUP_AHEAD_MIN)
      this.#neededMs = nowMs
    }
    this.#steps.push(stepAfter(next))
    if (isWhole === undefined || (this.#changed.size === 0 && next.aheadMax === last.aheadMax)) return []
    const members = storedMembers(this.#changed)
    const left = [...this.#changed].flatMap(([memberId, entry]) => (entry || isWhole ? [] : memberId))
    this.#changed.clear()
    this.#isWhole = false
    return [{ kind: 'roster', name: this.#port.name, isWhole, aheadMax: next.aheadMax, ...members, left }]
  }

  /** Must be called when a progress record has committed. */
  handleWritten(): void {
    const wasFull = this.capacity < 1
    this.#steps.shift()
    const { joined, freed } = this.#steps[0]!
    if (!wasFull && joined.length === 0 && freed.isEmpty) return
    freed.clear()
    const stored = joined
      .splice(0)
      .flatMap(([member, entry]) => (this.#connected.get(member.memberId!) === entry ? member : []))
    for (const member of stored) member.isStored = true
    this.#port.handleStored(stored)
  }

  get #next(): Step {
    return this.#steps.at(-1)!
  }
}

/** The roster as of one progress record, and what waits for that record. */
interface Step {
  aheadMax: number
  taken: number
  readonly joined: [Member, RosterEntry][]
  readonly freed: OffsetRanges
}

function stepAfter({ aheadMax, taken }: Pick<Step, 'aheadMax' | 'taken'>): Step {
  return { aheadMax, taken, joined: [], freed: new OffsetRanges() }
}
