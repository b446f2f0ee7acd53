import {
  batchOfRanges,
  type Crc32,
  type GomqError,
  NO_PRODUCER,
  PacketType,
  type PubidackPacket,
  stampProducer,
} from '@gomq/protocol'
import { SINGLE_MESSAGES_MAX } from '../limits.js'
import type { BrokerAnswer, BrokerRequest } from '../pending-requests.js'
import type { Waiter } from '../waiter.js'
import type { PublishBatch } from './publish-batch.js'

/** What {@link SingleMessages} needs from its session. */
export interface SingleMessagesPort {
  readonly crc32: Crc32
  /** See `PendingRequests.ask`. */
  ask(request: BrokerRequest, waiter: Waiter<BrokerAnswer>, timeoutMs: number): void
}

/** Sends a PUBID for each message of a batch with ids: if the batch may be stored, or was refused at a limit. */
export class SingleMessages {
  readonly #port: SingleMessagesPort
  #unanswered = 0

  constructor(port: SingleMessagesPort) {
    this.#port = port
  }

  /** Whether the batch must be sent in this way. One that may be stored is only recognised message by message. */
  isNeededFor({ ids, isDoubted, isSplit }: PublishBatch): boolean {
    return ids !== undefined && (isDoubted || isSplit)
  }

  /** Whether further batches must wait. */
  get isFull(): boolean {
    return this.#unanswered >= SINGLE_MESSAGES_MAX
  }

  /**
   * Sends the messages of a sealed batch, and settles their publishes.
   *
   * @param onSettled  called when all messages have their outcome
   */
  send(batch: PublishBatch, nowMs: number, onSettled: () => void): void {
    const { crc32, ask } = this.#port
    const { ids, dedupeMs, isReplacing, callId } = batch.ids!
    const heldMs = batch.call?.heldMs(nowMs) ?? 0
    const timeoutMs = Math.max(1, Math.ceil(batch.deadlineMs - nowMs))
    const waiters = batch.takeWaiters()
    let left = waiters.length
    this.#unanswered += left
    const settled = () => {
      this.#unanswered--
      if (--left === 0) onSettled()
    }
    for (const [i, waiter] of waiters.entries()) {
      const resolve = (answer: BrokerAnswer) => {
        const { offset, epoch, durability, isDuplicate } = answer as PubidackPacket
        settled()
        waiter.resolve({ offset, epoch, durability, isDuplicate })
      }
      const reject = (error: GomqError) => {
        settled()
        waiter.reject(error)
      }
      const single = batchOfRanges(batch.bytes, [i, i + 1], crc32)
      stampProducer(single, NO_PRODUCER, crc32)
      const id = { dedupeId: ids[i]!, dedupeMs, isReplacing, callId: callId + i, heldMs }
      ask({ type: PacketType.PUBID, ...id, batch: single }, { resolve, reject }, timeoutMs)
    }
  }
}
