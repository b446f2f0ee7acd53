import {
  ACK_RANGES_MAX,
  type AckPacket,
  type CreditPacket,
  type DeliveredRecords,
  type GomqError,
  NO_OFFSET,
  type Offset,
  OffsetRanges,
  OUTSTANDING_RANGES_MAX,
  PacketType,
  type StartPosition,
  type SubackPacket,
  type SubscribePacket,
} from '@gomq/protocol'
import { UNACKED_RANGES_MAX } from '../limits.js'
import type { TransactedMessage } from '../publishing/transacted-message.js'
import { AckGroup } from './ack-group.js'
import { DeliveryQueue } from './delivery-queue.js'

/** Options of a subscription. */
export interface SubscriptionRequest {
  readonly filters: readonly string[]
  readonly qos: 0 | 1 | 2
  /** Name of a durable subscription; null if the subscription ends with the client. */
  readonly name: string | null
  readonly from: StartPosition
  /** Whether the retained messages from before the start are delivered first. */
  readonly retained: boolean
  readonly prefetchMessages: number
  readonly prefetchBytes: number
  /** Whether the subscription ends after the messages that are stored when it starts. */
  readonly untilEnd: boolean
  /**
   * Whether its acknowledgements may be collected for {@link ACKS_GATHER_MS}, because the program does not wait for
   * them.
   */
  readonly gathersAcks: boolean
}

/** Events of a subscription. */
export interface SubscriptionListener {
  /** A message has arrived, or the subscription has ended. */
  handleReadable(): void
  /** All messages stored before `offset` were delivered. */
  handleTail(offset: Offset): void
  /**
   * The lag has changed. `lagRecords` is an upper bound on the stored records that the program has not received yet.
   */
  handleLag(lagRecords: number): void
  /**
   * Retention removed records from `from` up to, not including, `to` before they were delivered. The subscription
   * continues at `to`.
   */
  handleMissed(from: Offset, to: Offset): void
  /** See `SubackPacket.dropped`. */
  handleDropped?(count: number, isExact: boolean): void
  /**
   * The log was restored from an old copy, or replaced. The messages that this subscription had received from `from` up
   * to, not including, `to` are gone. The subscription continues at `from`.
   */
  handleRewound?(from: Offset, to: Offset): void
  /**
   * The unacknowledged messages form too many separate ranges, so the broker delivers nothing until the program
   * acknowledges some. Called once, and again only after the number of ranges has fallen below half of the limit.
   */
  handleStalled?(unackedRanges: number): void
}

/**
 * One subscription over all its connections: what was delivered, what is acknowledged, and how much the broker may
 * still send.
 *
 * Credit: the prefetch is the sum of the broker's remaining credit, the queued messages, and the consumed messages
 * whose credit is not granted again yet. If the queue is full when the client reconnects, it still grants credit for
 * one message. The broker needs that credit to redeliver, and it answers an acknowledgement only after it has
 * redelivered the message.
 *
 * Offsets ascend within a connection, and a new connection begins with the first message that is not acknowledged. So a
 * message is a duplicate unless its offset is above all offsets delivered before. The client drops it, and acknowledges
 * it again if the program had acknowledged it. There is one exception: messages of a transaction whose outcome is
 * unknown are given to the program again, because their delivery shows that the transaction was not stored.
 */
export class SubscriptionState {
  /** Id of the subscription, the same on every connection. */
  readonly id: number
  readonly request: SubscriptionRequest
  readonly #listener: SubscriptionListener
  readonly #onDirty: (subscription: SubscriptionState) => void
  readonly #queue = new DeliveryQueue()
  /**
   * Messages that were delivered in this process and that the program has not acknowledged. Only used if
   * {@link keepsAcks}.
   */
  readonly #unacked = new OffsetRanges()
  /** Messages whose acknowledgement depends on a transaction: one without an answer, or with an unknown outcome. */
  readonly #transacting = new OffsetRanges()
  /** The messages in `#transacting` that the program gets again if the broker redelivers them. */
  readonly #doubted = new OffsetRanges()
  /** The end offset of the messages that have arrived on this connection, duplicates included. */
  #cameTo = 0
  /** The end offset of the messages delivered in this process. */
  #deliveredTo = 0
  /**
   * Nothing before this offset is missing. A broker that does not know the subscription starts it here. Undefined
   * before the first SUBACK.
   */
  #resumeOffset: Offset | undefined
  /**
   * Where the subscription began. Undefined before the first SUBACK, and if the broker knew the subscription already.
   */
  #startOffset: Offset | undefined
  #tailOffset: Offset | undefined
  #openAcks: AckGroup | null = null
  readonly #sentAcks: AckGroup[] = []
  #isDirty = false
  /** Whether repeated messages were dropped and their credit is not granted again yet. */
  #hasRepeated = false
  /** Whether all retained messages, which lie before the start offset, were delivered. */
  #isPastStart = false
  #isLeaving = false
  #lagRecords = 0
  #isStallReported = false
  /** The listener was notified of all missed records before this offset. */
  #missedTo = 0
  #end: GomqError | null | undefined
  /** Deliveries since the log was rewound (see {@link handleLogParted}); undefined if it never was. */
  #current: WeakSet<object> | undefined
  /** In deliveries from before the rewind, the messages from this offset on are no longer in the log. */
  #partedAt = Number.POSITIVE_INFINITY

  /**
   * @param onDirty  called when {@link takeAcks} or {@link takeCredit} have something to send; not again until both
   *   were called
   */
  constructor(
    id: number,
    request: SubscriptionRequest,
    listener: SubscriptionListener,
    onDirty: (subscription: SubscriptionState) => void = () => {},
  ) {
    this.id = id
    this.request = request
    this.#listener = listener
    this.#onDirty = onDirty
  }

  /** Undefined while the subscription lasts, null after a normal end, or else the error that ended it. */
  get end(): GomqError | null | undefined {
    return this.#end
  }

  /** Whether the program gets no more messages. */
  get isOver(): boolean {
    return this.#end !== undefined || this.#isLeaving
  }

  /** Whether the broker keeps the acknowledgements of this subscription. */
  get keepsAcks(): boolean {
    return this.request.name !== null && this.request.qos > 0
  }

  /** The end of the log when the subscription last caught up. */
  get tailOffset(): Offset | undefined {
    return this.#tailOffset
  }

  /** With {@link SubscriptionRequest.untilEnd}: whether the program has taken all stored messages. */
  get isExhausted(): boolean {
    return this.request.untilEnd && this.#tailOffset !== undefined && this.#queue.messages === 0
  }

  get isAckIdle(): boolean {
    return this.#openAcks === null && this.#sentAcks.length === 0
  }

  /** Whether acknowledgements wait for others, to be sent together. */
  get isGathering(): boolean {
    return this.request.gathersAcks && !this.isOver && this.#openAcks !== null
  }

  /** Whether {@link takeAcks} or {@link takeCredit} have something to send. */
  get isDirty(): boolean {
    return this.#isDirty
  }

  get unackedRanges(): number {
    return this.#unacked.count
  }

  /** The packet that opens the subscription on a new connection, at its current position. */
  subscribePacket(requestId: number): SubscribePacket {
    const { filters, qos, name, prefetchMessages, prefetchBytes } = this.request
    this.#queue.resetConsumed()
    this.#hasRepeated = false
    this.#cameTo = 0
    // Grants some credit even if the queue is full, see the comment on the class. Repeated messages take no space.
    const creditMin = this.keepsAcks && !(this.#unacked.isEmpty && this.#doubted.isEmpty) ? 1 : 0
    return {
      type: PacketType.SUBSCRIBE,
      requestId,
      subscriptionId: this.id,
      filters: [...filters],
      qos,
      name,
      // If the broker knows the durable subscription, it continues at its own cursor.
      from: this.#resumeOffset === undefined ? this.request.from : { kind: 'offset', offset: this.#resumeOffset },
      creditMessages: Math.max(creditMin, prefetchMessages - this.#queue.messages),
      creditBytes: Math.max(creditMin, prefetchBytes - this.#queue.bytes),
      // Retained messages come first. Until a newer message arrives, some may be missing, so the client asks again.
      retained: this.request.retained && !this.#isPastStart,
    }
  }

  /** Whether the message at `offset` was retained before the subscription began. */
  isRetained(offset: Offset): boolean {
    return offset !== NO_OFFSET && this.#startOffset !== undefined && offset < this.#startOffset
  }

  /** Called when the broker has confirmed the subscription on this connection. */
  handleSuback(packet: SubackPacket): void {
    if (this.#resumeOffset !== undefined) return
    this.#resumeOffset = packet.startOffset
    this.#startOffset = packet.resumed ? (packet.retainedBelow ?? undefined) : packet.startOffset
    if (packet.dropped != null) this.#listener.handleDropped?.(packet.dropped, !packet.mayDropMore)
  }

  /** Queues records that have arrived. Ignored after the end of the subscription. */
  handleDeliver(records: DeliveredRecords): void {
    if (this.isOver || records.count === 0 || (this.request.untilEnd && this.#tailOffset !== undefined)) return
    const { count } = records
    this.#current?.add(records.delivery)
    if (records.offsetAt(0) === NO_OFFSET) this.#queue.push(records, 0)
    else {
      const start = this.#dropRepeated(records)
      if (start > 0) this.#hasRepeated = true
      this.#queue.push(records, start)
      if (start < count) {
        const last = records.offsetAt(count - 1)
        if (this.keepsAcks) this.#markUnacked(records, start, last)
        this.#deliveredTo = last + 1
        if (this.#resumeOffset === undefined || last >= this.#resumeOffset) {
          this.#resumeOffset = (last + 1) as Offset
          this.#isPastStart = true
        }
      }
      this.#handleCame(records.offsetAt(count - 1) + 1)
      this.#checkDirty()
    }
    this.#listener.handleReadable()
  }

  /** Called when all messages stored before `offset` were delivered. Ignored after the end of the subscription. */
  handleTail(offset: Offset): void {
    if (this.isOver) return
    this.#tailOffset = offset
    this.#handleCame(offset)
    this.#isPastStart = true
    if (this.#resumeOffset === undefined || offset > this.#resumeOffset) this.#resumeOffset = offset
    this.#listener.handleTail(offset)
    this.#listener.handleReadable()
  }

  /**
   * Updates the lag. The broker has not yet examined the records between the two offsets for this subscription. Ignored
   * after the end of the subscription.
   */
  handleLag(position: Offset, highWatermark: Offset): void {
    if (this.isOver) return
    const lagRecords = Math.max(0, highWatermark - position) + this.#queue.messages
    if (lagRecords === this.#lagRecords) return
    this.#lagRecords = lagRecords
    this.#listener.handleLag(lagRecords)
  }

  /**
   * Called when retention has removed the records between the two offsets, which may have been for this subscription.
   * Reports to the listener only records that were not delivered in this process, and each of them once. Ignored after
   * the end of the subscription.
   */
  handleMissed(from: Offset, to: Offset): void {
    if (this.isOver || (this.request.untilEnd && this.#tailOffset !== undefined)) return
    if (this.#resumeOffset === undefined || to > this.#resumeOffset) {
      this.#resumeOffset = to
      this.#isPastStart = true
    }
    const missedFrom = Math.max(from, this.#deliveredTo, this.#missedTo) as Offset
    if (missedFrom >= to) return
    this.#missedTo = to
    this.#listener.handleMissed(missedFrom, to)
  }

  /**
   * Called when the broker's log has diverged, at `offset`, from the log that this subscription has read: the disk was
   * restored from an old copy, or replaced. The client forgets what it received from there on. So the new messages are
   * delivered, and old acknowledgements do not apply to them. Messages that wait here still go to the program. Must be
   * called before the subscription is opened again. Ignored after the end of the subscription.
   */
  handleLogParted(offset: Offset): void {
    const seenTo = Math.max(this.#deliveredTo, this.#resumeOffset ?? 0) as Offset
    if (this.isOver || seenTo <= offset) return
    this.#deliveredTo = Math.min(this.#deliveredTo, offset)
    this.#missedTo = Math.min(this.#missedTo, offset)
    this.#partedAt = Math.min(this.#partedAt, offset)
    this.#resumeOffset = offset
    if (this.#startOffset !== undefined && this.#startOffset > offset) this.#startOffset = undefined
    this.#current = new WeakSet()
    this.#unacked.remove(offset, Number.POSITIVE_INFINITY)
    this.#forgetTransacted(offset, Number.POSITIVE_INFINITY)
    this.#forgetAcks(offset)
    this.#listener.handleRewound?.(offset, seenTo)
  }

  /** Moves to the next message: the one at {@link index} of {@link records}. False if none waits. */
  advance(): boolean {
    if (this.isOver || !this.#queue.advance()) return false
    if (!this.#isDirty) this.#checkDirty()
    return true
  }

  /** The delivery with the message that {@link advance} has moved to. */
  get records(): DeliveredRecords {
    return this.#queue.records
  }

  /** Position of the current message in {@link records}. */
  get index(): number {
    return this.#queue.index
  }

  /**
   * Grants credit again when half of the prefetch is consumed. After repeated messages it grants credit at once,
   * because the broker may have more of them.
   */
  takeCredit(): CreditPacket | undefined {
    if (!this.#hasCredit) return undefined
    const { consumedMessages: messages, consumedBytes: bytes } = this.#queue
    this.#queue.resetConsumed()
    this.#hasRepeated = false
    return { type: PacketType.CREDIT, subscriptionId: this.id, messages, bytes }
  }

  /**
   * Acknowledges a message.
   *
   * @param records  the delivery with the message; undefined means that the message is in the current log
   * @returns undefined if the broker keeps no acknowledgements, or the subscription has ended
   */
  ack(offset: Offset, records?: DeliveredRecords): AckGroup | undefined {
    if (this.#end !== undefined || offset === NO_OFFSET || !this.keepsAcks) return undefined
    if (this.#isGone(offset, records) || this.#transacting.has(offset)) return undefined
    this.#unacked.remove(offset, offset + 1)
    this.#checkForStall()
    return this.#openAck(offset)
  }

  /**
   * Wraps the message so that a transaction can acknowledge it. Until the transaction has an outcome, {@link ack} does
   * nothing for this message.
   *
   * @returns undefined if the broker keeps no acknowledgements
   */
  transacted(offset: Offset, records: DeliveredRecords): TransactedMessage | undefined {
    if (!this.keepsAcks || offset === NO_OFFSET) return undefined
    return {
      receiver: this,
      subscriptionId: this.id,
      dispatchId: undefined,
      offset,
      keptMs: 0,
      reserve: () => {
        if (this.#end !== undefined || this.#isGone(offset, records) || !this.#unacked.has(offset)) return false
        this.#unacked.remove(offset, offset + 1)
        this.#transacting.add(offset, offset + 1)
        if (offset < this.#cameTo) return true
        // The message arrived on an earlier connection. The broker must deliver it again on this one first.
        this.#doubted.add(offset, offset + 1)
        return false
      },
      finish: () => this.#forgetTransacted(offset, offset + 1),
      restore: () => {
        // The log may have been rewound in the meantime.
        if (this.#transacting.remove(offset, offset + 1) > 0) this.#unacked.add(offset, offset + 1)
      },
      lose: () => {
        if (this.#transacting.has(offset)) this.#doubted.add(offset, offset + 1)
      },
    }
  }

  /**
   * Removes and returns the acknowledgements to send. The last packet asks for an answer to all of them. While one
   * group has no answer, later acknowledgements are collected in the next group.
   */
  takeAcks(nextRequestId: () => number): AckPacket[] {
    this.#isDirty = false
    const group = this.#openAcks
    if (group === null || this.#sentAcks.length > 0) return []
    this.#openAcks = null
    this.#sentAcks.push(group)
    return this.#packetsOf(group, nextRequestId)
  }

  /** The acknowledgements that were sent on the last connection and have no answer, to send them again. */
  repeatAcks(nextRequestId: () => number): AckPacket[] {
    return this.#sentAcks.flatMap((group) => this.#packetsOf(group, nextRequestId))
  }

  /**
   * Handles the answer to {@link takeAcks}. `error` is null if the broker has stored the acknowledgements. Ignores
   * unknown ids.
   */
  handleAckAnswer(requestId: number, error: GomqError | null): void {
    const at = this.#sentAcks.findIndex((group) => group.requestId === requestId)
    if (at < 0) return
    const group = this.#sentAcks.splice(at, 1)[0]!
    if (error !== null) {
      const flat = group.ranges.toArray()
      for (let i = 0; i < flat.length; i += 2) this.#unacked.add(flat[i]!, flat[i + 1]!)
    }
    group.settle(error)
    this.#checkDirty()
  }

  /** Gives the program no more messages. Still takes acknowledgements. Calling it again does nothing. */
  leave(): void {
    if (this.isOver) return
    this.#isLeaving = true
    this.#queue.clear()
    this.#listener.handleReadable()
  }

  /**
   * Ends the subscription; null is a normal end. Acknowledgements without an answer fail with `unacked`. Calling it
   * again does nothing.
   */
  finish(error: GomqError | null, unacked: GomqError): void {
    if (this.#end !== undefined) return
    this.#end = error
    this.#queue.clear()
    this.#unacked.clear()
    const groups = this.#openAcks === null ? this.#sentAcks.splice(0) : [...this.#sentAcks.splice(0), this.#openAcks]
    this.#openAcks = null
    for (const group of groups) group.settle(unacked)
    this.#listener.handleReadable()
  }

  /** Whether the message is no longer in the log, because the log was rewound after the delivery. */
  #isGone(offset: Offset, records: DeliveredRecords | undefined): boolean {
    return offset >= this.#partedAt && records !== undefined && !this.#current?.has(records.delivery)
  }

  /**
   * Records that all messages before `offset` have arrived on this connection. If a message of a transaction with an
   * unknown outcome was not redelivered, it counts as acknowledged.
   */
  #handleCame(offset: number): void {
    this.#cameTo = Math.max(this.#cameTo, offset)
    if (this.#doubted.isEmpty) return
    const stored = this.#doubted.within(0, offset)
    for (let i = 0; i < stored.length; i += 2) this.#forgetTransacted(stored[i]!, stored[i + 1]!)
  }

  #forgetTransacted(from: number, to: number): void {
    this.#transacting.remove(from, to)
    this.#doubted.remove(from, to)
  }

  get #hasCredit(): boolean {
    const { consumedMessages, consumedBytes } = this.#queue
    const { prefetchMessages, prefetchBytes, untilEnd } = this.request
    const isHalf = consumedMessages * 2 >= prefetchMessages || consumedBytes * 2 >= prefetchBytes
    if (!isHalf && !this.#hasRepeated) return false
    return !this.isOver && !(untilEnd && this.#tailOffset !== undefined) && this.#unacked.count <= UNACKED_RANGES_MAX
  }

  /** Removes acknowledgements from `offset` on. Their messages are gone, so they are never redelivered. */
  #forgetAcks(offset: Offset): void {
    const groups = this.#openAcks === null ? [...this.#sentAcks] : [...this.#sentAcks, this.#openAcks]
    for (const group of groups) {
      group.ranges.remove(offset, Number.POSITIVE_INFINITY)
      if (!group.ranges.isEmpty) continue
      if (group === this.#openAcks) this.#openAcks = null
      else this.#sentAcks.splice(this.#sentAcks.indexOf(group), 1)
      group.settle(null)
    }
  }

  /**
   * Notifies the listener if there are so many unacknowledged ranges that the broker stops delivering. The broker's
   * count equals this one as soon as all acknowledgements have reached it.
   */
  #checkForStall(): void {
    const { count } = this.#unacked
    if (count > OUTSTANDING_RANGES_MAX && !this.#isStallReported) {
      this.#isStallReported = true
      this.#listener.handleStalled?.(count)
    } else if (count < OUTSTANDING_RANGES_MAX / 2) this.#isStallReported = false
  }

  #checkDirty(): void {
    if (this.#isDirty || !((this.#openAcks !== null && this.#sentAcks.length === 0) || this.#hasCredit)) return
    this.#isDirty = true
    this.#onDirty(this)
  }

  #openAck(offset: Offset): AckGroup {
    if (this.#openAcks === null) {
      this.#openAcks = new AckGroup()
      this.#checkDirty()
    }
    this.#openAcks.ranges.add(offset, offset + 1)
    return this.#openAcks
  }

  /**
   * Position of the first record that was not delivered before. Acknowledges repeated records again if the program had
   * acknowledged them.
   */
  #dropRepeated(records: DeliveredRecords): number {
    let start = 0
    for (; start < records.count; start++) {
      const offset = records.offsetAt(start)
      if (offset >= this.#deliveredTo) break
      if (this.#doubted.has(offset)) {
        this.#forgetTransacted(offset, offset + 1)
        this.#unacked.add(offset, offset + 1)
        this.#queue.pushDropped(records, start)
      } else if (this.keepsAcks && !this.#unacked.has(offset) && !this.#transacting.has(offset)) this.#openAck(offset)
    }
    return start
  }

  #packetsOf(group: AckGroup, nextRequestId: () => number): AckPacket[] {
    const flat = group.ranges.toArray()
    const packets: AckPacket[] = []
    for (let at = 0; at < flat.length; at += 2 * ACK_RANGES_MAX) {
      const isLast = at + 2 * ACK_RANGES_MAX >= flat.length
      if (isLast) group.requestId = nextRequestId()
      const ranges = flat.slice(at, at + 2 * ACK_RANGES_MAX)
      packets.push({ type: PacketType.ACK, requestId: isLast ? group.requestId : 0, subscriptionId: this.id, ranges })
    }
    return packets
  }

  #markUnacked(records: DeliveredRecords, start: number, last: Offset): void {
    const first = records.offsetAt(start)
    if (last - first + 1 === records.count - start) {
      this.#unacked.add(first, last + 1)
      return
    }
    for (let i = start; i < records.count; i++) {
      const offset = records.offsetAt(i)
      this.#unacked.add(offset, offset + 1)
    }
  }
}
