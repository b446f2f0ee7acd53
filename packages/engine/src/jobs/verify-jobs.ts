import { isJobEnd, JOB_STATES } from '@gomq/protocol'
import type { EngineContext } from '../context/engine-context.js'
import type { GroupPort } from '../groups/group-port.js'
import { isPassing } from '../job-table/job-states.js'
import { hasFailed, isOpen, type Job } from '../state/jobs/job.js'
import { jobRulesOf } from '../state/jobs/job-rules.js'
import type { JobRow } from '../state/jobs/job-transition.js'
import { describeJob } from '../state/jobs/verify-job-table.js'
import type { JobQueryParts } from './operating/job-queries.js'

/**
 * Describes each open job that nothing will move, and where the lists and the groups differ from the rows of the jobs.
 * The engine must be at rest.
 */
export function* verifyJobs(context: EngineContext, parts: JobQueryParts, nowMs: number): Generator<string> {
  const { jobs } = context.state
  const { groups, sweep } = parts
  const lists = context.jobs.states
  const all = Array.from(jobs.values(), ({ rowId }) => context.jobs.committed(rowId)!).sort((a, b) => a.rowId - b.rowId)
  for (const job of all) {
    const mayWait = isJobEnd(job.stage) || sweep.hasDeadline(job)
    const stranded = mayWait ? undefined : whyStranded(context, groups, job, nowMs)
    const why = stranded ?? whyMisfiled(context, parts, job, nowMs) ?? whyNotEnded(context, job)
    if (why !== undefined) yield `${describeJob(jobs, job)}, and ${why}`
  }
  for (const name of new Set([...jobs.groupNames, ...Array.from(context.state.groups.values(), ({ name }) => name)]))
    for (const [i, state] of JOB_STATES.entries()) {
      const filed = all.flatMap((job) => (job.attributes.group === name && job.state === state ? job.rowId : []))
      const listed = lists.oldest(name, state, all.length + 1)
      const count = lists.countsOf(name)[i]
      if (listed.join() !== filed.join() || count !== filed.length)
        yield `the ${state} jobs of ${name} are [${filed}], and their list has [${listed}] and counts ${count}`
      const attributesList = new Set(listed.map((rowId) => context.state.jobs.attributesAt(rowId)))
      for (const attributes of lists.listOf(name, state)?.countsByAttributes.keys() ?? [])
        if (!attributesList.has(attributes))
          yield `the list of the ${state} jobs of ${name} counts a kind that no row has: ${attributes.topic}`
    }
}

/** The row has its state from reports. A new leader would have it from delays and groups. */
function whyMisfiled(
  { jobs }: EngineContext,
  { groups, sweep }: JobQueryParts,
  job: JobRow,
  nowMs: number,
): string | undefined {
  // The next tick finds that it is due.
  if (job.state === 'delayed' && job.stage === 'delayed' && job.dueMs <= nowMs) return undefined
  if (groups.of(job.attributes.group).notesOf(job.offset).isDying) return undefined
  const textOf = ({ state, attempt, dueMs }: JobRow) => `${state} at attempt ${attempt} until ${Math.max(dueMs, nowMs)}`
  const [stored, found] = [job, isPassing(job) ? jobs.after(job, sweep.restore(job), nowMs) : job].map(textOf)
  return stored === found ? undefined : `its row says ${stored}, and its message ${found}`
}

/** Another group than a queue may be moved back, and then dispatches the messages of ended jobs again. */
function whyNotEnded({ state }: EngineContext, { stage, offset, attributes }: Job): string | undefined {
  const group = state.groups.get(attributes.group)
  if (group === undefined || !jobRulesOf(attributes.group).ownsMessages || (stage !== 'done' && stage !== 'dead'))
    return undefined
  // After a late finish another worker may still have the message, which is then cancelled.
  const isStopping = stage === 'done' && state.cancelled.of(attributes.group)?.has(offset)
  if (!isStopping && (group.open.has(offset) || group.waiting.has(offset))) return 'its message is unfinished'
  return stage === 'done' && group.dead.has(offset) ? 'its message is dead' : undefined
}

function whyStranded({ state, jobs }: EngineContext, groups: GroupPort, job: Job, nowMs: number): string | undefined {
  const { rowId, offset, stage, wait, attributes } = job
  if (stage === 'delayed') return state.delays.dueMsOf(rowId) === undefined ? 'has no due time' : undefined
  const blocks = (child?: Job) => isOpen(child) || (wait!.onChildFailure && hasFailed(child))
  if (stage === 'blocked' && jobs.parents.isDoomed(job)) return 'should have died of a child'
  if (stage === 'blocked')
    return wait!.after.some((child) => blocks(state.jobs.get(child))) ? undefined : 'has no open child'
  return groups.of(attributes.group).whyStranded(attributes.topic, offset, nowMs)
}
