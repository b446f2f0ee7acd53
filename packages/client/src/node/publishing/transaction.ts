import {
  Attribute,
  BATCH_RECORDS_MAX,
  BatchBuilder,
  type BatchIds,
  type Crc32,
  type Epoch,
  GomqError,
  type Offset,
  type Random,
  type TransactedPacket,
} from '@gomq/protocol'
import { NO_PRODUCER } from '@gomq/protocol/internal'
import { fitsIds, newBatchIds, outcomesOf } from '../../session/publishing/batch-ids.js'
import type { PublishRequest } from '../../session/publishing/publish-request.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import type { TransactionIds } from '../../session/publishing/transactions.js'
import { GroupMessage } from '../groups/group-message.js'
import { WatchedCall } from '../groups/watched-call.js'
import type { PublishOptions } from '../options.js'
import type { Message } from '../subscribing/message.js'
import { silent } from '../subscribing/silent.js'
import type { SchemaInput, StandardSchema } from '../typed/standard-schema.js'
import { TypedMessage } from '../typed/typed-message.js'
import type { TypedTopic } from '../typed/typed-topic.js'

/** What `transaction.commit()` resolves with. */
export interface TransactionAck {
  /**
   * Offset of the first message of each stored batch. Consecutive messages to one topic share a batch. For a duplicate
   * it is the offset of the earlier message. An offset is -1 if a broker before 0.4.0 could not report it, because the
   * connection was lost.
   */
  readonly baseOffsets: readonly Offset[]
  /** Epoch of the broker that answered. */
  readonly epoch: Epoch
  /** Set only if messages have a `dedupeId`: the ids of those that were duplicates. All the rest is stored. */
  readonly duplicateIds?: readonly string[]
}

/** What a transaction needs from its client. */
export interface TransactionOwner {
  readonly crc32: Crc32
  readonly random: Random
  encode(topic: string, value: unknown, options: PublishOptions): PublishRequest
  transactedOf(message: Message | TypedMessage<unknown>): TransactedMessage
  /** @param checking  if it is given, the commit waits for it, and fails with it */
  commit(
    batches: readonly Uint8Array[],
    done: readonly TransactedMessage[],
    ids: TransactionIds,
    checking: Promise<unknown> | undefined,
  ): Promise<TransactedPacket>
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
  /** The ids of each batch, the open one included. */
  readonly #ids: (BatchIds | null)[] = []
  /** The batch that still takes messages. */
  #builder: BatchBuilder | undefined
  #baseTimestampMs = 0
  readonly #done: TransactedMessage[] = []
  readonly #ofGroups: GroupMessage[] = []
  /** The answers that async schemas still owe. */
  readonly #checks: Promise<void>[] = []
  #isCommitted = false

  /** @internal */
  constructor(owner: TransactionOwner) {
    this.#owner = owner
  }

  /**
   * Adds a message. The value is encoded now, so later changes to it have no effect. Takes the options of
   * `client.publish`, but the QoS must be 1 or 2, and `signal` and `timeoutMs` are ignored. If the message is a
   * duplicate by its `dedupeId`, the transaction is stored without it. Returns the transaction.
   *
   * @throws GomqError INVALID_ARGUMENT  the QoS is 0, or the transaction was already committed
   * @throws GomqError  the message is invalid, see `client.publish`
   */
  publish(topic: string, value: unknown, options?: PublishOptions): this
  /**
   * Adds a message to a typed topic, if its value matches the schema. With an async schema, `commit` waits for the
   * answer, and fails for a value that does not match.
   *
   * @throws InvalidValueError  the value does not match the schema; the transaction stays as it was
   */
  publish<S extends StandardSchema>(topic: TypedTopic<S>, value: SchemaInput<S>, options?: PublishOptions): this
  publish(topic: string | TypedTopic<StandardSchema>, value: unknown, options: PublishOptions = {}): this {
    this.#checkOpen()
    const typed = typeof topic === 'object' && typeof topic?.checkValue === 'function' ? topic : undefined
    const checking = typed?.checkValue(value)
    if (checking !== undefined) silent(checking)
    const request = this.#owner.encode(typed?.name ?? (topic as string), value, options)
    if ((request.attributes & Attribute.QOS_MASK) === 0)
      throw new GomqError('INVALID_ARGUMENT', 'a message of a transaction must be stored; publish it with QoS 1 or 2')
    this.#add(request)
    if (checking !== undefined) this.#checks.push(checking)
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
    const ids = this.#ids.some((each) => each !== null) ? this.#ids : undefined
    const checking = this.#checks.length === 0 ? undefined : Promise.all(this.#checks)
    return ackOf(await this.#owner.commit(this.#batches, this.#done, ids, checking), ids)
  }

  #checkOpen(): void {
    if (this.#isCommitted) throw new GomqError('INVALID_ARGUMENT', 'the transaction was committed; begin another one')
  }

  /** Messages in a row with the same topic and options share a batch. */
  #add(request: PublishRequest): void {
    const { topic, attributes, ttlMs, delay, dedupe, timestampMs } = request
    if (
      this.#builder === undefined ||
      !takes(this.#builder, request) ||
      !fitsIds(this.#ids.at(-1) ?? undefined, dedupe)
    ) {
      this.#finishBatch()
      this.#builder = new BatchBuilder(topic, attributes, ttlMs, delay)
      this.#baseTimestampMs = timestampMs
      this.#ids.push(dedupe === undefined ? null : newBatchIds(dedupe, this.#owner.random))
    }
    request.timestampDeltaMs = timestampMs - this.#baseTimestampMs
    this.#builder.append(request)
    if (dedupe !== undefined) this.#ids.at(-1)!.ids.push(dedupe.dedupeId)
  }

  /** Closes the open batch. It names no producer, because the transaction as a whole is stored once or not at all. */
  #finishBatch(): void {
    if (this.#builder === undefined) return
    const baseTimestampMs = this.#baseTimestampMs
    this.#batches.push(this.#builder.finish({ baseTimestampMs, ...NO_PRODUCER }, this.#owner.crc32))
    this.#builder = undefined
  }
}

function ackOf({ baseOffsets, epoch, duplicates }: TransactedPacket, ids: TransactionIds): TransactionAck {
  if (ids === undefined) return { baseOffsets, epoch }
  const duplicateIds: string[] = []
  const firstOffsets = baseOffsets.map((baseOffset, i) => {
    const next = outcomesOf(baseOffset, duplicates?.[i] ?? [])
    const outcomes = ids[i]?.ids.map((id) => ({ id, ...next() })) ?? []
    for (const { id, isDuplicate } of outcomes) if (isDuplicate) duplicateIds.push(id)
    return outcomes[0]?.offset ?? baseOffset
  })
  return { baseOffsets: firstOffsets, epoch, duplicateIds }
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
