import {
  Attribute,
  appendTimeMsOf,
  type DeliverPacket,
  type DispatchPacket,
  NO_OFFSET,
  type Offset,
  OffsetRanges,
  type SentPacketId,
  ttlMsOf,
} from '@gomq/protocol'
import { forbidden } from '../codec/mqtt-error.js'
import type { MqttAnswer, MqttConfirmation, MqttMessage, Qos } from '../codec/mqtt-packet.js'
import { ReasonCode } from '../codec/reason-code.js'
import { RESTORED_FREED_AT_ONCE } from '../limits.js'
import type { Mqtt5Link, Mqtt5Message } from '../mqtt5/mqtt5-link.js'
import type { PacketIdLog } from '../packet-id-log.js'
import type { PublisherTag } from '../publishing/publisher-tag.js'
import type { ClientSubscription } from './client-subscription.js'
import type { ClientSubscriptions } from './client-subscriptions.js'
import type { DeliveredBatch, DeliveredBatches } from './delivered-batch.js'
import { LaggingFilters } from './lagging-filters.js'
import { OverlappingFilters } from './overlapping-filters.js'
import { SharedSubscription } from './shared-subscription.js'

/** Highest packet id [MQTT-2.3.1-1]. */
export const PACKET_ID_MAX = 0xffff

const PUBREC_FOR_QOS_1 = 'PUBREC answers a message of QoS 1'

const TOO_LARGE = {
  reasonCode: ReasonCode.PACKET_TOO_LARGE,
  properties: { reasonString: 'the message is larger than the Maximum Packet Size of the MQTT client' },
}

/** Names a copy of a message by its offset and {@link ClientSubscriptions.tagOf tag}. With tag 0 it is the offset. */
type MessageKey = Offset | string

function keyOf(offset: Offset, tag: number): MessageKey {
  return tag === 0 ? offset : `${offset} ${tag}`
}

/** A message, as one subscription delivered it. A message that matches several subscriptions has several copies. */
interface Copy {
  readonly subscription: ClientSubscription
  readonly offset: Offset
  readonly tag: number
  readonly key: MessageKey
  readonly bytes: number
}

/** A message that has a packet id. */
interface Inflight {
  readonly key: MessageKey
  readonly qos: Qos
  /** One copy for each subscription that must be notified when the client acknowledges the message. */
  copies: Copy[]
  /** QoS 2: the client has the message, and PUBREL was sent or is about to be. */
  isReceived: boolean
  /** QoS 2: the client has answered PUBREL. */
  isCompleted: boolean
  /**
   * QoS 2: the number of subscriptions that may redeliver the message, because they have not reached it or their
   * acknowledgement is not stored yet. While it is above 0, the packet id stays in use, so that a redelivery is
   * recognised and not sent to the client again.
   */
  repeaters: number
}

/**
 * A message that waits for a free packet id, or for space within the client's receive maximum. With QoS 0 it only waits
 * for earlier messages of its topic.
 */
interface Waiting extends Pick<Inflight, 'key' | 'copies'> {
  readonly message: MqttMessage
}

/** What the messages of one DELIVER have in common for MQTT 5. */
interface Mqtt5Batch {
  readonly link: Mqtt5Link
  readonly batch: DeliveredBatch
  /** When the messages expire, in ms since 1970; infinity: never. */
  readonly expiresMs: number
  /** The number of the attempt, for stored messages of a group. */
  readonly attempt: number | undefined
}

/** Pairs of a message's key and its packet id. */
export type PacketIdsByKey = Iterable<readonly [MessageKey, number]>

/**
 * Sends the engine's deliveries to the client. A message is sent once in each lane, however many subscriptions match,
 * and is tracked until the client has acknowledged it.
 */
export class Deliveries {
  readonly #batches: DeliveredBatches
  readonly #subscriptions: ClientSubscriptions
  readonly #lagging: LaggingFilters
  readonly #overlapping: OverlappingFilters
  readonly #log: PacketIdLog
  readonly #send: (packet: MqttAnswer) => void
  readonly #inflight = new Map<number, Inflight>()
  /** Number of `#inflight` messages that the client has completed. They do not count towards its receive maximum. */
  #completed = 0
  readonly #packetIds = new Map<MessageKey, number>()
  /** Packet ids of the last connection, for messages that are delivered again [MQTT-4.4.0-1]. */
  readonly #remembered = new Map<MessageKey, number>()
  readonly #rememberedIds = new Set<number>()
  /** The ids in `#rememberedIds` that are stored in the log (QoS 2). */
  readonly #loggedIds = new Set<number>()
  #waiting: Waiting[] = []
  /** The messages in `#waiting` that have an offset. */
  readonly #waitingByKey = new Map<MessageKey, Waiting>()
  /** The last message of each topic in `#waiting`. */
  readonly #waitingByTopic = new Map<string, Waiting>()
  /**
   * Packet ids of QoS 2 messages that the client confirmed on an earlier connection, and that may still be redelivered.
   */
  readonly #restored: number[] = []
  #lastPacketId = 0
  /** The tag that identifies the client's own messages; undefined if the client cannot use `noLocal`. */
  ownTag: PublisherTag | undefined
  /** MQTT 5 only. */
  #link: Mqtt5Link | undefined
  /** Maximum number of unacknowledged QoS 1 and 2 messages. */
  #inflightMax = PACKET_ID_MAX

  constructor(
    batches: DeliveredBatches,
    subscriptions: ClientSubscriptions,
    log: PacketIdLog,
    send: (packet: MqttAnswer) => void,
  ) {
    this.#batches = batches
    this.#subscriptions = subscriptions
    this.#lagging = new LaggingFilters(subscriptions)
    this.#overlapping = new OverlappingFilters(subscriptions, (packet) => this.deliver(packet))
    this.#log = log
    this.#send = send
  }

  /** For an MQTT 5 client, set this before anything is delivered. */
  set link(link: Mqtt5Link) {
    this.#link = link
    this.#inflightMax = link.receiveMaximum
  }

  /**
   * A live view of the packet ids in flight, including those from the last connection whose messages were not
   * redelivered yet.
   */
  get packetIds(): PacketIdsByKey {
    const parts = [this.#packetIds, this.#remembered]
    return {
      *[Symbol.iterator]() {
        for (const part of parts) yield* part
      },
    }
  }

  /**
   * The offsets that are in flight or wait for space, as flat half-open ranges by subscription id. Durable
   * subscriptions and groups are left out, because the engine gets their acknowledgements.
   * @internal
   */
  unackedOffsets(): Map<number, number[]> {
    const byId = new Map<number, OffsetRanges>()
    for (const { copies } of [...this.#inflight.values(), ...this.#waiting])
      for (const { subscription, offset } of copies) {
        if (subscription.name !== null || offset < 0) continue
        if (!byId.has(subscription.id)) byId.set(subscription.id, new OffsetRanges())
        byId.get(subscription.id)!.add(offset, offset + 1)
      }
    return new Map([...byId].map(([id, offsets]) => [id, offsets.toArray()]))
  }

  /** Frees the packet ids that were kept for a subscription that has caught up or ended. */
  freePassed(): void {
    this.#lagging.check()
    if (this.#isStuck) this.#startRemembered()
    // The subscriptions need packet ids to catch up. The oldest messages are the least likely to be redelivered.
    if (this.#isStuck) this.#freeRestored(RESTORED_FREED_AT_ONCE)
  }

  /** Whether all packet ids are in use, and no answer of the client will free one. */
  get #isStuck(): boolean {
    return this.#waiting.length > 0 && this.#inflight.size === this.#completed
  }

  /** Lets the messages that have a packet id from the last connection pass those that wait for one. */
  #startRemembered(): void {
    const rankOf = ({ key }: Waiting) => (this.#remembered.has(key) ? 0 : 1)
    this.#waiting.sort((a, b) => rankOf(a) - rankOf(b))
    this.#startWaiting()
  }

  /** Stops keeping the packet ids of the oldest restored messages for a redelivery. */
  #freeRestored(count: number): void {
    for (const packetId of this.#restored.splice(0, count)) this.#handleSafe(packetId, this.#inflight.get(packetId)!)
  }

  /** Makes new packet ids continue after `packetId`. */
  skipTo(packetId: number): void {
    this.#lastPacketId = packetId
  }

  /**
   * Restores the messages that the session had in flight. Sends PUBREL again for messages that the client has
   * confirmed. The other messages are sent when the engine redelivers them.
   * @param last  the packet ids of the last connection, if this broker still knows them
   */
  restore(sent: readonly SentPacketId[], last: PacketIdsByKey | undefined): void {
    for (const { packetId, offset, isReceived, identifier = 0, filterTag } of sent) {
      const key = keyOf(offset, filterTag ?? identifier)
      if (!isReceived) {
        this.#remember(key, packetId)
        this.#loggedIds.add(packetId)
        continue
      }
      this.#inflight.set(packetId, { key, qos: 2, copies: [], isReceived, isCompleted: false, repeaters: 1 })
      this.#packetIds.set(key, packetId)
      this.#restored.push(packetId)
      this.#send({ cmd: 'pubrel', messageId: packetId })
    }
    for (const [key, packetId] of last ?? [])
      if (!this.#inflight.has(packetId) && !this.#rememberedIds.has(packetId)) this.#remember(key, packetId)
  }

  /** Called when the session's subscriptions have redelivered all unacknowledged messages. */
  handleRestored(): void {
    this.#freeRestored(this.#restored.length)
    const waiting = new Set(this.#waiting.map(({ key }) => this.#remembered.get(key)))
    for (const [key, packetId] of this.#remembered) if (!waiting.has(packetId)) this.#remembered.delete(key)
    for (const packetId of this.#rememberedIds) {
      if (waiting.has(packetId)) continue
      this.#rememberedIds.delete(packetId)
      if (this.#loggedIds.delete(packetId)) this.#discard(packetId)
    }
  }

  /**
   * Sends PUBREL for a QoS 2 message that was removed from the log before the client confirmed it. The client may have
   * the message, and would otherwise treat the next one with the same packet id as a duplicate.
   */
  #discard(packetId: number): void {
    const key = NO_OFFSET
    const inflight: Inflight = { key, qos: 2, copies: [], isReceived: true, isCompleted: false, repeaters: 0 }
    this.#inflight.set(packetId, inflight)
    this.#log.deliver(packetId, () => this.#send({ cmd: 'pubrel', messageId: packetId }))
  }

  /**
   * Sends the messages of a DELIVER packet to the client.
   * @throws GomqError  the batch is damaged
   */
  deliver(packet: DeliverPacket): void {
    const subscription = this.#subscriptions.get(packet.subscriptionId)
    if (subscription === undefined) return
    if (subscription.postponed !== undefined) return void subscription.postponed.push(packet)
    const batch = this.#batches.of(packet)
    const { records } = batch
    const isRetained = subscription.isRetained(records.offsetAt(0))
    const isLive = records.offsetAt(0) === NO_OFFSET && !isRetained
    if (subscription.isRetainedOnly && !isRetained) return this.#finishAll(subscription, batch)
    if (!isRetained && this.#overlapping.postpones(subscription, records.topic, packet, isLive)) return
    subscription.handleDelivered(records.offsetAt(records.count - 1))
    const isOwn = this.ownTag?.isOn(packet.header ?? packet.payload) === true
    if (isOwn && subscription.options.noLocal) return this.#passOver(subscription, batch)
    const mqtt5 = this.#link && this.#mqtt5BatchOf(this.#link, batch, packet)
    const isRepeated = isLive && !this.#overlapping.note(subscription, records.topic, packet.payload)
    for (let i = 0; i < records.count; i++) {
      const offset = records.offsetAt(i)
      const tag = this.#tagOf(subscription, records.topic, offset)
      const copy = { subscription, offset, tag, key: keyOf(offset, tag), bytes: records.bytesAt(i) }
      const payload = isRepeated || this.#isRepeated(copy, records.topic, isOwn) ? undefined : batch.payload(i)
      if (payload === undefined) this.#finishCopy(copy)
      else {
        const message = this.#messageOf(copy, records.topic, records.attributes, payload, isOwn)
        if (mqtt5 === undefined) this.#publish(copy, message)
        else this.#publishTo5(copy, message, mqtt5, i)
      }
    }
  }

  /**
   * Sends the messages of a DISPATCH packet (shared subscription) to the client.
   * @throws GomqError  the batch is damaged
   */
  dispatch(packet: DispatchPacket): void {
    const subscription = this.#subscriptions.get(packet.subscriptionId)
    if (!(subscription instanceof SharedSubscription)) return
    const batch = this.#batches.of(packet)
    const { topic, attributes, count } = batch.records
    const mqtt5 = this.#link && this.#mqtt5BatchOf(this.#link, batch, packet)
    const { qos, options } = subscription
    for (let i = 0; i < count; i++) {
      const offset = subscription.hold(packet, batch.records.offsetAt(i))
      const copy = { subscription, offset, tag: 0, key: offset, bytes: batch.records.bytesAt(i) }
      const payload = batch.payload(i)
      const message: MqttMessage = {
        cmd: 'publish',
        topic,
        payload: payload!,
        qos: Math.min(attributes & Attribute.QOS_MASK, qos) as Qos,
        dup: false,
        retain: options.retainAsPublished && (attributes & Attribute.RETAIN) !== 0,
      }
      if (payload === undefined) this.#finishCopy(copy)
      else if (mqtt5 === undefined) this.#publish(copy, message)
      else this.#publishTo5(copy, message, mqtt5, i)
    }
  }

  /**
   * Called when the client acknowledges a QoS 1 message, or answers it with an error. An unknown packet id is ignored.
   * @throws GomqError PROTOCOL_ERROR  the message has QoS 2
   */
  handlePuback(puback: MqttConfirmation): void {
    const { messageId: packetId, reasonCode = ReasonCode.SUCCESS } = puback
    const inflight = this.#inflight.get(packetId)
    if (inflight === undefined) return
    if (inflight.qos === 2) forbidden('PUBACK answers a message of QoS 2')
    for (const { subscription, offset, bytes } of inflight.copies) {
      if (reasonCode >= ReasonCode.UNSPECIFIED && subscription instanceof SharedSubscription)
        subscription.fail(offset, puback)
      this.#subscriptions.finish(subscription, offset, bytes)
    }
    this.#free(packetId, inflight)
  }

  /**
   * Called when the client refuses a QoS 2 message by a PUBREC with an error. The packet id is freed as soon as no
   * subscription can redeliver the message.
   * @throws GomqError PROTOCOL_ERROR  the message has QoS 1
   */
  handleRefusal(packetId: number): void {
    const inflight = this.#inflight.get(packetId)
    if (inflight?.qos === 1) forbidden(PUBREC_FOR_QOS_1)
    if (inflight === undefined || inflight.isReceived) return
    inflight.isReceived = true
    this.#log.deliver(packetId, () => {
      for (const copy of inflight.copies) this.#finishReceived(packetId, inflight, copy)
      inflight.copies = []
      this.#complete(packetId, inflight)
    })
  }

  /**
   * Called when the client confirms a QoS 2 message. Answers with PUBREL.
   * @throws GomqError PROTOCOL_ERROR  the message has QoS 1
   */
  handlePubrec(packetId: number): void {
    const inflight = this.#inflight.get(packetId)
    if (inflight?.qos === 1) forbidden(PUBREC_FOR_QOS_1)
    const release = () => this.#send({ cmd: 'pubrel', messageId: packetId })
    // An unknown packet id also gets PUBREL, because the client waits for it.
    if (inflight === undefined || inflight.isReceived) return release()
    inflight.isReceived = true
    this.#log.deliver(packetId, () => {
      release()
      for (const copy of inflight.copies) this.#finishReceived(packetId, inflight, copy)
      inflight.copies = []
    })
  }

  /**
   * Called when the client completes a QoS 2 message. The packet id is freed as soon as no subscription can redeliver
   * the message. A PUBCOMP that arrives before PUBREL was sent is ignored.
   * @throws GomqError PROTOCOL_ERROR  the client has not sent PUBREC
   */
  handlePubcomp(packetId: number): void {
    const inflight = this.#inflight.get(packetId)
    if (inflight === undefined) return
    if (!inflight.isReceived) forbidden('PUBCOMP answers a message that has no PUBREC')
    if (inflight.copies.length === 0) this.#complete(packetId, inflight)
  }

  /** The tag of the copy that is already on its way for this subscription, or else the tag for a new copy. */
  #tagOf(subscription: ClientSubscription, topic: string, offset: Offset): number {
    const own = this.#subscriptions.tagOf(subscription, offset)
    const mayBeResent = subscription.isResumed && offset !== NO_OFFSET && offset < subscription.startOffset
    if (own === 0 && !mayBeResent) return own
    const isKnown = (tag: number) => {
      const key = keyOf(offset, tag)
      return this.#packetIds.has(key) || this.#waitingByKey.has(key) || this.#remembered.has(key)
    }
    return this.#subscriptions.tagsInFlightOf(subscription, topic, offset).find(isKnown) ?? own
  }

  #messageOf(copy: Copy, topic: string, attributes: number, payload: Uint8Array, isOwn: boolean): MqttMessage {
    const { subscription, offset, key } = copy
    const { isResumed, options } = subscription
    const isBefore = offset < subscription.startOffset
    const isRemembered = this.#remembered.has(key)
    // A message that has a packet id keeps it, even if its subscription now has QoS 0.
    const granted = Math.max(this.#subscriptions.qosFor(subscription, topic, offset, isOwn), isRemembered ? 1 : 0)
    // The client may already have this message with QoS 2. With a lower QoS it would treat the message as new.
    const qos = this.#wasSentOnce(key) ? 2 : (Math.min(attributes & Attribute.QOS_MASK, granted) as Qos)
    if (!isBefore) subscription.passedTo = offset + 1
    return {
      cmd: 'publish',
      topic,
      payload,
      qos,
      dup: qos > 0 && ((isBefore && isResumed) || isRemembered),
      // The retain flag tells a new subscription that the message is old [MQTT-3.3.1-8, MQTT-3.3.1-9]. Other messages
      // keep the flag only with `retainAsPublished`.
      retain: (options.retainAsPublished || subscription.isRetained(offset)) && (attributes & Attribute.RETAIN) !== 0,
    }
  }

  #publish(copy: Copy, message: MqttMessage): void {
    if (message.qos === 0 && !this.#followsWaiting(copy, message)) return this.#sendQos0(copy, message)
    const { offset, key } = copy
    const waiting = { message, key, copies: [copy] }
    if (this.#waiting.length === 0 && this.#mayStart(key)) return this.#start(waiting)
    this.#waiting.push(waiting)
    this.#waitingByTopic.set(message.topic, waiting)
    if (message.qos > 0 && offset >= 0 && !this.#waitingByKey.has(key)) this.#waitingByKey.set(key, waiting)
  }

  /** Whether a message of QoS 0 would overtake an older value of its topic. A group's messages have no such order. */
  #followsWaiting({ subscription }: Copy, { topic }: MqttMessage): boolean {
    return this.#waiting.length > 0 && !subscription.isShared && this.#waitingByTopic.has(topic)
  }

  #sendQos0({ subscription, offset, bytes }: Copy, message: MqttMessage): void {
    this.#sendInOrder(message)
    this.#subscriptions.finish(subscription, offset, bytes)
  }

  /** Whether the message was in flight with QoS 2 when the last connection ended. */
  #wasSentOnce(key: MessageKey): boolean {
    const packetId = this.#remembered.get(key)
    return packetId !== undefined && this.#loggedIds.has(packetId)
  }

  /**
   * Whether a message of QoS 1 or 2 may be sent now: a packet id is free, and the receive maximum allows it
   * [MQTT-3.3.4-9].
   */
  #mayStart(key: MessageKey): boolean {
    if (this.#inflight.size - this.#completed >= this.#inflightMax) return false
    return this.#inflight.size + this.#rememberedIds.size < PACKET_ID_MAX || this.#remembered.has(key)
  }

  #mqtt5BatchOf(link: Mqtt5Link, batch: DeliveredBatch, packet: DeliverPacket | DispatchPacket): Mqtt5Batch {
    const head = packet.header ?? packet.payload
    const isExpiring = (batch.records.attributes & Attribute.EXPIRING) !== 0
    const expiresMs = isExpiring ? appendTimeMsOf(head) + ttlMsOf(head) : Number.POSITIVE_INFINITY
    const attempt = 'dispatchId' in packet && packet.dispatchId > 0 ? packet.attempt : undefined
    return { link, batch, expiresMs, attempt }
  }

  #publishTo5(copy: Copy, message: MqttMessage, { link, batch, expiresMs, attempt }: Mqtt5Batch, index: number): void {
    const { subscription, offset } = copy
    // Each identifier gets its own copy [MQTT-3.3.4-3, MQTT-3.3.4-5].
    const { subscriptionId } = subscription.options
    if (attempt !== undefined) {
      const common = batch.propertiesWithAttempt(index, attempt)
      const counted: Mqtt5Message = { ...message, common, expiresMs, subscriptionId }
      // The attempt is left out if the message fits only without it.
      if (link.fits(counted)) return this.#publish(copy, counted)
    }
    const whole: Mqtt5Message = { ...message, common: batch.properties(index), expiresMs, subscriptionId }
    if (link.fits(whole)) return this.#publish(copy, whole)
    // A message that is too large for the client is dropped and counts as delivered [MQTT-3.1.2-25]. In a shared
    // subscription it may go to another client instead (section 3.1.2.11.4).
    if (subscription instanceof SharedSubscription) subscription.fail(offset, TOO_LARGE)
    this.#finishCopy(copy)
  }

  /**
   * Skips the client's own messages for a subscription with `noLocal` [MQTT-3.8.3-3]. Other subscriptions may deliver
   * them.
   */
  #passOver(subscription: ClientSubscription, batch: DeliveredBatch): void {
    const last = batch.records.offsetAt(batch.records.count - 1)
    if (last >= subscription.startOffset) subscription.passedTo = last + 1
    this.#finishAll(subscription, batch)
  }

  /** Gives back the credit of messages that this subscription does not send. */
  #finishAll(subscription: ClientSubscription, { records }: DeliveredBatch): void {
    for (let i = 0; i < records.count; i++)
      this.#subscriptions.finish(subscription, records.offsetAt(i), records.bytesAt(i))
  }

  #start({ message, key, copies }: Waiting): void {
    const { offset, tag } = copies[0]!
    const remembered = this.#remembered.get(key)
    const messageId = remembered ?? this.#freePacketId()
    const inflight: Inflight = { key, qos: message.qos, copies, isReceived: false, isCompleted: false, repeaters: 0 }
    this.#inflight.set(messageId, inflight)
    if (message.qos === 2 && this.#log.isKept) {
      const onPassed = () => this.#handleSafe(messageId, inflight)
      if (this.#lagging.waitFor(message.topic, offset, onPassed)) inflight.repeaters++
    }
    if (offset >= 0 && !this.#packetIds.has(key)) this.#packetIds.set(key, messageId)
    const { topic, payload, qos, dup, retain } = message
    const numbered: MqttMessage =
      this.#link === undefined
        ? { cmd: 'publish', topic, payload, qos, dup, retain, messageId }
        : { ...message, messageId }
    if (remembered !== undefined) {
      this.#remembered.delete(key)
      this.#rememberedIds.delete(remembered)
    }
    const isLogged = this.#loggedIds.delete(messageId)
    if (qos < 2 || isLogged) return this.#sendInOrder(numbered)
    this.#log.send(messageId, offset, () => this.#send(numbered), tag)
  }

  /** Sends a message. If an earlier QoS 2 message waits for its packet id to be stored, this message waits, too. */
  #sendInOrder(message: MqttMessage): void {
    if (this.#log.isHoldingMessages) this.#log.sendInOrder(() => this.#send(message))
    else this.#send(message)
  }

  /** Whether the message was already sent to the client, or waits to be sent, because of another subscription. */
  #isRepeated({ subscription, offset, key }: Copy, topic: string, isOwn: boolean): boolean {
    // A client that subscribes gets the retained messages, even if they are in flight.
    if (offset === NO_OFFSET || (subscription.isRetained(offset) && !subscription.isResumed)) return false
    if (this.#packetIds.has(key) || this.#waitingByKey.has(key)) return true
    if (offset < subscription.replaysTo) return false
    return offset >= subscription.startOffset && this.#subscriptions.hasPassed(subscription, topic, offset, isOwn)
  }

  /**
   * Handles a copy that will not be sent to the client: reports it to its subscription as finished. If another copy of
   * the message is in flight or waiting, the report is delayed until the client acknowledges that other copy.
   */
  #finishCopy(copy: Copy): void {
    const { subscription, offset, key, bytes } = copy
    if (offset !== NO_OFFSET && offset >= subscription.startOffset) subscription.passedTo = offset + 1
    const packetId = this.#packetIds.get(key)
    const inflight = packetId === undefined ? undefined : this.#inflight.get(packetId)
    if (inflight?.isReceived && inflight.copies.length === 0) return this.#finishReceived(packetId!, inflight, copy)
    const underWay = inflight ?? this.#waitingByKey.get(key)
    if (underWay === undefined) this.#subscriptions.finish(subscription, offset, bytes)
    else underWay.copies.push(copy)
  }

  /**
   * Finishes a copy of a QoS 2 message that the client has received, so that its subscription does not redeliver it.
   */
  #finishReceived(packetId: number, inflight: Inflight, { subscription, offset, bytes }: Copy): void {
    inflight.repeaters++
    this.#subscriptions.finish(subscription, offset, bytes, () => this.#handleSafe(packetId, inflight))
  }

  #handleSafe(packetId: number, inflight: Inflight): void {
    inflight.repeaters--
    this.#freeReceived(packetId, inflight)
  }

  /** Marks a QoS 2 message as completed: the client has sent PUBCOMP, or has refused the message. */
  #complete(packetId: number, inflight: Inflight): void {
    if (!inflight.isCompleted) this.#completed++
    inflight.isCompleted = true
    this.#freeReceived(packetId, inflight)
    this.#startWaiting()
  }

  #freeReceived(packetId: number, inflight: Inflight): void {
    if (!inflight.isCompleted || inflight.repeaters > 0) return
    this.#log.finish(packetId)
    this.#free(packetId, inflight)
  }

  #free(packetId: number, { key, isCompleted }: Inflight): void {
    this.#inflight.delete(packetId)
    if (isCompleted) this.#completed--
    if (this.#packetIds.get(key) === packetId) this.#packetIds.delete(key)
    this.#startWaiting()
  }

  /**
   * Sends waiting messages while there is space. Messages that expired while they waited are dropped [MQTT-3.3.2-5].
   */
  #startWaiting(): void {
    while (this.#waiting.length > 0) {
      const next = this.#waiting[0]!
      const { topic, qos } = next.message
      if (qos > 0 && !this.#mayStart(next.key)) return
      this.#waiting.shift()
      if (this.#waitingByTopic.get(topic) === next) this.#waitingByTopic.delete(topic)
      if (this.#waitingByKey.get(next.key) === next) this.#waitingByKey.delete(next.key)
      const { subscription } = next.copies[0]!
      // The client has left the group, and another member has the message by now.
      if (subscription.isShared && this.#subscriptions.get(subscription.id) !== subscription) continue
      if (this.#link?.hasExpired(next.message as Mqtt5Message)) for (const copy of next.copies) this.#finishCopy(copy)
      else if (qos === 0) this.#sendQos0(next.copies[0]!, next.message)
      else this.#start(next)
    }
  }

  #remember(key: MessageKey, packetId: number): void {
    this.#remembered.set(key, packetId)
    this.#rememberedIds.add(packetId)
  }

  /** Returns a packet id that is not in use [MQTT-2.3.1-4]. */
  #freePacketId(): number {
    do this.#lastPacketId = this.#lastPacketId === PACKET_ID_MAX ? 1 : this.#lastPacketId + 1
    while (this.#inflight.has(this.#lastPacketId) || this.#rememberedIds.has(this.#lastPacketId))
    return this.#lastPacketId
  }
}
