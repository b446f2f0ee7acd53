import {
  decodeMsgpack,
  encodeMsgpack,
  fromScheduleFields,
  type ScheduleSettings,
  toScheduleFields,
} from '@gomq/protocol'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { StateRows } from '../state-rows.js'
import { SCHEDULE_RECORDS, type ScheduleProgress, type ScheduleRecord } from './schedule-records.js'

/** A message that is published repeatedly, with the progress of its runs. */
export interface Schedule extends ScheduleProgress {
  readonly name: string
  readonly settings: ScheduleSettings
  readonly isPaused: boolean
  /** A batch with one record. */
  readonly message: Uint8Array
  /** Offset of the record that last changed the schedule. */
  readonly changedAt: number
}

/** Number of schedules in a block of a snapshot. It is small, because each may have a long message. */
const ROWS_PER_BLOCK = 8

/** The committed schedules. */
export class Schedules implements Feature {
  readonly records: RecordFormats<ScheduleRecord> = SCHEDULE_RECORDS
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 40,
      rowsPerBlock: ROWS_PER_BLOCK,
      entries: () => this.entries(),
      restore: (rows) => this.restore(rows),
    },
  ]
  readonly #byName = new Map<string, Schedule>()

  get count(): number {
    return this.#byName.size
  }

  get(name: string): Schedule | undefined {
    return this.#byName.get(name)
  }

  /** All schedules. Reads the state while it is iterated. */
  values(): IterableIterator<Schedule> {
    return this.#byName.values()
  }

  /** Applies the control record at `offset`. Ignores the records of other features. */
  apply(record: ScheduleRecord | { readonly kind: '' }, offset: number): void {
    if (record.kind === 'schedule') {
      const { kind: _, ...schedule } = record
      // The bytes of the record belong to a larger buffer, so they are copied.
      this.#put({ ...schedule, message: record.message.slice(), changedAt: offset })
    } else if (record.kind === 'scheduleRun' || record.kind === 'removeSchedule') {
      const known = this.#byName.get(record.name)
      if (known === undefined || known.changedAt >= offset) return
      if (record.kind === 'removeSchedule') this.#byName.delete(record.name)
      else {
        const { kind: _, ...progress } = record
        this.#put({ ...known, ...progress, changedAt: offset })
      }
    }
  }

  /** All schedules as rows for a snapshot. Reads the state while it is iterated. */
  *entries(): Generator<unknown[]> {
    for (const { name, settings, isPaused, message, ...rest } of this.#byName.values()) {
      const { lastMs, nextMs, publishedMs, offset, changedAt } = rest
      const fields = encodeMsgpack(toScheduleFields(settings))
      yield [name, fields, isPaused ? 1 : 0, message, lastMs, nextMs, publishedMs, offset, changedAt]
    }
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    this.#put({
      name: rows.text(),
      settings: fromScheduleFields(decodeMsgpack(rows.bytesOrNull()!) as unknown[]) as ScheduleSettings,
      isPaused: rows.number() === 1,
      message: rows.bytesOrNull()!.slice(),
      lastMs: rows.number(),
      nextMs: rows.number(),
      publishedMs: rows.numberOrNull(),
      offset: rows.numberOrNull(),
      changedAt: rows.number(),
    })
  }

  #put(schedule: Schedule): void {
    if ((this.#byName.get(schedule.name)?.changedAt ?? -1) >= schedule.changedAt) return
    this.#byName.set(schedule.name, schedule)
  }
}
