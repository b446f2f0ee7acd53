import type { Offset } from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { StateRows } from '../state-rows.js'
import { DueOffsets } from './due-offsets.js'

/** Feature level of a log that may hold delayed messages. */
export const DELAYS_LEVEL = 3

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

const RECORDS: RecordFormats<DelayRecord> = {
  delays: {
    type: 27,
    level: DELAYS_LEVEL,
    toBody: ({ due }) => [due],
    fromBody: ([due]) => ({ kind: 'delays', due }),
  },
}

/** The delayed messages. They stay in the log until they are published, regardless of retention policies. */
export class Delays implements Feature {
  readonly records: RecordFormats<DelayRecord> = RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 38, rowsPerBlock: 1, entries: () => this.#rows(), restore: (rows) => this.#restore(rows) },
  ]
  readonly #due = new DueOffsets()

  get count(): number {
    return this.#due.count
  }

  /** When the first message is due, ms since 1970; undefined: no message waits. */
  get firstMs(): number | undefined {
    return this.#due.firstMs
  }

  /** Offset of the oldest waiting message; undefined: there is none. */
  get firstOffset(): number | undefined {
    return this.#due.ascendingFrom(0).next().value?.[0]
  }

  /** When a message is due, ms since 1970; undefined: it does not wait. */
  dueMsOf(offset: number): number | undefined {
    return this.#due.dueMsOf(offset)
  }

  /** Offsets in the order in which the messages are due. The iteration must end within the same turn. */
  earliest(): Generator<number> {
    return this.#due.earliest()
  }

  /** Offsets of all waiting messages, in no particular order. Reads the state while it is iterated. */
  offsets(): Generator<Offset> {
    return this.#due.offsets() as Generator<Offset>
  }

  apply(record: DelayRecord): void {
    if (record.kind !== 'delays') return
    const { due } = record
    for (let i = 0; i < due.length; i += 3)
      for (let offset = due[i]!; offset < due[i + 1]!; offset++)
        if (due[i + 2] === 0) this.#due.delete(offset)
        else this.#due.set(offset, due[i + 2]!)
  }

  /** Offsets and times of the waiting messages, many in each row. */
  *#rows(): Generator<readonly unknown[]> {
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
    for (let i = 0; i < numbers.length; i += 2) this.#due.set(numbers[i]!, numbers[i + 1]!)
  }
}
