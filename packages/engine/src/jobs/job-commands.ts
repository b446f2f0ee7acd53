import { GomqError, isExpired } from '@gomq/protocol'
import { isJobEnd, isOfQueue, type JobSelection, type JobState } from '@gomq/protocol/internal'
import type { Principal } from '../access/principal.js'
import { type Reply, recordsOf } from '../calls/reply.js'
import { Deadlines } from '../deadlines.js'
import type { DelayedMessages } from '../delays/delayed-messages.js'
import type { EngineContext } from '../engine-context.js'
import { pairsOf } from '../flat-ranges.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import type { GroupWork } from '../groups/group-work.js'
import { FETCHED_WAIT_MS, GROUP_MESSAGES_PER_TURN, JOB_LOOK_MS } from '../limits.js'
import type { LogReads } from '../log-reads.js'
import type { ControlRecord } from '../state/control-record.js'
import type { Job } from '../state/jobs/job.js'
import type { Timed } from '../timed.js'
import { checkChangesJob, mayChangeJob } from './job-access.js'
import { findJob, type JobAddress } from './job-address.js'
import type { JobCancelling } from './job-cancelling.js'
import type { JobParents } from './job-parents.js'
import type { JobQueries } from './job-queries.js'
import type { JobReports } from './job-reports.js'
import type { JobUpkeep } from './job-upkeep.js'

/** What a change of jobs has done. */
export interface ChangedJobs {
  readonly count: number
  /** The `after` with which a removal goes on; null: it is complete. */
  readonly next: number | null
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
    if (found.kind.ttlMs === 0) return retry(false)
    const { offset, kind } = found
    const isOwn = (topic: string) => topic === kind.topic
    const hasExpired = (batch: Uint8Array) => isExpired(batch, delivery.nowMs)
    this.#parts.reads.readEach([offset], isOwn, Number.POSITIVE_INFINITY, hasExpired, ({ kept, gone, error }) =>
      error === undefined ? retry(kept.get(offset) ?? gone.length > 0) : reply(error),
    )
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
      this.#remove([job], work, null, reply)
    }
    this.#afterFetched(kind.group, [offset, offset + 1], () => this.#withJob({ key, kind }, reply, remove))
  }

  /**
   * Removes some of the selected jobs that the user may change, the newest first. So a removal that goes on ends,
   * however fast jobs are added. It passes over those that a worker has, and ended ones that a parent needs.
   * @throws GomqError INVALID_ARGUMENT, NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  removeAll(principal: Principal, group: string, given: JobSelection, reply: ChangeReply): void {
    const { jobs, options } = this.#context
    const { queries, reports } = this.#parts
    const { states } = given
    if (states.length === 0 || states.includes('inWork'))
      throw new GomqError(
        'INVALID_ARGUMENT',
        "name the states of the jobs to remove, such as ['done', 'dead']; running jobs cannot be removed, but cancelled",
      )
    queries.checkMayAsk(principal, group)
    // Such a user has no job of its own, and would always be told that there was nothing to remove.
    if (isOfQueue(group) && !principal.mayPublish(group)) principal.manages(group)
    const limit = options.limits.groupMessagesPerTurn ?? GROUP_MESSAGES_PER_TURN
    const remove = (work: GroupWork | undefined) => {
      const keys = queries.keysOf(group, { ...given, isNewestFirst: true, limit }, (kind) =>
        mayChangeJob(principal, kind),
      )
      const held = work?.held
      const isSelected = (job: Job) => !held?.has(job.offset) && states.includes(reports.phaseOf(job, null).state)
      const selected = keys.flatMap((key) => jobs.get(key) ?? []).filter(isSelected)
      this.#remove(selected, work, keys.length === limit ? keys.at(-1)! : null, reply)
    }
    const mayBeFetched = given.after === null && (states.includes('queued') || states.includes('retrying'))
    const fetched = mayBeFetched ? this.#parts.groups.workOf(group)?.unbegun.toArray() : undefined
    this.#afterFetched(group, fetched ?? [], () => this.#whenSure(group, states.some(mayBeHeld), remove))
  }

  /** Stores the end and the removal of the jobs in one atomic unit. */
  #remove(selected: readonly Job[], work: GroupWork | undefined, next: number | null, reply: ChangeReply): void {
    const { state, jobs, queue, delivery } = this.#context
    const { cancelling, parents, upkeep } = this.#parts
    const { nowMs } = delivery
    const records: ControlRecord[] = []
    const dead: number[] = []
    let count = 0
    for (const job of selected) {
      const { key, stage, offset, kind } = job
      // A job whose end has not committed was still open when the request came.
      if (isJobEnd(stage) && (parents.isHeld(key) || jobs.isPending(key))) continue
      if (stage === 'queued') cancelling.cancelQueued(job, work, 'asked')
      else if (!isJobEnd(stage)) cancelling.cancelUnpublished(job, 'asked', records, nowMs)
      else if (stage === 'dead' && state.groups.get(kind.group)?.dead.has(offset)) dead.push(offset)
      if (!parents.isHeld(key)) upkeep.forget(job)
      count++
    }
    if (dead.length > 0) work!.messages.discard(dead, nowMs)
    const result = { count, next }
    if (count > 0) cancelling.flush([...records, ...recordsOf(reply, result)], nowMs)
    queue.whenCommitted(() => reply(result))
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
    const job = findJob(this.#context.jobs, address)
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
