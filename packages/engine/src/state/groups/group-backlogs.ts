import {
  decodeMsgpack,
  differingSetting,
  encodeMsgpack,
  type GroupSettings,
  storedGroupSettings,
  toGroupFields,
} from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { OWN_ELEMENTS_MAX, type Row, type StateRows } from '../state-rows.js'
import { BacklogTable, backlogFields, fromBacklogFields, type StoredBacklog } from './backlog-table.js'
import type { GroupRecord } from './group-records.js'

/** Number of backlogs in one row of a snapshot, so that writing a row takes only a small part of a turn. */
const BACKLOGS_PER_ROW = 256

/** The id of the current backlogs in a snapshot. */
const CURRENT = -1

/** Control records of backlogs. Each is in one batch with a record of the group. */
export type BacklogRecord =
  /** Follows a progress record. Replaces the backlogs that it lists. */
  | {
      readonly kind: 'backlogs'
      readonly name: string
      readonly reach: readonly number[]
      readonly changed: readonly StoredBacklog[]
      /** The ids of former backlogs that are no longer needed. */
      readonly dropped: readonly number[]
    }
  /** The group's backlogs become former ones. `settings` are those that the group has had until now. */
  | { readonly kind: 'backlogsClosed'; readonly name: string; readonly settings: GroupSettings }

/** How far a group has dispatched its messages above its positions. */
export interface BacklogPlaces {
  /**
   * For each level: the messages below this offset were dispatched, unless they are in a backlog. Not valid if there
   * are no backlogs.
   */
  readonly reach: readonly number[]
  readonly table: Pick<BacklogTable, 'size' | 'sizeOf' | 'get' | 'values'>
}

/**
 * The backlogs that a group had when its topics, tenants or order changed. The group reads again from its positions,
 * and passes over the messages that it had dispatched.
 */
export interface FormerBacklogs extends BacklogPlaces {
  /** The offset of the record that closed them. */
  readonly id: number
  readonly settings: GroupSettings
}

interface Current {
  reach: readonly number[]
  readonly table: BacklogTable
}

interface Entry {
  current: Current
  former: readonly (FormerBacklogs & Current)[]
}

const NONE: readonly FormerBacklogs[] = []

/**
 * What groups have dispatched above their positions. A position never passes a message that waits, so a feature that
 * knows only positions takes too many messages for new, and never one for done. Committed state.
 *
 *     position 1200       everything below is done or named
 *     reach    9000       so is everything up to here, but for
 *     backlog  acme       its messages from 1200 on
 */
export class GroupBacklogs implements Feature {
  readonly records: RecordFormats<BacklogRecord> = {
    backlogs: {
      type: 70,
      toBody: ({ name, reach, changed, dropped }) => [name, reach, changed.map(backlogFields), dropped],
      fromBody: ([name, reach, changed, dropped]) => ({
        kind: 'backlogs',
        name,
        reach,
        dropped,
        changed: (changed as never[][]).map(fromBacklogFields),
      }),
    },
    backlogsClosed: {
      type: 71,
      toBody: ({ name, settings }) => [name, toGroupFields(settings)],
      fromBody: ([name, fields]) => ({ kind: 'backlogsClosed', name, settings: storedGroupSettings(fields) }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 70,
      level: 4,
      rowsPerBlock: 1,
      entries: () => this.#rows(),
      restore: (rows) => this.#restore(rows),
    },
  ]
  readonly #byGroup = new Map<string, Entry>()

  /** Undefined: the group has no backlogs. */
  of(group: string): BacklogPlaces | undefined {
    const current = this.#byGroup.get(group)?.current
    return current?.table.size ? current : undefined
  }

  formerOf(group: string): readonly FormerBacklogs[] {
    return this.#byGroup.get(group)?.former ?? NONE
  }

  apply(record: BacklogRecord | GroupRecord, offset: number): void {
    if (record.kind === 'seekGroup' || record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'backlogs') {
      const entry = this.#entryOf(record.name)
      const { table } = entry.current
      entry.current.reach = record.reach
      for (const backlog of record.changed)
        if (backlog.from < backlog.to) table.set(backlog)
        else table.delete(backlog)
      if (record.dropped.length > 0) entry.former = entry.former.filter(({ id }) => !record.dropped.includes(id))
    } else if (record.kind === 'backlogsClosed') {
      const entry = this.#entryOf(record.name)
      // A snapshot may hold these backlogs already. The current ones then come from two times, and must not count.
      if (entry.current.table.size > 0 && entry.former.every(({ id }) => id !== offset))
        entry.former = [...entry.former, { ...entry.current, id: offset, settings: record.settings }]
      entry.current = { reach: [], table: new BacklogTable() }
    }
  }

  #entryOf(name: string): Entry {
    let entry = this.#byGroup.get(name)
    if (entry === undefined)
      this.#byGroup.set(name, (entry = { current: { reach: [], table: new BacklogTable() }, former: [] }))
    return entry
  }

  *#rows(): Generator<Row> {
    for (const [name, { current, former }] of this.#byGroup) {
      for (const { id, settings, ...places } of former) yield* rowsOf(name, id, toGroupFields(settings), places)
      yield* rowsOf(name, CURRENT, [], current)
    }
  }

  #restore(rows: StateRows): void {
    const entry = this.#entryOf(rows.text())
    const id = rows.number()
    const [fields, reach, backlogs] = decodeMsgpack(rows.bytesOrNull()!, OWN_ELEMENTS_MAX) as [[], number[], never[][]]
    if (id !== CURRENT && entry.former.at(-1)?.id !== id)
      entry.former = [...entry.former, { id, settings: storedGroupSettings(fields), reach, table: new BacklogTable() }]
    const places = id === CURRENT ? entry.current : entry.former.at(-1)!
    places.reach = reach
    for (const backlog of backlogs) places.table.set(fromBacklogFields(backlog))
  }
}

function* rowsOf(name: string, id: number, settings: unknown[], { reach, table }: Current): Generator<Row> {
  const all = [...table.values()]
  for (let at = 0; at < all.length; at += BACKLOGS_PER_ROW) {
    const backlogs = all.slice(at, at + BACKLOGS_PER_ROW).map(backlogFields)
    yield [name, id, encodeMsgpack([at === 0 ? settings : [], reach, backlogs])]
  }
}

/** Whether backlogs that a group has made under one of these settings mean something else under the other. */
export function changeBacklogs(
  before: GroupSettings,
  { filters, priorities, orderBy, tenants }: GroupSettings,
): boolean {
  const isSameTenant = JSON.stringify(before.tenants?.by) === JSON.stringify(tenants?.by)
  return !isSameTenant || differingSetting(before, { filters, priorities, orderBy }) !== undefined
}
