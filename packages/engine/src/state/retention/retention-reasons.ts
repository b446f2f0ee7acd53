import { DELAYED_PREFIX, isOfQueue, laneOf, queueTopics, RESULTS_PREFIX, type RetentionPolicy } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { TopicTrie } from '../../collections/topic-trie.js'
import type { CommittedState } from '../committed-state.js'
import { firstUnsettled } from '../groups/groups.js'
import { OffsetNumbers } from '../offset-numbers.js'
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

type Kept = readonly [keeper: Keeper, messages: number]

const OFFSETS_PER_STEP = 1024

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
const OF_RESULTS: TopicKeeping = { ...OF_DELAYED, keeper: { kind: 'results' } }

/** All groups and durable subscriptions. Reads the state while it is iterated. */
export function* readersOf({ groups, durables }: CommittedState): Generator<Reader> {
  for (const group of groups.values()) {
    const position = Math.min(...group.positions, firstUnsettled(group))
    yield { kind: 'group', name: group.name, filters: group.settings.filters, position }
  }
  for (const { clientId, name, filters, position, unacked } of durables.values()) {
    const owner = partsOfSessionKey(clientId)
    yield { kind: 'subscription', name, filters, owner, position: Math.min(position, unacked[0] ?? position) }
  }
}

/** Tells for one walk over the log why each batch is kept. It must know each kind of pin in `pinnedOffsetsOf`. */
export class RetentionReasons {
  readonly #state: CommittedState
  readonly #slowestByFilter = new Map<string, Reader>()
  readonly #filters = new TopicTrie<string>()
  readonly #byName = new Map<string, Keeper>()
  /** The failed messages of each group. The list that has matched last comes first. */
  readonly #failed: { readonly keeper: Keeper; readonly offsets: OffsetNumbers }[] = []
  /** The dead letters and the messages in work of all groups, each with the index of its keeper in `#holders`. */
  readonly #held = new OffsetNumbers()
  readonly #holders: Keeper[] = []

  constructor(state: CommittedState) {
    this.#state = state
  }

  /** Must be run to its end first. Yields often, so that the caller can let other work run. */
  *learnReaders(): Generator<void> {
    for (const reader of readersOf(this.#state)) {
      const { kind, filters, position } = reader
      for (const filter of filters) {
        const known = this.#slowestByFilter.get(filter)
        if (known === undefined) this.#filters.add(filter, filter)
        if (known === undefined || position < known.position) this.#slowestByFilter.set(filter, reader)
      }
      if (kind === 'group') yield* this.#learnGroup(reader)
      yield
    }
  }

  *#learnGroup(reader: Reader): Generator<void> {
    const { name, filters } = reader
    const { dead, waiting, open } = this.#state.groups.get(name)!
    const deadLetters: Keeper = { kind: 'deadLetters', name, filters }
    this.#byName.set(`group ${name}`, reader)
    this.#failed.push(
      { keeper: deadLetters, offsets: dead },
      { keeper: { kind: 'retries', name, filters }, offsets: waiting },
    )
    yield* this.#hold(reader, offsetsOf(open.toArray()))
    yield* this.#hold(deadLetters, dead.values())
  }

  *#hold(keeper: Keeper, offsets: Iterable<number>): Generator<void> {
    const index = this.#holders.push(keeper) - 1
    let count = 0
    for (const offset of offsets) {
      this.#held.set(offset, index)
      if (++count % OFFSETS_PER_STEP === 0) yield
    }
  }

  /** @param topic  as it is stored, so that of a delayed message begins with `$delayed/` */
  ofTopic(topic: string): TopicKeeping {
    if (topic.startsWith(DELAYED_PREFIX)) return OF_DELAYED
    if (topic.startsWith(RESULTS_PREFIX)) return OF_RESULTS
    if (isOfQueue(topic)) return { ...OF_DELAYED, keeper: this.#ofGroup(laneOf(topic)) }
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
  ofBatch(topic: TopicKeeping, from: number, to: number): Kept {
    const { floor, deletedBefore, retainedOffset = -1, keeper, slowest } = topic
    const left = to - from - this.#state.erasures.countIn(from, to)
    if (left === 0) return [REMOVED, 0]
    if (to > floor) return [slowest !== undefined && slowest.position < to ? slowest : keeper, left]
    if (to <= deletedBefore) return [REMOVED, 0]
    if (from <= retainedOffset && retainedOffset < to) return [RETAINED, 1]
    if (keeper.kind === 'results') return this.#resultsIn(from, to, keeper)
    const delayed = keeper === DELAYED ? this.#state.delays.countIn(from, to) : 0
    if (delayed > 0) return [DELAYED, delayed]
    if (keeper.kind !== 'group')
      return this.#failedIn(from, to) ?? this.#heldIn(from, to) ?? this.#jobsIn(from, to) ?? [REMOVED, 0]
    const kept = this.#jobsIn(from, to) ?? this.#failedIn(from, to) ?? this.#heldIn(from, to)
    return kept === undefined ? [REMOVED, 0] : [keeper, kept[1]]
  }

  /** Results, output and updated payloads stay as long as their job. */
  #resultsIn(from: number, to: number, keeper: Keeper): Kept {
    const { jobs } = this.#state
    let count = jobs.resultsIn(from, to)
    for (let offset = from; offset < to; offset++) if (jobs.outputs.pinned.has(offset)) count++
    return count === 0 ? [REMOVED, 0] : [keeper, count]
  }

  #failedIn(from: number, to: number): Kept | undefined {
    const [failed, count] = [this.#failed, this.#state.pins.countIn(from, to)]
    const at = count === 0 ? -1 : failed.findIndex(({ offsets }) => offsets.countIn(from, to) > 0)
    if (at < 0) return undefined
    if (at > 0) failed.unshift(...failed.splice(at, 1))
    return [failed[0]!.keeper, count]
  }

  #heldIn(from: number, to: number): Kept | undefined {
    const offsets = this.#held.keysIn(from, to)
    return offsets.length === 0 ? undefined : [this.#holders[this.#held.get(offsets[0]!)!]!, offsets.length]
  }

  #jobsIn(from: number, to: number): Kept | undefined {
    if (this.#state.jobs.pinnedCount === 0) return undefined
    const groups: string[] = []
    for (let offset = from; offset < to; offset++) {
      const group = this.#groupOfJobAt(offset)
      if (group !== undefined) groups.push(group)
    }
    return groups.length === 0 ? undefined : [this.#ofGroup(groups[0]!), groups.length]
  }

  /** The group of the job that pins a message: an open job, any job of a queue, or one whose update it is. */
  #groupOfJobAt(offset: number): string | undefined {
    const { jobs } = this.#state
    const updated = jobs.updates.owners.get(offset)
    const job = jobs.get(updated ?? jobs.rowIdAt(offset))
    if (job === undefined) return undefined
    const { group } = job.attributes
    const isPinned = isOfQueue(group) ? job.offset === offset : jobs.ofGroup(group)?.open.has(offset)
    return isPinned || updated !== undefined ? group : undefined
  }

  /** Jobs may name a group that does not exist yet. Its topics are unknown, unless it is a queue. */
  #ofGroup(name: string): Keeper {
    const key = `group ${name}`
    if (!this.#byName.has(key))
      this.#byName.set(key, {
        kind: 'group',
        name,
        filters: isOfQueue(name) ? queueTopics(name).filters : ['#'],
        position: 0,
      })
    return this.#byName.get(key)!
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
