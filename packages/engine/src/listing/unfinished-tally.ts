import {
  baseOffsetOf,
  delayedTopicOf,
  filtersOverlap,
  isExpired,
  isJobEnd,
  nextOffsetOf,
  type Offset,
  PolicyTable,
  presentRanges,
  readableBatch,
  topicOf,
} from '@gomq/protocol'
import { offsetsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../engine-context.js'
import { firstNewIn } from '../groups/backlogs/first-new.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { GroupCoordinator } from '../groups/group-coordinator.js'
import { CompactedMessages } from '../groups/operating/compacted-messages.js'
import { messageState } from '../groups/operating/message-state.js'
import type { Group } from '../state/groups/groups.js'

/** What an operator is about to do. A policy leaves a group the messages that it has handed out; the others do not. */
export type Removal =
  | { readonly of: 'group'; readonly name: string }
  | { readonly of: 'topic'; readonly name: string }
  /** `name` is its filter, and `before` the floor that it would have. Only one that compacts has `tombstoneMs`. */
  | {
      readonly of: 'policy'
      readonly name: string
      readonly before: number
      readonly tombstoneMs?: number
      readonly isCompactedByTopic?: boolean
    }

type StateAt = (offset: number) => ReturnType<typeof messageState>

/** The unfinished messages of a group that would go. */
export interface Tally {
  count: number
  /** Those of them that a consumer has begun. */
  running: number
}

/**
 * Counts for each group the unfinished messages and open jobs that a removal would take. The caller reads the batches
 * of the {@link range}, and passes them to {@link add}.
 */
export class UnfinishedTally {
  /** Only groups that would lose something. A group may not exist yet, if jobs name it. */
  readonly byGroup: Map<string, Tally> = new Map()
  readonly range: {
    readonly from: Offset
    readonly to: Offset
    readonly filters?: readonly string[]
    wants(topic: string): boolean
  }
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #removal: Removal
  readonly #readers: readonly Group[]
  /** The batches that end at or below this offset go as a whole. */
  readonly #before: number
  readonly #compacted: CompactedMessages | undefined

  constructor(context: EngineContext, groups: ConsumerGroups, removal: Removal) {
    const { state, delivery } = context
    const { of, name } = removal
    this.#context = context
    this.#groups = groups
    this.#removal = removal
    this.#readers = [...state.groups.values()].filter((group) =>
      of === 'group' ? group.name === name : group.settings.filters.some((filter) => filtersOverlap(filter, name)),
    )
    this.#before = removal.of === 'policy' ? removal.before : delivery.highWatermark
    if (removal.of === 'policy' && removal.tombstoneMs !== undefined)
      this.#compacted = new CompactedMessages({ ...removal, tombstoneMs: removal.tombstoneMs })
    const to = this.#compacted === undefined ? this.#before : delivery.highWatermark
    const firstOf = (entries?: Iterable<[number, number]>) => {
      const [first] = entries ?? []
      return first?.[0] ?? to
    }
    let from = to
    for (const group of this.#readers) {
      from = Math.min(from, ...(groups.coordinatorOf(group.name) ?? group).positions)
      if (of === 'policy') continue
      const [held = to] = groups.coordinatorOf(group.name)?.holders.held.toArray() ?? []
      // The stored positions are below all that is handed out, and not recorded yet.
      from = Math.min(from, held, ...group.positions, group.open.min ?? to, firstOf(group.waiting.ascendingFrom(0)))
    }
    for (const owner of of === 'topic' ? state.jobs.groupNames : of === 'group' ? [name] : [])
      from = Math.min(from, firstOf(state.jobs.ofGroup(owner)?.open.ascendingFrom(0)))
    this.range = { from: from as Offset, to: to as Offset, ...this.#topics() }
  }

  /** False: more may go than was counted. */
  get isExact(): boolean {
    return this.#compacted?.isExact ?? true
  }

  /** Counts the messages of a batch. Other work may run between its steps. */
  *add(batch: Uint8Array): Generator<void> {
    if (nextOffsetOf(batch) > this.range.to || !this.range.wants(topicOf(batch))) return
    if (this.#removal.of !== 'policy') this.#addJobs(batch)
    const compacted = nextOffsetOf(batch) > this.#before ? this.#compacted : undefined
    const [{ state, delivery }, base] = [this.#context, baseOffsetOf(batch)]
    const groupsAt = new Map<number, string[]>()
    for (const group of this.#readers) {
      yield
      this.#visitUnfinished(group, batch, (index, isRunning) => {
        if (compacted === undefined) this.#count(group.name, isRunning)
        // Compaction leaves the message of an open job.
        else if (!state.jobs.ofMessage(group.name, base + index)) {
          if (!groupsAt.has(index)) groupsAt.set(index, [])
          groupsAt.get(index)!.push(group.name)
        }
      })
    }
    if (compacted === undefined) return
    const { inflate, crc32 } = this.#context.options
    const readable = inflate === undefined ? batch : readableBatch(batch, inflate, crc32)
    for (const groups of compacted.add(readable, groupsAt, delivery.nowMs)) {
      for (const group of groups) this.#count(group, false)
      yield
    }
  }

  #topics(): Pick<UnfinishedTally['range'], 'filters' | 'wants'> {
    const { of, name } = this.#removal
    // A group may have unfinished messages of its former topics.
    if (of === 'group') return { wants: (topic) => topic !== '' }
    if (of === 'topic') {
      const filters = [name, delayedTopicOf(name)]
      return { filters, wants: (topic) => filters.includes(topic) }
    }
    const others = [...this.#context.state.policies.values()].filter(({ filter }) => filter !== name)
    const table = new PolicyTable<{ readonly filter: string }>([...others, { filter: name }])
    return { filters: [name], wants: (topic) => table.for(topic)?.filter === name }
  }

  /** An open job ends wherever it is: also if it is delayed or blocked, or its group does not read its topic. */
  #addJobs(batch: Uint8Array): void {
    const { state } = this.#context
    const { of, name } = this.#removal
    if (state.jobs.openCount === 0) return
    const base = baseOffsetOf(batch)
    const handedOut = new Map<string, StateAt | undefined>()
    for (const index of offsetsOf(presentRanges(batch))) {
      const job = state.jobs.get(state.jobs.keyAt(base + index))
      if (job?.offset !== base + index || isJobEnd(job.stage) || (of === 'group' && job.kind.group !== name)) continue
      const owner = job.kind.group
      const group = state.groups.get(owner)
      if (!handedOut.has(owner))
        handedOut.set(owner, group && this.#handedOutIn(group, this.#groups.coordinatorOf(owner)))
      const now = handedOut.get(owner)?.(job.offset)
      this.#count(owner, now?.state === 'inWork' && now.isBegun)
    }
  }

  /** Visits the messages of a batch that the group would lose with it. */
  #visitUnfinished(group: Group, batch: Uint8Array, visit: (index: number, isRunning: boolean) => void): void {
    const { state, delivery, isRemoved } = this.#context
    const { name, settings } = group
    const [topic, base, coordinator] = [topicOf(batch), baseOffsetOf(batch), this.#groups.coordinatorOf(name)]
    const isPolicy = this.#removal.of === 'policy'
    if (isPolicy && state.retained.offsetOf(topic) === base) return
    const mayCome = !isExpired(batch, delivery.nowMs) && !isRemoved(topic, batch)
    const needsKeys = settings.tenants || settings.orderBy !== 'none' || state.backlogs.formerOf(name).length > 0
    const firstNewOf = firstNewIn(state, group, coordinator)
    const firstNew = firstNewOf(topic, undefined)
    const [cancelled, handedOut] = [state.cancelled.of(name), this.#handedOutIn(group, coordinator)]
    for (const index of offsetsOf(presentRanges(batch))) {
      const offset = base + index
      if (state.erasures.has(offset) || cancelled?.has(offset)) continue
      const job = state.jobs.ofMessage(name, offset)
      if (job !== undefined && (!isPolicy || isJobEnd(job.stage))) continue
      const isNew = offset >= firstNew && (!needsKeys || offset >= firstNewOf(topic, this.#groups.keyAt(batch, index)))
      const now = isNew || isPolicy ? undefined : handedOut(offset)
      if (isNew ? mayCome : now !== undefined) visit(index, now?.state === 'inWork' && now.isBegun)
    }
  }

  /** Returns {@link messageState} for a group, which asks the members only for the messages that they hold. */
  #handedOutIn(group: Group, coordinator: GroupCoordinator | undefined): StateAt {
    const { state, delivery } = this.#context
    const now = { state, group, coordinator, nowMs: delivery.nowMs }
    let held: GroupCoordinator['holders']['held'] | undefined
    return (offset) => messageState(now, offset, (held ??= coordinator?.holders.held)?.has(offset) ? undefined : null)
  }

  #count(group: string, isRunning: boolean): void {
    const tally = this.byGroup.get(group) ?? { count: 0, running: 0 }
    this.byGroup.set(group, tally)
    tally.count++
    if (isRunning) tally.running++
  }
}
