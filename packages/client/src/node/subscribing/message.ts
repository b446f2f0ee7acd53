import {
  Attribute,
  BatchBuilder,
  CORRELATION_ID_HEADER,
  type Crc32,
  type DecodedRecord,
  type DeliveredRecords,
  GomqError,
  type Headers,
  NO_PRODUCER,
  type Offset,
  REPLY_TO_HEADER,
  stampLeader,
} from '@gomq/protocol'
import type { PublishAck } from '../../session/publishing/publish-batch.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { AckGroup } from '../../session/subscribing/ack-group.js'
import { decodeAsText, decodeJson, isJson } from '../../session/value-codec.js'
import * as internal from '../member-keys.js'
import { checkOptions, optionRules, type RulesOf } from '../options/option-rules.js'
import { PUBLISH_RULES, type PublishOptions } from '../options/options.js'
import { decodeValue } from '../typed/arriving-value.js'
import { recogniseCopies } from './recognise-copies.js'

/** Options of `message.reply`. */
export interface ReplyOptions extends Pick<PublishOptions, 'signal' | 'timeoutMs'> {
  /** As for `publish`. */
  readonly headers?: Readonly<Record<string, string | Uint8Array>> | undefined
}

const REPLY_RULES: RulesOf<ReplyOptions> = optionRules<ReplyOptions>(
  {
    headers: PUBLISH_RULES.headers,
    signal: PUBLISH_RULES.signal,
    timeoutMs: PUBLISH_RULES.timeoutMs,
  },
  'reply',
  Object.keys(PUBLISH_RULES).filter((name) => name !== 'qos'),
)

/** What a message needs from its subscription. */
export interface MessageOwner {
  /** The highest QoS that the subscription's messages can have. */
  readonly qos: 0 | 1 | 2
  /** The subscription's option `parseJson`. */
  readonly parsesJson: boolean | 'always'
  /** Whether the message at this offset was retained before the subscription began. */
  isRetained(offset: Offset): boolean
  /** Publishes an answer to `request`. */
  publish(topic: string, value: unknown, options: PublishOptions, request: Message): Promise<PublishAck>
  /** Acknowledges one message of a delivery; undefined if the subscription has ended. */
  ack(offset: Offset, records: DeliveredRecords): AckGroup | undefined
  /** Wraps the message for a transaction; undefined if the broker keeps no acknowledgements for it. */
  transacted(offset: Offset, records: DeliveredRecords): TransactedMessage | undefined
  /** Settles when the broker has answered this group of acknowledgements. */
  settled(group: AckGroup | undefined): Promise<void>
}

/**
 * A message that a subscription received. Its content is decoded when the program first reads it, so an unread message
 * costs little.
 *
 * @typeParam T  type of `value`. The client does not check it; a typed topic (`client.topic`) does
 */
export class Message<T = unknown> {
  static {
    recogniseCopies(Message, 'Message')
  }

  /**
   * Position of the message in the broker's log. Offsets increase within a subscription. -1 for a message that is not
   * stored (QoS 0).
   */
  readonly offset: Offset
  readonly #records: DeliveredRecords
  readonly #index: number
  readonly #owner: MessageOwner
  #record: DecodedRecord | undefined
  #group: AckGroup | undefined

  /** @ignore */
  constructor(records: DeliveredRecords, index: number, owner: MessageOwner) {
    this.#records = records.pieceAt(index)
    this.offset = this.#records.offsetAt(index)
    this.#index = index
    this.#owner = owner
  }

  /** The arguments of the constructor. @internal */
  get [internal.origin](): ConstructorParameters<typeof Message> {
    return [this.#records, this.#index, this.#owner]
  }

  /** The topic that the message was published to. */
  get topic(): string {
    return this.#records.topicAt(this.#index)
  }

  /**
   * The key that the publisher gave, or null.
   *
   * @throws GomqError BAD_RECORD  the message cannot be decoded. It can still be acknowledged
   */
  get key(): string | Uint8Array | null {
    return this.#decoded().key
  }

  /**
   * The published value: text, bytes, or a value decoded from msgpack, or from JSON with the option `parseJson`.
   * Each access decodes the value again, so keep it in a variable.
   *
   * @throws GomqError BAD_RECORD  the bytes cannot be decoded. `message.bytes` has them, and the message can still be
   *   acknowledged
   */
  get value(): T {
    return this[internal.valueIn](this.#decoded())
  }

  /** @internal */
  get [internal.parsesJson](): boolean | 'always' {
    return this.#owner.parsesJson
  }

  /**
   * The value as text. A number, an object or an array gives the JSON that MQTT clients get.
   *
   * @throws GomqError BAD_RECORD  the bytes are not valid UTF-8, or the message cannot be decoded
   */
  get text(): string {
    const { value, isText, headers } = this.#decoded()
    return decodeAsText(value, isText, headers)
  }

  /**
   * The value's bytes. They are a view of a buffer of at most 4 KiB, or four times the size of the message.
   *
   * @throws GomqError BAD_RECORD  the message cannot be decoded
   */
  get bytes(): Uint8Array {
    return this.#decoded().value
  }

  /**
   * The headers, as an object without a prototype; null if there are none.
   *
   * @throws GomqError BAD_RECORD  the message cannot be decoded
   */
  get headers(): Headers | null {
    return this.#decoded().headers
  }

  /**
   * When the message was created, by the publisher's clock, in milliseconds since 1970.
   *
   * @throws GomqError BAD_RECORD  the message cannot be decoded
   */
  get timestamp(): number {
    return this.#records.baseTimestampAt(this.#index) + this.#decoded().timestampDeltaMs
  }

  /** See {@link DecodedRecord.origin}. @internal */
  get [internal.recordOrigin](): number | string | undefined {
    return this.#decoded().origin
  }

  /** The lower of the publisher's QoS and the subscription's QoS. */
  get qos(): 0 | 1 | 2 {
    return Math.min(this.#records.attributesAt(this.#index) & Attribute.QOS_MASK, this.#owner.qos) as 0 | 1 | 2
  }

  /**
   * Whether this is a retained message: the last value that its topic had before the subscription began. False for
   * messages that a durable subscription gets again.
   */
  get isRetained(): boolean {
    return this.#owner.isRetained(this.offset)
  }

  /**
   * Answers a request that was made with `client.request`. The client publishes the answer with QoS 0 to the topic that
   * the request names. If several programs answer, the first answer counts.
   *
   * @throws GomqError INVALID_ARGUMENT  the message is not a request
   * @throws GomqError  publishing the answer failed, see `client.publish`
   */
  async reply(value: unknown, options: ReplyOptions = {}): Promise<PublishAck> {
    const given = checkOptions(options, REPLY_RULES)
    const { headers } = this
    const topic = headers?.[REPLY_TO_HEADER]
    if (typeof topic !== 'string')
      throw new GomqError(
        'INVALID_ARGUMENT',
        `the message has no header '${REPLY_TO_HEADER}': its publisher expects no answer`,
      )
    const correlationId = headers?.[CORRELATION_ID_HEADER]
    const correlation = correlationId === undefined ? {} : { [CORRELATION_ID_HEADER]: correlationId }
    return this.#owner.publish(topic, value, { ...given, headers: { ...given.headers, ...correlation }, qos: 0 }, this)
  }

  /**
   * Tells the broker that the program is done with the message. Resolves when the broker has stored that; then a
   * durable subscription never delivers the message again. Resolves at once if the broker keeps no acknowledgements for
   * this subscription, which is the case without a `name` or with QoS 0.
   *
   * You need not await it: the client sends acknowledgements together, and an unhandled rejection is ignored. Calling
   * it twice is safe; after a failure, another call retries.
   *
   * @throws GomqError CLOSED  the subscription or the client was closed before the broker had stored the
   *   acknowledgement; the message may be delivered again
   */
  ack(): Promise<void> {
    this[internal.acknowledge]()
    return this.#owner.settled(this.#group)
  }

  /** As {@link ack}, without a promise. @internal */
  [internal.acknowledge](): void {
    if (this.#group === undefined || this.#group.outcome)
      this.#group = this.#owner.ack(this.offset, this.#records) ?? this.#group
  }

  /** @param _result  only a message of a group can have one @internal */
  [internal.transacted](_result?: unknown): TransactedMessage | undefined {
    return this.#owner.transacted(this.offset, this.#records)
  }

  /**
   * Copies this message into a new batch with its own buffer.
   *
   * @throws GomqError BAD_RECORD  the message cannot be decoded
   * @internal
   */
  [internal.toBatch](crc32: Crc32): Uint8Array {
    const { epoch, appendTimeMs } = this.#records
    const builder = new BatchBuilder(this.topic, this.qos)
    builder.append(this.#decoded())
    const producer = { baseTimestampMs: this.#records.baseTimestampAt(this.#index), ...NO_PRODUCER }
    const batch = builder.finish(producer, crc32)
    stampLeader(batch, this.offset, epoch, appendTimeMs)
    return batch
  }

  /** @internal */
  get [internal.record](): DecodedRecord {
    return this.#decoded()
  }

  /** Called when the broker has stored another content for the message. @internal */
  [internal.handleUpdated](record: DecodedRecord): void {
    this.#record = record
  }

  /** The {@link value} of a message with this content. @internal */
  [internal.valueIn]({ value, isText, headers }: DecodedRecord): T {
    const { parsesJson } = this.#owner
    if (parsesJson === 'always' && value.length === 0) return null as T
    if (parsesJson === 'always' && isText) return decodeJson(value, "the value is read with parseJson: 'always'") as T
    return (parsesJson && isJson(headers) ? decodeJson(value) : decodeValue(value, isText, headers)) as T
  }

  #decoded(): DecodedRecord {
    this.#record ??= this.#records.record(this.#index)
    return this.#record
  }
}
