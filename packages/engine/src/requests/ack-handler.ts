import { type AckPacket, GomqError, OUTSTANDING_RANGES_MAX, PacketType } from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import type { Subscription } from '../delivery/subscription.js'
import { CURSOR_PERSIST_OFFSETS, RECORDS_PER_BATCH } from '../limits.js'
import type { ControlRecord } from '../state/control-record.js'
import type { CursorRecord } from '../state/sessions/durable-subscriptions.js'
import { CursorRecords, rangeCountOf } from './cursor-records.js'

/** A client that waits until its acknowledgement has committed. */
interface AckAnswer {
  readonly connectionId: number
  readonly requestId: number
}

/**
 * Handles acknowledgements, and stores the cursors that they move. While a batch is pending, acknowledgements are
 * collected. When it commits, all of them are stored in one control batch, with one record for each subscription. So a
 * consumer needs only one record for each commit, however often it acknowledges.
 */
export class AckHandler {
  readonly #context: EngineContext
  /** Subscriptions whose cursor has moved, or whose clients wait for an answer. */
  readonly #dirty = new Set<Subscription>()
  readonly #records = new CursorRecords()

  constructor(context: EngineContext) {
    this.#context = context
  }

  /**
   * Handles an ACK. Offsets that were already acknowledged are ignored.
   * @throws GomqError LIMIT_EXCEEDED  this ACK, or an earlier one without an answer, had too many ranges to store; some
   *   of its messages will be delivered again
   */
  ack(subscription: Subscription, packet: AckPacket, nowMs: number): void {
    const { delivery, send } = this.#context
    const { connection } = subscription
    // After a change to QoS 0, the messages that were delivered before still await their acknowledgements.
    const awaitsAcks = subscription.keepsAcks || (subscription.hasKeptAcks && !subscription.unacked.isEmpty)
    if (!awaitsAcks) {
      if (packet.requestId !== 0) send(connection.id, { type: PacketType.ACKED, requestId: packet.requestId })
      return
    }
    const position = this.#take(subscription, packet.ranges)
    const isRefused = packet.requestId !== 0 && subscription.hasLostAcks
    if (packet.requestId !== 0 && !isRefused) subscription.ackRequests.push({ requestId: packet.requestId, position })
    this.#dirty.add(subscription)
    delivery.pump(subscription)
    this.flushIfIdle(nowMs)
    if (!isRefused) return
    subscription.hasLostAcks = false
    throw new GomqError(
      'LIMIT_EXCEEDED',
      `more than ${OUTSTANDING_RANGES_MAX} separate ranges are acknowledged that were not delivered on this connection; wait for them to be delivered again`,
    )
  }

  /**
   * Checks the acknowledgements of a transaction for a durable subscription.
   * @param ranges  flat half-open ranges
   * @throws GomqError MESSAGE_REASSIGNED  a message was already acknowledged, or was not delivered on this connection
   * @throws GomqError INVALID_ARGUMENT, LIMIT_EXCEEDED
   */
  checkTransacted(subscription: Subscription, ranges: readonly number[]): void {
    if (!subscription.keepsAcks)
      throw new GomqError(
        'INVALID_ARGUMENT',
        `subscription ${subscription.id} keeps no acknowledgements: it has no name, or QoS 0`,
      )
    if (ranges.length % 2 !== 0)
      throw new GomqError('INVALID_ARGUMENT', `the offsets for subscription ${subscription.id} are not pairs`)
    for (let i = 0; i < ranges.length; i += 2) {
      const [from, to] = ranges.slice(i, i + 2) as [number, number]
      const [first, end] = subscription.state === 'waiting' ? [] : subscription.unacked.within(from, to)
      if (first !== from || end !== to)
        throw new GomqError(
          'MESSAGE_REASSIGNED',
          `the message at offset ${from} was acknowledged, or did not come on this connection; nothing of the transaction is stored`,
        )
    }
    // The cursor record must fit into one atomic unit with the batches of the transaction.
    if (subscription.unacked.count > OUTSTANDING_RANGES_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `messages in more than ${OUTSTANDING_RANGES_MAX} separate places are not acknowledged; acknowledge some of them first`,
      )
  }

  /**
   * Marks the checked offsets as acknowledged.
   * @returns the record with the new cursor, to be stored with the rest of the transaction
   */
  takeTransacted(subscription: Subscription, ranges: readonly number[]): ControlRecord {
    this.#take(subscription, ranges)
    subscription.isCursorDirty = true
    this.#context.delivery.pump(subscription)
    return this.#recordOf(subscription)!
  }

  /** Stores the position of the subscription with the next {@link flush}. */
  refresh(subscription: Subscription): void {
    subscription.isCursorDirty = true
    this.#dirty.add(subscription)
  }

  /** Called when another record has stored the cursor of an open subscription. @internal */
  handleStored(subscription: Subscription): void {
    this.#records.reset(subscription)
  }

  /** Stores the whole cursors of subscriptions that end on their connection. */
  keep(subscriptions: readonly Subscription[], nowMs: number): void {
    for (const subscription of subscriptions) {
      const position = subscription.cursorPosition(this.#context.delivery.highWatermark)
      if (this.#records.reset(subscription) || position > subscription.persistedPosition)
        subscription.isCursorDirty = true
      this.#dirty.add(subscription)
    }
    this.flush(nowMs)
    for (const subscription of subscriptions) this.drop(subscription)
  }

  /**
   * Forgets a subscription that ends before it was active, or after its position was stored. ACKs that still wait get
   * an error.
   */
  drop(subscription: Subscription): void {
    this.#dirty.delete(subscription)
    // The cursor had not reached these acknowledgements, so they are not stored and their messages are delivered again.
    const message = 'the subscription ended before the acknowledgement could be kept; the messages are delivered again'
    for (const { requestId } of subscription.ackRequests.splice(0))
      this.#context.send(subscription.connection.id, {
        type: PacketType.ERROR,
        requestId,
        code: 'NO_SUCH_SUBSCRIPTION',
        message,
      })
  }

  /**
   * Forgets a subscription that is being removed, without storing its position.
   * @returns a function to call when the removal has committed. It confirms the waiting ACKs, because no message is
   *   delivered again
   */
  forget(subscription: Subscription): () => void {
    this.#dirty.delete(subscription)
    const waiting = subscription.ackRequests.splice(0)
    const connectionId = subscription.connection.id
    return () => {
      for (const { requestId } of waiting) this.#context.send(connectionId, { type: PacketType.ACKED, requestId })
    }
  }

  /** Drops the cursors that are not stored yet. Waiting ACKs get no answer. */
  clear(): void {
    this.#dirty.clear()
  }

  /** Like {@link flush}, but does nothing while a batch is pending. The engine flushes after that batch commits. */
  flushIfIdle(nowMs: number): void {
    if (this.#context.queue.isEmpty) this.flush(nowMs)
  }

  /**
   * Stores the moved cursors in one control batch, or in several if they are large. Answers the waiting clients when
   * the last batch has committed.
   */
  flush(nowMs: number): void {
    if (this.#dirty.size === 0) return
    const { queue, send } = this.#context
    let records: CursorRecord[] = []
    let ranges = 0
    let hasMoved = false
    const answers: AckAnswer[] = []
    for (const subscription of this.#dirty) {
      const record = this.#recordOf(subscription)
      if (record !== undefined) {
        hasMoved = true
        const more = rangeCountOf(record)
        if (records.length > 0 && (ranges + more > OUTSTANDING_RANGES_MAX || records.length >= RECORDS_PER_BATCH)) {
          queue.appendControl(records, nowMs)
          records = []
          ranges = 0
        }
        records.push(record)
        ranges += more
      }
      this.#takeAnswers(subscription, answers)
      if (subscription.ackRequests.length === 0) this.#dirty.delete(subscription)
    }
    const answer = () => {
      for (const { connectionId, requestId } of answers) send(connectionId, { type: PacketType.ACKED, requestId })
    }
    if (hasMoved) queue.appendControl(records, nowMs, answer)
    // No cursor has moved: the offsets were acknowledged before, perhaps by a pending record.
    else if (answers.length > 0) this.#context.queue.whenCommitted(answer)
  }

  /** Marks offsets as acknowledged. @returns the position that the cursor must reach to include all of them */
  #take(subscription: Subscription, ranges: readonly number[]): number {
    const known = Math.max(subscription.resumeAt, subscription.cursorPosition(this.#context.delivery.highWatermark))
    const { highWatermark, nowMs } = this.#context.delivery
    let removed = 0
    let position = 0
    for (let i = 0; i < ranges.length; i += 2) {
      const from = ranges[i]!
      const to = ranges[i + 1]!
      removed += subscription.unacked.remove(from, Math.min(to, known))
      // A message that has not committed cannot have been delivered.
      const earlyTo = Math.min(to, highWatermark)
      if (earlyTo <= Math.max(from, known)) continue
      if (subscription.earlyAcks.count >= OUTSTANDING_RANGES_MAX) {
        subscription.hasLostAcks = true
        continue
      }
      subscription.earlyAcks.add(Math.max(from, known), earlyTo)
      position = Math.max(position, earlyTo)
    }
    if (removed > 0) {
      subscription.isCursorDirty = true
      subscription.ackedMs = nowMs
    }
    return position
  }

  /** Moves the requests that the cursor now includes to `answers`. */
  #takeAnswers(subscription: Subscription, answers: AckAnswer[]): void {
    const waiting = subscription.ackRequests
    const { persistedPosition } = subscription
    if (waiting.length === 0) return
    subscription.ackRequests = waiting.filter(({ position }) => position > persistedPosition)
    for (const { requestId, position } of waiting)
      if (position <= persistedPosition) answers.push({ connectionId: subscription.connection.id, requestId })
  }

  #recordOf(subscription: Subscription): CursorRecord | undefined {
    const position = subscription.cursorPosition(this.#context.delivery.highWatermark)
    if (!subscription.isCursorDirty && position - subscription.persistedPosition <= CURSOR_PERSIST_OFFSETS)
      return undefined
    subscription.persistedPosition = position
    subscription.isCursorDirty = false
    return this.#records.next(subscription, position)
  }
}
