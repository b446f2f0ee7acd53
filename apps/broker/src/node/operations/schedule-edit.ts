import type { CheckedInputOf } from '@gomq/api'
import type { Schedule } from '@gomq/engine'
import {
  Attribute,
  attributesOf,
  BatchBuilder,
  CONTENT_TYPE_HEADER,
  decodeRecord,
  GomqError,
  groupOfQueue,
  laneOf,
  MSGPACK_CONTENT_TYPE,
  NO_PRODUCER,
  queueOf,
  recordsStartOf,
  SCHEDULE_PARTS,
  type SchedulePart,
  type ScheduleSettings,
  topicOf,
  ttlMsOf,
} from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import type { Broker } from '../../broker.js'
import { checkPublisher, parsePublish } from './messages/publish-request.js'
import type { Requester } from './requester.js'

type Edit = CheckedInputOf<'editSchedule'>
type Content = Pick<Schedule, 'settings' | 'message'>
type MessageEdit = Pick<
  CheckedInputOf<'setSchedule'>,
  'topic' | 'body' | 'encoding' | 'key' | 'headers' | 'qos' | 'ttlMs'
>

/** The parts of a schedule that an edit gives. */
export function editedParts(edit: Edit): SchedulePart[] {
  const times = [edit.cron, edit.everyMs, edit.timeZone, edit.spreadMs].find((value) => value !== undefined)
  const given = { ...edit, times, message: edit.body }
  return SCHEDULE_PARTS.filter((part) => given[part] !== undefined)
}

/** The settings of a schedule after an edit. A new `cron` replaces `everyMs`, and the other way round. */
export function editedSettings({ settings, message }: Content, edit: Edit): ScheduleSettings {
  const { name: _name, body: _body, encoding: _encoding, unpin: _unpin, ...changes } = edit
  const queue = queueOf(topicOf(message))
  return {
    ...settings,
    ...(edit.cron != null && { everyMs: null }),
    ...(edit.everyMs !== undefined && { cron: null, timeZone: null }),
    ...Object.fromEntries(Object.entries(changes).filter(([, value]) => value !== undefined)),
    ...(queue !== undefined && edit.skipWhileOpen === queue && { skipWhileOpen: groupOfQueue(queue) }),
  }
}

/**
 * The message of a schedule after an edit. It keeps what the edit leaves out, byte for byte.
 * @throws GomqError INVALID_ARGUMENT, MESSAGE_TOO_LARGE, NOT_AUTHORIZED
 */
export function editedMessage(
  { message }: Content,
  edit: MessageEdit,
  { broker, requester, messageBytesMax }: { broker: Broker; requester: Requester; messageBytesMax: number },
): Uint8Array {
  const { topic = topicOf(message), body, encoding, key, headers: given, qos, ttlMs } = edit
  if (topic === topicOf(message) && [body, key, given, qos, ttlMs].every((part) => part === undefined))
    return message.slice()
  // Otherwise a user could send a payload that they may not read to a topic of their own.
  if (laneOf(topic) !== laneOf(topicOf(message)) && !requester.mayRead(topicOf(message)))
    throw new GomqError(
      'NOT_AUTHORIZED',
      'you may not read the message of this schedule, so you cannot move it to another topic; replace the schedule',
    )
  const content = body === undefined ? { body: '' } : { body, ...(encoding && { encoding }) }
  const publish = parsePublish({ topic, ...content }, messageBytesMax)
  const old = decodeRecord(message, recordsStartOf(message), message.byteLength)
  const kept = Object.entries(old.headers ?? {}).filter(([name, text]) =>
    name === CONTENT_TYPE_HEADER && text === MSGPACK_CONTENT_TYPE ? body === undefined : given === undefined,
  )
  const all = { ...given, ...Object.fromEntries(kept), ...publish.messages[0]!.headers }
  const record = {
    key: key ?? old.key,
    ...(body === undefined ? { value: old.value, isText: old.isText } : { value: publish.messages[0]!.value }),
    headers: Object.keys(all).length === 0 ? null : all,
  }
  // The new message may have the old reply topic, so this user needs the permission to that, too.
  checkPublisher(requester, { ...publish, messages: [record] }, broker.users)
  const builder = new BatchBuilder(topic, qos ?? attributesOf(message) & Attribute.QOS_MASK, ttlMs ?? ttlMsOf(message))
  builder.append({ timestampDeltaMs: 0, ...record })
  return builder.finish({ baseTimestampMs: broker.nowMs(), ...NO_PRODUCER }, crc32)
}
