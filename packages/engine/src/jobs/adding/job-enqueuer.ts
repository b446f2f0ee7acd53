import {
  Attribute,
  attributesOf,
  type BatchJobs,
  BLOCKED_DUE_MS,
  batchOfRanges,
  type Column,
  Compression,
  columnOf,
  compressionOf,
  GomqError,
  isDelayed,
  isJobEnd,
  isOfQueue,
  type JobDefaults,
  laneOf,
  NO_OFFSET,
  nounsOf,
  type Offset,
  plainName,
  publishedTopicOf,
  readableBatch,
  recordCountOf,
  refuse,
  shown,
  TRANSACTION_JOBS_MAX,
  topicOf,
  ttlMsOf,
  valueAt,
  withJobDefaults,
} from '@gomq/protocol'
import { checkAddsForOwner, checkSeesJob, mayChangeJob, mayNameJob, maySeeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import { filterRanges } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import { needLevelOfTraits } from '../../context/feature-gate.js'
import { dueMsAt, type Filtered, type IdentifiedBatch, type IdFilter } from '../../dedupe/id-filter.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { JobParents } from '../../job-table/job-parents.js'
import { storedKey } from '../../records/stored-record.js'
import type { ControlRecord } from '../../state/control-record.js'
import { jobDefaultsIn } from '../../state/groups/job-defaults.js'
import type { Job } from '../../state/jobs/job.js'
import { NO_WRITER } from '../../state/jobs/job-outputs.js'
import type { JobsAddedRecord } from '../../state/jobs/job-records.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import { allows, type JobRow } from '../../state/jobs/job-transition.js'
import { bytesOfAttributes, extraBytesOfJob } from '../../state/jobs/job-usage.js'
import { hashOfMessageKey, KEYLESS_HASH, NO_KEY_HASH } from '../../state/jobs/message-keys.js'
import { NOTHING, sumOf, type TableUsage } from '../../state/usage-by-user.js'
import type { JobSender } from '../capacity/follow-up-capacity.js'
import type { JobCapacity } from '../capacity/job-capacity.js'
import type { JobSweeper } from '../maintenance/job-sweeper.js'
import { DROPPED_EARLY } from '../operating/job-address.js'
import { needLevelOfSteps } from '../output/step-limits.js'
import { checkForm, type JobBatch, topicsIn } from './job-batch.js'
import { findDuplicates, type KnownJobs, type NewJob } from './job-duplicates.js'
import { fitsInto, type JobReplacer } from './job-replacer.js'

/** {@link Filtered} with the jobs that were duplicates, as in TRANSACTED. */
export interface FilteredJobs extends Filtered {
  readonly knownJobs: string[]
}

/** The jobs of a request by id, each with what it repeats. */
export type CheckedJobs = ReadonlyMap<string, NewJob>

/** See {@link JobEnqueuer.check}. */
interface AddRequest extends JobSender {
  readonly heldMs: number
  readonly hasAcks: boolean
  readonly isAcked?: ((job: Job) => boolean) | undefined
  /** Whether the request also settles messages of this group. */
  readonly settlesIn?: (group: string) => boolean
}

/** The parts with which {@link JobEnqueuer} works. */
interface EnqueuerParts {
  readonly parents: JobParents
  readonly capacity: JobCapacity
  readonly sweep: JobSweeper
  readonly replacer: JobReplacer
}

/** The jobs of one transaction so far. */
interface Adding {
  readonly user: string | null
  readonly jobs: CheckedJobs
  /** By the index of each job: its row id, or that of the job that it repeats; -1 if that is no job. */
  readonly rowIds: number[]
  readonly knownJobs: string[]
  /** See {@link Filtered.debounced}. */
  readonly debounced: ReadonlyMap<number, number>
  /** By queue: what the producer's settings give to the jobs of its next batches. Missing: nothing. */
  readonly defaults: Map<string, JobDefaults>
  readonly records: ControlRecord[]
  /** The due times that the batches do not tell, as in the record `delays`. */
  readonly due: number[]
  readonly onCommitted: (() => void)[]
}

/** Turns messages of a transaction into jobs, and takes out those that are duplicates. */
export class JobEnqueuer {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #filter: IdFilter
  readonly #parents: JobParents
  readonly #capacity: JobCapacity
  readonly #sweep: JobSweeper
  readonly #replacer: JobReplacer

  constructor(
    context: EngineContext,
    groups: GroupPort,
    filter: IdFilter,
    { parents, capacity, sweep, replacer }: EnqueuerParts,
  ) {
    this.#replacer = replacer
    this.#sweep = sweep
    this.#capacity = capacity
    this.#context = context
    this.#groups = groups
    this.#filter = filter
    this.#parents = parents
  }

  /**
   * Checks the jobs of one request, and makes their queues.
   * @param heldMs   how long ago the client first sent the request
   * @param hasAcks  whether the request acknowledges messages. That may free a name before {@link filter} is called
   * @param isAcked  if given, it tells exactly which jobs the request acknowledges
   * @returns the jobs for {@link filter}; undefined if there are none, or if the acknowledgements may change them
   * @throws GomqError INVALID_ARGUMENT, NO_SUCH_JOB, NOT_AUTHORIZED, LIMIT_EXCEEDED
   */
  check(
    principal: Principal,
    given: readonly JobBatch[],
    { heldMs, hasAcks, isAcked, settlesIn, connection, isFollowUp, isUrgent, addedBy }: AddRequest,
    nowMs: number,
  ): CheckedJobs | undefined {
    this.#freeIds(given)
    const earlier = new Set<string>()
    for (const each of given) {
      if (each.jobs === null) continue
      checkForm(each, nowMs)
      for (const own of topicsIn(each)) needLevelOfTraits(this.#context, own, nowMs)
      if (each.jobs.steps) needLevelOfSteps(this.#context)
      const { group } = each.jobs
      const topic = publishedTopicOf(each.batch, each.topic)
      checkAddsForOwner(principal, group, topic)
      if (!jobRulesOf(group).ownsMessages) this.#checkGroup(group, topic, nowMs)
      for (const id of each.jobs.after ?? []) if (!earlier.has(id)) this.#checkChild(principal, id)
      for (const name of each.jobs.names ?? []) if (name !== null) this.#checkName(principal, group, name, topic, nowMs)
      // The id of an outbox's job is known before it is sent. As a duplicate, a user of another queue could drop it.
      const mayBeOfOutbox = connection === undefined || each.isRelayed
      for (const id of each.jobs.ids) {
        if (earlier.has(id)) refuse(`the id ${id} is that of two jobs of the transaction`)
        earlier.add(id)
        if (mayBeOfOutbox && (this.#context.jobs.withId(id)?.attributes.group ?? group) !== group)
          refuse(`the id ${id} is that of a job in another ${isOfQueue(group) ? 'queue' : 'group'}; choose a random id`)
      }
    }
    if (earlier.size === 0) return undefined
    if (earlier.size > TRANSACTION_JOBS_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `the transaction has ${earlier.size} jobs; the limit is ${TRANSACTION_JOBS_MAX}`,
      )
    const known = this.#known(principal, heldMs, hasAcks, nowMs)
    const jobs = findDuplicates(given, isAcked ? { ...known, isEnding: isAcked } : known)
    let stored = 0
    for (const job of jobs.values()) {
      for (const id of job.after) this.#checkRepeatedChild(principal, jobs.get(id))
      if (job.earlier !== undefined) continue
      stored++
      for (const id of job.after) this.#checkNewChild(jobs.get(id))
    }
    const byGroup = usageOf(given, stored === jobs.size ? undefined : jobs)
    if (stored > 0)
      this.#capacity.book({ user: principal.jobOwner, connection, isFollowUp, isUrgent, addedBy, byGroup })
    const used = new Set<string>()
    for (const { jobs: each } of given) {
      if (each === null || !jobRulesOf(each.group).ownsMessages || (used.has(each.group) && !each.settings)) continue
      used.add(each.group)
      // A group whose settings are changing stores no outcomes. This worker has given its settings when it joined.
      if (!each.settings || !settlesIn?.(each.group))
        this.#groups.of(each.group).makeQueue(each.settings ?? {}, principal, nowMs)
    }
    return hasAcks && !isAcked ? undefined : jobs
  }

  /** Checks the children of a stored job. @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED @internal */
  checkChildren(principal: Principal, after: readonly string[], added: CheckedJobs): void {
    for (const id of after) {
      if (!added.has(id)) this.#checkChild(principal, id)
      this.#checkRepeatedChild(principal, added.get(id))
      this.#checkNewChild(added.get(id))
    }
  }

  /**
   * Makes a batch of one message, which the broker itself publishes to a queue, a job. The caller must append the batch
   * at once, and then the record.
   * @throws GomqError LIMIT_EXCEEDED
   */
  addOwn(
    batch: Uint8Array,
    id: string,
    defaults: JobDefaults,
    nowMs: number,
  ): { readonly record: ControlRecord; handleCommitted(): void } {
    const group = laneOf(topicOf(batch))
    this.#capacity.book({ user: null, byGroup: new Map([[group, { count: 1, extraBytes: 0 }]]) })
    this.#groups.of(group).makeQueue({}, undefined, nowMs)
    const topic = withJobDefaults(topicOf(batch), this.#groups.of(group).defaultsInForce(defaults))
    return this.expectOwn(batch, id, this.#context.queue.logEndOffset, nowMs, topic)
  }

  /**
   * Like {@link addOwn}, for a batch that will be at `offset`. Its queue must exist, and its capacity is not checked.
   */
  expectOwn(
    batch: Uint8Array,
    id: string,
    offset: number,
    nowMs: number,
    topic: string = topicOf(batch),
  ): ReturnType<JobEnqueuer['addOwn']> {
    const attributes = { group: laneOf(topic), topic, user: null, keepMs: 0, ttlMs: ttlMsOf(batch) }
    const record: JobsAddedRecord = {
      kind: 'jobsAdded',
      attributes,
      stage: 'queued',
      offset,
      atMs: nowMs,
      ids: [id],
      names: null,
      wait: undefined,
    }
    return { record, handleCommitted: this.#context.jobs.expect(record) }
  }

  /**
   * Forgets the jobs of a deleted queue whose ids come again, as in an import. They would stay for a moment, and a
   * duplicate would vanish with them. A relay that sends a row again does mean the old job.
   */
  #freeIds(given: readonly JobBatch[]): void {
    const { jobs, state } = this.#context
    let isAnyFreed = false
    for (const { jobs: added, isRelayed } of given) {
      if (added === null || isRelayed || !state.jobs.ofGroup(added.group)?.deletedBefore) continue
      for (const id of added.ids) {
        const job = jobs.withId(id)
        if (job?.attributes.group !== added.group || !state.jobs.isOfDeletedQueue(job)) continue
        if (!jobs.hasEnded(job.rowId) || this.#parents.isHeld(job.rowId)) continue
        this.#sweep.forget(job)
        isAnyFreed = true
      }
    }
    // The log must never have two jobs with one id.
    if (isAnyFreed) this.#groups.flush()
  }

  #known(principal: Principal, heldMs: number, hasAcks: boolean, nowMs: number): KnownJobs {
    const isEnding = ({ stage, attributes }: Job) => hasAcks && stage === 'queued' && maySeeJob(principal, attributes)
    const mayRun = ({ rowId, stage, offset, attributes }: Job) =>
      this.#context.jobs.hasSuspended(rowId) ||
      (stage === 'queued' &&
        (this.#groups.awaitsMembers || this.#groups.of(attributes.group).holderOf(offset).isInWork))
    const holdersOf = (group: string, name: string, topic: string) =>
      this.#holdersOf(principal, group, name, topic, nowMs).filter(({ attributes }) =>
        mayNameJob(principal, attributes),
      )
    const { jobs } = this.#context
    const routeOf = (job: NewJob) => ({ topic: job.topic, keyHash: this.keyHashOf(job) })
    const mayReplace = (earlier: JobRow | NewJob, job: NewJob) =>
      'rowId' in earlier
        ? fitsInto({ topic: earlier.attributes.topic, keyHash: jobs.keyHashOf(earlier.rowId) }, routeOf(job)) &&
          this.#replacer.mayReplace(principal, earlier, nowMs)
        : fitsInto(routeOf(earlier), routeOf(job)) && earlier.after.length === 0 && ttlMsOf(earlier.batch) === 0
    return { jobs, ids: this.#filter, sentMs: nowMs - heldMs, mayRun, mayReplace, holdersOf, isEnding }
  }

  /**
   * Like {@link IdFilter.filter}, for batches that have also passed {@link check}.
   * @param checked  what that has returned
   */
  filter(
    principal: Principal,
    given: readonly JobBatch[],
    checked: CheckedJobs | undefined,
    { heldMs, addedBy }: { heldMs: number } & JobSender,
    nowMs: number,
  ): FilteredJobs {
    const user = principal.jobOwner
    if (given.every(({ jobs }) => jobs === null))
      return { ...this.#filter.filter(given, user, heldMs, nowMs), knownJobs: [] }
    const jobs = checked ?? findDuplicates(given, this.#known(principal, heldMs, false, nowMs))
    const left = given.map((each) => this.#without(each, (id) => jobs.get(id)!.isLeftOut))
    const filtered = this.#filter.filter(
      left.filter((each) => each !== undefined),
      user,
      heldMs,
      nowMs,
      (attributes) => mayChangeJob(principal, attributes),
    )
    const { debounced } = filtered
    const adding: Adding = {
      user,
      jobs,
      rowIds: [],
      knownJobs: [],
      debounced,
      defaults: new Map(),
      records: [],
      due: [],
      onCommitted: [],
    }
    const [baseOffsets, duplicates]: [Offset[], number[][]] = [[], []]
    let at = 0
    for (const [i, each] of given.entries()) {
      const [baseOffset, own] = left[i] ? [filtered.baseOffsets[at]!, filtered.duplicates[at++]!] : [NO_OFFSET, []]
      baseOffsets.push(baseOffset)
      duplicates.push(each.jobs === null ? own : this.#add(each, each.jobs, { baseOffset, own }, adding, nowMs))
    }
    // A duplicate stands for the earlier job, which the handler needs just as much.
    const isJob = (rowId: number) => this.#context.jobs.get(rowId) !== undefined
    if (addedBy) this.#capacity.spared.handleAdded(addedBy, adding.rowIds.filter(isJob))
    for (const [rowId, dueMs] of debounced) {
      const replaced = dueMs === 0 ? this.#context.jobs.get(rowId) : undefined
      if (replaced && allows(replaced.state, 'cancel'))
        this.#context.jobs.step(replaced, { type: 'cancel', reason: 'notPublished' })
    }
    this.#replace(adding, filtered.batches, given[0]!.isRelayed === true, nowMs)
    if (adding.due.length > 0) adding.records.push({ kind: 'delays', due: adding.due })
    return {
      batches: filtered.batches,
      debounced,
      baseOffsets,
      duplicates,
      knownJobs: adding.knownJobs,
      records: [...filtered.records, ...adding.records],
      handleCommitted: () => {
        filtered.handleCommitted()
        for (const run of adding.onCommitted) run()
      },
    }
  }

  /** Gives earlier jobs the payloads of the duplicates that replace them. These follow the other `batches`. */
  #replace(adding: Adding, batches: Filtered['batches'], isRelayed: boolean, nowMs: number): void {
    let at: number | undefined
    for (const job of adding.jobs.values()) {
      if (!job.isReplacing) continue
      at ??= batches.reduce((end, { batch }) => end + recordCountOf(batch), this.#context.queue.logEndOffset as number)
      const { batch, record, handleCommitted } = this.#replacer.replace(adding.rowIds[job.index]!, job, at)
      batches.push(batch)
      // A relay may send the job again after a newer one, whose payload must stay.
      adding.records.push(record, ...(isRelayed ? this.#filter.replacing(job.group, job.id, at, nowMs) : []))
      adding.onCommitted.push(handleCommitted)
      at++
    }
  }

  /** The batch without these jobs; undefined if nothing is left. */
  #without(given: JobBatch, isLeftOut: (id: string) => boolean): IdentifiedBatch | undefined {
    const { batch, topic, ids, jobs, delays } = given
    if (!jobs?.ids.some(isLeftOut)) return given
    const isKept = (_: unknown, i: number) => !isLeftOut(jobs.ids[i]!)
    const kept = filterRanges([0, jobs.ids.length], (i) => !isLeftOut(jobs.ids[i]!))
    if (kept.length === 0) return undefined
    return {
      topic,
      batch: batchOfRanges(batch, kept, this.#context.options.crc32),
      ids: ids && { ...ids, ids: ids.ids.filter(isKept) },
      delays: delays && [delays[0], delays[1].filter(isKept)],
    }
  }

  /**
   * Makes the record for the stored messages of a batch.
   * @param own  the duplicates by `dedupeId` among the messages that are not left out
   * @returns all duplicates of the batch, as in PUBACK
   */
  #add(
    given: JobBatch,
    {
      group,
      ids,
      keepMs,
      names,
      after,
      settings,
      columns,
      laterParent,
      onChildFailure,
      borrowed,
      ...imported
    }: BatchJobs,
    { baseOffset, own }: { baseOffset: number; own: number[] },
    adding: Adding,
    nowMs: number,
  ): number[] {
    const { batch, topic } = given
    const changes = this.#context.jobs
    if (settings && isOfQueue(group))
      adding.defaults.set(group, this.#groups.of(group).defaultsInForce(jobDefaultsIn(settings)))
    const rowIdOf = (id: string) => adding.rowIds[adding.jobs.get(id)?.index ?? -1] ?? changes.withId(id)?.rowId ?? -1
    const earlierOffsets = new Map<number, number>()
    for (let i = 0; i < own.length; i += 3)
      for (let n = 0; n < own[i + 1]!; n++) earlierOffsets.set(own[i]! + n, own[i + 2]! + n)
    const stored: number[] = []
    const repeated: (readonly [index: number, offset: number])[] = []
    let passed = 0
    for (let i = 0; i < ids.length; i++) {
      const { isLeftOut, earlier: other } = adding.jobs.get(ids[i]!)!
      const earlier = !isLeftOut ? earlierOffsets.get(passed++) : typeof other === 'object' ? rowIdOf(other.id) : other
      adding.rowIds.push(earlier ?? baseOffset + stored.length)
      if (earlier === undefined) stored.push(i)
      else repeated.push([i, earlier])
    }
    if (stored.length > 0) {
      const dueMs = adding.debounced.get(baseOffset)
      const wait = after?.length
        ? {
            after: after.map(rowIdOf),
            dueMs: dueMs ?? dueMsAt(given, 0, nowMs),
            onChildFailure: onChildFailure ?? undefined,
            borrowed: this.borrowedAmong(after, new Set(borrowed), rowIdOf),
          }
        : undefined
      const { ownsMessages } = jobRulesOf(group)
      // The attribute is missing on a job that comes over HTTP, and on a batch that mixes the jobs of a queue.
      const mayBeUnmarked = ownsMessages ? compressionOf(batch) === Compression.NONE : ids.length === 1
      const mayHaveKeys = mayBeUnmarked || (attributesOf(batch) & Attribute.KEYED) !== 0
      const keys = mayHaveKeys ? this.#keysOf(batch, stored) : []
      const hasKeys = keys.some((key) => key !== null)
      const hashOf = (key: (typeof keys)[number]) =>
        ownsMessages ? (this.#orderHashOf(key) ?? NO_KEY_HASH) : key === null ? KEYLESS_HASH : hashOfMessageKey(key)
      const hashes = hasKeys ? keys.map(hashOf) : undefined
      const ofStored = <T>(all: Column<T>) =>
        stored.length === ids.length ? all : columnOf(stored.map((i) => valueAt(all, i)))
      const defaults = adding.defaults.get(group)
      const topicOfRow = (own: string) => (defaults === undefined ? own : withJobDefaults(own, defaults))
      const record: JobsAddedRecord = {
        kind: 'jobsAdded',
        attributes: {
          group,
          topic: topicOfRow(publishedTopicOf(batch, topic)),
          user: adding.user,
          keepMs,
          ttlMs: ttlMsOf(batch),
        },
        offset: baseOffset,
        atMs: nowMs,
        wait,
        stage: wait !== undefined ? 'blocked' : isDelayed(batch) ? 'delayed' : 'queued',
        ids: stored.map((i) => ids[i]!),
        names: names && stored.map((i) => names[i] ?? null),
        isKeyless: hasKeys || ownsMessages ? undefined : true,
        columns: columns
          ? {
              topics: ofStored([columns.topics[0].map(topicOfRow), columns.topics[1]]),
              keepMs: ofStored(columns.keepMs),
            }
          : undefined,
        laterParent: laterParent ?? undefined,
      }
      adding.records.push(record)
      if (hashes) adding.records.push({ kind: ownsMessages ? 'orderKeys' : 'messageKeys', offset: baseOffset, hashes })
      adding.onCommitted.push(changes.expect(record, ownsMessages ? hashes : undefined))
      if (wait !== undefined) {
        if (dueMs !== 0) adding.due.push(baseOffset, baseOffset + 1, BLOCKED_DUE_MS)
        this.#parents.register(baseOffset, wait, group)
      } else if (columns && isDelayed(batch))
        for (const [n, i] of stored.entries())
          if (!adding.debounced.has(baseOffset + n))
            adding.due.push(baseOffset + n, baseOffset + n + 1, dueMsAt(given, i, nowMs))
      if (imported.isExclusive) adding.records.push(...this.#keepLocks(baseOffset, batch))
      // The records are views of a frame, and the newest chunks stay in memory.
      const steps = imported.steps?.map((step) => new Uint8Array(step))
      if (steps?.length) changes.outputs.append(changes.get(baseOffset)!, NO_WRITER, steps, true)
      if (imported.checkpoint) {
        const saved = { offset: baseOffset, value: imported.checkpoint, code: null, error: null }
        changes.results.add(changes.get(baseOffset)!, saved, 'checkpoint')
      }
    }
    for (const [i, rowId] of repeated)
      adding.knownJobs.push(ids[i]!, changes.get(rowId)?.attributes.group === group ? changes.idOf(rowId)! : '')
    // The answer has no form for "no earlier message".
    return repeated.flatMap(([i, offset]) => [i, 1, Math.max(0, offset)])
  }

  /**
   * The children that the parent names only as duplicates; undefined: none.
   * @param marked  indexes in `after`
   * @internal
   */
  borrowedAmong(
    after: readonly string[],
    marked: ReadonlySet<number>,
    rowIdOf: (id: string) => number,
  ): number[] | undefined {
    const named = new Set<string | undefined>(after.filter((_, i) => !marked.has(i)))
    const borrowed = after.map(rowIdOf).filter((rowId) => rowId >= 0 && !named.has(this.#context.jobs.idOf(rowId)))
    return borrowed.length > 0 ? borrowed : undefined
  }

  /** Lets a new job keep its key and name, as if it had suspended with `exclusive`. */
  #keepLocks(rowId: number, batch: Uint8Array): ControlRecord[] {
    const { jobs } = this.#context
    const job = jobs.get(rowId)!
    const orderName = this.#groups.orderNameOfKey(this.#keysOf(batch, [0])[0]!)
    const exclusion = jobs.exclusive.keep(job, rowId, orderName)
    jobs.exclusive.handleSuspended(rowId)
    const { dueMs, ...children } = job.wait ?? { after: [], dueMs: 0 }
    return [
      { kind: 'jobSuspended', rowId, wait: { ...children, dueMs: 0, suspendedAt: rowId }, last: { exclusion } },
      // The first record stores no time, so this one comes second.
      { kind: 'jobUpdated', rowId, topic: job.attributes.topic, copies: [], placedAt: rowId, dueMs },
    ]
  }

  /** @internal The hash that `Jobs.orderKeys` will have for a new job; undefined: none. */
  keyHashOf({ group, batch, position }: NewJob): number | undefined {
    return jobRulesOf(group).ownsMessages ? this.#orderHashOf(this.#keysOf(batch, [position])[0]!) : undefined
  }

  #orderHashOf(key: string | Uint8Array | null): number | undefined {
    return key === null ? undefined : hashOfMessageKey(this.#groups.orderNameOfKey(key)!)
  }

  #keysOf(batch: Uint8Array, indexes: readonly number[]): (string | Uint8Array | null)[] {
    const { inflate, crc32 } = this.#context.options
    const readable = inflate === undefined ? batch : readableBatch(batch, inflate, crc32)
    return indexes.map((index) => storedKey(readable, index))
  }

  /** A topic that has left the group may be back in a moment: its workers are being deployed. */
  #checkGroup(name: string, topic: string, nowMs: number): void {
    const topics = this.#groups.of(name).topics
    if (topics !== undefined && topics.levelOf(topic) < 0 && !topics.isAway(topic, nowMs))
      refuse(`the group ${shown(name)} does not read the topic ${shown(topic)}; add the job to one of its topics`)
  }

  /**
   * The open jobs that hold a name against a new job of `topic`. A job whose topic the group does not read cannot run.
   * It holds its name only while the group may still get that topic, and not against another team.
   */
  #holdersOf(principal: Principal, group: string, name: string, topic: string, nowMs: number): JobRow[] {
    return this.#context.jobs.withName(group, name).filter((job) => {
      const { stage, attributes } = job
      // A caller may hear of a child's death before that of its parent is stored.
      if (isJobEnd(stage) || this.#parents.isDoomed(job)) return false
      if (attributes.topic === topic || jobRulesOf(group).ownsMessages) return true
      const topics = this.#groups.of(group).topics
      if (topics !== undefined && topics.levelOf(attributes.topic) >= 0) return true
      return (topics?.isAway(attributes.topic, nowMs) ?? true) && mayNameJob(principal, attributes)
    })
  }

  /** A job must not count as the duplicate of one with which its user has nothing to do. */
  #checkName(principal: Principal, group: string, name: string, topic: string, nowMs: number): void {
    const [holder] = this.#holdersOf(principal, group, name, topic, nowMs)
    if (holder === undefined || mayNameJob(principal, holder.attributes)) return
    throw new GomqError(
      'NOT_AUTHORIZED',
      `the name ${shown(name)} belongs to an open job on a ${nounsOf(group).topic} for which you have no permission; choose another name`,
    )
  }

  #checkChild(principal: Principal, id: string): void {
    const child = this.#context.jobs.withId(id)
    if (child !== undefined) return checkSeesJob(principal, child.attributes)
    const early = this.#context.jobs.hasDroppedEarly('')
      ? `; ${DROPPED_EARLY}, or add a parent and its children in one transaction`
      : ''
    throw new GomqError(
      'NO_SUCH_JOB',
      `after names the job ${shown(id)}, which is unknown or no longer kept, or is in another cluster; nothing of the transaction is stored${early}`,
    )
  }

  /** A child that is a duplicate stands for the earlier job, whose result its parent would get. */
  #checkRepeatedChild(principal: Principal, child: NewJob | undefined): void {
    if (typeof child?.earlier === 'object') return this.#checkRepeatedChild(principal, child.earlier)
    const attributes = this.#context.jobs.get(child?.earlier ?? -1)?.attributes
    if (attributes === undefined || maySeeJob(principal, attributes)) return
    throw new GomqError(
      'NOT_AUTHORIZED',
      'the flow repeats a job of another user, which you may not read; nothing of the transaction is stored; choose another unique name or dedupeId',
    )
  }

  /** A parent must learn the true end of each child. @param child  undefined: it is no job of this transaction */
  #checkNewChild(child: NewJob | undefined): void {
    if (typeof child?.earlier !== 'number' || this.#context.jobs.get(child.earlier) !== undefined) return
    throw new GomqError(
      'NO_SUCH_JOB',
      `after names a job on ${shown(plainName(child.topic))} whose dedupeId is that of an earlier ${isOfQueue(child.topic) ? 'job, which is' : 'message, which is no job or'} no longer kept; nothing of the transaction is stored; give such jobs a keepMs that covers their dedupeMs`,
    )
  }
}

/**
 * The new jobs by group. Names, children and attributes count as if no job were a duplicate or shared its attributes.
 * @param checked  undefined: all jobs are new
 */
function usageOf(given: readonly JobBatch[], checked: CheckedJobs | undefined): Map<string, TableUsage> {
  const byGroup = new Map<string, TableUsage>()
  for (const each of given) {
    const { jobs } = each
    if (jobs === null) continue
    const { group, ids, columns } = jobs
    const count = checked ? ids.filter((id) => checked.get(id)!.earlier === undefined).length : ids.length
    if (count === 0) continue
    let bytes = 0
    // Each pair of a topic and a `keepMs` has its own attributes.
    const topics = topicsIn(each)
    const attributesPerTopic = Math.min(columns?.keepMs[0].length ?? 1, Math.ceil(ids.length / topics.length))
    for (const topic of topics) bytes += attributesPerTopic * bytesOfAttributes({ group, topic })
    bytes += extraBytesOfJob(null, jobs.after?.length ?? 0)
    for (const name of jobs.names ?? []) bytes += extraBytesOfJob(name, 0)
    byGroup.set(group, sumOf(byGroup.get(group) ?? NOTHING, { count, extraBytes: bytes }))
  }
  return byGroup
}
