import { GomqError } from '@gomq/protocol'
import { checkChangesJob } from '../../access/job-access.js'
import type { Principal } from '../../access/principal.js'
import type { JobTable } from '../../job-table/job-table.js'
import { ENDED_FLOW_CHILDREN_MAX } from '../../limits.js'
import type { FlowEndedRecord } from '../../state/jobs/ending-jobs.js'
import { isOpen, type Job, needsChildren } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'

/**
 * The descendants that end with a job. The caller must have flushed the pending changes.
 * @returns or the refusal NOT_AUTHORIZED or LIMIT_EXCEEDED
 */
export function endingDescendants(
  jobs: JobTable,
  principal: Principal,
  action: 'cancel' | 'remove',
  root: JobRow,
): JobRow[] | GomqError {
  try {
    const chosen = descendantsOf(jobs, root).filter((job) => action === 'remove' || isOpen(job))
    for (const attributes of new Set(chosen.map((job) => job.attributes)))
      checkChangesJob(principal, attributes, `${action} a flow with`)
    return chosen
  } catch (error) {
    if (error instanceof GomqError) return error
    throw error
  }
}

/**
 * The record that ends {@link endingDescendants}, if there are any. The caller must append it at once, in one atomic
 * unit with the job's own end.
 */
export function flowEnding(jobs: JobTable, chosen: readonly Job[], isRemoval: boolean, by = ''): FlowEndedRecord[] {
  for (const { rowId } of chosen) jobs.parents.soonEnding.add(rowId)
  return chosen.length === 0 ? [] : [{ kind: 'flowEnded', rowIds: chosen.map(({ rowId }) => rowId), isRemoval, by }]
}

/** Those that the flow has not just borrowed, and that no parent outside it needs. Each comes after its parents. */
function descendantsOf(jobs: JobTable, root: JobRow): JobRow[] {
  const found = new Map([[root.rowId, root]])
  const isFree = freeingBy(jobs, (parent) => found.has(parent) || isLeaving(jobs, parent))
  const own = new Set<number>()
  let count = 0
  for (const { wait } of found.values()) {
    if (wait === undefined) continue
    count += wait.after.length
    if (count > ENDED_FLOW_CHILDREN_MAX)
      throw new GomqError(
        'LIMIT_EXCEEDED',
        `the flow has more than ${ENDED_FLOW_CHILDREN_MAX} children, which one call cannot end; nothing is changed; cancel this job alone, and then end each of its children with theirs`,
      )
    const borrowed = new Set(wait.borrowed)
    for (const childRowId of wait.after) {
      if (!borrowed.has(childRowId)) own.add(childRowId)
      const child =
        own.has(childRowId) && !found.has(childRowId) && isFree(childRowId) ? jobs.get(childRowId) : undefined
      if (child !== undefined) found.set(childRowId, child)
    }
  }
  return [...found.values()].slice(1)
}

/** Whether the end of a parent is decided. It holds its children until that has committed, but does not need them. */
export function isLeaving(jobs: JobTable, rowId: number): boolean {
  if (jobs.parents.soonEnding.has(rowId) || jobs.stored.ending.of(rowId)) return true
  const job = jobs.get(rowId)
  return job === undefined || !needsChildren(job)
}

/** Finds out whether all parents of a child go. There may be thousands, so it continues at the one that last stayed. */
function freeingBy(jobs: JobTable, goes: (parent: number) => boolean): (child: number) => boolean {
  const stops = new Map<number, { readonly parent: number; readonly rest: Iterator<number, undefined> }>()
  return (child) => {
    const stop = stops.get(child)
    const rest = stop?.rest ?? jobs.parents.parentsOf(child)[Symbol.iterator]()
    let parent: number | undefined = stop?.parent ?? rest.next().value
    while (parent !== undefined && goes(parent)) parent = rest.next().value
    if (parent !== undefined) stops.set(child, { parent, rest })
    return parent === undefined
  }
}
