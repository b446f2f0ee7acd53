import type { Offset } from '@gomq/protocol'
import { isJobEnd, isOfQueue, JOB_STATES } from '@gomq/protocol/internal'
import type { EngineContext } from '../engine-context.js'
import type { ConsumerGroups } from '../groups/consumer-groups.js'
import { messageStanding } from '../groups/operating/message-standing.js'
import type { Job } from '../state/jobs/job.js'
import { describeJob } from '../state/jobs/verify-job-table.js'
import type { JobQueryParts } from './operating/job-queries.js'

/**
 * Describes each open job that nothing will move, and where the lists and the groups differ from the rows of the jobs.
 * The engine must be at rest.
 */
export function* verifyJobs(context: EngineContext, parts: JobQueryParts, nowMs: number): Generator<string> {
  const { jobs } = context.state
  const { groups, lists, upkeep } = parts
  const all = [...jobs.values()].sort((a, b) => a.key - b.key)
  for (const job of all) {
    const mayWait = isJobEnd(job.stage) || upkeep.hasDeadline(job)
    const stranded = mayWait ? undefined : whyStranded(context, groups, job, nowMs)
    const why = stranded ?? whyMisfiled(parts, job) ?? whyNotEnded(context, job)
    if (why !== undefined) yield `${describeJob(jobs, job)}, and ${why}`
  }
  for (const name of new Set([...jobs.groupNames, ...Array.from(context.state.groups.values(), ({ name }) => name)]))
    for (const [i, state] of JOB_STATES.entries()) {
      const filed = all.flatMap(({ key, kind }) => (kind.group === name && lists.stateOf(key) === state ? key : []))
      const listed = lists.find(name, { states: [state], isNewestFirst: false, after: null, limit: all.length + 1 })
      const count = lists.countsOf(name)[i]
      if (listed.join() !== filed.join() || count !== filed.length)
        yield `the ${state} jobs of ${name} are [${filed}], and their list has [${listed}] and counts ${count}`
    }
}

function whyMisfiled({ groups, lists, reports }: JobQueryParts, job: Job): string | undefined {
  const [filed, { state }] = [lists.stateOf(job.key), reports.phaseOf(job)]
  if (filed === undefined) return 'is in no list'
  // The claim of a returning member may bring failures that no record has. Its lease or its outcome files the job.
  if (filed === 'queued' && state === 'retrying' && groups.workOf(job.kind.group)?.holderOf(job.offset))
    return undefined
  // A start, a return and a due time need no record, so such a job is filed only before the next question.
  const isMoving = job.stage === 'queued' ? filed === 'inWork' || state === 'inWork' : filed === job.stage
  return filed === state || isMoving ? undefined : `is listed as ${filed} while its status is ${state}`
}

/** Another group than a queue may be moved back, and then hands out the messages of ended jobs again. */
function whyNotEnded({ state }: EngineContext, { stage, offset, kind }: Job): string | undefined {
  const group = state.groups.get(kind.group)
  if (group === undefined || !isOfQueue(kind.group) || (stage !== 'done' && stage !== 'dead')) return undefined
  if (group.open.has(offset) || group.waiting.has(offset)) return 'its message is unfinished'
  return stage === 'done' && group.dead.has(offset) ? 'its message is dead' : undefined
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
