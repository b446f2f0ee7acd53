import type { TakenItem } from '@gomq/api/internal'
import type { Headers } from '@gomq/protocol'
import { COPY_HEADERS, queueOf, SQS_HEADER_PREFIX } from '@gomq/protocol/internal'
import { arnOf } from '../queues/addresses.js'
import { typeOf } from './job-type.js'
import { brokenRuleOf, type MessageAttribute } from './message-attributes.js'
import { messageIdOf } from './message-id.js'

/** Holds a {@link Note} as JSON. A plain message needs none. */
const NOTE_HEADER = 'gomq-sqs'

/** Headers that mean something to GoMQ or to JavaScript. */
const RESERVED = /^(gomq-|dead-|nest-|(content-type|reply-to|correlation-id|__proto__)$)/

/** What SQS knows of a message and a job does not. */
export type Note = {
  [Name in
    | 'MessageId'
    | 'MessageGroupId'
    | 'MessageDeduplicationId'
    | 'SequenceNumber'
    | 'SentTimestamp'
    | 'AWSTraceHeader'
    | 'DeadLetterQueueSourceArn'
    | 'earlierReceives'
    | `type:${string}`]?: string | undefined
}

/** The headers of a new job. Adds the types other than `String` to the note. */
export function headersOf(attributes: readonly MessageAttribute[], note: Note): Record<string, string> {
  const headers: Record<string, string> = {}
  for (const { name, type, value } of attributes) {
    headers[RESERVED.test(name) ? SQS_HEADER_PREFIX + name : name] = value
    if (type !== 'String') note[`type:${name}`] = type
  }
  if (Object.keys(note).length > 0) headers[NOTE_HEADER] = JSON.stringify(note)
  return headers
}

/** The note of a job, with what the engine tells of a dead job's copy. Release 0.7.0 wrote that into the note. */
export function noteOf({ headers = {} }: { readonly headers?: Headers | undefined }): Note {
  const note = storedNote(headers)
  const source = queueOf(String(headers[COPY_HEADERS.topic]))
  if (source === undefined) return note
  return {
    MessageId: messageIdOf(String(headers[COPY_HEADERS.firstId])),
    ...note,
    DeadLetterQueueSourceArn: arnOf(source),
    earlierReceives: String((Number(note.earlierReceives) || 0) + Number(headers[COPY_HEADERS.attempts])),
  }
}

/** The headers of a job that leaves a dead-letter queue, and begins as a new message. */
export function headersAfterMove(headers: Headers): Headers {
  const { MessageId, SentTimestamp, DeadLetterQueueSourceArn, earlierReceives, ...note } = storedNote(headers)
  const dropped: string[] = [NOTE_HEADER, ...Object.values(COPY_HEADERS)]
  const kept = Object.entries(headers).filter(([name]) => !dropped.includes(name))
  return { ...Object.fromEntries(kept), ...headersOf([], note) }
}

/** Any producer can write the header, so a damaged note is ignored. */
function storedNote(headers: Headers): Note {
  const text = headers[NOTE_HEADER]
  if (typeof text !== 'string') return {}
  try {
    const note: Note = JSON.parse(text)
    return Object.values(note).every((value) => typeof value === 'string') ? note : {}
  } catch {
    return {}
  }
}

/** The headers, kind and content type of a job, as far as they are valid attributes. */
export function attributesIn(item: TakenItem, note: Note): MessageAttribute[] {
  const values = new Map<string, string>()
  for (const [header, value] of Object.entries(item.headers ?? {})) {
    if (RESERVED.test(header)) continue
    const isEscaped = header.startsWith(SQS_HEADER_PREFIX) && RESERVED.test(header.slice(SQS_HEADER_PREFIX.length))
    values.set(isEscaped ? header.slice(SQS_HEADER_PREFIX.length) : header, value)
  }
  for (const [name, value] of Object.entries(typeOf(item))) if (value) values.set(name, value)
  return [...values]
    .map(([name, value]) => ({ name, type: note[`type:${name}`] ?? 'String', value }))
    .filter((attribute) => brokenRuleOf(attribute) === undefined)
}
