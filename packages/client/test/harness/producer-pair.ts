import { type ErrorCode, type Packet, PacketType, type PublishPacket } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { Producer, type ProducerPort } from '../../src/session/publishing/producer.js'
import type { PublishAck } from '../../src/session/publishing/publish-batch.js'
import { message, Outcome } from './messages.js'
import { ModelBroker } from './model-broker.js'

/** A producer with a window of four batches, and a model of its broker. The test carries the packets between them. */
export function producerPair(bufferBytesMax: number = 1024 * 1024, port: Partial<ProducerPort> = {}) {
  const sent: PublishPacket[] = []
  /** The number of batches in each packet so far. `sent` has the batches of a list one by one. */
  const packetSizes: number[] = []
  const line = { isOpen: true, nowMs: 1000 }
  let id = 0
  const producer = new Producer({
    random: new SeededRandom(1),
    crc32,
    bufferBytesMax,
    patientTimeoutMs: 30_000,
    wallMs: (nowMs) => nowMs,
    nextRequestId: () => ++id,
    send: (packet: Packet) => {
      const publishes = packet.type === PacketType.PUBLIST ? packet.publishes : [packet as PublishPacket]
      packetSizes.push(publishes.length)
      for (const each of publishes) sent.push({ type: PacketType.PUBLISH, ...each })
    },
    isWritable: () => line.isOpen,
    ...port,
  })
  const broker = new ModelBroker()
  const answer = (refusal: ErrorCode | null = null): void => {
    for (const packet of sent.splice(0)) reply(broker.handlePublish(packet, refusal))
  }
  /** Sends and answers batches until nothing waits. */
  const answerAll = (): void => {
    for (; !producer.isIdle; answer()) producer.flush()
  }
  const reply = (packet: Packet | undefined): void => {
    if (packet?.type === PacketType.PUBACK) producer.handlePuback(packet)
    if (packet?.type === PacketType.ERROR) producer.handleRefused(packet, line.nowMs)
  }
  const publish = (topic: string, value: string, init = {}, nowMs = 1000): Outcome<PublishAck> => {
    const outcome = new Outcome<PublishAck>()
    if (producer.publish(message(topic, value, init), outcome, nowMs)) producer.flush()
    return outcome
  }
  producer.handleConnected(4)
  return { producer, sent, packetSizes, line, broker, answer, answerAll, reply, publish }
}
