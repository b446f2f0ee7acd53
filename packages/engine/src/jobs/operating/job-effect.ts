import type { JobState } from '@gomq/protocol'
import { maySeeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { JobTable } from '../../job-table/job-table.js'
import { hasFailed, isOpen, type Job } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'

/** What a change does to the jobs of one group in one state. */
export interface JobConsequence {
  /** `stopped`: a parent waits for a child that will not finish. `kept`: it was selected, and is left alone. */
  readonly fate: 'removed' | 'erased' | 'cancelled' | 'queued' | 'failed' | 'stopped' | 'kept'
  /** Null: the user may not see the jobs. */
  readonly group: string | null
  readonly state?: JobState | undefined
  readonly reason?: string | undefined
  count: number
}

const PARENT_FATES = {
  queued: { fate: 'queued', reason: 'no child is left to wait for' },
  failed: { fate: 'failed', reason: 'a child will not finish' },
  stopped: { fate: 'stopped', reason: 'a child will not finish' },
  doomed: { fate: 'failed', reason: 'a child is erased, so it cannot run when it is dequeued' },
  failing: { fate: 'stopped', reason: 'it fails when its other children have finished' },
} as const

interface Parent {
  readonly job: JobRow
  /** The children for which it still waits. */
  readonly awaited: Set<number>
  /** Those of them that go on without an operator. */
  readonly moving: Set<number>
  willFail: boolean
  fate?: keyof typeof PARENT_FATES
}

/**
 * Collects what one request does to jobs and to their parents. The code that changes the jobs reports each before it
 * does so, and a dry run takes the same way. One object serves all steps of a request.
 */
export class JobEffect {
  /** Whether the jobs are only counted. */
  readonly isDry: boolean
  /** For a dry run, by child: the parents that its earlier steps would have removed. */
  readonly ending: Map<number, number> = new Map()
  readonly #principal: Principal
  readonly #counts = new Map<string, JobConsequence>()
  readonly #parents = new Map<number, Parent>()
  /** The parents that the request itself ends. */
  readonly #chosen = new Set<number>()
  /** The children whose end has reached their parents. */
  readonly #ended = new Set<number>()
  #erased: ReadonlySet<number> = new Set()

  /** @param earlier  the effect of the steps before a restart */
  constructor(principal: Principal, isDry: boolean, earlier: readonly JobConsequence[] = []) {
    this.#principal = principal
    this.isDry = isDry
    for (const each of earlier) addTo(this.#counts, each)
  }

  /** The jobs that were counted so far, without what becomes of their parents. That takes longer to sum up. */
  get counted(): JobConsequence[] {
    return [...this.#counts.values()]
  }

  get consequences(): JobConsequence[] {
    const counts = new Map([...this.#counts].map(([name, each]) => [name, { ...each }]))
    for (const [rowId, { job, fate }] of this.#parents)
      if (fate !== undefined && !this.#chosen.has(rowId))
        addTo(counts, this.#of(job, PARENT_FATES[fate].fate, PARENT_FATES[fate].reason))
    return [...counts.values()]
  }

  count(job: JobRow, fate: JobConsequence['fate'], reason?: string): void {
    addTo(this.#counts, this.#of(job, fate, reason))
  }

  /**
   * Counts the jobs of an erasure, and follows them to their ancestors. A parent that fails with its children does so
   * even if the erased child was done. Any other goes on without that child. Other work may run between the steps.
   */
  *erase(jobs: JobTable, rowIds: ReadonlySet<number>): Generator<void> {
    this.#erased = rowIds
    for (const rowId of rowIds) {
      const job = jobs.get(rowId)
      if (job === undefined) continue
      this.count(job, 'erased')
      for (const parent of jobs.parents.parentsOf(rowId)) this.#doom(jobs, parent, rowId)
      this.end(jobs, job, true)
      yield
    }
  }

  #doom(jobs: JobTable, rowId: number, child: number): void {
    const job = jobs.get(rowId)
    if (job?.wait?.onChildFailure !== 'fail' || !isOpen(job) || job.state === 'inWork') return
    const parent = this.#parentAt(jobs, rowId)
    if (parent === undefined)
      this.#parents.set(rowId, { job, awaited: new Set(), moving: new Set(), willFail: true, fate: 'doomed' })
    else if (job.state === 'blocked' && parent.fate !== 'failed') {
      parent.awaited.add(child)
      parent.willFail = true
      parent.fate = 'failing'
    }
  }

  /**
   * Follows the end of a job to its ancestors. Must be called before the table of jobs changes.
   * @param isForgotten  whether its parents go on without it. Otherwise it stays, as a cancelled or ended child
   */
  end(jobs: JobTable, job: Job, isForgotten = false): void {
    if (job.wait !== undefined) this.#chosen.add(job.rowId)
    const resting = [{ child: job, hasEnded: true }]
    for (const { child, hasEnded } of resting) {
      if (!jobs.parents.isHeld(child.rowId) || this.#ended.has(child.rowId)) continue
      if (hasEnded) this.#ended.add(child.rowId)
      for (const rowId of jobs.parents.parentsOf(child.rowId)) {
        const parent = this.#parentAt(jobs, rowId)
        if (parent === undefined || parent.fate === 'failed' || !parent.awaited.has(child.rowId)) continue
        const hasStopped = parent.moving.delete(child.rowId) && parent.moving.size === 0
        if (hasEnded) noteEnd(parent, child, isForgotten && child === job)
        if (parent.willFail && parent.moving.size === 0) {
          parent.fate = 'failed'
          resting.push({ child: parent.job, hasEnded: true })
        } else if (hasStopped && parent.awaited.size > 0) resting.push({ child: parent.job, hasEnded: false })
      }
    }
  }

  /** Undefined: the job waits for no child, or is erased. */
  #parentAt(jobs: JobTable, rowId: number): Parent | undefined {
    if (this.#erased.has(rowId)) return undefined
    const known = this.#parents.get(rowId)
    const job = known?.job ?? jobs.get(rowId)
    if (known !== undefined || job?.state !== 'blocked') return known
    const { after, onChildFailure } = job.wait!
    const children = after.flatMap((child) => jobs.get(child) ?? [])
    const rowIdsOf = (isWanted: (child: Job) => boolean) => new Set(children.filter(isWanted).map((each) => each.rowId))
    const awaited = rowIdsOf((child) => isOpen(child) || (onChildFailure !== undefined && hasFailed(child)))
    const moving = rowIdsOf((child) => isOpen(child) && !jobs.parents.isStalled(child.rowId))
    const parent = { job, awaited, moving, willFail: jobs.parents.willFail(job) }
    this.#parents.set(rowId, parent)
    return parent
  }

  #of({ attributes, state }: JobRow, fate: JobConsequence['fate'], reason: string | undefined): JobConsequence {
    return maySeeJob(this.#principal, attributes)
      ? { fate, group: attributes.group, state, reason, count: 1 }
      : { fate, group: null, reason, count: 1 }
  }
}

function noteEnd(parent: Parent, child: Job, isForgotten: boolean): void {
  const { onChildFailure } = parent.job.wait!
  if (onChildFailure === undefined || isForgotten) {
    parent.awaited.delete(child.rowId)
    if (parent.awaited.size === 0) parent.fate = 'queued'
  } else if (isOpen(child)) {
    parent.willFail ||= onChildFailure === 'fail'
    parent.fate = parent.willFail ? 'failing' : 'stopped'
  }
}

function addTo(counts: Map<string, JobConsequence>, added: JobConsequence): void {
  const name = `${added.fate} ${added.state} ${added.reason} ${added.group === null} ${added.group}`
  const known = counts.get(name)
  if (known === undefined) counts.set(name, { ...added })
  else known.count += added.count
}
