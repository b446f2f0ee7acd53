import { type ConnackPacket, frameBytesMaxFor, isUtf8, utf8Bytes, validateTopicName } from '@gomq/protocol'
import { encodeAnswer } from '../codec/answer-encoder.js'
import { FieldWriter } from '../codec/field-writer.js'
import { MqttError } from '../codec/mqtt-error.js'
import type { MqttAnswer, MqttConnect, MqttMessage, MqttPublish } from '../codec/mqtt-packet.js'
import { type Properties, withLength, writeProperties } from '../codec/properties.js'
import { ReasonCode } from '../codec/reason-code.js'
import { RECEIVE_MAXIMUM, TOPIC_ALIASES_MAX } from '../limits.js'
import { ReceivedAliases, SentAliases } from './topic-aliases.js'

/** Encoded size of the topic alias property. */
const TOPIC_ALIAS_BYTES = 3

/** A message to an MQTT 5 client, with its properties. */
export interface Mqtt5Message extends MqttMessage {
  /** Properties that every client gets, encoded, without their length. */
  readonly common: Uint8Array
  /** When the message expires, in ms since 1970; infinity: never. */
  readonly expiresMs: number
  /** Identifier of the subscription that this copy is for; 0: none. */
  readonly subscriptionId: number
}

/** The MQTT 5 state of a connection: the limits of both sides, and topic aliases. */
export class Mqtt5Link {
  /** Maximum number of QoS 1 and 2 messages that the client has not acknowledged [MQTT-3.3.4-9]. */
  readonly receiveMaximum: number
  readonly #connect: MqttConnect
  readonly #nowMs: () => number
  readonly #packetBytesMax: number
  readonly #received = new ReceivedAliases()
  readonly #sent: SentAliases
  /** Packet ids of QoS 2 messages from the client for which PUBCOMP was not sent yet. */
  readonly #unfinished = new Set<number>()
  /** Number of QoS 1 messages from the client that have no answer yet. */
  #unanswered = 0

  constructor(connect: MqttConnect, nowMs: () => number) {
    const {
      receiveMaximum = 0xffff,
      packetBytesMax = Number.POSITIVE_INFINITY,
      topicAliasMaximum = 0,
    } = connect.properties
    this.#connect = connect
    this.#nowMs = nowMs
    this.receiveMaximum = receiveMaximum
    this.#packetBytesMax = packetBytesMax
    this.#sent = new SentAliases(topicAliasMaximum)
  }

  /**
   * Returns the properties of CONNACK: the broker's limits, and the values that differ from what the client asked for.
   */
  welcome({ clientId, keepAliveSec, messageBytesMax, sessionExpirySec }: ConnackPacket): Properties {
    const { properties, keepalive } = this.#connect
    return {
      topicAliasMaximum: TOPIC_ALIASES_MAX,
      packetBytesMax: frameBytesMaxFor(messageBytesMax),
      ...(sessionExpirySec !== (properties.sessionExpirySec ?? 0) && { sessionExpirySec }),
      ...(keepAliveSec !== keepalive && { serverKeepAliveSec: keepAliveSec }),
      ...(this.#connect.clientId === '' && { assignedClientId: clientId }),
    }
  }

  /**
   * Resolves the topic alias of a message from the client, and checks the receive maximum and the response topic.
   * @throws MqttError, GomqError  the message breaks the protocol; the connection closes
   */
  receive(packet: MqttPublish): MqttPublish {
    const { topic, qos, messageId, properties } = packet
    if (qos === 1) this.#unanswered++
    else if (qos === 2) this.#unfinished.add(messageId!)
    if (this.#unanswered + this.#unfinished.size > RECEIVE_MAXIMUM)
      throw new MqttError(
        ReasonCode.RECEIVE_MAXIMUM_EXCEEDED,
        `more than ${RECEIVE_MAXIMUM} messages of QoS 1 and 2 are in flight, the receive maximum`,
      )
    const { topicAlias, responseTopic } = properties!
    if (responseTopic !== undefined) validateTopicName(responseTopic)
    if (topicAlias !== undefined) return { ...packet, topic: this.#received.resolve(topic, topicAlias) }
    if (topic === '') throw new MqttError(ReasonCode.PROTOCOL_ERROR, 'a message has neither a topic nor a topic alias')
    return packet
  }

  /** @throws MqttError  the payload is marked as text but is not UTF-8; the connection may stay open */
  check({ payload, properties }: MqttPublish): void {
    if (properties!.payloadFormat === 1 && !isUtf8(payload, 0, payload.byteLength))
      throw new MqttError(
        ReasonCode.PAYLOAD_FORMAT_INVALID,
        'the payload is not valid UTF-8, although its format indicator says so',
      )
  }

  /** Whether the message fits into the client's maximum packet size [MQTT-3.1.2-24, MQTT-3.1.2-25]. */
  fits(message: Mqtt5Message): boolean {
    if (this.#packetBytesMax === Number.POSITIVE_INFINITY) return true
    return packetBytes(message, this.#propertiesOf(message).byteLength) <= this.#packetBytesMax
  }

  /** Whether a message has expired, so that it must not be sent. */
  hasExpired({ expiresMs }: Mqtt5Message): boolean {
    return expiresMs !== Number.POSITIVE_INFINITY && expiresMs <= this.#nowMs()
  }

  /**
   * Prepares a packet for sending: adds a topic alias to PUBLISH, and removes optional properties that do not fit from
   * other packets. Returns undefined if the packet still exceeds the client's maximum packet size [MQTT-3.1.2-24].
   */
  prepare(packet: MqttAnswer): MqttAnswer | undefined {
    if (packet.cmd === 'publish') return this.#prepareMessage(packet as Mqtt5Message)
    const prepared = this.#prepareAnswer(packet)
    return this.#takes(prepared) ? prepared : undefined
  }

  #prepareAnswer(packet: Exclude<MqttAnswer, MqttMessage>): Exclude<MqttAnswer, MqttMessage> {
    if (packet.cmd === 'puback') this.#unanswered--
    else if (packet.cmd === 'pubcomp' || (packet.cmd === 'pubrec' && (packet.reasonCode ?? 0) >= 0x80))
      this.#unfinished.delete(packet.messageId)
    if (!('properties' in packet) || packet.properties === undefined) return packet
    const { reasonString, ...rest } = packet.properties
    const isAlwaysAllowed = packet.cmd === 'connack' || packet.cmd === 'disconnect'
    const isWanted =
      reasonString === undefined || isAlwaysAllowed || this.#connect.properties.requestProblemInformation !== 0
    // A reason is left out if the client does not want it [MQTT-3.1.2-29], or if the packet would be too large
    // [MQTT-3.2.2-19].
    if (isWanted && this.#takes(packet)) return packet
    const short = { ...packet, properties: rest }
    if (packet.cmd !== 'connack' || this.#takes(short)) return short
    // CONNACK is still too large, so the broker's optional limits are left out, too.
    const { topicAliasMaximum: _, packetBytesMax: __, ...needed } = rest
    return { ...packet, properties: needed }
  }

  #takes(packet: Exclude<MqttAnswer, MqttMessage>): boolean {
    return (
      this.#packetBytesMax === Number.POSITIVE_INFINITY || encodeAnswer(packet, 5).byteLength <= this.#packetBytesMax
    )
  }

  #prepareMessage(message: Mqtt5Message): MqttMessage {
    const { topic, payload, qos, dup, retain, messageId } = message
    const properties = this.#propertiesOf(message)
    // This is also checked if the topic already has an alias, because an alias may need more bytes than a short topic.
    const fits = packetBytes(message, properties.byteLength + TOPIC_ALIAS_BYTES) <= this.#packetBytesMax
    const known = fits ? this.#sent.use(topic) : undefined
    const alias = known ?? (fits ? this.#sent.assign(topic) : undefined)
    const encodedProperties = withLength(alias === undefined ? properties : withAlias(alias, properties))
    const base = { cmd: 'publish', topic: known === undefined ? topic : '', payload, qos, dup, retain } as const
    return qos === 0 ? { ...base, encodedProperties } : { ...base, messageId: messageId!, encodedProperties }
  }

  /** Encodes all properties except the topic alias, without their length prefix. */
  #propertiesOf({ common, expiresMs, subscriptionId }: Mqtt5Message): Uint8Array {
    if (expiresMs === Number.POSITIVE_INFINITY && subscriptionId === 0) return common
    const fields = new FieldWriter()
    fields.raw(common)
    if (expiresMs !== Number.POSITIVE_INFINITY)
      writeProperties(fields, { messageExpirySec: toExpirySec(expiresMs - this.#nowMs()) })
    if (subscriptionId > 0) writeProperties(fields, { subscriptionId })
    return fields.take()
  }
}

function withAlias(topicAlias: number, properties: Uint8Array): Uint8Array {
  const fields = new FieldWriter()
  writeProperties(fields, { topicAlias })
  fields.raw(properties)
  return fields.take()
}

/** Size of PUBLISH with this many bytes of properties. */
function packetBytes({ topic, payload, qos }: MqttMessage, propertiesBytes: number): number {
  const rest = 2 + utf8Bytes(topic) + (qos > 0 ? 2 : 0) + propertiesBytes + payload.byteLength
  const remaining = rest + variableBytes(propertiesBytes)
  return 1 + variableBytes(remaining) + remaining
}

function variableBytes(value: number): number {
  return value < 0x80 ? 1 : value < 0x4000 ? 2 : value < 0x20_0000 ? 3 : 4
}

/** Seconds until a message expires, rounded up [MQTT-3.3.2-6]. */
function toExpirySec(leftMs: number): number {
  return Math.min(Math.max(Math.ceil(leftMs / 1000), 1), 0xffff_ffff)
}
