import { createHash, randomUUID } from 'node:crypto'
import type { JobOptions, Message, PublishOptions } from '@gomq/client'
import type { jobRequest, PublishEncoder } from '@gomq/client/internal'
import {
  DEDUPE_ID_LENGTH_MAX,
  GomqError,
  type GroupSettingsPart,
  type Headers,
  packValue,
  unpackValue,
} from '@gomq/protocol'
import { isOfQueue } from '@gomq/protocol/internal'

/** The header with the identity of a message, which stays the same if the broker stores the message again. */
const ID_HEADER = 'gomq-outbox'

/**
 * The stored `kind` of a queue's job, and of a job with `uniqueWhile`. A relay of release 0.4.0 would ignore what it
 * does not know of them. It sets a row of an unknown kind aside, and reports that.
 */
const NEWER_SEND = 'send2'

/** A message or a job to store. Rows outlive a deployment, so later versions must read this form. */
export interface Sending {
  readonly kind: 'send'
  readonly id: string
  readonly topic: string
  /** Encoded. The headers say how. */
  readonly value: string | Uint8Array
  readonly options: PublishOptions & JobOptions
  readonly job: { readonly group: string; readonly id: string } | null
  /** The settings with which the job makes its queue. Missing if the program names none. */
  readonly settings?: GroupSettingsPart
}

/** What a program sends. For a job, the options are checked already. */
export interface Outgoing {
  readonly topic: string
  readonly value: unknown
  readonly options: PublishOptions
  readonly job?: ReturnType<typeof jobRequest>['job']
}

/** What a row asks of the broker. */
export type Entry =
  | Sending
  | { readonly kind: 'cancelJob'; readonly group: string; readonly id: string }
  | { readonly kind: 'cancelDelayed'; readonly topic: string; readonly dedupeId: string }

/** A row of the outbox. */
export interface Row {
  readonly seq: string
  readonly target: string
  /**
   * Identifies the database transaction that has written the row. A row of release 0.4.0 has no mark for it. Then this
   * is `x` and the row's `xmin`, which is different for each savepoint.
   */
  readonly transaction: string
  readonly ageMs: number
  /** An error if the row cannot be decoded. */
  readonly entry: Entry | GomqError
  /** Whether a later row cancels it. */
  readonly isCancelled?: boolean
}

const KEPT = ['qos', 'retain', 'ttlMs', 'dedupeId', 'dedupeMs', 'replace', 'maxWaitMs', 'delayMs', 'deliverAt'] as const

/**
 * Checks and encodes a message as the client does.
 *
 * @param added  the headers of hooks
 */
export function sendingOf(
  encoder: PublishEncoder,
  { topic, value, options: given, job }: Outgoing,
  added: Headers,
): Sending {
  if (given.qos === 0)
    throw new GomqError('INVALID_ARGUMENT', 'a message of the outbox must be stored; publish it with QoS 1 or 2')
  const { dedupeId } = given
  if (dedupeId != null && (typeof dedupeId !== 'string' || dedupeId === '' || dedupeId.length > DEDUPE_ID_LENGTH_MAX))
    throw new GomqError('INVALID_ARGUMENT', `a dedupeId is text of 1 to ${DEDUPE_ID_LENGTH_MAX} characters`)
  const id = randomUUID()
  const request = encoder.encode(topic, value, given, Date.now(), job !== undefined, { ...added, [ID_HEADER]: id }, job)
  const timestamp = request.timestampMs
  const all = {
    ...Object.fromEntries(KEPT.map((name) => [name, given[name]])),
    // A `keepMs` of 0 leaves the time to the job's queue.
    ...(job && { unique: job.name, keepMs: job.keepMs || null, after: job.after }),
    ...(job?.isUniqueWhileWaiting && { uniqueWhile: 'waiting' }),
    key: request.key,
    headers: { ...request.headers, [ID_HEADER]: `${id}@${timestamp}` },
    timestamp,
  }
  const kept = Object.fromEntries(Object.entries(all).filter(([, each]) => each !== undefined && each !== null))
  const ofJob = job === undefined ? null : { group: job.group, id: job.id }
  return {
    kind: 'send',
    id,
    topic,
    value: request.value,
    options: kept,
    job: ofJob,
    ...(job?.settings && { settings: job.settings }),
  }
}

/** The same hexadecimal text for a cancellation and for the entries that it cancels. */
export function handlesOf(entry: Entry): string[] {
  const ofMessage = (topic: string, id: string) => createHash('sha256').update(`${topic}\0${id}`).digest('hex')
  if (entry.kind === 'cancelJob') return [entry.id]
  if (entry.kind === 'cancelDelayed') return [ofMessage(entry.topic, entry.dedupeId)]
  const { id, topic, job, options } = entry
  const isDelayed = options.delayMs !== undefined || options.deliverAt !== undefined
  return [...(job === null ? [] : [job.id]), ...(isDelayed ? [ofMessage(topic, options.dedupeId ?? id)] : [])]
}

/** An entry as Base64. */
export function packEntry(entry: Entry): string {
  const isNewer = entry.kind === 'send' && (isOfQueue(entry.topic) || entry.options.uniqueWhile !== undefined)
  const stored = isNewer ? { ...entry, kind: NEWER_SEND } : entry
  return Buffer.from(packValue(stored, { bytesMax: 2 ** 30 })).toString('base64')
}

/** Reverses {@link packEntry}. */
export function unpackEntry(base64: string): Entry {
  const stored = unpackValue(Buffer.from(base64, 'base64')) as { readonly kind: string }
  return (stored.kind === NEWER_SEND ? { ...stored, kind: 'send' } : stored) as Entry
}

/**
 * What tells a message from all others. A handler may pass the headers on to new messages, so the header counts only
 * with its own timestamp. Without it, the timestamp tells apart the equal offsets of two logs.
 */
export function identityOf({ headers, offset, timestamp }: Pick<Message, 'headers' | 'offset' | 'timestamp'>): string {
  const id = headers?.[ID_HEADER]
  const isOwn = typeof id === 'string' && /^[\da-f-]{36}@\d+$/.test(id) && id.endsWith(`@${timestamp}`)
  return isOwn ? id : `${offset}@${timestamp}`
}
