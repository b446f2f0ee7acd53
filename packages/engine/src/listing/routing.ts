import { NO_OFFSET, topicMatches } from '@gomq/protocol'
import type { Identity } from '../access/authorizer.js'
import type { PeerFacts } from '../access/peer-facts.js'
import { countOf } from '../collections/flat-ranges.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import type { LiveTopic } from '../delivery/live-topic.js'
import type { LiveTopics } from '../delivery/live-topics.js'
import type { Subscription } from '../delivery/subscription.js'
import { earlierWaitMsOf } from '../delivery/unacked-wait.js'
import type { DurableSubscription } from '../state/sessions/durable-subscriptions.js'
import { partsOfSessionKey } from '../state/sessions/session-key.js'
import type { Session } from '../state/sessions/sessions.js'

/** A subscription, durable or not, and how far it has come. */
export interface SubscriptionProgress {
  readonly clientId: string
  readonly user: string | null
  /** Null: it is not durable. */
  readonly name: string | null
  readonly filters: readonly string[]
  /** The part of the filters that its client may read. For an absent client only {@link wants} knows that. */
  readonly readable: readonly string[]
  readonly qos: number
  /** First offset that it has not read. */
  readonly position: number
  /** Number of offsets of all topics from `position` on. */
  readonly lag: number
  /** Delivered and not acknowledged offsets, as flat half-open ranges. */
  readonly unacked: readonly number[]
  /**
   * Number of messages in flight. Null: it is not known. A client without acknowledgements grants credit in large
   * steps, so its used credit counts only once no credit is left.
   */
  readonly inFlight: number | null
  /** Since when a client without acknowledgements has had no credit left, ms since 1970. */
  readonly exhaustedMs?: number | undefined
  /** When its client last acknowledged a message, or granted credit instead, ms since 1970. */
  readonly ackedMs?: number
  /** Since when a connection has had it, ms since 1970; undefined: none has it. */
  readonly attachedMs: number | undefined
  /** How long its oldest unacknowledged message has waited on earlier connections. */
  readonly earlierWaitMs?: number
  /** Number of QoS 0 messages that it has missed on this connection. */
  readonly missedQos0?: number
  /** Whether a filter matches the topic, and the client may read it. */
  wants(topic: string): boolean
}

/** The settings and counts of a client's connection. */
export interface ConnectionDetails
  extends Omit<PeerFacts, 'unackedOffsets' | 'ackedMs'>,
    Pick<Session, 'will' | 'willDelaySec'> {
  readonly keepAliveSec: number
}

/** Read-only access to where messages go. Iterators read the state while they are iterated. */
export class Routing {
  readonly #context: EngineContext

  constructor(context: EngineContext) {
    this.#context = context
  }

  /** Whether publishes that must be stored are refused. */
  get isDiskFull(): boolean {
    return this.#context.reserve.diskFullError !== undefined
  }

  get liveTopics(): Pick<LiveTopics, 'get' | 'names'> {
    return this.#context.liveTopics
  }

  /** Whether retention has removed the last message of a live topic. */
  isLastRemoved({ topic, offset }: LiveTopic): boolean {
    const { policies, retained } = this.#context.state
    return offset !== NO_OFFSET && offset < policies.floorOf(topic) && retained.offsetOf(topic) !== offset
  }

  /** Whether a group has the topic's QoS 0 messages stored. */
  storesQos0(topic: string): boolean {
    return this.#context.qos0KeptMsOf(topic) > 0
  }

  /** The filter of the policy that applies to a topic. */
  policyFilterOf(topic: string): string | undefined {
    return this.#context.state.policies.for(topic)?.filter
  }

  /** The durable subscriptions of a session. */
  *durablesOf(sessionKey: string): Generator<SubscriptionProgress> {
    const { state, connections } = this.#context
    const attached = new Map<string | null, Subscription>()
    for (const live of connections.ofClient(sessionKey)?.subscriptions.values() ?? []) attached.set(live.name, live)
    for (const durable of state.durables.ofClient(sessionKey)) {
      const live = attached.get(durable.name)
      yield live !== undefined && isActive(live) ? this.#ofLive(live) : this.#ofStored(durable)
    }
  }

  /** The durable subscriptions that connections have. */
  *attachedDurables(): Generator<SubscriptionProgress> {
    for (const { subscriptions } of this.#context.connections.values())
      for (const live of subscriptions.values()) if (live.name !== null && isActive(live)) yield this.#ofLive(live)
  }

  /** The subscriptions of a connected client, durable or not, by their ids. */
  attachedOf(sessionKey: string): Map<number, SubscriptionProgress> {
    const connection = this.#context.connections.ofClient(sessionKey)
    return new Map(connection && this.#ofConnection(connection, isActive))
  }

  /** Undefined: the client is not connected. */
  detailsOf(sessionKey: string): ConnectionDetails | undefined {
    const { connections, state, options } = this.#context
    const connection = connections.ofClient(sessionKey)
    if (connection === undefined) return undefined
    const { publishedMessages = 0, deliveredMessages = 0 } = options.outbox.factsOf?.(connection.id) ?? {}
    const { will = null, willDelaySec = 0 } = state.sessions.get(sessionKey) ?? {}
    return {
      keepAliveSec: connection.keepAliveMs / 1000,
      publishedMessages,
      deliveredMessages,
      will,
      willDelaySec: Math.min(willDelaySec, connection.sessionExpirySec),
    }
  }

  /** All subscriptions, also those that an MQTT client has asked for without the permission. These want nothing. */
  *subscriptions(): Generator<SubscriptionProgress> {
    const { state, connections, delivery } = this.#context
    for (const sessionKey of state.durables.clientIds()) yield* this.durablesOf(sessionKey)
    for (const connection of connections.values()) {
      const { clientId, identity, refused } = connection
      for (const [, progress] of this.#ofConnection(connection, (live) => live.name === null && isActive(live)))
        yield progress
      for (const [name, { asked: filters }] of refused) {
        if (state.durables.get(clientId, name) !== undefined) continue
        const stored = { clientId, name, filters, qos: 0, position: delivery.highWatermark, unacked: [] }
        yield { ...this.#ofStored(stored), user: identity.user, name: null, readable: [], wants: () => false }
      }
    }
  }

  *#ofConnection(
    connection: Connection,
    isWanted: (live: Subscription) => boolean,
  ): Generator<[number, SubscriptionProgress]> {
    let offsets: ReturnType<PeerFacts['unackedOffsets']>
    for (const [id, live] of connection.subscriptions) {
      if (!isWanted(live)) continue
      if (live.name === null && live.qos > 0) {
        offsets ??= this.#context.options.outbox.factsOf?.(connection.id)?.unackedOffsets()
        yield [id, this.#ofLive(live, offsets && (offsets.get(id) ?? []))]
      } else yield [id, this.#ofLive(live)]
    }
  }

  /** @param ofPeer  its unacknowledged offsets, if the driver tracks them and the engine does not */
  #ofLive(live: Subscription, ofPeer?: readonly number[]): SubscriptionProgress {
    const { delivery, options } = this.#context
    const { connection, name, asked, readable, qos, attachedMs } = live
    const position = live.cursorPosition(delivery.highWatermark)
    const unacked = ofPeer ?? live.unacked.toArray()
    const hasAcks = live.keepsAcks || ofPeer !== undefined
    // Some bytes of credit may be left, but too few for the next stored message.
    const isFull = !live.hasCredit || (live.state === 'catchingUp' && live.isShort)
    const isExhausted = !hasAcks && isFull && live.usedCredit > 0
    return {
      clientId: partsOfSessionKey(connection.clientId).clientId,
      user: connection.identity.user,
      name,
      filters: asked,
      readable: readable.filters,
      qos,
      position,
      lag: delivery.lagFrom(position),
      unacked,
      inFlight: hasAcks ? countOf(unacked) : isExhausted ? live.usedCredit : null,
      exhaustedMs: isExhausted ? live.deliveredMs : undefined,
      ackedMs: ofPeer === undefined ? live.ackedMs : options.outbox.factsOf!(connection.id)!.ackedMs,
      attachedMs,
      earlierWaitMs: earlierWaitMsOf(live),
      missedQos0: live.missedQos0,
      // `live.wants` would cache each topic in each subscription.
      wants: (topic) => isFor(topic, readable.filters) && !isFor(topic, readable.denied),
    }
  }

  #ofStored(stored: Omit<DurableSubscription, 'options' | 'changedAt'>): SubscriptionProgress {
    const { authorizer, delivery } = this.#context
    const { name, filters, qos, position, unacked } = stored
    const { user, clientId } = partsOfSessionKey(stored.clientId)
    let owner: Identity | undefined
    const wants = (topic: string) => {
      if (!isFor(topic, filters)) return false
      owner ??= authorizer.ownerOf ? authorizer.ownerOf(user, clientId) : { user }
      return owner !== undefined && authorizer.maySubscribe(owner, topic) === undefined
    }
    const lag = delivery.lagFrom(position)
    const inFlight = qos > 0 ? countOf(unacked) : null
    const progress = { position, lag, unacked, inFlight, attachedMs: undefined }
    return { clientId, user, name, filters, readable: filters, qos, ...progress, wants }
  }
}

function isActive({ state }: Subscription): boolean {
  return state === 'tailing' || state === 'catchingUp'
}

/** Whether one of the filters matches the topic. */
export function isFor(topic: string, filters: readonly string[]): boolean {
  return filters.some((filter) => topicMatches(filter, topic))
}
