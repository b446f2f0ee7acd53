import {
  type FailureDetails,
  filtersOverlap,
  isOfQueue,
  type JobState,
  jobTraitsOf,
  type Offset,
  producerIdOf,
  type RetentionPolicy,
} from '@gomq/protocol'
import type { Principal } from '../access/principal.js'
import { countOf, isWithin } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import type { OpenSubscription } from '../delivery/open-subscription.js'
import type { Subscription } from '../delivery/subscription.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { GroupCoordinator } from '../groups/group-coordinator.js'
import { type GroupView, groupView, placesOf } from '../groups/operating/group-view.js'
import type { GroupNow } from '../groups/operating/message-state.js'
import { type MessageStatus, messageStatus } from '../groups/operating/message-status.js'
import {
  type MessageInWork,
  type MessageWaiting,
  messagesInWork,
  messagesWaiting,
} from '../groups/operating/message-views.js'
import { PlannedHolds } from '../groups/operating/planned-holds.js'
import type { JobEffect } from '../jobs/operating/job-effect.js'
import { recentFailuresOf } from '../jobs/operating/job-errors.js'
import type { JobsView } from '../jobs/operating/jobs-view.js'
import type { QueueWaitReasons } from '../jobs/waiting/queue-wait-reasons.js'
import { GROUP_MESSAGES_PER_TURN } from '../limits.js'
import type { PublisherRecorder } from '../publishing/publisher-recorder.js'
import { type AnsweredSchedule, scheduleWarning } from '../schedules/schedule-warning.js'
import type { ScheduleRun } from '../state/delays/schedule-runs.js'
import type { Schedule } from '../state/delays/schedules.js'
import type { DeadWatcher } from '../state/groups/dead-messages.js'
import type { FailedAttempt } from '../state/groups/failed-attempts.js'
import { firstUnsettled, unfinishedWithin } from '../state/groups/groups.js'
import { resultOffsetOf } from '../state/jobs/job.js'
import type { QueueCharts } from '../state/jobs/queue-charts.js'
import type { PolicyFloor } from '../state/retention/policy-floor.js'
import { RetentionReasons } from '../state/retention/retention-reasons.js'
import { partsOfSessionKey } from '../state/sessions/session-key.js'
import { type AbsentReader, absentReaderOf } from './absent-reader.js'
import { type KeptSurplus, keptSurplus } from './kept-surplus.js'
import type { Removal } from './removal.js'
import { RemovalTally } from './removal-tally.js'
import { isFor, Routing } from './routing.js'

/** A client that is connected. */
export interface ClientView {
  readonly clientId: string
  /** Null: the client has no user. */
  readonly user: string | null
  readonly remote: string
  readonly protocol?: string | undefined
  readonly connectedAtMs: number
  /** Number of subscriptions, without consumer groups. */
  readonly subscriptions: number
  /** Number of its consumers in groups. */
  readonly consumers: number
}

/** The session of a client id. */
export interface SessionView {
  readonly clientId: string
  readonly isConnected: boolean
  /** Seconds that the session is kept after its connection has ended. */
  readonly expirySec: number
  /** When the last connection ended, ms since 1970; null while there is one. */
  readonly closedAtMs: number | null
  readonly durableSubscriptions: number
  /** Whether a will is published if the connection is lost. */
  readonly hasWill: boolean
}

/** A durable subscription. */
export interface SubscriptionView {
  readonly clientId: string
  readonly name: string
  readonly filters: readonly string[]
  readonly qos: number
  /** Everything below this offset was delivered and acknowledged, except the messages counted in `unacked`. */
  readonly position: number
  /** Number of unacknowledged messages below `position`. */
  readonly unacked: number
  /** Number of offsets of all topics from `position` to the end of the committed records. */
  readonly lag: number
  readonly isAttached: boolean
}

/** A dead message of a group. */
export interface DeadMessageView {
  readonly offset: Offset
  /** Offset of its dead letter. */
  readonly letterOffset: Offset
  /** The error of the last failure, if it is withheld from the dead letter and the broker still knows it. */
  readonly error: string | undefined
  /** The details of that error. */
  readonly details?: FailureDetails
}

/** The state of a message in a durable subscription. */
export interface SubscriptionStatus {
  readonly name: string
  /**
   * `ahead`: the subscription has not reached the message. `inWork`: the client has got it and has not acknowledged it.
   */
  readonly state: 'ahead' | 'inWork' | 'done'
  /** Whether a connection uses the subscription. */
  readonly isAttached: boolean
}

/** What names a job. */
interface JobPlace {
  readonly id: string
  readonly group: string
  readonly topic: string
  /** Of its dead letter, if it is dead. */
  readonly letterOffset: number | undefined
}

/** The publisher of a message; null: not known. */
export interface Publisher {
  readonly user: string | null
  readonly clientId: string | null
}

/** A retention policy. */
export interface PolicyView {
  readonly policy: RetentionPolicy
  /**
   * Batches of the policy's topics that end at or below this offset count as removed. Exceptions are retained messages,
   * and messages that an inactive consumer has not acknowledged yet.
   */
  readonly before: Offset
  /**
   * For a policy that removes acknowledged messages: the group without consumers that is furthest behind, and so delays
   * the removal. Undefined: there is none.
   */
  readonly keptFor: { readonly name: string; readonly filters: readonly string[] } | undefined
}

/**
 * Read-only access to the engine's state, for lists that people read. Iterators read the state while they are iterated,
 * in no particular order.
 */
export class Listing {
  readonly #context: EngineContext
  readonly #publisherRecorder: PublisherRecorder
  readonly #coordinatorOf: (group: string) => GroupCoordinator | undefined
  readonly #groups: ConsumerGroups
  /** The jobs that name a group; undefined if it is no queue and has none. */
  readonly jobsOf: (group: string, countedFor?: Principal) => JobsView | undefined
  readonly waits: QueueWaitReasons
  readonly routing: Routing

  constructor(
    context: EngineContext,
    publisherRecorder: PublisherRecorder,
    groups: ConsumerGroups,
    waits: QueueWaitReasons,
    jobsOf: (group: string, countedFor?: Principal) => JobsView | undefined = () => undefined,
  ) {
    this.jobsOf = jobsOf
    this.waits = waits
    this.routing = new Routing(context)
    this.#context = context
    this.#publisherRecorder = publisherRecorder
    this.#coordinatorOf = (group) => groups.coordinatorOf(group)
    this.#groups = groups
  }

  /** See `Schedules.sorted`. There may be a million. */
  schedules(prefix?: string, after?: string): Generator<Schedule> {
    return this.#context.state.schedules.sorted(prefix, after)
  }

  /** The number of schedules that add jobs to a queue, and their names in order. */
  schedulesOfQueue(group: string): { readonly count: number; readonly names: Generator<string> } {
    const names = this.#context.state.schedules.namesOfQueue(group)
    return { count: names.count, names: names.from('') }
  }

  schedule(name: string): Schedule | undefined {
    return this.#context.state.schedules.get(name)
  }

  /** Why a setting of the schedule has no effect; null if all have. */
  scheduleWarning(schedule: AnsweredSchedule): string | null {
    return scheduleWarning(schedule, this.#context.state.groups)
  }

  /** Undefined: no job has this id. */
  groupOfJob(id: string): string | undefined {
    const { jobs } = this.#context.state
    return jobs.get(jobs.rowIdOf(id) ?? -1)?.attributes.group
  }

  /** The number of a group's open and kept jobs. */
  jobCountOf(group: string): number {
    return this.#context.state.jobs.ofGroup(group)?.count ?? 0
  }

  /** The last runs of a schedule, the newest first. Only a job that is still kept has a `jobId`. */
  scheduleRuns(name: string): (ScheduleRun & { readonly jobId: string | undefined })[] {
    const { schedules, jobs } = this.#context.state
    return schedules.runs
      .of(name)
      .map((run) => ({ ...run, jobId: jobs.idOf(run.offset ?? -1) }))
      .reverse()
  }

  /** Client ids of all sessions; at most 50,000. */
  sessionIds(): Iterable<string> {
    return ids(this.#context.state.sessions.values())
  }

  *clients(): Generator<ClientView> {
    const consumers = new Map<number, number>()
    for (const name of this.groupNames())
      for (const { connection } of this.#coordinatorOf(name)?.members ?? [])
        consumers.set(connection.id, (consumers.get(connection.id) ?? 0) + 1)
    for (const connection of this.#context.connections.values()) {
      const { state, isOwn, isShared, identity, clientId, remote, openedMs, subscriptions } = connection
      if (state !== 'established' || isOwn || isShared) continue
      yield {
        clientId: partsOfSessionKey(clientId).clientId,
        user: identity.user,
        remote,
        protocol: connection.protocol,
        connectedAtMs: openedMs,
        subscriptions: subscriptions.size,
        consumers: consumers.get(connection.id) ?? 0,
      }
    }
  }

  *openSubscriptions(sessionKeys: ReadonlySet<string>): Generator<OpenSubscription> {
    for (const sessionKey of sessionKeys)
      for (const [id, { asked, qos, name }] of this.#context.connections.ofClient(sessionKey)?.subscriptions ?? [])
        yield { sessionKey, id, filters: asked, qos, name, group: null }
    for (const group of this.groupNames())
      for (const member of this.#coordinatorOf(group)?.members ?? []) {
        const { id, connection, heldCount, isSubscriber, settledMs } = member
        if (!sessionKeys.has(connection.clientId)) continue
        const filters = member.filters ?? this.filtersOf(group)!
        const unansweredMs = isSubscriber && heldCount > 0 ? Math.max(member.heldSinceMs!, settledMs) : undefined
        yield { sessionKey: connection.clientId, id, filters, qos: null, name: null, group, heldCount, unansweredMs }
      }
  }

  /** Connected clients without a user. */
  *anonymousClients(): Generator<{ readonly clientId: string; readonly remote: string }> {
    for (const { state, isOwn, identity, clientId, remote } of this.#context.connections.values())
      if (state === 'established' && !isOwn && identity.user === null) yield { clientId, remote }
  }

  /** Client ids that have durable subscriptions. */
  subscriberIds(): Iterable<string> {
    return this.#context.state.durables.clientIds()
  }

  /**
   * Topics with a retained message, each with its offset. There may be a million or more.
   * @param wantsMore  whether further topics with a prefix, such as `a/b/`, are needed
   */
  retained(wantsMore?: (prefix: string) => boolean): Iterable<readonly [topic: string, offset: Offset]> {
    return this.#context.state.retained.entries(wantsMore)
  }

  /** Whether a caller has completed the job of the message at `offset`. */
  isCompleted(offset: number): boolean {
    return this.#context.state.completions.has(offset)
  }

  /** When a delayed message is due, ms since 1970; undefined if no such message waits. */
  delayedUntil(offset: number): number | undefined {
    return this.#context.state.delays.dueMsOf(offset)
  }

  /** Offsets of the delayed messages that are due first, in that order; at most `countMax`. No jobs of queues. */
  nextDelayed(countMax: number): Offset[] {
    const offsets: Offset[] = []
    const { delays, jobs } = this.#context.state
    let left = GROUP_MESSAGES_PER_TURN
    for (const offset of delays.earliest()) {
      if (!isOfQueue(jobs.get(offset)?.attributes.group ?? '')) offsets.push(offset as Offset)
      else left--
      if (offsets.length === countMax || left === 0) break
    }
    return offsets
  }

  retainedOffsetOf(topic: string): Offset | undefined {
    return this.#context.state.retained.offsetOf(topic)
  }

  /** Every retention policy with its floor: at most 1,000, plus those that earlier releases made for deletions. */
  policies(): PolicyView[] {
    const idle = this.#idleGroups()
    return [...this.#context.state.policies.values()].map(({ policy, floor }) => viewOf(policy, floor, idle))
  }

  /** The policy with exactly this filter; undefined if there is none. */
  policy(filter: string): PolicyView | undefined {
    const entry = this.#context.state.policies.get(filter)
    return entry && viewOf(entry.policy, entry.floor, this.#idleGroups())
  }

  /** Groups without consumers that have messages to dispatch, those that are furthest behind first. */
  #idleGroups(): IdleGroup[] {
    const idle: (IdleGroup & { readonly place: number })[] = []
    for (const group of this.#context.state.groups.values()) {
      const { name, settings } = group
      const coordinator = this.#coordinatorOf(name)
      if (coordinator === undefined || !coordinator.isIdle) continue
      const place = Math.min(...coordinator.positions, firstUnsettled(group))
      if (place < this.#context.delivery.highWatermark) idle.push({ name, filters: settings.filters, place })
    }
    return idle.sort((a, b) => a.place - b.place)
  }

  /** Batches of the topic that end at or below this offset count as removed. */
  floorOf(topic: string): Offset {
    return this.#context.state.policies.floorOf(topic)
  }

  /** The floor that the topic has from its deletion or from a policy of its own; 0: it has none. */
  ownFloorOf(topic: string): Offset {
    const { policies } = this.#context.state
    return Math.max(policies.get(topic)?.floor.before ?? 0, policies.deletedBeforeOf(topic)) as Offset
  }

  /** See {@link absentReaderOf}. */
  absentReader(closedByMs: number): AbsentReader | undefined {
    return absentReaderOf(this.#context.state, closedByMs)
  }

  /** The highest floor of any topic. */
  get floorMax(): number {
    return this.#context.state.policies.floorMax
  }

  /** The offset of the kept result of the job at `offset`; undefined if there is none. */
  resultOf(offset: number): number | undefined {
    const { jobs } = this.#context.state
    const job = jobs.get(jobs.rowIdAt(offset))
    return job && resultOffsetOf(job)
  }

  /** Like {@link resultOf}, with all else that the log has of the job. */
  outcomesOf(offset: number): (number | undefined)[] {
    const { jobs } = this.#context.state
    const rowId = jobs.updates.owners.get(offset) ?? jobs.rowIdAt(offset)
    const messages = jobs.updates.places.has(rowId) ? [rowId, jobs.get(rowId)!.offset] : []
    return [this.resultOf(rowId), ...jobs.extrasOf(rowId), ...messages]
  }

  /** Whether a kept job has its result, a failed attempt or a chunk at this offset. */
  keepsResult(offset: number): boolean {
    const { jobs } = this.#context.state
    return jobs.resultsIn(offset, offset + 1) > 0 || jobs.outputs.pinned.has(offset)
  }

  /** The jobs outside queues whose message key has one of these hashes, and undefined for each other. */
  *jobsWithKey(hashes: readonly number[]): Generator<{ rowId: number; offset: number; topic: string } | undefined> {
    const { jobs } = this.#context.state
    for (const [rowId, hash] of jobs.messageKeys.entries()) {
      const job = hashes.includes(hash) ? jobs.get(rowId) : undefined
      yield job && { rowId, offset: job.offset, topic: job.attributes.topic }
    }
  }

  /** The offsets of a tenant's jobs in the wanted queues, and undefined for each other job. */
  *offsetsOfTenant(tenant: string, isWanted: (group: string) => boolean): Generator<number | undefined> {
    const { rows } = this.#context.state.jobs
    for (const row of rows.rows()) {
      const { group, topic } = rows.attributesAt(row)
      yield jobTraitsOf(topic).tenant === tenant && isWanted(group) ? rows.stepAt(row).offset : undefined
    }
  }

  /**
   * The jobs outside queues that have no hash of their key, but a name, a result, progress or errors. Yields undefined
   * for each other job.
   */
  *jobsWithoutHash(): Generator<{ rowId: number; offset: number; topic: string } | undefined> {
    const { jobs, groups } = this.#context.state
    for (const row of jobs.rows.rows()) {
      const { group, topic } = jobs.rows.attributesAt(row)
      const rowId = jobs.rows.rowIdAt(row)
      const job = isOfQueue(group) || jobs.messageKeys.has(rowId) ? undefined : jobs.get(rowId)
      const content =
        job &&
        (job.name ?? resultOffsetOf(job) ?? jobs.runs.progressOf(rowId) ?? groups.get(group)?.failed.of(job.offset)[0])
      yield job && content !== undefined ? { rowId, offset: job.offset, topic } : undefined
    }
  }

  /** The filters of a group; undefined if there is none. */
  filtersOf(group: string): readonly string[] | undefined {
    return this.#context.state.groups.get(group)?.settings.filters
  }

  /** The topic of the message at `offset`. For a job it is in the row, and may be longer than `ofBatch`. */
  topicAt(offset: number, ofBatch: string): string {
    const attributes = this.#context.state.jobs.attributesAt(offset)
    return attributes ? this.#context.jobs.topicInForce(attributes) : ofBatch
  }

  /** Where the value of the message at `offset` is now. Undefined: an updated job has left the message. */
  sourceOf(offset: Offset): Offset | undefined {
    const { jobs } = this.#context.state
    const owner = jobs.updates.owners.get(offset)
    return owner === undefined || jobs.get(owner)?.offset === offset
      ? (jobs.updates.sourceOf(offset) as Offset)
      : undefined
  }

  /** The job whose message is, or was, at `offset`; undefined if there is none. It checks no permissions. */
  jobAt(offset: number): JobPlace | undefined {
    const { jobs } = this.#context.state
    const job = jobs.get(jobs.rowIdAt(offset))
    if (job === undefined) return undefined
    const { rowId, attributes, stage, detail } = job
    const letterOffset = stage === 'dead' && detail !== job.offset ? detail : undefined
    return {
      id: jobs.idOf(rowId)!,
      group: attributes.group,
      topic: this.#context.jobs.topicInForce(attributes),
      letterOffset,
    }
  }

  /** The state of the job whose present message is at `offset`. It checks no permissions. */
  jobStateAt(offset: number): JobState | undefined {
    const { jobs, state } = this.#context
    const job = jobs.committed(state.jobs.rowIdAt(offset))
    return job?.offset === offset ? job.state : undefined
  }

  get charts(): QueueCharts {
    return this.#context.state.charts
  }

  /** The `counts` of {@link group}, without the cost of the rest. Undefined: all are 0. */
  countsOfGroup(name: string): GroupView['counts'] | undefined {
    return this.#coordinatorOf(name)?.counts
  }

  /** Number of erased messages in [from, to). */
  erasedWithin(from: number, to: number): number {
    return this.#context.state.erasures.countIn(from, to)
  }

  /** For each policy with messages that are past half of a limit: the offset below which they are, and its topics. */
  risks(): { readonly filter: string; readonly before: Offset; governs(topic: string): boolean }[] {
    const { policies } = this.#context.state
    return this.#groups.losses.forecast.map(({ filter, before }) => ({
      filter,
      before,
      governs: (topic) => policies.for(topic)?.filter === filter,
    }))
  }

  /** Changes whenever a policy is set or removed, a topic is deleted, or messages are erased. */
  get policiesStamp(): string {
    const { policies, erasures } = this.#context.state
    let deletedBefore = 0
    for (const entry of policies.values()) deletedBefore = Math.max(deletedBefore, entry.deletedBefore)
    return `${policies.version} ${deletedBefore} ${erasures.erasedAt}`
  }

  /** Reports why stored batches are kept. Each walk over the log needs its own. */
  keepers(): RetentionReasons {
    return new RetentionReasons(this.#context.state)
  }

  /** Names of all groups; at most 10,000. */
  groupNames(): Iterable<string> {
    return names(this.#context.state.groups.values())
  }

  /** The names that jobs have as their group, whether it exists or not. */
  groupNamesOfJobs(): Iterable<string> {
    return this.#context.state.jobs.groupNames
  }

  /** Whether a group has the name, or a job names it. */
  knowsGroup(name: string): boolean {
    return this.#context.state.groups.get(name) !== undefined || this.#context.jobs.mayName(name)
  }

  /** Defined if open jobs wait for a group which does not exist. */
  jobsWithoutGroup(name: string): { readonly someTopic: string } | undefined {
    const { groups, jobs } = this.#context.state
    const open = groups.get(name) === undefined ? jobs.ofGroup(name)?.open : undefined
    const [someRowId] = open?.values() ?? []
    return someRowId === undefined ? undefined : { someTopic: jobs.get(someRowId)!.attributes.topic }
  }

  group(name: string): GroupView | undefined {
    const group = this.#context.state.groups.get(name)
    return group && groupView(group, this.#coordinatorOf(name), this.#context)
  }

  /** The settings of a group, without the cost of its view. */
  settingsOf(name: string): GroupView['settings'] | undefined {
    return this.#context.state.groups.get(name)?.settings
  }

  /** The settings of a group with their authors; undefined if there is none. It is quicker than {@link group}. */
  settingsWithHistoryOf(name: string): Pick<GroupView, 'name' | 'settings' | 'isPaused' | 'history'> | undefined {
    return this.#context.state.groups.get(name)
  }

  /** Whether an operator has paused the group. */
  isPaused(name: string): boolean {
    return this.#context.state.groups.get(name)?.isPaused === true
  }

  /** Begins to count what a removal would take. */
  tallyOf(principal: Principal, removal: Removal): RemovalTally {
    return new RemovalTally(this.#context, this.#groups, principal, removal)
  }

  /** See {@link keptSurplus}. */
  surplusOf(name: string, keep: GroupView['settings']['keep'], oldBefore: number): Generator<void, KeptSurplus> {
    return keptSurplus(this.#context, name, keep, oldBefore)
  }

  /** By their offsets, the ids of the dead parents, children and exclusive jobs among some messages of a group. */
  flowJobsAmong(name: string, offsets: readonly number[]): Map<number, string> {
    const { stored, parents } = this.#context.jobs
    const { exclusions } = stored.suspensions
    if (parents.heldCount + exclusions.size === 0) return new Map()
    const inFlows = offsets
      .flatMap((offset) => stored.ofMessage(name, offset) ?? [])
      .filter(({ rowId, stage, wait }) => stage === 'dead' && (wait || parents.isHeld(rowId) || exclusions.has(rowId)))
    return new Map(inFlows.map(({ rowId, offset }) => [offset, stored.idOf(rowId)!]))
  }

  /** Tells `effect` that all open jobs of a group end. Other work may run between its steps. */
  *endJobsOf(name: string, effect: JobEffect): Generator<void> {
    const { state, jobs } = this.#context
    for (const rowId of (jobs.parents.heldCount > 0 && state.jobs.ofGroup(name)?.open.values()) || []) {
      const job = state.jobs.get(rowId)
      if (job !== undefined) effect.end(jobs, job)
      yield
    }
  }

  /** Reports to `effect` that the jobs with these row ids are erased. Other work may run between its steps. */
  eraseJobs(rowIds: ReadonlySet<number>, effect: JobEffect): Generator<void> {
    return effect.erase(this.#context.jobs, rowIds)
  }

  /** The row id of the kept job whose message is, or was, at `offset`. */
  rowIdAt(offset: number): number | undefined {
    const { jobs } = this.#context.state
    return jobs.get(jobs.rowIdAt(offset))?.rowId
  }

  /** Number of the dead messages of a group from an offset on. */
  deadCountFrom(name: string, from: number): number {
    return this.#context.state.groups.get(name)?.dead.countIn(from, this.#context.delivery.highWatermark) ?? 0
  }

  /** Number of the messages of a group that consumers have started. */
  runningIn(name: string): number {
    const coordinator = this.#coordinatorOf(name)
    return coordinator === undefined ? 0 : coordinator.holders.inWork - countOf(coordinator.holders.unstarted.toArray())
  }

  /** Those of `offsets` that are dead messages of the group. */
  deadAmong(name: string, offsets: readonly Offset[]): Offset[] {
    const dead = this.#context.state.groups.get(name)?.dead
    return offsets.filter((offset) => dead?.has(offset))
  }

  /** The messages of a group in [from, to) that are unfinished or dead. Retention keeps them for this group alone. */
  keptBy(name: string, from: number, to: number): Offset[] {
    const group = this.#context.state.groups.get(name)
    if (group === undefined) return []
    const kept = [...unfinishedWithin(group, from, to)]
    for (const [offset] of group.dead.ascendingFrom(from)) {
      if (offset >= to) break
      kept.push(offset)
    }
    return kept as Offset[]
  }

  /** Dead messages of a group, ordered by offset, from `from` on; at most `countMax`. */
  deadOf(name: string, from: number, countMax: number): DeadMessageView[] {
    const found: DeadMessageView[] = []
    // The loop stops early, because there may be many more dead messages than `countMax`.
    for (const [offset] of this.#context.state.groups.get(name)?.dead.ascendingFrom(from) ?? []) {
      if (found.length === countMax) break
      found.push(this.deadAt(name, offset as Offset)!)
    }
    return found
  }

  /** Undefined: the message is not dead in this group. */
  deadAt(name: string, offset: Offset): DeadMessageView | undefined {
    const group = this.#context.state.groups.get(name)
    const letterOffset = group?.dead.get(offset) as Offset | undefined
    const last = group?.failed.of(offset).at(-1)
    const { error, details } = last?.isWithheld ? last : {}
    return letterOffset === undefined ? undefined : { offset, letterOffset, error, ...(details && { details }) }
  }

  /** Reports each change of what {@link deadAt} returns. @returns a function that ends this; call it once */
  watchDead(name: string, watcher: DeadWatcher): () => void {
    return this.#context.state.groups.watchDead(name, watcher)
  }

  /** Deliveries of a group's message that have failed, the oldest first, as far as the broker remembers them. */
  failedOf(name: string, offset: number): readonly FailedAttempt[] {
    return recentFailuresOf(this.#context.state, name, offset)
  }

  /** The filters of each group that has recorded errors for the message, or holds it as dead. */
  failedIn(offset: number): (readonly string[])[] {
    const groups = [...this.#context.state.groups.values()]
    return groups
      .filter(({ failed, dead }) => failed.of(offset).length > 0 || dead.has(offset))
      .map(({ settings }) => settings.filters)
  }

  /** The messages with recorded errors in the groups whose filters are meant, except jobs and dead ones. */
  *failedMessages(isMeant: (filters: readonly string[]) => boolean): Generator<number> {
    for (const { settings, failed, dead } of [...this.#context.state.groups.values()])
      for (const { offset, isCancelled } of isMeant(settings.filters) ? failed.values() : [])
        if (!isCancelled && !dead.has(offset) && this.#context.jobs.at(offset) === undefined) yield offset
  }

  /** Those of `offsets` that are failed messages of the group which no consumer holds. */
  waitingAmong(name: string, offsets: readonly Offset[]): Offset[] {
    const waiting = this.#context.state.groups.get(name)?.waiting
    const held = this.#coordinatorOf(name)?.holders.heldLookup
    return offsets.filter((offset) => waiting?.has(offset) && !held?.has(offset))
  }

  /** The state of the message at `offset` in a group; undefined if the topic does not belong to the group. */
  statusIn(name: string, topic: string, offset: Offset, key?: string | Uint8Array | null): MessageStatus | undefined {
    const now = this.#groupNow(name)
    return now && messageStatus(this.#context.jobPort, now, topic, offset, key)
  }

  #groupNow(name: string): GroupNow | undefined {
    const { state, delivery } = this.#context
    const group = state.groups.get(name)
    return group && { state, group, coordinator: this.#coordinatorOf(name), nowMs: delivery.nowMs }
  }

  /** Client ids with a durable subscription to the topic. Visits all of them while it is iterated. */
  *subscribersTo(topic: string): Generator<string> {
    const { durables } = this.#context.state
    for (const clientId of durables.clientIds())
      for (const { filters } of durables.ofClient(clientId))
        if (isFor(topic, filters)) {
          yield clientId
          break
        }
  }

  /** The state of the message at `offset` in each durable subscription of a client that matches the topic. */
  statusesOf(clientId: string, topic: string, offset: Offset): SubscriptionStatus[] {
    const { state, delivery } = this.#context
    const attached = this.#attachedOf(clientId)
    const statuses: SubscriptionStatus[] = []
    for (const { name, filters, position, unacked } of state.durables.ofClient(clientId)) {
      if (!isFor(topic, filters)) continue
      const live = attached.get(name)
      const isUnacked = isWithin(live?.unacked.toArray() ?? unacked, offset)
      const isAhead = offset >= (live?.cursorPosition(delivery.highWatermark) ?? position)
      statuses.push({ name, state: isUnacked ? 'inWork' : isAhead ? 'ahead' : 'done', isAttached: live !== undefined })
    }
    return statuses
  }

  publisherOf(batch: Uint8Array): Publisher {
    const key = this.#publisherRecorder.keyOf(batch)
    const owner = this.#context.state.producerOwners.of(producerIdOf(batch)) ?? null
    if (key === undefined) return { user: owner, clientId: null }
    const { user, clientId } = partsOfSessionKey(key)
    return { user: owner ?? user, clientId: clientId || null }
  }

  /** Messages of a group that consumers work on, ordered by offset, from `from` on; at most `countMax`. */
  inWorkOf(name: string, from: number, countMax: number): MessageInWork[] {
    const now = this.#groupNow(name)
    return now === undefined ? [] : messagesInWork(now, from, countMax)
  }

  /** Messages of a group that wait for a retry, ordered by offset, from `from` on; at most `countMax`. */
  waitingOf(name: string, from: number, countMax: number): MessageWaiting[] {
    const now = this.#groupNow(name)
    return now === undefined ? [] : messagesWaiting(now, from, countMax)
  }

  /**
   * Whether retention has removed a stored batch of the topic. It is then hidden, although its bytes may still exist.
   */
  isDead(topic: string, batch: Uint8Array): boolean {
    return this.#context.state.isDead(topic, batch)
  }

  /** Positions of the tombstones that readers still get from an expired batch; undefined if it has not expired. */
  lastingIn(batch: Uint8Array, nowMs: number): ReadonlySet<number> | undefined {
    return this.#context.delivery.lasting.in(batch, nowMs)
  }

  /** Whether the topic was deleted after this batch was stored. If so, not even groups get the batch again. */
  isDeleted(topic: string, batch: Uint8Array): boolean {
    return this.#context.state.isDeleted(topic, batch)
  }

  session(clientId: string): SessionView | undefined {
    const { connections, state } = this.#context
    const session = state.sessions.get(clientId)
    if (session === undefined) return undefined
    const isConnected = connections.ofClient(clientId) !== undefined
    return {
      clientId,
      isConnected,
      expirySec: session.expirySec,
      closedAtMs: isConnected ? null : session.closedAtMs,
      durableSubscriptions: state.durables.countOf(clientId),
      hasWill: session.will !== null,
    }
  }

  /**
   * The durable subscriptions of a client. For one that is in use, the position is the current one, not the stored one.
   */
  subscriptionsOf(clientId: string): SubscriptionView[] {
    const { state, delivery } = this.#context
    const attached = this.#attachedOf(clientId)
    const views: SubscriptionView[] = []
    for (const { name, filters, qos, position, unacked } of state.durables.ofClient(clientId)) {
      const live = attached.get(name)
      const at = live?.cursorPosition(delivery.highWatermark) ?? position
      views.push({
        clientId,
        name,
        filters: live?.asked ?? filters,
        qos: live?.qos ?? qos,
        position: at,
        lag: delivery.lagFrom(at),
        unacked: countOf(live?.unacked.toArray() ?? unacked),
        isAttached: live !== undefined,
      })
    }
    return views
  }

  /** A group's places, moved back to the oldest message that waits for its key; none if no message does. */
  placesBehindKeys(name: string): GroupView['places'] {
    const { state } = this.#context
    const [group, coordinator] = [state.groups.get(name), this.#coordinatorOf(name)]
    const position = coordinator?.messages.locks.firstBehindKey() as Offset
    if (group === undefined || !Number.isFinite(position)) return []
    return placesOf(state, group, coordinator).map((place) => ({ ...place, position }))
  }

  /** The offset below which all waiting messages of a group are held back as planned; it may be infinite. */
  firstUnplannedOf(name: string): number {
    const [{ state, delivery }, coordinator] = [this.#context, this.#coordinatorOf(name)]
    return coordinator === undefined ? 0 : new PlannedHolds(state, coordinator, delivery.nowMs).firstFree()
  }

  /** Positions and lag of the groups that are not paused and have a lag above 0, without queues. */
  *groupsBehind(): Generator<Pick<GroupView, 'places' | 'lag'>> {
    for (const group of this.#context.state.groups.values()) {
      if (group.isPaused || isOfQueue(group.name)) continue
      const places = placesOf(this.#context.state, group, this.#coordinatorOf(group.name))
      const lag = this.#context.delivery.lagFrom(Math.min(...places.map(({ position }) => position)))
      if (lag > 0) yield { places, lag }
    }
  }

  /** The durable subscriptions of connected clients that have not received everything yet. */
  *subscriptionsBehind(): Generator<Pick<SubscriptionView, 'filters' | 'position' | 'lag'>> {
    const { connections, delivery } = this.#context
    for (const { subscriptions } of connections.values())
      for (const subscription of subscriptions.values()) {
        if (subscription.name === null || subscription.state === 'waiting') continue
        const position = subscription.cursorPosition(delivery.highWatermark)
        const lag = delivery.lagFrom(position)
        if (lag > 0) yield { filters: subscription.asked, position, lag }
      }
  }

  /** By name, the durable subscriptions of a client that a connection uses. */
  #attachedOf(clientId: string): Map<string, Subscription> {
    const attached = new Map<string, Subscription>()
    for (const subscription of this.#context.connections.ofClient(clientId)?.subscriptions.values() ?? [])
      if (subscription.name !== null && subscription.state !== 'waiting') attached.set(subscription.name, subscription)
    return attached
  }
}

function* ids(sessions: Iterable<{ readonly clientId: string }>): Generator<string> {
  for (const { clientId } of sessions) yield clientId
}

function* names(groups: Iterable<{ readonly name: string }>): Generator<string> {
  for (const { name } of groups) yield name
}

type IdleGroup = NonNullable<PolicyView['keptFor']>

/** @param idle  groups without consumers that have messages to dispatch, the one that is furthest behind first */
function viewOf(policy: RetentionPolicy, { before }: PolicyFloor, idle: readonly IdleGroup[]): PolicyView {
  const overlaps = ({ filters }: IdleGroup) => filters.some((filter) => filtersOverlap(filter, policy.filter))
  const group = policy.isAckedRemoved ? idle.find(overlaps) : undefined
  return { policy, before, keptFor: group && { name: group.name, filters: group.filters } }
}
