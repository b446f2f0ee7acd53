import {
  type ChangeSubscriptionPacket,
  type ErrorCode,
  GomqError,
  type LagreqPacket,
  type Offset,
  ownerOfInbox,
  PacketType,
  type SessionSubscribePacket,
  type UnsubscribePacket,
  validateTopicFilter,
} from '@gomq/protocol'
import type { Readable } from '../access/authorizer.js'
import { Principal } from '../access/principal.js'
import type { Connection } from '../connections/connection.js'
import type { EngineContext } from '../context/engine-context.js'
import { answerErrors } from '../context/late-errors.js'
import { Subscription } from '../delivery/subscription.js'
import { type UnackedWait, waitAtEnd } from '../delivery/unacked-wait.js'
import {
  ENDED_PER_TURN,
  PENDING_SUBSCRIPTIONS_MAX,
  RETAINED_PER_DURABLE_MAX,
  SUBSCRIPTIONS_PER_CLIENT_MAX,
} from '../limits.js'
import type { LogReads } from '../log/log-reads.js'
import type { SessionLifecycle } from '../sessions/session-lifecycle.js'
import type { DurableSubscription } from '../state/sessions/durable-subscriptions.js'
import { bytesOfDurable } from '../state/sessions/durable-subscriptions.js'
import { partsOfSessionKey } from '../state/sessions/session-key.js'
import { bytesOfFilters } from '../state/usage-by-user.js'
import { signedUserOf } from '../state/users/signed-user.js'
import type { AckHandler } from './ack-handler.js'
import { countDropped, type Dropped } from './dropped-messages.js'

const ENDED_EARLY = 'the subscription was ended before it became active'

/** A SUBSCRIBE that waits until the offset for its start time is found. */
interface TimeSearch {
  readonly connection: Connection
  readonly packet: SessionSubscribePacket
}

/** A subscription that is not active yet. */
interface Opening {
  readonly subscription: Subscription
  readonly requestId: number
  /** Options that a durable subscription stores for the client's protocol. */
  readonly options: number
  /** The requested start, which may be below the start of the log. */
  readonly askedFrom: Offset
  /** The first offset that an expired subscription with this name had not acknowledged. */
  readonly expiredAt: number | undefined
  /** See `DurableSubscription.retainedBelow`. */
  readonly retainedBelow: number | undefined
  readonly losses?: Dropped
}

/** Opens and closes subscriptions. */
export class SubscribeHandler {
  readonly #context: EngineContext
  readonly #sessions: SessionLifecycle
  readonly #ackHandler: AckHandler
  readonly #reads: LogReads
  /** Durable subscriptions that a connection uses, by client id and name. */
  readonly #attached = new Map<string, Subscription>()
  /** Kept between two connections, so that a subscriber cannot hide that it is stuck by reconnecting. */
  readonly #waits = new WeakMap<DurableSubscription, UnackedWait | undefined>()
  readonly #timeSearches = new Map<number, TimeSearch>()
  #nextSearch = 1

  constructor(context: EngineContext, sessions: SessionLifecycle, ackHandler: AckHandler, reads: LogReads) {
    this.#reads = reads
    this.#context = context
    this.#sessions = sessions
    this.#ackHandler = ackHandler
  }

  /** Handles SUBSCRIBE. @throws GomqError  the subscription is refused */
  subscribe(connection: Connection, packet: SessionSubscribePacket, nowMs: number): void {
    const subscribe = () => this.#subscribe(connection, packet, nowMs)
    // Messages that the client has published before must commit first. Otherwise the subscription would get them as new
    // messages. It may only get them as retained messages.
    if (packet.retained && connection.followsTo > this.#context.delivery.highWatermark)
      connection.followers.push(() => answerErrors(this.#context, connection.id, packet.requestId, subscribe))
    else subscribe()
  }

  /** Handles CHANGE_SUBSCRIPTION. @throws GomqError NO_SUCH_SUBSCRIPTION */
  changeInPlace(connection: Connection, packet: ChangeSubscriptionPacket, nowMs: number): void {
    const { state, queue, delivery, send } = this.#context
    const { requestId, subscriptionId, qos, options } = packet
    const subscription = this.of(connection, subscriptionId)
    const known = subscription.name === null ? undefined : state.durables.get(connection.clientId, subscription.name)
    if (known === undefined) throw new GomqError('NO_SUCH_SUBSCRIPTION', `subscription ${subscriptionId} is not stored`)
    subscription.hasKeptAcks ||= subscription.keepsAcks
    subscription.qos = qos
    const { clientId, name, filters, retainedBelow } = known
    const position = subscription.cursorPosition(delivery.highWatermark)
    const unacked = subscription.unacked.toArray()
    this.#ackHandler.handleStored(subscription)
    queue.appendControl(
      [{ kind: 'subscription', clientId, name, filters, qos, options, position, unacked, retainedBelow }],
      nowMs,
      () => send(connection.id, { type: PacketType.ACKED, requestId }),
    )
  }

  /** Handles LAGREQ. @throws GomqError NO_SUCH_SUBSCRIPTION */
  lag(connection: Connection, { requestId, subscriptionId }: LagreqPacket): void {
    const { delivery, send } = this.#context
    const { highWatermark } = delivery
    const cursor = this.of(connection, subscriptionId).cursorPosition(highWatermark)
    // The client computes its lag as `highWatermark - position`, and skipped offsets must not count in it.
    const position = (highWatermark - delivery.lagFrom(cursor)) as Offset
    send(connection.id, { type: PacketType.LAGRESP, requestId, position, highWatermark })
  }

  /** Handles UNSUBSCRIBE. @throws GomqError NO_SUCH_SUBSCRIPTION */
  unsubscribe(connection: Connection, packet: UnsubscribePacket, nowMs: number): void {
    const { queue, send } = this.#context
    const subscription = this.of(connection, packet.subscriptionId)
    const answer = () => send(connection.id, { type: PacketType.UNSUBACK, requestId: packet.requestId })
    if (!packet.forget || subscription.name === null) {
      this.detach(connection, [subscription], nowMs)
      answer()
      return
    }
    this.#detach(connection, subscription)
    const answerAcks = this.#ackHandler.forget(subscription)
    const { clientId } = connection
    queue.appendControl([{ kind: 'forgetSubscription', clientId, name: subscription.name }], nowMs, () => {
      answerAcks()
      answer()
    })
  }

  /**
   * Removes a durable subscription that no connection uses.
   * @param onCommitted  called when it is removed
   * @throws GomqError NO_SUCH_SUBSCRIPTION
   * @throws GomqError SUBSCRIPTION_IN_USE  a connection uses it
   */
  forget(clientId: string, name: string, nowMs: number, onCommitted?: () => void): void {
    this.checkForgets(clientId, name)
    this.#context.queue.appendControl([{ kind: 'forgetSubscription', clientId, name }], nowMs, onCommitted)
  }

  /** The checks of {@link forget}. */
  checkForgets(clientId: string, name: string): void {
    const { state } = this.#context
    const shown = `${JSON.stringify(name.slice(0, 80))} of the client ${JSON.stringify(partsOfSessionKey(clientId).clientId.slice(0, 80))}`
    if (this.#attached.has(keyOf(clientId, name)))
      throw new GomqError('SUBSCRIPTION_IN_USE', `the subscription ${shown} is in use; end its client first`)
    if (state.durables.get(clientId, name) === undefined)
      throw new GomqError('NO_SUCH_SUBSCRIPTION', `there is no subscription ${shown}; see the list of subscriptions`)
  }

  handleOffset(token: number, result: { readonly offset: Offset } | { readonly error: unknown }, nowMs: number): void {
    const search = this.#timeSearches.get(token)
    this.#timeSearches.delete(token)
    if (search === undefined) return
    const { connection, packet } = search
    answerErrors(this.#context, connection.id, packet.requestId, () => {
      if ('error' in result) throw GomqError.from(result.error)
      // Repeats all checks, because permissions and limits may have changed meanwhile.
      this.subscribe(connection, { ...packet, from: { kind: 'offset', offset: result.offset } }, nowMs)
    })
  }

  /** The subscription of the connection with this id. @throws GomqError NO_SUCH_SUBSCRIPTION */
  of(connection: Connection, id: number): Subscription {
    const subscription = connection.subscriptions.get(id)
    if (subscription !== undefined) return subscription
    throw new GomqError('NO_SUCH_SUBSCRIPTION', `the connection has no subscription ${id}`)
  }

  /** Ends subscriptions on their connection. The positions of durable ones are stored. */
  detach(connection: Connection, subscriptions: readonly Subscription[], nowMs: number): void {
    const kept: Subscription[] = []
    for (const subscription of subscriptions) {
      const wasWaiting = subscription.state === 'waiting'
      this.#detach(connection, subscription, subscriptions.length > ENDED_PER_TURN)
      if (subscription.name === null) continue
      if (wasWaiting) this.#ackHandler.drop(subscription)
      else {
        kept.push(subscription)
        const durable = this.#context.state.durables.get(connection.clientId, subscription.name)
        if (durable !== undefined) this.#waits.set(durable, waitAtEnd(subscription, nowMs))
      }
    }
    if (kept.length > 0) this.#ackHandler.keep(kept, nowMs)
  }

  /** Ends the subscriptions of a connection that has closed. */
  handleClosed(connection: Connection, nowMs: number): void {
    for (const { asked } of connection.refused.values()) this.#count(connection, asked, -1)
    this.detach(connection, [...connection.subscriptions.values()], nowMs)
  }

  /** Counts a subscription in the budget, or with -1 takes it back. A refused one counts while it is remembered. */
  #count({ identity }: Connection, filters: readonly string[], by: 1 | -1): void {
    this.#context.budget.subscriptions.add(identity.user, by, by * bytesOfFilters(filters))
  }

  #subscribe(connection: Connection, packet: SessionSubscribePacket, nowMs: number): void {
    const readable = this.#check(connection, packet)
    if (packet.name === null) this.#open(connection, packet, readable, undefined, nowMs)
    else this.#context.queue.whenSettled(connection.clientId, () => this.#openDurable(connection, packet, nowMs))
  }

  #detach(connection: Connection, subscription: Subscription, isOneOfMany = false): void {
    const { name } = subscription
    connection.subscriptions.delete(subscription.id)
    connection.filterCount -= subscription.asked.length
    this.#count(connection, subscription.asked, -1)
    this.#context.delivery.detach(subscription, isOneOfMany)
    if (name !== null) this.#attached.delete(keyOf(connection.clientId, name))
  }

  /**
   * Checks a SUBSCRIBE.
   * @returns the part of the filters that the client may read
   * @throws GomqError  the subscription is refused
   */
  #check(connection: Connection, packet: SessionSubscribePacket): Readable {
    const { state, options, budget } = this.#context
    const { filters, name, subscriptionId, isPartial = false } = packet
    const filtersMax = options.limits.subscriptionsPerClientMax ?? SUBSCRIPTIONS_PER_CLIENT_MAX
    if (filters.length === 0) throw new GomqError('INVALID_FILTER', 'a subscription needs at least one topic filter')
    for (const filter of filters) validateTopicFilter(filter)
    const readable = this.#readableOf(connection, filters, isPartial)
    const added = { count: 1, extraBytes: bytesOfFilters(filters) }
    const refusal = budget.capacities.subscriptions.refusalOf(connection.identity.user, added)
    const isKept = () => name !== null && state.durables.get(connection.clientId, name) !== undefined
    if (readable instanceof GomqError) {
      if ((isKept() || isPartial) && connection.refused.size < filtersMax && refusal === undefined) {
        const key = name ?? filters.join('\0')
        const before = connection.refused.get(key)
        if (before !== undefined) this.#count(connection, before.asked, -1)
        connection.refused.set(key, { asked: filters, isPartial, readable: undefined })
        this.#count(connection, filters, 1)
      }
      throw readable
    }
    if (connection.subscriptions.has(subscriptionId))
      throw new GomqError(
        'SUBSCRIPTION_IN_USE',
        `subscription ${subscriptionId} exists on this connection; choose another number`,
      )
    if (connection.filterCount + filters.length > filtersMax)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `the client would have more than ${filtersMax} topic filters, the limit; raise --subscriptions-per-client-max or subscribe with wildcards`,
      )
    if (refusal !== undefined) {
      // MQTT cannot say that a session has resumed only in part, and a page resumes with each new token. So it must
      // connect again. A stored user stays connected.
      if (signedUserOf(connection.identity.user) && isKept())
        this.#context.disconnect(connection, refusal.code, refusal.message, this.#context.delivery.nowMs)
      throw refusal
    }
    if (name === null) return readable
    // A durable subscription is stored and holds back retention, so it needs a permission even for an inbox.
    for (const filter of filters)
      if (ownerOfInbox(filter) !== undefined) new Principal(this.#context.authorizer, connection.identity).reads(filter)
    if (!connection.isNamed)
      throw new GomqError('INVALID_ARGUMENT', 'a durable subscription belongs to a client id; connect with one')
    if (this.#attached.has(keyOf(connection.clientId, name)))
      throw new GomqError(
        'SUBSCRIPTION_IN_USE',
        `the durable subscription ${JSON.stringify(name)} is in use on this connection`,
      )
    return readable
  }

  #readableOf({ identity }: Connection, filters: readonly string[], isPartial: boolean): Readable | GomqError {
    const { authorizer } = this.#context
    if (authorizer.readableOf !== undefined) return authorizer.readableOf(identity, filters, isPartial)
    for (const filter of filters) {
      const refusal = authorizer.maySubscribe(identity, filter)
      if (refusal !== undefined) return refusal
    }
    return { filters, denied: [] }
  }

  /** Continues after all pending records of the client have committed. */
  #openDurable(connection: Connection, packet: SessionSubscribePacket, nowMs: number): void {
    const { state, queue } = this.#context
    // Thousands of requests may have waited for the same commit. Those above the limit wait for the next commit.
    if (connection.pendingSubscriptions >= PENDING_SUBSCRIPTIONS_MAX)
      return queue.whenSettled(connection.clientId, () => this.#openDurable(connection, packet, nowMs))
    answerErrors(this.#context, connection.id, packet.requestId, () => {
      const readable = this.#check(connection, packet)
      const { clientId } = connection
      const known = state.durables.get(clientId, packet.name!)
      const durablesMax = this.#context.options.limits.subscriptionsPerClientMax ?? SUBSCRIPTIONS_PER_CLIENT_MAX
      if (known === undefined && state.durables.countOf(clientId) >= durablesMax)
        throw new GomqError(
          'LIMIT_EXCEEDED',
          `the client has ${durablesMax} durable subscriptions, the limit; remove one or raise --subscriptions-per-client-max`,
        )
      const wanted = { clientId, name: packet.name!, filters: packet.filters, unacked: known?.unacked ?? [] }
      const growth = bytesOfDurable(wanted) - bytesOfDurable(known)
      if (growth > 0) this.#sessions.checkSessionLimit(connection, growth)
      this.#open(connection, packet, readable, known, nowMs)
    })
  }

  #open(
    connection: Connection,
    packet: SessionSubscribePacket,
    readable: Readable,
    known: DurableSubscription | undefined,
    nowMs: number,
  ): void {
    const { from, name } = packet
    if (known === undefined && from.kind === 'time') {
      const token = this.#nextSearch++
      this.#timeSearches.set(token, { connection, packet })
      this.#context.options.outbox.findOffset(token, from.timeMs)
      return
    }
    const asked = known === undefined ? this.#startOffset(packet) : (known.position as Offset)
    const { logStartOffset } = this.#context.delivery
    const position = known === undefined && asked < logStartOffset ? logStartOffset : asked
    const subscription = new Subscription({
      connection,
      id: packet.subscriptionId,
      filters: packet.filters,
      isPartial: packet.isPartial ?? false,
      siblings: packet.sharesStream ? connection.subscriptions : undefined,
      readable,
      qos: packet.qos,
      name,
      creditMessages: packet.creditMessages,
      creditBytes: packet.creditBytes,
      position,
      unacked: known?.unacked ?? [],
      isResumed: known !== undefined,
      getsRetained: known === undefined && packet.retained,
      floorsAtStart: known === undefined && from.kind === 'earliest' ? this.#context.state.policies.floors : undefined,
    })
    // Only MQTT sends options. It acknowledges at QoS 0 too, and may have messages in flight from a higher QoS.
    subscription.hasKeptAcks = known !== undefined && packet.options !== undefined
    subscription.earlierWait = known && this.#waits.get(known)
    connection.subscriptions.set(subscription.id, subscription)
    connection.filterCount += subscription.asked.length
    this.#count(connection, subscription.asked, 1)
    if (name !== null) this.#attached.set(keyOf(connection.clientId, name), subscription)
    const { requestId, options = 0 } = packet
    const expiredAt = name === null ? undefined : this.#context.state.expired.offsetOf(connection.clientId, name)
    const opening = {
      subscription,
      requestId,
      options,
      askedFrom: asked,
      expiredAt,
      retainedBelow: known?.retainedBelow,
    }
    if (known !== undefined && isSame(known, packet)) this.#attach(opening)
    else if (known !== undefined) this.#change(opening, known, connection)
    else if (packet.retained) this.#search(opening, nowMs)
    else this.#stand(opening, nowMs)
  }

  /** Gives a durable subscription other filters or options. Counts first, while it still keeps its messages. */
  #change(opening: Opening, known: DurableSubscription, { id, identity }: Connection): void {
    const { subscription, requestId } = opening
    countDropped(this.#context, this.#reads, known, { filters: subscription.asked, identity }, (losses) =>
      answerErrors(this.#context, id, requestId, () => {
        if (subscription.state !== 'waiting') throw new GomqError('NO_SUCH_SUBSCRIPTION', ENDED_EARLY)
        this.#stand({ ...opening, losses }, this.#context.delivery.nowMs)
      }),
    )
  }

  /**
   * Searches for the retained messages before the start of a new subscription [MQTT-3.3.1-6]. A durable subscription
   * starts when all of them were found. Other subscriptions start after the first search, and search for the rest
   * later.
   */
  #search(opening: Opening, nowMs: number): void {
    this.#context.delivery.searches.find(opening.subscription, nowMs, (foundMs) => this.#found(opening, foundMs))
  }

  #found(opening: Opening, nowMs: number): void {
    const { subscription, requestId } = opening
    const { connection, name, retainedTo, resumeAt, unacked } = subscription
    const refuse = (code: ErrorCode, message: string) =>
      this.#context.send(connection.id, { type: PacketType.ERROR, requestId, code, message })
    if (subscription.state !== 'waiting') {
      refuse('NO_SUCH_SUBSCRIPTION', ENDED_EARLY)
      return
    }
    if (name !== null && unacked.count > RETAINED_PER_DURABLE_MAX) {
      this.#detach(this.#context.connections.get(connection.id)!, subscription)
      refuse(
        'LIMIT_EXCEEDED',
        `the filters match ${unacked.count} retained messages or more, and a durable subscription begins with ${RETAINED_PER_DURABLE_MAX} at most; narrow the filters, or subscribe without them or without a name`,
      )
      return
    }
    if (name !== null && retainedTo < resumeAt) {
      this.#search(opening, nowMs)
      return
    }
    subscription.goBack()
    this.#stand(unacked.count > 0 ? { ...opening, retainedBelow: resumeAt } : opening, nowMs)
  }

  /** Activates the subscription. A durable one is first stored in the log. */
  #stand(opening: Opening, nowMs: number): void {
    const { connection, name } = opening.subscription
    if (name === null) this.#attach(opening)
    else this.#persist(this.#context.connections.get(connection.id)!, opening, name, nowMs)
  }

  /** Stores the subscription before anything is delivered. */
  #persist(connection: Connection, opening: Opening, name: string, nowMs: number): void {
    const { subscription, requestId, options } = opening
    const { asked, qos } = subscription
    const { queue, delivery } = this.#context
    const recordOffset = queue.logEndOffset
    connection.pendingSubscriptions++
    queue.appendControl(
      [
        ...this.#sessions.recordsToKeep(connection),
        {
          kind: 'subscription',
          clientId: connection.clientId,
          name,
          filters: asked,
          qos,
          options,
          position: subscription.resumeAt,
          unacked: subscription.unacked.toArray(),
          retainedBelow: opening.retainedBelow,
        },
      ],
      nowMs,
      () => {
        connection.pendingSubscriptions--
        // If the subscription starts at its own record, there is nothing to read. The subscription then gets the next
        // batch directly.
        if (subscription.position === recordOffset) subscription.position = delivery.highWatermark
        if (subscription.state === 'waiting') this.#attach(opening)
        else
          this.#context.send(connection.id, {
            type: PacketType.ERROR,
            requestId,
            code: 'NO_SUCH_SUBSCRIPTION',
            message: ENDED_EARLY,
          })
      },
    )
    connection.follow(queue)
  }

  #attach({ subscription, requestId, askedFrom, expiredAt, retainedBelow, losses }: Opening): void {
    const { delivery, send } = this.#context
    send(subscription.connection.id, {
      type: PacketType.SUBACK,
      requestId,
      subscriptionId: subscription.id,
      startOffset: subscription.resumeAt,
      resumed: subscription.isResumed,
      ...(subscription.isResumed && retainedBelow && { retainedBelow: retainedBelow as Offset }),
      ...losses,
    })
    delivery.attach(subscription, askedFrom, expiredAt)
  }

  /**
   * The requested start of a new subscription. It may be below the start of the log.
   * @throws GomqError OFFSET_OUT_OF_RANGE  it is above the high watermark
   */
  #startOffset({ from }: SessionSubscribePacket): Offset {
    const { highWatermark, logStartOffset } = this.#context.delivery
    if (from.kind === 'earliest') return logStartOffset
    if (from.kind !== 'offset') return highWatermark
    if (from.offset > highWatermark) {
      throw new GomqError(
        'OFFSET_OUT_OF_RANGE',
        `offset ${from.offset} is outside the log, ${logStartOffset} to ${highWatermark}; start from one in it, from 'earliest' or from 'new'`,
      )
    }
    return from.offset
  }
}

function keyOf(clientId: string, name: string): string {
  return `${clientId}\0${name}`
}

function isSame(known: DurableSubscription, packet: SessionSubscribePacket): boolean {
  return (
    known.qos === packet.qos &&
    known.options === (packet.options ?? 0) &&
    known.filters.length === packet.filters.length &&
    known.filters.every((filter, i) => filter === packet.filters[i])
  )
}
