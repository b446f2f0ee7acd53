import type { Listing } from '@gomq/engine'
import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import type { Broker } from '../../../broker.js'
import { memoryPlan } from '../../../memory-plan.js'
import type { Requester } from '../requester.js'
import { DeadLetters } from './dead-messages.js'
import { DeadTally, type KindCount } from './dead-tally.js'

/** Most tallies that are kept. */
const TALLIES_MAX = 100
/** Time for which an unused tally stays in memory. */
const UNUSED_MS = 600_000

interface Kept {
  readonly tally: DeadTally
  /** Another term as leader has another listing. */
  readonly listing: Listing
  /** Changes with the permissions, and with the deletions and erasures that hide dead letters. */
  readonly stamp: string
  readonly forgetting: NodeJS.Timeout
}

/** The dead letters of a group below the offset `before`. */
export interface DeadCount {
  readonly before: number
  readonly count: number
  readonly kinds: ReadonlyMap<string, KindCount>
}

/** Keeps a {@link DeadTally} between requests for each group and user, because users see different dead letters. */
export class DeadTallies {
  readonly #broker: Broker
  /** The one that was used last comes last. */
  readonly #kept = new Map<string, Kept>()
  /** Settles when the last request for a tally has ended. */
  readonly #turns = new Map<string, Promise<unknown>>()

  constructor(broker: Broker) {
    this.#broker = broker
  }

  /** Requests for the same tally take turns, so the later ones find the work done. */
  async count(name: string, requester: Requester): Promise<DeadCount> {
    const key = JSON.stringify([name, requester.user])
    const count = () => this.#count(key, name, requester)
    const turn = this.#turns.get(key)?.then(count, count) ?? count()
    this.#turns.set(key, turn)
    try {
      return await turn
    } finally {
      if (this.#turns.get(key) === turn) this.#turns.delete(key)
    }
  }

  async #count(key: string, name: string, requester: Requester): Promise<DeadCount> {
    const broker = this.#broker
    const { listing, highWatermark: before } = broker
    const stamp = `${listing.policiesStamp} ${broker.users?.version}`
    const known = this.#kept.get(key)
    const tally = known?.listing === listing && known.stamp === stamp ? known.tally : new DeadTally(listing, name)
    // While it counts, a tally is not in the map, so that nothing closes it.
    this.#take(key)
    if (known?.tally !== tally) known?.tally.close()
    try {
      const newReader = () => new DeadLetters(broker, requester)
      const mayKeep = (bytes: number) => this.#evictFor(tally.bytes + bytes)
      return { before, ...(await tally.count({ before, nowMs: broker.nowMs(), newReader, mayKeep })) }
    } finally {
      const forgetting = setTimeout(() => this.#take(key)?.close(), UNUSED_MS).unref()
      this.#evictFor(tally.bytes)
      this.#kept.set(key, { tally, listing, stamp, forgetting })
    }
  }

  /** Forgets the tallies that were used longest ago. @returns whether one more of this size fits */
  #evictFor(bytes: number): boolean {
    const bytesMax = memoryPlan(this.#broker.memoryBytes).deadTalliesBytesMax
    let total = this.#kept.values().reduce((sum, { tally }) => sum + tally.bytes, bytes)
    for (const [key, { tally }] of this.#kept) {
      if (total <= bytesMax && this.#kept.size < TALLIES_MAX) break
      total -= tally.bytes
      this.#take(key)?.close()
    }
    return total <= bytesMax
  }

  #take(key: string): DeadTally | undefined {
    const kept = this.#kept.get(key)
    this.#kept.delete(key)
    clearTimeout(kept?.forgetting)
    return kept?.tally
  }
}
