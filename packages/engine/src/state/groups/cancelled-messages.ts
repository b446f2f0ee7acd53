import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { JOBS_LEVEL } from '../jobs/job-records.js'
import { OffsetNumbers } from '../offset-numbers.js'
import type { Row, StateRows } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'
import type { Groups } from './groups.js'
import { formerFilters } from './topic-periods.js'

/** With more cancelled messages, a group forgets those that it has passed, even if their topic may return. */
const KEPT_FOR_RETURN_MAX = 100_000

/** Number of offsets in one row of a snapshot, so that writing a row takes only a small part of a turn. */
const NUMBERS_PER_ROW = 1024

/** The group must not begin these messages, try them again, or make dead letters of them. */
export interface CancelledRecord {
  readonly kind: 'cancelled'
  readonly name: string
  readonly offsets: readonly number[]
}

/**
 * Cancelled messages that their group could not finish at once: it has not reached them, a member holds them, or the
 * group does not exist yet. Each is forgotten when the group has passed it. Committed state.
 */
export class CancelledMessages implements Feature {
  readonly records: RecordFormats<CancelledRecord> = {
    cancelled: {
      type: 66,
      level: JOBS_LEVEL,
      toBody: ({ name, offsets }) => [name, offsets],
      fromBody: ([name, offsets]) => ({ kind: 'cancelled', name, offsets }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 66,
      level: JOBS_LEVEL,
      rowsPerBlock: 1,
      entries: () => this.#rows(),
      restore: (rows: StateRows) => this.#add(rows.text(), rows.numbers()),
    },
  ]
  readonly #groups: Groups
  /** None of the sets is empty. Their values are not used. */
  readonly #byGroup = new Map<string, OffsetNumbers>()

  /** @param groups  must get each record first */
  constructor(groups: Groups) {
    this.#groups = groups
  }

  /** Undefined: the group has none. */
  of(group: string): Pick<OffsetNumbers, 'has' | 'countIn'> | undefined {
    return this.#byGroup.get(group)
  }

  apply(record: CancelledRecord | GroupRecord): void {
    if (record.kind === 'cancelled') this.#add(record.name, record.offsets)
    else if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'groupProgress') this.#forgetPassed(record.name)
  }

  #add(name: string, offsets: readonly number[]): void {
    const known = this.#byGroup.get(name) ?? new OffsetNumbers()
    for (const offset of offsets) known.set(offset, 0)
    if (known.size > 0) this.#byGroup.set(name, known)
  }

  #forgetPassed(name: string): void {
    const known = this.#byGroup.get(name)
    const group = known && this.#groups.get(name)
    if (known === undefined || group === undefined) return
    const position = Math.min(...group.positions)
    // A topic that returns continues below the positions.
    const floor = Math.min(position, ...[...formerFilters(group.periods).values()].map(({ span }) => span[3]))
    const passedTo = known.size <= KEPT_FOR_RETURN_MAX ? floor : position
    for (const offset of known.take(0, passedTo).keys())
      if (group.open.has(offset) || group.waiting.has(offset)) known.set(offset, 0)
    if (known.size === 0) this.#byGroup.delete(name)
  }

  *#rows(): Generator<Row> {
    for (const [name, known] of this.#byGroup) {
      let offsets: number[] = []
      for (const offset of [...known.keys()]) {
        if (offsets.push(offset) < NUMBERS_PER_ROW) continue
        yield [name, offsets]
        offsets = []
      }
      if (offsets.length > 0) yield [name, offsets]
    }
  }
}
