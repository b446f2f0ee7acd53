import { Deadlines } from '../../collections/deadlines.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'

/**
 * Dispatches under a quota or a rate with a burst, and its period. The tenant is null for the rate of the group. Each
 * run of dispatches has three numbers: the times of its first and its last one in ms since 1970, and its count. From
 * feature level 11 on, `costs` has the cost of each run, or 0 if its rate counted none.
 */
export type SpentRate = readonly [
  tenant: string | null,
  perMs: number,
  runs: readonly number[],
  costs?: readonly number[],
]

/** The runs of a stored rate, the oldest first. A cost is undefined if the run's rate counted none. @internal */
export function* runsOf([, , runs, costs]: SpentRate): Generator<{
  readonly firstMs: number
  readonly lastMs: number
  readonly count: number
  readonly cost: number | undefined
}> {
  for (let i = 0; i < runs.length; i += 3)
    yield { firstMs: runs[i]!, lastMs: runs[i + 1]!, count: runs[i + 2]!, cost: costs?.[i / 3] || undefined }
}

/** What the rates have counted of the attempt that began with a delivery. */
export type CountedTotal = readonly [offset: number, member: number, dispatchId: number, total: number]

/** What an unfinished job has paid into the budgets of its group and its tenant. */
export interface JobAccount {
  /** Null: the group had no tenants at the job's last start. */
  readonly tenant: string | null
  /** The charges of all its attempts. */
  readonly charged: number
  /** When it last started, ms since 1970. */
  readonly startMs: number
  /**
   * The `costPerJob` of the group's and the tenant's budget at that start, or 0 for a rate that was no budget. The job
   * holds what its charges have left of these. Empty: it has got that back.
   */
  readonly prepaid: readonly number[]
}

/** The latest runs of some rates. They replace the stored runs from the same time on. Earlier versions skip it. */
export interface SpentRecord {
  readonly kind: 'ratesSpent'
  readonly name: string
  readonly rates: readonly SpentRate[]
  /** The totals that have changed with them. Earlier versions ignore this field. @internal */
  readonly totals?: readonly CountedTotal[]
  /** The same for the accounts of jobs. One that is undefined has ended. Only a record with totals has it. @internal */
  readonly accounts?: readonly (readonly [rowId: number, account: JobAccount | undefined])[]
}

/**
 * The record that removes all stored runs of a rate. Its one empty run replaces those from the time 0 on, and has ended
 * at once.
 * @internal
 */
export function resetRecordOf(name: string, tenant: string | null): SpentRecord {
  return { kind: 'ratesSpent', name, rates: [[tenant, 0, [0, 0, 0]]] }
}

interface SpentOfGroup {
  /** By tenant, the one with the latest dispatch last. */
  readonly rates: Map<string | null, readonly [tenant: string | null, perMs: number, runs: number[], costs?: number[]]>
  /** When the last dispatch of each tenant no longer counts. */
  readonly ends: Deadlines<string | null>
}

/** The dispatches that still count for quotas and for rates with a burst. Committed state. */
export class SpentRates implements Feature {
  readonly records: RecordFormats<SpentRecord> = {
    ratesSpent: {
      type: 221,
      toBody: ({ name, rates, totals, accounts }) => {
        if (accounts) return [name, rates, totals, accounts.map(rowOfAccount)]
        return totals ? [name, rates, totals] : [name, rates]
      },
      fromBody: ([name, rates, ...later]) => ({
        kind: 'ratesSpent',
        name,
        rates,
        ...(later.length > 0 && { totals: later.at(0)! }),
        ...(later.length > 1 && { accounts: (later.at(1)! as AccountRow[]).map(accountIn) }),
      }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 221,
      isSkippable: true,
      entries: () => this.#rows(false),
      restore: (rows) => this.#add(rows.text(), [rows.texts()[0] ?? null, rows.number(), rows.numbers()]),
    },
    {
      kind: 222,
      level: 11,
      entries: () => this.#rows(true),
      restore: (rows) =>
        this.#add(rows.text(), [rows.texts()[0] ?? null, rows.number(), rows.numbers(), rows.numbers()]),
    },
  ]
  readonly #byGroup = new Map<string, SpentOfGroup>()

  /** Its oldest run comes first. @internal */
  get(group: string, tenant: string | null): SpentRate | undefined {
    return this.#byGroup.get(group)?.rates.get(tenant)
  }

  /** Undefined: the group has none. Reads the state while it is iterated, so a rate may come twice. */
  allOf(group: string): Iterator<SpentRate, void> | undefined {
    return this.#byGroup.get(group)?.rates.values()
  }

  apply(record: SpentRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'ratesSpent') for (const rate of record.rates) this.#add(record.name, rate)
  }

  #add(group: string, [tenant, perMs, latest, latestCosts]: SpentRate): void {
    if (!this.#byGroup.has(group)) this.#byGroup.set(group, { rates: new Map(), ends: new Deadlines() })
    const { rates, ends } = this.#byGroup.get(group)!
    const [, , runs = [], knownCosts] = rates.get(tenant) ?? []
    const costs = knownCosts ?? (latestCosts && noCostsOf(runs))
    const nowMs = latest.at(-2)!
    while (runs.at(-3)! >= latest[0]!) {
      runs.length -= 3
      costs?.pop()
    }
    while (runs[1]! + perMs <= nowMs) {
      runs.splice(0, 3)
      costs?.shift()
    }
    runs.push(...latest)
    costs?.push(...(latestCosts ?? noCostsOf(latest)))
    rates.delete(tenant)
    rates.set(tenant, costs === undefined ? [tenant, perMs, runs] : [tenant, perMs, runs, costs])
    ends.set(tenant, nowMs + perMs)
    for (let over = ends.takeDue(nowMs); over !== undefined; over = ends.takeDue(nowMs)) rates.delete(over)
  }

  *#rows(withCosts: boolean): Generator<Row> {
    // A copy, because a rate that changes meanwhile would come again.
    for (const [name, { rates }] of this.#byGroup)
      for (const [tenant, perMs, runs, costs] of [...rates.values()]) {
        const row = [name, tenant === null ? [] : [tenant], perMs, runs]
        if (withCosts === (costs !== undefined)) yield withCosts ? [...row, costs] : row
      }
  }
}

type AccountRow = readonly [rowId: number, ...fields: [] | [string | null, number, number, readonly number[]]]

function rowOfAccount([rowId, account]: readonly [number, JobAccount | undefined]): AccountRow {
  return account ? [rowId, account.tenant, account.charged, account.startMs, account.prepaid] : [rowId]
}

function accountIn([rowId, ...fields]: AccountRow): [number, JobAccount | undefined] {
  if (fields.length === 0) return [rowId, undefined]
  const [tenant, charged, startMs, prepaid] = fields
  return [rowId, { tenant, charged, startMs, prepaid }]
}

function noCostsOf(runs: readonly number[]): number[] {
  return Array(runs.length / 3).fill(0)
}
