import {
  Attribute,
  BATCH_RECORDS_MAX,
  BatchBuilder,
  type Crc32,
  type Epoch,
  GomqError,
  type Offset,
  type ProducerId,
} from '@gomq/protocol'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import { GroupMessage } from '../groups/group-message.js'
import { WatchedCall } from '../groups/watched-call.js'
import type { PublishOptions } from '../options.js'
import type { Message } from '../subscribing/message.js'
import { TypedMessage } from '../typed/typed-message.js'

/** What `transaction.commit()` resolves with. */
export interface TransactionAck {
  /**
   * Offset of the first message of each stored batch. Consecutive messages to one topic share a batch. An offset is -1
   * if the connection was lost before the broker could report it.
   */
  readonly baseOffsets: readonly Offset[]
  /** Epoch of the broker that answered. */
  readonly epoch: Epoch
}

/** What a transaction needs from its client. */
export interface TransactionOwner {
  readonly crc32: Crc32
  encode(topic: string, value: unknown, options: PublishOptions): PublishRequest
  transactedOf(message: Message | TypedMessage<unknown>): TransactedMessage
  commit(batches: readonly Uint8Array[], done: readonly TransactedMessage[]): Promise<TransactionAck>
}

/**
 * Messages and acknowledgements that the broker stores all together, or not at all. So a program that takes messages
 * and publishes its results stores each result exactly once, even after a crash. Created by `client.transaction()`.
 *
 *     await mq.transaction().publish('invoices', invoice).publish('stock', change).ack(order).commit()
 */
export class Transaction {
  readonly #owner: TransactionOwner
  readonly #batches: Uint8Array[] = []
  /** The batch that still takes messages. */
  #builder: BatchBuilder | undefined
  #baseTimestampMs = 0
  readonly #done: TransactedMessage[] = []
  readonly #ofGroups: GroupMessage[] = []
  #isCommitted = false

  /** @internal */
  constructor(owner: TransactionOwner) {
    this.#owner = owner
  }

  /**
   * Adds a message. The value is encoded now, so later changes to it have no effect. Takes the options of
   * `client.publish`, but the QoS must be 1 or 2, and `signal` and `timeoutMs` are ignored. Returns the transaction.
   *
   * @throws GomqError INVALID_ARGUMENT  the QoS is 0, `dedupeId` is set, or the transaction was already committed
   * @throws GomqError  the message is invalid, see `client.publish`
   */
  publish(topic: string, value: unknown, options: PublishOptions = {}): this {
    this.#checkOpen()
    if (options?.dedupeId != null)
      throw new GomqError('INVALID_ARGUMENT', 'a message of a transaction cannot have a dedupeId; publish it by itself')
    const request = this.#owner.encode(topic, value, options)
    if ((request.attributes & Attribute.QOS_MASK) === 0)
      throw new GomqError('INVALID_ARGUMENT', 'a message of a transaction must be stored; publish it with QoS 1 or 2')
    this.#add(request)
    return this
  }

  /**
   * Adds the acknowledgement of a message from a group or from a durable subscription. The message is done only if the
   * transaction is stored. Returns the transaction.
   *
   * @throws GomqError INVALID_ARGUMENT  the broker keeps no acknowledgement for this message
   */
  ack(message: Message | TypedMessage<unknown>): this {
    this.#checkOpen()
    this.#done.push(this.#owner.transactedOf(message))
    const source = message instanceof TypedMessage ? message.source : message
    if (source instanceof GroupMessage) this.#ofGroups.push(source)
    return this
  }

  /**
   * Sends everything and resolves when it is stored. If `commit` fails, the acknowledged messages stay with this
   * consumer, or are delivered again. If a handler does not await it, its worker does, and a failure fails the attempt.
   *
   * @throws GomqError MESSAGE_REASSIGNED  another consumer has one of the messages now; nothing was stored
   * @throws GomqError CONNECTION_LOST     the client did not reconnect in time; nothing was stored
   * @throws GomqError OUTCOME_UNKNOWN     the connection was lost, and the broker cannot tell whether the transaction
   *   is stored. If it is not, the acknowledged messages are delivered again
   * @throws GomqError INVALID_ARGUMENT  the transaction is empty, or was committed before
   * @throws GomqError  another reason why the broker refused it; nothing was stored
   */
  commit(): Promise<TransactionAck> {
    if (this.#ofGroups.length === 0 || this.#isCommitted) return this.#commit()
    const commit = WatchedCall.of(this.#commit())
    for (const message of this.#ofGroups) message.handleCommit(commit)
    return commit
  }

  async #commit(): Promise<TransactionAck> {
    this.#checkOpen()
    this.#finishBatch()
    if (this.#batches.length + this.#done.length === 0)
      throw new GomqError('INVALID_ARGUMENT', 'the transaction is empty; publish or acknowledge something first')
    this.#isCommitted = true
    return this.#owner.commit(this.#batches, this.#done)
  }

  #checkOpen(): void {
    if (this.#isCommitted) throw new GomqError('INVALID_ARGUMENT', 'the transaction was committed; begin another one')
  }

  /** Messages in a row with the same topic and options share a batch. */
  #add(request: PublishRequest): void {
    const { topic, attributes, ttlMs, delay, timestampMs } = request
    if (this.#builder === undefined || !takes(this.#builder, request)) {
      this.#finishBatch()
      this.#builder = new BatchBuilder(topic, attributes, ttlMs, delay)
      this.#baseTimestampMs = timestampMs
    }
    request.timestampDeltaMs = timestampMs - this.#baseTimestampMs
    this.#builder.append(request)
  }

  /** Closes the open batch. It names no producer, because the transaction as a whole is stored once or not at all. */
  #finishBatch(): void {
    if (this.#builder === undefined) return
    const producer = { producerId: 0 as ProducerId, producerEpoch: 0, firstSequence: 0 }
    const baseTimestampMs = this.#baseTimestampMs
    this.#batches.push(this.#builder.finish({ baseTimestampMs, ...producer }, this.#owner.crc32))
    this.#builder = undefined
  }
}

/**
 * Whether the message fits into the batch. A retained message needs a batch of its own, because the broker finds it by
 * the offset of its batch.
 */
function takes(builder: BatchBuilder, { topic, attributes, ttlMs, delay = 0 }: PublishRequest): boolean {
  return (
    builder.topic === topic &&
    builder.attributes === attributes &&
    builder.ttlMs === ttlMs &&
    builder.delay === delay &&
    (attributes & Attribute.RETAIN) === 0 &&
    builder.recordCount < BATCH_RECORDS_MAX
  )
}
