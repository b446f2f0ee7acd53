import {
  CONTENT_TYPE_HEADER,
  jobTraitsOf,
  MSGPACK_CONTENT_TYPE,
  nounsOf,
  type ScheduleSettings,
  type ScheduleSettingsPart,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import type { ScheduleContent } from '../state/delays/schedule-pin.js'
import { isSameBytes } from './pinned-parts.js'
import { recordOf } from './scheduled-message.js'

const SETTINGS = ['timeZone', 'missed', 'skipWhileOpen', 'startAt', 'endAt', 'maxRuns', 'spreadMs'] as const

/** A payload of null, in MessagePack. */
const NIL = 0xc0

/**
 * What a schedule loses because its replacement leaves it out, as text for people. The parts of the message have no
 * values here, because a user who may replace it may lack the permission to read it.
 * @param given  the settings of `next` as the user has given them
 */
export function droppedFields(known: ScheduleContent, next: ScheduleContent, given: ScheduleSettingsPart): string[] {
  const isDropped = (name: keyof ScheduleSettings) =>
    given[name] == null && known.settings[name] != null && known.settings[name] !== next.settings[name]
  // An interval needs no zone, and a cron expression may bring its own.
  const settings = SETTINGS.filter(
    (name) => isDropped(name) && (name !== 'timeZone' || next.settings.timeZone === 'UTC'),
  )
  const kept = partsOf(next.message)
  return [
    ...settings.map((name) => `${name} ${valueText(known, name)}`),
    ...partsOf(known.message).filter((name) => !kept.includes(name)),
  ]
}

/** All that a replacement changes, as text for people. As in {@link droppedFields}, the message has no values. */
export function changedFields(known: ScheduleContent, next: ScheduleContent): string[] {
  const settings = (['cron', 'everyMs', ...SETTINGS] as const)
    .filter((name) => known.settings[name] !== next.settings[name])
    .map((name) => `${name} from ${valueText(known, name)} to ${valueText(next, name)}`)
  return isSameBytes(known.message, next.message)
    ? settings
    : [...settings, `its ${nounsOf(topicOf(next.message)).message}`]
}

function valueText({ settings }: ScheduleContent, name: keyof ScheduleSettings): string {
  const value = settings[name]
  if (value == null) return 'none'
  return name === 'startAt' || name === 'endAt' ? new Date(value).toISOString() : String(value)
}

function partsOf(message: Uint8Array): string[] {
  const { key, value, headers } = recordOf(message)
  const { [CONTENT_TYPE_HEADER]: type, ...own } = headers ?? {}
  const parts = {
    payload: value.byteLength > 0 && !(type === MSGPACK_CONTENT_TYPE && value[0] === NIL),
    key: key !== null,
    headers: Object.keys(own).length > 0,
    ttlMs: ttlMsOf(message),
    ...jobTraitsOf(topicOf(message)),
  }
  return Object.entries(parts).flatMap(([name, isGiven]) => (isGiven ? name : []))
}
