import { type JobWaitFacts, workerText } from '@gomq/protocol/api/internal'
import { partsOfProcess } from '@gomq/protocol/internal'
import type { EngineContext } from '../../engine-context.js'
import type { GroupWork } from '../../groups/group-work.js'
import type { Member } from '../../groups/members/member.js'
import { MessageHolds } from '../../groups/operating/message-holds.js'
import { currentWaitOf, type GroupNow, messageState } from '../../groups/operating/message-state.js'
import { type Hold, limitsOf } from '../../groups/tenants/tenants.js'
import type { Job } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/transition.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'

type Cause = Omit<JobWaitFacts, 'since'>

/**
 * Why some open jobs of a queue wait at one moment, and since when. Every view of that comes from {@link of}. It needs
 * no record and no read: rows and due times are stored anyway, so ages outlast a leader.
 */
export class JobReasons {
  readonly #context: EngineContext
  readonly #now: GroupNow
  readonly #holds: MessageHolds
  readonly #away: ReadonlySet<Member>
  readonly #missingWorkers: Cause | undefined

  /** @param jobs  all that will be asked about */
  constructor(context: EngineContext, now: GroupNow, jobs: readonly JobRow[]) {
    this.#context = context
    this.#now = now
    this.#holds = new MessageHolds(
      now.work,
      jobs.map(({ offset }) => offset),
    )
    this.#away = new Set(now.work?.holders.away.members)
    this.#missingWorkers = missingWorkers(now)
  }

  of(job: JobRow): JobWaitFacts {
    const { state, work, nowMs } = this.#now
    const { jobs, reserve } = this.#context
    const lastMs = Math.max(job.atMs, jobs.runs.of(job.key)?.begunMs ?? 0)
    if (job.state === 'blocked') return { reason: 'children', since: lastMs }
    const member = this.#holds.members.get(job.offset)
    const isPublished = job.stage === 'queued'
    const message = isPublished ? messageState(this.#now, job.offset, member ?? null) : undefined
    if (message?.state === 'inWork') return this.#withWorker(job, member, message.isBegun, lastMs)
    const dueMs = message?.state === 'waiting' ? message.dueMs : (state.delays.dueMsOf(job.key) ?? 0)
    if (dueMs > nowMs && this.#lacksRoom(job.offset)) return { reason: 'memory', since: lastMs }
    if (dueMs > nowMs) return { reason: job.state === 'retrying' ? 'retry' : 'delay', since: lastMs, until: dueMs }
    const since = Math.max(lastMs, dueMs)
    const needsRoom = !isPublished || work?.messages.dying.unread.has(job.offset)
    if (needsRoom && reserve.noRoom !== undefined) return { reason: 'disk', since }
    const cause = this.#causeOf(job, message === undefined)
    // More workers would not help while handlers are refused.
    const isStalled = (cause.reason === 'busy' || cause.reason === 'window') && work?.messages.roomWaits.isStalled
    return isStalled && this.#context.jobPort.isNearlyFull() ? { reason: 'memory', since } : { ...cause, since }
  }

  /** Whether a job was postponed for lack of room, which is still short. */
  #lacksRoom(offset: number): boolean {
    return currentWaitOf(this.#now, offset)?.reason === 'noRoom' && this.#context.jobPort.isNearlyFull()
  }

  /** @param member  undefined: the worker of an earlier leader has the job */
  #withWorker(job: JobRow, member: Member | undefined, isBegun: boolean, lastMs: number): JobWaitFacts {
    const { state, group, work, nowMs } = this.#now
    const run = this.#context.jobs.runs.of(job.key)
    const worker = member ? nameOf(member) : isBegun && run ? withProcess(run.worker, run.process) : undefined
    const isLost = member && (this.#away.has(member) || work!.isFrozen(member, nowMs))
    // A worker over HTTP has no connection that it could lose.
    if (isLost ?? !state.taken.of(group.name)?.leases.has(job.offset)) {
      const heardMs = member?.connection.lastHeardMs ?? work?.inheritedMs ?? nowMs
      return { reason: 'lostWorker', since: isBegun || run ? Math.max(lastMs, heardMs) : lastMs, worker }
    }
    // The due time of a retry is gone once a worker has fetched it.
    const isKnown = isBegun ? member?.reportsStarts : run === undefined
    const since = isKnown ? lastMs : (member?.heldFrom(job.offset, 1)[0]?.sinceMs ?? lastMs)
    return { reason: isBegun ? 'running' : 'busy', since, worker }
  }

  /** What holds up a job that is due. Of several causes it is the one that an operator must end first. */
  #causeOf(job: JobRow, isNew: boolean): Cause {
    const { state, group, work } = this.#now
    const { tenants, rate, ratePerSec } = group.settings
    const tenant = tenants && (state.jobs.kinds.traitsOf(state.jobs.kindAt(job.key)!).tenant ?? '')
    const limits = tenants && limitsOf(tenants, state.tenantLimits.ownOf(group.name).get(tenant!))
    const pause = this.#pauseOf(undefined, group.isPaused) ?? (limits && this.#pauseOf(tenant, limits.isPaused))
    if (pause !== undefined) return pause
    if (work === undefined) return { reason: 'noWorker' }
    if (work.holders.of(job.offset).isAbsent) return { reason: 'lostWorker' }
    if (this.#missingWorkers !== undefined) return this.#missingWorkers
    const cause = this.#otherJobOf(job, work)
    if (cause !== undefined) return cause
    if (isNew && work.isWindowFull) return { reason: 'window' }
    const known = work.messages.ready.tenantQueues?.tenants
    const own = known?.get(tenant ?? '')
    const hold = causeOfHold(own && known!.holdOf(own), tenant) ?? causeOfHold(work.hold)
    if (hold !== undefined || !work.hasFreeMember) return hold ?? { reason: 'busy' }
    // A rate has quota between two of its ticks, and the backlog of a key knows only its next jobs.
    if (isNew && work.messages.ready.backlogs.table.sizeOf('key') > 0) return { reason: 'key' }
    return limits?.rate ? { reason: 'rate', tenant } : { reason: rate || ratePerSec ? 'rate' : 'busy' }
  }

  #pauseOf(tenant: string | undefined, isPaused: boolean): Cause | undefined {
    const { state, group, nowMs } = this.#now
    if (isPaused) return { reason: 'pause', tenant }
    const until = state.tenantLimits.pausesOf(group.name).get(tenant ?? null) ?? 0
    return until > nowMs ? { reason: 'pause', tenant, until } : undefined
  }

  #otherJobOf({ offset, key, name }: JobRow, work: GroupWork): Cause | undefined {
    const { jobs } = this.#context
    const holder = this.#holds.keyHolders.get(offset) ?? offset
    if (holder !== offset && this.#lacksRoom(holder)) return { reason: 'memory' }
    if (holder !== offset) return { reason: 'key', heldBy: jobs.idOf(jobs.stored.keyAt(holder)) }
    const other = work.messages.places.otherJobOf(offset)
    if (other !== 'name') return other && { reason: 'children' }
    const runs = (each: Job) => each.key !== key && work.holders.of(each.offset).isInWork
    return { reason: 'name', heldBy: jobs.idOf(jobs.withName(work.name, name!, runs).find(runs)?.key ?? -1) }
  }
}

function missingWorkers({ work, nowMs }: GroupNow): Cause | undefined {
  if (work?.holders.absent.isUnsure(nowMs)) return { reason: 'lostWorker', until: work.holders.absent.returnUntilMs }
  const members = [...(work?.members ?? [])]
  if (work?.holders.hasTakers(nowMs) || members.some((member) => !work!.isFrozen(member, nowMs))) return undefined
  if (members.length > 0) return { reason: 'lostWorker', worker: nameOf(members[0]!) }
  const lost = work?.holders.lastLost
  if (lost === undefined) return { reason: 'noWorker' }
  return { reason: 'lostWorker', worker: withProcess(partsOfSessionKey(lost.clientId).clientId, lost.process) }
}

function causeOfHold(hold: Hold | undefined, tenant?: string): Cause | undefined {
  return hold && { reason: hold.reason, tenant, until: Number.isFinite(hold.untilMs) ? hold.untilMs : undefined }
}

function nameOf({ connection, process }: Member): string {
  return withProcess(partsOfSessionKey(connection.clientId).clientId, process)
}

function withProcess(clientId: string, process: string | undefined): string {
  return workerText(clientId, partsOfProcess(process))
}
