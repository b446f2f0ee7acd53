import {
  ACK_RANGES_MAX,
  type DispatchPacket,
  GROUP_REASON_LENGTH_MAX,
  type Offset,
  PacketType,
  type SettlePacket,
} from '@gomq/protocol'
import type { MqttConfirmation } from '../codec/mqtt-packet.js'
import { CREDIT_RENEWED_SHARE } from '../limits.js'
import type { Requests } from '../requests.js'
import { ClientSubscription } from './client-subscription.js'

/** Messages are numbered downwards from here, so that a number never equals an offset or `NO_OFFSET` (-1). */
const FIRST_NUMBER = -2

/**
 * The client's membership in a group. Its messages are tracked by negative numbers instead of offsets, so that they are
 * never merged with the same message from another subscription.
 */
export class SharedSubscription extends ClientSubscription {
  override readonly isShared = true
  /** Maximum number of unacknowledged messages. */
  readonly creditMessages: number
  /** Dispatch and offset of each unacknowledged message, by its number. */
  readonly #held = new Map<number, readonly [dispatchId: number, offset: number]>()
  #nextNumber = FIRST_NUMBER
  /**
   * Messages that the client is done with, and that were not yet reported to the engine. Three numbers for each range:
   * dispatch, first offset and end offset.
   */
  #done: number[] = []
  /** Messages that the client has answered with an error, and that were not yet reported to the engine. */
  #failed: Pick<SettlePacket, 'messages' | 'reason' | 'details'>[] = []
  #usedMessages = 0
  #usedBytes = 0

  /** @param subscription  the client's subscription, whose filter begins with `$share/` */
  constructor(id: number, subscription: ClientSubscription, creditMessages: number) {
    super(id, subscription, null, 1)
    this.creditMessages = creditMessages
  }

  /** Always false, because a group's messages arrive only in DISPATCH packets. */
  override matches(): boolean {
    return false
  }

  /** Registers a message that is sent to the client. Returns its number, for {@link finish}. */
  hold({ dispatchId }: DispatchPacket, offset: Offset): Offset {
    const number = this.#nextNumber--
    if (dispatchId > 0) this.#held.set(number, [dispatchId, offset])
    return number as Offset
  }

  /**
   * Records that the client has answered a message with an error, or cannot get it. The engine decides by the group's
   * settings whether the message is tried again. {@link finish} must follow.
   */
  fail(number: Offset, { reasonCode, properties }: Pick<MqttConfirmation, 'reasonCode' | 'properties'>): void {
    const held = this.#held.get(number)
    if (held === undefined) return
    const [dispatchId, offset] = held
    this.#held.delete(number)
    const code = `0x${reasonCode!.toString(16)}`
    const reason = properties?.reasonString || `the MQTT client answered with the reason code ${code}`
    this.#failed.push({
      messages: [dispatchId, offset, offset + 1],
      // The cut must not leave half a surrogate pair.
      reason: reason.slice(0, GROUP_REASON_LENGTH_MAX).replace(/\p{Surrogate}$/u, ''),
      details: { code, causes: null, stack: null },
    })
  }

  override finish(number: Offset, bytes: number, onSafe?: () => void): void {
    this.#usedMessages++
    this.#usedBytes += bytes
    const held = this.#held.get(number)
    if (held !== undefined) {
      this.#held.delete(number)
      const [dispatchId, offset] = held
      const done = this.#done
      const isNext = done.length > 0 && done.at(-3) === dispatchId && done.at(-1) === offset
      if (isNext) done[done.length - 1] = offset + 1
      else done.push(dispatchId, offset, offset + 1)
    }
    onSafe?.()
  }

  override addRequests(requests: Requests): void {
    const subscriptionId = this.id
    for (let at = 0; at < this.#done.length; at += 3 * ACK_RANGES_MAX) {
      const messages = this.#done.slice(at, at + 3 * ACK_RANGES_MAX)
      const details = { outcome: 'done', delayMs: null, reason: null } as const
      requests.push({ type: PacketType.SETTLE, requestId: 0, subscriptionId, messages, ...details })
    }
    this.#done = []
    for (const failed of this.#failed)
      requests.push({
        type: PacketType.SETTLE,
        requestId: 0,
        subscriptionId,
        outcome: 'retry',
        delayMs: null,
        ...failed,
      })
    this.#failed = []
    const isDue =
      this.#usedMessages >= this.creditMessages * CREDIT_RENEWED_SHARE ||
      this.#usedBytes >= this.creditBytes * CREDIT_RENEWED_SHARE
    if (!isDue) return
    requests.push({ type: PacketType.CREDIT, subscriptionId, messages: this.#usedMessages, bytes: this.#usedBytes })
    this.#usedMessages = 0
    this.#usedBytes = 0
  }
}
