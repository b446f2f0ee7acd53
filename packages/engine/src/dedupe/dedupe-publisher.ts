import {
  Attribute,
  attributesOf,
  checkShape,
  type Durability,
  type Epoch,
  firstSequenceOf,
  GomqError,
  NO_CALL_ID,
  NO_OFFSET,
  type Offset,
  PacketType,
  type PubackPacket,
  type PubidackPacket,
  type PubidPacket,
  type PubidsPacket,
  producerEpochOf,
  producerIdOf,
  publishedTopicOf,
  recordCountOf,
  stampProducer,
} from '@gomq/protocol'
import { type Reply, recordsOf } from '../calls/reply.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { type PublishHandler, publisherKeyOf, publisherOf } from '../publishing/publish-handler.js'
import type { PublisherRecorder } from '../publishing/publisher-recorder.js'
import { type ControlRecord, encodeControlBatch } from '../state/control-record.js'
import type { IdentifiedBatch, IdFilter } from './id-filter.js'

/** A message with an id. */
export interface IdentifiedMessage extends Omit<PubidPacket, 'type' | 'requestId'> {
  /** Who publishes it, if it does not come over a connection. */
  readonly user?: string | null | undefined
}

/** The answer for a message with an id: offset of the first message with this id. */
export interface IdentifiedAck {
  readonly offset: Offset
  readonly epoch: Epoch
  readonly durability: Durability
  /** Whether the offset is that of another message, because this one was not stored. */
  readonly isDuplicate: boolean
}

/**
 * Publishes messages with an id, without the duplicates that {@link IdFilter} finds. Messages and ids are stored as one
 * atomic unit, so that a crash cannot separate them.
 */
export class DedupePublisher {
  readonly #context: EngineContext
  readonly #publishHandler: PublishHandler
  readonly #publisherRecorder: PublisherRecorder
  readonly #filter: IdFilter

  constructor(
    context: EngineContext,
    publishHandler: PublishHandler,
    publisherRecorder: PublisherRecorder,
    filter: IdFilter,
  ) {
    this.#context = context
    this.#publishHandler = publishHandler
    this.#publisherRecorder = publisherRecorder
    this.#filter = filter
  }

  /** Handles PUBIDS. @throws GomqError  the batch is refused, and nothing of it is stored */
  handleBatch(connection: Connection, packet: PubidsPacket, nowMs: number): void {
    const { requestId, batch, ids } = packet
    checkShape(batch)
    if ((attributesOf(batch) & Attribute.QOS_MASK) === 0 || producerIdOf(batch) === 0)
      throw new GomqError('INVALID_ARGUMENT', 'a batch with ids must be stored; give it QoS 1 or 2, and a producer')
    this.#publishHandler.publish(connection, { type: PacketType.PUBLISH, requestId, batch }, nowMs, [], {
      check: (topic) => this.#filter.check([{ batch, topic, ids }], connection.identity.user, nowMs),
      append: (topic) => this.#append(connection, packet, topic, nowMs),
      answerAgain: (baseOffset) => this.#answerAgain(connection, packet, baseOffset),
    })
  }

  /** Handles PUBID, which has a single message with its id. @throws GomqError  as {@link publish} */
  handle(connection: Connection, packet: PubidPacket, nowMs: number): void {
    const { queue, delivery } = this.#context
    const { requestId, isReplacing, callId, heldMs } = packet
    // The id names the call of its last message, and so recognises most resent ones. But another client may have
    // replaced the message meanwhile.
    const call = isReplacing ? { caller: connection.instance ?? callId, number: callId, floor: 0, heldMs } : null
    const answerOf = (ack: IdentifiedAck): PubidackPacket => ({ type: PacketType.PUBIDACK, requestId, ...ack })
    this.#context.calls.once(connection, { requestId, call }, answerOf, (reply) => {
      const ack = this.publish(packet, connection, nowMs, [], reply)
      if (ack.offset < delivery.highWatermark) reply(ack)
      else queue.waitFor(ack.offset + 1, () => reply(ack))
    })
  }

  /**
   * Stores a message that has no producer, unless it is a duplicate. The answer is valid when everything appended so
   * far has committed.
   * @param connection  the publisher; undefined: the caller has already checked the permission to publish
   * @param more        stored together with the message, or alone if the message is a duplicate
   * @param reply       only its records are used
   * @throws GomqError  nothing was stored
   */
  publish(
    message: IdentifiedMessage,
    connection: Connection | undefined,
    nowMs: number,
    more: readonly ControlRecord[] = [],
    reply?: Reply<IdentifiedAck>,
  ): IdentifiedAck {
    const { options, queue } = this.#context
    const { epoch, durability } = options
    const { batch, dedupeId, dedupeMs, isReplacing, callId, heldMs } = message
    const user = publisherOf(connection, message)
    const topic = this.#publishHandler.check(connection, batch, { user, delayedCount: 0 })
    const given: IdentifiedBatch = { batch, topic, ids: { ids: [dedupeId], dedupeMs, isReplacing, callId } }
    this.#filter.check([given], user, nowMs)
    const known = this.#filter.get(publishedTopicOf(batch, topic), dedupeId)
    if (callId !== NO_CALL_ID && known?.callId === callId)
      return { offset: known.offset as Offset, epoch, durability, isDuplicate: false }
    const { batches, records, baseOffsets, handleCommitted } = this.#filter.filter([given], user, heldMs, nowMs)
    if (batches.length === 0) {
      if (more.length > 0) queue.appendControl(more, nowMs)
      return { offset: known!.offset as Offset, epoch, durability, isDuplicate: true }
    }
    if (connection !== undefined) this.#publisherRecorder.sign(batch, connection, nowMs)
    const ack = { offset: baseOffsets[0]!, epoch, durability, isDuplicate: false }
    queue.appendAtomic(batches, [...more, ...records, ...recordsOf(reply, ack)], nowMs, handleCommitted)
    this.#context.liveTopics.handlePublished(batches[0]!.batch, topic, publisherKeyOf(connection, user), nowMs)
    return ack
  }

  /**
   * Appends a batch of a producer without its duplicates. What is stored ends with the last sequence number of the
   * batch, so that every version derives the same next number from the log. If there were duplicates, the answer no
   * longer follows from the producer's window, and is stored too.
   *
   *     sent 10 11 12 13     stored [12 13][ids, answer]     if all are duplicates [13: answer]
   *
   * @returns the appended batch that names the producer
   */
  #append(
    connection: Connection,
    { requestId, call, ids, batch }: PubidsPacket,
    topic: string,
    nowMs: number,
  ): Uint8Array {
    const { options, queue, send } = this.#context
    const { epoch, durability, crc32 } = options
    const { batches, records, baseOffsets, duplicates, handleCommitted } = this.#filter.filter(
      [{ batch, topic, ids }],
      connection.identity.user,
      call.heldMs,
      nowMs,
    )
    const hasDuplicates = duplicates[0]!.length > 0
    const answer: PubackPacket = {
      type: PacketType.PUBACK,
      requestId,
      baseOffset: baseOffsets[0]!,
      epoch,
      durability,
      ...(hasDuplicates && { duplicates: duplicates[0] }),
    }
    const acknowledge = () => {
      handleCommitted()
      if (requestId !== 0) send(connection.id, answer)
    }
    if (hasDuplicates) records.push(this.#context.calls.record(connection, call, answer))
    const stored = batches[0]?.batch ?? encodeControlBatch(records, nowMs, crc32)
    if (hasDuplicates) {
      const firstSequence = (firstSequenceOf(batch) + recordCountOf(batch) - recordCountOf(stored)) >>> 0
      stampProducer(
        stored,
        { producerId: producerIdOf(batch), producerEpoch: producerEpochOf(batch), firstSequence },
        crc32,
      )
    }
    if (batches.length === 0) queue.appendEncoded(stored, records, nowMs, acknowledge)
    else {
      queue.appendAtomic(batches, records, nowMs, acknowledge)
      this.#context.liveTopics.handlePublished(stored, topic, connection.clientId, nowMs)
    }
    return stored
  }

  /** Answers a batch that is sent again. Without a stored answer it had no duplicates, unless that is forgotten. */
  #answerAgain(connection: Connection, { requestId, call }: PubidsPacket, baseOffset: Offset): void {
    const answer = this.#context.calls.answerTo(connection, call)
    if (answer !== undefined) return this.#context.send(connection.id, { ...answer, requestId })
    this.#publishHandler.acknowledge(
      connection.id,
      requestId,
      this.#context.calls.mayBeForgotten(connection, call) ? NO_OFFSET : baseOffset,
    )
  }
}
