import type { GomqError } from '@gomq/protocol'
import type { GroupSubscription } from './groups/group-subscription.js'
import { Listeners } from './listeners.js'
import { warn, warnOnce } from './options/option-rules.js'
import type { Subscription } from './subscribing/subscription.js'

/** The events of a client and the arguments of their listeners. */
export interface ClientEvents {
  /** The client has connected, for the first time or again. */
  connected: (info: { readonly clientId: string; readonly brokerId: string }) => void
  /** The connection is lost. The client reconnects by itself, unless it is closed. */
  disconnected: (error: GomqError) => void
  /**
   * The client tries to connect again in `delayMs` milliseconds. `attempt` counts from 1 and restarts after each
   * successful connection.
   */
  reconnecting: (info: { readonly attempt: number; readonly delayMs: number }) => void
  /**
   * A subscription is `lagRecords` records behind. The number counts messages that wait in the client, and records of
   * all topics that the broker has not examined for this subscription yet: it is an upper bound, and exact at 0.
   * Emitted at most once a second, and only if the number has changed. The client asks the broker for it only while the
   * event has a listener.
   */
  lag: (info: { readonly subscription: Subscription; readonly lagRecords: number }) => void
  /**
   * Messages were removed before this subscription received them, by retention or by `gomqctl log restore`. The range
   * is from offset `from` up to, not including, `to`. It may have held only messages of other topics. The subscription
   * continues at `to` automatically; earlier messages may still wait in the client. Emitted once for each range, but
   * not for compaction, nor for what was removed before a subscription from `'earliest'` began.
   *
   * Also emitted when a durable subscription that had expired with unacknowledged messages is made again. And emitted
   * when retention has removed messages that a consumer group had not delivered. Then `group` is its name, and
   * `subscription` is the `GroupSubscription`, which has neither `unsubscribe` nor `caughtUp`.
   */
  missed: (info: {
    readonly subscription: Subscription
    readonly from: number
    readonly to: number
    readonly group?: string
  }) => void
  /**
   * A durable subscription was opened with narrower filters, and drops `count` unacknowledged messages of its former
   * topics; at least so many unless `isExact`. The process also gets a warning.
   */
  dropped: (info: { readonly subscription: Subscription; readonly count: number; readonly isExact: boolean }) => void
  /**
   * The broker has refused QoS 0 messages, whose `publish` has already resolved. Emitted at most once in 10 seconds,
   * and before `close()` resolves.
   */
  refused: (error: GomqError) => void
  /**
   * The broker's log has lost records: its disk was replaced, or restored from an old copy. The messages that this
   * subscription had received from offset `from` up to, not including, `to` are gone. The subscription continues at
   * `from` automatically, and receives the messages that are stored there now. Acknowledging a message that is gone
   * acknowledges no other message.
   */
  rewound: (info: { readonly subscription: Subscription; readonly from: number; readonly to: number }) => void
  /**
   * A durable subscription gets no new messages until the program acknowledges some. The broker keeps track of at most
   * 10,000 separate ranges of unacknowledged messages; `unackedRanges` is the current number. Emitted once, and again
   * only after the number has fallen below half of the limit. To put messages off, use a group and `postpone`.
   */
  stalled: (info: { readonly subscription: Subscription; readonly unackedRanges: number }) => void
  /**
   * A group has stopped delivering new messages, because `openMessages` messages are not done (`isFull` is true).
   * Emitted again with `isFull` false when the group continues.
   */
  groupWindow: (info: {
    readonly subscription: GroupSubscription
    readonly isFull: boolean
    readonly openMessages: number
  }) => void
  /**
   * A group skips stored messages, because this client has created it without the option `from`, or has added their
   * topic to it. The first skipped message is at `offset`. Without a listener, the process gets a warning. With
   * `from: 'new'` there is neither.
   */
  passedOver: (info: { readonly subscription: GroupSubscription; readonly offset: number }) => void
}

/** The listeners of a client. */
export class ClientListeners extends Listeners<ClientEvents> {
  constructor() {
    super([
      'connected',
      'disconnected',
      'reconnecting',
      'refused',
      'lag',
      'missed',
      'rewound',
      'stalled',
      'groupWindow',
      'passedOver',
      'dropped',
    ])
  }

  /**
   * Emits `missed`. Without a listener, a loss of a group or durable subscription becomes a warning of the process.
   * @param name  of the group or durable subscription; null: the subscription is not durable
   */
  emitMissed(info: Parameters<ClientEvents['missed']>[0], name: string | null): void {
    if (this.has('missed') || name === null) return this.emit('missed', info)
    const who = `the ${info.group === undefined ? 'subscription' : 'group'} ${JSON.stringify(name)}`
    warnOnce(
      `missed by ${who}`,
      `${who} may have missed messages between the offsets ${info.from} and ${info.to - 1}, because of retention or because it had expired; listen to the event 'missed' to handle this`,
    )
  }

  /** Emits `dropped`, and a warning of the process. */
  emitDropped(info: Parameters<ClientEvents['dropped']>[0], name: string | null): void {
    warn(
      `the subscription ${JSON.stringify(name)} drops ${info.count}${info.isExact ? '' : ' or more'} unacknowledged messages, because its filters no longer match them; to get them, subscribe to their topics under a new name with from: 'earliest'`,
    )
    this.emit('dropped', info)
  }

  /** Emits `passedOver`, or without a listener a warning of the process. */
  emitPassedOver(info: Parameters<ClientEvents['passedOver']>[0], group: string): void {
    if (this.has('passedOver')) return this.emit('passedOver', info)
    // The broker says this once. The same name and offset at another broker are other messages.
    warn(
      `the group ${JSON.stringify(group)} skips messages from offset ${info.offset} on, because they were stored before it had their topic; 'gomqctl groups seek' to that offset delivers all messages from there. Set from: 'new' if they are to be skipped`,
    )
  }
}
