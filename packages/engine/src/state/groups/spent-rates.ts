import { Deadlines } from '../../collections/deadlines.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'

/**
 * Handouts under a quota or a rate with a burst, and its period. The tenant is null for the rate of the group. Each
 * run of handouts has three numbers: the times of its first and its last one in ms since 1970, and its count.
 */
export type SpentRate = readonly [tenant: string | null, perMs: number, runs: readonly number[]]

/** The latest runs of some rates. They replace the stored runs from the same time on. Earlier versions skip it. */
export interface SpentRecord {
  readonly kind: 'ratesSpent'
  readonly name: string
  readonly rates: readonly SpentRate[]
}

interface SpentOfGroup {
  /** By tenant, the one with the latest handout last. */
  readonly rates: Map<string | null, readonly [tenant: string | null, perMs: number, runs: number[]]>
  /** When the last handout of each tenant no longer counts. */
  readonly ends: Deadlines<string | null>
}

/** The handouts that still count for quotas and for rates with a burst. Committed state. */
export class SpentRates implements Feature {
  readonly records: RecordFormats<SpentRecord> = {
    ratesSpent: {
      type: 221,
      toBody: ({ name, rates }) => [name, rates],
      fromBody: ([name, rates]) => ({ kind: 'ratesSpent', name, rates }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 221,
      isSkippable: true,
      entries: () => this.#rows(),
      restore: (rows) => this.#add(rows.text(), [rows.texts()[0] ?? null, rows.number(), rows.numbers()]),
    },
  ]
  readonly #byGroup = new Map<string, SpentOfGroup>()

  /** The runs of a {@link SpentRate}, the oldest first. */
  of(group: string, tenant: string | null): readonly number[] {
    return this.#byGroup.get(group)?.rates.get(tenant)?.[2] ?? []
  }

  /** Undefined: the group has none. Reads the state while it is iterated, so a rate may come twice. */
  allOf(group: string): Iterator<SpentRate, void> | undefined {
    return this.#byGroup.get(group)?.rates.values()
  }

  apply(record: SpentRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'ratesSpent') for (const rate of record.rates) this.#add(record.name, rate)
  }

  #add(group: string, [tenant, perMs, latest]: SpentRate): void {
    if (!this.#byGroup.has(group)) this.#byGroup.set(group, { rates: new Map(), ends: new Deadlines() })
    const { rates, ends } = this.#byGroup.get(group)!
    const [runs, nowMs] = [rates.get(tenant)?.[2] ?? [], latest.at(-2)!]
    while (runs.at(-3)! >= latest[0]!) runs.length -= 3
    while (runs[1]! + perMs <= nowMs) runs.splice(0, 3)
    runs.push(...latest)
    rates.delete(tenant)
    rates.set(tenant, [tenant, perMs, runs])
    ends.set(tenant, nowMs + perMs)
    for (let over = ends.takeDue(nowMs); over !== undefined; over = ends.takeDue(nowMs)) rates.delete(over)
  }

  *#rows(): Generator<Row> {
    // A copy, because a rate that changes meanwhile would come again.
    for (const [name, { rates }] of this.#byGroup)
      for (const [tenant, perMs, runs] of [...rates.values()])
        yield [name, tenant === null ? [] : [tenant], perMs, runs]
  }
}
