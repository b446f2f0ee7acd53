import { offsetsOf } from '../../collections/flat-ranges.js'
import type { Admission, KeyHolder } from '../../job-table/job-port.js'
import type { JobTable } from '../../job-table/job-table.js'
import type { JobWait } from '../../state/jobs/job.js'
import { jobRulesOf } from '../../state/jobs/job-rules.js'
import type { JobRow } from '../../state/jobs/job-transition.js'

/**
 * A job waits while another with its `unique` name is in work, which happens after a redrive and while the handler of
 * a cancelled job still runs, or while a suspended job keeps that name. It also waits for a dead child that was
 * redriven, and while it is being changed.
 */
export class JobStartGate implements Admission {
  readonly #table: JobTable
  readonly #group: string
  readonly #needsRows: boolean
  readonly #handleFree: (offset: number) => void
  /** The name of each job in work. It is kept here, because the job may be forgotten before its handler ends. */
  readonly #names = new Map<number, string>()
  readonly #byName = new Map<string, { inWork: number; readonly waiting: (() => void)[] }>()
  readonly #parked = new Map<number, 'name' | 'child' | 'command'>()

  constructor(table: JobTable, group: string, handleFree: (offset: number) => void) {
    this.#table = table
    this.#group = group
    this.#needsRows = jobRulesOf(group).ownsMessages
    this.#handleFree = handleFree
  }

  admitsAll(from: number, to: number): boolean {
    const { stored, withheld, watcher } = this.#table
    if (watcher.hasRetention(this.#group)) return false
    const open = stored.ofGroup(this.#group)?.open
    if (this.#needsRows && open?.countIn(from, to) !== to - from) return false
    return (
      open === undefined || (withheld.size + stored.ending.byRowId.size === 0 && !stored.hasNamesOrChildren(from, to))
    )
  }

  admit(offset: number): ReturnType<Admission['admit']> {
    const table = this.#table
    const job = table.ofMessage(this.#group, offset)
    if (this.#needsRows && job?.stage !== 'queued') return 'refused'
    if (job === undefined) return 'admitted'
    // The sweep is about to cancel it.
    if (job.stage === 'queued' && table.stored.ending.of(job.rowId)) {
      this.#parked.set(offset, 'command')
      return 'parked'
    }
    // The sweep may never find it free, if a worker takes it again as soon as it has failed.
    if (table.watcher.isOutlived(job)) {
      table.step(job, { type: 'cancel', reason: 'expired' })
      return 'refused'
    }
    const isParent = job.wait !== undefined && job.stage === 'queued'
    const waits = isParent && table.parents.waits(job)
    if (isParent && !waits && table.parents.willFail(job)) return 'refused'
    const command = table.withheld.get(job.rowId)
    const namesake = this.#byName.get(job.name ?? '')
    const free = () => void (this.unpark(offset) && this.#handleFree(offset))
    if (waits) table.parents.park(job.rowId, free)
    else if (!command && table.exclusive.holderOfName(job) !== undefined) table.exclusive.parkForName(job, free)
    else if (!(command ?? namesake)?.waiting.push(free)) {
      this.start(offset)
      return 'admitted'
    }
    this.#parked.set(offset, waits ? 'child' : command ? 'command' : 'name')
    return waits && this.#yieldsKey(job.wait!) ? 'yielding' : 'parked'
  }

  /** A descendant in this queue may have the parent's key, and be behind it. Other parents keep their turn. */
  #yieldsKey({ after, onChildFailure }: JobWait): boolean {
    const mayBeBehind = (child?: JobRow) => child?.attributes.group === this.#group || child?.wait !== undefined
    return onChildFailure === 'fail' || (this.#needsRows && after.some((rowId) => mayBeBehind(this.#table.get(rowId))))
  }

  otherJobOf(offset: number): 'name' | 'child' | undefined {
    if (this.#parked.get(offset) === 'child') return 'child'
    const { stored, exclusive } = this.#table
    const job = stored.ofMessage(this.#group, offset)
    if (job?.name === undefined) return undefined
    return this.#byName.has(job.name) || exclusive.holderOfName(job) !== undefined ? 'name' : undefined
  }

  nameHolderOf(offset: number): KeyHolder | undefined {
    const job = this.#parked.get(offset) === 'name' ? this.#table.stored.ofMessage(this.#group, offset) : undefined
    return job && this.#table.exclusive.holderOfName(job)
  }

  start(offset: number): void {
    const name = this.#table.stored.nameAt(this.#group, offset)
    if (name === undefined || this.#names.has(offset)) return
    this.#names.set(offset, name)
    const { inWork = 0, waiting = [] } = this.#byName.get(name) ?? {}
    this.#byName.set(name, { inWork: inWork + 1, waiting })
  }

  stop(from: number, to: number): void {
    if (this.#names.size === 0) return
    for (const offset of to - from <= this.#names.size ? offsetsOf([from, to]) : this.#names.keys()) {
      const name = this.#names.get(offset)
      if (name === undefined || offset < from || offset >= to) continue
      this.#names.delete(offset)
      const taken = this.#byName.get(name)!
      if (--taken.inWork === 0 && this.#byName.delete(name)) for (const free of taken.waiting) free()
    }
  }

  unpark(offset: number): boolean {
    return this.#parked.delete(offset)
  }
}
