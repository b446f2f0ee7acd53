import {
  CONTENT_TYPE_HEADER,
  jobTraitsOf,
  MSGPACK_CONTENT_TYPE,
  type ScheduleSettings,
  type ScheduleSettingsPart,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import type { Schedule } from '../state/delays/schedules.js'
import { recordOf } from './scheduled-message.js'

type Content = Pick<Schedule, 'settings' | 'message'>

const SETTINGS = ['timeZone', 'missed', 'skipWhileOpen', 'startAt', 'endAt', 'maxRuns'] as const

/** A payload of null, in MessagePack. */
const NIL = 0xc0

/**
 * What a schedule loses because its replacement leaves it out, as text for people. The parts of the message have no
 * values here, because a user who may replace it may lack the permission to read it.
 * @param given  the settings of `next` as the user has given them
 */
export function droppedFields(known: Content, next: Content, given: ScheduleSettingsPart): string[] {
  const isDropped = (name: keyof ScheduleSettings) =>
    given[name] == null && known.settings[name] != null && known.settings[name] !== next.settings[name]
  // An interval needs no zone, and a cron expression may bring its own.
  const settings = SETTINGS.filter(
    (name) => isDropped(name) && (name !== 'timeZone' || next.settings.timeZone === 'UTC'),
  )
  const kept = partsOf(next.message)
  return [
    ...settings.map((name) => {
      const value = known.settings[name]!
      return `${name} ${name === 'startAt' || name === 'endAt' ? new Date(value).toISOString() : value}`
    }),
    ...partsOf(known.message).filter((name) => !kept.includes(name)),
  ]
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
