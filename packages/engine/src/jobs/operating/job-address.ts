import { GomqError, type JobreqPacket, queueOf, shown } from '@gomq/protocol'
import { mayNameJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { JobTable } from '../../job-table/job-table.js'
import type { Job } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'

/** Explains a missing job, if a full broker may have dropped it. */
export const DROPPED_EARLY =
  'the broker was full and has dropped finished jobs early, with their results, so give it more memory or keep fewer'

/** Explains a missing job, because an application may use several clusters. */
const OTHER_CLUSTER = 'a job of another cluster is not known here'

/** Names a job, as in JOBREQ. */
export type JobAddress = Pick<JobreqPacket, 'group' | 'id' | 'name' | 'before'>

/**
 * The job with its pending changes. Names can be guessed, so a name finds no job with which the user has nothing to do.
 * @throws GomqError NO_SUCH_JOB
 */
export function findJob(jobs: JobTable, principal: Principal, { group, id, name, before }: JobAddress): JobRow {
  const isEarly = ({ rowId }: Job) => before == null || rowId < before
  const isWanted = (each: Job) => isEarly(each) && mayNameJob(principal, each.attributes)
  const job = id !== null ? jobs.withId(id) : jobs.withName(group, name ?? '', isWanted).find(isWanted)
  if (job !== undefined && isEarly(job) && (group === '' || group === job.attributes.group)) return job
  const what = id === null ? `the name ${shown(name)}` : `the id ${shown(id)}`
  const queue = queueOf(group)
  const early = jobs.hasDroppedEarly(group) ? `${DROPPED_EARLY}; otherwise ` : ''
  throw new GomqError(
    'NO_SUCH_JOB',
    queue === undefined
      ? `no job${group === '' ? '' : ` of the group ${shown(group)}`} has ${what}; ${early}a job is forgotten when keepMs has passed after its end, or when it is erased; ${OTHER_CLUSTER}`
      : `no job of the queue ${shown(queue)} has ${what}; ${early}a job is forgotten when it is removed, or as the queue's keep says; ${OTHER_CLUSTER}`,
  )
}
