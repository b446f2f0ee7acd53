import { RETAINED_FOUND_AT_ONCE, RETAINED_SEARCH_STEPS } from '../limits.js'
import type { RetainedMessages } from '../state/retained/retained-messages.js'
import type { EventLoopTurns } from '../time/event-loop-turns.js'
import { RetainedSearch } from './retained-search.js'
import type { Subscription } from './subscription.js'

interface OpenSearch {
  readonly subscription: Subscription
  readonly search: RetainedSearch
  readonly onFound: (nowMs: number) => void
}

/**
 * Finds the retained messages for subscriptions, one after another in the order of their requests. A short search runs
 * at once, a long one in several turns of the event loop.
 */
export class RetainedSearches {
  readonly #turns: EventLoopTurns
  readonly #retained: RetainedMessages
  /** Searches that need more than one turn. Only the first one is running. */
  readonly #open: OpenSearch[] = []

  constructor(turns: EventLoopTurns, retained: RetainedMessages) {
    this.#turns = turns
    this.#retained = retained
  }

  /**
   * Adds the next retained messages to the subscription's `unacked`, and moves its `retainedTo` past them.
   * @param onFound  called when the search has ended, perhaps at once, even if the subscription was closed meanwhile
   */
  find(subscription: Subscription, nowMs: number, onFound: (nowMs: number) => void): void {
    const { filters, retainedTo, resumeAt, unacked } = subscription
    const wanted = { filters, from: retainedTo, before: resumeAt, max: RETAINED_FOUND_AT_ONCE }
    const open = { subscription, search: new RetainedSearch(this.#retained, wanted, unacked), onFound }
    subscription.isSearching = true
    if (this.#go(open)) this.#end(open, nowMs)
    else if (this.#open.push(open) === 1) this.#turns.wake()
  }

  /** Continues the current search in a new turn of the event loop. */
  handleWake(nowMs: number): void {
    const first = this.#open[0]
    if (first === undefined) return
    const isOver = first.subscription.state === 'closed' || this.#go(first)
    if (isOver) this.#open.shift()
    if (this.#open.length > 0) this.#turns.wake()
    if (isOver) this.#end(first, nowMs)
  }

  #go({ search }: OpenSearch): boolean {
    return search.run(RETAINED_SEARCH_STEPS)
  }

  #end({ subscription, search, onFound }: OpenSearch, nowMs: number): void {
    subscription.isSearching = false
    subscription.retainedTo = search.foundTo
    onFound(nowMs)
  }
}
