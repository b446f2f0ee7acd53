import { createHash, randomUUID } from 'node:crypto'
import type { JobOptions, Message, PublishOptions } from '@gomq/client'
import {
  type jobRequest,
  type PublishEncoder,
  recordOriginKey,
  type WithoutTemporal,
  withoutTemporal,
} from '@gomq/client/internal'
import {
  DEDUPE_ID_LENGTH_MAX,
  GomqError,
  type GroupSettingsPart,
  type Headers,
  isOfQueue,
  laneOf,
  OUTBOX_HEADER,
  outboxIdOf,
  packValue,
  unpackValue,
} from '@gomq/protocol'

/**
 * The stored `kind` of a queue's job, and of a job with `uniqueWhile` or `isCancelled`. A relay of release 0.4.0 would
 * ignore what it does not know of them. It sets a row of an unknown kind aside, and reports that.
 */
const NEWER_SEND = 'send2'

/** The same for a job with `onChildFailure`, which a relay before 0.7.0 would ignore outside a queue. */
const STOPPING_SEND = 'send3'

/** A message or a job to store. Rows outlive a deployment, so later versions must read this form. */
export interface Sending {
  readonly kind: 'send'
  readonly id: string
  readonly topic: string
  /** Encoded. The headers say how. */
  readonly value: string | Uint8Array
  readonly options: WithoutTemporal<PublishOptions & JobOptions>
  readonly job: { readonly group: string; readonly id: string } | null
  /** The settings with which the job makes its queue. Missing if the program names none. */
  readonly settings?: GroupSettingsPart
  /** The indexes in `after` of jobs that the program knew to be duplicates. */
  readonly borrowed?: readonly number[]
  /** Set if the broker gets the job only to end it. See {@link asCancelled}. */
  readonly isCancelled?: boolean
}

/** What a program sends. For a job, the options are checked already. */
export interface Outgoing {
  readonly topic: string
  readonly value: unknown
  readonly options: PublishOptions
  readonly job?: ReturnType<typeof jobRequest>['job']
}

/** Cancels a job by its id, or the newest job with a name. */
export type JobCancellation = (
  | { readonly kind: 'cancelJob'; readonly id: string }
  | { readonly kind: 'cancelNamed'; readonly unique: string }
) & {
  readonly group: string
}

/** A job of the outbox that was sent. */
export interface SentJob {
  /** The id at the broker: its own, or that of the earlier job that it repeats. Empty if it repeats no job. */
  readonly id: string
  readonly topic: string
  /** See {@link nameOfEntry}. */
  readonly name: string | null
  /** Its own id, if the earlier job is not from this outbox. */
  readonly standIn: string | null
}

/** What a row asks of the broker. */
export type Entry =
  Sending | JobCancellation | { readonly kind: 'cancelDelayed'; readonly topic: string; readonly dedupeId: string }

/** A row of the outbox. */
export interface Row {
  readonly seq: string
  readonly target: string
  /**
   * Identifies the database transaction that has written the row. A row of release 0.4.0 has no mark for it. Then this
   * is `x` and the row's `xmin`, which is different for each savepoint.
   */
  readonly transaction: string
  /** The id of the last job in the outbox that has this job in its `after`. */
  readonly lastParent?: string | undefined
  /** The times of the call, of its commit, and of reading the row: ms since 1970 by the clock of the database. */
  readonly createdMs: number
  readonly committedMs: number
  readonly readMs: number
  /** The time of the commit by `performance.now()`, too late rather than too early. Undefined: it was not noted. */
  readonly committedAt: number | undefined
  /** See {@link nameOfEntry}. */
  readonly name: string | undefined
  /** Whether a broker has stored it and lost it. */
  readonly wasStored: boolean
  /** An error if the row cannot be decoded. */
  readonly entry: Entry | GomqError
  /** Whether a later row cancels it. */
  readonly isCancelled?: boolean
  /** For a cancellation: the job that it means, if this outbox has sent it. */
  readonly cancelledJob?: SentJob | undefined
  /** Set if the relay leaves the row out, as a duplicate or as expired: the id of the earlier job, or empty text. */
  readonly repeats?: string | undefined
  /** Whether a later row replaces it before it is due. */
  readonly isReplaced?: boolean | undefined
  /** Until when later rows with its `dedupeId` are duplicates. Undefined if only the broker can tell. */
  readonly holdsUntilMs?: number | undefined
  /** Whether an earlier row of the round has its `dedupeId`, and was due before this row was committed. */
  readonly followsDue?: boolean | undefined
}

const KEPT = ['qos', 'retain', 'ttlMs', 'dedupeId', 'dedupeMs', 'replace', 'maxWaitMs', 'delayMs', 'deliverAt'] as const

/**
 * Checks and encodes a message as the client does.
 *
 * @param added  the headers of hooks
 */
export function sendingOf(encoder: PublishEncoder, { topic, value, options, job }: Outgoing, added: Headers): Sending {
  const given = withoutTemporal(options)
  if (given.qos === 0)
    throw new GomqError('INVALID_ARGUMENT', 'a message of the outbox must be stored; publish it with QoS 1 or 2')
  const { dedupeId } = given
  if (dedupeId != null && (typeof dedupeId !== 'string' || dedupeId === '' || dedupeId.length > DEDUPE_ID_LENGTH_MAX))
    throw new GomqError('INVALID_ARGUMENT', `a dedupeId is text of 1 to ${DEDUPE_ID_LENGTH_MAX} characters`)
  const id = randomUUID()
  const request = encoder.encode(
    topic,
    value,
    given,
    Date.now(),
    job !== undefined,
    { ...added, [OUTBOX_HEADER]: id },
    job,
  )
  const timestamp = request.timestampMs
  const all = {
    ...Object.fromEntries(KEPT.map((name) => [name, given[name]])),
    // A `keepMs` of 0 leaves the time to the job's queue.
    ...(job && { unique: job.name, keepMs: job.keepMs || null, after: job.after, onChildFailure: job.onChildFailure }),
    ...(job?.isUniqueWhileWaiting && { uniqueWhile: 'waiting' }),
    ...(job?.isReplacing && { replace: true }),
    key: request.key,
    headers: { ...request.headers, [OUTBOX_HEADER]: `${id}@${timestamp}` },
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
    ...(job?.borrowed && { borrowed: job.borrowed }),
    ...(job?.settings && { settings: job.settings }),
  }
}

/** The same hexadecimal text for a cancellation and for the entries that it cancels. */
export function handlesOf(entry: Entry): string[] {
  if (entry.kind === 'cancelJob') return [entry.id]
  if (entry.kind === 'cancelNamed') return [hashOf(`\0${entry.group}`, entry.unique)]
  if (entry.kind === 'cancelDelayed') return [hashOf(entry.topic, entry.dedupeId)]
  const { job, options } = entry
  return [
    ...(job === null ? [] : [job.id]),
    ...(options.unique === undefined ? [] : [hashOf(`\0${job?.group}`, options.unique)]),
    ...(isDelayed(entry) ? [idHandleOf(entry)] : []),
  ]
}

/** The handle of a message by its topic and `dedupeId`. */
export function idHandleOf({ id, topic, options }: Sending): string {
  return hashOf(laneOf(topic), options.dedupeId ?? id)
}

/** The column `name`, by which later rows can repeat, replace or cancel the entry. */
export function nameOfEntry(entry: Entry): string | undefined {
  if (entry.kind !== 'send') return undefined
  if (entry.options.unique !== undefined) return `unique:${handlesOf(entry)[1]}`
  const isNamed = entry.options.dedupeId !== undefined || (isDelayed(entry) && entry.job === null)
  return isNamed ? `id:${idHandleOf(entry)}` : undefined
}

/**
 * What the broker gets of a job that must not run: enough for those who await it, or name it in `after`. It has nothing
 * for which the job may have been refused, and no name or id that a later job may have by then.
 */
export function asCancelled({ options, ...job }: Sending): Sending {
  const { timestamp, keepMs } = options
  return { ...job, value: '', options: { timestamp: timestamp!, ...(keepMs && { keepMs }) }, isCancelled: true }
}

/** When the message of a row is due by the clock of the database. Without a delay it is the time of the call. */
export function dueMsOf({ entry, createdMs }: Row): number {
  const { delayMs = 0, deliverAt } = (entry as Sending).options
  return Number(deliverAt ?? createdMs + delayMs)
}

/** Whether the message has `delayMs` or `deliverAt`. */
export function isDelayed({ options }: Sending): boolean {
  return options.delayMs !== undefined || options.deliverAt !== undefined
}

function hashOf(scope: string, name: string): string {
  return createHash('sha256').update(`${scope}\0${name}`).digest('hex')
}

/** An entry as Base64. */
export function packEntry(entry: Entry): string {
  const isNewer =
    entry.kind === 'send' && (isOfQueue(entry.topic) || entry.options.uniqueWhile !== undefined || entry.isCancelled)
  const isStopping = entry.kind === 'send' && entry.options.onChildFailure !== undefined
  const stored = { ...entry, kind: isStopping ? STOPPING_SEND : isNewer ? NEWER_SEND : entry.kind }
  return Buffer.from(packValue(stored, { bytesMax: 2 ** 30 })).toString('base64')
}

/** Reverses {@link packEntry}. */
export function unpackEntry(base64: string): Entry {
  const stored = unpackValue(Buffer.from(base64, 'base64')) as { readonly kind: string }
  return (stored.kind === NEWER_SEND || stored.kind === STOPPING_SEND ? { ...stored, kind: 'send' } : stored) as Entry
}

/**
 * What tells a message from all others. Without an outbox, the timestamp tells apart the equal offsets of two logs.
 *
 * A delayed or scheduled message has a second identity, which outlasts a restore. Release 0.4.0 notes only the first.
 */
export function identitiesOf(message: Pick<Message, 'headers' | 'offset' | 'timestamp'>): string[] {
  const { headers, offset, timestamp } = message
  const id = outboxIdOf(headers, timestamp)
  if (id !== undefined) return [id]
  const origin: unknown = Object(Object(message).source ?? message)[recordOriginKey]
  const lasting = typeof origin === 'number' ? `${origin}@${timestamp}` : origin && `run ${JSON.stringify(origin)}`
  return [...new Set([`${offset}@${timestamp}`, ...(lasting ? [String(lasting)] : [])])]
}
