import { baseOffsetOf, type Offset, OffsetRanges, recordCountOf, topicMatches } from '@gomq/protocol'
import type { Readable } from '../access/authorizer.js'
import { SHORT_CREDIT_SHARE } from '../limits.js'
import type { Floors, ThinnedBounds } from '../state/retention/policies.js'
import { BackpressureBudget } from './backpressure-budget.js'
import type { HeldQueue } from './held-messages.js'
import type { Subscriber } from './subscriber.js'
import type { UnackedWait } from './unacked-wait.js'

/**
 * State of a subscription:
 * - `waiting`: its control record has not committed.
 * - `catchingUp`: it reads the log.
 * - `tailing`: it gets batches when they commit.
 */
export type SubscriptionState = 'waiting' | 'catchingUp' | 'tailing' | 'closed'

/** An ACK that waits for its answer. */
export interface AckRequest {
  readonly requestId: number
  /** The acknowledgement is stored when the cursor has reached this offset. */
  readonly position: number
}

/** A subscription on a connection. This object is not stored, and ends with the connection. */
export class Subscription {
  readonly connection: Subscriber
  readonly id: number
  /** The topic filters in the request of the client. */
  readonly asked: readonly string[]
  /** Whether the client accepts a part of what the filters match. */
  readonly isPartial: boolean
  /** The subscriptions that its client reads as one stream with it; undefined: each is read by itself. @internal */
  readonly siblings: ReadonlyMap<number, Subscription> | undefined
  /** The part of {@link asked} that the client may read. */
  readonly readable: Readable
  qos: number
  /** Whether {@link keepsAcks} may have been true before a change of the QoS. @internal */
  hasKeptAcks = false
  /** Name of the durable subscription; null if it is not durable. */
  readonly name: string | null
  /** Whether the durable subscription already existed. */
  readonly isResumed: boolean
  state: SubscriptionState = 'waiting'
  creditMessages: number
  creditBytes: number
  /** Next offset to read while catching up. While tailing, it is out of date and the high watermark is used instead. */
  position: Offset
  /**
   * Start of the subscription. Below it only the offsets in {@link unacked} are delivered. The others were acknowledged
   * before, or not asked for.
   */
  resumeAt: Offset
  /**
   * Offsets below {@link resumeAt} that must be delivered: unacknowledged ones, or retained messages of a new
   * subscription. If the subscription stores acknowledgements, also all offsets that were delivered and not
   * acknowledged.
   */
  readonly unacked: OffsetRanges = new OffsetRanges()
  /**
   * For a new subscription: the retained messages below this offset were found and are in {@link unacked}. When it
   * reaches {@link resumeAt}, all were found.
   */
  retainedTo: Offset
  /** Whether to send the broker's retained status messages before the subscription tails for the first time. */
  getsStatus: boolean
  /** Whether the next retained messages are being searched for. Nothing is read meanwhile. */
  isSearching: boolean = false
  /** Token of the current read; 0: none. */
  readToken: number = 0
  /** When its deliveries began, ms since 1970. @internal */
  attachedMs = 0
  /** When it last got a delivery, ms since 1970. @internal */
  deliveredMs = 0
  /** When its client last acknowledged a message, or granted credit instead, ms since 1970. @internal */
  ackedMs = 0
  /** What the previous connection has handed on. @internal */
  earlierWait: UnackedWait | undefined
  /** Whether its last read had small batches. @internal */
  readsSmallBatches = false
  /** The bytes of its joined deliveries so far. @internal */
  joinedBytes = 0
  /** See `EngineRead.scan`; undefined unless its last read had small batches close to each other. @internal */
  scan: string | undefined
  /** Whether the cursor has changed since its last record, committed or pending. */
  isCursorDirty: boolean = false
  /** The last stored position. */
  persistedPosition: number
  /**
   * Early acknowledgements: offsets that the client got on an earlier connection, and has acknowledged before this
   * connection delivered them. They are skipped when the position reaches them. All are at or above {@link resumeAt}
   * and the position.
   */
  readonly earlyAcks: OffsetRanges = new OffsetRanges()
  /** Whether early acknowledgements were dropped because there were too many, and the client was not notified yet. */
  hasLostAcks: boolean = false
  /**
   * For a subscription that started from 'earliest': the floors of the policies at that time. Messages that were
   * already removed then do not count as missed.
   */
  readonly floorsAtStart: Floors | undefined
  /** Missed offsets that were not reported yet, from `missedFrom` to `missedTo` (exclusive). 0: none. */
  missedFrom: number = 0
  missedTo: number = 0
  /** Whether reads below {@link resumeAt} return all topics. An offset that such a read does not return was removed. */
  readsAllTopics: boolean = false
  /** Cache: `bounds` is the range in which retention may have removed wanted messages, computed from `floors`. */
  thinned: { readonly floors: Floors; readonly bounds: ThinnedBounds } | undefined
  /** Whether TAIL was sent. @internal */
  hasGotTail = false
  /** The unlogged messages that wait for it; undefined: none. @internal */
  held: HeldQueue | undefined
  /** Number of unlogged messages that it has missed. @internal */
  missedQos0 = 0
  /** ACKs that wait until the cursor includes them. */
  ackRequests: AckRequest[] = []
  /** Whether a publisher was paused for this subscription for the longest allowed time, with no new credit since. */
  isStalled: boolean = false
  /** Whether the driver was told that the subscription waits for acknowledgements. */
  isStallReported: boolean = false
  readonly holdBudget: BackpressureBudget = new BackpressureBudget()
  /** Until this time, no publisher is paused for this subscription. */
  slowUntilMs: number = 0
  /** The largest credit that the subscription has ever had. */
  #fullMessages: number
  #fullBytes: number
  readonly #decisions = new Map<string, boolean>()

  constructor(init: {
    connection: Subscriber
    id: number
    filters: readonly string[]
    /** Whether {@link readable} may be only a part of what the filters match. */
    isPartial?: boolean
    /** @internal */
    siblings?: ReadonlyMap<number, Subscription> | undefined
    /** By default everything that the filters match. */
    readable?: Readable
    qos: number
    name: string | null
    creditMessages: number
    creditBytes: number
    position: Offset
    unacked: readonly number[]
    isResumed: boolean
    getsRetained: boolean
    floorsAtStart?: Floors | undefined
  }) {
    this.connection = init.connection
    this.id = init.id
    this.asked = init.filters
    this.isPartial = init.isPartial ?? false
    this.siblings = init.siblings
    this.readable = init.readable ?? { filters: init.filters, denied: [] }
    this.qos = init.qos
    this.name = init.name
    this.isResumed = init.isResumed
    this.floorsAtStart = init.floorsAtStart
    this.creditMessages = init.creditMessages
    this.creditBytes = init.creditBytes
    this.#fullMessages = init.creditMessages
    this.#fullBytes = init.creditBytes
    this.resumeAt = init.position
    this.persistedPosition = init.position
    this.position = init.position
    this.getsStatus = init.getsRetained && this.filters.some((filter) => filter.startsWith('$'))
    this.retainedTo = init.getsRetained ? (0 as Offset) : init.position
    for (let i = 0; i < init.unacked.length; i += 2) this.unacked.add(init.unacked[i]!, init.unacked[i + 1]!)
    this.goBack()
  }

  /** Moves the position back to the first offset in {@link unacked}. Only called before the subscription is active. */
  goBack(): void {
    this.position = Math.min(this.position, this.unacked.min ?? this.position) as Offset
  }

  /** The topic filters that the client may read. */
  get filters(): readonly string[] {
    return this.readable.filters
  }

  /** Whether acknowledgements are stored. */
  get keepsAcks(): boolean {
    return this.name !== null && this.qos > 0
  }

  get hasCredit(): boolean {
    return this.creditMessages > 0 && this.creditBytes > 0
  }

  /** Whether a delivery may be sent now. @internal */
  get canTake(): boolean {
    return !this.connection.isBlocked && this.hasCredit
  }

  /** Number of delivered messages whose credit the client has not granted again. @internal */
  get usedCredit(): number {
    return this.#fullMessages - this.creditMessages
  }

  /** Whether most of the credit is used or the connection is blocked. */
  get isShort(): boolean {
    return (
      this.connection.isBlocked ||
      this.creditMessages < this.#fullMessages * SHORT_CREDIT_SHARE ||
      this.creditBytes < this.#fullBytes * SHORT_CREDIT_SHARE
    )
  }

  /** Allows more deliveries. Credit is limited to 2^32 - 1. */
  addCredit(messages: number, bytes: number): void {
    this.creditMessages = Math.min(this.creditMessages + messages, 0xffff_ffff)
    this.creditBytes = Math.min(this.creditBytes + bytes, 0xffff_ffff)
    this.#fullMessages = Math.max(this.#fullMessages, this.creditMessages)
    this.#fullBytes = Math.max(this.#fullBytes, this.creditBytes)
  }

  /** Whether one of the filters matches the topic, and the topic is not denied. The result is cached. */
  wants(topic: string): boolean {
    let wanted = this.#decisions.get(topic)
    if (wanted === undefined) {
      const { filters, denied } = this.readable
      const matches = (filter: string) => topicMatches(filter, topic)
      wanted = filters.some(matches) && !denied.some(matches)
      if (this.#decisions.size >= 1024) this.#decisions.clear()
      this.#decisions.set(topic, wanted)
    }
    return wanted
  }

  /**
   * The ranges of a batch's offsets that must be delivered, from the position on. Below {@link resumeAt} these are the
   * unacknowledged offsets. From there on they are all offsets that were not acknowledged early.
   */
  wantedOf(batch: Uint8Array): number[] {
    const { resumeAt, unacked, earlyAcks } = this
    const from = Math.max(baseOffsetOf(batch), this.position)
    const end = baseOffsetOf(batch) + recordCountOf(batch)
    const wanted = from < resumeAt ? unacked.within(from, Math.min(end, resumeAt)) : []
    const rest = Math.max(from, resumeAt)
    if (rest < end) {
      if (earlyAcks.isEmpty) wanted.push(rest, end)
      else wanted.push(...earlyAcks.gaps(rest, end))
    }
    return wanted
  }

  /** Removes early acknowledgements below the position, because the cursor now includes them. */
  passEarlyAcks(): void {
    if (this.earlyAcks.isEmpty) return
    if (this.earlyAcks.remove(0, this.position) > 0) this.isCursorDirty = true
  }

  /**
   * Position from which the subscription can continue after a restart. Everything below it is acknowledged or in
   * {@link unacked}.
   */
  cursorPosition(highWatermark: Offset): number {
    return Math.max(this.resumeAt, this.state === 'tailing' ? highWatermark : this.position)
  }
}
