import { offsetsOf } from '../../collections/flat-ranges.js'
import { GROUPS_MAX } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row, StateRows } from '../state-rows.js'
import { CancelledRanges } from './cancelled-ranges.js'
import type { GroupRecord } from './group-records.js'
import type { Group, Groups } from './groups.js'
import { formerFilters } from './topic-periods.js'

/** Number of offsets in one row of a snapshot, so that writing a row takes only a small part of a turn. */
const NUMBERS_PER_ROW = 1024

/** The group must not begin these messages, try them again, or make dead letters of them. */
export interface CancelledRecord {
  readonly kind: 'cancelled'
  readonly name: string
  readonly offsets: readonly number[]
}

/**
 * The messages that a group must never dispatch, not even after a seek: its cancelled jobs, and the messages that were
 * cancelled before it had reached them or while a member held them. The group need not exist yet. Its
 * cancellations outlive it, for a later group of that name, unless {@link GROUPS_MAX} names have some. Committed state.
 */
export class CancelledMessages implements Feature {
  readonly records: RecordFormats<CancelledRecord> = {
    cancelled: {
      type: 66,
      toBody: ({ name, offsets }) => [name, offsets],
      fromBody: ([name, offsets]) => ({ kind: 'cancelled', name, offsets }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 66,
      level: 4,
      rowsPerBlock: 1,
      entries: () => this.#unfinishedRows(),
      restore: (rows: StateRows) => this.add(rows.text(), rows.numbers()),
    },
    {
      kind: 152,
      isSkippable: true,
      rowsPerBlock: 1,
      entries: () => this.#rows(),
      restore: (rows: StateRows) => this.#put(rows.text()).restore(rows),
    },
  ]
  readonly #groups: Groups
  readonly #byGroup = new Map<string, CancelledRanges>()

  /** @param groups  must get each record first */
  constructor(groups: Groups) {
    this.#groups = groups
  }

  /** Undefined: the group has none. */
  of(group: string): Pick<CancelledRanges, 'has' | 'countIn' | 'within' | 'forgottenBelow'> | undefined {
    return this.#byGroup.get(group)
  }

  add(group: string, offsets: readonly number[]): void {
    for (const offset of offsets) this.#put(group).add(offset, offset + 1)
  }

  apply(record: CancelledRecord | GroupRecord): void {
    if (record.kind === 'cancelled') this.add(record.name, record.offsets)
    else if (record.kind === 'forgetGroup') {
      if (this.#byGroup.size > GROUPS_MAX) this.#byGroup.delete(record.name)
    } else if (record.kind === 'groupProgress') {
      const [known, group] = [this.#byGroup.get(record.name), this.#groups.get(record.name)]
      if (group !== undefined) known?.trim(Math.min(...group.positions), (from, to) => isAnyUnfinished(group, from, to))
    }
  }

  #put(name: string): CancelledRanges {
    const known = this.#byGroup.get(name) ?? new CancelledRanges()
    this.#byGroup.set(name, known)
    return known
  }

  *#rows(): Generator<Row> {
    for (const [name, known] of this.#byGroup) yield* known.rows(name)
  }

  /** The messages that their group has yet to finish, in the part of a snapshot that release 0.4.0 reads. */
  *#unfinishedRows(): Generator<Row> {
    for (const [name, known] of this.#byGroup) {
      const group = this.#groups.get(name)
      // A topic that returns continues below the positions.
      const floors = [...formerFilters(group?.periods ?? []).values()].map(({ span }) => span[3])
      const floor = group === undefined ? 0 : Math.min(...group.positions, ...floors)
      let offsets: number[] = []
      let seen = 0
      for (const offset of offsetsOf(known.toArray())) {
        if (offset >= floor || isAnyUnfinished(group!, offset, offset + 1)) offsets.push(offset)
        // A row may be empty, so that the search for the next one is short.
        if (++seen % NUMBERS_PER_ROW > 0) continue
        yield [name, offsets]
        offsets = []
      }
      if (offsets.length > 0) yield [name, offsets]
    }
  }
}

function isAnyUnfinished({ open, waiting }: Group, from: number, to: number): boolean {
  return open.within(from, to).length > 0 || waiting.countIn(from, to) > 0
}
