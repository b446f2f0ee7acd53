import {
  type AckPacket,
  type DeliverPacket,
  NO_OFFSET,
  type Offset,
  PacketType,
  publisherTagOf,
  topicMatches,
} from '@gomq/protocol'
import type { Qos } from '../codec/mqtt-packet.js'
import { CREDIT_BYTES, CREDIT_BYTES_MIN, CREDIT_GROWTH, CREDIT_MESSAGES, CREDIT_RENEWED_SHARE } from '../limits.js'
import type { Requests } from '../requests.js'
import { topicFilterOf } from './replay.js'

/** Filter tags begin above the highest subscription identifier. */
const FILTER_TAG_MIN = 2 ** 28

/** Subscription options of MQTT 5. The session stores them as one number, 0 for none. */
export interface SubscriptionOptions {
  /** If true, the client does not get its own messages. */
  readonly noLocal: boolean
  /** Whether messages keep their retain flag. */
  readonly retainAsPublished: boolean
  /** Subscription identifier, which is sent with each message; 0: none. */
  readonly subscriptionId: number
}

/** Packs the options into one number. */
export function packOptions({ noLocal, retainAsPublished, subscriptionId }: SubscriptionOptions): number {
  return (noLocal ? 1 : 0) + (retainAsPublished ? 2 : 0) + 4 * subscriptionId
}

/** The inverse of {@link packOptions}. */
export function unpackOptions(options: number): SubscriptionOptions {
  return {
    noLocal: (options & 1) !== 0,
    retainAsPublished: (options & 2) !== 0,
    subscriptionId: Math.floor(options / 4),
  }
}

/**
 * One topic filter of a client. For the engine it is a subscription of its own, and durable if the session outlives the
 * connection.
 */
export class ClientSubscription {
  /** Subscription id on the connection. */
  readonly id: number
  readonly filter: string
  /** The filter without a prefix such as `$replay/1h/`. */
  readonly topicFilter: string
  /** A hash of the filter, which is stored with packet ids. @internal */
  readonly filterTag: number
  /** The subscription identifier that it began with on this connection. @internal */
  readonly firstIdentifier: number
  /** Highest QoS of its messages. */
  qos: Qos
  options: SubscriptionOptions
  /** Name of the durable subscription; null: it ends with the connection. */
  readonly name: string | null
  readonly creditBytes: number
  /** Its whole credit in messages, which is {@link CREDIT_MESSAGES} once it has caught up. @internal */
  window: number = CREDIT_MESSAGES
  /** Start offset. Messages below it are retained messages or redeliveries. */
  startOffset: Offset = 0 as Offset
  /** Callbacks that wait for the engine's answer to SUBSCRIBE; undefined once it has answered. */
  onSettled: (() => void)[] | undefined = []
  /** Callbacks that wait until the subscription has caught up; undefined once it has caught up or ended. */
  onTail: (() => void)[] | undefined = []
  /** Whether it begins with retained messages. @internal */
  getsRetained = false
  /** Deliveries that wait for the retained messages of another subscription; undefined: none. @internal */
  postponed: DeliverPacket[] | undefined
  /** That other subscription. @internal */
  postponedFor: ClientSubscription | undefined
  /** Whether an earlier connection of the session created it. */
  isResumed = false
  /** Whether it is the client's membership in a group. */
  readonly isShared: boolean = false
  /**
   * Whether it only delivers retained messages. Another subscription delivers the messages from {@link startOffset} on.
   */
  isRetainedOnly = false
  /** For a `$replay/` filter: messages below this offset are sent even if the client has received them before. */
  replaysTo = 0
  /** Everything from {@link startOffset} up to this offset was delivered. */
  passedTo = 0
  /** The offset after the last message that was delivered in the order of the log, also as a redelivery. */
  #deliveredTo = 0
  /** Messages below this offset were retained before the subscription began, perhaps on an earlier connection. */
  #retainedBelow = 0
  #doneMessages = 0
  #doneBytes = 0
  /** Half-open ranges of offsets that the client is done with, and that were not yet reported to the engine. */
  #acks: number[] = []
  /** Callbacks that wait until the engine has stored the acknowledgements in `#acks`. */
  #onSafe: (() => void)[] = []

  constructor(
    id: number,
    { filter, qos, options }: Pick<ClientSubscription, 'filter' | 'qos' | 'options'>,
    name: string | null,
    isOneOf: number,
  ) {
    this.id = id
    this.filter = filter
    this.topicFilter = topicFilterOf(filter)
    this.filterTag = FILTER_TAG_MIN + publisherTagOf(filter).firstSequence
    this.firstIdentifier = options.subscriptionId
    this.qos = qos
    this.options = options
    this.name = name
    this.creditBytes = Math.max(CREDIT_BYTES_MIN, Math.floor(CREDIT_BYTES / isOneOf))
  }

  matches(topic: string): boolean {
    return topicMatches(this.topicFilter, topic)
  }

  /**
   * Whether the client gets the message because it was retained before the subscription began. The broker's own `$SYS`
   * messages have no offset; they count as retained if they arrive before the subscription has caught up.
   */
  isRetained(offset: Offset): boolean {
    return offset === NO_OFFSET ? this.onTail !== undefined && !this.isResumed : offset < this.#retainedBelow
  }

  /** No message below this offset will be delivered any more. Unlike {@link passedTo}, this knows of redeliveries. */
  get reachedTo(): number {
    return this.onTail === undefined ? this.passedTo : this.#deliveredTo
  }

  /** Called when the engine delivers messages. `offset` is that of the last one. */
  handleDelivered(offset: Offset): void {
    // The retained messages of a new subscription come in no order.
    if (this.isResumed || offset >= this.startOffset) this.#deliveredTo = Math.max(this.#deliveredTo, offset + 1)
  }

  /** Called when the engine has accepted the subscription. */
  handleStarted(startOffset: Offset, isResumed: boolean, retainedBelow = 0): void {
    this.#retainedBelow = isResumed ? retainedBelow : startOffset
    this.startOffset = startOffset
    this.isResumed = isResumed
    this.passedTo = startOffset
  }

  /** Calls `run` when this subscription has caught up or ended. No redeliveries follow after that. */
  whenTail(run: () => void): void {
    if (this.onTail === undefined) run()
    else this.onTail.push(run)
  }

  /**
   * Records that the client is done with a message, or will never get it.
   * @param onSafe  called when the message can no longer be redelivered, even after a crash
   */
  finish(offset: Offset, bytes: number, onSafe?: () => void): void {
    this.#doneMessages++
    this.#doneBytes += bytes
    if (this.name === null || offset < 0) return onSafe?.()
    if (onSafe !== undefined) this.#onSafe.push(onSafe)
    const acks = this.#acks
    if (acks.length > 0 && acks[acks.length - 1] === offset) acks[acks.length - 1] = offset + 1
    else acks.push(offset, offset + 1)
  }

  /** Adds an ACK for the unreported acknowledgements to `requests`, and a CREDIT if enough credit was used. */
  addRequests(requests: Requests): void {
    if (this.#acks.length > 0) this.#acknowledge(requests)
    const lacking = CREDIT_MESSAGES - this.window
    const hasCaughtUp = this.onTail === undefined
    const isDue =
      (hasCaughtUp && lacking > 0) ||
      this.#doneMessages >= this.window * CREDIT_RENEWED_SHARE ||
      this.#doneBytes >= this.creditBytes * CREDIT_RENEWED_SHARE
    if (!isDue) return
    const growth = hasCaughtUp ? lacking : Math.min(lacking, Math.floor(this.#doneMessages * CREDIT_GROWTH))
    this.window += growth
    requests.push({
      type: PacketType.CREDIT,
      subscriptionId: this.id,
      messages: this.#doneMessages + growth,
      bytes: this.#doneBytes,
    })
    this.#doneMessages = 0
    this.#doneBytes = 0
  }

  #acknowledge(requests: Requests): void {
    const ranges = this.#acks
    const onSafe = this.#onSafe
    this.#acks = []
    this.#onSafe = []
    const ack = (requestId: number): AckPacket => ({
      type: PacketType.ACK,
      requestId,
      subscriptionId: this.id,
      ranges,
    })
    if (onSafe.length === 0) return requests.push(ack(0))
    requests.ask(ack, (answer) => {
      // The engine could not store all acknowledgements. Some messages will be redelivered, so `onSafe` must not run.
      if (answer.type === PacketType.ERROR && answer.code === 'LIMIT_EXCEEDED') return
      for (const run of onSafe) run()
    })
  }
}
