import type { GomqError } from '@gomq/protocol'
import type { IdFilter } from '../dedupe/id-filter.js'
import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { EngineContext } from '../engine-context.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { LogReads } from '../log-reads.js'
import type { Timed } from '../timed.js'
import { JobAdding } from './job-adding.js'
import { JobCancelling } from './job-cancelling.js'
import { JobParents } from './job-parents.js'
import { JobReports } from './job-reports.js'
import { JobRequests } from './job-requests.js'
import { JobUpkeep } from './job-upkeep.js'
import { JobWaiters } from './job-waiters.js'
import { strandedJobs } from './stranded-jobs.js'

/** Joins the parts that handle jobs on the leader. */
export class JobService {
  readonly adding: JobAdding
  readonly requests: JobRequests
  readonly timed: readonly Timed[]
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #upkeep: JobUpkeep
  readonly #waiters: JobWaiters

  constructor(
    context: EngineContext,
    groups: ConsumerGroups,
    delayed: DelayedMessages,
    ids: IdFilter,
    reads: LogReads,
  ) {
    const parents = new JobParents()
    const cancelling = new JobCancelling(context, groups, delayed)
    const reports = new JobReports(context, groups, reads)
    const waiters = new JobWaiters(context, reports)
    const handleChanged = (key: number) => {
      reports.forgetProgress(key)
      waiters.handleChanged(key)
    }
    this.#context = context
    this.#groups = groups
    this.#waiters = waiters
    this.#upkeep = new JobUpkeep(context, { groups, delayed, cancelling, parents, handleChanged })
    this.adding = new JobAdding(context, groups.records, ids, parents)
    this.requests = new JobRequests(context, { groups, reports, waiters, cancelling })
    this.timed = [this.#upkeep, waiters]
  }

  /** Called when this broker becomes the leader. */
  start(): void {
    this.#upkeep.start()
  }

  /** Must be called after each commit, and in each turn that the engine has asked for. */
  work(nowMs: number): void {
    this.#waiters.answerDue()
    this.#upkeep.work(nowMs)
  }

  /** See {@link JobUpkeep.whenReviewed}. */
  whenReviewed(then: () => void): void {
    this.#upkeep.whenReviewed(then)
  }

  /** See {@link strandedJobs}. Undefined: the engine is not at rest. */
  stranded(nowMs: number): string[] | undefined {
    const { queue, turns } = this.#context
    const isDue = [this.#groups, this.#upkeep].some(({ nextDeadlineMs }) => (nextDeadlineMs ?? nowMs + 1) <= nowMs)
    if (isDue || !queue.isEmpty || turns.isAsked || this.#groups.isReading) return undefined
    return strandedJobs(this.#context, this.#groups, (job) => this.#upkeep.hasDeadline(job), nowMs)
  }

  /** Called when this broker stops or no longer leads. @param error  for the callers that wait */
  stop(error: GomqError): void {
    this.#upkeep.clear()
    this.#waiters.clear(error)
  }

  /** Forgets the pending changes, because the log was truncated. */
  clear(): void {
    this.#context.jobs.clear()
  }
}
