import type { Offset } from '../numbers.js'
import type { DisconnectPacket } from './connection.js'
import type { PubidPacket } from './dedupe.js'
import type { JoinPacket } from './group.js'
import type { Packet } from './packet.js'
import type { PublishPacket } from './publish.js'
import type { SubscribePacket } from './subscribe.js'

/**
 * Types of the packets between the broker's translators, such as that for MQTT, and its engine. They are never sent
 * over the network, and their numbers are above those of {@link PacketType}.
 */
export const SessionPacketType = {
  RESUME: 1001,
  RESUMED: 1002,
  PUBLISH_ONCE: 1003,
  KEEP_PACKET_IDS: 1004,
  SET_EXPIRY: 1005,
  CHANGE_SUBSCRIPTION: 1006,
} as const

/** Makes the engine store the connection's session, and asks for its state. It is the first request after CONNACK. */
export interface ResumePacket {
  readonly type: typeof SessionPacketType.RESUME
  readonly requestId: number
}

/** A QoS 2 message that was sent to the client and whose handshake is not complete. */
export interface SentPacketId {
  readonly packetId: number
  readonly offset: Offset
  /** Whether the client has confirmed the message (PUBREC). The packet id is still in use. */
  readonly isReceived: boolean
  /** The subscription identifier, if the client gets a copy of the message for each. */
  readonly identifier?: number
  /** Names the topic filter, if the client gets this copy for one filter. Unlike the identifier, it never changes. */
  readonly filterTag?: number
}

/** The answer to RESUME, with the stored state of the session. */
export interface ResumedPacket {
  readonly type: typeof SessionPacketType.RESUMED
  readonly requestId: number
  /** Identifies the session. Different users may have the same client id. */
  readonly sessionKey: string
  readonly subscriptions: readonly {
    readonly name: string
    readonly filters: readonly string[]
    readonly qos: number
    /** As in {@link SessionSubscribePacket}. */
    readonly options: number
  }[]
  /** Packet ids of QoS 2 messages from the client that are stored, but that the client has not released yet. */
  readonly received: readonly number[]
  readonly sent: readonly SentPacketId[]
}

/** PUBLISH from a protocol that cannot tell its clients of a refusal. */
export interface SessionPublishPacket extends PublishPacket {
  /** If true, a message beyond the limit of retained topics is stored without being retained. */
  readonly isRetainOptional?: boolean | undefined
  /**
   * Set if the batch is the dead letter for a message that cannot be stored in this topic. The client needs the
   * permission to this topic, and none to that of the batch.
   */
  readonly refusedTopic?: string | undefined
  /** Set by a connection inside the broker: the user for whom it publishes. */
  readonly user?: string | null | undefined
}

/**
 * Publishes a batch of QoS 2 and stores the packet ids of its messages in the session. The log gets both the batch and
 * the ids, or neither. Answered by PUBACK or ERROR.
 */
export interface PublishOncePacket extends Pick<SessionPublishPacket, 'isRetainOptional' | 'refusedTopic'> {
  readonly type: typeof SessionPacketType.PUBLISH_ONCE
  readonly requestId: number
  readonly batch: Uint8Array
  readonly packetIds: readonly number[]
  /** Set if the message has a `dedupeId`. A duplicate message is not stored, but its packet id is. */
  readonly dedupe?: Omit<PubidPacket, 'type' | 'requestId' | 'batch'> | undefined
}

/**
 * Changes of the packet ids that a session keeps for QoS 2. Each list sets the state of its ids. A free id may be
 * reused at once; then it appears in two lists.
 */
export interface PacketIdChanges {
  /** Ids of messages from the client that are stored. */
  readonly received: readonly number[]
  /** Ids of messages from the client that it has released (PUBREL). */
  readonly released: readonly number[]
  /** Messages that are about to be sent to the client. Two numbers each: packet id and offset. */
  readonly sending: readonly number[]
  /** Ids of messages to the client that it has confirmed (PUBREC). */
  readonly delivered: readonly number[]
  /** Ids of messages to the client that it has completed (PUBCOMP). These ids are free. */
  readonly done: readonly number[]
  /** For ids in `sending`, two numbers each: packet id and {@link SentPacketId.identifier}. */
  readonly identifiers?: readonly number[]
  /** For ids in `sending`, two numbers each: packet id and {@link SentPacketId.filterTag}. */
  readonly filterTags?: readonly number[]
}

/** Stores changes of packet ids. Answered by ACKED when they are safe. */
export interface KeepPacketIdsPacket {
  readonly type: typeof SessionPacketType.KEEP_PACKET_IDS
  readonly requestId: number
  readonly changes: PacketIdChanges
}

/**
 * SUBSCRIBE from a protocol whose subscriptions have options that the engine does not know. A durable subscription
 * stores them.
 */
export interface SessionSubscribePacket extends SubscribePacket {
  /** 0 to 2^30 - 1; 0 if missing. */
  readonly options?: number
  /**
   * If true, the subscription covers only those topics of its filters that the user may read. Otherwise it is refused
   * unless the user may read all of them.
   */
  readonly isPartial?: boolean
  /**
   * If true, the client reads all its subscriptions as one stream. A new one then also gets the unlogged messages that
   * still wait for the others, so that it does not overtake them.
   */
  readonly sharesStream?: boolean
}

/**
 * Gives an active durable subscription another QoS and other options. Its deliveries continue, and none is repeated.
 * Answered by ACKED when the change is safe.
 */
export interface ChangeSubscriptionPacket {
  readonly type: typeof SessionPacketType.CHANGE_SUBSCRIPTION
  readonly requestId: number
  readonly subscriptionId: number
  readonly qos: number
  /** As in {@link SessionSubscribePacket}. */
  readonly options: number
}

/** JOIN from a protocol whose clients cannot report that they are still working on a message. */
export interface SessionJoinPacket extends JoinPacket {
  /**
   * If true, the member keeps its messages until its connection ends, even if it reports nothing for a long time. It
   * also gets messages that are not stored. Their dispatch id is 0, and the member must not settle them.
   */
  readonly isSubscriber?: boolean
  /** If true, the member gets only as many messages of its credit as it has shown to finish quickly. */
  readonly isPaced?: boolean
}

/** Changes how long the session outlives its connection. There is no answer. */
export interface SetExpiryPacket {
  readonly type: typeof SessionPacketType.SET_EXPIRY
  readonly sessionExpirySec: number
}

/** DISCONNECT with what only MQTT can say. */
interface SessionDisconnectPacket extends DisconnectPacket {
  /** The client ends without an error, and has a `code` only so that its will is published. */
  readonly asksForWill?: boolean
}

/** Any request from a translator to the engine. */
export type EngineRequest =
  | Exclude<Packet, PublishPacket | SubscribePacket | JoinPacket>
  | SessionDisconnectPacket
  | SessionPublishPacket
  | SessionSubscribePacket
  | SessionJoinPacket
  | ResumePacket
  | PublishOncePacket
  | KeepPacketIdsPacket
  | SetExpiryPacket
  | ChangeSubscriptionPacket

/** Any packet from the engine to a translator. */
export type EngineAnswer = Packet | ResumedPacket
