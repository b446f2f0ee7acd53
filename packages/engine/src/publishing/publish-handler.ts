import {
  Attribute,
  attributesOf,
  baseOffsetOf,
  Compression,
  checkBatch,
  clearRetain,
  compressionOf,
  DEFLATE_FEATURE,
  DELAY_MS_MAX,
  dueMsOf,
  errorPacketOf,
  GomqError,
  invariant,
  isDelayed,
  isOfQueue,
  limitLife,
  nounsOf,
  type Offset,
  PacketType,
  producerEpochOf,
  producerIdOf,
  publishedTopicOf,
  recordCountOf,
  replyTopicsIn,
  type SessionPublishPacket,
  stampProducer,
  stampUnlogged,
  TRANSIENT_TTL_MS,
  topicOf,
} from '@gomq/protocol'
import { Principal } from '../access/principal.js'
import { refusalToAsk } from '../access/reply-access.js'
import type { Connection } from '../connections/connection.js'
import { tableFull } from '../connections/fenced-request.js'
import type { EngineContext } from '../context/engine-context.js'
import {
  PRODUCER_KEPT_MS,
  PRODUCERS_CHECK_MS,
  PRODUCERS_CROWDED_SHARE,
  PRODUCERS_FORGOTTEN_AT_ONCE,
  QOS0_WAITING_BYTES_MAX,
  QOS0_WAITING_MAX,
  REFUSAL_INTERVAL_MS,
  TABLE_RESERVE_SHARE,
} from '../limits.js'
import { checkUnitBytes } from '../log/commit-queue.js'
import { isClearing } from '../state/committed-state.js'
import type { ControlRecord } from '../state/control-record.js'
import { publisherRecords } from '../state/message-publishers.js'
import {
  hasReservedEpoch,
  isOfKey,
  type ProducerTable,
  producerOf,
  WILL_PRODUCER_EPOCH,
} from '../state/producers/producers.js'
import { extraBytesOfRetained } from '../state/retained/retained-messages.js'
import { partsOfSessionKey, sessionKeyOf } from '../state/sessions/session-key.js'
import { signedUserOf } from '../state/users/signed-user.js'
import { isBridgeState } from './bridge-state.js'
import type { PublisherRecorder } from './publisher-recorder.js'
import { boundRefusedMessages } from './refused-messages.js'

const NO_RECORDS: readonly ControlRecord[] = []

/** How a batch is stored and acknowledged, if not as it is. */
export interface BatchStoring {
  /** Called last before the batch is stored. @throws GomqError  it must not be stored */
  check(topic: string): void
  /**
   * Appends what is stored of the batch, and answers when that has committed.
   * @returns the appended batch that has the producer's last sequence number
   */
  append(topic: string): Uint8Array
  /** Answers a batch that was stored before and has committed. `baseOffset` is as in `SequenceCheck`. */
  answerAgain(baseOffset: Offset): void
}

/** The batches of one atomic unit that were checked so far. */
export interface CheckedUnit {
  /** Who publishes them. */
  readonly user: string | null
  /** As in {@link PublishHandler.fitsRetainedLimit}. */
  readonly retained?: Set<string>
  delayedCount: number
}

const NOT_GRANTED = `the batch is compressed and the connection was not granted the feature '${DEFLATE_FEATURE}'; ask for it in CONNECT, or publish uncompressed`

/**
 * Handles published batches: checks them, recognizes batches that a producer has sent again, and appends the new ones.
 * Unlogged batches are delivered directly.
 */
export class PublishHandler {
  /** The batches of bulks whose form was checked in an earlier turn, each with its topic. */
  readonly checkedAhead: WeakMap<Uint8Array, string> = new WeakMap()
  readonly #context: EngineContext
  readonly #publisherRecorder: PublisherRecorder
  /**
   * When to search next for producers to forget, if there are too many. Infinite while a record that forgets some is
   * pending.
   */
  readonly #nextCheckMs = { producers: 0, keys: 0 }
  #dropped = 0
  #refusedForDisk = 0
  #deadLettered = 0
  #unretained = 0

  constructor(context: EngineContext, publisherRecorder: PublisherRecorder) {
    this.#context = context
    this.#publisherRecorder = publisherRecorder
  }

  /** Number of refused QoS 0 messages since the start. */
  get dropped(): number {
    return this.#dropped
  }

  /** Number of batches refused because the disk is nearly full, since the start. */
  get refusedForDisk(): number {
    return this.#refusedForDisk
  }

  /** Number of refused messages that were stored as dead letters, since the start. */
  get deadLettered(): number {
    return this.#deadLettered
  }

  /** Number of messages that were stored without being retained, since the start. */
  get unretained(): number {
    return this.#unretained
  }

  /**
   * Publishes a batch. A QoS 0 batch that the client may not publish, and for which it expects no answer, is dropped
   * and counted; the client is notified of that at intervals.
   * @param records  stored together with the batch or not at all; only for a batch that is stored
   * @throws GomqError  the batch is refused, and nothing of it is stored
   */
  publish(
    connection: Connection,
    packet: SessionPublishPacket,
    nowMs: number,
    records: readonly ControlRecord[] = NO_RECORDS,
    storing?: BatchStoring,
  ): void {
    const { options, state, queue, delivery, liveTopics } = this.#context
    const user = publisherOf(connection, packet)
    const { batch, requestId, isRetainOptional, refusedTopic } = packet
    const topic = checkBatch(batch, options.limits, options.crc32)
    const isUnretained =
      isRetainOptional === true && this.#clearRetainBeyondLimit(batch, topic, connection.identity.user)
    const attributes = attributesOf(batch)
    if (compressionOf(batch) !== Compression.NONE && !connection.readsDeflate)
      throw new GomqError('UNSUPPORTED_FEATURE', NOT_GRANTED)
    const refusal = this.#refusal(connection, batch, refusedTopic ?? topic)
    if (refusal !== undefined) {
      if (requestId !== 0 || (attributes & Attribute.QOS_MASK) !== 0) throw refusal
      return this.#drop(connection, batch, refusal, nowMs)
    }
    const isPlainQos0 = (attributes & (Attribute.QOS_MASK | Attribute.RETAIN | Attribute.DELAYED)) === 0
    // On a full disk the batch stays unlogged, so that a group takes no message from subscribers.
    if (isPlainQos0 && (this.#context.reserve.diskFullError !== undefined || !this.#keepForGroups(batch, topic))) {
      stampUnlogged(batch, nowMs, options.crc32)
      if (refusedTopic === undefined) liveTopics.handlePublished(batch, topic, publisherKeyOf(connection, user), nowMs)
      if (!this.#follows(connection, batch, topic)) this.#fanOut(batch, topic, connection.id)
      return
    }
    const producerId = producerIdOf(batch)
    if (hasReservedEpoch(batch) && !(isOfKey(batch) && connection.isShared)) throw reservedEpoch(producerId)
    if (producerId !== connection.producerId && producerId !== 0 && !this.#claim(connection, producerId, nowMs)) return
    const sequence = state.producers.judge(batch)
    if (sequence.kind === 'duplicate') {
      const { baseOffset, endOffset } = sequence
      const answer = () =>
        storing === undefined ? this.acknowledge(connection.id, requestId, baseOffset) : storing.answerAgain(baseOffset)
      if (endOffset <= delivery.highWatermark) answer()
      else queue.waitFor(endOffset, answer)
      return
    }
    this.#doubt(connection, batch, nowMs)
    const table = connection.isShared ? 'keys' : 'producers'
    const noProducer = state.producers.isUnknown(batch) ? this.#refusalOfProducer(table, user, nowMs) : undefined
    if (noProducer !== undefined) throw noProducer
    // These checks come last: a batch that was already stored is still acknowledged, and a refused one must not change
    // the state of its producer.
    const { diskFullError } = this.#context.reserve
    if (diskFullError !== undefined) this.#refusedForDisk++
    const obstacle =
      diskFullError ?? (attributes & Attribute.DELAYED ? this.#refusalToDelay(batch, user, 0, nowMs) : undefined)
    if (obstacle !== undefined) {
      if (requestId !== 0 || (attributes & Attribute.QOS_MASK) !== 0) throw obstacle
      return this.#drop(connection, batch, obstacle, nowMs)
    }
    storing?.check(topic)
    if (isUnretained) this.#unretained++
    if (refusedTopic !== undefined) {
      this.#deadLettered++
      boundRefusedMessages(this.#context, topic, nowMs)
    }
    // If the producer was forgotten, its owner must be recorded again.
    if (state.producers.isUnknown(batch)) connection.ownedProducerId = 0
    this.#keepOwner(connection, user, producerOf(batch), nowMs)
    this.#publisherRecorder.handleBatch(connection, batch, nowMs)
    if (storing !== undefined) return this.#remember(storing.append(topic), nowMs, table)
    if (records.length === 0 && !(attributes & Attribute.DELAYED))
      queue.append(batch, topic, nowMs, connection.id, requestId)
    else {
      const acknowledge = () => this.acknowledge(connection.id, requestId, baseOffsetOf(batch))
      const from = queue.logEndOffset
      const holder = isDelayed(batch) ? publisherRecords(user, from, from + recordCountOf(batch)) : []
      queue.appendAtomic([{ batch, topic }], [...records, ...holder], nowMs, acknowledge)
    }
    if (refusedTopic === undefined) liveTopics.handlePublished(batch, topic, publisherKeyOf(connection, user), nowMs)
    // A client without a producer sends single messages, and subscribers must get them in the order sent.
    if (producerId === 0 && !connection.isShared) connection.follow(queue)
    this.#remember(batch, nowMs, table)
  }

  /**
   * Publishes a will, which was checked when its client connected. If it was already stored before a crash, it is not
   * stored again. If it should be retained but there are too many retained messages, it is published without being
   * retained. A will is never refused because the disk is nearly full: its client has gone, and each session has only
   * one.
   */
  publishWill(will: Uint8Array, nowMs: number, sessionKey = ''): void {
    const { options, state, queue, liveTopics } = this.#context
    // Publishing changes header fields, so it uses a copy. The will in the session stays unchanged.
    const batch = will.slice()
    const topic = topicOf(batch)
    // The client has gone and cannot get an error, so the will loses its retain flag instead.
    if (this.#clearRetainBeyondLimit(batch, topic, partsOfSessionKey(sessionKey).user)) this.#unretained++
    if ((attributesOf(batch) & (Attribute.QOS_MASK | Attribute.RETAIN)) === 0 && !this.#keepForGroups(batch, topic)) {
      stampUnlogged(batch, nowMs, options.crc32)
      liveTopics.handlePublished(batch, topic, sessionKey, nowMs)
      // Delivered after the messages that the client has sent before, which may still be pending.
      if (queue.isEmpty) this.#fanOut(batch, topic, 0)
      else queue.followersOfNewest.push(() => this.#fanOut(batch, topic, 0))
      return
    }
    try {
      // An older version may have stored this will already, with the client's producer epoch instead of the reserved
      // one.
      if (state.producers.judge(batch).kind === 'duplicate') return
    } catch (error) {
      // The sequence number is lower than the last one of the producer, so the will was stored long ago.
      if (error instanceof GomqError) return
      throw error
    }
    const producerId = producerIdOf(batch)
    if (producerId !== 0) {
      stampProducer(batch, { producerId, producerEpoch: WILL_PRODUCER_EPOCH, firstSequence: 0 }, options.crc32)
      if (state.producers.judge(batch).kind === 'duplicate') return
    }
    queue.append(batch, topic, nowMs, 0, 0)
    liveTopics.handlePublished(batch, topic, sessionKey, nowMs)
    this.#remember(batch, nowMs)
  }

  publishStatus(batch: Uint8Array, nowMs: number): void {
    const { options, delivery } = this.#context
    stampUnlogged(batch, nowMs, options.crc32)
    delivery.publishStatus(batch, topicOf(batch))
  }

  /**
   * Stores batches of the broker itself as one atomic unit. They have no producer, so duplicates are not found.
   * @returns base offset of each batch
   * @throws GomqError  nothing was stored
   */
  publishTogether(batches: readonly Uint8Array[], nowMs: number): Offset[] {
    const { queue } = this.#context
    for (const batch of batches)
      invariant(producerIdOf(batch) === 0, 'a batch of an atomic unit has a producer, whose window does not know it')
    checkUnitBytes(batches)
    return queue.appendAtomic(this.checkTogether(undefined, batches), [], nowMs)
  }

  /**
   * Checks batches that will be stored as one atomic unit, except for its size.
   * @param connection  the publisher; undefined: the broker itself
   * @throws GomqError  the batches must not be stored
   */
  checkTogether(
    connection: Connection | undefined,
    batches: readonly Uint8Array[],
    isJob: (index: number) => boolean = () => false,
    user: string | null = connection?.identity.user ?? null,
  ): { readonly batch: Uint8Array; readonly topic: string }[] {
    const unit: CheckedUnit = { user, retained: new Set(), delayedCount: 0 }
    return batches.map((batch, i) => ({ batch, topic: this.check(connection, batch, unit, isJob(i)) }))
  }

  /**
   * Checks a batch without a producer that will be stored.
   * @param connection  as in {@link checkTogether}
   * @param isJob       whether its messages become jobs. Only those can be in the topic of a queue
   * @param unit        the batches before this one; the call adds this one
   * @returns its topic
   * @throws GomqError  it must not be stored
   */
  check(
    connection: Connection | undefined,
    batch: Uint8Array,
    unit: CheckedUnit = { user: null, delayedCount: 0 },
    isJob = false,
  ): string {
    const { reserve, delivery } = this.#context
    const topic = this.checkAllowed(connection, batch, unit.retained, isJob)
    const refusal =
      reserve.diskFullError ??
      (isDelayed(batch) ? this.#refusalToDelay(batch, unit.user, unit.delayedCount, delivery.nowMs) : undefined)
    if (refusal !== undefined) throw refusal
    if (isDelayed(batch)) unit.delayedCount += recordCountOf(batch)
    return topic
  }

  /** The part of {@link check} that needs no capacity: the form of the batch, and the permissions of its publisher. */
  checkAllowed(connection: Connection | undefined, batch: Uint8Array, retained?: Set<string>, isJob = false): string {
    const { options } = this.#context
    const topic = this.checkedAhead.get(batch) ?? checkBatch(batch, options.limits, options.crc32)
    if (producerIdOf(batch) !== 0 || (attributesOf(batch) & Attribute.QOS_MASK) === 0)
      throw new GomqError(
        'INVALID_ARGUMENT',
        `a message of a transaction, of a schedule or with a dedupeId ${producerIdOf(batch) === 0 ? 'must be stored; give it QoS 1 or 2' : 'has no producer'}`,
      )
    if (compressionOf(batch) !== Compression.NONE && connection?.readsDeflate === false)
      throw new GomqError('UNSUPPORTED_FEATURE', NOT_GRANTED)
    const refusal = this.#refusal(connection, batch, topic, retained, isJob)
    if (refusal !== undefined) throw refusal
    return topic
  }

  /** Sends PUBACK, unless the publisher expects no answer. */
  acknowledge(connectionId: number, requestId: number, baseOffset: Offset): void {
    if (requestId === 0) return
    const { options, send } = this.#context
    const { epoch, durability } = options
    send(connectionId, { type: PacketType.PUBACK, requestId, baseOffset, epoch, durability })
  }

  /**
   * Refuses the first batch of a producer that may have been forgotten, because the batch may be a duplicate. Only the
   * client knows whether it has sent the batch before. If not, the batch was not stored, and the client sends it again
   * with the next producer epoch on the same connection.
   * @throws GomqError OUTCOME_UNKNOWN
   */
  #doubt(connection: Connection, batch: Uint8Array, nowMs: number): void {
    if (connection.isShared || !this.#context.state.producers.mayBeForgotten(batch, nowMs)) return
    const { doubted } = connection
    const producerId = producerIdOf(batch)
    const epoch = producerEpochOf(batch)
    if (doubted?.producerId === producerId && doubted.epoch < epoch) return
    connection.doubted = { producerId, epoch }
    throw new GomqError(
      'OUTCOME_UNKNOWN',
      `the broker has forgotten the producers from the time when the batch was made, and does not know ${producerId}; it cannot tell whether the batch was stored before`,
    )
  }

  /**
   * Makes sure that a producer publishes only over its newest connection. Data of an older connection may be read late,
   * after the client has sent it again over the newer one. If the resend was refused there, the producer has continued
   * with another epoch, and the late batch would be stored twice. Shared connections are exempt: they are always read
   * at once, and carry many producers.
   * @returns whether this is the newest connection; otherwise it is closed
   */
  #claim(connection: Connection, producerId: number, nowMs: number): boolean {
    if (connection.isShared) return true
    const { connections, disconnect } = this.#context
    this.#checkOwner(connection, producerId)
    const other = connections.ofProducer(producerId)
    const isNewest = connections.isNewestOf(connection, producerId)
    if (isNewest) connections.claimProducer(connection, producerId)
    const older = isNewest ? other : connection
    const message = `producer ${producerId} publishes over a newer connection; give each process a producer of its own`
    // Only the connection ends, not its session. So a client that uses another client's producer id can do no more harm
    // than this.
    if (older !== undefined) disconnect(older, 'PRODUCER_FENCED', message, nowMs)
    return isNewest
  }

  /**
   * Checks whether a client may have this will.
   * @throws GomqError NOT_AUTHORIZED, OUT_OF_SEQUENCE  its producer belongs to another user, or it asks for replies to
   *   a topic for which the client has no permission
   */
  checkWill(connection: Connection, will: Uint8Array): void {
    const refusal = this.#refusalToAsk(connection, will)
    if (refusal !== undefined) throw refusal
    if (hasReservedEpoch(will)) throw reservedEpoch(producerIdOf(will))
    this.#checkOwner(connection, producerIdOf(will))
  }

  /** Checks whether a client may publish as a producer. @throws GomqError NOT_AUTHORIZED  it belongs to another user */
  #checkOwner({ identity }: Connection, producerId: number): void {
    const { connections, state } = this.#context
    const user = connections.userOfProducer(producerId) ?? state.producerOwners.of(producerId) ?? null
    if (user !== null && user !== identity.user)
      throw new GomqError('NOT_AUTHORIZED', `producer ${producerId} belongs to another user; choose another number`)
  }

  /**
   * Records the user of a producer or idempotency key, before its first message shows the producer id to other users.
   * It takes capacity of that user.
   */
  #keepOwner(connection: Connection, user: string | null, producerId: number, nowMs: number): void {
    if (connection.ownedProducerId === producerId || producerId === 0) return
    connection.ownedProducerId = producerId
    const { state, queue } = this.#context
    if (user === null || state.producerOwners.of(producerId) === user) return
    queue.appendControl([{ kind: 'producerOwner', producerId, user }], nowMs)
  }

  #refusalOfProducer(table: ProducerTable, user: string | null, nowMs: number): GomqError | undefined {
    this.#forgetProducers(table, nowMs)
    return this.#context.budget.capacities[table].refusalOf(user, { count: 1, extraBytes: 0 })
  }

  /** Records an appended batch in the state of its producer. */
  #remember(batch: Uint8Array, nowMs: number, table: ProducerTable = 'producers'): void {
    this.#context.state.producers.applyBatch(batch, this.#context.delivery.highWatermark, table)
    this.#forgetProducers('producers', nowMs)
    this.#forgetProducers('keys', nowMs)
  }

  /** If there are too many producers, forgets those that have been idle for longest, but only after an hour. */
  #forgetProducers(table: ProducerTable, nowMs: number): void {
    const { state, queue, delivery, budget } = this.#context
    const { producers } = state
    const [capacity, held, inherited] = [budget.capacities[table], producers.held[table], producers.inherited[table]]
    if (nowMs < this.#nextCheckMs[table] || held.count === 0) return
    const isCrowded = held.count + inherited.count > PRODUCERS_CROWDED_SHARE * capacity.fixedCountMax
    if (!isCrowded && capacity.fill <= PRODUCERS_CROWDED_SHARE && !capacity.isFull) return
    const among = isCrowded ? [held, inherited] : [held]
    const seenMs = nowMs - PRODUCER_KEPT_MS
    const producerIds = producers.longestIdle(PRODUCERS_FORGOTTEN_AT_ONCE, seenMs, delivery.highWatermark, among)
    this.#nextCheckMs[table] = producerIds.length === 0 ? nowMs + PRODUCERS_CHECK_MS : Number.POSITIVE_INFINITY
    if (producerIds.length === 0) return
    queue.appendControl([{ kind: 'forgetProducers', producerIds }], nowMs, () => {
      this.#nextCheckMs[table] = 0
    })
  }

  /** Makes a QoS 0 batch transient, if groups want it only by default. @returns whether it must be stored */
  #keepForGroups(batch: Uint8Array, topic: string): boolean {
    const keptMs = this.#context.qos0KeptMsOf(topic)
    if (keptMs === 0 || !Number.isFinite(keptMs)) return keptMs > 0
    const { outbox, crc32 } = this.#context.options
    if (outbox.isDiskShort?.()) return false
    limitLife(batch, TRANSIENT_TTL_MS, crc32)
    return true
  }

  /**
   * Delivers an unlogged batch to the current subscribers and groups.
   * @param publisherId  its connection; 0: none
   */
  #fanOut(published: Uint8Array, topic: string, publisherId: number): void {
    const batch = this.#context.failFast.withoutEarlyReports(published, topic)
    if (batch === undefined) return
    this.#context.delivery.fanOut(batch, topic, publisherId)
    this.#context.shareUnlogged(batch, topic)
  }

  /**
   * Makes an unlogged batch wait until the earlier messages of its publisher have committed.
   * @returns whether it waits
   */
  #follows({ id, followsTo, followers, unlogged }: Connection, batch: Uint8Array, topic: string): boolean {
    if (followsTo <= this.#context.delivery.highWatermark) return false
    if (followers.length >= QOS0_WAITING_MAX || batch.byteLength > QOS0_WAITING_BYTES_MAX) {
      // All waiting batches are sent now. They overtake the stored messages, but keep their own order [MQTT-4.6.0-6].
      for (const send of unlogged.splice(0)) send()
      return false
    }
    const send = () => this.#fanOut(batch, topic, id)
    unlogged.push(send)
    followers.push(() => {
      // Otherwise the batch was already sent.
      if (unlogged[0] === send) unlogged.shift()!()
    })
    return true
  }

  #drop(connection: Connection, batch: Uint8Array, error: GomqError, nowMs: number): void {
    this.#dropped += recordCountOf(batch)
    if (nowMs < connection.nextRefusalMs) return
    connection.nextRefusalMs = nowMs + REFUSAL_INTERVAL_MS
    this.#context.send(connection.id, errorPacketOf(0, error))
  }

  /**
   * Why the batch must not be published; undefined if it may.
   * @param connection  undefined: the broker itself publishes
   * @param retained    as in {@link fitsRetainedLimit}
   */
  #refusal(
    connection: Connection | undefined,
    batch: Uint8Array,
    name: string,
    retained?: Set<string>,
    isJob = false,
  ): GomqError | undefined {
    const { authorizer } = this.#context
    // The permissions for a delayed message are those for the topic to which it will be published.
    const topic = publishedTopicOf(batch, name)
    const isOwn = connection !== undefined && isBridgeState(name, connection.clientId)
    if (topic.startsWith('$') && !isOwn && !(isJob && isOfQueue(topic)))
      return new GomqError('NOT_AUTHORIZED', `topics that begin with '$' belong to the broker; publish to another`)
    if (isDelayed(batch) && signedUserOf(connection?.identity.user))
      return new GomqError('NOT_AUTHORIZED', 'a signed token cannot delay a message; publish it without $delayed')
    const refusal =
      connection &&
      ((isOwn ? undefined : authorizer.mayPublish(connection.identity, topic)) ?? this.#refusalToAsk(connection, batch))
    if (refusal !== undefined || !(attributesOf(batch) & Attribute.RETAIN)) return refusal
    return this.#refusalToRetain(batch, topic, connection?.identity.user ?? null, retained)
  }

  /** Clears the retain flag if the limit of retained topics has no capacity for the batch. @returns whether it did */
  #clearRetainBeyondLimit(batch: Uint8Array, name: string, user: string | null): boolean {
    if (!(attributesOf(batch) & Attribute.RETAIN)) return false
    if (this.#refusalToRetain(batch, publishedTopicOf(batch, name), user) === undefined) return false
    clearRetain(batch, this.#context.options.crc32)
    return true
  }

  /**
   * Why a batch cannot be stored because of its delay; undefined: it can.
   * @param countBefore  number of delayed messages in the earlier batches of its unit
   */
  #refusalToDelay(batch: Uint8Array, user: string | null, countBefore: number, nowMs: number): GomqError | undefined {
    const delayMs = dueMsOf(batch, nowMs) - nowMs
    if (delayMs > DELAY_MS_MAX)
      return new GomqError(
        'INVALID_ARGUMENT',
        `the ${nounsOf(topicOf(batch)).message} is to be delivered in ${Math.round(delayMs / 86_400_000)} days; at most ten years are possible`,
      )
    return this.#context.budget.capacities.delays.book(user, {
      count: countBefore + recordCountOf(batch),
      extraBytes: 0,
    })
  }

  /** The error if a message of the batch asks for replies on a topic to which the client has no permission. */
  #refusalToAsk({ identity, isOwn }: Connection, batch: Uint8Array): GomqError | undefined {
    const { authorizer, options, state } = this.#context
    if (isOwn || (identity.user === null && state.users.count === 0)) return undefined
    for (const topic of replyTopicsIn(batch, options.inflate, signedUserOf(identity.user) !== undefined)) {
      const refusal = refusalToAsk(new Principal(authorizer, identity), topic, state.users)
      if (refusal !== undefined) return refusal
    }
    return undefined
  }

  /**
   * Whether the number of topics with a retained message stays within the limit.
   * @param together  for batches that will be appended together: the topics that get their first retained message from
   *   the earlier of these batches. This call adds `topic` if `batch` is its first retained message
   */
  fitsRetainedLimit(batch: Uint8Array, topic: string, together?: Set<string>): boolean {
    return this.#refusalToRetain(batch, topic, null, together) === undefined
  }

  #refusalToRetain(
    batch: Uint8Array,
    topic: string,
    user: string | null,
    together?: Set<string>,
  ): GomqError | undefined {
    const { delivery, budget, queue, state } = this.#context
    const { comingRetained } = queue
    if (state.retained.offsetOf(topic) !== undefined || comingRetained.has(topic) || isClearing(batch)) return undefined
    if (together?.has(topic)) return undefined
    // The topics that have not committed count as long as this one.
    const count = 1 + comingRetained.size + (together?.size ?? 0)
    const extraBytes = count * extraBytesOfRetained(topic)
    const capacity = budget.capacities.retained
    // A retained message has no user, so this table has no reserve. Signed tokens leave as much of it to the others.
    const refusalNow = () =>
      signedUserOf(user) && capacity.fillOf(capacity.totalWith({ count, extraBytes })) > 1 - TABLE_RESERVE_SHARE
        ? tableFull(
            'the topics with a retained message are near their limit, and the rest is for stored users; clear some',
          )
        : capacity.refusalOf(null, { count: 1, extraBytes }, count - 1)
    if (refusalNow() !== undefined) state.forgetExpired(delivery.nowMs)
    const refusal = refusalNow()
    if (refusal === undefined) together?.add(topic)
    return refusal
  }
}

/** The user for whom a connection publishes. A connection inside the broker serves many. */
export function publisherOf(
  connection: Connection | undefined,
  packet: { readonly user?: string | null | undefined },
): string | null {
  return connection === undefined || connection.isOwn ? (packet.user ?? null) : connection.identity.user
}

/** The session key of a publisher. A request over HTTP has only a user. */
export function publisherKeyOf(connection: Connection | undefined, user: string | null): string {
  return connection === undefined || connection.isShared ? sessionKeyOf(user, '') : connection.clientId
}

/** The error for a producer that has reached a reserved epoch. Its client must use another producer id. */
function reservedEpoch(producerId: number): GomqError {
  return new GomqError(
    'OUT_OF_SEQUENCE',
    `producer ${producerId} publishes with one of the last two epochs, which are for the broker's own use; begin again with another producer id`,
  )
}
