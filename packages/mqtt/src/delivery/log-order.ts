import type { ClientSubscription } from './client-subscription.js'

/** A delivery of a subscription, and its offset in the log. */
interface Item {
  readonly offset: number
  readonly deliver: () => void
}

interface Source {
  readonly subscription: ClientSubscription
  readonly items: Item[]
}

/**
 * Merges the deliveries of a resumed session's subscriptions into log order, because each subscription reads the log
 * separately. A message waits until every other subscription has delivered a later message or has caught up.
 */
export class LogOrder {
  readonly #sources = new Map<ClientSubscription, Source>()
  /** The subscription that last blocked the deliveries. It is checked first, because it usually still blocks them. */
  #awaited: Source | undefined

  /** @param subscriptions  the subscriptions that continue at their old positions */
  constructor(subscriptions: Iterable<ClientSubscription>) {
    for (const subscription of subscriptions) this.#sources.set(subscription, { subscription, items: [] })
  }

  /** Whether all subscriptions have caught up. From then on all messages arrive in order. */
  get isOver(): boolean {
    for (const { subscription, items } of this.#sources.values())
      if (items.length > 0 || isBehind(subscription)) return false
    return true
  }

  /** Calls `deliver` when no earlier message can arrive any more, perhaps at once. */
  add(subscription: ClientSubscription, offset: number, deliver: () => void): void {
    const source = this.#sources.get(subscription)
    if (source === undefined) return deliver()
    source.items.push({ offset, deliver })
    this.drain()
  }

  /** Delivers all messages that need not wait any longer. Also call it when a subscription has closed. */
  drain(): void {
    for (;;) {
      if (this.#awaited !== undefined && isSilent(this.#awaited)) return
      let first: Source | undefined
      for (const source of this.#sources.values()) {
        if (isSilent(source)) {
          this.#awaited = source
          return
        }
        if (source.items.length > 0 && (first === undefined || source.items[0]!.offset < first.items[0]!.offset))
          first = source
      }
      if (first === undefined) return
      first.items.shift()!.deliver()
    }
  }
}

/** Whether the subscription may still deliver a message that is older than all waiting ones. */
function isSilent({ subscription, items }: Source): boolean {
  return items.length === 0 && isBehind(subscription)
}

function isBehind(subscription: ClientSubscription): boolean {
  return subscription.onTail !== undefined
}
