import {
  checkTimeUnit,
  DEDUPE_ID_LENGTH_MAX,
  DEDUPE_MS_MAX,
  type Headers,
  JOB_HEADER,
  offset,
  type StartPosition,
  SUBSCRIPTION_NAME_BYTES_MAX,
  shown,
} from '@gomq/protocol'
import {
  abortSignal,
  checkOptions,
  duration,
  flag,
  group,
  integer,
  isRecord,
  type OptionRule,
  oneOf,
  optionRules,
  type RulesOf,
  refuse,
  text,
  textOrBytes,
  time,
  unchecked,
} from './option-rules.js'
import type { Duration, Time } from './temporal.js'

/** Options of `publish`, and of `publishAll` for all its messages. */
export interface PublishOptions {
  /**
   * The delivery guarantee.
   *
   * - `1` (default): stored once, and acknowledged when it is on disk.
   * - `2`: the same, and subscribers with QoS 2 get it exactly once.
   * - `0`: sent once to the connected subscribers, and not stored unless it is retained or delayed.
   */
  readonly qos?: 0 | 1 | 2 | undefined
  /**
   * What the message is about, such as a customer's id. Groups can keep the order of messages with the same key, and
   * compaction keeps the last message of each key.
   */
  readonly key?: string | Uint8Array | null | undefined
  /**
   * Whether the broker keeps the message as the last value of its topic, for later subscribers. An empty retained
   * message clears that value. False by default.
   */
  readonly retain?: boolean | undefined
  /** At most 64 headers, with text or bytes as values. Subscribers find them in `message.headers`. */
  readonly headers?: Readonly<Record<string, string | Uint8Array>> | null | undefined
  /** Milliseconds after which the broker no longer delivers the message, from 1. By default it never expires. */
  readonly ttlMs?: Duration | undefined
  /**
   * An id for deduplication, 1 to 256 bytes in UTF-8. Of the messages with the same id and topic, the broker stores
   * only the first within `dedupeMs`, and no other while the first is delayed. The later calls resolve with the offset
   * of the first, and with `isDuplicate: true`.
   */
  readonly dedupeId?: string | undefined
  /**
   * Milliseconds for which the broker remembers `dedupeId`, from the first message on: at most 366 days; 3,600,000 (an
   * hour) by default.
   */
  readonly dedupeMs?: Duration | undefined
  /**
   * Whether the message replaces a delayed message with the same {@link dedupeId} that is not due yet. This debounces:
   * only the last message of a burst is delivered. Needs `dedupeId`, and `delayMs` or `deliverAt`. False by default.
   * The job of a queue can have `unique` in their place: then the waiting job with that name gets the new payload.
   */
  readonly replace?: boolean | undefined
  /**
   * With {@link replace}: the longest time, in milliseconds, from the first message of a burst to the delivery of the
   * last. Less than 366 days; by default there is no limit.
   */
  readonly maxWaitMs?: Duration | undefined
  /**
   * Milliseconds until the message is delivered, by the broker's clock; at most ten years. The broker stores the
   * message at once. To cancel it, use {@link GomqClient.delayed} with the offset that `publish` resolves with.
   */
  readonly delayMs?: Duration | undefined
  /**
   * When the message is delivered: a `Date`, milliseconds since 1970, or text with a time zone such as
   * `2027-03-01T09:00:00+01:00`. A time in the past means now.
   */
  readonly deliverAt?: Time | string | undefined
  /** When the message was created, in milliseconds since 1970 or as a `Date`. By default the time of the call. */
  readonly timestamp?: Time | undefined
  /** Aborts the call with ABORTED. The message may still be sent and stored. */
  readonly signal?: AbortSignal | undefined
  /**
   * Milliseconds to wait for the broker's answer, instead of `publishTimeoutMs`. `Infinity` means no limit. It does
   * not limit how long a handler runs.
   */
  readonly timeoutMs?: Duration | undefined
}

/** A message for `publishAll`, with its own topic and options. */
export interface OutgoingMessage extends Omit<PublishOptions, 'signal'> {
  /** A topic name, without wildcards. */
  readonly topic: string
  /** As for `publish`: text, bytes, or any value that msgpack can hold. */
  readonly value: unknown
}

/**
 * Where a new subscription begins: with new messages, the earliest stored one, an offset, or a time (milliseconds since
 * 1970 or a `Date`).
 */
export type SubscribeFrom = 'new' | 'earliest' | { readonly offset: number } | { readonly time: Time }

/** Options of `subscribe`. */
export interface SubscribeOptions {
  /**
   * `1` (default) and `2`: messages are acknowledged; with `2` the client hands each message to the program once. `0`:
   * they are not acknowledged. Each message is delivered with the lower of this QoS and its publisher's QoS.
   */
  readonly qos?: 0 | 1 | 2
  /**
   * Makes the subscription durable: under this name the broker remembers what this `clientId` has acknowledged, and
   * after a restart delivers the rest. Needs a `clientId` to survive the process.
   */
  readonly name?: string
  /** Where a new subscription begins; `'new'` by default. Ignored if a durable subscription with this `name` exists. */
  readonly from?: SubscribeFrom
  /**
   * Whether the retained messages of the topics are delivered first. By default true if `from` is `'new'`. Ignored if a
   * durable subscription with this `name` exists.
   */
  readonly retained?: boolean
  /**
   * `'manual'` (default): the program calls `message.ack()`. `'auto'`: the client acknowledges a message when the loop
   * asks for the next one.
   */
  readonly ack?: 'manual' | 'auto'
  /**
   * How much the broker may send ahead of the loop; 8,192 messages and 4,194,304 bytes (4 MiB) by default. A compressed
   * batch is delivered whole, even if it exceeds this.
   */
  readonly prefetch?: { readonly messages?: number; readonly bytes?: number }
  /**
   * Whether the loop ends when it has reached the end of the stored messages. False by default: it waits for new ones.
   */
  readonly untilEnd?: boolean
  /**
   * If true, `message.value` parses a message whose header `content-type` is `application/json`, as MQTT 5 clients
   * publish it. By default the value of such a message is its text. `'always'` parses all text, because MQTT 3.1.1 has
   * no content type: `value` then throws for text that is not JSON, and is null for an empty payload.
   */
  readonly parseJson?: boolean | 'always'
  /**
   * Ends the subscription and its loops. If it fires before the broker has answered, `subscribe` rejects with ABORTED.
   */
  readonly signal?: AbortSignal
}

/** Largest `prefetch`, in messages and in bytes. */
const CREDIT_MAX = 0x7fff_ffff

const headers: OptionRule = {
  expected: 'an object of text and bytes',
  accepts: isRecord,
}

const publishRules: RulesOf<PublishOptions> = {
  qos: oneOf(0, 1, 2),
  key: textOrBytes,
  retain: flag,
  headers,
  ttlMs: integer(1, Number.MAX_SAFE_INTEGER),
  dedupeId: text(DEDUPE_ID_LENGTH_MAX),
  dedupeMs: integer(1, DEDUPE_MS_MAX),
  replace: flag,
  maxWaitMs: integer(1, DEDUPE_MS_MAX),
  // The encoder checks both, and says what to write instead.
  delayMs: unchecked,
  deliverAt: unchecked,
  timestamp: time,
  signal: abortSignal,
  timeoutMs: duration,
}

/** Rules for {@link PublishOptions}. */
export const PUBLISH_RULES: RulesOf<PublishOptions> = optionRules(publishRules, 'publish')

/** Rules for {@link OutgoingMessage}. A signal in a single message is ignored. */
export const MESSAGE_RULES: RulesOf<OutgoingMessage & PublishOptions> = optionRules<OutgoingMessage & PublishOptions>(
  {
    topic: unchecked,
    value: unchecked,
    ...publishRules,
  },
  'a message of publishAll',
)

/** Rules for {@link SubscribeOptions}. */
export const SUBSCRIBE_RULES: RulesOf<SubscribeOptions> = optionRules<SubscribeOptions>(
  {
    qos: oneOf(0, 1, 2),
    name: text(SUBSCRIPTION_NAME_BYTES_MAX),
    from: {
      expected: "'new', 'earliest', { offset } or { time }",
      accepts: (value) =>
        value === 'new' ||
        value === 'earliest' ||
        (typeof value === 'object' &&
          value !== null &&
          ('offset' in value ? value.offset != null : 'time' in value && value.time !== undefined)),
    },
    retained: flag,
    ack: oneOf('manual', 'auto'),
    prefetch: group<NonNullable<SubscribeOptions['prefetch']>>({
      messages: integer(1, CREDIT_MAX),
      bytes: integer(1, CREDIT_MAX),
    }),
    untilEnd: flag,
    parseJson: {
      expected: "true, false or 'always'",
      accepts: (value) => value === 'always' || flag.accepts(value),
    },
    signal: abortSignal,
  },
  'subscribe without a group',
)

const offsetRules = optionRules<{ offset: number }>({ offset: integer(0, Number.MAX_SAFE_INTEGER) })
const timeRules = optionRules<{ time: number }>({ time })

/**
 * Converts the option `from` to a start position in the log.
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function startPosition(from: SubscribeFrom): StartPosition {
  if (from === 'new' || from === 'earliest') return { kind: from }
  if (!SUBSCRIBE_RULES.from.accepts(from)) refuse('from', from, SUBSCRIBE_RULES.from.expected)
  checkOptions(from, 'offset' in from ? offsetRules : timeRules, 'from.')
  return 'offset' in from
    ? { kind: 'offset', offset: offset(from.offset) }
    : {
        kind: 'time',
        timeMs: checkTimeUnit('from.time', Number(from.time)),
      }
}

/**
 * The headers as a record stores them: a copy without undefined values, and null for none.
 *
 * @throws GomqError INVALID_ARGUMENT  a value is neither text nor bytes
 */
export function headersOption(given: PublishOptions['headers']): Headers | null {
  if (given === undefined || given === null) return null
  const copy: Record<string, string | Uint8Array> = Object.create(null) as Record<string, string | Uint8Array>
  for (const name of Object.keys(given)) {
    const value = given[name] as unknown
    // A program may pass on the headers of a job. The new message is not that job.
    if (value === undefined || name === JOB_HEADER) continue
    if (!textOrBytes.accepts(value) || !name.isWellFormed())
      refuse(`headers[${shown(name)}]`, value, textOrBytes.expected)
    copy[name] = value as string | Uint8Array
  }
  return copy
}
