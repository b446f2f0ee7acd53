import { GomqError, isExpired } from '@gomq/protocol'
import { isJobEnd, isOfQueue, type JobState } from '@gomq/protocol/internal'
import type { Principal } from '../../access/principal.js'
import { type Reply, recordsOf } from '../../calls/reply.js'
import { Deadlines } from '../../deadlines.js'
import type { DelayedMessages } from '../../delays/delayed-messages.js'
import type { EngineContext } from '../../engine-context.js'
import { pairsOf } from '../../flat-ranges.js'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import type { GroupWork } from '../../groups/group-work.js'
import { FETCHED_WAIT_MS, JOB_LOOK_MS, JOBS_CHANGED_AT_ONCE } from '../../limits.js'
import type { LogReads } from '../../log-reads.js'
import type { ControlRecord } from '../../state/control-record.js'
import type { Job, JobKind } from '../../state/jobs/job.js'
import type { Timed } from '../../timed.js'
import type { JobParents } from '../flows/job-parents.js'
import type { JobCancelling } from '../job-cancelling.js'
import type { JobUpkeep } from '../upkeep/job-upkeep.js'
import { checkChangesJob, mayChangeJob } from './job-access.js'
import { findJob, type JobAddress } from './job-address.js'
import type { JobFilter } from './job-filter.js'
import type { JobQueries, SelectedJobs } from './job-queries.js'
import type { JobReports } from './job-reports.js'

/** What a change of jobs has done. */
export interface ChangedJobs {
  readonly count: number
  /** The `after` with which a change of many jobs goes on; null: it is complete. */
  readonly next: number | null
}

/** A change of all jobs of a filter. Without `states` it is for all that the action fits. */
export interface BulkChange extends JobFilter {
  readonly action: 'retry' | 'runNow' | 'remove'
  /**
   * If given, the jobs are only counted. All steps get the same map, which is empty at first. It counts for each child
   * the parents that the earlier steps would have removed.
   */
  readonly dryRun?: Map<number, number> | undefined
  /** Whether it continues a change, and so need not wait for the jobs that workers have fetched. */
  readonly goesOn?: boolean | undefined
}

/** Gets the outcome of a change when that has committed. */
export type ChangeReply = Reply<ChangedJobs | GomqError>

/** The parts with which {@link JobCommands} works. */
export interface JobCommandParts {
  readonly groups: ConsumerGroups
  readonly delayed: DelayedMessages
  readonly cancelling: JobCancelling
  readonly parents: JobParents
  readonly queries: JobQueries
  readonly reports: JobReports
  readonly upkeep: JobUpkeep
  readonly reads: LogReads
}

const ONE: ChangedJobs = { count: 1, next: null }

/** The states of the jobs that each action changes. */
const STATES_FOR: Readonly<Record<BulkChange['action'], readonly JobState[]>> = {
  retry: ['dead'],
  runNow: ['delayed', 'retrying'],
  remove: ['delayed', 'blocked', 'queued', 'retrying', 'done', 'dead', 'cancelled'],
}

/** What a caller can do with a job in each state. */
const ADVICE: Readonly<Record<JobState, string>> = {
  delayed: 'runNow ends its wait',
  blocked: 'it runs when the jobs of its after have ended',
  queued: 'it runs when a worker is free',
  inWork: 'wait for its end, or cancel it',
  retrying: 'runNow ends its wait',
  done: 'add a new job to do the work again',
  dead: 'retry opens it again',
  cancelled: 'add a new job in its place',
}

/**
 * Retries, hurries and removes jobs, for packets and for HTTP. It checks the rights of each caller. A job in the wrong
 * state is answered with WRONG_JOB_STATE.
 */
export class JobCommands implements Timed {
  readonly #context: EngineContext
  readonly #parts: JobCommandParts
  /** The commands that wait in {@link #unless}. */
  readonly #waiting = new Deadlines<() => void>()
  /** The same commands, for {@link work}. */
  readonly #looks = new Set<() => void>()

  constructor(context: EngineContext, parts: JobCommandParts) {
    this.#context = context
    this.#parts = parts
  }

  get nextDeadlineMs(): number | undefined {
    return this.#waiting.nextMs
  }

  handleTick(nowMs: number): void {
    for (let look = this.#waiting.takeDue(nowMs); look !== undefined; look = this.#waiting.takeDue(nowMs)) look()
  }

  /** Must be called after each commit. */
  work(): void {
    for (const look of this.#looks) look()
  }

  /** Opens a dead job again, with all its attempts. @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED */
  retry(principal: Principal, address: JobAddress, reply: ChangeReply): void {
    const { state, delivery } = this.#context
    const found = this.#find(principal, 'retry', address)
    const retry = (hasExpired: boolean) =>
      this.#withJob(found, reply, (job, now) => {
        const group = state.groups.get(job.kind.group)
        if (now !== 'dead') return reply(wrongState('only a dead job can be retried', now))
        if (hasExpired) return reply(new GomqError('WRONG_JOB_STATE', 'the ttlMs of the job has passed; add a new job'))
        if (!group?.dead.has(job.offset))
          return reply(new GomqError('WRONG_JOB_STATE', 'the dead letter of the job was discarded; add a new job'))
        this.#parts.groups.changeMessages(group, 'revive', [job.offset], delivery.nowMs, forOne(reply))
      })
    this.#whenExpiryIsKnown([found], reply, (expired) => retry(expired.has(found.key)))
  }

  /**
   * Ends the wait of a delayed or retrying job. It has its place in the queue before any job that follows the answer.
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED
   */
  runNow(principal: Principal, address: JobAddress, reply: ChangeReply): void {
    const { state, delivery } = this.#context
    const { groups, delayed } = this.#parts
    this.#withJob(this.#find(principal, 'run', address), reply, ({ key, stage, offset, kind }, now) => {
      if (now !== 'delayed' && now !== 'retrying')
        return reply(wrongState('only a delayed or retrying job can be run at once', now))
      if (stage !== 'delayed')
        return groups.changeMessages(state.groups.get(kind.group)!, 'retryNow', [offset], delivery.nowMs, forOne(reply))
      const isUnpublished = () => state.jobs.get(key)?.stage === 'delayed'
      const whenPublished = (answer: () => void) => {
        delayed.handleTick(delivery.nowMs)
        this.#unless(isUnpublished, answer)
      }
      delayed.settle(kind.topic, [key], false, forOne(reply, whenPublished))
    })
  }

  /**
   * Removes a job that no worker has, with its result. An open one is cancelled for those that wait for it. If its
   * parent still needs it, it stays as cancelled until the parent is done.
   * @throws GomqError NO_SUCH_JOB, NOT_AUTHORIZED
   */
  remove(principal: Principal, address: JobAddress, reply: ChangeReply): void {
    const { key, offset, kind } = this.#find(principal, 'remove', address)
    const remove = (job: Job, now: JobState, work: GroupWork | undefined) => {
      if (work?.isInWork(job.offset))
        return reply(
          new GomqError(
            'WRONG_JOB_STATE',
            `a job cannot be removed while a worker has it; ${now === 'cancelled' ? 'wait until its handler has stopped' : ADVICE.inWork}`,
          ),
        )
      if (isJobEnd(now) && this.#parts.parents.isHeld(job.key))
        return reply(
          new GomqError('WRONG_JOB_STATE', 'a parent still needs the end of this job; remove that one first'),
        )
      this.#remove([job], work, ONE, reply)
    }
    this.#afterFetched(kind.group, [offset, offset + 1], () => this.#withJob({ key, kind }, reply, remove))
  }

  /**
   * Changes some of the jobs of a filter that the user may change, the newest first. So a change that goes on ends,
   * however fast jobs are added, and changes no job twice. It skips the jobs that the command for one would refuse.
   * @throws GomqError INVALID_ARGUMENT, NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  changeAll(principal: Principal, group: string, change: BulkChange, reply: ChangeReply): void {
    const { state, jobs, options } = this.#context
    const { queries } = this.#parts
    const { action, dryRun, goesOn = change.after !== null } = change
    if (action === 'remove' && (change.states.length === 0 ? !change.ids : change.states.includes('inWork')))
      throw new GomqError(
        'INVALID_ARGUMENT',
        "name the states of the jobs to remove, such as ['done', 'dead']; running jobs cannot be removed, but cancelled",
      )
    queries.checkMayAsk(principal, group)
    // Such a user has no job of its own, and would always be told that there was nothing to change.
    if (isOfQueue(group) && !principal.mayPublish(group)) principal.manages(group)
    const states = STATES_FOR[action].filter((each) => change.states.length === 0 || change.states.includes(each))
    if (states.length === 0) return reply({ count: 0, next: null })
    const limit = options.limits.groupMessagesPerTurn ?? JOBS_CHANGED_AT_ONCE
    const filter = { ...change, states, isNewestFirst: true, limit }
    const mayChange = (kind: JobKind) => mayChangeJob(principal, kind)
    const whenSure = (then: (work: GroupWork | undefined) => void) =>
      this.#whenSure(group, states.some(mayBeHeld), then)
    const apply = ({ keys, next }: SelectedJobs, work: GroupWork | undefined) => {
      const chosen = this.#changeable(
        action,
        keys.flatMap((key) => jobs.get(key) ?? []),
        states,
        work,
        dryRun ?? new Map(),
      )
      const result = { count: chosen.length, next }
      if (dryRun || chosen.length === 0) this.#context.queue.whenCommitted(() => reply(result))
      else if (action === 'remove') this.#remove(chosen, work, result, reply)
      else this.#hurry(chosen, work, result, reply)
    }
    const select = (work: GroupWork | undefined) =>
      queries.select(group, filter, mayChange, ({ keys, next }) => {
        if (action !== 'retry' && change.hasError === undefined) return apply({ keys, next }, work)
        const retried = action === 'retry' ? keys.flatMap((key) => state.jobs.get(key) ?? []) : []
        // The jobs may move on while the log is read.
        this.#whenExpiryIsKnown(retried, reply, (expired) =>
          whenSure((now) => apply({ keys: keys.filter((key) => !expired.has(key)), next }, now)),
        )
      })
    const mayBeFetched = action === 'remove' && !goesOn && (states.includes('queued') || states.includes('retrying'))
    const fetched = mayBeFetched ? this.#parts.groups.workOf(group)?.unbegun.toArray() : undefined
    this.#afterFetched(group, fetched ?? [], () => whenSure(select))
  }

  /**
   * Those of the jobs that are in one of the states, and for which the action can be taken now. An ended child can be
   * removed together with its parents, which come before it.
   * @param ending  the holds of the parents that are chosen for removal, but still there
   */
  #changeable(
    action: BulkChange['action'],
    found: readonly Job[],
    states: readonly JobState[],
    work: GroupWork | undefined,
    ending: Map<number, number>,
  ): Job[] {
    const { state, jobs } = this.#context
    const { reports, parents, delayed } = this.#parts
    const held = work?.held
    return found.filter((job) => {
      const { key, stage, offset, kind } = job
      if (held?.has(offset) || !states.includes(reports.phaseOf(job, null).state)) return false
      if (action === 'remove') {
        // A job whose end has not committed was still open when the request came.
        if (isJobEnd(stage) && (parents.isHeld(key, ending) || jobs.isPending(key))) return false
        parents.planRelease(key, ending)
        return true
      }
      if (stage === 'delayed') return !delayed.isLeaving(key)
      const group = state.groups.get(kind.group)
      if (action === 'runNow') return group?.waiting.has(offset)
      return !jobs.isPending(key) && group?.dead.has(offset) && offset >= state.policies.deletedBeforeOf(kind.topic)
    })
  }

  /** Makes dead, delayed and retrying jobs ready for a worker, in one atomic unit. */
  #hurry(chosen: readonly Job[], work: GroupWork | undefined, result: ChangedJobs, reply: ChangeReply): void {
    const { queue, delivery } = this.#context
    const { delayed, cancelling } = this.#parts
    const { nowMs } = delivery
    const offsetsAt = (wanted: Job['stage']) =>
      chosen.flatMap(({ stage, offset }) => (stage === wanted ? offset : [])).reverse()
    const [dead, waiting, unpublished] = [offsetsAt('dead'), offsetsAt('queued'), offsetsAt('delayed')]
    if (dead.length > 0) work!.messages.revive(dead)
    if (waiting.length > 0) work!.messages.retryNow(waiting, nowMs)
    work?.handOut(nowMs)
    const due = unpublished.length > 0 ? delayed.hurry(unpublished, nowMs) : undefined
    cancelling.flush([...(due ? [due.record] : []), ...recordsOf(reply, result)], nowMs, due?.handleCommitted)
    this.#parts.groups.records.flush(nowMs)
    queue.whenCommitted(() => reply(result))
  }

  /** Stores the end and the removal of the jobs in one atomic unit. */
  #remove(chosen: readonly Job[], work: GroupWork | undefined, result: ChangedJobs, reply: ChangeReply): void {
    const { state, queue, delivery } = this.#context
    const { cancelling, parents, upkeep } = this.#parts
    const { nowMs } = delivery
    const records: ControlRecord[] = []
    const dead: number[] = []
    for (const job of chosen) {
      const { key, stage, offset, kind } = job
      if (stage === 'queued') cancelling.cancelQueued(job, work, 'asked', reply.by)
      else if (!isJobEnd(stage)) cancelling.cancelUnpublished(job, 'asked', records, nowMs, reply.by)
      else if (stage === 'dead' && state.groups.get(kind.group)?.dead.has(offset)) dead.push(offset)
      if (parents.isHeld(key)) upkeep.release(key)
      else upkeep.forget(job)
    }
    if (dead.length > 0) work!.messages.discard(dead, nowMs)
    cancelling.flush([...records, ...recordsOf(reply, result)], nowMs)
    queue.whenCommitted(() => reply(result))
  }

  /** @param then  gets the keys of those jobs whose `ttlMs` has passed. Only their messages tell that */
  #whenExpiryIsKnown(jobs: readonly Job[], reply: ChangeReply, then: (expired: ReadonlySet<number>) => void): void {
    const expiring = jobs.filter(({ kind }) => kind.ttlMs > 0)
    const topics = new Set(expiring.map(({ kind }) => kind.topic))
    this.#parts.reads.readEach(
      expiring.map(({ offset }) => offset),
      (topic) => topics.has(topic),
      Number.POSITIVE_INFINITY,
      (batch) => isExpired(batch, this.#context.delivery.nowMs),
      ({ kept, damaged, error }) => {
        if (error !== undefined) return reply(error)
        then(new Set(expiring.flatMap(({ key, offset }) => ((kept.get(offset) ?? !damaged.has(offset)) ? key : []))))
      },
    )
  }

  /**
   * Calls `then` when none of these messages waits in a worker's client, or after {@link FETCHED_WAIT_MS}. Only the
   * client knows whether it has begun such a message. It soon says so, or gives the message back.
   * @param ranges  half-open
   */
  #afterFetched(group: string, ranges: readonly number[], then: () => void): void {
    this.#unless(() => {
      const unbegun = ranges.length === 0 ? undefined : this.#parts.groups.workOf(group)?.unbegun
      return unbegun !== undefined && [...pairsOf(ranges)].some(([from, to]) => unbegun.within(from, to).length > 0)
    }, then)
  }

  /** Calls `then` as soon as `waits` returns false, and after {@link FETCHED_WAIT_MS} at the latest. */
  #unless(waits: () => boolean, then: () => void): void {
    const { delivery } = this.#context
    const untilMs = delivery.nowMs + FETCHED_WAIT_MS
    const look = () => {
      if (waits() && delivery.nowMs < untilMs) return this.#waiting.set(look, delivery.nowMs + JOB_LOOK_MS / 4)
      this.#waiting.delete(look)
      this.#looks.delete(look)
      then()
    }
    this.#looks.add(look)
    look()
  }

  #find(principal: Principal, action: string, address: JobAddress): Job {
    const job = findJob(this.#context.jobs, principal, address)
    checkChangesJob(principal, job.kind, action)
    return job
  }

  #withJob(
    { key, kind }: Pick<Job, 'key' | 'kind'>,
    reply: ChangeReply,
    then: (job: Job, state: JobState, work: GroupWork | undefined) => void,
  ): void {
    const { jobs } = this.#context
    const ask = () => this.#whenSure(kind.group, mayBeHeld(jobs.get(key)?.stage), look)
    const look = (work: GroupWork | undefined) => {
      if (jobs.isPending(key)) return ask()
      const job = jobs.get(key)
      if (job === undefined) reply(new GomqError('NO_SUCH_JOB', 'the job is no longer kept'))
      else then(job, this.#parts.reports.phaseOf(job).state, work)
    }
    ask()
  }

  /**
   * Calls `then` when the states of the group's jobs are known.
   * @param needsHeld  also of those that an earlier leader handed out
   */
  #whenSure(group: string, needsHeld: boolean, then: (work: GroupWork | undefined) => void): void {
    const { groups, queries } = this.#parts
    const again = () => this.#whenSure(group, needsHeld, then)
    groups.whenReady(group, (work) => {
      if (needsHeld && work?.waitsForReturn(this.#context.delivery.nowMs, again)) return
      queries.whenFiled(group, () => {
        const ready = groups.ifReady(group, this.#context.delivery.nowMs)
        if (ready === undefined) again()
        else then(ready.work)
      })
    })
  }
}

/** Whether a worker may have a job that is stored or listed in this state. */
function mayBeHeld(state: JobState | undefined): boolean {
  return state === 'queued' || state === 'retrying' || state === 'cancelled'
}

function wrongState(rule: string, state: JobState): GomqError {
  return new GomqError('WRONG_JOB_STATE', `${rule}, and this one is ${state}; ${ADVICE[state]}`)
}

/** The reply for a command that counts messages. If it finds none, the job has moved on by itself just now. */
function forOne(reply: ChangeReply, when = (then: () => void) => then()): Reply<number | GomqError> {
  const answer = (result: number | GomqError) => (result instanceof GomqError ? reply(result) : when(() => reply(ONE)))
  return Object.assign(answer, { records: () => recordsOf(reply, ONE) })
}
