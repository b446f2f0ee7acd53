import { GomqError, PacketType } from '@gomq/protocol'
import type { DeathreqPacket } from '@gomq/protocol/internal'
import { Principal } from '../../access/principal.js'
import type { Connection } from '../../connection.js'
import type { EngineContext } from '../../engine-context.js'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import type { GroupWork } from '../../groups/group-work.js'
import type { Member } from '../../groups/members/member.js'
import { GROUP_SILENCE_MS_MIN } from '../../limits.js'
import type { JobRow } from '../../state/jobs/transition.js'
import type { Timed } from '../../timed.js'
import type { JobReports } from './job-reports.js'

/** Most jobs in one DEATHS. */
const PAGE_JOBS = 100

/** Milliseconds between two looks at a queue whose listeners are busy or silent. */
const LOOK_MS = 250

/** Jobs that one worker is being told of. */
interface Notice {
  /** Undefined: the worker has confirmed them, and that is not stored yet. */
  readonly member: Member | undefined
  /** On which they were sent; missing while they are read. */
  readonly connection?: Connection
  readonly offsets: readonly number[]
  readonly untilMs: number
}

/** Handles DEATHREQ: tells one worker of each job that has died without a worker. A queue has one notice at a time. */
export class DeathNotices implements Timed {
  nextDeadlineMs: number | undefined
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #reports: JobReports
  /** The members whose DEATHREQ has no answer. */
  readonly #listening = new WeakSet<Member>()
  readonly #notices = new WeakMap<GroupWork, Notice>()
  /** The groups that may have something to tell. */
  readonly #due = new Set<string>()

  constructor(context: EngineContext, groups: ConsumerGroups, reports: JobReports) {
    this.#context = context
    this.#groups = groups
    this.#reports = reports
  }

  /** The request of a worker that has left is ignored. */
  handle(connection: Connection, { subscriptionId, isListening }: DeathreqPacket): void {
    const { member, work } = this.#groups.membershipOf(connection, subscriptionId) ?? {}
    if (member === undefined || work === undefined) return
    if (isListening) this.#listening.add(member)
    else this.#listening.delete(member)
    const notice = this.#notices.get(work)
    if (notice?.member === member && isListening && notice.connection === connection) this.#store(work, notice.offsets)
    else if (notice?.member === member) this.#notices.delete(work)
    this.review(work.name)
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
      const work = this.#groups.workOf(group)
      if (work === undefined || !this.#look(work, nowMs)) this.#due.delete(group)
    }
    this.nextDeadlineMs = this.#due.size > 0 ? nowMs + LOOK_MS : undefined
  }

  /** @returns whether to look again without a new request or death */
  #look(work: GroupWork, nowMs: number): boolean {
    const notice = this.#notices.get(work)
    if (notice && nowMs < notice.untilMs && (notice.member === undefined || work.members.has(notice.member)))
      return true
    const { state, jobs } = this.#context
    const unheard = state.unheardDeaths.of(work.name)
    const listeners = unheard ? [...work.members].filter((each) => this.#listening.has(each)) : []
    const member = listeners.find(({ isSilent }) => !isSilent)
    if (member === undefined) return listeners.length > 0
    const [dead, gone]: [JobRow[], number[]] = [[], []]
    for (const offset of unheard!) {
      const job = jobs.committed(state.jobs.keyAt(offset))
      if (job?.stage === 'dead' && dead.push(job) === PAGE_JOBS) break
      if (job?.stage !== 'dead' && job?.stage !== 'queued') gone.push(offset)
    }
    if (dead.length > 0) this.#tell(work, member, dead, nowMs)
    else if (gone.length > 0) this.#store(work, gone)
    return dead.length > 0
  }

  #tell(work: GroupWork, member: Member, dead: readonly JobRow[], nowMs: number): void {
    const { connection, id: subscriptionId } = member
    const untilMs = nowMs + Math.max(work.settings.ackTimeoutMs, GROUP_SILENCE_MS_MIN)
    const notice: Notice = { member, untilMs, offsets: [] }
    this.#notices.set(work, notice)
    this.#reports.describe(new Principal(this.#context.authorizer, connection.identity), dead, (jobs) => {
      const isMember = this.#groups.membershipOf(connection, subscriptionId)?.member === member
      if (this.#notices.get(work) !== notice || !isMember) return
      // A damaged job must not hold up the others. After another error the notice is tried again.
      if (jobs instanceof GomqError)
        return jobs.code === 'CORRUPT_BATCH' ? this.#store(work, [dead[0]!.offset]) : undefined
      this.#notices.set(work, { ...notice, connection, offsets: jobs.map(({ job }) => job.offset) })
      this.#listening.delete(member)
      this.#context.send(connection.id, { type: PacketType.DEATHS, subscriptionId, jobs })
    })
  }

  #store(work: GroupWork, offsets: readonly number[]): void {
    const { queue, delivery } = this.#context
    this.#notices.set(work, { member: undefined, offsets, untilMs: Number.POSITIVE_INFINITY })
    queue.appendControl([{ kind: 'deathsHeard', name: work.name, offsets }], delivery.nowMs, () => {
      this.#notices.delete(work)
      this.review(work.name)
    })
  }
}
