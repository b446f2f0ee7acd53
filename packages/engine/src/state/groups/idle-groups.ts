import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { GroupRecord } from './group-records.js'

/** A group has had no member for `idleMs` while a broker ran. 0: it has a member again. Earlier versions skip it. */
export interface IdleRecord {
  readonly kind: 'groupIdle'
  readonly name: string
  readonly idleMs: number
}

/** For how long the groups that can expire have been idle at least. Committed state. */
export class IdleGroups implements Feature {
  readonly records: RecordFormats<IdleRecord> = {
    groupIdle: {
      type: 141,
      toBody: ({ name, idleMs }) => [name, idleMs],
      fromBody: ([name, idleMs]) => ({ kind: 'groupIdle', name, idleMs }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 141,
      isSkippable: true,
      entries: () => this.#idleMs.entries(),
      restore: (rows) => void this.#idleMs.set(rows.text(), rows.number()),
    },
  ]
  readonly #idleMs = new Map<string, number>()

  idleMsOf(group: string): number {
    return this.#idleMs.get(group) ?? 0
  }

  apply(record: IdleRecord | GroupRecord): void {
    if (record.kind === 'groupIdle' && record.idleMs > 0) this.#idleMs.set(record.name, record.idleMs)
    else if (record.kind === 'groupIdle' || record.kind === 'forgetGroup') this.#idleMs.delete(record.name)
  }
}
