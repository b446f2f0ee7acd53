import {
  type JobTraits,
  RUN_OUTCOMES,
  type RunOutcome,
  SCHEDULE_NAME_BYTES_MAX,
  SCHEDULE_PARTS,
  SCHEDULE_TEXT_LENGTH_MAX,
  type SchedulePart,
  type ScheduleSettings,
  type ScheduleSettingsPart,
  SKIP_REASONS,
  type SkipReason,
  timeOf,
} from '@gomq/protocol'
import { type Field, flag, oneOf, required, text } from '../field.js'
import { type Listing, NAME_LENGTH_MAX, PAGE_BY_NAME, page } from '../listing.js'
import type { Converted, Operation } from '../operation.js'
import { type Amount, amount } from '../parts/amount.js'
import { queueName } from '../parts/group-fields.js'
import { CONTENT_FIELDS, type MessageContent, type MessageTarget, TARGET_FIELDS } from '../parts/message-fields.js'
import { QUEUE_SETTINGS, TRAIT_FIELDS, type WithQueueSettings } from '../parts/new-job.js'
import { MESSAGE, type MessageJson } from '../parts/stored-message.js'
import { boolean, count, list, literal, nullable, object, optional, type Shape, type Shapes, string } from '../shape.js'
import { parseDuration } from '../units.js'

/** A run of a schedule. Times are in milliseconds since 1970. */
export interface ScheduleRunInfo {
  readonly dueAt: number
  /** `open`, `done`, `dead` or `cancelled` for a job of a queue, `published` for a message of a topic, or `skipped`. */
  readonly outcome: RunOutcome
  /** Why it was skipped. Missing: it was not, or that is not known. */
  readonly skipReason?: SkipReason
  /** When its job ended; null: it has none, or that is open. */
  readonly endedAt: number | null
  /** Offset of its message; null: it was skipped. */
  readonly offset: number | null
  /** Null: it is no job, the job is no longer kept, or you may not read the queue. */
  readonly jobId: string | null
}

/** The parts of a schedule that an operator has set. A program that declares the schedule leaves them alone. */
export interface SchedulePinInfo {
  /** `times` is `cron`, `timeZone`, `everyMs` and `spreadMs`. */
  readonly parts: readonly SchedulePart[]
  /** Who has pinned last; null if you may not administer the topic. */
  readonly by: string | null
  /** When that was, in milliseconds since 1970. */
  readonly at: number
  /** The settings that unpinning gives the schedule. */
  readonly unpinned: ScheduleSettings
}

/** A schedule. Times are in milliseconds since 1970. */
export interface ScheduleDetails extends ScheduleSettings {
  readonly name: string
  readonly topic: string
  /** Present if it adds jobs to a queue. */
  readonly queue?: string
  readonly isPaused: boolean
  /** The runs that count towards `maxRuns`. Missing if it never had that setting. */
  readonly runCount?: number
  /** Null: it is paused, or has ended. */
  readonly nextRunAt: number | null
  /** When its last run was due; null: it has not run. */
  readonly lastRunAt: number | null
  /** Offset of the message of the last run. */
  readonly lastOffset: number | null
  /** Its last ten runs, the newest first. */
  readonly lastRuns?: readonly ScheduleRunInfo[]
  /** Warns of an outdated `version`, a setting without effect, or fields that a replacement has dropped. */
  readonly warning: string | null
  /** True in the answer to a `set` if nothing was changed, because the stored `version` is higher. */
  readonly isIgnored?: boolean
  /** Only in the answer to a `set` of an existing schedule: what has changed, as text for people. */
  readonly changes?: readonly string[]
  /** Missing: nothing is pinned. */
  readonly pin?: SchedulePinInfo
  /** Whether you may change the schedule. */
  readonly mayChange: boolean
  /** What it publishes. Present if it was asked for, and you may read its topic. */
  readonly message?: MessageJson
}

const MAX_RUNS = count('It ends after this many runs. Skipped and manual runs do not count.')

const SETTINGS: Shapes<ScheduleSettings> = {
  cron: nullable(
    string(
      'Five fields: minute, hour, day of month, month and day of week; six with the second first; an expression of Quartz or AWS; or a name such as `@daily`. This or `everyMs`.',
    ),
  ),
  timeZone: nullable(string('Time zone of `cron`; `UTC` by default.')),
  everyMs: nullable(count('Milliseconds from one run to the next.')),
  missed: literal(
    ['last', 'skip', 'all'],
    'What happens to runs that were due while no broker could publish them: `last` publishes only the last one late, `skip` publishes none, and `all` publishes each, up to 1,000. `last` by default.',
  ),
  skipWhileOpen: nullable(string('Skips a run while an earlier one is unfinished in this queue or consumer group.')),
  version: count('A request with a lower version than the last one changes nothing; 0 by default.'),
  startAt: optional(count('No run is due before this time, ms since 1970.')),
  endAt: optional(count('No run is due after this time, ms since 1970.')),
  maxRuns: optional(MAX_RUNS),
  spreadMs: optional(count('All runs come later by one fixed time below this, which follows from the name.')),
}

const RUN = object<ScheduleRunInfo>({
  dueAt: count('When it was due, ms since 1970.'),
  outcome: literal(RUN_OUTCOMES, 'The first four are for a job of a queue. `published`: a message of a topic.'),
  skipReason: optional(
    literal(
      SKIP_REASONS,
      'Why it was skipped. `unfinished`: by `skipWhileOpen`. `missed`: by `missed`. `noWorker`: the last job still waited for a worker.',
    ),
  ),
  endedAt: nullable(count('When its job finished, ms since 1970; null if there is no finished job.')),
  offset: nullable(count('Offset of its message; null: it was skipped.')),
  jobId: nullable(string('Null: it is not a job, the job is no longer kept, or you may not read the queue.')),
})

const SCHEDULE = object<ScheduleDetails>({
  name: string(),
  topic: string(),
  queue: optional(string('Present if it enqueues jobs.')),
  ...SETTINGS,
  isPaused: boolean(),
  nextRunAt: nullable(count('When it runs next, ms since 1970; null: it is paused, or has ended.')),
  runCount: optional(count('The runs that count towards `maxRuns`.')),
  lastRunAt: nullable(count('When its last run was due, ms since 1970; null: it has not run.')),
  lastOffset: nullable(count('Offset of the message of the last run.')),
  lastRuns: optional(list(RUN, 'Its last ten runs, the newest first. They stay when their jobs are gone.')),
  warning: nullable(
    string(
      "Warns of an outdated `version`, a `skipWhileOpen` without effect, a schedule that cannot run, pinned parts that a change has left alone, fields that a replacement has dropped, or a topic that is a queue's name. Otherwise null.",
    ),
  ),
  isIgnored: optional(
    boolean(
      'True in the answer to `PUT /v1/schedules` if nothing was changed, because the stored `version` is higher.',
    ),
  ),
  changes: optional(
    list(string(), 'Only in the answer to `PUT /v1/schedules` for an existing schedule: what has changed.'),
  ),
  pin: optional(
    object<SchedulePinInfo>(
      {
        parts: list(literal(SCHEDULE_PARTS), '`times` is `cron`, `timeZone`, `everyMs` and `spreadMs`.'),
        by: nullable(string('Who has pinned last; null if you may not administer the topic.')),
        at: count('When that was, ms since 1970.'),
        unpinned: object<ScheduleSettings>(SETTINGS, 'The settings that unpinning gives the schedule.'),
      },
      'The parts that an operator has set, and that programs leave alone. Missing: none.',
    ),
  ),
  mayChange: boolean('Whether you may change the schedule.'),
  message: optional(MESSAGE),
})

const NAME = text(SCHEDULE_NAME_BYTES_MAX, 'Name of the schedule.')

/** Chooses the schedules of a list. */
export interface ScheduleFilter {
  /** Only the schedules of this queue. */
  readonly queue?: string | undefined
  /** Only names with this text, ignoring case. */
  readonly contains?: string | undefined
}

export const listSchedules: Listing<
  ScheduleFilter & { readonly name?: string | undefined; readonly message?: boolean | undefined },
  ScheduleDetails
> = {
  method: 'GET',
  path: '/v1/schedules',
  permission: 'user',
  summary: 'Schedules of topics that the user may see, by name; or only the one with the given name.',
  input: {
    ...PAGE_BY_NAME,
    queue: queueName('Only the schedules of this queue, whose names begin with `queue#`. `name` may leave that out.'),
    contains: text(NAME_LENGTH_MAX, 'Only names with this text, ignoring case.'),
    name: NAME,
    message: flag('With `name`: whether to return the message, too, if you may read its topic.'),
  },
  answer: { description: 'A page of schedules.', shape: page(SCHEDULE) },
  problems: [404],
}

type CronTimes = { readonly cron: string; readonly timeZone: string }

export const checkCron: Operation<{ readonly cron: string; readonly timeZone?: string | undefined }, CronTimes> = {
  method: 'GET',
  path: '/v1/schedules/cron',
  permission: 'user',
  summary: 'Checks a cron expression and its time zone, and stores nothing.',
  input: {
    cron: required(text(SCHEDULE_TEXT_LENGTH_MAX, 'The expression.')),
    timeZone: text(SCHEDULE_TEXT_LENGTH_MAX, 'Its time zone; `UTC` by default.'),
  },
  answer: {
    description: 'Both as a schedule would store them.',
    shape: object<CronTimes>({ cron: string(), timeZone: string() }),
  },
}

type SomeSettings = { readonly [Name in keyof ScheduleSettings]?: ScheduleSettings[Name] | undefined }

/** A schedule with its message. It needs `cron` or `everyMs`. */
export interface ScheduleChange
  extends Omit<SomeSettings, 'everyMs' | 'startAt' | 'endAt' | 'maxRuns' | 'spreadMs'>,
    Omit<MessageTarget, 'topic'>,
    Omit<MessageContent, 'body'>,
    WithQueueSettings,
    JobTraits {
  readonly name: string
  /** Give this or `queue`. */
  readonly topic?: string | undefined
  /** In place of `topic`: each run adds a job to this queue. */
  readonly queue?: string | undefined
  /** Milliseconds, or a duration such as `'10m'`. */
  readonly everyMs?: Amount | undefined
  /** No run is due before this time: ms since 1970, or such as `2027-03-01T09:00:00Z`. */
  readonly startAt?: number | string | null | undefined
  /** No run is due after this time. */
  readonly endAt?: number | string | null | undefined
  /** The schedule ends after this many runs. */
  readonly maxRuns?: number | null | undefined
  /** All runs come later by one fixed time below this, which follows from the name. Milliseconds, or such as `'1h'`. */
  readonly spreadMs?: Amount | undefined
  /** Text, or any JSON value; `null` by default. */
  readonly body?: unknown
  /** Pins the whole schedule: a program that declares it changes nothing until it is unpinned. */
  readonly pin?: boolean | undefined
  /** If the schedule exists: `replace` it, which is the default, `merge` the given fields into it, or `refuse`. */
  readonly ifExists?: 'replace' | 'merge' | 'refuse' | undefined
}

type Checked<Input extends Pick<ScheduleChange, 'everyMs' | 'spreadMs'>> = Omit<
  Converted<Input, 'everyMs' | 'spreadMs'>,
  'startAt' | 'endAt'
> &
  Pick<ScheduleSettingsPart, 'startAt' | 'endAt'>

function time(what: string): Field<number | null> {
  return {
    schema: {
      type: ['integer', 'string', 'null'],
      description: `${what}: ms since 1970, or such as 2027-03-01T09:00:00Z.`,
    },
    parse: (value, name) => (value === null ? null : timeOf(name, value as string)),
  }
}

/** A setting that the engine checks. */
function setting<T>({ schema }: Shape<T>): Field<T> {
  return { schema, parse: (value) => value as T }
}

export const setSchedule: Operation<ScheduleChange, ScheduleDetails, Checked<ScheduleChange>> = {
  method: 'PUT',
  path: '/v1/schedules',
  permission: 'publish',
  summary:
    'Creates or replaces a schedule. Answers when the change is committed. If the stored `version` is higher, nothing changes and the answer has `isIgnored`; `PUT /v1/schedules/edit` corrects a schedule of any version.',
  input: {
    name: required(NAME),
    cron: setting(SETTINGS.cron),
    timeZone: setting(SETTINGS.timeZone),
    everyMs: amount(1, parseDuration, "a duration such as '10m', or milliseconds", 'Time from one run to the next.'),
    missed: setting(SETTINGS.missed),
    skipWhileOpen: setting(SETTINGS.skipWhileOpen),
    version: setting(SETTINGS.version),
    startAt: time('No run is due before this time'),
    endAt: time('No run is due after this time'),
    maxRuns: setting(nullable(MAX_RUNS)),
    spreadMs: amount(
      0,
      parseDuration,
      "a duration such as '1h', or milliseconds",
      'All runs come later by one fixed time below this, which follows from the name. Up to a day.',
    ),
    ...TARGET_FIELDS,
    topic: { ...TARGET_FIELDS.topic, isRequired: false },
    queue: queueName(
      'Instead of `topic`: each run enqueues a job in this queue, created if needed. The schedule is then named `queue#name`.',
    ),
    ...TRAIT_FIELDS,
    settings: QUEUE_SETTINGS,
    ...CONTENT_FIELDS,
    body: { schema: CONTENT_FIELDS.body.schema, parse: CONTENT_FIELDS.body.parse },
    pin: oneOf([true, false], 'Pins the whole schedule. Without it, the parts that are pinned stay as they are.'),
    ifExists: oneOf(
      ['replace', 'merge', 'refuse'],
      'What happens to a schedule of this name. `merge` keeps what the request leaves out, except `version`; a new schedule without `body` then gets empty text.',
      'replace',
    ),
  },
  example: '{"name": ..., "cron": "0 2 * * *", "topic": ..., "body": ...}',
  answer: { description: 'The schedule as it is now.', shape: SCHEDULE },
  problems: [422, 501, 507],
}

/** An operator's change of a schedule. What it gives is pinned, and what it leaves out stays as it is. */
export interface ScheduleEdit
  extends Omit<
    ScheduleChange,
    | 'version'
    | 'pin'
    | 'ifExists'
    | 'queue'
    | 'settings'
    | 'key'
    | 'headers'
    | 'body'
    | keyof JobTraits
    | keyof MessageTarget
  > {
  /** The new value of the message. */
  readonly body?: unknown
  /** In place of a change: returns the schedule to what a program last declared. */
  readonly unpin?: true | undefined
}

const { name, cron, timeZone, everyMs, missed, skipWhileOpen, startAt, endAt, maxRuns, spreadMs, body, encoding } =
  setSchedule.input

export const editSchedule: Operation<ScheduleEdit, ScheduleDetails, Checked<ScheduleEdit>> = {
  method: 'PUT',
  path: '/v1/schedules/edit',
  permission: 'publish',
  summary:
    'Changes the given settings of a schedule, or its payload, and pins them. Everything else is kept, including key, headers and version. `null` removes `startAt`, `endAt`, `maxRuns` or `spreadMs`.',
  input: {
    name,
    cron,
    timeZone,
    everyMs,
    missed,
    skipWhileOpen,
    startAt,
    endAt,
    maxRuns,
    spreadMs,
    body,
    encoding,
    unpin: oneOf([true], 'In place of a change: returns the schedule to what a program last declared.'),
  },
  example: '{"name": ..., "cron": "0 3 * * *"}',
  answer: { description: 'The schedule as it is now.', shape: SCHEDULE },
  problems: [404, 422, 501, 507],
}

type ScheduleAction = Operation<{ readonly name: string }, ScheduleDetails>

const ACTION = {
  permission: 'publish',
  input: { name: required(NAME) },
  example: '{"name": ...}',
  answer: { description: 'The schedule as it is now.', shape: SCHEDULE },
  problems: [404, 507],
} as const

export const deleteSchedule: ScheduleAction = {
  ...ACTION,
  method: 'DELETE',
  path: '/v1/schedules',
  summary: 'Removes a schedule. The messages that it has published stay.',
  answer: { description: 'The schedule as it was.', shape: SCHEDULE },
}

export const pauseSchedule: ScheduleAction = {
  ...ACTION,
  method: 'PUT',
  path: '/v1/schedules/pause',
  summary: 'Pauses a schedule. Runs during the pause do not count as missed.',
}

export const resumeSchedule: ScheduleAction = {
  ...ACTION,
  method: 'PUT',
  path: '/v1/schedules/resume',
  summary: 'Resumes a paused schedule with its next run.',
}

export const runSchedule: ScheduleAction = {
  ...ACTION,
  method: 'POST',
  path: '/v1/schedules/run',
  summary: 'Runs a schedule now. The next run does not change.',
}
