import {
  type EngineAnswer,
  GomqError,
  PacketType,
  type ResumedPacket,
  SessionPacketType,
  type StartPosition,
  sharedParts,
  TOPIC_LEVELS_MAX,
} from '@gomq/protocol'
import { forbidden } from '../codec/mqtt-error.js'
import type { MqttAnswer, MqttConnect, MqttSubscribe, MqttUnsubscribe, Qos } from '../codec/mqtt-packet.js'
import { ReasonCode, reasonCodeOf } from '../codec/reason-code.js'
import { CREDIT_MESSAGES, FIRST_CREDIT_MESSAGES_MIN } from '../limits.js'
import type { Refusal, Requests } from '../requests.js'
import { ClientSubscription, packOptions, type SubscriptionOptions, unpackOptions } from './client-subscription.js'
import type { ClientSubscriptions } from './client-subscriptions.js'
import { type GroupJoining, validateFilter } from './group-joining.js'
import { LogOrder } from './log-order.js'
import { startOf } from './replay.js'

/** Prefix in the names of durable subscriptions of MQTT sessions. It keeps them apart from those of native clients. */
const NAME_START = 'mqtt:'

/** The refusal of a filter with too many levels. MQTT has no such limit, so the connection stays open. */
const TOO_DEEP: Refusal = {
  code: 'INVALID_FILTER',
  message: `a topic filter has more than ${TOPIC_LEVELS_MAX} levels`,
}

/**
 * Other brokers treat `$queue/` as a shared subscription. Here no topic would match such a filter, and the client would
 * wait for ever.
 */
const NO_QUEUES: Refusal = {
  code: 'INVALID_FILTER',
  message: "there are no filters that begin with $queue/; share a subscription with '$share/NAME/FILTER'",
}

/** Whether a session has shared subscriptions. Their unacknowledged messages go to other clients. */
export function isShared(subscriptions: ResumedPacket['subscriptions']): boolean {
  return subscriptions.some(({ name }) => name.startsWith(`${NAME_START}$share/`))
}

/**
 * Handles SUBSCRIBE and UNSUBSCRIBE. Each topic filter is a subscription of the engine, and durable if the session
 * outlives the connection.
 */
export class Subscribing {
  /** Whether the session outlives the connection. */
  isKept = false
  /** Whether the client is a bridge: see {@link MqttConnect.isBridge}. */
  isBridge = false
  /** Whether the client speaks MQTT 5, which has reason codes for refusals. */
  hasReasons = false
  readonly #subscriptions: ClientSubscriptions
  readonly #groups: GroupJoining
  readonly #requests: Requests
  readonly #send: (packet: MqttAnswer) => void
  /** How many messages the client takes before it acknowledges one. @internal */
  receiveMaximum: number = Number.POSITIVE_INFINITY
  readonly #onRefused: (refusal: Refusal) => void
  #nextId = 1

  /** @param onRefused  called for each refused subscription, for logging */
  constructor(
    subscriptions: ClientSubscriptions,
    groups: GroupJoining,
    requests: Requests,
    send: (packet: MqttAnswer) => void,
    onRefused: (refusal: Refusal) => void,
  ) {
    this.#subscriptions = subscriptions
    this.#groups = groups
    this.#requests = requests
    this.#send = send
    this.#onRefused = onRefused
  }

  /**
   * Resumes the subscriptions of a session at their cursors.
   * @param onRestored  called when they have redelivered all unacknowledged messages
   * @returns the {@link LogOrder} that sorts their deliveries
   */
  restore(subscriptions: ResumedPacket['subscriptions'], onRestored: () => void): LogOrder {
    const ours = subscriptions.filter(({ name }) => name.startsWith(NAME_START))
    // The count is one too high, and `settle()` below makes up for it. So `onRestored` also runs without subscriptions.
    const settle = countdown(ours.length + 1, onRestored)
    const restored: ClientSubscription[] = []
    for (const { name, qos, options } of ours) {
      const subscription = this.#create(name.slice(NAME_START.length), qos as Qos, unpackOptions(options))
      restored.push(subscription)
      subscription.whenTail(settle)
      this.#open(subscription, { kind: 'new' }, false, (refusal) => refusal && this.#onRefused(refusal))
    }
    settle()
    return new LogOrder(restored)
  }

  /**
   * Handles SUBSCRIBE.
   * @throws GomqError MALFORMED_FRAME  a filter is not valid; the connection closes [MQTT-4.7.1-2, MQTT-4.8.0-1]
   */
  subscribe({ messageId, subscriptions, subscriptionId }: MqttSubscribe, nowMs: number): void {
    for (const { topic, noLocal } of subscriptions) {
      if (!isTooDeep(topic)) validateFilter(topic)
      if (noLocal && sharedParts(topic) !== undefined)
        forbidden('a shared subscription has the No Local option [MQTT-3.8.3-4]')
    }
    const granted = subscriptions.map(({ topic, qos }): number => grantedQos(topic, qos))
    let reasonString: string | undefined
    const settle = countdown(subscriptions.length, () =>
      this.#send({ cmd: 'suback', messageId, granted, properties: reasonString === undefined ? {} : { reasonString } }),
    )
    for (const [i, { topic, noLocal, retainAsPublished, retainHandling }] of subscriptions.entries()) {
      const qos = granted[i] as Qos
      const options = {
        noLocal: noLocal || (this.isBridge && sharedParts(topic) === undefined),
        retainAsPublished: retainAsPublished || this.isBridge,
        subscriptionId,
      }
      const onSettled = (refusal: Refusal | undefined) => {
        if (refusal !== undefined) {
          this.#onRefused(refusal)
          granted[i] = this.hasReasons ? reasonCodeOf(refusal.code, 'subscribe') : ReasonCode.UNSPECIFIED
          reasonString ??= refusal.message
        }
        settle()
      }
      this.#whenSettled(topic, (known) => {
        // [MQTT-3.3.1-9, MQTT-3.3.1-10, MQTT-3.3.1-11]
        if (known === undefined) this.#begin(topic, qos, options, retainHandling < 2, nowMs, onSettled)
        else
          this.#change(known, qos, options, (refusal) => {
            if (refusal !== undefined || retainHandling > 0 || known.topicFilter !== topic) onSettled(refusal)
            else this.#open(this.#repeat(topic), { kind: 'new' }, true, onSettled)
          })
      })
    }
  }

  /**
   * Handles UNSUBSCRIBE. The broker also acknowledges filters that the client does not have [MQTT-3.10.4-5].
   * @throws GomqError MALFORMED_FRAME
   */
  unsubscribe({ messageId, unsubscriptions }: MqttUnsubscribe): void {
    for (const filter of unsubscriptions) if (!isTooDeep(filter)) validateFilter(filter)
    const granted = unsubscriptions.map((): number => ReasonCode.SUCCESS)
    const settle = countdown(unsubscriptions.length, () => this.#send({ cmd: 'unsuback', messageId, granted }))
    for (const [i, filter] of unsubscriptions.entries())
      this.#whenSettled(filter, (subscription) => {
        if (subscription !== undefined) {
          this.#groups.leave(filter)
          return this.#close(subscription, true, settle)
        }
        granted[i] = ReasonCode.NO_SUBSCRIPTION_EXISTED
        settle()
      })
  }

  /**
   * Called when the engine has delivered all stored messages (TAIL). Closes a subscription that was opened only for
   * retained messages.
   */
  handleTail(subscriptionId: number): void {
    const subscription = this.#subscriptions.get(subscriptionId)
    if (subscription === undefined) return
    if (subscription.isRetainedOnly) return void this.#close(subscription, false, () => undefined)
    this.#subscriptions.handleTail(subscription)
    this.#tail(subscription)
  }

  /** Opens a subscription for a filter that the client does not have yet. */
  #begin(
    filter: string,
    qos: Qos,
    options: SubscriptionOptions,
    retained: boolean,
    nowMs: number,
    onSettled: (refusal: Refusal | undefined) => void,
  ): void {
    if (filter.startsWith('$queue/')) return onSettled(NO_QUEUES)
    if (isTooDeep(filter)) return onSettled(TOO_DEEP)
    let from: StartPosition
    try {
      from = startOf(filter, nowMs)
    } catch (error) {
      return onSettled(GomqError.from(error))
    }
    const replaysTo = from.kind === 'new' ? 0 : this.#subscriptions.passedTo
    const subscription = this.#create(filter, qos, options)
    subscription.replaysTo = replaysTo
    this.#open(subscription, from, retained && from.kind === 'new', onSettled)
  }

  /**
   * Handles a SUBSCRIBE for a filter that the client already has. The subscription continues without a gap, perhaps
   * with another QoS and other options [MQTT-3.8.4-3].
   */
  #change(
    known: ClientSubscription,
    qos: Qos,
    options: SubscriptionOptions,
    onChanged: (refusal: Refusal | undefined) => void,
  ): void {
    const isSame = known.qos === qos && packOptions(known.options) === packOptions(options)
    known.qos = qos
    known.options = options
    if (known.name === null || isSame) return this.#joinGroup(known, onChanged)
    known.onSettled = []
    const settle = (refusal: Refusal | undefined) => this.#settle(known, refusal, onChanged)
    const change = { subscriptionId: known.id, qos, options: packOptions(options) }
    this.#requests.ask(
      (requestId) => ({ type: SessionPacketType.CHANGE_SUBSCRIPTION, requestId, ...change }),
      (answer) => (answer.type === PacketType.ERROR ? settle(answer) : this.#joinGroup(known, settle)),
    )
  }

  /** Creates an extra subscription that only delivers the retained messages again. */
  #repeat(filter: string): ClientSubscription {
    const known = this.#subscriptions.ofFilter(filter)!
    const again = new ClientSubscription(this.#nextId++, known, null, this.#subscriptions.count + 1)
    again.isRetainedOnly = true
    this.#subscriptions.add(again)
    return again
  }

  #create(filter: string, qos: Qos, options: SubscriptionOptions): ClientSubscription {
    const name = this.isKept ? NAME_START + filter : null
    const settings = { filter, qos, options }
    const subscription = new ClientSubscription(this.#nextId++, settings, name, this.#subscriptions.count + 1)
    this.#subscriptions.add(subscription)
    return subscription
  }

  /** @param onSettled  called with undefined on success, or with the reason for the refusal */
  #open(
    subscription: ClientSubscription,
    from: StartPosition,
    retained: boolean,
    onSettled: (refusal: Refusal | undefined) => void,
  ): void {
    const { id, topicFilter, qos, name, creditBytes, options } = subscription
    subscription.getsRetained = retained
    if (qos > 0)
      subscription.window = Math.min(Math.max(2 * this.receiveMaximum, FIRST_CREDIT_MESSAGES_MIN), CREDIT_MESSAGES)
    this.#requests.ask(
      (requestId) => ({
        type: PacketType.SUBSCRIBE,
        requestId,
        subscriptionId: id,
        filters: [topicFilter],
        qos,
        name,
        from,
        creditMessages: subscription.window,
        creditBytes,
        retained,
        options: packOptions(options),
        isPartial: true,
        sharesStream: true,
      }),
      (answer: EngineAnswer) => {
        if (answer.type === PacketType.SUBACK) {
          subscription.handleStarted(answer.startOffset, answer.resumed, answer.retainedBelow ?? 0)
          this.#joinGroup(subscription, (refusal) => this.#settle(subscription, refusal, onSettled))
          return
        }
        this.#subscriptions.remove(subscription)
        this.#tail(subscription)
        this.#settle(subscription, answer.type === PacketType.ERROR ? answer : undefined, onSettled)
      },
    )
  }

  /**
   * Joins the group of a shared subscription. The messages then come from the group. The subscription itself delivers
   * nothing; it only stores the filter in the session.
   */
  #joinGroup(subscription: ClientSubscription, onJoined: (refusal: Refusal | undefined) => void): void {
    this.#groups.join(
      subscription,
      () => this.#nextId++,
      (refusal) => {
        if (refusal !== undefined) this.#close(subscription, true, () => undefined)
        onJoined(refusal)
      },
    )
  }

  #settle(
    subscription: ClientSubscription,
    refusal: Refusal | undefined,
    onSettled: (refusal: Refusal | undefined) => void,
  ): void {
    onSettled(refusal)
    const waiting = subscription.onSettled ?? []
    subscription.onSettled = undefined
    for (const run of waiting) run()
  }

  /** Marks the subscription as caught up or ended, and runs the callbacks that wait for this. */
  #tail(subscription: ClientSubscription): void {
    const { onTail = [] } = subscription
    subscription.onTail = undefined
    for (const run of onTail) run()
  }

  /**
   * Calls `run` with the client's subscription to the filter, if there is one. If the engine has not answered its
   * SUBSCRIBE yet, `run` is called later.
   */
  #whenSettled(filter: string, run: (subscription: ClientSubscription | undefined) => void): void {
    const subscription = this.#subscriptions.ofFilter(filter)
    if (subscription?.onSettled === undefined) run(subscription)
    else subscription.onSettled.push(() => this.#whenSettled(filter, run))
  }

  /** @param forget  whether a durable subscription is deleted permanently */
  #close(subscription: ClientSubscription, forget: boolean, onClosed: () => void): void {
    this.#subscriptions.remove(subscription)
    this.#tail(subscription)
    this.#requests.ask(
      (requestId) => ({ type: PacketType.UNSUBSCRIBE, requestId, subscriptionId: subscription.id, forget }),
      onClosed,
    )
  }
}

/** A shared subscription has QoS 1 at most: an unacknowledged message goes to another client, which QoS 2 forbids. */
function grantedQos(filter: string, qos: Qos): Qos {
  return qos === 2 && sharedParts(filter) !== undefined ? 1 : qos
}

function isTooDeep(filter: string): boolean {
  return filter.length >= TOPIC_LEVELS_MAX && filter.split('/').length > TOPIC_LEVELS_MAX
}

/** Returns a function that calls `run` when it is called for the `count`th time. */
function countdown(count: number, run: () => void): () => void {
  let missing = count
  return () => {
    if (--missing === 0) run()
  }
}
