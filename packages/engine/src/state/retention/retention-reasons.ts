import { DELAYED_PREFIX, type RetentionPolicy } from '@gomq/protocol'
import { isOfQueue, laneOf, queueTopics, RESULTS_PREFIX } from '@gomq/protocol/internal'
import { TopicTrie } from '../../delivery/topic-trie.js'
import type { CommittedState } from '../committed-state.js'
import { partsOfSessionKey } from '../sessions/session-key.js'

/** A group or a durable subscription. */
export interface Reader {
  readonly kind: 'group' | 'subscription'
  readonly name: string
  readonly filters: readonly string[]
  /** The client of a subscription. */
  readonly owner?: { readonly user: string | null; readonly clientId: string }
  /** It is done with everything below this offset, except with messages that have failed. */
  readonly position: number
}

/** Why stored messages are still on the disk. Equal reasons are the same object. */
export type Keeper =
  /** The group of a queue keeps the messages of its jobs, in any state. */
  | Reader
  /** `name` is the filter of the policy, or for `noPolicy` the filter for which a limit would have to be set. */
  | { readonly kind: 'noPolicy' | 'policy'; readonly name: string }
  /** `name` and `filters` are those of the group. */
  | { readonly kind: 'deadLetters' | 'retries'; readonly name: string; readonly filters: readonly string[] }
  | { readonly kind: 'retained' | 'delayed' | 'results' | 'removed' }

/** What decides about the batches of one topic. */
export interface TopicKeeping {
  /** Batches that end at or below this offset are removed, except for their pinned messages. */
  readonly floor: number
  /** Batches that end at or below this offset are removed whole. */
  readonly deletedBefore: number
  readonly retainedOffset: number | undefined
  /** Keeps the batches above the floor. */
  readonly keeper: Keeper
  /** The reader that is furthest behind, if the policy waits for readers. */
  readonly slowest: Reader | undefined
}

/** The keeper of messages that no reader gets any more, and that wait for the cleaner. */
export const REMOVED: Keeper = { kind: 'removed' }
const RETAINED: Keeper = { kind: 'retained' }
const DELAYED: Keeper = { kind: 'delayed' }
const OF_DELAYED: TopicKeeping = {
  floor: Number.POSITIVE_INFINITY,
  deletedBefore: 0,
  retainedOffset: undefined,
  keeper: DELAYED,
  slowest: undefined,
}
const OF_RESULTS: TopicKeeping = { ...OF_DELAYED, floor: 0, keeper: { kind: 'results' } }

/** All groups and durable subscriptions. Reads the state while it is iterated. */
export function* readersOf({ groups, durables }: CommittedState): Generator<Reader> {
  for (const { name, settings, positions, open } of groups.values()) {
    const position = Math.min(...positions, open.min ?? Number.POSITIVE_INFINITY)
    yield { kind: 'group', name, filters: settings.filters, position }
  }
  for (const { clientId, name, filters, position, unacked } of durables.values()) {
    const owner = partsOfSessionKey(clientId)
    yield { kind: 'subscription', name, filters, owner, position: Math.min(position, unacked[0] ?? position) }
  }
}

/** Tells for one walk over the log why each batch is kept. It is for people: the cleaner has its own rules. */
export class RetentionReasons {
  readonly #state: CommittedState
  readonly #slowestByFilter = new Map<string, Reader>()
  readonly #filters = new TopicTrie<string>()
  readonly #byName = new Map<string, Keeper>()
  /** The failed messages of each group that has some. The list that has matched last comes first. */
  readonly #failed: { readonly keeper: Keeper; readonly offsets: { countIn(from: number, to: number): number } }[] = []

  constructor(state: CommittedState) {
    this.#state = state
  }

  /** Must be run to its end first. Yields after each reader, so that the caller can let other work run. */
  *learnReaders(): Generator<void> {
    for (const reader of readersOf(this.#state)) {
      const { kind, name, filters, position } = reader
      for (const filter of filters) {
        const known = this.#slowestByFilter.get(filter)
        if (known === undefined) this.#filters.add(filter, filter)
        if (known === undefined || position < known.position) this.#slowestByFilter.set(filter, reader)
      }
      const group = kind === 'group' ? this.#state.groups.get(name) : undefined
      if (group?.dead.size) this.#failed.push({ keeper: { kind: 'deadLetters', name, filters }, offsets: group.dead })
      if (group?.waiting.size) this.#failed.push({ keeper: { kind: 'retries', name, filters }, offsets: group.waiting })
      yield
    }
  }

  /** @param topic  as it is stored, so that of a delayed message begins with `$delayed/` */
  ofTopic(topic: string): TopicKeeping {
    if (topic.startsWith(DELAYED_PREFIX)) return OF_DELAYED
    if (topic.startsWith(RESULTS_PREFIX)) return OF_RESULTS
    if (isOfQueue(topic)) return { ...OF_DELAYED, keeper: this.#ofQueue(laneOf(topic)) }
    const { policies, retained } = this.#state
    const entry = policies.for(topic)
    const slash = topic.indexOf('/')
    const filter = entry?.filter ?? (slash < 0 ? topic : `${topic.slice(0, slash)}/#`)
    return {
      floor: policies.floorOf(topic),
      deletedBefore: policies.deletedBeforeOf(topic),
      retainedOffset: retained.offsetOf(topic),
      keeper: this.#named(entry !== undefined && removesAny(entry.policy) ? 'policy' : 'noPolicy', filter),
      slowest: entry?.policy.isAckedRemoved ? this.#slowestOf(topic) : undefined,
    }
  }

  /** Who keeps the batch with the offsets in [from, to), and at most how many of its messages. */
  ofBatch(topic: TopicKeeping, from: number, to: number): readonly [keeper: Keeper, messages: number] {
    const { floor, deletedBefore, retainedOffset = -1, keeper, slowest } = topic
    const left = to - from - this.#state.erasures.countIn(from, to)
    if (left === 0) return [REMOVED, 0]
    if (to > floor) return [slowest !== undefined && slowest.position < to ? slowest : keeper, left]
    if (to <= deletedBefore) return [REMOVED, 0]
    if (from <= retainedOffset && retainedOffset < to) return [RETAINED, 1]
    if (keeper.kind === 'group') {
      const kept = this.#jobsIn(keeper.name, from, to) || this.#state.pins.countIn(from, to)
      return [kept === 0 ? REMOVED : keeper, kept]
    }
    const pinned = (keeper === DELAYED ? this.#state.delays : this.#state.pins).countIn(from, to)
    if (pinned === 0) return [REMOVED, 0]
    return [keeper === DELAYED ? DELAYED : this.#pinnerOf(from, to), pinned]
  }

  #jobsIn(group: string, from: number, to: number): number {
    let count = 0
    for (let offset = from; offset < to; offset++) if (this.#state.jobs.ofMessage(group, offset) !== undefined) count++
    return count
  }

  #ofQueue(name: string): Keeper {
    let keeper = this.#byName.get(name)
    if (keeper === undefined)
      this.#byName.set(name, (keeper = { kind: 'group', name, filters: queueTopics(name).filters, position: 0 }))
    return keeper
  }

  #pinnerOf(from: number, to: number): Keeper {
    const failed = this.#failed
    const at = failed.findIndex(({ offsets }) => offsets.countIn(from, to) > 0)
    if (at < 0) return REMOVED
    if (at > 0) failed.unshift(...failed.splice(at, 1))
    return failed[0]!.keeper
  }

  #slowestOf(topic: string): Reader | undefined {
    let slowest: Reader | undefined
    for (const filter of this.#filters.match(topic)) {
      const reader = this.#slowestByFilter.get(filter)!
      if (slowest === undefined || reader.position < slowest.position) slowest = reader
    }
    return slowest
  }

  #named(kind: 'noPolicy' | 'policy', name: string): Keeper {
    const key = `${kind} ${name}`
    let keeper = this.#byName.get(key)
    if (keeper === undefined) this.#byName.set(key, (keeper = { kind, name }))
    return keeper
  }
}

function removesAny({ maxAgeMs, maxBytes, maxCount, isAckedRemoved, isCompacted }: RetentionPolicy): boolean {
  return isAckedRemoved || isCompacted || (maxAgeMs ?? maxBytes ?? maxCount) !== null
}
