import {
  Attribute,
  type BatchBuilder,
  type BatchIds,
  type Crc32,
  type Deflate,
  type Durability,
  deflatedBatch,
  type Epoch,
  type GomqError,
  type Inflate,
  inflatedBatch,
  NO_OFFSET,
  type Offset,
  type RecordInput,
} from '@gomq/protocol'
import { BATCH_BYTES_MAX, BATCH_OPEN_SHARE, BATCH_RECORDS_MAX, ID_OVERHEAD_BYTES } from '../limits.js'
import type { OpenCall } from '../open-calls.js'
import type { Waiter } from '../waiter.js'
import { fitsIds, outcomesOf } from './batch-ids.js'
import type { BatchKeys } from './key-order.js'
import type { MessageId } from './publish-request.js'

/** What `publish` resolves with. */
export interface PublishAck {
  /**
   * Position of the message in the broker's log. -1 if the message is not stored (QoS 0), or if it was stored so long
   * ago that the broker does not know the offset any more.
   */
  readonly offset: Offset
  /** Epoch of the broker that answered: it grows with each start or change of leader. */
  readonly epoch: Epoch
  /**
   * How safe the message is.
   *
   * - `'synced'`: on the broker's disk.
   * - `'replicated'`: on the disks of all in-sync brokers.
   * - `'written'`: handed to the socket or the operating system.
   */
  readonly durability: Durability
  /**
   * Set only for a message with a `dedupeId`. True if the broker had already stored a message with this id and did not
   * store this one. `offset` is then the offset of the earlier message.
   */
  readonly isDuplicate?: boolean
}

/** One waiter that the last messages of a batch share: all from the first call of `appendToTail` on. */
export interface BatchTail {
  /** Adds a message whose outcome goes to `waiter`. */
  add(waiter: Waiter<PublishAck>): void
  /** Resolves all publishes. The messages are stored, the first one at `firstOffset`; -1 if they have no offsets. */
  resolve(firstOffset: Offset, epoch: Epoch, durability: Durability): void
  /** Rejects all publishes. The messages are not stored, or their outcome is unknown. */
  reject(error: GomqError): void
}

/** Properties that all records of a batch share. */
export interface BatchProperties {
  readonly attributes: number
  readonly ttlMs: number
  /** Set only for a delayed message. */
  readonly delay?: number
  readonly dedupe?: MessageId | undefined
}

type TimedRecord = RecordInput &
  Pick<BatchProperties, 'dedupe'> & { readonly timestampMs: number; timestampDeltaMs: number }

/** The checksum is computed later, when the batch gets its sequence number. */
const noCrc = () => 0

/** Records of one topic that are sent together, with the publishers that wait for them. */
export class PublishBatch {
  readonly topic: string
  readonly attributes: number
  readonly ttlMs: number
  readonly timeoutMs: number
  /** When its publishes fail with TIMEOUT. */
  deadlineMs: number
  /** Grows with each batch that the producer opens. @internal */
  number = 0
  /** Undefined if its messages have no keys. @internal */
  keys: BatchKeys | undefined
  /** Whether it was closed only to keep the order of a key. @internal */
  isCutByKey = false
  /** Number of its place in the window, from when it is sent. Batches of one place go in one packet. @internal */
  place = 0
  /** 0 until the batch is sent. */
  requestId = 0
  firstSequence = 0
  recordCount = 0
  /** Bytes of the records, as the buffer counts them. */
  recordsBytes = 0
  /**
   * Whether the broker has answered that the batch is not stored, so that it will be sent again in the next producer
   * epoch.
   */
  isSurvivor = false
  /** How often the batch has moved to another producer epoch. */
  restamps = 0
  /** How often it was sent with its present sequence number. After the first time, an answer may have been lost. */
  sends = 0
  /** Number of ordered requests that were queued before the batch was opened, see `Producer.sendInOrder`. */
  readonly turn: number
  /** The ids of its messages; undefined if they have none. */
  readonly ids: BatchIds | undefined
  /** Set when a batch with ids is first sent. */
  call: OpenCall | undefined
  /** Whether the batch went to a broker that was lost before it answered, and has left its place in the sequence. */
  isDoubted = false
  /** Whether the broker has refused the batch at a limit, so that each message must get its own answer. */
  isSplit = false
  /** Bytes that the ids add to the broker's log, which names the topic with each. */
  #idsBytes = 0
  readonly #openedMs: number
  /** When the batch was opened, in milliseconds since 1970. The records' timestamps are relative to it. */
  readonly #baseTimestampMs: number
  #builder: BatchBuilder | null
  #bytes: Uint8Array | null = null
  /** One waiter for each message before the tail, in order. */
  #waiters: Waiter<PublishAck>[] = []
  /** The shared waiter of all later messages. */
  #tail: BatchTail | null = null

  /** @param wallMs  the time in milliseconds since 1970, an integer; `nowMs` may count from another moment */
  constructor(
    builder: BatchBuilder,
    timeoutMs: number,
    nowMs: number,
    wallMs: number = nowMs,
    turn = 0,
    ids?: BatchIds,
  ) {
    this.#builder = builder
    this.topic = builder.topic
    this.turn = turn
    this.ids = ids
    this.attributes = builder.attributes
    this.ttlMs = builder.ttlMs
    this.timeoutMs = timeoutMs
    this.deadlineMs = nowMs + timeoutMs
    this.#openedMs = nowMs
    this.#baseTimestampMs = wallMs
  }

  /** Whether the messages are not stored (QoS 0, neither retained nor delayed): sent once, without an answer. */
  get isUnlogged(): boolean {
    return (this.attributes & (Attribute.QOS_MASK | Attribute.RETAIN | Attribute.DELAYED)) === 0
  }

  /** Whether {@link seal} was called. @internal */
  get isSealed(): boolean {
    return this.#builder === null
  }

  /** Whether no publisher waits any more. */
  get isSettled(): boolean {
    return this.#waiters.length === 0 && this.#tail === null
  }

  /** Whether a record with these properties and at most `bytes` bytes fits into the batch. */
  takes(record: BatchProperties, timeoutMs: number, bytes: number, nowMs: number): boolean {
    const builder = this.#builder
    const { attributes } = record
    return (
      builder !== null &&
      attributes === this.attributes &&
      record.ttlMs === this.ttlMs &&
      timeoutMs === this.timeoutMs &&
      (attributes & Attribute.RETAIN) === 0 &&
      ((attributes & Attribute.DELAYED) === 0 || record.delay === builder.delay) &&
      fitsIds(this.ids, record.dedupe) &&
      this.recordCount < BATCH_RECORDS_MAX &&
      builder.byteLength + this.#idsBytes + bytes <= BATCH_BYTES_MAX &&
      nowMs - this.#openedMs <= timeoutMs * BATCH_OPEN_SHARE
    )
  }

  append(record: TimedRecord, waiter: Waiter<PublishAck>): void {
    this.#append(record)
    if (this.#tail === null) this.#waiters.push(waiter)
    else this.#tail.add(waiter)
  }

  /**
   * Adds a record whose publisher waits on the batch's shared tail.
   *
   * @param newTail  makes the tail; called for the first such record
   * @returns the tail of the batch
   */
  appendToTail<Tail extends BatchTail>(record: TimedRecord, newTail: () => Tail): Tail {
    this.#append(record)
    this.#tail ??= newTail()
    return this.#tail as Tail
  }

  #append(record: TimedRecord): void {
    record.timestampDeltaMs = record.timestampMs - this.#baseTimestampMs
    this.recordsBytes += this.#builder!.append(record)
    this.recordCount++
    if (this.ids === undefined) return
    const id = record.dedupe!.dedupeId
    this.ids.ids.push(id)
    this.recordsBytes += id.length + ID_OVERHEAD_BYTES
    this.#idsBytes += id.length + this.topic.length
  }

  /**
   * Closes the batch, so that it takes no more records. Returns the builder for another batch; null if the batch was
   * closed before.
   *
   * @param deflate  compresses the batch if that saves enough; undefined: no compression
   * @param allocate  as in `BatchBuilder.finish`
   */
  seal(deflate?: Deflate, allocate?: (bytes: number) => Uint8Array): BatchBuilder | null {
    const builder = this.#builder
    if (builder === null) return null
    this.#builder = null
    const bytes = builder.finish(
      { baseTimestampMs: this.#baseTimestampMs, producerId: 0 as never, producerEpoch: 0, firstSequence: 0 },
      noCrc,
      allocate,
    )
    // The broker takes duplicates out of a batch with ids, so that batch must not be compressed.
    this.#bytes = deflate === undefined || this.ids !== undefined ? bytes : deflatedBatch(bytes, deflate, noCrc)
    return builder
  }

  /**
   * Decompresses a closed batch. Its sequence number stays. Does nothing if the batch is not closed or not compressed.
   */
  decompress(inflate: Inflate, crc32: Crc32): void {
    if (this.#bytes !== null) this.#bytes = inflatedBatch(this.#bytes, inflate, crc32)
  }

  get bytes(): Uint8Array {
    return this.#bytes!
  }

  /**
   * Resolves all publishes of the batch. Calling it again does nothing.
   *
   * @param duplicates  as in PUBACK
   */
  resolve(baseOffset: Offset, epoch: Epoch, durability: Durability, duplicates?: readonly number[] | null): void {
    const tail = this.#takeTail()
    const waiters = this.takeWaiters()
    if (this.ids !== undefined) {
      const next = outcomesOf(baseOffset, duplicates ?? [])
      for (const waiter of waiters) {
        const { offset, isDuplicate } = next()
        waiter.resolve({ offset, epoch, durability, isDuplicate })
      }
      return
    }
    const offsetOf = (i: number) => (baseOffset === NO_OFFSET ? NO_OFFSET : ((baseOffset + i) as Offset))
    for (let i = 0; i < waiters.length; i++) waiters[i]!.resolve({ offset: offsetOf(i), epoch, durability })
    tail?.resolve(offsetOf(waiters.length), epoch, durability)
  }

  /** Rejects all publishes of the batch. Calling it again does nothing. */
  reject(error: GomqError): void {
    const tail = this.#takeTail()
    for (const waiter of this.takeWaiters()) waiter.reject(error)
    tail?.reject(error)
  }

  /** Removes and returns the waiters. In a batch with ids each message has one. The caller must settle them. */
  takeWaiters(): Waiter<PublishAck>[] {
    const waiters = this.#waiters
    this.#waiters = []
    return waiters
  }

  #takeTail(): BatchTail | null {
    const tail = this.#tail
    this.#tail = null
    return tail
  }
}
