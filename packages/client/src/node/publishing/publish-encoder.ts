import {
  Attribute,
  CONTENT_TYPE_HEADER,
  checkHeaderCount,
  checkTimeUnit,
  dedupeFor,
  delayedTopicOf,
  delayFor,
  GomqError,
  type Headers,
  isOfQueue,
  JOB_HEADER,
  MESSAGE_BYTES_MAX_DEFAULT,
  MSGPACK_CONTENT_TYPE,
  type Nouns,
  nounsOf,
  RECORD_OVERHEAD_BYTES_MAX,
  recordBytesBound,
  recordOverheadBytes,
  utf8Bytes,
  validateTopicName,
} from '@gomq/protocol'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import { encodeValue } from '../../session/value-codec.js'
import type { JobRequest } from '../jobs/job-options.js'
import { checkOptions, refuse } from '../options/option-rules.js'
import { headersOption, PUBLISH_RULES, type PublishOptions } from '../options/options.js'
import type { WithoutTemporal } from '../options/temporal.js'

/** Longer timeouts are shortened to this: 30,000 years. So sums of times stay exact. */
const TIMEOUT_MS_MAX = 1e15

/** The headers of a job to which the program has given none. */
function jobHeaders(id: string, isMsgpack: boolean): Headers {
  return isMsgpack ? { [JOB_HEADER]: id, [CONTENT_TYPE_HEADER]: MSGPACK_CONTENT_TYPE } : { [JOB_HEADER]: id }
}

/** The job whose message is encoded. That of a schedule has no id, because each run gets its own. */
export type EncodedJob = Pick<JobRequest, 'group'> & Partial<JobRequest>

/** Checks the messages that a program publishes, and encodes them as records. */
export class PublishEncoder {
  /** Largest value of a message, in bytes. After the handshake it is the broker's own limit. */
  messageBytesMax: number = MESSAGE_BYTES_MAX_DEFAULT
  readonly #timeoutMs: number
  /** The last topic that passed the check. It is not checked again, so the initial value must be valid too. */
  #lastTopic = 'a'

  /** @param timeoutMs  for messages without a timeout of their own */
  constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs
  }

  /**
   * Encodes one message.
   *
   * @param nowMs      time of the message if the program gives none
   * @param isChecked  whether the options were checked before
   * @param added      headers that the message gets unless its options have the same names
   * @param job        set if the message is a job
   * @throws GomqError INVALID_TOPIC, NOT_AUTHORIZED, INVALID_ARGUMENT, MESSAGE_TOO_LARGE, LIMIT_EXCEEDED  the broker
   *   would refuse the message
   */
  encode(
    topic: string,
    value: unknown,
    given: PublishOptions,
    nowMs: number,
    isChecked = false,
    added: Headers | null = null,
    job?: EncodedJob,
  ): PublishRequest {
    // Most messages have the same topic as the one before.
    if (topic !== this.#lastTopic && !(job !== undefined && isOfQueue(job.group) && isOfQueue(String(topic)))) {
      if (typeof topic !== 'string') refuse('topic', topic, 'the name of a topic')
      validateTopicName(topic)
      if (topic.startsWith('$'))
        throw new GomqError('NOT_AUTHORIZED', `topics that begin with '$' belong to the broker; publish to another`)
      this.#lastTopic = topic
    }
    const options = isChecked ? (given as WithoutTemporal<PublishOptions>) : checkOptions(given, PUBLISH_RULES)
    const nouns = nounsOf(job?.group)
    const id = job?.id
    const key = options.key ?? null
    const own = headersOption(added === null ? options.headers : { ...added, ...options.headers })
    const headers = id === undefined || own === null ? own : { ...own, [JOB_HEADER]: id }
    const ttlMs = options.ttlMs ?? 0
    let delay =
      options.delayMs === undefined && options.deliverAt === undefined ? undefined : delayFor(nouns, options, nowMs)
    // A job waits for other jobs among the delayed messages.
    if (job?.after) delay ??= 1
    const dedupe = dedupeFor(nouns, options)
    if (dedupe !== undefined && options.qos === 0)
      throw new GomqError('INVALID_ARGUMENT', 'a message with a dedupeId must be stored; give it QoS 1 or 2')
    const encoded = encodeValue(value, headers, this.messageBytesMax)
    if (typeof options.timestamp === 'number') checkTimeUnit('timestamp', options.timestamp)
    const request = {
      topic,
      attributes:
        (options.qos ?? 1) |
        (options.retain ? Attribute.RETAIN : 0) |
        (key === null ? 0 : Attribute.KEYED) |
        (ttlMs === 0 ? 0 : Attribute.EXPIRING),
      ttlMs,
      dedupe,
      timestampDeltaMs: 0,
      key,
      value: encoded.value,
      headers: id !== undefined && own === null ? jobHeaders(id, encoded.headers !== null) : encoded.headers,
      timestampMs: Number(options.timestamp ?? nowMs),
      timeoutMs: Math.min(options.timeoutMs ?? this.#timeoutMs, TIMEOUT_MS_MAX),
    }
    // The headers of a job alone are far below the limits.
    this.#checkSize(nouns, request.value, key, key === null && own === null ? null : request.headers)
    if (delay === undefined) return request
    return { ...request, topic: delayedTopicOf(topic), attributes: request.attributes | Attribute.DELAYED, delay }
  }

  #checkSize(
    nouns: Nouns,
    value: string | Uint8Array,
    key: PublishRequest['key'],
    headers: PublishRequest['headers'],
  ): void {
    const bytesMax = this.messageBytesMax
    let bytes = typeof value === 'string' ? value.length * 3 : value.byteLength
    if (bytes > bytesMax && typeof value === 'string') bytes = utf8Bytes(value)
    if (bytes > bytesMax)
      throw new GomqError(
        'MESSAGE_TOO_LARGE',
        `the ${nouns.message} has ${bytes} bytes; the broker takes at most ${bytesMax}`,
      )
    if (key === null && headers === null) return
    if (headers !== null) checkHeaderCount(Object.keys(headers).length, nouns.message)
    // The bound is cheap to compute, and usually below the limit.
    if (recordBytesBound({ timestampDeltaMs: 0, key, value: '', headers }) <= RECORD_OVERHEAD_BYTES_MAX) return
    const overhead = recordOverheadBytes(key, headers)
    if (overhead > RECORD_OVERHEAD_BYTES_MAX) {
      const message = `key and headers have ${overhead} bytes; at most ${RECORD_OVERHEAD_BYTES_MAX} are allowed`
      throw new GomqError('LIMIT_EXCEEDED', message)
    }
  }
}
