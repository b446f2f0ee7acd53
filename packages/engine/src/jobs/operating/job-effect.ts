import type { JobState } from '@gomq/protocol'
import { maySeeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { JobTable } from '../../job-table/job-table.js'
import { isOpen, type Job } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'

/** What a change does to the jobs of one group in one state. */
export interface JobConsequence {
  /** `stopped`: a parent waits for a child that will not finish. `kept`: it was selected, and is left alone. */
  readonly fate: 'removed' | 'cancelled' | 'queued' | 'failed' | 'stopped' | 'kept'
  /** Null: the user may not see the jobs. */
  readonly group: string | null
  readonly state?: JobState | undefined
  readonly reason?: string | undefined
  count: number
}

const PARENT_REASONS = {
  queued: 'no child is left to wait for',
  failed: 'a child will not finish',
  stopped: 'a child will not finish',
} as const

interface Parent {
  readonly job: JobRow
  /** The children for which it still waits. */
  left: number
  fate?: keyof typeof PARENT_REASONS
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
      if (fate !== undefined && !this.#chosen.has(rowId)) addTo(counts, this.#of(job, fate, PARENT_REASONS[fate]))
    return [...counts.values()]
  }

  count(job: JobRow, fate: JobConsequence['fate'], reason?: string): void {
    addTo(this.#counts, this.#of(job, fate, reason))
  }

  /**
   * Follows the end of a job to its ancestors. Must be called before the table of jobs changes.
   * @param isForgotten  whether its parents go on without it. Otherwise it stays, as a cancelled or ended child
   */
  end(jobs: JobTable, job: Job, isForgotten = false): void {
    if (job.wait !== undefined) this.#chosen.add(job.rowId)
    const ending = [job]
    for (const child of ending) {
      if (!jobs.parents.isHeld(child.rowId) || this.#ended.has(child.rowId)) continue
      this.#ended.add(child.rowId)
      for (const rowId of jobs.parents.parentsOf(child.rowId)) {
        const parent = this.#parentAt(jobs, rowId)
        if (parent === undefined || parent.fate === 'failed' || !isAwaited(parent.job, child)) continue
        const { onChildFailure } = parent.job.wait!
        if (onChildFailure === undefined || (isForgotten && child === job)) {
          if (--parent.left === 0) parent.fate = 'queued'
        } else if (isOpen(child)) parent.fate = onChildFailure === 'fail' ? 'failed' : 'stopped'
        if (parent.fate === 'failed') ending.push(parent.job)
      }
    }
  }

  /** Undefined: the job waits for no child. */
  #parentAt(jobs: JobTable, rowId: number): Parent | undefined {
    const known = this.#parents.get(rowId)
    const job = known?.job ?? jobs.get(rowId)
    if (known !== undefined || job?.state !== 'blocked') return known
    const awaited = [...new Set(job.wait!.after)].filter((child) => isAwaited(job, jobs.get(child)))
    const parent = { job, left: awaited.length }
    this.#parents.set(rowId, parent)
    return parent
  }

  #of({ attributes, state }: JobRow, fate: JobConsequence['fate'], reason: string | undefined): JobConsequence {
    return maySeeJob(this.#principal, attributes)
      ? { fate, group: attributes.group, state, reason, count: 1 }
      : { fate, group: null, reason, count: 1 }
  }
}

function isAwaited({ wait }: Job, child: Job | undefined): boolean {
  return wait!.onChildFailure === undefined ? isOpen(child) : child !== undefined && child.stage !== 'done'
}

function addTo(counts: Map<string, JobConsequence>, added: JobConsequence): void {
  const name = `${added.fate} ${added.state} ${added.reason} ${added.group === null} ${added.group}`
  const known = counts.get(name)
  if (known === undefined) counts.set(name, { ...added })
  else known.count += added.count
}
