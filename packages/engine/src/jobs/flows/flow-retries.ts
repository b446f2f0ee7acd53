import { type ErrorCode, GomqError, isExpired } from '@gomq/protocol'
import { mayChangeJob, maySeeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import { JOBS_CHANGED_AT_ONCE } from '../../limits.js'
import type { LogReads } from '../../log/log-reads.js'
import { hasFailed } from '../../state/jobs/job.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { CommandWaits } from '../operating/command-waits.js'
import { whyDiscarded } from '../operating/job-refusals.js'
import { DROPPED_CHILDREN_TEXT, ERASED_CHILD_TEXT } from './child-failure.js'
import { type LockConflict, RetryLocks } from './retry-locks.js'

/** What a retry of some dead jobs does. */
export interface RetryPlan {
  /** The jobs to retry. Each comes after its children. */
  readonly retried: JobRow[]
  /** The chosen jobs that stay dead. `reason` names no job, so that many can share it. */
  readonly refused: { readonly job: JobRow; readonly reason: string; readonly error: () => GomqError }[]
}

/** A job of a flow, with the row ids of the failed and blocked children that keep it from running. */
interface Member {
  readonly job: JobRow
  readonly children: readonly number[]
}

/** A job that keeps a flow from being retried. */
interface Obstacle {
  readonly job: JobRow
  readonly code: ErrorCode
  readonly why: string
}

/**
 * Retries dead jobs together with the dead descendants that stop them (docs/decisions/0125).
 *
 * A large flow takes several atomic units, and its parent comes last. So a parent never runs into a child that is still
 * to be retried, and after a crash the same request finishes the work.
 */
export class FlowRetries {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #waits: CommandWaits
  readonly #reads: LogReads

  constructor(context: EngineContext, groups: GroupPort, waits: CommandWaits, reads: LogReads) {
    this.#reads = reads
    this.#context = context
    this.#groups = groups
    this.#waits = waits
  }

  /**
   * Learns what {@link plan} needs and the rows do not tell: which jobs workers have, and whose `ttlMs` has passed.
   * @param then  gets the expired messages that a retry of these jobs reaches
   */
  prepare(chosen: readonly JobRow[], then: (expired: ReadonlySet<number> | GomqError) => void): void {
    const dead = this.#deadOf(chosen)
    const locked = this.queuesWithLocks(dead)
    // Nothing may wait between the check of the locks and the retry, so the queues of the children are loaded too.
    const groups = new Set(locked.length === 0 ? [] : [...locked, ...dead.map(({ attributes }) => attributes.group)])
    this.#waits.whenAllSure([...groups], true, () => this.#findExpired(dead, then))
  }

  /** The queues in which the retry of these jobs takes locks. They must be ready for {@link plan}. */
  queuesWithLocks(retried: readonly JobRow[]): string[] {
    const { jobs } = this.#context
    const keepers = jobs.exclusive.regainedWith(retried.map(({ rowId }) => rowId))
    return keepers.map((rowId) => jobs.get(rowId)!.attributes.group)
  }

  /** Why a dead job cannot have the locks of its flow now, if it is retried without its children; undefined: it can. */
  lockRefusalOf(principal: Principal, job: JobRow): GomqError | undefined {
    const conflict = RetryLocks.conflictsOf(this.#context.jobs, this.#groups, [job]).get(job.rowId)
    return conflict && this.#refusalOfConflict(principal, job, conflict).error()
  }

  #findExpired(dead: readonly JobRow[], then: (expired: ReadonlySet<number> | GomqError) => void): void {
    const { state, delivery } = this.#context
    const offsets = dead.flatMap((job) => (state.jobs.ttlMsOf(job) > 0 ? job.offset : []))
    const hasExpired = (batch: Uint8Array) => isExpired(batch, delivery.nowMs)
    this.#reads.readEach(offsets, Boolean, Number.POSITIVE_INFINITY, hasExpired, ({ kept, damaged, error }) =>
      then(error ?? new Set(offsets.filter((offset) => kept.get(offset) ?? !damaged.has(offset)))),
    )
  }

  /** Retries the dead descendants of a job that the caller is about to open again, if that is a dead parent. */
  retryBelow(principal: Principal, rowId: number, then: (refusal?: GomqError) => void): void {
    const { jobs, state } = this.#context
    const job = jobs.get(rowId)
    if (job?.stage !== 'dead' || whyDiscarded(state, job) !== undefined) return then()
    this.prepare([job], (expired) => {
      if (expired instanceof GomqError) return then(expired)
      const { retried, refused } = this.plan(principal, [job], expired)
      if (refused.length > 0) return then(refused[0]!.error())
      this.run(retried.slice(0, -1), () => {
        this.#groups.flush()
        then()
      })
    })
  }

  /**
   * Changes nothing. A chosen job is retried with all its dead descendants, or with none.
   * @param chosen  dead jobs, whose permissions and messages the caller has checked
   * @param expired  the messages whose `ttlMs` is known to have passed
   */
  plan(principal: Principal, chosen: readonly JobRow[], expired?: ReadonlySet<number>): RetryPlan {
    const members = this.#membersOf(chosen)
    const checked = new Set(chosen.map(({ rowId }) => rowId))
    const obstacles = new Map<number, Obstacle>()
    for (const { job, children } of members) {
      const below = obstacles.get(children.find((child) => obstacles.has(child)) ?? -1)
      const own = checked.has(job.rowId) ? undefined : this.#obstacleInChild(principal, job, expired)
      const obstacle = own ?? this.#lackOfChildren(job) ?? below
      if (obstacle !== undefined) obstacles.set(job.rowId, obstacle)
    }
    const oldestFirst = chosen.filter(({ rowId }) => !obstacles.has(rowId)).sort((a, b) => a.rowId - b.rowId)
    const { jobs } = this.#context
    const conflicts = RetryLocks.conflictsOf(jobs, this.#groups, oldestFirst, (job) => this.#deadOf([job]))
    const taken = checked.difference(obstacles).difference(conflicts)
    for (const { job, children } of members.toReversed())
      if (taken.has(job.rowId)) for (const child of children) taken.add(child)
    return {
      retried: members.flatMap(({ job }) => (job.stage === 'dead' && taken.has(job.rowId) ? job : [])),
      refused: chosen.flatMap((job) => {
        const [obstacle, conflict] = [obstacles.get(job.rowId), conflicts.get(job.rowId)]
        if (obstacle !== undefined) return this.#refusalOf(principal, job, obstacle)
        return conflict === undefined ? [] : this.#refusalOfConflict(principal, job, conflict)
      }),
    }
  }

  /** Why the message of a dead job cannot be dispatched again; undefined: it can. */
  whyGone(job: JobRow, expired?: ReadonlySet<number>): string | undefined {
    const { state, jobs } = this.#context
    if (expired?.has(job.offset)) return 'the ttlMs of the job has passed; add a new job'
    // A queue still has the message of a child, even if its dead letter was discarded.
    const hasMessage = jobRulesOf(job.attributes.group).ownsMessages && !state.jobs.isOfDeletedQueue(job)
    return hasMessage && jobs.parents.isHeld(job.rowId) ? undefined : whyDiscarded(state, job)
  }

  /**
   * Retries the jobs of a plan, except those that have moved on meanwhile, or whose locks another job has taken.
   * @param finish  gets the jobs of the last portion, which are retried in memory, and must flush them at once
   */
  run(retried: readonly JobRow[], finish: (last: readonly JobRow[]) => void, from = 0): void {
    const { jobs, queue } = this.#context
    const to = from + JOBS_CHANGED_AT_ONCE
    const portion = retried.slice(from, to)
    this.#waits.whenAllReady([...new Set(portion.map(({ attributes }) => attributes.group))], () => {
      const left = portion
        .flatMap(({ rowId }) => (jobs.isPending(rowId) ? [] : (jobs.get(rowId) ?? [])))
        .filter((job) => job.stage === 'dead' && this.whyGone(job) === undefined)
      const conflicts = RetryLocks.conflictsOf(jobs, this.#groups, left)
      const dead = left.filter(({ rowId }) => !conflicts.has(rowId)).sort((a, b) => a.rowId - b.rowId)
      for (const [group, own] of Map.groupBy(dead, ({ attributes }) => attributes.group))
        this.#groups.of(group).revive(own.map(({ offset }) => offset))
      if (to >= retried.length) return finish(dead)
      this.#groups.flush()
      queue.whenCommitted(() => this.run(retried, finish, to))
    })
  }

  /** The dead ones among these jobs and the descendants that stop them. Each comes after its children. */
  #deadOf(chosen: readonly JobRow[]): JobRow[] {
    return this.#membersOf(chosen).flatMap(({ job }) => (job.stage === 'dead' ? job : []))
  }

  /** Each comes after its children. A flow may be too deep for recursion. */
  #membersOf(chosen: readonly JobRow[]): Member[] {
    const [seen, ordered] = [new Map<number, Member>(), new Set<Member>()]
    for (const stack = [...chosen]; stack.length > 0;) {
      const job = stack.at(-1)!
      const member = seen.get(job.rowId)
      if (member !== undefined) {
        ordered.add(member)
        stack.pop()
        continue
      }
      const children = this.#stoppingChildrenOf(job)
      seen.set(job.rowId, { job, children: children.map(({ rowId }) => rowId) })
      for (const child of children.reverse()) if (!seen.has(child.rowId)) stack.push(child)
    }
    return [...ordered]
  }

  #stoppingChildrenOf({ wait, stage }: JobRow): JobRow[] {
    const { jobs } = this.#context
    if (wait === undefined || stage === 'cancelled') return []
    const stops = (child: JobRow) =>
      child.state === 'blocked' || (wait.onChildFailure !== undefined && hasFailed(child))
    return wait.after.flatMap((rowId) => jobs.get(rowId) ?? []).filter(stops)
  }

  #obstacleInChild(principal: Principal, job: JobRow, expired?: ReadonlySet<number>): Obstacle | undefined {
    if (job.stage === 'cancelled') return wrongState(job, 'it is cancelled; remove it to go on without it')
    if (job.stage !== 'dead') return undefined
    if (mayChangeJob(principal, job.attributes)) return wrongState(job, this.whyGone(job, expired))
    const why = `you need the right to ${jobRulesOf(job.attributes.group).permissions.toChange}`
    return { job, code: 'NOT_AUTHORIZED', why: `${why}; an administrator can give it with gomqctl users` }
  }

  #lackOfChildren(job: JobRow): Obstacle | undefined {
    const { parents } = this.#context.jobs
    if (parents.hasDroppedChildren(job.rowId)) return wrongState(job, DROPPED_CHILDREN_TEXT)
    const isErased = job.wait?.onChildFailure === 'fail' && parents.hasErasedChild(job.rowId)
    return isErased ? wrongState(job, `${ERASED_CHILD_TEXT}; add a new job`) : undefined
  }

  #refusalOf(principal: Principal, chosen: JobRow, { job, code, why }: Obstacle): RetryPlan['refused'][number] {
    const about = (name: string) => (job.rowId === chosen.rowId ? why : `${name} of its flow cannot be retried: ${why}`)
    const name = maySeeJob(principal, job.attributes) ? `the job ${this.#context.jobs.idOf(job.rowId)}` : 'a job'
    return { job: chosen, reason: about('a job'), error: () => new GomqError(code, about(name)) }
  }

  #refusalOfConflict(principal: Principal, job: JobRow, { why, rival }: LockConflict): RetryPlan['refused'][number] {
    const { jobs } = this.#context
    const named = maySeeJob(principal, jobs.get(rival)!.attributes) ? ` (${jobs.idOf(rival)})` : ''
    return { job, reason: why, error: () => new GomqError('WRONG_JOB_STATE', why + named) }
  }
}

function wrongState(job: JobRow, why: string | undefined): Obstacle | undefined {
  return why === undefined ? undefined : { job, code: 'WRONG_JOB_STATE', why }
}
