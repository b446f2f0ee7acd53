import { BoundedMap } from '@gomq/protocol'
import { RECEIPT_ENDS_MAX } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { Row, StateRows } from '../state-rows.js'
import type { GroupRecord } from './group-records.js'

/** Number of list elements in one row of a snapshot, so that writing a row takes only a small part of a turn. */
const NUMBERS_PER_ROW = 1024

/**
 * How a lease can end. `lapsed`: its time was over. `lost`: the group was moved. The log has the index, so new ones go
 * to the end.
 */
const OUTCOMES = ['done', 'retry', 'dead', 'returned', 'lapsed', 'cancelled', 'lost'] as const

/** The end of the lease that a delivery had on a message. */
export interface LeaseEnd {
  readonly delivery: number
  readonly offset: number
  readonly outcome: (typeof OUTCOMES)[number]
  /** For `lapsed`: the due time that the message got. It stays until another consumer has had the message. Else 0. */
  readonly dueMs: number
}

/** One answer to a request that takes messages. */
export interface TakenDelivery {
  /** Rises with each delivery of the group. */
  readonly number: number
  /** Empty: none. */
  readonly user: string
  readonly remote: string
  /** When the messages were taken, ms since 1970. */
  readonly sinceMs: number
  /** See `TakeRequest.key`. */
  readonly key?: number | undefined
}

/** Leases that have started or ended. It follows the progress record, which has their attempts and their due times. */
export interface LeasesRecord {
  readonly kind: 'leases'
  readonly name: string
  /** See {@link TakenOfGroup.salt}. */
  readonly salt: number
  readonly started: readonly (readonly [delivery: TakenDelivery, offsets: readonly number[]])[]
  readonly ended: readonly LeaseEnd[]
}

/** What the log says about the receipts of one group. */
export interface TakenOfGroup {
  /** A random number that the check digits of receipts depend on. A later group with this name has another one. */
  salt: number
  lastDelivery: number
  /** By offset. */
  readonly leases: Map<number, TakenDelivery>
  /** The last {@link RECEIPT_ENDS_MAX} ends other than `done`, by {@link keyOfLease}. */
  readonly ends: Map<string, LeaseEnd>
}

/** Identifies a lease within its group. */
export function keyOfLease(delivery: number, offset: number): string {
  return `${delivery} ${offset}`
}

/** The messages that were taken over HTTP, and the receipts that are valid for them. Committed state. */
export class StoredHttpLeases implements Feature {
  readonly records: RecordFormats<LeasesRecord> = {
    leases: {
      type: 67,
      toBody: ({ name, salt, started, ended }) => [
        name,
        salt,
        started.map(([{ number, user, remote, sinceMs, key }, offsets]) => [
          number,
          user,
          remote,
          sinceMs,
          offsets,
          ...(key === undefined ? [] : [key]),
        ]),
        storedEnds(ended),
      ],
      fromBody: ([name, salt, started, ended]) => ({
        kind: 'leases',
        name,
        salt,
        ended: endsIn(ended),
        started: (started as [number, string, string, number, number[], number?][]).map(
          ([number, user, remote, sinceMs, offsets, key]) => [
            { number, user, remote, sinceMs, ...(key !== undefined && { key }) },
            offsets,
          ],
        ),
      }),
    },
  }
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 67,
      level: 4,
      rowsPerBlock: 1,
      entries: () => this.#endRows(),
      restore: (rows) => this.#restoreEnds(rows),
    },
    {
      kind: 68,
      level: 4,
      rowsPerBlock: 64,
      entries: () => this.#leaseRows(),
      restore: (rows) => this.#restoreLeases(rows),
    },
    {
      kind: 241,
      isSkippable: true,
      rowsPerBlock: 64,
      entries: () => this.#keyRows(),
      restore: (rows) => this.#restoreKey(rows),
    },
  ]
  readonly #byGroup = new Map<string, TakenOfGroup>()

  /** Undefined: no message of the group was ever taken. */
  of(group: string): Readonly<TakenOfGroup> | undefined {
    return this.#byGroup.get(group)
  }

  apply(record: LeasesRecord | GroupRecord): void {
    if (record.kind === 'forgetGroup') this.#byGroup.delete(record.name)
    else if (record.kind === 'seekGroup') {
      const taken = this.#byGroup.get(record.name)
      for (const [offset, { number }] of taken?.leases ?? [])
        end(taken!, { delivery: number, offset, outcome: 'lost', dueMs: 0 })
    } else if (record.kind === 'leases') {
      const taken = this.#put(record.name, record.salt)
      for (const each of record.ended) end(taken, each)
      for (const [delivery, offsets] of record.started) begin(taken, delivery, offsets)
    }
  }

  #put(name: string, salt: number): TakenOfGroup {
    const taken = this.#byGroup.get(name) ?? {
      salt,
      lastDelivery: 0,
      leases: new Map(),
      ends: new BoundedMap(RECEIPT_ENDS_MAX),
    }
    taken.salt = salt
    this.#byGroup.set(name, taken)
    return taken
  }

  /** At least one row for each group. */
  *#endRows(): Generator<Row> {
    for (const [name, { salt, lastDelivery, ends }] of this.#byGroup) {
      const numbers = storedEnds([...ends.values()])
      for (let at = 0; at === 0 || at < numbers.length; at += NUMBERS_PER_ROW)
        yield [name, salt, lastDelivery, numbers.slice(at, at + NUMBERS_PER_ROW)]
    }
  }

  #restoreEnds(rows: StateRows): void {
    const taken = this.#put(rows.text(), rows.number())
    taken.lastDelivery = rows.number()
    for (const each of endsIn(rows.numbers())) end(taken, each)
  }

  /** The runs of leases of the same delivery. */
  *#runs(): Generator<readonly [name: string, delivery: TakenDelivery, offsets: number[]]> {
    for (const [name, { leases }] of this.#byGroup) {
      let run: [string, TakenDelivery, number[]] | undefined
      for (const [offset, delivery] of leases) {
        if (run?.[1].number !== delivery.number) {
          if (run !== undefined) yield run
          run = [name, delivery, []]
        }
        run[2].push(offset)
      }
      if (run !== undefined) yield run
    }
  }

  *#leaseRows(): Generator<Row> {
    for (const [name, { number, user, remote, sinceMs }, offsets] of this.#runs())
      yield [name, number, user, remote, sinceMs, offsets]
  }

  *#keyRows(): Generator<Row> {
    for (const [name, { number, key }, offsets] of this.#runs())
      if (key !== undefined) yield [name, number, key, offsets]
  }

  #restoreKey(rows: StateRows): void {
    const [leases, number, key] = [this.#byGroup.get(rows.text())?.leases, rows.number(), rows.number()]
    for (const offset of rows.numbers()) {
      const delivery = leases?.get(offset)
      if (delivery?.number === number) leases!.set(offset, { ...delivery, key })
    }
  }

  #restoreLeases(rows: StateRows): void {
    const taken = this.#byGroup.get(rows.text())
    const delivery = { number: rows.number(), user: rows.text(), remote: rows.text(), sinceMs: rows.number() }
    const offsets = rows.numbers()
    if (taken !== undefined) begin(taken, delivery, offsets)
  }
}

function begin(taken: TakenOfGroup, delivery: TakenDelivery, offsets: Iterable<number>): void {
  const { leases, ends } = taken
  // A lease that has lapsed begins again if its receipt comes before another consumer.
  const isAgain = delivery.number <= taken.lastDelivery
  taken.lastDelivery = Math.max(taken.lastDelivery, delivery.number)
  for (const offset of offsets) {
    leases.set(offset, delivery)
    if (isAgain) ends.delete(keyOfLease(delivery.number, offset))
  }
}

function end(taken: TakenOfGroup, ended: LeaseEnd): void {
  const { leases, ends } = taken
  const { delivery, offset, outcome } = ended
  taken.lastDelivery = Math.max(taken.lastDelivery, delivery)
  if (leases.get(offset)?.number === delivery) leases.delete(offset)
  if (ends.size > 0) ends.delete(keyOfLease(delivery, offset))
  if (outcome !== 'done') ends.set(keyOfLease(delivery, offset), ended)
}

/** Four numbers for each end. */
function storedEnds(ends: readonly LeaseEnd[]): number[] {
  const numbers: number[] = []
  for (const { delivery, offset, outcome, dueMs } of ends)
    numbers.push(delivery, offset, OUTCOMES.indexOf(outcome), dueMs)
  return numbers
}

function endsIn(numbers: ArrayLike<number>): LeaseEnd[] {
  const ends: LeaseEnd[] = []
  for (let i = 0; i < numbers.length; i += 4)
    ends.push({
      delivery: numbers[i]!,
      offset: numbers[i + 1]!,
      outcome: OUTCOMES[numbers[i + 2]!] ?? 'lost',
      dueMs: numbers[i + 3]!,
    })
  return ends
}
