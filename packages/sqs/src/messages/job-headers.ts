import type { TakenItem } from '@gomq/api'
import type { Headers } from '@gomq/protocol'
import { COPY_HEADERS, queueOf, SQS_HEADER_PREFIX } from '@gomq/protocol'
import { arnOf } from '../queues/addresses.js'
import { typeOf } from './job-type.js'
import { brokenRuleOf, type MessageAttribute } from './message-attributes.js'
import { messageIdOf } from './message-id.js'

/** Holds a {@link Metadata} as JSON. A plain message needs none. */
const METADATA_HEADER = 'gomq-sqs'

/** Headers that mean something to GoMQ or to JavaScript. */
const RESERVED = /^(gomq-|dead-|nest-|(content-type|reply-to|correlation-id|__proto__)$)/

/** What SQS knows of a message and a job does not. */
export type Metadata = {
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

/** The headers of a new job. Adds the types other than `String` to the metadata. */
export function headersOf(attributes: readonly MessageAttribute[], metadata: Metadata): Record<string, string> {
  const headers: Record<string, string> = {}
  for (const { name, type, value } of attributes) {
    headers[RESERVED.test(name) ? SQS_HEADER_PREFIX + name : name] = value
    if (type !== 'String') metadata[`type:${name}`] = type
  }
  if (Object.keys(metadata).length > 0) headers[METADATA_HEADER] = JSON.stringify(metadata)
  return headers
}

/**
 * The metadata of a job, with what the engine reports a dead job's copy. Release 0.7.0 wrote that into the metadata.
 */
export function metadataOf({ headers = {} }: { readonly headers?: Headers | undefined }): Metadata {
  const metadata = storedMetadata(headers)
  const source = queueOf(String(headers[COPY_HEADERS.topic]))
  if (source === undefined) return metadata
  return {
    MessageId: messageIdOf(String(headers[COPY_HEADERS.firstId])),
    ...metadata,
    DeadLetterQueueSourceArn: arnOf(source),
    earlierReceives: String((Number(metadata.earlierReceives) || 0) + Number(headers[COPY_HEADERS.attempts])),
  }
}

/** The headers of a job that leaves a dead-letter queue, and begins as a new message. */
export function headersAfterMove(headers: Headers): Headers {
  const { MessageId, SentTimestamp, DeadLetterQueueSourceArn, earlierReceives, ...metadata } = storedMetadata(headers)
  const dropped: string[] = [METADATA_HEADER, ...Object.values(COPY_HEADERS)]
  const kept = Object.entries(headers).filter(([name]) => !dropped.includes(name))
  return { ...Object.fromEntries(kept), ...headersOf([], metadata) }
}

/** Any producer can write the header, so damaged metadata is ignored. */
function storedMetadata(headers: Headers): Metadata {
  const text = headers[METADATA_HEADER]
  if (typeof text !== 'string') return {}
  try {
    const metadata: Metadata = JSON.parse(text)
    return Object.values(metadata).every((value) => typeof value === 'string') ? metadata : {}
  } catch {
    return {}
  }
}

/** The headers, kind and content type of a job, as far as they are valid attributes. */
export function attributesIn(item: TakenItem, metadata: Metadata): MessageAttribute[] {
  const values = new Map<string, string>()
  for (const [header, value] of Object.entries(item.headers ?? {})) {
    if (RESERVED.test(header)) continue
    const isEscaped = header.startsWith(SQS_HEADER_PREFIX) && RESERVED.test(header.slice(SQS_HEADER_PREFIX.length))
    values.set(isEscaped ? header.slice(SQS_HEADER_PREFIX.length) : header, value)
  }
  for (const [name, value] of Object.entries(typeOf(item))) if (value) values.set(name, value)
  return [...values]
    .map(([name, value]) => ({ name, type: metadata[`type:${name}`] ?? 'String', value }))
    .filter((attribute) => brokenRuleOf(attribute) === undefined)
}
