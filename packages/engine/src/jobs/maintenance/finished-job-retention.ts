import { JOB_KEEP_MS_MAX, JOB_KEEP_MS_MIN } from '@gomq/protocol'
import { Deadlines } from '../../collections/deadlines.js'
import { JOB_CHECK_MS, TABLE_RESERVE_SHARE } from '../../limits.js'
import type { TableCapacity } from '../../memory/table-capacity.js'
import type { CommittedState } from '../../state/committed-state.js'
import { ownKeepMsOf } from '../../state/groups/job-defaults.js'
import type { Job, JobAttributes } from '../../state/jobs/job.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import { ENDED_JOB_BYTES } from '../../state/jobs/job-usage.js'
import { NOTHING, type TableUsage } from '../../state/usage-by-user.js'
import type { JobCapacity } from '../capacity/job-capacity.js'
import { DueRows } from './due-rows.js'

/** The largest backlog is searched for again after this many lookups, or as many as there are backlogs if fewer. */
const LOOKUPS_MAX = 100

/** Stands for the backlog of all inherited jobs. No group has this name. */
const INHERITED = ''

/** A job to forget, and until when it should be kept. */
interface DueJob {
  readonly row: number
  readonly untilMs: number
}

/** The ended jobs that one user has added to one group. */
interface KeptOfBacklog {
  readonly backlog: string
  readonly user: string | null
  /** By row: when each job may be forgotten. */
  readonly until: DueRows
  /** By row, the ends of the jobs that go only if the table is full: done children, and dead jobs outside queues. */
  readonly lastResort: DueRows
}

/**
 * Decides when ended jobs are forgotten: by their time, by the count of their group, or because the table is full. Then
 * those of the largest backlog go first. Inherited jobs take no capacity, and give way only at the limit of entries.
 */
export class FinishedJobRetention {
  readonly #state: CommittedState
  readonly #capacity: TableCapacity
  readonly #byBacklog = new Map<string, KeptOfBacklog>()
  /** For each backlog, at or before the time of its first job. */
  readonly #deadlines = new Deadlines<KeptOfBacklog>()
  /** By row id: the jobs whose forgetting has not committed. */
  readonly #leaving = new Map<number, TableUsage>()
  /** For each group that limits their number, by row: the places of its done and cancelled jobs in their order. */
  readonly #counted = new Map<string, DueRows>()
  readonly #shares: JobCapacity
  #largest: KeptOfBacklog | undefined
  #lookupsLeft = 0

  /** @param capacity  of all jobs, also the ended ones */
  constructor(state: CommittedState, capacity: TableCapacity, shares: JobCapacity) {
    this.#shares = shares
    this.#state = state
    this.#capacity = capacity
  }

  /** When {@link takeDue} may have a job, if the table does not fill up before. */
  get nextMs(): number | undefined {
    return this.#deadlines.nextMs
  }

  /** Keeps an ended job that is not kept yet. */
  add(job: Job, row: number): void {
    const { stage, offset, atMs, attributes } = job
    const group = this.#state.groups.get(attributes.group)
    // The setting `keep.dead` removes dead letters, and their jobs follow. A queue keeps the others whatever happens.
    if (stage === 'dead' && group?.dead.has(offset))
      return jobRulesOf(attributes.group).keepsDead ? undefined : this.addAsLastResort(job, row)
    // The parent may never come, because its row was discarded.
    if (this.#state.jobs.awaitsParent(job.rowId) && group !== undefined)
      return this.#keep(row, atMs, Math.max(JOB_KEEP_MS_MAX, this.#keepMsOf(job)))
    this.#keep(row, atMs, this.#keepMsOf(job))
    if (group?.settings.keep?.done?.count === undefined || stage === 'dead') return
    const counted = this.#counted.get(attributes.group) ?? new DueRows()
    this.#counted.set(attributes.group, counted)
    counted.set(row, atMs)
    this.#trim(attributes.group)
  }

  /** Like {@link add}, for a job that stays until the table is full, and its backlog has no other ended job. */
  addAsLastResort({ atMs }: Job, row: number): void {
    this.#ofRow(row).lastResort.set(row, atMs)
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
  delete({ rowId, attributes }: Job, row: number): void {
    const own = this.#byBacklog.get(this.#backlogOf(rowId, attributes))
    if (own !== undefined) this.#remove(own, row)
    const counted = this.#counted.get(attributes.group)
    counted?.delete(row)
    if (counted?.count === 0) this.#counted.delete(attributes.group)
  }

  /** Takes the rows of the jobs to forget now. The caller must call {@link handleLeaving} for each that it forgets. */
  *takeDue(nowMs: number): Generator<DueJob> {
    for (let own = this.#deadlines.takeDue(nowMs); own !== undefined; own = this.#deadlines.takeDue(nowMs)) {
      const due = own.until.firstMs! <= nowMs ? this.#takeFirst(own) : undefined
      if (own.until.count > 0) this.#deadlines.set(own, own.until.firstMs!)
      if (due !== undefined) yield due
    }
    for (let own = this.#givingWay(); own !== undefined; own = this.#givingWay()) yield this.#takeFirst(own)
    const countMax = (1 + TABLE_RESERVE_SHARE) * this.#capacity.fixedCountMax
    while (this.#byBacklog.has(INHERITED) && this.#state.jobs.count - this.#leaving.size > countMax)
      yield this.#takeFirst(this.#byBacklog.get(INHERITED)!)
  }

  /** Called when the forgetting of a job is noted. Its capacity counts as free from now on. */
  handleLeaving({ rowId, attributes }: Job): void {
    if (this.#leaving.has(rowId)) return
    this.#trim(attributes.group)
    const { jobs } = this.#state
    const freed = jobs.isInherited(rowId)
      ? NOTHING
      : { count: 1, extraBytes: ENDED_JOB_BYTES + jobs.extraBytesOf(rowId) }
    this.#leaving.set(rowId, freed)
    this.#capacity.expect(null, -freed.count, -freed.extraBytes)
  }

  /** Called when the forgetting of these jobs has committed. */
  handleForgotten(rowIds: readonly number[]): void {
    for (const rowId of rowIds) {
      const left = this.#leaving.get(rowId)
      if (left !== undefined) this.#capacity.expect(null, left.count, left.extraBytes)
      this.#leaving.delete(rowId)
    }
  }

  #givingWay(): KeptOfBacklog | undefined {
    if (!this.#capacity.isFull) return undefined
    if (--this.#lookupsLeft <= 0 || !this.#largest || this.#byBacklog.get(this.#largest.backlog) !== this.#largest) {
      this.#largest = this.#findLargest()
      this.#lookupsLeft = Math.min(this.#byBacklog.size, LOOKUPS_MAX)
    }
    return this.#largest && this.#shares.mustGiveWay(this.#largest.backlog) ? this.#largest : undefined
  }

  /** Among the backlogs with ended jobs: the largest one of the largest user. */
  #findLargest(): KeptOfBacklog | undefined {
    const users = new Map<string | null, { sum: number; fill: number; own: KeptOfBacklog }>()
    for (const own of this.#byBacklog.values()) {
      if (own.backlog === INHERITED) continue
      const fill = this.#capacity.fillOf(this.#state.jobs.kept.backlogs.of(own.backlog))
      const known = users.get(own.user)
      if (known === undefined || fill > known.fill) users.set(own.user, { sum: fill + (known?.sum ?? 0), fill, own })
      else known.sum += fill
    }
    return [...users.values()].sort((a, b) => b.sum - a.sum)[0]?.own
  }

  #takeFirst(own: KeptOfBacklog): DueJob {
    const { until, lastResort } = own
    const due = {
      row: until.first ?? lastResort.first!,
      untilMs: until.firstMs ?? lastResort.firstMs! + JOB_KEEP_MS_MAX,
    }
    this.#remove(own, due.row)
    return due
  }

  #remove(own: KeptOfBacklog, row: number): void {
    own.until.delete(row)
    own.lastResort.delete(row)
    if (own.until.count > 0) return
    this.#deadlines.delete(own)
    if (own.lastResort.count === 0) this.#byBacklog.delete(own.backlog)
  }

  #backlogOf(rowId: number, attributes: JobAttributes): string {
    return this.#state.jobs.isInherited(rowId) ? INHERITED : this.#state.jobs.kept.backlogOf(attributes)
  }

  #ofRow(row: number): KeptOfBacklog {
    const { rows } = this.#state.jobs
    const attributes = rows.attributesAt(row)
    const backlog = this.#backlogOf(rows.rowIdAt(row), attributes)
    let own = this.#byBacklog.get(backlog)
    if (own === undefined)
      this.#byBacklog.set(
        backlog,
        (own = { backlog, user: attributes.user, until: new DueRows(), lastResort: new DueRows() }),
      )
    return own
  }

  #keepMsOf(job: Job): number {
    if (this.#state.jobs.isOfDeletedQueue(job)) return 0
    const { stage, attributes } = job
    const { rules } = this.#state.jobs.ofGroup(attributes.group)!
    const group = this.#state.groups.get(attributes.group)
    return rules.keepMsOf(stage === 'dead', ownKeepMsOf(group, attributes), group?.settings.keep)
  }

  /** The time is rounded up, so that many jobs share a record. */
  #keep(row: number, endMs: number, keepMs: number): void {
    const own = this.#ofRow(row)
    const untilMs = JOB_CHECK_MS * Math.ceil((endMs + Math.max(keepMs, JOB_KEEP_MS_MIN)) / JOB_CHECK_MS)
    if (untilMs < (own.until.firstMs ?? Number.POSITIVE_INFINITY)) this.#deadlines.set(own, untilMs)
    own.until.set(row, untilMs)
  }
}
