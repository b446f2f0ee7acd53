import type { Offset } from '@gomq/protocol'
import { isJobEnd } from '@gomq/protocol/internal'
import type { EngineContext } from '../engine-context.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import { messageStanding } from '../groups/operating/message-standing.js'
import type { Job } from '../state/jobs/job.js'

/**
 * Describes each open job that nothing will move. There is none unless the engine has a bug. For tests and the
 * simulator: it visits all jobs, and holds only while the engine is at rest.
 * @param hasDeadline  whether the leader will look at the job again at a certain time
 */
export function strandedJobs(
  context: EngineContext,
  groups: ConsumerGroups,
  hasDeadline: (job: Job) => boolean,
  nowMs: number,
): string[] {
  const { jobs } = context.state
  return [...jobs.rows.rows()].flatMap((row) => {
    const job = jobs.get(jobs.rows.keyAt(row))!
    const why = isJobEnd(job.stage) || hasDeadline(job) ? undefined : whyStranded(context, groups, job, nowMs)
    return why === undefined ? [] : `job ${jobs.rows.idAt(row)} at offset ${job.offset} is ${job.stage}, and ${why}`
  })
}

function whyStranded({ state }: EngineContext, groups: ConsumerGroups, job: Job, nowMs: number): string | undefined {
  const { key, offset, stage, wait, kind } = job
  if (stage === 'delayed') return state.delays.dueMsOf(key) === undefined ? 'has no due time' : undefined
  if (stage === 'blocked')
    return wait!.after.every((child) => isJobEnd(state.jobs.get(child)?.stage ?? 'done'))
      ? 'has no open child'
      : undefined
  const group = state.groups.get(kind.group)
  // The first worker creates the group.
  if (group === undefined) return undefined
  const work = groups.workOf(kind.group)
  const standing = messageStanding({ state, group, work, nowMs }, kind.topic, offset as Offset)
  if (standing?.state === 'inWork' || standing?.state === 'waiting') return undefined
  if (standing?.state !== 'ahead' && standing?.state !== 'returned') return `its message is ${standing?.state}`
  return work?.couldHandOut(kind.topic, offset, nowMs) ? 'a free member does not get it' : undefined
}
