import type { LoggedLine } from '@gomq/protocol'
import { GomqError, isJobEnd, JOB_STATES, type JobState, jobTopicOf, LISTED_JOBS_MAX } from '@gomq/protocol'
import { checkReadsGroup, maySeeGroup, noSuchGroup } from '../../access/group-access.js'
import { checkSeesJob, mayNameJob, maySeeJob, visibleInQueue } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { QueuedOfTopic } from '../../job-table/job-port.js'
import type { JobLine } from '../../job-table/job-results.js'
import { EXPIRY_SHOWN_MS, JOBS_SCANNED_AT_ONCE } from '../../limits.js'
import { topicsOf } from '../../state/groups/group-topics.js'
import type { JobAttributes } from '../../state/jobs/job.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { JobSweeper } from '../maintenance/job-sweeper.js'
import { findJob, type JobAddress } from './job-address.js'
import type { Child } from './job-children.js'
import { childrenOf } from './job-children.js'
import type { JobErrors } from './job-errors.js'
import type { JobConditions } from './job-filter.js'
import { attributeFilter, type JobFilter, jobChooser, messageFilter, NO_CONDITIONS, statesOf } from './job-filter.js'
import type { JobPayloads } from './job-payloads.js'
import { noLongerKept } from './job-refusals.js'
import type { JobDetails, JobReports } from './job-reports.js'
import { JobScans } from './job-scans.js'
import { findByEnd } from './jobs-by-end.js'
import type { JobsView } from './jobs-view.js'

/** The states in which a job may have an error. */
const WITH_ERROR: readonly JobState[] = ['inWork', 'retrying', 'dead', 'cancelled']

/** The row ids of some jobs of a filter. */
export interface SelectedJobs {
  readonly rowIds: readonly number[]
  /** The `after` of the next ones; null after the last. */
  readonly next: number | null
}

/** The jobs that also have the error and the payload of a filter, or why the log could not be read. */
type FoundJobs = (SelectedJobs & Pick<JobPage, 'searched'>) | GomqError

/** Gets one number for each of `JOB_STATES`, or why the log could not be read. */
type Counted = (counts: number[] | GomqError) => void

/** Some jobs of a selection. */
export interface JobPage {
  readonly jobs: JobDetails[]
  /** Number of jobs whose errors or payloads were searched. Missing: the filter has neither. */
  readonly searched?: number
  /** The `before` of the next page, with which a list ends at the jobs that existed when it began. */
  readonly before?: number
  /** The `after` of the next page; null after the last. */
  readonly next: number | null
  /** In a list by end: the `afterMs` of the next page. */
  readonly nextMs?: number | undefined
}

/** The parts with which {@link JobQueries} works. */
export interface JobQueryParts {
  readonly groups: GroupPort
  readonly reports: JobReports
  readonly errors: JobErrors
  readonly payloads: JobPayloads
  readonly sweep: JobSweeper
}

/**
 * Counts, lists and describes the jobs of a queue or of another group, for packets and for HTTP. An answer includes
 * everything that has reached the broker before the request. It checks the permissions of each caller.
 */
export class JobQueries {
  readonly scans: JobScans
  readonly #context: EngineContext
  readonly #parts: JobQueryParts

  constructor(context: EngineContext, parts: JobQueryParts) {
    this.#context = context
    this.#parts = parts
    this.scans = new JobScans(context)
  }

  /**
   * Counts the jobs of the topics that the user may see or publish to. By kind, tenant, key or time it counts only
   * those that {@link list} gives. A monitor counts all jobs of a group, as in the metrics, but not by kind,
   * tenant or key.
   * @param group  empty: the `queues` of the conditions
   * @param then  gets one number for each of `JOB_STATES`. A queue that does not exist yet has no jobs
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  counts(principal: Principal, group: string, then: Counted, given?: JobConditions): void {
    const conditions = given ?? NO_CONDITIONS
    if (
      !principal.isMonitor ||
      group === '' ||
      (conditions.kind ?? conditions.tenant ?? messageFilter(conditions)) != null
    )
      return this.#count(principal, this.#groupsOf(principal, group, conditions), conditions, then)
    this.#checkKnown(group)
    this.#count(undefined, [group], conditions, then)
  }

  /** Like {@link counts}, for exactly the jobs that {@link list} gives. */
  total(principal: Principal, group: string, then: Counted, conditions: JobConditions): void {
    this.#count(principal, this.#groupsOf(principal, group, conditions), conditions, then, true)
  }

  /** @param principal  undefined: all jobs count */
  #count(
    principal: Principal | undefined,
    groups: readonly string[],
    conditions: JobConditions,
    then: Counted,
    isOfList = false,
  ): void {
    const { kind, tenant, sinceMs, untilMs } = conditions
    const [states, counts] = [statesOf(conditions), JOB_STATES.map(() => 0)]
    const add = (each: JobState, count: number) => (counts[JOB_STATES.indexOf(each)]! += count)
    const isAllowed = (own: JobAttributes) => !principal || maySeeJob(principal, own)
    const isWanted = jobChooser(this.#context.state.jobs, conditions, isAllowed)
    const search = (after: number | null) =>
      this.select(groups, { ...conditions, isNewestFirst: true, after, skip: 0, limit: 1 }, isAllowed, (found) => {
        if (found instanceof GomqError) return then(found)
        for (const job of found.rowIds.flatMap((rowId) => this.#context.jobs.committed(rowId) ?? []))
          if (states.includes(job.state)) add(job.state, 1)
        if (found.next === null) then(counts)
        else this.#parts.sweep.whenSwept(() => search(found.next))
      })
    const visit = (_: number, each: JobState) => add(each, 1) > 0
    this.#parts.sweep.whenSwept(() => {
      if (messageFilter(conditions)) return search(null)
      if ((kind ?? tenant ?? sinceMs ?? untilMs) != null)
        return this.scans.run({ groups, states, isNewestFirst: true, after: null, isWanted, visit }, () => then(counts))
      for (const own of groups.map((name) => this.#countsFor(principal, name, isOfList)))
        for (const each of states) add(each, own[JOB_STATES.indexOf(each)]!)
      then(counts)
    })
  }

  /** Whether an operator or a handler has paused the group. It checks no permissions. */
  pauseOf(group: string): { isPaused: boolean; awaitsResume: boolean } {
    const { state, delivery } = this.#context
    const untilMs = this.#parts.groups.of(group).pausedUntilMs
    const awaitsResume = state.groups.get(group)?.isPaused === true
    return { isPaused: awaitsResume || untilMs > delivery.nowMs, awaitsResume }
  }

  /** The groups of the queues that have jobs, and whose topics are allowed. */
  queuesWith(isAllowed: (topic: string) => boolean): string[] {
    return [...this.#context.state.jobs.groupNames].filter(
      (name) => jobRulesOf(name).ownsMessages && isAllowed(jobTopicOf(name, {})),
    )
  }

  /** Lists the jobs that the user may see. @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED */
  list(principal: Principal, group: string, filter: JobFilter, then: (page: JobPage | GomqError) => void): void {
    const groups = this.#groupsOf(principal, group, filter)
    const maySee = (attributes: JobAttributes) => maySeeJob(principal, attributes)
    const before = filter.before ?? this.#context.queue.logEndOffset
    const answer = (page: JobPage | GomqError) => then(page instanceof GomqError ? page : { ...page, before })
    if (filter.isByEnd) return this.#listByEnd(principal, groups, { ...filter, before }, answer)
    const describe = (selected: FoundJobs) => this.#describe(principal, selected, filter, (rowId) => rowId, answer)
    this.#parts.sweep.whenSwept(() => this.select(groups, { ...filter, before }, maySee, describe))
  }

  #listByEnd(
    principal: Principal,
    groups: readonly string[],
    filter: JobFilter,
    then: (page: JobPage | GomqError) => void,
  ): void {
    const { jobs } = this.#context.state
    const [states, limit] = [statesOf(filter), scannedAtOnce(filter)]
    if (!states.every(isJobEnd))
      throw new GomqError(
        'INVALID_ARGUMENT',
        'only finished jobs can be sorted by their end; name their states: done, dead or cancelled',
      )
    const fits = jobChooser(jobs, filter, (attributes) => maySeeJob(principal, attributes))
    const isWanted = (rowId: number, attributes: JobAttributes) => rowId < filter.before! && fits(rowId, attributes)
    const after = filter.after === null ? undefined : ([filter.after, filter.afterMs ?? 0] as const)
    const wanted = {
      groups,
      states,
      isNewestFirst: filter.isNewestFirst,
      isWanted,
      after,
      skip: filter.skip ?? 0,
      skipMax: this.#context.options.limits.groupMessagesPerTurn ?? JOBS_SCANNED_AT_ONCE,
      limit,
    }
    this.#parts.sweep.whenSwept(() =>
      findByEnd(this.scans, jobs.rows, wanted, (found) => {
        const [ends, next] = [new Map(found), found[limit - 1]?.[0] ?? null]
        const answer = (page: JobPage | GomqError) =>
          then(page instanceof GomqError ? page : { ...page, nextMs: ends.get(page.next ?? -1) })
        this.#search({ rowIds: [...ends.keys()], next }, filter, (selected) =>
          this.#describe(principal, selected, filter, (rowId) => rowId, answer),
        )
      }),
    )
  }

  /** Like {@link counts}, for those children of a job that the user may see. @throws GomqError  as {@link get} */
  countChildren(
    principal: Principal,
    id: string,
    then: (counts: number[] | GomqError) => void,
    conditions: JobConditions = NO_CONDITIONS,
  ): void {
    this.#withCommitted(principal, { group: '', id, name: null }, then, (parent) => {
      const children = this.#childrenOf(principal, parent, conditions)
      then(JOB_STATES.map((wanted) => children.filter(({ state }) => state === wanted).length))
    })
  }

  /** Like {@link list}, for the children of a job, the open ones first. @throws GomqError  as {@link get} */
  listChildren(principal: Principal, id: string, filter: JobFilter, then: (page: JobPage | GomqError) => void): void {
    const { after, skip } = filter
    this.#withCommitted(principal, { group: '', id, name: null }, then, (parent) => {
      const all = this.#childrenOf(principal, parent, filter)
        .filter(({ place }) => place > (after ?? -1))
        .slice(skip ?? 0)
      const some = all.slice(0, scannedAtOnce(filter))
      const places = new Map(some.map(({ rowId, place }) => [rowId, place]))
      const next = some.length < all.length ? some.at(-1)!.place : null
      this.#search({ rowIds: [...places.keys()], next }, filter, (selected) =>
        this.#describe(principal, selected, filter, (rowId) => places.get(rowId)!, then),
      )
    })
  }

  /** @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED */
  get(principal: Principal, address: JobAddress, then: (job: JobDetails | GomqError) => void): void {
    this.#withCommitted(principal, address, then, (job) =>
      this.#parts.reports.describe(principal, [job], (found) => then(found instanceof GomqError ? found : found[0]!)),
    )
  }

  /** The lines of a job's log, the oldest first. @throws GomqError  as {@link get} */
  logs(principal: Principal, address: JobAddress, then: (lines: LoggedLine[] | GomqError) => void): void {
    this.#withCommitted(principal, address, then, ({ rowId }) =>
      this.#parts.reports.linesOf(rowId, (lines) => then(lines.filter(({ run }) => run === undefined))),
    )
  }

  /** Like {@link logs}, with the runs that have suspended. It checks no permissions. A job that is gone has none. */
  linesOf(id: string, then: (lines: JobLine[]) => void): void {
    this.#parts.reports.linesOf(this.#context.state.jobs.rowIdOf(id) ?? -1, then)
  }

  /** The ids of the first parents that still need a job, as far as the user may see them. */
  parentsOf(principal: Principal, id: string, countMax: number): string[] {
    const { jobs } = this.#context.state
    const ids: string[] = []
    for (const rowId of this.#context.jobs.parents.parentsOf(jobs.rowIdOf(id) ?? -1)) {
      const parent = jobs.get(rowId)
      if (parent && maySeeJob(principal, parent.attributes) && ids.push(jobs.idOf(rowId)!) === countMax) break
    }
    return ids
  }

  /** See {@link JobErrors.failuresOf}. It checks no permissions. */
  failuresOf(...given: Parameters<JobErrors['failuresOf']>): void {
    this.#parts.errors.failuresOf(...given)
  }

  /** The ids of the jobs that the user may see, and that have this text as their id or their `unique` name. */
  idsNamed(principal: Principal, text: string): string[] {
    const { jobs } = this.#context.state
    const rowIds = new Set([jobs.rowIdOf(text)])
    for (const group of jobs.groupNames)
      for (const [i, { rowId, state }] of this.#context.jobs.withName(group, text).entries())
        if (jobs.get(rowId) !== undefined && (i === 0 || !isJobEnd(state))) rowIds.add(rowId)
    return [...rowIds].flatMap((rowId) =>
      rowId !== undefined && maySeeJob(principal, jobs.get(rowId)!.attributes) ? jobs.idOf(rowId)! : [],
    )
  }

  /** Finds the queued jobs of a queue by their topics. The caller has checked the permissions. */
  queued(group: string, then: (queued: readonly QueuedOfTopic[]) => void): void {
    const { jobs } = this.#context.state
    this.#parts.sweep.whenSwept(() => {
      const list = this.#context.jobs.states.listOf(group, 'queued')
      const attributesList = [...(list?.countsByAttributes ?? [])]
      const firsts = list
        ?.endsOf([...list.countsByAttributes.keys()], 'first')
        .map((rowId) => jobs.get(rowId)?.offset ?? rowId)
      then(attributesList.map(([{ topic }, { count }], at) => ({ topic, count, first: firsts![at]! })))
    })
  }

  /**
   * The jobs of a group as they are filed now; undefined if it is no queue and has none. It waits for no commit, so it
   * answers also while the disk hangs.
   * @param principal  if given, the counts are those of {@link counts}
   */
  view(name: string, principal?: Principal): JobsView | undefined {
    const { groups, jobs } = this.#context.state
    const lists = this.#context.jobs.states
    if (jobs.ofGroup(name) === undefined && !jobRulesOf(name).ownsMessages) return undefined
    const counts = this.#countsFor(principal?.isMonitor ? undefined : principal, name)
    const expiredMs = this.#context.jobs.expiredMs.get(name) ?? Number.NEGATIVE_INFINITY
    const [oldest = -1] = lists.oldest(name, 'queued', 1)
    const [topic, group] = [jobs.get(oldest)?.attributes.topic, groups.get(name)]
    return {
      counts: Object.fromEntries(JOB_STATES.map((state, i) => [state, counts[i]])) as JobsView['counts'],
      isComplete: this.#parts.sweep.hasFiledAll,
      ...(this.#context.delivery.nowMs - expiredMs < EXPIRY_SHOWN_MS && { hasExpiredJobs: true }),
      unreadTopic:
        topic !== undefined && group !== undefined && topicsOf(group).levelOf(topic) >= 0 ? undefined : topic,
    }
  }

  /**
   * Finds the next jobs of a filter. Call it only from {@link JobSweeper.whenSwept}.
   * @param then  called at once, unless the log must be read or many jobs are looked at
   */
  select(
    groups: readonly string[],
    filter: JobFilter,
    isAllowed: (attributes: JobAttributes) => boolean,
    then: (selected: FoundJobs) => void,
  ): void {
    const { jobs } = this.#context.state
    const { ids, hasError, after, isNewestFirst } = filter
    const states = statesOf(filter).filter((state) => hasError === undefined || WITH_ERROR.includes(state))
    const [limit, isWanted, step] = [scannedAtOnce(filter), jobChooser(jobs, filter, isAllowed), isNewestFirst ? -1 : 1]
    const rowIds: number[] = []
    let skip = filter.skip ?? 0
    const visit = (rowId: number) => {
      if (!isNewestFirst && rowId >= (filter.before ?? Number.POSITIVE_INFINITY)) return false
      return skip-- > 0 || rowIds.push(rowId) < limit
    }
    const end = () => this.#search({ rowIds, next: rowIds.length === limit ? rowIds.at(-1)! : null }, filter, then)
    if (ids === undefined) return this.scans.run({ groups, states, isNewestFirst, after, limit, isWanted, visit }, end)

    const isChosen = (rowId: number) => {
      const { attributes, state } = this.#context.jobs.committed(rowId)!
      const isAhead = after === null || step * (rowId - after) > 0
      return isAhead && groups.includes(attributes.group) && isWanted(rowId, attributes) && states.includes(state)
    }
    const chosen = [...new Set(ids)].flatMap((id) => jobs.rowIdOf(id) ?? []).filter(isChosen)
    chosen.sort((a, b) => step * (a - b)).every(visit)
    end()
  }

  /**
   * Checks the permission to ask for the jobs of a group: the user may read it, or may add such jobs.
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  checkMayAsk(principal: Principal, name: string): void {
    this.#checkKnown(name)
    const { groups, jobs } = this.#context.state
    const { ownsMessages } = jobRulesOf(name)
    const [someRowId] = ownsMessages ? [] : (jobs.ofGroup(name)?.open.values() ?? [])
    const some = ownsMessages ? jobTopicOf(name, {}) : jobs.get(someRowId ?? -1)?.attributes.topic
    if (some !== undefined && (principal.mayPublish(some) || principal.maySee(some))) return
    const group = groups.get(name)
    if (group === undefined || ownsMessages) return principal.reads(some ?? '#')
    const { filters } = group.settings
    if (!maySeeGroup(principal, filters) && !filters.every((filter) => principal.mayPublish(filter)))
      checkReadsGroup(principal, group)
  }

  /** @throws GomqError  as {@link checkMayAsk} */
  #groupsOf(principal: Principal, group: string, { queues }: JobConditions): string[] {
    if (group === '' && queues == null)
      return this.queuesWith((topic) => principal.mayPublish(topic) || principal.maySee(topic))
    const groups = group === '' ? [...new Set(queues)] : [group]
    for (const name of groups) this.checkMayAsk(principal, name)
    return groups
  }

  #childrenOf(principal: Principal, parent: JobRow, conditions: JobConditions): Child[] {
    const isWanted = jobChooser(this.#context.state.jobs, conditions, (attributes) => maySeeJob(principal, attributes))
    const states = statesOf(conditions)
    return childrenOf(this.#context.jobs, parent, isWanted).filter(({ state }) => states.includes(state))
  }

  #countsFor(principal: Principal | undefined, group: string, isOfList = false): number[] {
    const lists = this.#context.jobs.states
    if (principal === undefined) return lists.countsOf(group)
    // All topics of a queue have the same permissions, which the caller has checked.
    if (jobRulesOf(group).ownsMessages)
      return lists.countsOf(group, isOfList ? visibleInQueue(principal, group) : undefined)
    const mayCount = (attributes: JobAttributes) => (isOfList ? maySeeJob : mayNameJob)(principal, attributes)
    return lists.countsOf(group, attributeFilter(NO_CONDITIONS, mayCount))
  }

  #withCommitted(
    principal: Principal,
    address: JobAddress,
    fail: (error: GomqError) => void,
    then: (job: JobRow) => void,
  ): void {
    const { jobs, queue } = this.#context
    const { rowId, attributes } = findJob(jobs, principal, address)
    checkSeesJob(principal, attributes)
    this.#parts.groups.flush()
    queue.whenCommitted(() => {
      const job = jobs.committed(rowId)
      if (job === undefined) fail(noLongerKept())
      else then(job)
    })
  }

  /** Applies the conditions that need the log. */
  #search({ rowIds, next }: SelectedJobs, filter: JobFilter, then: (found: FoundJobs) => void): void {
    const [hasError, hasMessage] = [filter.hasError, messageFilter(filter)]
    if (!hasError && !hasMessage) return then({ rowIds, next })
    const end = (found: readonly number[] | GomqError) =>
      then(found instanceof GomqError ? found : { rowIds: found, next, searched: rowIds.length })
    const withPayload = (some: readonly number[]) =>
      hasMessage ? this.#parts.payloads.matching(some, hasMessage, end) : end(some)
    if (!hasError) return withPayload(rowIds)
    this.#parts.errors.lastOf(rowIds, (errors) =>
      withPayload(rowIds.filter((rowId) => errors.has(rowId) && hasError(...errors.get(rowId)!))),
    )
  }

  /** @param placeOf  the `after` of a page that follows the job with a row id */
  #describe(
    principal: Principal,
    found: FoundJobs,
    { states, limit }: JobFilter,
    placeOf: (rowId: number) => number,
    then: (page: JobPage | GomqError) => void,
  ): void {
    if (found instanceof GomqError) return then(found)
    const { rowIds, next, ...progress } = found
    const jobs = rowIds.flatMap((rowId) => this.#context.jobs.committed(rowId) ?? [])
    this.#parts.reports.describe(principal, jobs.slice(0, limit), (described) => {
      if (described instanceof GomqError) return then(described)
      then({
        ...progress,
        // A job may have moved on with the last commit.
        jobs: described.filter(({ job }) => states.length === 0 || states.includes(job.state)),
        next: described.length < jobs.length ? placeOf(jobs[described.length - 1]!.rowId) : next,
      })
    })
  }

  #checkKnown(name: string): void {
    const { state, jobs } = this.#context
    if (!jobRulesOf(name).ownsMessages && !state.groups.get(name) && !jobs.mayName(name)) throw noSuchGroup(name)
  }
}

/** Number of jobs in one step. A search reads the log, and few jobs may match, however small a page is. */
function scannedAtOnce(filter: JobFilter): number {
  return filter.hasError || messageFilter(filter) ? LISTED_JOBS_MAX : filter.limit
}
