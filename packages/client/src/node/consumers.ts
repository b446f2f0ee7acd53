import { isOfQueue, queueOf } from '@gomq/protocol'
import { localMembers } from '@gomq/protocol/node'
import type { Membership } from '../session/groups/membership.js'
import type { SubscriptionRequest, SubscriptionState } from '../session/subscribing/subscription-state.js'
import { abortError, onAbort, withSignal } from './abort.js'
import type { ClientDriver } from './client-driver.js'
import type { GroupPort } from './groups/group.js'
import { GroupConsumer, type GroupConsumerOwner } from './groups/group-consumer.js'
import { type GroupOptions, groupRequest } from './groups/group-options.js'
import { thisProcess } from './groups/this-process.js'
import type { HookedDeliveries } from './hooks.js'
import * as internal from './member-keys.js'
import { warnOnce } from './options/option-rules.js'
import type { SubscribeOptions } from './options/options.js'
import type { SettingWarnings } from './queues/setting-warnings.js'
import { Subscription, type SubscriptionOwner } from './subscribing/subscription.js'

const endedMembers = new FinalizationRegistry<number>((memberId) => localMembers().delete(memberId))

/** What subscriptions need from their client, besides its connection. */
export interface ConsumersPort extends Pick<SubscriptionOwner, 'publish'> {
  readonly groups: GroupPort
  /** @internal */
  readonly commit: GroupConsumerOwner['commit']
  readonly settingWarnings: SettingWarnings
}

/** Opens the subscriptions and group memberships of a client, and passes their events to its listeners. */
export class Consumers {
  readonly #driver: ClientDriver
  readonly #port: ConsumersPort

  constructor(driver: ClientDriver, port: ConsumersPort) {
    this.#driver = driver
    this.#port = port
  }

  async subscribe(
    request: SubscriptionRequest,
    options: SubscribeOptions,
    hooks?: HookedDeliveries,
  ): Promise<Subscription> {
    this.#driver.assertOpen()
    const { signal } = options
    if (signal?.aborted) throw abortError(signal, 'subscribe')
    const owner: SubscriptionOwner = {
      flushSoon: () => this.#driver.acks.flushSoon(),
      flushLater: () => this.#driver.acks.flushLater(),
      unsubscribe: (state, forget) => this.#unsubscribe(state, forget),
      publish: this.#port.publish,
      handleLag: (subscription, lagRecords) => this.#driver.listeners.emit('lag', { subscription, lagRecords }),
      handleMissed: (subscription, from, to) =>
        this.#driver.listeners.emitMissed({ subscription, from, to }, request.name),
      parsesJson: options.parseJson ?? false,
      handleDropped: (subscription, count, isExact) =>
        this.#driver.listeners.emitDropped({ subscription, count, isExact }, request.name),
      handleRewound: (subscription, from, to) => this.#driver.listeners.emit('rewound', { subscription, from, to }),
      handleStalled: (subscription, unackedRanges) =>
        this.#driver.listeners.emit('stalled', { subscription, unackedRanges }),
    }
    const subscription = new Subscription(owner, request.qos, options.ack === 'auto', hooks)
    let state!: SubscriptionState
    const opened = new Promise<SubscriptionState>((resolve, reject) => {
      state = this.#driver.session.subscribe(
        request,
        subscription[internal.listener],
        { resolve, reject },
        this.#driver.clock.nowMs(),
      )
      subscription[internal.attach](state)
    })
    const leave = () => void this.#unsubscribe(state, false).catch(() => {})
    await untilAborted((listener) => subscription[internal.onEnd](listener), opened, signal, leave)
    return subscription
  }

  async join<T>(
    filters: string | readonly string[],
    options: GroupOptions,
    hooks?: HookedDeliveries,
    consumer: 'loop' | 'worker' | 'batchWorker' = 'loop',
    kinds?: () => string[] | undefined,
    slots?: () => number,
  ): Promise<GroupConsumer<T>> {
    const request = {
      ...groupRequest(filters, options),
      consumer,
      process: thisProcess(),
      slots,
      get kinds() {
        return kinds?.()
      },
    }
    this.#driver.assertOpen()
    const { signal } = options
    if (signal?.aborted) throw abortError(signal, 'subscribe')
    const leave = (membership: Membership) =>
      new Promise<void>((resolve, reject) =>
        this.#driver.session.leave(membership, { resolve, reject }, this.#driver.clock.nowMs()),
      )
    const joined = new GroupConsumer<T>(
      {
        ...this.#port.groups,
        parsesJson: options.parseJson ?? false,
        messageBytesMax: () => this.#driver.encoder.messageBytesMax,
        flushSoon: () => this.#driver.acks.flushSoon(),
        flushAfterTurn: () => this.#driver.acks.flushAfterTurn(),
        flushNow: () => this.#driver.flushNow(),
        isFlushDue: () => this.#driver.isFlushDue,
        leave,
        beforeClientEnds: this.#driver.beforeEnd,
        commit: this.#port.commit,
        publish: this.#port.publish,
        handleWindow: (group, isFull, openMessages) =>
          this.#driver.listeners.emit('groupWindow', { subscription: group, isFull, openMessages }),
        // The type of the event names only `Subscription`, and widening it would break programs.
        handleMissed: (group, from, to) =>
          this.#driver.listeners.emitMissed(
            { subscription: group as never, from, to, group: options.group },
            options.group,
          ),
        handleSettings: (...news) => {
          if (isOfQueue(request.group))
            this.#port.settingWarnings.handleJoined(request.group, request.settings, ...news)
        },
        handleMissedQos0: () => {
          if (options.storeQos0 !== false) warnOnce(`QoS 0 of ${options.group}`, missedQos0Text(options.group))
        },
        // A program that asks for new messages needs no event.
        handlePassedOver: (group, offset) => {
          if (options.from !== 'new')
            this.#driver.listeners.emitPassedOver({ subscription: group, offset }, options.group)
        },
      },
      options.ack === 'auto',
      hooks,
    )
    let membership!: Membership
    const joining = new Promise<Membership>((resolve, reject) => {
      membership = this.#driver.session.join(request, joined.listener, { resolve, reject }, this.#driver.clock.nowMs())
      joined.attach(membership)
      localMembers().add(membership.memberId)
      endedMembers.register(membership, membership.memberId)
    })
    await untilAborted(
      (listener) => joined.onEnd(listener),
      joining,
      signal,
      () => void leave(membership),
    )
    const { filters: topics = [], deadLetterTopic = '' } = joined.settings ?? {}
    if (topics.includes(deadLetterTopic))
      warnOnce(
        `dead letters of ${options.group}`,
        `the group ${JSON.stringify(options.group)} gets no message of ${JSON.stringify(deadLetterTopic)}, because that is its deadLetterTopic; read that topic with another group`,
      )
    return joined
  }

  #unsubscribe(state: SubscriptionState, forget: boolean): Promise<void> {
    return new Promise((resolve, reject) => {
      this.#driver.session.unsubscribe(state, forget, { resolve, reject }, this.#driver.clock.nowMs())
    })
  }
}

/**
 * Resolves when the broker has confirmed a subscription. If `signal` fires, before that or later, the
 * subscription ends.
 *
 * @param leave  ends the subscription
 * @throws GomqError ABORTED, or why the broker refused it
 */
async function untilAborted(
  onEnd: (listener: () => void) => void,
  opened: Promise<unknown>,
  signal: AbortSignal | null | undefined,
  leave: () => void,
): Promise<void> {
  await withSignal(opened, signal, 'subscribe', leave)
  if (signal) {
    // The signal may have fired after the broker's answer.
    if (signal.aborted) leave()
    onEnd(onAbort(signal, leave))
  }
}

function missedQos0Text(group: string): string {
  return isOfQueue(group)
    ? `the queue ${JSON.stringify(queueOf(group))} does not get the QoS 0 messages that are published to the topic of that name, because a queue has only the jobs that are added to it; to get them, use mq.worker with a group`
    : `the group ${JSON.stringify(group)} misses messages that are published with QoS 0, because the broker does not store them, or its disk is short; set storeQos0: true to get them, or storeQos0: false if they are to be skipped`
}
