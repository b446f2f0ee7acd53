import {
  fromScheduleFields,
  type ScheduleSettings,
  SKIP_REASONS,
  type SkipReason,
  toScheduleFields,
} from '@gomq/protocol'
import type { RecordFormats } from '../feature.js'
import { fromPinField, pinField, type SchedulePin } from './schedule-pin.js'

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
  /** The runs that count towards `maxRuns`. Missing until the schedule gets that setting; then it stays. */
  readonly runCount?: number | undefined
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
      /** See `Schedule.user`. */
      readonly user?: string | undefined
      /** See `Schedule.awaitsWorkers`. */
      readonly awaitsWorkers?: true | undefined
      readonly pin?: SchedulePin | undefined
      /** See `Schedule.jobDefaults`. */
      readonly jobDefaults?: string | undefined
    } & ScheduleProgress)
  /** A run. Stored together with its message as one atomic unit, or alone if the run was skipped. */
  | ({
      readonly kind: 'scheduleRun'
      readonly name: string
      /** Offsets of earlier runs that are still open. They are the last to leave `Schedule.runOffsets`. */
      readonly openOffsets?: readonly number[]
      /** Missing: the run was not skipped, or a release up to 0.13.0 has skipped it. */
      readonly skipReason?: SkipReason | undefined
    } & ScheduleProgress)
  | { readonly kind: 'removeSchedule'; readonly name: string }

/** The places of later fields behind those of the settings, where earlier releases ignore them. */
const [AWAITS_WORKERS_AT, PIN_AT, JOB_DEFAULTS_AT] = [7, 8, 9]

/** The on-disk format of each {@link ScheduleRecord}. */
export const SCHEDULE_RECORDS: RecordFormats<ScheduleRecord> = {
  schedule: {
    type: 30,
    toBody: (record) => [
      record.name,
      settingFields(record),
      record.isPaused,
      record.message,
      progressFields(record),
      ...(record.user === undefined ? [] : [record.user]),
    ],
    fromBody: ([name, settings, isPaused, message, progress, user]) => ({
      kind: 'schedule',
      name,
      settings: fromScheduleFields(settings) as ScheduleSettings,
      isPaused,
      message,
      ...progressOf(progress),
      ...(user === undefined ? {} : { user }),
      ...(settings[AWAITS_WORKERS_AT] === true && { awaitsWorkers: true }),
      ...(settings[PIN_AT] != null && { pin: fromPinField(settings[PIN_AT]) }),
      ...(settings[JOB_DEFAULTS_AT] != null && { jobDefaults: settings[JOB_DEFAULTS_AT] }),
    }),
  },
  scheduleRun: {
    type: 31,
    toBody: (record) => [
      record.name,
      progressFields(record),
      ...(record.skipReason
        ? [[], SKIP_REASONS.indexOf(record.skipReason)]
        : record.openOffsets
          ? [record.openOffsets]
          : []),
    ],
    fromBody: ([name, progress, openOffsets, reason]) => ({
      kind: 'scheduleRun',
      name,
      ...progressOf(progress),
      ...(reason !== undefined ? { skipReason: SKIP_REASONS[reason] } : openOffsets !== undefined && { openOffsets }),
    }),
  },
  removeSchedule: {
    type: 32,
    toBody: ({ name }) => [name],
    fromBody: ([name]) => ({ kind: 'removeSchedule', name }),
  },
}

function settingFields({
  settings,
  awaitsWorkers,
  pin,
  jobDefaults,
}: Extract<ScheduleRecord, { kind: 'schedule' }>): unknown[] {
  const fields = toScheduleFields(settings)
  if (awaitsWorkers) fields[AWAITS_WORKERS_AT] = true
  if (pin) fields[PIN_AT] = pinField(pin)
  if (jobDefaults) fields[JOB_DEFAULTS_AT] = jobDefaults
  return fields
}

function progressFields({ lastMs, nextMs, publishedMs, offset, runCount }: ScheduleProgress): (number | null)[] {
  return [lastMs, nextMs, publishedMs, offset, ...(runCount === undefined ? [] : [runCount])]
}

function progressOf([lastMs, nextMs, publishedMs, offset, runCount]: readonly [
  never,
  never,
  never,
  never,
  (number | null)?,
]): ScheduleProgress {
  return { lastMs, nextMs, publishedMs, offset, ...(runCount != null && { runCount }) }
}
