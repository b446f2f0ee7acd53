import type { CommittedState } from '../committed-state.js'
import { isOpen, NO_DETAIL } from './job.js'

/** Where the log has the named steps of a job, and the results of its calls. */
export interface StepLocations {
  /** Of the records of the steps, ascending. */
  readonly offsets: readonly number[]
  /** By id, the children that are done, each with the offset of its result; null: it has returned nothing. */
  readonly resultsAt: ReadonlyMap<string, number | null>
  /** The ids of the children that have not ended. */
  readonly open: ReadonlySet<string>
}

/** By row id, for each job that has named steps. */
export function stepLocationsIn(state: CommittedState): Map<number, StepLocations> {
  const { jobs } = state
  const found = new Map<number, StepLocations>()
  for (const rowId of jobs.outputs.rowIdsWithSteps()) {
    const children = jobs.get(rowId)!.wait?.after.flatMap((child) => jobs.get(child) ?? []) ?? []
    const done = children.filter((child) => child.stage === 'done' && !state.isErased(child))
    found.set(rowId, {
      offsets: jobs.outputs.offsetsOf(rowId, true),
      resultsAt: new Map(done.map(({ rowId, detail }) => [jobs.idOf(rowId)!, detail === NO_DETAIL ? null : detail])),
      open: new Set(children.filter(isOpen).map((child) => jobs.idOf(child.rowId)!)),
    })
  }
  return found
}
