import type { JobState } from '@gomq/protocol/internal'
import type { ConsumerGroups } from '../../groups/consumer-groups.js'
import type { GroupWork } from '../../groups/group-work.js'
import type { Job, JobKind } from '../../state/jobs/job.js'
import type { Jobs } from '../../state/jobs/jobs.js'
import type { JobReports } from './job-reports.js'

/** What a parent still waits for comes first. */
const ORDER: readonly JobState[] = ['inWork', 'retrying', 'queued', 'blocked', 'delayed', 'dead', 'cancelled', 'done']

/** A job in the `after` of another. */
export interface Child {
  readonly key: number
  readonly state: JobState
  /** Ascends through the list, so a page can begin after it. */
  readonly place: number
}

/** The kept children of a job, by state and then in the order of its `after`. A child that is named twice is one. */
export function childrenOf(
  parent: Job,
  isWanted: (kind: JobKind) => boolean,
  { jobs, groups, reports }: { readonly jobs: Jobs; readonly groups: ConsumerGroups; readonly reports: JobReports },
): Child[] {
  const keys = [...new Set(parent.wait?.after)]
  const held = new Map<string, GroupWork['held'] | undefined>()
  const children = keys.flatMap((key, index) => {
    const job = jobs.get(key)
    if (job === undefined || !isWanted(job.kind)) return []
    const { group } = job.kind
    if (!held.has(group)) held.set(group, groups.workOf(group)?.held)
    // Asking every worker for each of thousands of children would take too long.
    const { state } = reports.phaseOf(job, held.get(group)?.has(job.offset) ? undefined : null)
    return { key, state, place: ORDER.indexOf(state) * keys.length + index }
  })
  return children.sort((a, b) => a.place - b.place)
}
