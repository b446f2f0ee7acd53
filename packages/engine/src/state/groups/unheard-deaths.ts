import { UNHEARD_DEATHS_MAX } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { GroupProgress, GroupRecord } from './group-records.js'

/** A worker has heard of the deaths of these jobs, or they are gone. Earlier versions skip it. */
export interface DeathsHeardRecord {
  readonly kind: 'deathsHeard'
  readonly name: string
  readonly offsets: readonly number[]
}

/** The jobs of queues that die without a worker, until a worker has heard of it. Committed state. */
export class UnheardDeaths implements Feature {
  readonly records: RecordFormats<DeathsHeardRecord> = {
    deathsHeard: {
      type: 175,
      toBody: ({ name, offsets }) => [name, offsets],
      fromBody: ([name, offsets]) => ({ kind: 'deathsHeard', name, offsets }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 175,
      isSkippable: true,
      rowsPerBlock: 1,
      entries: () => this.#rows(),
      restore: (rows) => void this.#byGroup.set(rows.text(), new Set(rows.numbers())),
    },
  ]
  readonly #byGroup = new Map<string, Set<number>>()

  /** The offsets of the jobs, the first to die first. Some may not be dead yet, or be gone. Undefined: none. */
  of(group: string): ReadonlySet<number> | undefined {
    return this.#byGroup.get(group)
  }

  apply(record: DeathsHeardRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'groupProgress') this.#progress(record.name, record)
    else if (record.kind === 'deathsHeard') for (const offset of record.offsets) this.#delete(record.name, offset)
  }

  #progress(name: string, { retries, abandoned }: GroupProgress): void {
    // A dead job that waits again was retried.
    if (this.#byGroup.has(name)) for (let i = 0; i < retries.length; i += 3) this.#delete(name, retries[i]!)
    if (abandoned === undefined) return
    const offsets = this.#byGroup.get(name) ?? new Set()
    this.#byGroup.set(name, offsets)
    for (const offset of abandoned) offsets.add(offset)
    for (const oldest of offsets) {
      if (offsets.size <= UNHEARD_DEATHS_MAX) return
      offsets.delete(oldest)
    }
  }

  #delete(name: string, offset: number): void {
    const offsets = this.#byGroup.get(name)
    if (offsets?.delete(offset) && offsets.size === 0) this.#byGroup.delete(name)
  }

  *#rows(): Generator<[string, number[]]> {
    for (const [name, offsets] of this.#byGroup) yield [name, [...offsets]]
  }
}
