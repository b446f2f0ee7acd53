import { filtersOverlap, type RetentionPolicy, topicMatches } from '@gomq/protocol'
import type { Delivered, History, PublishCall, SubscriptionLife } from './history.js'

/** Upper limit for the size of a batch with one message. */
const BATCH_BYTES_MAX = 512

/**
 * All messages that clients know to have been stored, and which of them a policy may have removed. When in doubt, the
 * removal counts as allowed.
 */
export class Losses {
  /** All messages that were read at the end, delivered, or acknowledged with an offset; by offset, ascending. */
  readonly known: ReadonlyMap<number, Delivered>
  readonly #history: History
  readonly #calls = new Map<string, PublishCall>()
  /** Publishes that may be stored at an unknown offset. */
  readonly #unknown: readonly PublishCall[]
  /** Offsets of the newest retained message of each topic. */
  readonly #pinned: ReadonlySet<number>
  readonly #newer = new Map<string, readonly number[]>()
  readonly #mayBeGone = new Map<number, boolean>()
  readonly #lastOfKey = new Map<string, number>()

  /** @param nameOf  returns the value of a publish */
  constructor(history: History, nameOf: (call: PublishCall) => string) {
    this.#history = history
    const found: Delivered[] = [...history.readBack]
    for (const life of history.lives) for (const each of life.delivered) if (each.offset >= 0) found.push(each)
    for (const call of history.publishes) {
      this.#calls.set(nameOf(call), call)
      if (call.outcome === 'ok' && call.isLogged && call.offset >= 0)
        found.push({ offset: call.offset as Delivered['offset'], topic: call.topic, value: nameOf(call) })
    }
    const known = new Map<number, Delivered>()
    for (const each of found.sort((a, b) => a.offset - b.offset))
      if (!known.has(each.offset)) known.set(each.offset, each)
    this.known = known
    const values = new Set([...known.values()].map(({ value }) => value))
    this.#unknown = [...this.#calls]
      .filter(([value, call]) => call.isLogged && call.outcome !== 'fail' && !values.has(value))
      .map(([, call]) => call)
    const pinned = new Map<string, number>()
    for (const { offset, topic, value } of known.values()) {
      const call = this.#calls.get(value)
      if (call?.isRetained) pinned.set(topic, offset)
      if (call !== undefined && call.key !== null) this.#lastOfKey.set(`${topic} ${call.key}`, offset)
    }
    this.#pinned = new Set(pinned.values())
  }

  /** The known messages that are not in `stored`. */
  gone(stored: ReadonlyMap<number, Delivered>): Delivered[] {
    return [...this.known.values()].filter(({ offset }) => !stored.has(offset))
  }

  /** Whether it is the newest retained message of its topic, which must stay. */
  isPinned(offset: number): boolean {
    return this.#pinned.has(offset)
  }

  /** Whether the broker has stored the message only for a group. It goes when it is finished, or the disk is short. */
  isTransient(message: Delivered): boolean {
    return this.callOf(message)?.isLogged === false
  }

  /** Whether policies, an erasure or the rules for QoS 0 may have removed the message. */
  mayBeGone(message: Delivered): boolean {
    const { offset, topic } = message
    if (this.mayBeErased(offset) || this.isTransient(message)) return true
    let may = this.#mayBeGone.get(offset)
    if (may === undefined) {
      may = !this.isPinned(offset) && this.policiesOf(topic).some((each) => this.#lets(each, message))
      this.#mayBeGone.set(offset, may)
    }
    return may
  }

  mayBeErased(offset: number): boolean {
    return this.#history.erasures.has(offset)
  }

  /** The publish that the message comes from; undefined if the history has none, as for a will. */
  callOf({ value }: Delivered): PublishCall | undefined {
    return this.#calls.get(value)
  }

  /** Every policy that may have applied to the topic at any time. */
  policiesOf(topic: string): readonly RetentionPolicy[] {
    const calls = this.#history.policies.filter((call) => call.outcome !== 'fail' && topicMatches(call.filter, topic))
    // Wider policies never applied if the topic had its own policy from the start, and that policy always kept
    // everything.
    const own = calls.filter((call) => call.filter === topic)
    const isFirst = calls[0]?.filter === topic && calls[0].outcome === 'ok'
    const isKept = isFirst && own.every(({ policy }) => policy !== null && isForEver(policy))
    return isKept ? [] : calls.flatMap(({ policy }) => policy ?? [])
  }

  /** The compacted keys whose last message is a tombstone, as `topic key` with its offset. */
  *tombstones(): Generator<readonly [string, number]> {
    for (const [key, offset] of this.#lastOfKey)
      if (this.callOf(this.known.get(offset)!)!.isTombstone) yield [key, offset]
  }

  #lets(policy: RetentionPolicy, message: Delivered): boolean {
    const call = this.callOf(message)
    if (call === undefined) return !isForEver(policy)
    const ageMs = this.#history.endMs - call.calledMs
    if (policy.maxAgeMs !== null && ageMs >= policy.maxAgeMs) return true
    const newer = this.#countNewer(policy.filter, message.offset)
    if (policy.maxCount !== null && newer >= policy.maxCount) return true
    if (policy.maxBytes !== null && newer * BATCH_BYTES_MAX >= policy.maxBytes) return true
    if (policy.isAckedRemoved && ageMs >= (policy.keepAckedMs ?? 0) && this.#isAcked(policy, message, call)) return true
    if (!policy.isCompacted || call.key === null) return false
    const isLast = this.#lastOfKey.get(`${call.topic} ${call.key}`) === message.offset
    if (!isLast || this.#unknown.some(({ topic, key }) => topic === call.topic && key === call.key)) return true
    return call.isTombstone && ageMs >= policy.tombstoneMs
  }

  /** Number of messages above `offset` that match the filter, plus matching publishes whose offset is unknown. */
  #countNewer(filter: string, offset: number): number {
    let offsets = this.#newer.get(filter)
    if (offsets === undefined) {
      offsets = [...this.known.values()].filter(({ topic }) => topicMatches(filter, topic)).map((each) => each.offset)
      this.#newer.set(filter, offsets)
    }
    const unknown = this.#unknown.filter(({ topic }) => topicMatches(filter, topic)).length
    return offsets.filter((each) => each > offset).length + unknown
  }

  /** Whether the message is acknowledged by all matching durable subscriptions that existed before it. */
  #isAcked(policy: RetentionPolicy, message: Delivered, call: PublishCall): boolean {
    const lives = new Map<string, SubscriptionLife[]>()
    for (const life of this.#history.lives)
      if (life.durable !== null && life.filters.some((filter) => filtersOverlap(filter, policy.filter)))
        lives.set(life.durable, [...(lives.get(life.durable) ?? []), life])
    for (const each of lives.values()) {
      if (!each[0]!.filters.some((filter) => topicMatches(filter, message.topic))) continue
      if (each.some((life) => life.ackCalled.has(message.offset))) continue
      const wasThere = each.some((life) => life.subscribedMs < call.calledMs)
      if (wasThere || each.some((life) => life.delivered.some(({ offset }) => offset === message.offset))) return false
    }
    return lives.size > 0
  }
}

function isForEver({ maxAgeMs, maxBytes, maxCount, isAckedRemoved, isCompacted }: RetentionPolicy): boolean {
  return maxAgeMs === null && maxBytes === null && maxCount === null && !isAckedRemoved && !isCompacted
}
