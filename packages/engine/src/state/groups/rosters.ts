import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'

/** The `untilMs` of a connected member that runs in the process of its broker, and so cannot survive a crash. */
export const ENDS_WITH_BROKER = 2

/** What the next leader must know of a member. */
export interface RosterEntry {
  /** When the member loses its messages unless it has joined again, ms since 1970; 0: it is connected. */
  readonly untilMs: number
  /** The member has lost messages of earlier dispatches, and may not know it yet. */
  readonly firstDispatchId: number
  /** Most messages that the member runs at a time; 0: not known. @internal */
  readonly slots: number
}

/** The members of a group that can claim messages, and how far these may be ahead of the log. */
export interface StoredRoster {
  /** By the id of the member. */
  readonly members: Map<number, RosterEntry>
  /** Most new messages that the leader dispatches beyond the group's last progress record. */
  aheadMax: number
}

/** A change of a {@link StoredRoster}. It follows a progress record. Earlier versions skip it. */
export interface RosterRecord {
  readonly kind: 'roster'
  readonly name: string
  /** Whether it replaces the roster. If not, a broker without the earlier records ignores it. */
  readonly isWhole: boolean
  readonly aheadMax: number
  /** Three numbers each: the id, `untilMs` and `firstDispatchId`. */
  readonly members: readonly number[]
  /** The `slots` of each of these members. Releases before 0.9.0 store none. @internal */
  readonly slots?: readonly number[]
  /** The ids of the members that are gone. */
  readonly left: readonly number[]
}

/** The rosters of all groups. Committed state. */
export class Rosters implements Feature {
  readonly records: RecordFormats<RosterRecord> = {
    roster: {
      type: 220,
      toBody: ({ name, isWhole, aheadMax, members, left, slots }) => [
        name,
        isWhole,
        aheadMax,
        members,
        left,
        ...(slots ? [slots] : []),
      ],
      fromBody: ([name, isWhole, aheadMax, members, left, slots]) => ({
        kind: 'roster',
        name,
        isWhole,
        aheadMax,
        members,
        left,
        ...(slots === undefined ? {} : { slots }),
      }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 220,
      isSkippable: true,
      entries: () => this.#rows(),
      restore: (rows) => {
        const [name, aheadMax, members] = [rows.text(), rows.number(), rows.numbers()]
        this.apply({ kind: 'roster', name, isWhole: true, aheadMax, members, left: [] })
      },
    },
    {
      kind: 229,
      isSkippable: true,
      entries: () => this.#slotRows(),
      restore: (rows) => {
        const [members, memberId, slots] = [this.#byGroup.get(rows.text())?.members, rows.number(), rows.number()]
        const entry = members?.get(memberId)
        if (entry !== undefined) members!.set(memberId, { ...entry, slots })
      },
    },
  ]
  readonly #byGroup = new Map<string, StoredRoster>()

  /** Undefined: the members of the group are not known. */
  of(group: string): Readonly<StoredRoster> | undefined {
    return this.#byGroup.get(group)
  }

  apply(record: RosterRecord | GroupRecord | { readonly kind: 'epochStart'; readonly keepsRosters?: boolean }): void {
    if (record.kind === 'epochStart' && !record.keepsRosters) this.#byGroup.clear()
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    if (record.kind !== 'roster') return
    const { name, isWhole, aheadMax, members, left, slots } = record
    if (isWhole) this.#byGroup.set(name, { members: new Map(), aheadMax })
    const roster = this.#byGroup.get(name)
    if (roster === undefined) return
    roster.aheadMax = aheadMax
    for (const memberId of left) roster.members.delete(memberId)
    for (let i = 0; i < members.length; i += 3)
      roster.members.set(members[i]!, {
        untilMs: members[i + 1]!,
        firstDispatchId: members[i + 2]!,
        slots: slots?.[i / 3] ?? 0,
      })
  }

  *#rows(): Generator<Row> {
    for (const [name, { members, aheadMax }] of this.#byGroup) yield [name, aheadMax, storedMembers(members).members]
  }

  *#slotRows(): Generator<Row> {
    for (const [name, { members }] of this.#byGroup)
      for (const [memberId, { slots }] of members) if (slots > 0) yield [name, memberId, slots]
  }
}

/** The members as a record lists them. Leaves out the ids without an entry. @internal */
export function storedMembers(
  members: Iterable<[number, RosterEntry | undefined]>,
): Pick<RosterRecord, 'members' | 'slots'> {
  const listed = [...members].flatMap(([memberId, entry]) => (entry ? { memberId, ...entry } : []))
  const slots = listed.map((each) => each.slots)
  return {
    members: listed.flatMap(({ memberId, untilMs, firstDispatchId }) => [memberId, untilMs, firstDispatchId]),
    ...(slots.some(Boolean) && { slots }),
  }
}
