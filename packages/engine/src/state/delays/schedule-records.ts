import { fromScheduleFields, type ScheduleSettings, toScheduleFields } from '@gomq/protocol'
import type { RecordFormats } from '../feature.js'

/** Feature level of a log that may contain schedules. */
export const SCHEDULES_LEVEL = 3

/** The progress of a schedule. Times are in ms since 1970. */
export interface ScheduleProgress {
  /**
   * When the last run was due; before the first run, when the schedule was created. Intervals are counted from here.
   */
  readonly lastMs: number
  /** When the next run is due. */
  readonly nextMs: number
  /** When the run with the message at {@link offset} was due; null: there was none. */
  readonly publishedMs: number | null
  /** Offset of the last message; null: there was none. */
  readonly offset: number | null
}

/** Control records of schedules. */
export type ScheduleRecord =
  /** Creates or replaces a schedule. */
  | ({
      readonly kind: 'schedule'
      readonly name: string
      readonly settings: ScheduleSettings
      readonly isPaused: boolean
      /** A batch with one record, which each run publishes. */
      readonly message: Uint8Array
    } & ScheduleProgress)
  /** A run. Stored together with its message as one atomic unit, or alone if the run was skipped. */
  | ({ readonly kind: 'scheduleRun'; readonly name: string } & ScheduleProgress)
  | { readonly kind: 'removeSchedule'; readonly name: string }

/** The on-disk format of each {@link ScheduleRecord}. */
export const SCHEDULE_RECORDS: RecordFormats<ScheduleRecord> = {
  schedule: {
    type: 30,
    level: SCHEDULES_LEVEL,
    toBody: (record) => [
      record.name,
      toScheduleFields(record.settings),
      record.isPaused,
      record.message,
      progressFields(record),
    ],
    fromBody: ([name, settings, isPaused, message, progress]) => ({
      kind: 'schedule',
      name,
      settings: fromScheduleFields(settings) as ScheduleSettings,
      isPaused,
      message,
      ...progressOf(progress),
    }),
  },
  scheduleRun: {
    type: 31,
    level: SCHEDULES_LEVEL,
    toBody: (record) => [record.name, progressFields(record)],
    fromBody: ([name, progress]) => ({ kind: 'scheduleRun', name, ...progressOf(progress) }),
  },
  removeSchedule: {
    type: 32,
    level: SCHEDULES_LEVEL,
    toBody: ({ name }) => [name],
    fromBody: ([name]) => ({ kind: 'removeSchedule', name }),
  },
}

function progressFields({ lastMs, nextMs, publishedMs, offset }: ScheduleProgress): (number | null)[] {
  return [lastMs, nextMs, publishedMs, offset]
}

function progressOf([lastMs, nextMs, publishedMs, offset]: readonly [never, never, never, never]): ScheduleProgress {
  return { lastMs, nextMs, publishedMs, offset }
}
