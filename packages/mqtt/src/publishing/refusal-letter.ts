import { DELAYED_PREFIX, REFUSED_TOPIC, validateTopicName } from '@gomq/protocol'
import type { MqttPublish } from '../codec/mqtt-packet.js'
import { LETTER_BEGINNING_BYTES, LETTER_TOPIC_LENGTH_MAX } from '../limits.js'

/** Why a message cannot be stored in its topic, and who has sent it. */
export interface LetterFacts {
  readonly cause: string
  readonly clientId: string
  /** Size of the whole payload, of which the packet may have only the beginning. */
  readonly payloadBytes: number
  readonly messageBytesMax: number
}

/** The dead letter that is stored in place of a message. It has the QoS and packet id of the message. */
export function refusalLetter(packet: MqttPublish, facts: LetterFacts): MqttPublish {
  const { cause, clientId, payloadBytes, messageBytesMax } = facts
  const keptBytes = payloadBytes > messageBytesMax ? Math.min(LETTER_BEGINNING_BYTES, messageBytesMax) : payloadBytes
  const userProperties: [string, string][] = [
    ['dead-cause', cause],
    ['dead-topic', packet.topic.slice(0, LETTER_TOPIC_LENGTH_MAX).replace(/\p{Surrogate}$/u, '')],
    ['dead-client', clientId],
    ['dead-bytes', String(payloadBytes)],
  ]
  const payload = packet.payload.subarray(0, keptBytes)
  return { ...packet, topic: REFUSED_TOPIC, payload, retain: false, properties: { userProperties } }
}

/**
 * The topic to which the client must be allowed to publish a message with this topic name, which may have any number of
 * levels.
 * @throws GomqError INVALID_TOPIC  the name breaks the specification
 */
export function topicOfPermission(name: string): string {
  validateTopicName(name.replaceAll('/', ' '))
  return name.startsWith(DELAYED_PREFIX) ? name.slice(name.indexOf('/', DELAYED_PREFIX.length) + 1) : name
}
