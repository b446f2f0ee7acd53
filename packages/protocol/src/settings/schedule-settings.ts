import {
  SCHEDULE_EVERY_MS_MAX,
  SCHEDULE_EVERY_MS_MIN,
  SCHEDULE_NAME_BYTES_MAX,
  SCHEDULE_SPREAD_MS_MAX,
  SCHEDULE_TEXT_LENGTH_MAX,
} from '../limits.js'
import { refuse } from '../refuse.js'
import { shown } from '../text/shown-value.js'
import { utf8Bytes } from '../wire/utf8.js'

/** How to handle runs that were due while no broker could publish them. */
export type MissedRuns = 'last' | 'skip' | 'all'

/** The settings of a schedule. They are stored in the log. */
export interface ScheduleSettings {
  /**
   * Five fields: minute, hour, day of month, month and day of week; six with the second first; or a name such as
   * `@daily`. Null if `everyMs` is set.
   */
  readonly cron: string | null
  /** Time zone of `cron`; `UTC` by default. Null without `cron`. */
  readonly timeZone: string | null
  /** Milliseconds between two runs, from 1 s to 366 days. Null if `cron` is set. */
  readonly everyMs: number | null
  /**
   * `last`: one late run replaces all missed runs. `all`: every missed run is published late, up to 1,000. `skip`:
   * missed runs are dropped.
   */
  readonly missed: MissedRuns
  /**
   * Name of a consumer group. A run is skipped while that group has not finished the message of an earlier run. Null:
   * no run is skipped.
   */
  readonly skipWhileOpen: string | null
  /** A number that the program chooses. A request with a lower version than the stored one changes nothing. */
  readonly version: number
  /** No run is due before this time, in ms since 1970. Intervals are counted from it. */
  readonly startAt?: number
  /** No run is due after this time, in ms since 1970. */
  readonly endAt?: number
  /** The schedule ends after this many runs. Skipped runs and runs by hand do not count. */
  readonly maxRuns?: number
  /** All runs come later by one fixed time below this, which follows from the schedule's name. Up to a day. */
  readonly spreadMs?: number
}

/** Some settings of a schedule. A missing, null or undefined setting is not specified. */
export type ScheduleSettingsPart = { readonly [K in keyof ScheduleSettings]?: ScheduleSettings[K] | null | undefined }

/** The fields in their order on the wire and on disk. */
const FIELDS = [
  'cron',
  'timeZone',
  'everyMs',
  'missed',
  'skipWhileOpen',
  'version',
] as const satisfies readonly (keyof ScheduleSettings)[]

/** The optional settings. They follow the others as one array, which is missing if there is none. */
const OPTIONAL = ['startAt', 'endAt', 'maxRuns', 'spreadMs'] as const

/** The last millisecond of the year 9999. */
const TIME_MS_MAX = 253_402_300_799_999

const MISSED: readonly MissedRuns[] = ['last', 'skip', 'all']

/**
 * Checks the name of a schedule.
 * @throws GomqError INVALID_ARGUMENT  it is empty, longer than 256 bytes, or holds a control character
 */
export function validateScheduleName(name: string): void {
  if (typeof name !== 'string' || name.length === 0 || /[\p{Cc}\p{Surrogate}]/u.test(name))
    refuse(`a schedule needs a name without control characters, as in 'nightly'; it is ${shown(name)}`, 'name')
  if (utf8Bytes(name) > SCHEDULE_NAME_BYTES_MAX)
    refuse(`the name of the schedule is longer than ${SCHEDULE_NAME_BYTES_MAX} bytes`, 'name')
}

/**
 * Adds the defaults for settings that `part` does not contain. Does not check whether the cron expression and the time
 * zone are valid.
 * @throws GomqError INVALID_ARGUMENT  says what is wrong, and what is allowed
 */
export function completeScheduleSettings(part: ScheduleSettingsPart): ScheduleSettings {
  const { cron = null, timeZone = null, everyMs = null, skipWhileOpen = null } = part
  const missed = part.missed ?? 'last'
  const version = part.version ?? 0
  if ((cron === null) === (everyMs === null))
    refuse(
      `a schedule needs either cron, as in { cron: '0 2 * * *' }, or everyMs, as in { everyMs: 60000 }; it has ${cron === null ? 'neither' : 'both'}`,
    )
  if (cron !== null && typeof cron !== 'string') refuse(`cron is ${shown(cron)}; it must be text, as in '0 2 * * *'`)
  if (timeZone !== null && typeof timeZone !== 'string')
    refuse(`timeZone is ${shown(timeZone)}; it must be text, as in 'Europe/Berlin'`)
  if (everyMs !== null) {
    if (!isWithin(everyMs, SCHEDULE_EVERY_MS_MIN, SCHEDULE_EVERY_MS_MAX))
      refuse(
        `everyMs is ${shown(everyMs)}; it must be a whole number of milliseconds from ${SCHEDULE_EVERY_MS_MIN} to ${SCHEDULE_EVERY_MS_MAX}, which is 366 days`,
        'everyMs',
      )
    if (timeZone !== null) refuse('timeZone applies only to cron; leave it out with everyMs')
  }
  if (!MISSED.includes(missed)) refuse(`missed is ${shown(missed)}; it must be 'last', 'skip' or 'all'`)
  if (skipWhileOpen !== null && (typeof skipWhileOpen !== 'string' || skipWhileOpen === ''))
    refuse(`skipWhileOpen is ${shown(skipWhileOpen)}; it must be the name of a consumer group`)
  for (const [name, text] of Object.entries({ cron, timeZone, skipWhileOpen })) if (text !== null) checkText(name, text)
  if (!isWithin(version, 0, Number.MAX_SAFE_INTEGER))
    refuse(`version is ${shown(version)}; it must be a whole number from 0, greater for newer programs`)
  const { startAt, endAt, maxRuns, spreadMs } = part
  for (const [name, ms] of Object.entries({ startAt, endAt }))
    if (ms != null && !isWithin(ms, 0, TIME_MS_MAX))
      refuse(`${name} is ${shown(ms)}; it must be a time before the year 10000, in milliseconds since 1970`)
  if (startAt != null && endAt != null && endAt < startAt) refuse('endAt is before startAt; swap them')
  if (maxRuns != null && !isWithin(maxRuns, 1, Number.MAX_SAFE_INTEGER))
    refuse(`maxRuns is ${shown(maxRuns)}; it must be a whole number from 1, or be left out for no limit`)
  if (spreadMs != null && !isWithin(spreadMs, 0, SCHEDULE_SPREAD_MS_MAX))
    refuse(
      `spreadMs is ${shown(spreadMs)}; it must be a whole number of milliseconds from 0 to ${SCHEDULE_SPREAD_MS_MAX}, which is a day`,
    )
  return {
    cron: cron?.trim().replace(/\s+/g, ' ') ?? null,
    timeZone: cron === null ? null : (timeZone?.trim() ?? 'UTC'),
    everyMs,
    missed,
    skipWhileOpen,
    version,
    ...optionalOf([startAt, endAt, maxRuns, spreadMs || null]),
  }
}

interface RunningSchedule {
  readonly settings: ScheduleSettingsPart
  readonly isPaused: boolean
  readonly nextMs: number
  readonly runCount?: number | undefined
}

/** Whether the run at `nextMs` will come: the schedule is not paused, and has not ended. */
export function hasNextRun({ settings: { endAt, maxRuns }, isPaused, nextMs, runCount = 0 }: RunningSchedule): boolean {
  return !isPaused && (endAt == null || nextMs <= endAt) && (maxRuns == null || runCount < maxRuns)
}

/** Tells the user that a change with `version` was ignored; undefined if it was not. */
export function ignoredChange(version: number, storedVersion: number): string | undefined {
  if (version >= storedVersion) return undefined
  return `nothing was changed, because the stored version is ${storedVersion} and this change has version ${version}; give version ${storedVersion} or higher to change it`
}

/** Encodes settings for the wire and the disk. Settings that are not specified become null. */
export function toScheduleFields(part: ScheduleSettingsPart): unknown[] {
  const fields = FIELDS.map((field) => part[field] ?? null)
  const optional = OPTIONAL.map((field) => part[field] ?? null)
  return optional.some((value) => value !== null) ? [...fields, optional] : fields
}

/**
 * Decodes the output of {@link toScheduleFields} without checking it; {@link completeScheduleSettings} does that.
 * Additional fields come from later versions and are ignored.
 */
export function fromScheduleFields(values: readonly unknown[]): ScheduleSettingsPart {
  const optional = values[FIELDS.length]
  const fields = Object.fromEntries(FIELDS.map((field, i) => [field, values[i] ?? null]))
  return Array.isArray(optional) ? { ...fields, ...optionalOf(optional) } : fields
}

function optionalOf(values: readonly unknown[]): Pick<ScheduleSettings, (typeof OPTIONAL)[number]> {
  return Object.fromEntries(OPTIONAL.map((field, i) => [field, values[i]]).filter(([, value]) => value != null))
}

function checkText(name: string, text: string): void {
  if (text.length > SCHEDULE_TEXT_LENGTH_MAX)
    refuse(`${name} has ${text.length} characters; at most ${SCHEDULE_TEXT_LENGTH_MAX} are allowed`, name)
  if (!text.isWellFormed()) refuse(`${name} contains half a surrogate pair, which is not valid Unicode`, name)
}

function isWithin(value: unknown, min: number, max: number): boolean {
  return Number.isSafeInteger(value) && (value as number) >= min && (value as number) <= max
}

/** What may become of a run of a schedule. The order gives their numbers on disk. */
export const RUN_OUTCOMES = ['open', 'done', 'dead', 'cancelled', 'published', 'skipped'] as const

/** `open`, `done`, `dead` or `cancelled` for a job of a queue, `published` for a message of a topic, or `skipped`. */
export type RunOutcome = (typeof RUN_OUTCOMES)[number]

/** Why a run of a schedule is skipped. The order gives their numbers on disk. */
export const SKIP_REASONS = ['unfinished', 'missed', 'noWorker'] as const

/** `unfinished`: by `skipWhileOpen`. `missed`: by `missed`. `noWorker`: the last job still waited for a worker. */
export type SkipReason = (typeof SKIP_REASONS)[number]

/** The parts of a schedule that can be pinned. `times` is `cron`, `timeZone`, `everyMs` and `spreadMs`. */
export const SCHEDULE_PARTS = ['times', 'missed', 'skipWhileOpen', 'startAt', 'endAt', 'maxRuns', 'message'] as const

/** One of {@link SCHEDULE_PARTS}. */
export type SchedulePart = (typeof SCHEDULE_PARTS)[number]
