import type { Offset } from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import { MessagePublishers, type PublisherRecord } from '../message-publishers.js'
import type { StateRows } from '../state-rows.js'
import { DueOffsets } from './due-offsets.js'

/** Number of integers in one row of a snapshot, so that writing a row takes only a small part of a turn. */
const NUMBERS_PER_ROW = 1024

/** Sets the time at which messages in topics below `$delayed/` are due. Applying it again changes nothing. */
export interface DelayRecord {
  readonly kind: 'delays'
  /**
   * Three numbers for each range: first offset, end, and the time when its messages are due, ms since 1970. The time 0
   * means that they no longer wait.
   */
  readonly due: readonly number[]
}

/**
 * The delayed messages for `topic` below `before` must never be published, because the topic was deleted. A second
 * record with `isDone` follows when none of them waits any more. Earlier releases skip both.
 */
export interface DeletedDelaysRecord {
  readonly kind: 'deletedDelays'
  readonly topic: string
  readonly before: number
  readonly isDone: boolean
}

type Records = DelayRecord | DeletedDelaysRecord | PublisherRecord

const RECORDS: RecordFormats<Records> = {
  holder: {
    type: 180,
    toBody: ({ user, from, to }) => [user, from, to],
    fromBody: ([user, from, to]) => ({ kind: 'holder', user, from, to }),
  },
  delays: {
    type: 27,
    toBody: ({ due }) => [due],
    fromBody: ([due]) => ({ kind: 'delays', due }),
  },
  deletedDelays: {
    type: 135,
    toBody: ({ topic, before, isDone }) => [topic, before, isDone],
    fromBody: ([topic, before, isDone]) => ({ kind: 'deletedDelays', topic, before, isDone }),
  },
}

/** The delayed messages. They stay in the log until they are published, regardless of retention policies. */
export class Delays implements Feature {
  readonly records: RecordFormats<Records> = RECORDS
  readonly holders: MessagePublishers = new MessagePublishers(this, 180)
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 38, rowsPerBlock: 1, entries: () => this.#rows(), restore: (rows) => this.#restore(rows) },
    this.holders.snapshot,
  ]
  readonly #due = new DueOffsets()
  readonly #deleted = new Map<string, number>()

  get count(): number {
    return this.#due.count
  }

  /** Deleted topics whose delayed messages are not all removed yet, each with the log end offset at its deletion. */
  get deleted(): ReadonlyMap<string, number> {
    return this.#deleted
  }

  /** When the first message is due, ms since 1970; undefined: no message waits. */
  get firstMs(): number | undefined {
    return this.#due.firstMs
  }

  /** Offset of the oldest waiting message; undefined: there is none. */
  get firstOffset(): number | undefined {
    return this.#due.ascendingFrom(0).next().value?.[0]
  }

  /** Whether the message waits. */
  has(offset: number): boolean {
    return this.#due.dueMsOf(offset) !== undefined
  }

  /** When a message is due, ms since 1970; undefined: it does not wait. */
  dueMsOf(offset: number): number | undefined {
    return this.#due.dueMsOf(offset)
  }

  /** Number of waiting messages with an offset in [from, to). */
  countIn(from: number, to: number): number {
    return this.#due.countIn(from, to)
  }

  /** Offsets in the order in which the messages are due. The iteration must end within the same turn. */
  earliest(): Generator<number> {
    return this.#due.earliest()
  }

  /** Offsets of all waiting messages, in no particular order. Reads the state while it is iterated. */
  offsets(): Generator<Offset> {
    return this.#due.offsets() as Generator<Offset>
  }

  apply(record: Records): void {
    if (record.kind === 'holder') this.holders.apply(record)
    if (record.kind === 'deletedDelays') this.#applyDeleted(record)
    if (record.kind !== 'delays') return
    const { due } = record
    for (let i = 0; i < due.length; i += 3)
      for (let offset = due[i]!; offset < due[i + 1]!; offset++)
        if (due[i + 2] === 0) this.#end(offset)
        else this.#due.set(offset, due[i + 2]!)
  }

  #end(offset: number): void {
    this.#due.delete(offset)
    this.holders.delete(offset)
  }

  #applyDeleted({ topic, before, isDone }: DeletedDelaysRecord): void {
    if (before < (this.#deleted.get(topic) ?? 0)) return
    if (isDone) this.#deleted.delete(topic)
    else this.#deleted.set(topic, before)
  }

  /**
   * Offsets and times of the waiting messages, many in each row. A deleted topic has a row with an empty list.
   */
  *#rows(): Generator<readonly unknown[]> {
    for (const [topic, before] of this.#deleted) yield [[], topic, before]
    let numbers: number[] = []
    for (const offset of this.#due.offsets()) {
      if (numbers.push(offset, this.#due.dueMsOf(offset)!) < NUMBERS_PER_ROW) continue
      yield [numbers]
      numbers = []
    }
    if (numbers.length > 0) yield [numbers]
  }

  #restore(rows: StateRows): void {
    const numbers = rows.numbers()
    if (numbers.length === 0) this.#deleted.set(rows.text(), rows.number())
    for (let i = 0; i < numbers.length; i += 2) this.#due.set(numbers[i]!, numbers[i + 1]!)
  }
}

/** The record that ends the wait of these messages. Consecutive offsets share a range. */
export function endOfWait(offsets: readonly number[]): DelayRecord {
  const due: number[] = []
  for (const offset of offsets)
    if (due.length > 0 && due.at(-2) === offset) due[due.length - 2] = offset + 1
    else due.push(offset, offset + 1, 0)
  return { kind: 'delays', due }
}
