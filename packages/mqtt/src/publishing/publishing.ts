import {
  type Crc32,
  type EngineAnswer,
  GomqError,
  NO_CALL_ID,
  PacketType,
  SessionPacketType,
  TOPIC_LEVELS_MAX,
  validateTopicName,
} from '@gomq/protocol'
import { MqttError } from '../codec/mqtt-error.js'
import type { MqttAnswer, MqttPublish } from '../codec/mqtt-packet.js'
import { ReasonCode, reasonCodeOf } from '../codec/reason-code.js'
import type { Mqtt5Link } from '../mqtt5/mqtt5-link.js'
import type { PacketIdLog } from '../packet-id-log.js'
import type { Refusal, Requests } from '../requests.js'
import { BatchGatherer, type GatheredBatch } from './batch-gatherer.js'
import type { PublisherTag } from './publisher-tag.js'
import { refusalLetter, topicOfPermission } from './refusal-letter.js'

/**
 * Fields of a request with a `dedupeId` that are the same for all MQTT messages. `callId` is constant, because MQTT
 * clients are not told that a message is a duplicate. `heldMs` is 0, because they do not say when they first sent it.
 */
const ONE_CALL = { callId: NO_CALL_ID, heldMs: 0, isReplacing: false }

/** Handles PUBLISH and PUBREL: gathers messages into batches, and answers when the batches are stored. */
export class Publishing {
  readonly #gatherer: BatchGatherer
  readonly #requests: Requests
  readonly #packetIds: PacketIdLog
  readonly #send: (packet: MqttAnswer) => void
  /** Packet ids of QoS 2 messages that the client has not released; true once the message is stored [MQTT-4.3.3-2]. */
  readonly #received = new Map<number, boolean>()

  readonly #onRefused: (refusal: Refusal) => void
  /** Largest payload that the broker accepts, in bytes. */
  messageBytesMax: number = Number.POSITIVE_INFINITY
  #clientId = ''
  /** MQTT 5 only. */
  #link: Mqtt5Link | undefined

  /** @param onRefused  called for each refused message or batch, for logging */
  constructor(
    crc32: Crc32,
    requests: Requests,
    packetIds: PacketIdLog,
    send: (packet: MqttAnswer) => void,
    onRefused: (refusal: Refusal) => void,
  ) {
    this.#gatherer = new BatchGatherer(crc32)
    this.#requests = requests
    this.#packetIds = packetIds
    this.#send = send
    this.#onRefused = onRefused
  }

  /**
   * Called when the client's CONNECT has been read, before any message.
   * @param link  only for MQTT 5
   */
  handleConnect(clientId: string, tag: PublisherTag, link: Mqtt5Link | undefined): void {
    this.#clientId = clientId
    this.#gatherer.tag = tag
    this.#link = link
  }

  /** Restores the session's unreleased QoS 2 packet ids. Their messages are already stored. */
  restore(received: readonly number[]): void {
    for (const packetId of received) this.#received.set(packetId, true)
  }

  /**
   * Handles PUBLISH. MQTT 5 clients are told why a message is beyond a limit. Older clients cannot be notified, and
   * would send it for ever, so it is stored as a dead letter and acknowledged.
   * @param cutBytes  bytes of the payload that were not read, because it is too large
   * @throws GomqError  the connection must close; the error says why
   */
  publish(packet: MqttPublish, cutBytes: number, nowMs: number): void {
    const whole = this.#link === undefined ? packet : this.#link.receive(packet)
    const payloadBytes = whole.payload.byteLength + cutBytes
    const refusal = limitRefusal(whole.topic, payloadBytes, this.messageBytesMax)
    if (refusal !== undefined) {
      if (this.#link !== undefined || whole.qos === 0) return this.#drop(whole, refusal)
      return this.#takeAsLetter(whole, payloadBytes, refusal.message, nowMs)
    }
    try {
      this.#link?.check(whole)
      this.#take(whole, nowMs)
    } catch (error) {
      const isOfMessage = error instanceof MqttError || (error instanceof GomqError && error.code === 'LIMIT_EXCEEDED')
      if (!isOfMessage || whole.qos === 0 || this.#link === undefined) throw error
      this.#drop(whole, error instanceof MqttError ? error : new MqttError(ReasonCode.QUOTA_EXCEEDED, error.message))
    }
  }

  /** Stores a dead letter in place of a message, and acknowledges the message when the letter is stored. */
  #takeAsLetter(packet: MqttPublish, payloadBytes: number, cause: string, nowMs: number): void {
    this.#onRefused({ code: 'LIMIT_EXCEEDED', message: cause })
    const facts = { cause, clientId: this.#clientId, payloadBytes, messageBytesMax: this.messageBytesMax }
    this.#take(refusalLetter(packet, facts), nowMs, topicOfPermission(packet.topic))
  }

  /** @throws GomqError INVALID_TOPIC  the connection closes [MQTT-3.3.2-2] */
  #take(packet: MqttPublish, nowMs: number, refusedTopic?: string): void {
    const { topic, qos, messageId } = packet
    validateTopicName(topic)
    if (qos === 2) {
      const isSafe = this.#received.get(messageId!)
      if (isSafe === true) this.#send({ cmd: 'pubrec', messageId: messageId! })
      if (isSafe !== undefined) return
      this.#received.set(messageId!, false)
    }
    this.#gatherer.add(packet, nowMs, refusedTopic)
  }

  /** Handles PUBREL and answers with PUBCOMP. After that the client may use the packet id again. */
  release(messageId: number): void {
    const complete = () => this.#send({ cmd: 'pubcomp', messageId })
    if (this.#received.delete(messageId)) this.#packetIds.release(messageId, complete)
    else complete()
  }

  /** Passes the gathered batches to the engine. */
  flush(nowMs: number): void {
    for (const gathered of this.#gatherer.take(nowMs)) {
      const { batch, qos, packetIds, dedupe, refusedTopic } = gathered
      const isRetainOptional = this.#link === undefined
      const isKept = qos === 2 && this.#packetIds.isKept
      const identity = dedupe && { ...dedupe, ...ONE_CALL }
      if (qos === 0) this.#requests.push({ type: PacketType.PUBLISH, requestId: 0, batch })
      else
        this.#requests.ask(
          (requestId) =>
            isKept
              ? {
                  type: SessionPacketType.PUBLISH_ONCE,
                  requestId,
                  batch,
                  packetIds,
                  dedupe: identity,
                  isRetainOptional,
                  refusedTopic,
                }
              : identity !== undefined
                ? { type: PacketType.PUBID, requestId, ...identity, batch }
                : { type: PacketType.PUBLISH, requestId, batch, isRetainOptional, refusedTopic },
          (answer) => this.#answer(answer, gathered),
        )
    }
  }

  /**
   * Answers the client after the engine has stored or refused a batch. MQTT 5 clients are told the reason for a
   * refusal. MQTT 3.1.1 cannot report one: if the client may not publish the message, it is acknowledged and dropped
   * [MQTT-3.3.5-2]. After any other error the connection closes, so that the client does not assume that the message is
   * stored.
   * @throws GomqError  the connection must close; the error says why
   */
  #answer(answer: EngineAnswer, { qos, packetIds }: GatheredBatch): void {
    if (answer.type === PacketType.ERROR) {
      this.#onRefused(answer)
      const reasonCode = reasonCodeOf(answer.code, 'publish')
      if (this.#link !== undefined) {
        for (const messageId of packetIds) this.#refuse(qos, messageId, reasonCode, answer.message)
        return
      }
      if (answer.code !== 'NOT_AUTHORIZED') throw new GomqError(answer.code, answer.message)
    }
    for (const messageId of packetIds) {
      if (qos === 2) this.#received.set(messageId, true)
      this.#send({ cmd: qos === 2 ? 'pubrec' : 'puback', messageId })
    }
  }

  #drop({ qos, messageId }: MqttPublish, { reasonCode, message }: MqttError): void {
    this.#onRefused({ code: 'LIMIT_EXCEEDED', message })
    if (qos > 0) this.#refuse(qos, messageId!, reasonCode, message)
  }

  /** Tells an MQTT 5 client why a message was not published. The client may use the packet id again. */
  #refuse(qos: number, messageId: number, reasonCode: number, reasonString: string): void {
    if (qos === 2) this.#received.delete(messageId)
    this.#send({ cmd: qos === 2 ? 'pubrec' : 'puback', messageId, reasonCode, properties: { reasonString } })
  }
}

/**
 * The error for a message that exceeds a limit of this broker which the MQTT specification does not have. Undefined if
 * the message is within these limits.
 */
function limitRefusal(topic: string, payloadBytes: number, messageBytesMax: number): MqttError | undefined {
  if (payloadBytes > messageBytesMax)
    return new MqttError(
      ReasonCode.QUOTA_EXCEEDED,
      `a message to ${JSON.stringify(topic.slice(0, 80))} has ${payloadBytes} bytes; the limit is ${messageBytesMax}; raise --message-bytes-max`,
    )
  if (topic.length < TOPIC_LEVELS_MAX || topic.split('/').length <= TOPIC_LEVELS_MAX) return undefined
  return new MqttError(
    ReasonCode.TOPIC_NAME_INVALID,
    `the topic ${JSON.stringify(topic.slice(0, 80))} has more than ${TOPIC_LEVELS_MAX} levels`,
  )
}
