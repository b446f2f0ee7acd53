import { GomqError } from '@gomq/protocol'
import { QUEUE_CALLS_LEVEL } from '@gomq/protocol/internal'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../engine-context.js'
import { ENDED_FLOW_CHILDREN_MAX } from '../../limits.js'
import type { FlowEndedRecord } from '../../state/jobs/ending-jobs.js'
import { isOpen, type Job } from '../../state/jobs/job.js'
import type { JobTable } from '../job-table.js'
import { checkChangesJob } from '../operating/job-access.js'

/**
 * The record that ends the descendants of a job, if there are any to end. The caller must have flushed the noted
 * changes, and must append it at once, in one atomic unit with the job's own end.
 * @returns or the refusal NOT_AUTHORIZED, LIMIT_EXCEEDED or UNSUPPORTED_FEATURE
 */
export function flowEnding(
  { jobs, delivery, needFeatureLevel }: EngineContext,
  principal: Principal,
  action: 'cancel' | 'remove',
  root: Job,
  by = '',
): FlowEndedRecord[] | GomqError {
  try {
    const isRemoval = action === 'remove'
    const chosen = descendantsOf(jobs, root).filter((job) => isRemoval || isOpen(job))
    if (chosen.length === 0) return []
    for (const kind of new Set(chosen.map((job) => job.kind))) checkChangesJob(principal, kind, `${action} a flow with`)
    needFeatureLevel(QUEUE_CALLS_LEVEL, `${action} with children`, delivery.nowMs)
    return [{ kind: 'flowEnded', keys: chosen.map(({ key }) => key), isRemoval, by }]
  } catch (error) {
    if (error instanceof GomqError) return error
    throw error
  }
}

/** Those that no parent outside the flow needs. Each comes after all the parents that hold it. */
function descendantsOf(jobs: JobTable, root: Job): Job[] {
  const found = new Map([[root.key, root]])
  const ending = new Map<number, number>()
  let count = 0
  for (const { key, wait } of found.values()) {
    if (wait === undefined) continue
    count += wait.after.length
    if (count > ENDED_FLOW_CHILDREN_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `the flow has more than ${ENDED_FLOW_CHILDREN_MAX} children, which one call cannot end; nothing is changed; cancel this job alone, and then end each of its children with theirs`,
      )
    jobs.parents.planRelease(key, ending)
    for (const childKey of wait.after) {
      const child = jobs.parents.isHeld(childKey, ending) ? undefined : jobs.get(childKey)
      if (child !== undefined) found.set(childKey, child)
    }
  }
  return [...found.values()].slice(1)
}
