import { GomqError } from '@gomq/protocol'
import { type DescribedJob, isOfQueue, type JobSelection, jobTopicOf, jobTraitsOf } from '@gomq/protocol/internal'
import { checkReadsGroup, maySeeGroup, noSuchGroup } from '../access/group-access.js'
import type { Principal } from '../access/principal.js'
import type { EngineContext } from '../engine-context.js'
import { offsetsOf } from '../flat-ranges.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { Member } from '../groups/members/member.js'
import type { QueuedOfTopic } from '../groups/operating/tenant-views.js'
import { GROUP_MESSAGES_PER_TURN } from '../limits.js'
import type { JobKind } from '../state/jobs/job.js'
import { checkSeesJob, maySeeJob } from './job-access.js'
import { findJob, type JobAddress } from './job-address.js'
import type { JobLists } from './job-lists.js'
import type { JobReports } from './job-reports.js'
import type { JobUpkeep } from './job-upkeep.js'

/** Some jobs of a selection. */
export interface JobPage {
  readonly jobs: DescribedJob[]
  /** The `after` of the next page; null after the last. */
  readonly next: number | null
}

/** The parts with which {@link JobQueries} works. */
export interface JobQueryParts {
  readonly groups: ConsumerGroups
  readonly reports: JobReports
  readonly lists: JobLists
  readonly upkeep: JobUpkeep
}

/**
 * Counts, lists and describes the jobs of a queue or of another group, for packets and for HTTP. An answer includes
 * everything that has reached the broker before the question. It checks the rights of each caller.
 */
export class JobQueries {
  readonly #context: EngineContext
  readonly #parts: JobQueryParts

  constructor(context: EngineContext, parts: JobQueryParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * @param then  gets one number for each of `JOB_STATES`. A queue that does not exist yet has no jobs
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  counts(principal: Principal, group: string, then: (counts: number[]) => void): void {
    if (!principal.isMonitor) this.checkMayAsk(principal, group)
    else this.#checkKnown(group)
    this.whenFiled(group, () => then(this.#parts.lists.countsOf(group)))
  }

  /** Lists the jobs that the user may see. @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED */
  list(principal: Principal, group: string, selection: JobSelection, then: (page: JobPage | GomqError) => void): void {
    this.checkMayAsk(principal, group)
    this.whenFiled(group, () => {
      const keys = this.keysOf(group, selection, (kind) => maySeeJob(principal, kind))
      const jobs = keys.flatMap((key) => this.#context.state.jobs.get(key) ?? [])
      this.#parts.reports.describe(principal, jobs, (described) => {
        if (described instanceof GomqError) return then(described)
        const isWhole = described.length === jobs.length
        const next = !isWhole ? jobs[described.length - 1]!.key : keys.length === selection.limit ? keys.at(-1)! : null
        // A job may have moved on with the last commit.
        const { states } = selection
        then({ jobs: described.filter(({ job }) => states.length === 0 || states.includes(job.state)), next })
      })
    })
  }

  /** @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED */
  get(principal: Principal, address: JobAddress, then: (job: DescribedJob | GomqError) => void): void {
    const { state, jobs, queue, delivery } = this.#context
    const { key, kind } = findJob(jobs, address)
    checkSeesJob(principal, kind)
    this.#parts.groups.records.flush(delivery.nowMs)
    queue.whenCommitted(() => {
      const job = state.jobs.get(key)
      if (job === undefined) return then(new GomqError('NO_SUCH_JOB', 'the job is no longer kept'))
      this.#parts.reports.describe(principal, [job], (found) => then(found instanceof GomqError ? found : found[0]!))
    })
  }

  /** Finds the queued jobs of a queue by their topics. The caller has checked the rights. */
  queued(group: string, then: (queued: readonly QueuedOfTopic[]) => void): void {
    const { jobs } = this.#context.state
    this.whenFiled(group, () =>
      then(
        [...this.#parts.lists.byKind(group, 'queued')].map(([{ topic }, { count, first }]) => {
          return { topic, count, first: jobs.get(first)?.offset ?? first }
        }),
      ),
    )
  }

  /** Calls `then` when the lists of the group show all changes so far. */
  whenFiled(group: string, then: () => void): void {
    const { queue, delivery } = this.#context
    const { groups, upkeep } = this.#parts
    upkeep.handleTick(delivery.nowMs)
    // A job that runs now and ends during the wait must not count as queued.
    this.#fileMoving(group)
    groups.records.flush(delivery.nowMs)
    queue.whenCommitted(() =>
      upkeep.whenReviewed(() => {
        this.#fileMoving(group)
        then()
      }),
    )
  }

  /** The keys of a page of the selection. Call it only from {@link whenFiled}. */
  keysOf(group: string, selection: JobSelection, isAllowed: (kind: JobKind) => boolean): number[] {
    const decided = new Map<JobKind, boolean>()
    const decide = (kind: JobKind) => {
      const traits = jobTraitsOf(kind.topic)
      const fits = (name: 'kind' | 'tenant') => selection[name] === null || selection[name] === traits[name]
      return fits('kind') && fits('tenant') && isAllowed(kind)
    }
    return this.#parts.lists.find(group, selection, (kind) => {
      if (!decided.has(kind)) decided.set(kind, decide(kind))
      return decided.get(kind)!
    })
  }

  /**
   * Checks the right to ask for the jobs of a group: the user may read it, or may add such jobs.
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  checkMayAsk(principal: Principal, name: string): void {
    this.#checkKnown(name)
    const { groups, jobs } = this.#context.state
    const [someKey] = jobs.ofGroup(name)?.open.values() ?? []
    const some = isOfQueue(name) ? jobTopicOf(name, {}) : jobs.get(someKey ?? -1)?.kind.topic
    if (some !== undefined && (principal.mayPublish(some) || principal.maySee(some))) return
    const group = groups.get(name)
    if (group === undefined || isOfQueue(name)) return principal.reads(some ?? '#')
    const { filters } = group.settings
    if (!maySeeGroup(principal, filters) && !filters.every((filter) => principal.mayPublish(filter)))
      checkReadsGroup(principal, group)
  }

  #checkKnown(name: string): void {
    const { state, jobs } = this.#context
    if (!isOfQueue(name) && state.groups.get(name) === undefined && !jobs.mayName(name)) throw noSuchGroup(name)
  }

  /** Files the jobs whose state changes without a record: those that are or were in work, and those that are due. */
  #fileMoving(group: string): void {
    const { state, jobs, delivery } = this.#context
    const { groups, lists, reports } = this.#parts
    const holders = new Map<number, Member | null>()
    const inWork = { states: ['inWork' as const], isNewestFirst: false, after: null, limit: Number.POSITIVE_INFINITY }
    for (const key of lists.find(group, inWork)) holders.set(key, null)
    for (const member of groups.workOf(group)?.holders ?? [])
      for (const offset of offsetsOf(member.heldByStart.begun)) holders.set(state.jobs.keyAt(offset), member)
    let left = GROUP_MESSAGES_PER_TURN
    for (const key of state.delays.earliest())
      if (left-- > 0 && state.delays.dueMsOf(key)! <= delivery.nowMs) holders.set(key, null)
      else break
    for (const [key, member] of holders) {
      const job = state.jobs.get(key)
      if (job?.kind.group === group && jobs.get(key) !== undefined) lists.set(job, reports.phaseOf(job, member).state)
    }
  }
}
