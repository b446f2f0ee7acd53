import { decodeMsgpack, encodeMsgpack, fromRateField, type Rate, rateField, storedRate } from '@gomq/protocol'
import { Deadlines } from '../../collections/deadlines.js'
import type { Feature, RecordBody, RecordFormats, SnapshotPart } from '../feature.js'
import { OWN_ELEMENTS_MAX, type Row, type StateRows } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'

/** What one tenant has in place of the limits of its group. Null: the group's setting applies. */
export interface OwnLimits {
  /** 0: any number. */
  readonly inWorkMax: number | null
  /** False: any number. */
  readonly rate: Rate | false | null
  readonly isPaused: boolean
}

/** The limits of a tenant for which none were set. */
export const NO_OWN_LIMITS: OwnLimits = { inWorkMax: null, rate: null, isPaused: false }

/** A tenant, or null for the whole group, and when its pause ends, ms since 1970. */
export type Pause = readonly [tenant: string | null, untilMs: number]

/** Control records of limits and pauses. Each replaces what is known about the tenants that it names. */
export type TenantRecord =
  | ({ readonly kind: 'tenantLimits'; readonly name: string; readonly tenant: string } & OwnLimits)
  /** Pauses that have ended at `atMs` are forgotten. */
  | { readonly kind: 'pauses'; readonly name: string; readonly atMs: number; readonly pauses: readonly Pause[] }

const FORMATS: RecordFormats<TenantRecord> = {
  tenantLimits: {
    type: 72,
    toBody: ({ name, tenant, inWorkMax, rate, isPaused }) => [
      ...[name, tenant, inWorkMax],
      rate === null ? null : rateField(rate),
      isPaused,
    ],
    fromBody: ([name, tenant, inWorkMax, rate, isPaused]) => ({
      kind: 'tenantLimits',
      name,
      tenant,
      inWorkMax,
      isPaused,
      rate: rate === null ? null : storedRate(fromRateField(rate)),
    }),
  },
  pauses: {
    type: 73,
    toBody: ({ name, atMs, pauses }) => [name, atMs, pauses],
    fromBody: ([name, atMs, pauses]) => ({ kind: 'pauses', name, atMs, pauses }),
  },
}

interface Entry {
  readonly own: Map<string, OwnLimits>
  readonly pauses: Map<string | null, number>
  readonly ends: Deadlines<string | null>
}

const NOBODY: ReadonlyMap<never, never> = new Map<never, never>()

/** The limits of single tenants, and the pauses that consumers have asked for. Committed state. */
export class TenantLimits implements Feature {
  readonly records: RecordFormats<TenantRecord> = FORMATS
  readonly snapshot: readonly SnapshotPart[] = [
    snapshotPart(FORMATS.tenantLimits, () => this.#ownRecords(), this),
    snapshotPart(FORMATS.pauses, () => this.#pauseRecords(), this),
  ]
  readonly #byGroup = new Map<string, Entry>()

  /** The tenants of a group that have limits of their own, or that an operator has paused. */
  ownOf(group: string): ReadonlyMap<string, OwnLimits> {
    return this.#byGroup.get(group)?.own ?? NOBODY
  }

  /** When the pauses of a group end. Some may have ended. */
  pausesOf(group: string): ReadonlyMap<string | null, number> {
    return this.#byGroup.get(group)?.pauses ?? NOBODY
  }

  apply(record: TenantRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'tenantLimits') {
      const { name, tenant, inWorkMax, rate, isPaused } = record
      const { own } = this.#entryOf(name)
      if (inWorkMax === null && rate === null && !isPaused) own.delete(tenant)
      else own.set(tenant, { inWorkMax, rate, isPaused })
    } else if (record.kind === 'pauses') {
      const { pauses, ends } = this.#entryOf(record.name)
      for (const [tenant, untilMs] of record.pauses) {
        pauses.set(tenant, untilMs)
        ends.set(tenant, untilMs)
      }
      for (let over = ends.takeDue(record.atMs); over !== undefined; over = ends.takeDue(record.atMs))
        pauses.delete(over)
    }
  }

  #entryOf(name: string): Entry {
    let entry = this.#byGroup.get(name)
    if (entry === undefined)
      this.#byGroup.set(name, (entry = { own: new Map(), pauses: new Map(), ends: new Deadlines() }))
    return entry
  }

  *#ownRecords(): Generator<TenantRecord & { kind: 'tenantLimits' }> {
    for (const [name, { own }] of this.#byGroup)
      for (const [tenant, limits] of own) yield { kind: 'tenantLimits', name, tenant, ...limits }
  }

  *#pauseRecords(): Generator<TenantRecord & { kind: 'pauses' }> {
    for (const [name, { pauses }] of this.#byGroup)
      for (const pause of pauses) yield { kind: 'pauses', name, atMs: 0, pauses: [pause] }
  }
}

/** A part of the snapshot whose rows are records. */
function snapshotPart<R extends TenantRecord>(
  format: { readonly type: number; toBody(record: R): readonly unknown[]; fromBody(body: RecordBody): R },
  records: () => Iterable<R>,
  limits: TenantLimits,
): SnapshotPart {
  return {
    kind: format.type,
    level: 4,
    *entries(): Generator<Row> {
      for (const record of records()) yield [encodeMsgpack(format.toBody(record))]
    },
    restore: (rows: StateRows) =>
      limits.apply(format.fromBody(decodeMsgpack(rows.bytesOrNull()!, OWN_ELEMENTS_MAX) as RecordBody)),
  }
}
