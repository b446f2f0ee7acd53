import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'

/**
 * Handouts under a rate with a burst, and the period of that rate. The tenant is null for the rate of the group. Each
 * run of handouts has three numbers: the times of its first and its last one in ms since 1970, and its count.
 */
export type SpentRate = readonly [tenant: string | null, perMs: number, runs: readonly number[]]

/** The latest runs of some rates. They replace the stored runs from the same time on. Earlier versions skip it. */
export interface SpentRecord {
  readonly kind: 'ratesSpent'
  readonly name: string
  readonly rates: readonly SpentRate[]
}

/** The handouts that still count for the rates with a burst. Committed state. */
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
  /** For each group by tenant, the one with the latest handout last. */
  readonly #byGroup = new Map<string, Map<string | null, { readonly perMs: number; readonly runs: number[] }>>()

  /** The runs of a {@link SpentRate}, the oldest first. */
  of(group: string, tenant: string | null): readonly number[] {
    return this.#byGroup.get(group)?.get(tenant)?.runs ?? []
  }

  apply(record: SpentRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'ratesSpent') for (const rate of record.rates) this.#add(record.name, rate)
  }

  #add(group: string, [tenant, perMs, latest]: SpentRate): void {
    const rates = this.#byGroup.get(group) ?? this.#byGroup.set(group, new Map()).get(group)!
    const [runs, nowMs] = [rates.get(tenant)?.runs ?? [], latest.at(-2)!]
    while (runs.at(-3)! >= latest[0]!) runs.length -= 3
    while (runs[1]! + perMs <= nowMs) runs.splice(0, 3)
    runs.push(...latest)
    rates.delete(tenant)
    for (const [oldest, rate] of rates) {
      if (rate.runs.at(-2)! + rate.perMs > nowMs) break
      rates.delete(oldest)
    }
    rates.set(tenant, { perMs, runs })
  }

  *#rows(): Generator<Row> {
    // A copy, because a rate that changes meanwhile would come again.
    for (const [name, rates] of this.#byGroup)
      for (const [tenant, { perMs, runs }] of [...rates]) yield [name, tenant === null ? [] : [tenant], perMs, runs]
  }
}
