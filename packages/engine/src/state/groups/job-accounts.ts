import { GROUP_TOTALS_MAX } from '../../limits.js'
import type { Feature, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'
import type { JobAccount, SpentRecord } from './spent-rates.js'

/** The accounts of jobs by their row ids, as far as `SpentRates` includes them. Committed state. */
export class JobAccounts implements Feature {
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 225,
      isSkippable: true,
      entries: () => this.#rows(),
      restore: (rows) =>
        setAccount(this.#of(rows.text()), rows.number(), {
          tenant: rows.texts()[0] ?? null,
          charged: rows.number(),
          startMs: rows.number(),
          prepaid: rows.numbers(),
        }),
    },
  ]
  readonly #byGroup = new Map<string, Map<number, JobAccount>>()

  copyOf(group: string): Map<number, JobAccount> {
    return new Map(this.#byGroup.get(group))
  }

  apply(record: SpentRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    if (record.kind !== 'ratesSpent') return
    // A leader of 0.12.0 counts totals without the accounts, which are then out of date.
    if (record.totals && !record.accounts) this.#byGroup.delete(record.name)
    for (const [rowId, account] of record.accounts ?? []) setAccount(this.#of(record.name), rowId, account)
  }

  #of(group: string): Map<number, JobAccount> {
    if (!this.#byGroup.has(group)) this.#byGroup.set(group, new Map())
    return this.#byGroup.get(group)!
  }

  *#rows(): Generator<Row> {
    // A copy, because an account that changes meanwhile would come again.
    for (const [name, accounts] of this.#byGroup)
      for (const [rowId, { tenant, charged, startMs, prepaid }] of [...accounts])
        yield [name, rowId, tenant === null ? [] : [tenant], charged, startMs, prepaid]
  }
}

/** Replaces or removes an account. A full table forgets the one that has changed longest ago. */
export function setAccount(accounts: Map<number, JobAccount>, rowId: number, account: JobAccount | undefined): void {
  accounts.delete(rowId)
  if (account !== undefined) accounts.set(rowId, account)
  if (accounts.size > GROUP_TOTALS_MAX) accounts.delete(accounts.keys().next().value!)
}
