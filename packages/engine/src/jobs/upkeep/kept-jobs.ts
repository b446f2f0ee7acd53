import { JOB_KEEP_MS_MAX, JOB_KEEP_MS_MIN } from '@gomq/protocol/internal'
import { Deadlines } from '../../deadlines.js'
import { JOB_LOOK_MS, TABLE_RESERVE_SHARE } from '../../limits.js'
import type { Room } from '../../memory/room.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { Job, JobKind } from '../../state/jobs/job.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import { DueRows } from './due-rows.js'

/** Number of one user's jobs that make room before the largest user is searched for again. */
const PUSHED_OUT_AT_ONCE = 100

/** Stands for the user of all inherited jobs. */
const INHERITED = Symbol('inherited')
type Holder = string | null | typeof INHERITED

/** The ended jobs that one user has added. */
interface KeptOfUser {
  readonly user: Holder
  /** By row: when each job may be forgotten. */
  readonly until: DueRows
  /** By row: when each job of a group died whose dead letter is still there. These go only if the table is full. */
  readonly dead: DueRows
}

/**
 * Decides when ended jobs are forgotten: by their time, by the count of their group, or because the table is full. Then
 * those of the largest user go first. Inherited jobs take no room, and give way only at the fixed limit of the table.
 */
export class KeptJobs {
  readonly #state: CommittedState
  readonly #room: Room
  readonly #byUser = new Map<Holder, KeptOfUser>()
  /** For each user, at or before the time of its first job. */
  readonly #deadlines = new Deadlines<KeptOfUser>()
  /** By key: the jobs whose forgetting has not committed. */
  readonly #leaving = new Map<number, { readonly user: Holder; readonly extraBytes: number }>()
  /** For each group that limits their number, by row: the places of its done and cancelled jobs in their order. */
  readonly #counted = new Map<string, DueRows>()

  /** @param room  of all jobs, also the ended ones */
  constructor(state: CommittedState, room: Room) {
    this.#state = state
    this.#room = room
  }

  /** When {@link takeDue} may have a job, if the table does not fill up before. */
  get nextMs(): number | undefined {
    return this.#deadlines.nextMs
  }

  /** Keeps an ended job that is not kept yet. */
  add(job: Job, row: number): void {
    const { stage, offset, atMs, kind } = job
    const group = this.#state.groups.get(kind.group)
    // The setting `keep.dead` removes dead letters, and their jobs follow. A queue keeps the others whatever happens.
    if (stage === 'dead' && group?.dead.has(offset))
      return jobRulesOf(kind.group).keepsDead ? undefined : this.#ofRow(row).dead.set(row, atMs)
    // The parent may never come, because its row was discarded.
    if (this.#state.jobs.awaitsParent(job.key) && group !== undefined)
      return this.#keep(row, atMs, Math.max(JOB_KEEP_MS_MAX, this.#keepMsOf(job)))
    this.#keep(row, atMs, this.#keepMsOf(job))
    if (group?.settings.keep?.done?.count === undefined || stage === 'dead') return
    const counted = this.#counted.get(kind.group) ?? new DueRows()
    this.#counted.set(kind.group, counted)
    counted.set(row, atMs)
    this.#trim(kind.group)
  }

  /** Lets two surplus jobs go for each that comes or goes. So a lower count is reached, in portions. */
  #trim(group: string): void {
    const counted = this.#counted.get(group)
    const countMax = this.#state.groups.get(group)?.settings.keep?.done?.count
    if (counted === undefined || countMax === undefined) return
    for (let left = 2; left > 0 && counted.count > countMax; left--) {
      const oldest = counted.first!
      this.#keep(oldest, counted.firstMs!, 0)
      counted.delete(oldest)
    }
  }

  /** Does nothing if the job is not kept. */
  delete({ key, kind }: Job, row: number): void {
    const own = this.#byUser.get(this.#holderOf(key, kind))
    if (own !== undefined) this.#remove(own, row)
    const counted = this.#counted.get(kind.group)
    counted?.delete(row)
    if (counted?.count === 0) this.#counted.delete(kind.group)
  }

  /** Takes the rows of the jobs to forget now. The caller must call {@link handleLeaving} for each that it forgets. */
  *takeDue(nowMs: number): Generator<number> {
    for (let own = this.#deadlines.takeDue(nowMs); own !== undefined; own = this.#deadlines.takeDue(nowMs)) {
      const row = own.until.firstMs! <= nowMs ? this.#takeFirst(own) : undefined
      if (own.until.count > 0) this.#deadlines.set(own, own.until.firstMs!)
      if (row !== undefined) yield row
    }
    for (let own = this.#largestCrowding(); own !== undefined; own = this.#largestCrowding())
      for (let left = PUSHED_OUT_AT_ONCE; left > 0 && this.#isCrowding(own); left--) yield this.#takeFirst(own)
    const countMax = (1 + TABLE_RESERVE_SHARE) * this.#room.fixedCountMax
    while (this.#byUser.has(INHERITED) && this.#state.jobs.count - this.#leaving.size > countMax)
      yield this.#takeFirst(this.#byUser.get(INHERITED)!)
  }

  /** Called when the forgetting of a job is noted. Its room counts as free from now on. */
  handleLeaving({ key, kind }: Job): void {
    if (this.#leaving.has(key)) return
    this.#trim(kind.group)
    const extraBytes = this.#state.jobs.extraBytesOf(key)
    const user = this.#holderOf(key, kind)
    this.#leaving.set(key, { user, extraBytes })
    if (user !== INHERITED) this.#room.expect(user, -1, -extraBytes)
  }

  /** Called when the forgetting of these jobs has committed. */
  handleForgotten(keys: readonly number[]): void {
    for (const key of keys) {
      const left = this.#leaving.get(key)
      if (left !== undefined && left.user !== INHERITED) this.#room.expect(left.user, 1, left.extraBytes)
      this.#leaving.delete(key)
    }
  }

  #largestCrowding(): KeptOfUser | undefined {
    if (!this.#room.isFull) return undefined
    let [largest, highest]: [KeptOfUser | undefined, number] = [undefined, 0]
    for (const own of this.#byUser.values()) {
      if (own.user === INHERITED) continue
      const fill = this.#room.fillOf(this.#state.jobs.kept.of(own.user))
      if (fill > highest) [largest, highest] = [own, fill]
    }
    return largest && this.#isCrowding(largest) ? largest : undefined
  }

  #isCrowding({ user, until, dead }: KeptOfUser): boolean {
    return until.count + dead.count > 0 && user !== INHERITED && this.#room.isCrowdedBy(user)
  }

  #takeFirst(own: KeptOfUser): number {
    const row = (own.until.count > 0 ? own.until : own.dead).first!
    this.#remove(own, row)
    return row
  }

  #remove(own: KeptOfUser, row: number): void {
    own.until.delete(row)
    own.dead.delete(row)
    if (own.until.count > 0) return
    this.#deadlines.delete(own)
    if (own.dead.count === 0) this.#byUser.delete(own.user)
  }

  #holderOf(key: number, { user }: JobKind): Holder {
    return this.#state.jobs.isInherited(key) ? INHERITED : user
  }

  #ofRow(row: number): KeptOfUser {
    const { rows } = this.#state.jobs
    const user = this.#holderOf(rows.keyAt(row), rows.kindAt(row))
    let own = this.#byUser.get(user)
    if (own === undefined) this.#byUser.set(user, (own = { user, until: new DueRows(), dead: new DueRows() }))
    return own
  }

  #keepMsOf({ key, stage, kind }: Job): number {
    const { rules, deletedBefore } = this.#state.jobs.ofGroup(kind.group)!
    if (rules.ownsMessages && key < deletedBefore) return 0
    return rules.keepMsOf(stage === 'dead', kind.keepMs, this.#state.groups.get(kind.group)?.settings.keep)
  }

  /** The time is rounded up, so that many jobs share a record. */
  #keep(row: number, endMs: number, keepMs: number): void {
    const own = this.#ofRow(row)
    const untilMs = JOB_LOOK_MS * Math.ceil((endMs + Math.max(keepMs, JOB_KEEP_MS_MIN)) / JOB_LOOK_MS)
    if (untilMs < (own.until.firstMs ?? Number.POSITIVE_INFINITY)) this.#deadlines.set(own, untilMs)
    own.until.set(row, untilMs)
  }
}
