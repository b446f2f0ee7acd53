import { FEATURE_LEVEL_DROPPED_CHILDREN, GomqError, JOBS_FULL_TEXT } from '@gomq/protocol'
import { tableFull } from '../../connections/fenced-request.js'
import type { EngineContext } from '../../context/engine-context.js'
import { allowsFeatureLevel } from '../../context/feature-gate.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { JobParents } from '../../job-table/job-parents.js'
import { QUEUE_RESERVE, REFUSING_MS, TABLE_RESERVE_SHARE } from '../../limits.js'
import type { TableCapacity } from '../../memory/table-capacity.js'
import { reserveDepthOf, TableReserve } from '../../memory/table-reserve.js'
import type { JobAttributes } from '../../state/jobs/job.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import { backlogOf } from '../../state/jobs/job-usage.js'
import { NOTHING, restOf, sumOf, type TableUsage, times, UsageByUser } from '../../state/usage-by-user.js'
import { SparedJobs } from '../maintenance/spared-jobs.js'
import { DiskLoans } from './disk-loans.js'
import { FollowUpCapacity, type JobSender } from './follow-up-capacity.js'
import { LoanBook } from './loan-book.js'
import { ResultLoans } from './result-loans.js'
import { StartedCapacity } from './started-capacity.js'

/** How deep into the reserve these may go. */
const DEPTH_MAX = { history: 1 / 8, smallerBacklogs: 1 / 2 }

/** Workers are warned when a backlog that is so many times as large would be refused. */
const WARNING_GROWTH = 1.25

/** What decides which jobs wait for capacity. */
export type JobReserves = Pick<JobCapacity, 'started' | 'disk' | 'results'>

/** The new jobs of one request. */
export interface JobsToBook extends JobSender {
  readonly user: string | null
  readonly byGroup: ReadonlyMap<string, TableUsage>
}

/**
 * Decides whether new jobs fit into the table of jobs (docs/decisions/0114).
 *
 * A _backlog_ is what one user has added to one queue. _Lasting_ jobs are unfinished or dead, and stay. Other ended
 * jobs can be evicted. Beyond the table's limit lies a _reserve_ of a sixteenth, and _depth_ says how far the table
 * reaches into it: 0 at the limit, 1 at its end.
 *
 * New jobs are admitted by the first of these rules that applies, and otherwise refused with `JOBS_FULL`:
 *
 * 1. They fit below the limit, or their user holds less than the largest one.
 * 2. Their backlog is smaller than the largest one, and they fit into half of the reserve.
 * 3. Their queue has only a few jobs.
 * 4. A running handler adds them: see {@link FollowUpCapacity}.
 * 5. That handler's job must finish to end a shortage: see {@link StartedCapacity}.
 */
export class JobCapacity {
  /** What this leader has had no capacity for. */
  readonly counts = { jobRefusals: 0, jobNotesDropped: 0 }
  readonly spared: SparedJobs
  readonly started: StartedCapacity
  readonly disk: DiskLoans
  readonly results: ResultLoans
  readonly loans: LoanBook
  readonly #context: EngineContext
  readonly #parents: JobParents
  readonly #capacity: TableCapacity
  readonly #reserve: TableReserve
  /** The requests that have not committed, and their sum by backlog. */
  readonly #booked: { readonly offset: number; readonly jobs: JobsToBook }[] = []
  readonly #pending = new UsageByUser()
  readonly #followUps: FollowUpCapacity
  #refusedMs = Number.NEGATIVE_INFINITY

  constructor(context: EngineContext, groups: GroupPort, parents: JobParents) {
    this.#context = context
    this.spared = new SparedJobs(context, groups)
    this.loans = new LoanBook(context)
    this.started = new StartedCapacity(context, groups, this.spared, this.loans)
    this.disk = new DiskLoans(context, groups, this.loans)
    this.results = new ResultLoans(context, this.disk)
    this.#followUps = new FollowUpCapacity(context, groups, this.#pending, this.spared.held)
    this.#parents = parents
    this.#capacity = context.budget.capacities.jobs
    this.#reserve = new TableReserve(context.state.jobs.lasting.backlogs, (held) => this.#capacity.fillOf(held))
  }

  /** The number of lasting jobs at which the largest backlog is refused, if all else stays as it is. */
  get countMax(): number {
    const { held, countMax } = this.#capacity
    const ended = this.#endedBeside(this.#reserve.largest)
    let [low, high] = [0, countMax]
    while (low < high) {
      const total = { count: Math.ceil((low + high) / 2), extraBytes: held.extraBytes }
      if (this.#capacity.depthOf(sumOf(total, this.#protectedOf(ended, total))) <= 0) low = total.count
      else high = total.count - 1
    }
    return low
  }

  get isNearlyFull(): boolean {
    return this.#exceeds(times(this.#capacity.held, WARNING_GROWTH))
  }

  /** See `JobPort.isRefusing`. */
  get isRefusing(): boolean {
    if (this.#context.delivery.nowMs < this.#refusedMs + REFUSING_MS) return true
    return this.#exceeds(sumOf(this.#capacity.held, { count: 1, extraBytes: 0 }))
  }

  /**
   * Counts jobs until they have committed, if the caller appends them at once.
   * @throws GomqError LIMIT_EXCEEDED
   */
  book(jobs: JobsToBook): void {
    const { queue, state } = this.#context
    const capacity = this.#capacity
    this.forgetCommitted()
    this.#followUps.reviewOverfull()
    const added = [...jobs.byGroup.values()].reduce(sumOf, NOTHING)
    // The ended children of open parents cannot be evicted. They count as far as they outnumber the lasting jobs.
    const { heldCount, neededCount } = this.#parents
    const mayDrop = heldCount > neededCount && allowsFeatureLevel(this.#context, FEATURE_LEVEL_DROPPED_CHILDREN)
    const children = Math.max(0, (mayDrop ? neededCount : heldCount) - state.jobs.lastingCount)
    const total = capacity.totalWith({ count: added.count + children, extraBytes: added.extraBytes })
    if (capacity.fillOf(added) > 1) throw new GomqError('LIMIT_EXCEEDED', capacity.messageOf(jobs.user, total))
    // Ended jobs are protected up to the size of the lasting ones. So nothing is refused while twice the total fits.
    if (capacity.depthOf(sumOf(total, total)) > 0)
      for (const group of jobs.byGroup.keys()) this.#check(jobs, group, added, total)
    else this.#followUps.handleCapacityForAll()
    this.#booked.push({ offset: queue.logEndOffset, jobs })
    this.#count(jobs, 1)
  }

  /** Must be called after each commit. */
  forgetCommitted(): void {
    const [{ queue, delivery }, booked] = [this.#context, this.#booked]
    while (booked.length > 0 && booked[0]!.offset < delivery.highWatermark) this.#count(booked.shift()!.jobs, -1)
    // Nothing was appended for the last one.
    if (booked.at(-1)?.offset === queue.logEndOffset) this.#count(booked.pop()!.jobs, -1)
  }

  /** Whether an ended job of this backlog must go, if no backlog with ended jobs is larger. */
  mustGiveWay(backlog: string): boolean {
    const { state, budget } = this.#context
    const all = budget.keptJobs.totalWith(NOTHING)
    const depth = budget.keptJobs.depthOf(all)
    if (depth <= 0) return false
    // The jobs that handlers hold push out no results of other queues.
    const total = restOf(all, this.spared.held)
    const endedFill = this.#capacity.fillOf(restOf(total, this.#capacity.held))
    const isBeyond = depth > 1 && budget.keptJobs.depthOf(restOf(total, this.#followUps.lent)) > 1
    if (endedFill > this.#capacity.fill || (isBeyond && endedFill > TABLE_RESERVE_SHARE / 2)) return true
    return this.#capacity.fillOf(state.jobs.kept.backlogs.of(backlog)) >= this.#reserve.largestSize()
  }

  /** Failed attempts and lines of logs cannot be refused. Those of a large backlog must not use up the reserve. */
  admitHistory(attributes: JobAttributes, count: number): boolean {
    if (reserveDepthOf(this.#capacity.memoryFill) < DEPTH_MAX.history) return true
    if (this.#isInOwnReserve(attributes.group, this.#context.state.jobs.lasting.backlogs.of(backlogOf(attributes))))
      return true
    this.counts.jobNotesDropped += count
    return false
  }

  #check(jobs: JobsToBook, group: string, all: TableUsage, total: TableUsage): void {
    const { user, byGroup } = jobs
    const [capacity, backlog, added] = [this.#capacity, backlogOf({ group, user }), byGroup.get(group)!]
    const withEnded = sumOf(total, this.#protectedOf(this.#endedBeside(backlog), total))
    // Ended jobs stop only the largest backlog, as the very start of the reserve does.
    const depth = Math.max(capacity.depthOf(total), Math.min(capacity.depthOf(withEnded), Number.EPSILON))
    const pending = this.#pending.of(backlog)
    const stored = this.#context.state.jobs.lasting.backlogs.of(backlog)
    // Each request has booked its kinds, which they mostly share.
    const size = { count: stored.count + pending.count, extraBytes: stored.extraBytes }
    if (
      capacity.admits(user, all, depth) ||
      this.#reserve.admits(backlog, sumOf(pending, added), depth / DEPTH_MAX.smallerBacklogs) ||
      this.#isInOwnReserve(group, sumOf(size, added))
    )
      return this.#followUps.handleCapacity(backlog, sumOf(size, added))
    if (this.#followUps.admits(group, jobs, size, added, depth)) return
    if (jobs.addedBy && this.started.admitsFollowUps(jobs.addedBy, capacity.memoryShareOf(total))) return
    const startedBytes = this.#context.state.jobs.started.bytes
    const why =
      capacity.depthOf(total) <= 0
        ? capacity.messageOf(user, withEnded, 'jobs, with the finished ones that other queues keep')
        : capacity.fillOf({ count: 0, extraBytes: startedBytes }) > capacity.fillOf(total) / 2
          ? capacity.messageOf(user, total, `jobs, whose output and suspensions take ${startedBytes} bytes`)
          : capacity.messageOf(user, total)
    this.counts.jobRefusals++
    this.#refusedMs = this.#context.delivery.nowMs
    throw tableFull(`${JOBS_FULL_TEXT}: ${why}`, 'JOBS_FULL')
  }

  /** Whether the largest backlog is refused if the table has these lasting jobs. */
  #exceeds(lasting: TableUsage): boolean {
    return (
      this.#capacity.depthOf(sumOf(lasting, lasting)) > 0 &&
      this.#capacity.depthOf(sumOf(lasting, this.#protectedOf(this.#endedBeside(this.#reserve.largest), lasting))) > 0
    )
  }

  #isInOwnReserve(group: string, { count, extraBytes }: TableUsage): boolean {
    const countMax = Math.min(QUEUE_RESERVE.count, TABLE_RESERVE_SHARE * this.#capacity.countMax)
    return jobRulesOf(group).ownsMessages && count <= countMax && extraBytes <= QUEUE_RESERVE.extraBytes
  }

  /** The ended jobs of all other backlogs. */
  #endedBeside(backlog: string | null): TableUsage {
    const { kept, lasting } = this.#context.state.jobs
    return restOf(restOf(kept, lasting), restOf(kept.backlogs.of(backlog), lasting.backlogs.of(backlog)))
  }

  /** Ended jobs keep as much capacity as the lasting ones have. Otherwise old results could leave none for new work. */
  #protectedOf(ended: TableUsage, lasting: TableUsage): TableUsage {
    return this.#capacity.fillOf(ended) < this.#capacity.fillOf(lasting) ? ended : lasting
  }

  #count({ user, byGroup }: JobsToBook, by: 1 | -1): void {
    for (const [group, { count, extraBytes }] of byGroup) {
      this.#capacity.expect(user, by * count, by * extraBytes)
      this.#pending.add(backlogOf({ group, user }), by * count, by * extraBytes)
    }
  }
}
