import type { ListedJob } from '@gomq/protocol'
import { maySeeJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { Jobs } from '../../state/jobs/jobs.js'
import { failedChildIn } from '../flows/child-failure.js'
import type { JobErrors } from './job-errors.js'

/** Most levels of a flow whose errors a parent shows. Each level may cost a read. */
const LEVELS_MAX = 8

/** A job, and the user who asks for it. */
interface Asked {
  readonly job: ListedJob | undefined
  readonly principal: Principal | undefined
}

/**
 * Extends the error of a parent by that of the child that has failed it. The child's error is not stored with the
 * parent, because not every reader of the parent may see the child, and the child may be erased.
 */
export class ChildErrors {
  readonly #jobs: () => Jobs
  readonly #errors: JobErrors

  constructor(jobs: () => Jobs, errors: JobErrors) {
    this.#jobs = jobs
    this.#errors = errors
  }

  /** @param then  gets the jobs in their order; at once if none has died of a child */
  addTo(asked: readonly Asked[], then: (jobs: (ListedJob | undefined)[]) => void): void {
    const jobs = asked.map(({ job }) => job)
    const follow = (errors: readonly (string | null | undefined)[], level: number): void => {
      const rowIds = errors.map((error, i) => (error ? this.#visibleChildIn(error, asked[i]!.principal) : undefined))
      const wanted = rowIds.filter((rowId) => rowId !== undefined)
      if (wanted.length === 0 || level === LEVELS_MAX) return then(jobs)
      this.#errors.lastOf(wanted, (found) => {
        const next = rowIds.map((rowId) => (rowId === undefined ? undefined : found.get(rowId)?.[0]))
        for (const [i, error] of next.entries())
          if (error) jobs[i] = { ...jobs[i]!, error: `${jobs[i]!.error}: ${error}` }
        follow(next, level + 1)
      })
    }
    const own = jobs.map((job) => (job?.state === 'dead' && job.attempt === 0 ? job.error : null))
    follow(own, 0)
  }

  /** The row id of the child that an error names, unless it was retried or removed since. */
  #visibleChildIn(error: string, principal: Principal | undefined): number | undefined {
    const named = failedChildIn(error)
    if (named === undefined || principal === undefined) return undefined
    const child = this.#jobs().get(this.#jobs().rowIdOf(named.id) ?? -1)
    return child?.stage === named.stage && maySeeJob(principal, child.attributes) ? child.rowId : undefined
  }
}
