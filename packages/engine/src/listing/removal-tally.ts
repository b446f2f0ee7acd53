import {
  baseOffsetOf,
  filtersOverlap,
  isDelayed,
  isExpired,
  isJobEnd,
  nextOffsetOf,
  presentRanges,
  readableBatch,
  topicOf,
} from '@gomq/protocol'
import type { Principal } from '../access/principal.js'
import { isWithin, offsetsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import { firstNewIn } from '../groups/backlogs/first-new.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { GroupCoordinator } from '../groups/group-coordinator.js'
import { CompactedMessages } from '../groups/operating/compacted-messages.js'
import { messageState } from '../groups/operating/message-state.js'
import { JobEffect } from '../jobs/operating/job-effect.js'
import type { Group } from '../state/groups/groups.js'
import { type Reach, type Removal, reachOf } from './removal.js'
import { isFor, Routing, type SubscriptionProgress } from './routing.js'

type StateAt = (offset: number) => ReturnType<typeof messageState>

/** Some messages that would go. */
export interface Tally {
  count: number
  /** Those of them that a consumer has started. */
  running: number
}

/**
 * Counts what a removal would take: stored messages, and the work of groups and durable subscriptions. The caller reads
 * the batches of the {@link reach}, and passes them to {@link add}.
 */
export class RemovalTally {
  /** The messages that readers of the topics get now. `hidden`: in topics that the user may not see. */
  readonly stored: Readonly<Record<'seen' | 'hidden' | 'delayed', Tally>> = {
    seen: { count: 0, running: 0 },
    hidden: { count: 0, running: 0 },
    delayed: { count: 0, running: 0 },
  }
  /** Size of the messages that go. Those of one batch have equal shares of it. */
  bytes = 0
  /** The messages below a policy's floor that stay: they are `retained`, or their batch reaches above the floor. */
  readonly spared: Record<'retained' | 'batched', number> = { retained: 0, batched: 0 }
  /** Unfinished messages and open jobs. A group may not exist yet, if jobs name it. */
  readonly byGroup: Map<string, Tally> = new Map()
  /** The dead messages that can no longer be redriven. */
  readonly deadByGroup: Map<string, Tally> = new Map()
  /** Messages that are unread or not acknowledged. */
  readonly bySubscription: Map<SubscriptionProgress, Tally> = new Map()
  /** What becomes of the parents of the jobs that end. */
  readonly parents: JobEffect
  readonly reach: Reach
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #principal: Principal
  readonly #removal: Removal
  readonly #readers: readonly Group[]
  readonly #subscriptions: SubscriptionProgress[] = []
  /** A number stands for the bytes of a message. */
  readonly #compacted = new CompactedMessages<Tally | number>()

  constructor(context: EngineContext, groups: ConsumerGroups, principal: Principal, removal: Removal) {
    const { state } = context
    const reach = reachOf(context, removal)
    this.#context = context
    this.#groups = groups
    this.#principal = principal
    this.#removal = removal
    this.parents = new JobEffect(principal, true)
    this.#readers = [...state.groups.values()].filter(({ name, settings }) =>
      this.#isOfTopics ? overlap(settings.filters, reach.filters!) : name === removal.name,
    )
    this.reach = this.#isOfTopics ? reach : { ...reach, from: this.#firstUnfinished(this.#readers[0]!, reach.to) }
  }

  /** False: more may go than was counted. */
  get isExact(): boolean {
    return this.#compacted.isExact
  }

  /** Must run before {@link add}. Other work may run between its steps. */
  *findSubscriptions(): Generator<void> {
    if (!this.#isOfTopics || this.reach.from >= this.reach.to) return
    const routing = new Routing(this.#context)
    for (const sessionKey of this.#context.state.durables.clientIds()) {
      for (const each of routing.durablesOf(sessionKey))
        if (overlap(each.filters, this.reach.filters!)) this.#subscriptions.push(each)
      yield
    }
  }

  /** Counts the messages of a batch. Other work may run between its steps. */
  *add(batch: Uint8Array): Generator<void> {
    const [{ state, delivery, options }, topic, base] = [this.#context, topicOf(batch), baseOffsetOf(batch)]
    if (base >= this.reach.to || !this.reach.wants(topic)) return
    const indexes = [...offsetsOf(presentRanges(batch))].filter(
      (index) => base + index < this.reach.to && !state.erasures.has(base + index),
    )
    if (this.#removal.of !== 'policy') this.#addJobs(base, indexes)
    const isPinned = this.#removal.of === 'policy' && state.retained.offsetOf(topic) === base
    const floor = this.reach.floorOf(topic)
    const isStored = !this.#context.isRemoved(topic, batch) && !isExpired(batch, delivery.nowMs)
    if (nextOffsetOf(batch) <= floor && !isPinned) {
      if (isStored) this.bytes += batch.byteLength
      return yield* this.#visit(batch, indexes, (_, tally, isRunning) => count(tally, isRunning))
    }
    if (isStored && this.#principal.maySee(topic))
      this.spared[isPinned ? 'retained' : 'batched'] += indexes.filter((index) => base + index < floor).length
    const policy = this.reach.compactionOf(topic)
    if (policy === undefined) return
    const loose = isPinned ? [] : indexes.filter((index) => !this.#outlivesCompaction(base + index))
    const share = isStored ? Math.floor(batch.byteLength / indexes.length) : 0
    const losers = new Map<number, (Tally | number)[]>(loose.map((index) => [index, [share]]))
    yield* this.#visit(batch, loose, (index, tally) => void losers.get(index)!.push(tally))
    const readable = options.inflate === undefined ? batch : readableBatch(batch, options.inflate, options.crc32)
    for (const lost of this.#compacted.add(readable, policy, losers, delivery.nowMs)) {
      for (const each of lost)
        if (typeof each === 'number') this.bytes += each
        else count(each, false)
      yield
    }
  }

  /** Compaction leaves the message of a job, and one that a group has dispatched and still needs. */
  #outlivesCompaction(offset: number): boolean {
    const { jobs, pins } = this.#context.state
    if (jobs.get(jobs.rowIdAt(offset)) !== undefined || pins.countIn(offset, offset + 1) > 0) return true
    return this.#readers.some(({ open }) => open.has(offset))
  }

  /** Whether the messages leave their topics, and not only one group. */
  get #isOfTopics(): boolean {
    return this.#removal.of === 'topic' || this.#removal.of === 'policy'
  }

  get #keepsDispatched(): boolean {
    return this.#removal.of === 'group' ? this.#removal.isBack === true : this.#removal.of !== 'topic'
  }

  #firstUnfinished(group: Group, to: number): number {
    const coordinator = this.#groups.coordinatorOf(group.name)
    const firstOf = (entries?: Iterable<[number, number]>) => {
      const [first] = entries ?? []
      return first?.[0] ?? to
    }
    const [held = to] = coordinator?.holders.held.toArray() ?? []
    const firstJob = firstOf(this.#context.state.jobs.ofGroup(group.name)?.open.ascendingFrom(0))
    // The stored positions are below all that is dispatched, and not recorded yet.
    const positions = [...group.positions, ...(coordinator?.positions ?? [])]
    return Math.min(to, held, firstJob, ...positions, group.open.min ?? to, firstOf(group.waiting.ascendingFrom(0)))
  }

  /** Visits each message once for each tally that would count its loss. */
  *#visit(batch: Uint8Array, indexes: readonly number[], visit: Visit): Generator<void> {
    const { state, delivery, isRemoved } = this.#context
    const [topic, base] = [topicOf(batch), baseOffsetOf(batch)]
    if (isDelayed(batch)) {
      const waiting = this.#isOfTopics ? indexes.filter((index) => state.delays.has(base + index)) : []
      for (const index of waiting) visit(index, this.stored.delayed, false)
      return
    }
    const mayCome = !isExpired(batch, delivery.nowMs) && !isRemoved(topic, batch)
    if (mayCome && this.#isOfTopics) {
      const tally = this.#principal.maySee(topic) ? this.stored.seen : this.stored.hidden
      for (const index of indexes) visit(index, tally, false)
    }
    for (const group of this.#readers) {
      yield
      this.#visitUnfinished(group, batch, indexes, mayCome, visit)
    }
    for (const subscription of mayCome ? this.#subscriptions : []) {
      yield
      const { filters, position, unacked } = subscription
      // Permissions do not count: a session from before the first user has none, until its client logs in.
      if (!isFor(topic, filters)) continue
      for (const index of indexes)
        if (base + index >= position || isWithin(unacked, base + index))
          visit(index, tallyIn(this.bySubscription, subscription), false)
    }
  }

  /** An open job ends wherever it is: also if it is delayed or blocked, or its group does not read its topic. */
  #addJobs(base: number, indexes: readonly number[]): void {
    const { state, jobs } = this.#context
    const { of, name } = this.#removal
    if (state.jobs.openCount === 0) return
    const dispatched = new Map<string, StateAt | undefined>()
    for (const index of indexes) {
      const job = state.jobs.get(state.jobs.rowIdAt(base + index))
      if (job?.offset !== base + index || isJobEnd(job.stage) || (of !== 'topic' && job.attributes.group !== name))
        continue
      const owner = job.attributes.group
      const group = state.groups.get(owner)
      if (!dispatched.has(owner))
        dispatched.set(owner, group && this.#dispatchedIn(group, this.#groups.coordinatorOf(owner)))
      const now = dispatched.get(owner)?.(job.offset)
      if (this.#keepsDispatched && (now !== undefined || (of === 'group' && job.stage !== 'queued'))) continue
      count(tallyIn(this.byGroup, owner), now?.state === 'inWork' && now.isStarted)
      // The job of a topic that leaves its group waits for days, because the topic may return.
      if (of !== 'filters') this.parents.end(jobs, job)
    }
  }

  /** Visits the messages of a batch that the group would lose with it. */
  #visitUnfinished(group: Group, batch: Uint8Array, indexes: readonly number[], mayCome: boolean, visit: Visit): void {
    const { state } = this.#context
    const { name, settings } = group
    const [topic, base, coordinator] = [topicOf(batch), baseOffsetOf(batch), this.#groups.coordinatorOf(name)]
    const { of } = this.#removal
    const needsKeys = settings.tenants || settings.orderBy !== 'none' || state.backlogs.formerOf(name).length > 0
    const firstNewOf = firstNewIn(state, group, coordinator)
    const firstNew = firstNewOf(topic, undefined)
    const [cancelled, dispatched] = [state.cancelled.of(name), this.#dispatchedIn(group, coordinator)]
    for (const index of indexes) {
      const offset = base + index
      if (of === 'topic' && group.dead.has(offset) && !state.isDeleted(topic, batch))
        visit(index, tallyIn(this.deadByGroup, name), false)
      if (cancelled?.has(offset)) continue
      const job = state.jobs.ofMessage(name, offset)
      if (job !== undefined && (of !== 'policy' || isJobEnd(job.stage))) continue
      const isNew = offset >= firstNew && (!needsKeys || offset >= firstNewOf(topic, this.#groups.keyAt(batch, index)))
      const now = isNew || this.#keepsDispatched ? undefined : dispatched(offset)
      if (isNew ? !mayCome : now === undefined) continue
      visit(index, tallyIn(this.byGroup, name), now?.state === 'inWork' && now.isStarted)
      if (job !== undefined) this.parents.end(this.#context.jobs, job)
    }
  }

  /** Returns {@link messageState} for a group, which asks the members only for the messages that they hold. */
  #dispatchedIn(group: Group, coordinator: GroupCoordinator | undefined): StateAt {
    const { state, delivery } = this.#context
    const now = { state, group, coordinator, nowMs: delivery.nowMs }
    let held: GroupCoordinator['holders']['held'] | undefined
    return (offset) => messageState(now, offset, (held ??= coordinator?.holders.held)?.has(offset) ? undefined : null)
  }
}

type Visit = (index: number, tally: Tally, isRunning: boolean) => void

function overlap(some: readonly string[], others: readonly string[]): boolean {
  return some.some((filter) => others.some((other) => filtersOverlap(filter, other)))
}

function tallyIn<Key>(tallies: Map<Key, Tally>, key: Key): Tally {
  if (!tallies.has(key)) tallies.set(key, { count: 0, running: 0 })
  return tallies.get(key)!
}

function count(tally: Tally, isRunning: boolean): void {
  tally.count++
  if (isRunning) tally.running++
}
