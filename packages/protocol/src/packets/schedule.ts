import { SCHEDULE_NAME_BYTES_MAX, TOPIC_BYTES_MAX } from '../limits.js'
import type { Offset } from '../numbers.js'
import type { GroupSettingsPart } from '../settings/group-settings.js'
import { fromScheduleFields, type ScheduleSettingsPart, toScheduleFields } from '../settings/schedule-settings.js'
import { type Call, callField } from './call.js'
import { addedLater, bytes, type Field, integer, list, oneOf, refuseField, text, u32 } from './field.js'
import { groupSettingsField } from './group-settings-field.js'
import type { PacketTable } from './packet-table.js'
import type { PacketType } from './packet-type.js'

/** Largest number of schedules in one SCHEDRESP. */
export const LISTED_SCHEDULES_MAX = 100

/** Creates or changes a schedule. */
export interface SchedulePacket {
  readonly type: typeof PacketType.SCHEDULE
  readonly requestId: number
  readonly name: string
  readonly settings: ScheduleSettingsPart
  /** A batch of one record without a producer. */
  readonly message: Uint8Array
  /** Makes the request safe to send again. */
  readonly call?: Call | null | undefined
  /** For the schedule of a queue: the producer's settings, of which its jobs get their defaults. Nil: they stay. */
  readonly queueSettings?: GroupSettingsPart | null | undefined
}

/** Lists schedules, or reads or changes one. */
export interface SchedreqPacket {
  readonly type: typeof PacketType.SCHEDREQ
  readonly requestId: number
  readonly action: 'list' | 'pause' | 'resume' | 'run' | 'remove' | 'get'
  /** Name of the schedule. For `list`: only schedules whose names sort after it are returned. */
  readonly name: string
  /** Makes the request safe to send again. */
  readonly call?: Call | null | undefined
  /** For `list`: only schedules whose names begin with it are returned. */
  readonly prefix?: string | null | undefined
}

/** A schedule in a list. */
export interface ListedSchedule {
  readonly name: string
  readonly topic: string
  readonly settings: ScheduleSettingsPart
  readonly isPaused: boolean
  /** When the next run is due, ms since 1970. */
  readonly nextMs: number
  /** When the last run that published a message was due, ms since 1970; null: there was none. */
  readonly publishedMs: number | null
  /** Offset of the last message; null: there was none. */
  readonly offset: Offset | null
  /** Why a setting has no effect now, for people. Missing if all have. */
  readonly warning?: string
  /** The runs that count towards `maxRuns`. Missing if the schedule never had that setting. */
  readonly runCount?: number
  /** A batch with the job that it adds. Only for `list` and `get`, and a queue that the user may read. */
  readonly message?: Uint8Array
}

/**
 * The answer to SCHEDULE and SCHEDREQ, sent when the change has committed. It contains the current schedule or, after
 * `remove`, the removed one. For `list` it contains the schedules that the client may see, sorted by name;
 * fewer than 100 only at the end.
 */
export interface SchedrespPacket {
  readonly type: typeof PacketType.SCHEDRESP
  readonly requestId: number
  readonly schedules: ListedSchedule[]
}

const name = text(SCHEDULE_NAME_BYTES_MAX)

const settings: Field<ScheduleSettingsPart> = {
  description:
    '[cron, time zone, interval in ms, missed, skip while open, version, [start in ms, end in ms, most runs, spread in ms] if any], each nil if it is not given',
  encode: toScheduleFields,
  // The settings are checked later, as a whole.
  decode: (value, where) =>
    Array.isArray(value) ? fromScheduleFields(value) : refuseField(where, settings.description, value),
}

const listed: Field<ListedSchedule> = {
  description:
    '[name, topic, settings, paused, next run in ms, last run in ms or nil, offset or nil, warning if any, number of runs if any, batch of its job if any]',
  encode: ({ name: its, topic, settings: how, isPaused, nextMs, publishedMs, offset, warning, runCount, message }) => [
    ...[its, topic, toScheduleFields(how), isPaused, nextMs, publishedMs, offset],
    ...(message !== undefined
      ? [warning ?? null, runCount ?? null, message]
      : runCount !== undefined
        ? [warning ?? null, runCount]
        : warning === undefined
          ? []
          : [warning]),
  ],
  decode: (value, where) => {
    const [its, topic, how, isPaused, nextMs, publishedMs, offset, warning, runCount, message] = Array.isArray(value)
      ? (value as unknown[])
      : []
    const timeOrNull = (time: unknown) => (time == null ? null : counter.decode(time, where))
    return {
      name: name.decode(its, where),
      topic: text(TOPIC_BYTES_MAX).decode(topic, where),
      settings: settings.decode(how, where),
      isPaused: isPaused === true,
      nextMs: counter.decode(nextMs, where),
      publishedMs: timeOrNull(publishedMs),
      offset: timeOrNull(offset) as Offset | null,
      ...(typeof warning === 'string' && { warning }),
      ...(runCount != null && { runCount: counter.decode(runCount, where) }),
      ...(message != null && { message: bytes.decode(message, where) }),
    }
  },
}

const counter = integer(0, Number.MAX_SAFE_INTEGER)

/** Fields of SCHEDULE, in their order on the wire. */
export const SCHEDULE: PacketTable<SchedulePacket> = {
  name: 'SCHEDULE',
  fields: {
    requestId: u32,
    name,
    settings,
    message: bytes,
    call: addedLater(callField),
    queueSettings: addedLater(groupSettingsField),
  },
}

/** Fields of SCHEDREQ, in their order on the wire. */
export const SCHEDREQ: PacketTable<SchedreqPacket> = {
  name: 'SCHEDREQ',
  fields: {
    requestId: u32,
    action: oneOf('list', 'pause', 'resume', 'run', 'remove', 'get'),
    name,
    call: addedLater(callField),
    prefix: addedLater(name),
  },
}

/** Fields of SCHEDRESP, in their order on the wire. */
export const SCHEDRESP: PacketTable<SchedrespPacket> = {
  name: 'SCHEDRESP',
  fields: { requestId: u32, schedules: list(listed, LISTED_SCHEDULES_MAX) },
}
