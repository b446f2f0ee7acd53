import { GomqError, isJobEnd, type JobState, refuse, stateWord } from '@gomq/protocol'
import { checkChangesJob, mayChangeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import { type Reply, recordsOf } from '../../calls/reply.js'
import type { EngineContext } from '../../context/engine-context.js'
import { JOBS_CHANGED_AT_ONCE } from '../../limits.js'
import type { ControlRecord } from '../../state/control-record.js'
import { hasDiedOfChild, type Job, type JobAttributes } from '../../state/jobs/job.js'
import { NO_WRITER } from '../../state/jobs/job-outputs.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import { allows, type JobRow } from '../../state/jobs/job-transition.js'
import { endingDescendants, flowEnding } from '../flows/flow-ending.js'
import { withAncestorsFirst } from '../flows/flow-order.js'
import type { FlowRetries } from '../flows/flow-retries.js'
import type { JobSuspender } from '../flows/job-suspender.js'
import type { JobSweeper, JobSweepParts } from '../maintenance/job-sweeper.js'
import type { OutputReads } from '../output/output-reads.js'
import { type CommandWaits, mayBeHeld } from './command-waits.js'
import { findJob, type JobAddress } from './job-address.js'
import type { JobEffect } from './job-effect.js'
import type { ChangedJobs, JobFilter } from './job-filter.js'
import type { JobQueries, SelectedJobs } from './job-queries.js'
import { ADVICE, noLongerKept } from './job-refusals.js'
import { findCut, type StepCut, WHOLE_CUT } from './step-cut.js'

/** A change of all jobs of a filter. Without `states` it is for all that the action fits. */
export interface BulkChange extends JobFilter {
  readonly action: 'retry' | 'runNow' | 'cancel' | 'remove'
  /** Gets what the change does, or in a dry run would do. All steps get the same one. */
  readonly effect?: JobEffect | undefined
}

/** Gets the outcome of a change when that has committed. */
export type ChangeReply = Reply<ChangedJobs | GomqError>

/** From where a retried job runs. By default it goes on from its checkpoint, behind its stored steps. */
export interface RetryStart {
  /** It loses its checkpoint and all its named steps. */
  readonly clearsCheckpoint?: boolean | null | undefined
  /** It loses the step of this name, and what it has stored since the step before. */
  readonly fromStep?: string | null | undefined
}

/** The parts with which {@link JobCommands} works. */
export interface JobCommandParts extends JobSweepParts {
  readonly queries: JobQueries
  readonly sweep: JobSweeper
  readonly waits: CommandWaits
  readonly retries: FlowRetries
  /** @internal */
  readonly suspender: JobSuspender
  readonly outputReads: OutputReads
}

/** What one step of a command changes. */
interface Step extends SelectedJobs, Pick<RetryStart, 'fromStep'>, Pick<BulkChange, 'action' | 'effect'> {
  readonly principal: Principal
  /** The group that the request is for; undefined: all queues. */
  readonly group: string | undefined
  /** The groups of the jobs. */
  readonly groups: readonly string[]
  /** Jobs that cannot be changed, or are not in these states, are skipped. Undefined: the one job is refused. */
  readonly states?: readonly JobState[]
  /** Whether the one job is removed with its descendants. */
  readonly withChildren?: boolean
  /** What the one retried job loses; undefined: nothing. */
  readonly cut?: StepCut | undefined
}

/** What the rows do not tell. */
interface Facts {
  /** Whether a worker has the job. */
  isHeld(job: Job): boolean
  /** The messages whose `ttlMs` has passed. */
  readonly expired: ReadonlySet<number>
  /** By child, the holds of the parents that are chosen for removal. */
  readonly ending: Map<number, number>
  /** Whether the caller has named the job, and not chosen it by a filter. */
  readonly isNamed: boolean
}

/** The states of the jobs that each action changes. */
const STATES_FOR: Readonly<Record<BulkChange['action'], readonly JobState[]>> = {
  retry: ['dead'],
  runNow: ['delayed', 'retrying'],
  cancel: ['delayed', 'blocked', 'queued', 'inWork', 'retrying'],
  remove: ['delayed', 'blocked', 'queued', 'retrying', 'done', 'dead', 'cancelled'],
}

/**
 * Retries, hurries, cancels and removes jobs, for packets and for HTTP. It checks the permissions of each caller. A job
 * in the wrong state is answered with WRONG_JOB_STATE.
 */
export class JobCommands {
  readonly #context: EngineContext
  readonly #parts: JobCommandParts
  /** By request: the jobs that it has taken ahead of their turn. */
  readonly #counted = new WeakMap<object, Set<number>>()

  constructor(context: EngineContext, parts: JobCommandParts) {
    this.#context = context
    this.#parts = parts
  }

  /**
   * Retries a dead job and its dead children, with all attempts.
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED, INVALID_ARGUMENT
   */
  retry(
    principal: Principal,
    address: JobAddress,
    reply: ChangeReply,
    { clearsCheckpoint, fromStep }: RetryStart = {},
    effect?: JobEffect,
  ): void {
    if (clearsCheckpoint && fromStep != null)
      refuse('a retry starts either from the beginning or from a step; give one')
    const cut = clearsCheckpoint ? WHOLE_CUT : undefined
    this.#changeOne(principal, 'retry', address, reply, { cut, fromStep, effect })
  }

  /** Ends the wait of a delayed or retrying job. It has its place before any job that follows the answer. */
  runNow(principal: Principal, address: JobAddress, reply: ChangeReply): void {
    this.#changeOne(principal, 'runNow', address, reply)
  }

  /** Cancels a job that does not run, and forgets it. If its parent needs it, it stays until the parent is done. */
  remove(
    principal: Principal,
    address: JobAddress,
    reply: ChangeReply,
    withChildren = false,
    effect?: JobEffect,
  ): void {
    this.#changeOne(principal, 'remove', address, reply, { withChildren, effect })
  }

  /**
   * Changes some of the jobs of a filter that the user may change, the newest first. So a change that goes on ends,
   * however fast jobs are added, and changes no job twice. It skips the jobs that the command for one would refuse.
   * A retry also counts the dead descendants in `group` that it takes along.
   * @param group  undefined: all queues. They share one order, so a parent is changed before its children
   * @throws GomqError INVALID_ARGUMENT, NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  changeAll(principal: Principal, group: string | undefined, change: BulkChange, reply: ChangeReply): void {
    const { queries, waits, sweep } = this.#parts
    const { action, effect } = change
    if (action === 'remove' && (change.states.length === 0 ? !change.ids : change.states.includes('inWork')))
      throw new GomqError(
        'INVALID_ARGUMENT',
        "name the states of the jobs to remove, such as ['done', 'dead']; running jobs cannot be removed, but cancelled",
      )
    if (action === 'cancel' && change.states.length === 0 && !change.ids)
      throw new GomqError('INVALID_ARGUMENT', "name the states of the jobs to cancel, such as ['queued', 'delayed']")
    if (group !== undefined) queries.checkMayAsk(principal, group)
    // Such a user has no job of its own, and would always be told that there was nothing to change.
    if (group && jobRulesOf(group).ownsMessages && !principal.mayPublish(group)) principal.manages(group)
    const states = STATES_FOR[action].filter((each) => change.states.length === 0 || change.states.includes(each))
    if (states.length === 0) return reply({ count: 0, next: null })
    const limit = this.#context.options.limits.groupMessagesPerTurn ?? JOBS_CHANGED_AT_ONCE
    const filter = { ...change, states, isNewestFirst: true, limit, skip: 0 }
    const mayChange = (attributes: JobAttributes) => mayChangeJob(principal, attributes)
    const needsHeld = states.some(mayBeHeld)
    const select = () =>
      this.#select(group === undefined ? queries.queuesWith(() => true) : [group], filter, mayChange, (found) => {
        if (found instanceof GomqError) return reply(found)
        const take = (groups: string[]) =>
          this.#change({ ...found, principal, group, groups, action, effect, states }, reply)
        if (group !== undefined) return take([group])
        const groups = [...byGroup(this.#rowsOf(found)).keys()]
        waits.whenAllSure(groups, needsHeld, () => take(groups))
      })
    if (group === undefined) sweep.whenSwept(select)
    else waits.whenSure(group, needsHeld, select)
  }

  /** The next jobs of a change. If it ends them, their older parents that match the filter come first. */
  #select(
    groups: readonly string[],
    change: BulkChange,
    mayChange: (attributes: JobAttributes) => boolean,
    then: (found: SelectedJobs | GomqError) => void,
  ): void {
    const { queries, parents } = this.#parts
    const { action, effect, ids: named } = change
    queries.select(groups, change, mayChange, (page) => {
      if (page instanceof GomqError || action === 'retry' || action === 'runNow') return then(page)
      const counted = (effect && this.#counted.get(effect)) ?? new Set<number>()
      const rowIds = page.rowIds.filter((rowId) => !counted.has(rowId))
      const ordered = withAncestorsFirst(parents, rowIds)
      if (ordered === undefined) return then({ ...page, rowIds })
      const older = ordered.filter((rowId) => rowId < rowIds.at(-1)! && !counted.has(rowId))
      const ids = older
        .flatMap((rowId) => this.#context.jobs.idOf(rowId) ?? [])
        .filter((id) => named?.includes(id) ?? true)
      queries.select(groups, { ...change, ids, limit: ids.length + 1 }, mayChange, (ahead) => {
        if (ahead instanceof GomqError) return then(ahead)
        for (const rowId of ahead.rowIds) counted.add(rowId)
        if (effect) this.#counted.set(effect, counted)
        const chosen = new Set([...rowIds, ...ahead.rowIds])
        then({ ...page, rowIds: ordered.filter((rowId) => chosen.has(rowId)) })
      })
    })
  }

  #rowsOf({ rowIds }: SelectedJobs): JobRow[] {
    return rowIds.flatMap((rowId) => this.#context.jobs.get(rowId) ?? [])
  }

  #changeOne(
    principal: Principal,
    action: Step['action'],
    address: JobAddress,
    reply: ChangeReply,
    more?: Pick<Step, 'withChildren' | 'cut' | 'fromStep' | 'effect'>,
  ): void {
    const { jobs } = this.#context
    const { rowId, attributes } = findJob(jobs, principal, address)
    checkChangesJob(principal, attributes, action === 'runNow' ? 'run' : action)
    const { group } = attributes
    const step = { principal, group, groups: [group], action, rowIds: [rowId], next: null, ...more }
    const ask = (): void =>
      this.#parts.waits.whenSure(group, mayBeHeld(jobs.get(rowId)?.stage), () =>
        jobs.isPending(rowId) ? ask() : this.#change(step, reply),
      )
    ask()
  }

  /** Learns what the rows do not tell, and then takes the step. The jobs may move on meanwhile. */
  #change(step: Step, reply: ChangeReply): void {
    const found = this.#rowsOf(step)
    if (step.action === 'remove' && !step.effect?.isDry) return this.#removeWhenBack(step, found, reply)
    const [first] = found
    if (step.fromStep != null && first?.state === 'dead') return this.#retryFromStep(step, first, reply)
    this.#whenPrepared(step, found, reply, (expired) => this.#apply(step, expired, reply))
  }

  #whenPrepared(step: Step, found: JobRow[], reply: ChangeReply, then: (expired: ReadonlySet<number>) => void): void {
    this.#parts.retries.prepare(step.action === 'retry' ? found : [], (expired) => {
      if (expired instanceof GomqError) return reply(expired)
      this.#parts.waits.whenAllReady(step.groups, () => then(expired))
    })
  }

  #retryFromStep(step: Step, dead: JobRow, reply: ChangeReply): void {
    findCut(this.#parts.outputReads, dead.rowId, step.fromStep!, (cut) =>
      this.#whenPrepared(step, [dead], reply, (expired) => {
        // Each death has its own letter. After another one, the job may have other steps.
        if (this.#context.jobs.get(dead.rowId)?.detail !== dead.detail) this.#change(step, reply)
        else if (cut instanceof GomqError) reply(cut)
        else this.#apply({ ...step, cut }, expired, reply)
      }),
    )
  }

  /** Only its worker knows whether it has started a job that it has fetched. It soon says so, or releases the job. */
  #removeWhenBack(step: Step, found: readonly JobRow[], reply: ChangeReply): void {
    const { waits } = this.#parts
    const releases = [...byGroup(found)].map(([group, own]) =>
      waits.withhold(
        group,
        own.map(({ rowId }) => rowId),
      ),
    )
    let fetched = found
    const isAnyFetched = () => {
      fetched = this.#fetched(fetched)
      return fetched.length > 0
    }
    const remove = () => {
      this.#apply(step, new Set(), reply)
      for (const release of releases) release()
    }
    waits.waitWhile(isAnyFetched, () => waits.whenAllReady(step.groups, remove))
  }

  #fetched(some: readonly JobRow[]): JobRow[] {
    return [...byGroup(some)].flatMap(([group, own]) => this.#parts.waits.fetched(own, group))
  }

  /** Stores the step in one atomic unit. Only the retry of large flows takes several. */
  #apply(step: Step, expired: ReadonlySet<number>, reply: ChangeReply): void {
    const { jobs, queue, delivery } = this.#context
    const { action, states, effect, next, principal, withChildren } = step
    const dryRun = effect?.isDry ? effect.ending : undefined
    const held = new Map(step.groups.map((group) => [group, this.#parts.groups.of(group).held()]))
    const isHeld = ({ attributes, offset }: Job) => held.get(attributes.group)?.has(offset) === true
    const facts = { isHeld, expired, ending: dryRun ?? new Map<number, number>(), isNamed: !states }
    const chosen = states ? this.#chooseAll(step, states, facts) : this.#chooseOne(step, facts)
    if (chosen instanceof GomqError) return reply(chosen)
    // The job has died only since the request came.
    if (step.fromStep != null && step.cut === undefined) return this.#change(step, reply)
    if (action === 'retry' && !chosen.some((job) => restarts(step, job)))
      return this.#retry(step, chosen, expired, reply)
    const locked = action === 'retry' ? this.#parts.retries.lockRefusalOf(principal, chosen[0]!) : undefined
    if (locked !== undefined) return reply(locked)
    if (withChildren) this.#parts.groups.flush()
    const descendants = withChildren ? endingDescendants(jobs, principal, 'remove', chosen[0]!) : []
    if (descendants instanceof GomqError) return reply(descendants)
    if (effect) this.#report(effect, action, [...chosen, ...descendants], facts)
    const unsure = action === 'remove' && !dryRun ? this.#fetched(chosen).length : 0
    const result = unsure === 0 ? { count: chosen.length, next } : unsureRemoval(unsure, next !== null)
    if (dryRun || chosen.length === 0) return queue.whenCommitted(() => reply(result))
    const flow = flowEnding(jobs, descendants, true, reply.by)
    if (action === 'remove') this.#remove(chosen, facts, [...flow, ...recordsOf(reply, result)], reply.by)
    else if (action === 'cancel') this.#cancel(chosen, recordsOf(reply, result), reply.by)
    else if (action === 'retry') this.#restart(chosen[0]!, step.cut!, recordsOf(reply, result))
    else this.#hurry(chosen, recordsOf(reply, result))
    this.#parts.groups.flush()
    if (flow.length > 0) return this.#parts.sweep.whenSwept(() => reply(result))
    const isUnpublished = () => states === undefined && jobs.committed(chosen[0]!.rowId)?.stage === 'delayed'
    queue.whenCommitted(() => {
      if (action === 'retry' || action === 'runNow') this.#parts.delayed.handleTick(delivery.nowMs)
      this.#parts.waits.waitWhile(isUnpublished, () => reply(result))
    })
  }

  #retry(step: Step, chosen: readonly JobRow[], expired: ReadonlySet<number>, reply: ChangeReply): void {
    const { retries, cancelling, groups, sweep } = this.#parts
    const { queue } = this.#context
    const { principal, group, states, effect, next, cut } = step
    const plan = retries.plan(principal, chosen, expired)
    if (!states && plan.refused.length > 0) return reply(plan.refused[0]!.error())
    for (const { job, reason } of plan.refused) effect?.count(job, 'kept', reason)
    const retried = effect?.isDry ? this.#uncounted(effect, plan.retried) : plan.retried
    for (const job of retried) effect?.count(job, 'queued')
    const own = states ? retried.filter(({ attributes }) => attributes.group === (group ?? attributes.group)) : chosen
    const answer = () => reply({ count: own.length, next })
    if (effect?.isDry || retried.length === 0) return queue.whenCommitted(answer)
    retries.run(retried, (last) => {
      const job = chosen[0]!
      const cleared = cut && last.some(({ rowId }) => rowId === job.rowId) ? this.#cutProgress(job, cut) : []
      const handleCleared = cleared.length > 0 ? this.#withholdUntilCleared(job) : undefined
      cancelling.flush([...cleared, ...recordsOf(reply, { count: own.length, next })])
      groups.flush()
      if (handleCleared !== undefined) queue.whenCommitted(handleCleared)
      // A parent that has no child left to wait for is queued before the answer.
      if (last.some(hasDiedOfChild)) sweep.whenSwept(answer)
      else queue.whenCommitted(answer)
    })
  }

  /** In a dry run the jobs of earlier steps are still dead, and must not count again. */
  #uncounted(effect: JobEffect, jobs: readonly JobRow[]): JobRow[] {
    const counted = this.#counted.get(effect) ?? new Set<number>()
    this.#counted.set(effect, counted)
    return jobs.filter(({ rowId }) => !counted.has(rowId) && counted.add(rowId))
  }

  #report(effect: JobEffect, action: Step['action'], chosen: readonly JobRow[], facts: Facts): void {
    const fate = action === 'remove' ? 'removed' : action === 'cancel' ? 'cancelled' : 'queued'
    for (const job of chosen) {
      effect.count(job, fate)
      if (fate !== 'queued') effect.end(this.#context.jobs, job, fate === 'removed' && this.#leavesFlow(job, facts))
    }
  }

  #chooseOne({ action, rowIds }: Step, facts: Facts): JobRow[] | GomqError {
    const job = this.#context.jobs.get(rowIds[0]!)
    if (job === undefined) return noLongerKept()
    const refusal = this.#refusalOf(action, job, facts)
    return refusal === undefined ? [job] : new GomqError('WRONG_JOB_STATE', refusal)
  }

  /** An ended child can be removed with its parents, which come before it. */
  #chooseAll({ action, rowIds, effect }: Step, states: readonly JobState[], facts: Facts): JobRow[] {
    const { jobs } = this.#context
    return rowIds.flatMap((rowId) => {
      const job = jobs.get(rowId)
      if (job === undefined || !states.includes(job.state)) return []
      // A job whose end has not committed was still open when the request came.
      if (isJobEnd(job.state) && jobs.isPending(rowId)) return []
      if (action === 'runNow' && facts.isHeld(job)) return []
      const refusal = this.#refusalOf(action, job, facts)
      if (refusal !== undefined) {
        effect?.count(job, 'kept', refusal)
        return []
      }
      this.#parts.parents.planRelease(rowId, facts.ending)
      return job
    })
  }

  /** Why the action cannot be taken now. */
  #refusalOf(action: Step['action'], job: JobRow, facts: Facts): string | undefined {
    const { rowId, state, stage } = job
    if (action === 'cancel') return undefined
    if (action === 'remove') {
      if (state === 'inWork' || (isJobEnd(state) && facts.isHeld(job)))
        return `a job cannot be removed while a worker has it; ${state === 'inWork' ? ADVICE.inWork : 'wait until its handler has stopped'}`
      const isNeeded =
        isJobEnd(state) && this.#parts.parents.isHeld(rowId, facts.ending) && !this.#leavesFlow(job, facts)
      if (!isNeeded) return undefined
      if (state !== 'done' && this.#parts.parents.hasFailingParent(rowId))
        return 'its parent fails when its other children have ended; retry this job before that, or remove it afterwards'
      return this.#leavesFlow(job, { ...facts, isNamed: true })
        ? 'its parent would go on without it; retry this job, or remove it alone, by its id or on its page'
        : 'a parent still needs the end of this job; wait until that one is done, or remove it first'
    }
    const rule =
      action === 'retry' ? 'only a dead job can be retried' : 'only a delayed or retrying job can be run at once'
    if (!STATES_FOR[action].includes(state)) return `${rule}, and this one is ${stateWord(state)}; ${ADVICE[state]}`
    if (stage === 'delayed' && this.#parts.delayed.isLeaving(rowId))
      return 'the job is being changed; ask for its state'
    return state === 'dead' ? this.#parts.retries.whyGone(job, facts.expired) : undefined
  }

  /**
   * Whether a removed child is forgotten at once, so that its parent goes on. A cleanup must not start a parent. A
   * child first fails the parents that ask for that.
   */
  #leavesFlow({ rowId, state }: JobRow, { isNamed }: Facts): boolean {
    const { parents } = this.#parts
    if (!isNamed || state === 'done' || !parents.canStopParent(rowId)) return false
    return isJobEnd(state) ? !parents.hasFailingParent(rowId) : !parents.canFailParent(rowId)
  }

  /** Makes delayed and retrying jobs ready for a worker. */
  #hurry(chosen: readonly JobRow[], records: readonly ControlRecord[]): void {
    const { nowMs } = this.#context.delivery
    const offsetsAt = (some: readonly JobRow[], wanted: Job['stage']) =>
      some.flatMap(({ stage, offset }) => (stage === wanted ? offset : [])).reverse()
    for (const [group, own] of byGroup(chosen)) {
      const waiting = offsetsAt(own, 'queued')
      if (waiting.length > 0) this.#parts.groups.of(group).retryNow(waiting)
    }
    const unpublished = offsetsAt(chosen, 'delayed')
    const due = unpublished.length > 0 ? this.#parts.delayed.hurry(unpublished, nowMs) : undefined
    this.#parts.cancelling.flush(due ? [due.record, ...records] : records, due?.handleCommitted)
  }

  /** Discards the job's steps behind the cut, with the next atomic unit. @returns what clears a checkpoint there */
  #cutProgress(job: JobRow, { from, rewritten }: StepCut): ControlRecord[] {
    const { jobs, state } = this.#context
    const { rowId, offset } = job
    if (jobs.outputs.of(rowId)?.steps !== undefined) jobs.outputs.cut(job, from)
    if (rewritten.length > 0) jobs.outputs.append(job, NO_WRITER, rewritten, true)
    const isCleared = (state.jobs.checkpoints.byRowId.get(rowId) ?? -1) >= from
    return isCleared ? [{ kind: 'jobCheckpoint', rowId, offset, at: null }] : []
  }

  /** Reads add the checkpoint until the commit, so no worker gets the job before. @returns what to call then */
  #withholdUntilCleared({ rowId, offset, attributes }: JobRow): () => void {
    const release = this.#parts.waits.withhold(attributes.group, [rowId], false)
    return () => {
      this.#parts.groups.of(attributes.group).handleUpdated(offset, { priority: false, value: true })
      release()
    }
  }

  /** The children of a suspension belong to the progress that is discarded. The job gets a new message. */
  #restart(job: JobRow, cut: StepCut, records: readonly ControlRecord[]): void {
    const { rowId, offset, attributes } = job
    const { groups, suspender, cancelling } = this.#parts
    groups.flush()
    this.#context.jobPort.cancelCopies(attributes.group, [offset])
    const restarted = suspender.restart(rowId, cut.children, cut !== WHOLE_CUT)
    groups.of(attributes.group).discard([offset])
    cancelling.flush([...restarted, ...this.#cutProgress(job, cut), ...records])
  }

  #cancel(chosen: readonly JobRow[], records: readonly ControlRecord[], by?: string): void {
    for (const job of chosen) this.#parts.cancelling.cancel(job, 'asked', by)
    this.#parts.cancelling.flush(records)
  }

  #remove(chosen: JobRow[], facts: Facts, records: readonly ControlRecord[], by?: string): void {
    const { jobs, delivery } = this.#context
    const { cancelling, parents, sweep } = this.#parts
    const removed = new Map(chosen.map((job) => [job, jobs.idOf(job.rowId)!]))
    for (const job of chosen) {
      if (allows(job.state, 'cancel')) cancelling.cancel(job, 'asked', by)
      if (parents.isHeld(job.rowId) && !this.#leavesFlow(job, facts)) sweep.release(job.rowId)
      else sweep.forget(job)
    }
    cancelling.flush([...sweep.clearAway(removed, delivery.nowMs), ...records])
  }
}

function byGroup(jobs: readonly JobRow[]): Map<string, JobRow[]> {
  const groups = new Map<string, JobRow[]>()
  for (const job of jobs) if (!groups.get(job.attributes.group)?.push(job)) groups.set(job.attributes.group, [job])
  return groups
}

function unsureRemoval(count: number, hasMore: boolean): GomqError {
  return new GomqError(
    'OUTCOME_UNKNOWN',
    `a worker that does not answer had fetched ${count} of the removed jobs; it starts none of them any more, but may have started some before${hasMore ? '; call again to remove the other jobs' : ''}`,
  )
}

function restarts({ cut }: Step, { wait }: Job): boolean {
  return cut !== undefined && wait?.suspendedAt !== undefined
}
