import type { JobState } from '@gomq/protocol'
import type { JobTable } from '../../job-table/job-table.js'
import type { JobChooser } from '../../job-table/sorted-jobs.js'
import type { Job } from '../../state/jobs/job.js'

/** What a parent still waits for comes first. */
const ORDER: readonly JobState[] = ['inWork', 'retrying', 'queued', 'blocked', 'delayed', 'dead', 'cancelled', 'done']

/** A job in the `after` of another. */
export interface Child {
  readonly rowId: number
  readonly state: JobState
  /** Ascends through the list, so a page can begin after it. */
  readonly place: number
}

/** The kept children of a job, by state and then in the order of its `after`. A child that is named twice is one. */
export function childrenOf(jobs: JobTable, parent: Job, isWanted: JobChooser): Child[] {
  const rowIds = [...new Set(parent.wait?.after)]
  const children = rowIds.flatMap((rowId, index) => {
    const job = jobs.committed(rowId)
    if (job === undefined || !isWanted(rowId, job.attributes)) return []
    return { rowId, state: job.state, place: ORDER.indexOf(job.state) * rowIds.length + index }
  })
  return children.sort((a, b) => a.place - b.place)
}
