import type { TakenItem } from '@gomq/api/internal'
import type { Headers } from '@gomq/protocol'
import { COPY_HEADERS, queueOf } from '@gomq/protocol/internal'
import { arnOf } from '../queues/addresses.js'
import { brokenRuleOf, type MessageAttribute } from './message-attributes.js'
import { messageIdOf } from './message-id.js'

/** Holds a {@link Note} as JSON. A plain message needs none. */
const NOTE_HEADER = 'gomq-sqs'

/** Headers that mean something to GoMQ or to JavaScript. */
const RESERVED = /^(gomq-|dead-|nest-|(content-type|reply-to|correlation-id|__proto__)$)/

/** Begins the header of an attribute with a reserved name. No attribute has a colon in its name. */
const ESCAPE = 'sqs:'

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
    headers[RESERVED.test(name) ? ESCAPE + name : name] = value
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

/** The headers of a job that are valid attributes. */
export function attributesIn({ headers = {} }: TakenItem, note: Note): MessageAttribute[] {
  const attributes: MessageAttribute[] = []
  for (const header in headers) {
    if (RESERVED.test(header)) continue
    const isEscaped = header.startsWith(ESCAPE) && RESERVED.test(header.slice(ESCAPE.length))
    const name = isEscaped ? header.slice(ESCAPE.length) : header
    const attribute = { name, type: note[`type:${name}`] ?? 'String', value: headers[header]! }
    if (brokenRuleOf(attribute) === undefined) attributes.push(attribute)
  }
  return attributes
}
