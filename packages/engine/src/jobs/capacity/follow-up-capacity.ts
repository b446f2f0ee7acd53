import type { RunningMessages } from '@gomq/protocol'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { TABLE_RESERVE_SHARE } from '../../limits.js'
import type { TableCapacity } from '../../memory/table-capacity.js'
import { reserveDepthOf } from '../../memory/table-reserve.js'
import { backlogOf } from '../../state/jobs/job-usage.js'
import { NOTHING, restOf, sumOf, type TableUsage, times } from '../../state/usage-by-user.js'
import { StoredSizes } from '../stored-sizes.js'

/**
 * Depths in the table's reserve, whose end is 1. A mark is renewed only below `newMarks`. The other two stop those
 * senders, because the growth since a mark cannot: each new leader sets new marks.
 */
const DEPTH_MAX = { newMarks: 1 / 4, handlers: 5 / 8, urgent: 2 }

/** Follow-up jobs that a worker's connection may add to a full backlog, for each job that it holds. */
const FOLLOW_UPS_PER_JOB = 4

/** Urgent jobs that a full backlog may have for each running job, even beyond the reserve. A tree runs depth first. */
const URGENT_PER_JOB = 100

/** A producer may have taken the capacity for follow-up jobs. After so many milliseconds a backlog gets it anew. */
const MARK_MS = 5_000

/** The allowed growth since a backlog's mark, by what is known of the sender. Each leaves capacity for the next. */
const GROWTH_MAX = { anyone: 1 / 8, worker: 1 / 4, handler: 3 / 8, urgent: 3 / 4 }

/** The allowed growth of an overfull backlog, under all leaders together. */
const OVERFULL_GROWTH_MAX = 1

/** By how much growth a stored size may be off. Otherwise a backlog at its limit would need a record for each job. */
const FULL_SIZE_SLACK = 1 / 16

/** Where new jobs come from. */
export interface JobSender {
  readonly connection?: Connection | undefined
  /** See `TransactPacket.isFollowUp`. */
  readonly isFollowUp?: boolean | null | undefined
  /** See `TransactPacket.isUrgent`. */
  readonly isUrgent?: boolean | null | undefined
  /** See `TransactPacket.addedBy`. */
  readonly addedBy?: RunningMessages | null | undefined
}

type UserSender = JobSender & { readonly user: string | null }

/** The size from which the growth of a full backlog is measured. */
interface Mark {
  /** Its least size since `atMs`. */
  readonly size: TableUsage
  readonly atMs: number
  /** The most handlers that have run at once. Fewer workers must still finish the trees that these have started. */
  runningMax: number
}

/**
 * Lets a full backlog take follow-up jobs. A handler adds them before its own job ends, so without them no job could
 * end, and the backlog would never shrink.
 *
 * The backlog may grow a little beyond its size when it became full. _Growth_ counts in sixteenths of that size, so 1
 * means 6.25% more. Three sizes are kept, for three purposes:
 *
 *     mark      in this leader's memory   limits each sender. It is renewed, in case a producer has used up the growth
 *     full      in the log                stays over all marks and leaders, so that renewals cannot add up
 *     overfull  in the log                lets a backlog drain, slowly, after a restart with too little memory
 */
export class FollowUpCapacity {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #capacity: TableCapacity
  readonly #pending: TableUsage
  readonly #spared: TableUsage
  readonly #marks = new Map<string, Mark>()
  readonly #full: StoredSizes
  readonly #overfull: StoredSizes

  /**
   * @param pending  always the new jobs that have not committed
   * @param spared  always the ended jobs that are kept for the handlers that added them
   */
  constructor(context: EngineContext, groups: GroupPort, pending: TableUsage, spared: TableUsage) {
    this.#context = context
    this.#groups = groups
    this.#capacity = context.budget.capacities.jobs
    this.#pending = pending
    this.#spared = spared
    this.#full = new StoredSizes(context, 'full')
    this.#overfull = new StoredSizes(context, 'overfull')
  }

  /** The urgent jobs beyond the reserve. They push out no results of other queues. */
  get lent(): TableUsage {
    const { backlogs } = this.#context.state.jobs.lasting
    let lent = NOTHING
    for (const [backlog, size] of this.#full.all)
      lent = sumOf(lent, restOf(backlogs.of(backlog), times(size, 1 + GROWTH_MAX.urgent * TABLE_RESERVE_SHARE)))
    return lent
  }

  /** Must be called when a backlog has capacity for this size. May append a record. */
  handleCapacity(backlog: string, size: TableUsage): void {
    this.#marks.delete(backlog)
    const full = this.#full.all.get(backlog)
    if (full !== undefined && Math.abs(this.#growthOf(full, size)) > FULL_SIZE_SLACK) this.#full.delete(backlog)
  }

  /** Must be called when all backlogs have capacity. May append records. */
  handleCapacityForAll(): void {
    if (this.#marks.size > 0) this.#marks.clear()
    this.#full.clear()
  }

  /** Must be called before any job is added. May append records. */
  reviewOverfull(): void {
    if (this.#overfull.all.size > 0 && this.#hasMemoryForUrgent(NOTHING)) this.#overfull.clear()
  }

  /** Whether a full backlog of this size takes more jobs. May append records. */
  admits(group: string, from: UserSender, size: TableUsage, added: TableUsage, depth: number): boolean {
    const backlog = backlogOf({ group, user: from.user })
    const full = this.#full.all.get(backlog)
    // Beside the results of other queues, a backlog is full long before the table's reserve begins.
    const ownDepth = full === undefined ? Number.NEGATIVE_INFINITY : this.#growthOf(full, size)
    if (!this.#fits(group, from, size, added, Math.max(depth, ownDepth))) return false
    if (ownDepth < -FULL_SIZE_SLACK) this.#full.set(backlog, size)
    return true
  }

  /**
   * The more is known of the sender, the more it may add: see {@link GROWTH_MAX}.
   */
  #fits(group: string, from: UserSender, size: TableUsage, added: TableUsage, depth: number): boolean {
    const backlog = backlogOf({ group, user: from.user })
    const mark = this.#markOf(backlog, size, depth)
    const grown = sumOf(size, added)
    const growth = this.#growthOf(mark.size, grown)
    const running = this.#groups.of(group).inWork
    // The jobs that the sender's workers hold.
    const held = from.connection === undefined ? 0 : this.#groups.jobsHeldBy(from.connection)
    // Urgent jobs run before the backlog, so a tree needs memory only for its current branches.
    if (from.isUrgent && running > 0 && this.#hasMemoryForUrgent(added)) {
      mark.runningMax = Math.max(mark.runningMax, this.#context.jobs.states.listOf(group, 'inWork')?.count ?? 0)
      const rest = { ...mark.size, count: grown.count - URGENT_PER_JOB * Math.max(running, mark.runningMax) }
      return growth <= GROWTH_MAX.urgent || this.#growthOf(mark.size, rest) <= GROWTH_MAX.handler
    }
    if (from.isFollowUp && held + running > 0 && depth <= DEPTH_MAX.handlers) return growth <= GROWTH_MAX.handler
    // The sender does not say that it is a handler, so the number of running jobs bounds what it may add.
    const isFew =
      held === 0
        ? growth <= GROWTH_MAX.anyone && grown.count <= mark.size.count + running
        : growth <= GROWTH_MAX.worker && size.count < mark.size.count + FOLLOW_UPS_PER_JOB * Math.max(held, running)
    if (!isFew || this.#hasMemoryForUrgent(NOTHING)) return isFew
    if (!this.#overfull.all.has(backlog)) this.#overfull.set(backlog, size)
    return this.#growthOf(this.#overfull.all.get(backlog)!, grown) <= OVERFULL_GROWTH_MAX
  }

  #growthOf(before: TableUsage, after: TableUsage): number {
    return reserveDepthOf(this.#capacity.fillOf(after) / this.#capacity.fillOf(before))
  }

  /** Whether all jobs, with the ended ones and these, fit into the last of the memory. */
  #hasMemoryForUrgent(added: TableUsage): boolean {
    const { keptJobs } = this.#context.budget
    const total = keptJobs.totalWith(sumOf(this.#pending, added))
    // A limit of entries drops no spared job, so these would take the capacity, and the more the faster workers are.
    const counted = Number.isFinite(keptJobs.bytesMax) ? total : restOf(total, this.#spared)
    return keptJobs.memoryDepthOf(counted) <= DEPTH_MAX.urgent
  }

  #markOf(backlog: string, size: TableUsage, depth: number): Mark {
    const { nowMs } = this.#context.delivery
    const known = this.#marks.get(backlog)
    const isOver = known === undefined || (nowMs >= known.atMs + MARK_MS && depth < DEPTH_MAX.newMarks)
    if (!isOver && this.#capacity.fillOf(known.size) <= this.#capacity.fillOf(size)) return known
    const mark = { size, atMs: nowMs, runningMax: 0 }
    if (size.count > 0) this.#marks.set(backlog, mark)
    return mark
  }
}
