import type { DeathreqPacket } from '@gomq/protocol'
import { GomqError, PacketType } from '@gomq/protocol'
import { checkWorksIn, maySeeGroup, noSuchGroup } from '../../access/group-access.js'
import { Principal } from '../../access/principal.js'
import type { Connection } from '../../connections/connection.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort, Worker } from '../../groups/group-port.js'
import { GROUP_SILENCE_MS_MIN, UNHEARD_DEATHS_MAX } from '../../limits.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { Timed } from '../../time/timed.js'
import type { JobReports } from './job-reports.js'

/** Most jobs in one DEATHS. */
const PAGE_JOBS = 100

/** Milliseconds between two looks at a queue whose listeners are busy or silent. */
const CHECK_MS = 250

interface Queue {
  readonly name: string
  readonly members: ReadonlySet<Worker>
}

/** Jobs that one worker is being notified of. */
interface Notice {
  /** Undefined: the worker has confirmed them, and that is not stored yet. */
  readonly member: Worker | undefined
  /** On which they were sent; missing while they are read. */
  readonly connection?: Connection
  readonly offsets: readonly number[]
  readonly untilMs: number
}

/**
 * Notifies one worker of each death that no worker has heard of. Workers with a connection send DEATHREQ, and a queue
 * has one notice for them at a time. HTTP workers lease single deaths. A new leader knows neither, and notifies again.
 */
export class DeathNotices implements Timed {
  nextDeadlineMs: number | undefined
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #reports: JobReports
  /** The members whose DEATHREQ has no answer. */
  readonly #listening = new WeakSet<Worker>()
  /** By the members, so that a later queue of the same name has none. */
  readonly #notices = new WeakMap<Queue['members'], Notice>()
  /** By offset, the oldest first: until when an HTTP worker has a death to itself. */
  readonly #leases = new Map<number, number>()
  /** The groups that may have something to tell. */
  readonly #due = new Set<string>()

  constructor(context: EngineContext, groups: GroupPort, reports: JobReports) {
    this.#context = context
    this.#groups = groups
    this.#reports = reports
  }

  /** The request of a worker that has left is ignored. */
  handle(connection: Connection, { subscriptionId, isListening }: DeathreqPacket): void {
    const { member, group } = this.#groups.membershipOf(connection, subscriptionId) ?? {}
    const queue = group === undefined ? undefined : this.#queueOf(group)
    if (member === undefined || queue === undefined) return
    if (isListening) this.#listening.add(member)
    else this.#listening.delete(member)
    const notice = this.#notices.get(queue.members)
    if (notice?.member === member && isListening && notice.connection === connection) this.#store(queue, notice.offsets)
    else if (notice?.member === member) this.#notices.delete(queue.members)
    this.review(queue.name)
  }

  /**
   * For an HTTP worker: confirms the deaths of the jobs in `heard`, and leases further ones. It does not wait for the
   * confirmation to commit, because a lost one only repeats a notice.
   * @returns the ids of at most `countMax` dead jobs
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  take(principal: Principal, name: string, heard: readonly string[], countMax: number, nowMs: number): string[] {
    const { state, jobs, queue, delivery } = this.#context
    const group = state.groups.get(name)
    if (group === undefined || !maySeeGroup(principal, group.settings.filters)) throw noSuchGroup(name)
    checkWorksIn(principal, group)
    delivery.nowMs = nowMs
    const unheard = state.unheardDeaths.of(name)
    if (unheard === undefined) return []
    const confirmed = heard.flatMap((id) => {
      const rowId = state.jobs.rowIdOf(id)
      const offset = rowId === undefined ? undefined : jobs.committed(rowId)?.offset
      return offset !== undefined && unheard.has(offset) ? [offset] : []
    })
    for (const offset of confirmed) this.lease(name, offset)
    const { dead, gone } = this.#unleased(name, countMax, nowMs)
    for (const offset of [...gone, ...dead.map((job) => job.offset)]) this.lease(name, offset)
    const offsets = [...confirmed, ...gone]
    if (offsets.length > 0)
      queue.appendControl([{ kind: 'deathsHeard', name, offsets }], nowMs, () => {
        for (const offset of offsets) this.#leases.delete(offset)
      })
    return dead.map(({ rowId }) => state.jobs.idOf(rowId)!)
  }

  /** Keeps a death from other workers, for as long as a worker has to confirm it. */
  lease(group: string, offset: number): void {
    this.#leases.delete(offset)
    this.#leases.set(offset, this.#dueMsOf(group, this.#context.delivery.nowMs))
    if (this.#leases.size > UNHEARD_DEATHS_MAX) this.#leases.delete(this.#leases.keys().next().value!)
  }

  /** Must be called when the death of a group's messages has committed. */
  review(group: string): void {
    if (this.#context.state.unheardDeaths.of(group) === undefined) return
    this.#due.add(group)
    this.nextDeadlineMs = this.#context.delivery.nowMs
  }

  handleTick(nowMs: number): void {
    if (nowMs < (this.nextDeadlineMs ?? Number.POSITIVE_INFINITY)) return
    for (const group of this.#due) {
      const queue = this.#queueOf(group)
      if (queue === undefined || !this.#check(queue, nowMs)) this.#due.delete(group)
    }
    this.nextDeadlineMs = this.#due.size > 0 ? nowMs + CHECK_MS : undefined
  }

  #queueOf(name: string): Queue | undefined {
    const { members } = this.#groups.of(name)
    return members && { name, members }
  }

  /** @returns whether to check again without a new request or death */
  #check(queue: Queue, nowMs: number): boolean {
    const notice = this.#notices.get(queue.members)
    if (notice && nowMs < notice.untilMs && (notice.member === undefined || queue.members.has(notice.member)))
      return true
    const unheard = this.#context.state.unheardDeaths.of(queue.name)
    const listeners = unheard ? [...queue.members].filter((each) => this.#listening.has(each)) : []
    const member = listeners.find(({ isSilent }) => !isSilent)
    if (member === undefined) return listeners.length > 0
    const { dead, gone, hasLeased } = this.#unleased(queue.name, PAGE_JOBS, nowMs)
    if (dead.length > 0) this.#notify(queue, member, dead, nowMs)
    else if (gone.length > 0) this.#store(queue, gone)
    return dead.length > 0 || hasLeased
  }

  /** The first unheard deaths that no HTTP worker has, and the offsets among them that are no deaths any more. */
  #unleased(name: string, countMax: number, nowMs: number): { dead: JobRow[]; gone: number[]; hasLeased: boolean } {
    const { state, jobs } = this.#context
    const [dead, gone]: [JobRow[], number[]] = [[], []]
    let hasLeased = false
    for (const offset of state.unheardDeaths.of(name)!) {
      if (dead.length === countMax) break
      const isLeased = nowMs < (this.#leases.get(offset) ?? 0)
      hasLeased ||= isLeased
      if (isLeased) continue
      const row = jobs.committed(state.jobs.rowIdAt(offset))
      // A job that an update has requeued has another message, and this death is over.
      const job = row?.offset === offset ? row : undefined
      if (job?.stage === 'dead') dead.push(job)
      else if (job?.stage !== 'queued') gone.push(offset)
    }
    return { dead, gone, hasLeased }
  }

  /** Until when a worker must confirm a death that it gets now. */
  #dueMsOf(name: string, nowMs: number): number {
    return nowMs + Math.max(this.#context.state.groups.get(name)!.settings.ackTimeoutMs, GROUP_SILENCE_MS_MIN)
  }

  #notify(queue: Queue, member: Worker, dead: readonly JobRow[], nowMs: number): void {
    const { connection, id: subscriptionId } = member
    const notice: Notice = { member, untilMs: this.#dueMsOf(queue.name, nowMs), offsets: [] }
    this.#notices.set(queue.members, notice)
    this.#reports.describe(new Principal(this.#context.authorizer, connection.identity), dead, (jobs) => {
      const isMember = this.#groups.membershipOf(connection, subscriptionId)?.member === member
      if (this.#notices.get(queue.members) !== notice || !isMember) return
      // A damaged job must not hold up the others. After another error the notice is tried again.
      if (jobs instanceof GomqError)
        return jobs.code === 'CORRUPT_BATCH' ? this.#store(queue, [dead[0]!.offset]) : undefined
      this.#notices.set(queue.members, { ...notice, connection, offsets: jobs.map(({ job }) => job.offset) })
      this.#listening.delete(member)
      this.#context.send(connection.id, { type: PacketType.DEATHS, subscriptionId, jobs })
    })
  }

  #store(queue: Queue, offsets: readonly number[]): void {
    const { delivery } = this.#context
    this.#notices.set(queue.members, { member: undefined, offsets, untilMs: Number.POSITIVE_INFINITY })
    this.#context.queue.appendControl([{ kind: 'deathsHeard', name: queue.name, offsets }], delivery.nowMs, () => {
      this.#notices.delete(queue.members)
      this.review(queue.name)
    })
  }
}
