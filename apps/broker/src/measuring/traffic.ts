import { countOf } from '@gomq/engine'
import { type EngineAnswer, type EngineRequest, PacketType, recordCountOf, SessionPacketType } from '@gomq/protocol'
import type { Stats } from './stats.js'
import type { TopicCounts } from './topic-counts.js'

/** Counts the traffic of the clients of one protocol. */
export class Traffic {
  receivedBytes = 0
  sentBytes = 0
  /** Number of clients connected now. */
  clients = 0
  /** Total number of accepted connections. */
  connections = 0
  readonly #topics: TopicCounts
  #receivedPackets = 0
  #sentPackets = 0
  #publishedMessages = 0
  #publishedBytes = 0
  #deliveredMessages = 0
  #deliveredBytes = 0

  /** @param topics  counts by topic, of all protocols */
  constructor(topics: TopicCounts) {
    this.#topics = topics
  }

  /** All counts since the broker became leader, and the current number of clients. */
  get stats(): Readonly<Record<string, number>> {
    return {
      clients: this.clients,
      acceptedConnections: this.connections,
      receivedBytes: this.receivedBytes,
      sentBytes: this.sentBytes,
      receivedPackets: this.#receivedPackets,
      sentPackets: this.#sentPackets,
      publishedMessages: this.#publishedMessages,
      publishedBytes: this.#publishedBytes,
      deliveredMessages: this.#deliveredMessages,
      deliveredBytes: this.#deliveredBytes,
    } satisfies Stats
  }

  /** @internal */
  get publishedMessages(): number {
    return this.#publishedMessages
  }

  /** Counts a packet from a client. If `isRefused`, its messages do not count as published. */
  handleRequest(packet: EngineRequest, isRefused: boolean): void {
    this.#receivedPackets++
    if (isRefused) return
    const { type } = packet
    if (
      type === PacketType.PUBLISH ||
      type === SessionPacketType.PUBLISH_ONCE ||
      type === PacketType.PUBID ||
      type === PacketType.PUBIDS
    )
      this.handlePublished(packet.batch)
    else if (type === PacketType.TRANSACT) for (const batch of packet.batches) this.handlePublished(batch)
  }

  /** Counts the stored batches of a PUBLIST. A refusal leaves a gap in the sequence, so they come first. @internal */
  handleList(publishes: readonly { readonly batch: Uint8Array }[], refusalCount: number): void {
    for (let i = 0; i < publishes.length - refusalCount; i++) this.handlePublished(publishes[i]!.batch)
  }

  /** Counts a packet to a client, and returns the number of messages in it. */
  handleAnswer(packet: EngineAnswer): number {
    this.#sentPackets++
    if (packet.type !== PacketType.DELIVER && packet.type !== PacketType.DISPATCH) return 0
    const messages = messageCountOf(packet)
    this.#deliveredMessages += messages
    this.#deliveredBytes += packet.payload.byteLength
    return messages
  }

  handlePublished(batch: Uint8Array): void {
    this.#publishedMessages += recordCountOf(batch)
    this.#publishedBytes += batch.byteLength
    this.#topics.handlePublished(batch)
  }
}

/** Number of messages that a packet delivers. */
export function messageCountOf(packet: EngineAnswer): number {
  if (packet.type !== PacketType.DELIVER && packet.type !== PacketType.DISPATCH) return 0
  return packet.ranges === null ? recordCountOf(packet.payload) : countOf(packet.ranges)
}
