import type { SnapshotPart } from './feature.js'
import { OffsetNumbers } from './offset-numbers.js'
import type { Row, StateRows } from './state-rows.js'
import type { SharedUsage, TableUsage } from './usage-by-user.js'

/** Number of offsets in one row of a snapshot, so that writing a row takes only a small part of a turn. */
const OFFSETS_PER_ROW = 1024

/**
 * Names the user who has published the messages in [from, to), if some of them are delayed or have an id. It is in one
 * atomic unit with them, after their other records. Earlier releases skip it.
 */
export interface PublisherRecord {
  readonly kind: 'holder'
  readonly user: string
  readonly from: number
  readonly to: number
}

/** The {@link PublisherRecord} for these messages; none for a publisher without a name. */
export function publisherRecords(user: string | null, from: number, to: number): PublisherRecord[] {
  return user === null || from === to ? [] : [{ kind: 'holder', user, from, to }]
}

/** The table whose entries {@link MessagePublishers} assigns to users. Each entry belongs to one message. */
export interface TableMessages {
  readonly count: number
  readonly extraBytes?: number
  has(offset: number): boolean
}

interface Publisher {
  readonly user: string
  readonly number: number
  count: number
}

/** Who has published the messages that have an entry in a table. Only named users take memory. Committed state. */
export class MessagePublishers implements SharedUsage {
  /** Must come after the parts of the table. */
  readonly snapshot: SnapshotPart
  readonly #table: TableMessages
  /** The number of the publisher of each message. */
  readonly #numbers = new OffsetNumbers()
  readonly #byUser = new Map<string, Publisher>()
  readonly #byNumber = new Map<number, Publisher>()
  #nextNumber = 0

  /** @param kind  of its part of a snapshot */
  constructor(table: TableMessages, kind: number) {
    this.#table = table
    const restore = (rows: StateRows) => this.#restore(rows)
    this.snapshot = { kind, isSkippable: true, rowsPerBlock: 1, entries: (end) => this.#rows(end), restore }
  }

  get count(): number {
    return this.#table.count
  }

  get extraBytes(): number {
    return this.#table.extraBytes ?? 0
  }

  /** The extra bytes are shared out evenly. */
  of(user: string | null): TableUsage {
    const count = user === null ? this.count - this.#numbers.size : (this.#byUser.get(user)?.count ?? 0)
    return { count, extraBytes: count && (this.extraBytes * count) / this.count }
  }

  users(): Iterable<string | null> {
    return [null, ...this.#byUser.keys()]
  }

  apply({ user, from, to }: Omit<PublisherRecord, 'kind'>): void {
    if (this.count > 0) for (let offset = from; offset < to; offset++) this.#add(offset, user)
  }

  /** Must be called when the entry of a message leaves the table. */
  delete(offset: number): void {
    const publisher = this.#numbers.size === 0 ? undefined : this.#byNumber.get(this.#numbers.get(offset) ?? -1)
    if (publisher === undefined) return
    this.#numbers.delete(offset)
    if (--publisher.count > 0) return
    this.#byUser.delete(publisher.user)
    this.#byNumber.delete(publisher.number)
  }

  #add(offset: number, user: string): void {
    if (this.#numbers.has(offset) || !this.#table.has(offset)) return
    let publisher = this.#byUser.get(user)
    if (publisher === undefined) {
      publisher = { user, number: this.#nextNumber++, count: 0 }
      this.#byUser.set(user, publisher)
      this.#byNumber.set(publisher.number, publisher)
    }
    publisher.count++
    this.#numbers.set(offset, publisher.number)
  }

  /** Each row has some users, and for each range of messages its first offset, its end and the index of its user. */
  *#rows(highWatermark: number): Generator<Row> {
    let [users, ranges, count] = [new Map<string, number>(), [] as number[], 0]
    for (const [offset, number] of this.#numbers) {
      const user = this.#byNumber.get(number)?.user
      if (user === undefined || offset >= highWatermark) continue
      const index = users.get(user) ?? users.size
      users.set(user, index)
      if (ranges.at(-2) === offset && ranges.at(-1) === index) ranges[ranges.length - 2] = offset + 1
      else ranges.push(offset, offset + 1, index)
      if (++count < OFFSETS_PER_ROW) continue
      yield [[...users.keys()], ranges]
      ;[users, ranges, count] = [new Map(), [], 0]
    }
    if (count > 0) yield [[...users.keys()], ranges]
  }

  #restore(rows: StateRows): void {
    const [users, ranges] = [rows.texts(), rows.numbers()]
    for (let i = 0; i < ranges.length; i += 3)
      this.apply({ user: users[ranges[i + 2]!]!, from: ranges[i]!, to: ranges[i + 1]! })
  }
}
