import {
  isDueWait,
  isJobEnd,
  isOfQueue,
  JOB_STATES,
  type JobState,
  type JobWaitFacts,
  type JobWaitReason,
  type QueueWait,
} from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { SortedJobs } from '../../job-table/sorted-jobs.js'
import { JOB_ATTRIBUTES_COUNTED_MAX, JOB_SAMPLE_MAX, JOB_SAMPLE_MIN } from '../../limits.js'
import { isOpen } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { recentFailuresOf } from '../operating/job-errors.js'
import { AttributeCounts } from './attribute-counts.js'
import { JobReasons } from './job-reasons.js'
import { type CountedWait, causeOf, countWaits } from './wait-counts.js'

const OPEN_STATES = JOB_STATES.filter((state) => !isJobEnd(state))

/** These are no fault while a plan holds the job back anyway. */
const ORDINARY: readonly JobWaitReason[] = ['key', 'name', 'limit', 'rate', 'busy']

/** How far a wait is followed from job to job: behind a key, whose first job waits for a name, and so on. */
const HOLDERS_MAX = 3

/** Number of tenants, kinds and priorities outside of planned holds whose oldest job is in each sample. */
const FREE_ATTRIBUTES_SAMPLED = 10

/** Factor by which a sample grows if its jobs wait for different reasons. */
const SAMPLE_GROWTH = 6

type JobList = Omit<SortedJobs, 'add' | 'delete' | 'retime'>

/** The waits of all jobs in a list. */
interface Estimate {
  readonly waits: readonly CountedWait[]
  /** Number of jobs that were examined. */
  readonly rowsChecked: number
  /** Whether the jobs that were not examined may wait for several reasons. */
  readonly isMixed: boolean
}

/** Reports why the jobs of queues wait. It checks no permissions, and waits for no commit. */
export class QueueWaitReasons {
  readonly #context: EngineContext
  readonly #groups: GroupPort

  constructor(context: EngineContext, groups: GroupPort) {
    this.#context = context
    this.#groups = groups
  }

  /** By id, for those of the jobs that are open and in this queue. */
  ofJobs(group: string, ids: readonly string[], nowMs: number): Map<string, JobWaitFacts> {
    const { jobs } = this.#context
    const waits = this.#withPlans(
      group,
      ids.flatMap((id) => jobs.stored.rowIdOf(id) ?? []),
      nowMs,
    )
    return new Map(waits.map(([rowId, wait]) => [jobs.idOf(rowId)!, wait]))
  }

  /**
   * The entries of {@link countWaits}. Due jobs come first, then the longest wait.
   * @param jobsWanted  how many jobs of a state to examine even if they wait alike, within the limits of a sample
   */
  ofQueue(group: string, nowMs: number, jobsWanted: number = JOB_SAMPLE_MAX): QueueWait[] {
    const { jobs } = this.#context
    const counted = OPEN_STATES.flatMap(
      (state) => this.#ofState(group, state, nowMs, Math.max(JOB_SAMPLE_MIN, jobsWanted)) ?? [],
    )
    const checkedAt = counted.reduce((sum, { rowsChecked }) => sum + rowsChecked, 0)
    const isExact = checkedAt >= (jobs.stored.ofGroup(group)?.open.size ?? 0)
    return countWaits(counted.flatMap(({ waits }) => waits))
      .map(({ rowId, ...wait }) => ({ ...wait, isExact, job: jobs.idOf(rowId), ...this.#errorOf(rowId, wait) }))
      .sort((a, b) => Number(isDueWait(b)) - Number(isDueWait(a)) || a.since - b.since)
  }

  #errorOf(rowId: number, { reason, postponements }: JobWaitFacts): Pick<QueueWait, 'error'> | undefined {
    if (reason !== 'retry' || postponements !== undefined) return undefined
    const { attributes, offset } = this.#context.jobs.get(rowId)!
    const last = recentFailuresOf(this.#context.state, attributes.group, offset).at(-1)
    return last && { error: last.error }
  }

  /** Takes a larger sample while the last one is mixed, or could hide a fault. Undefined: no job has this state. */
  #ofState(group: string, state: JobState, nowMs: number, size: number): Estimate | undefined {
    const list = this.#context.jobs.states.listOf(group, state)
    if (list === undefined || list.count === 0) return undefined
    if (size < Math.min(list.count, JOB_SAMPLE_MAX) && this.#mayNeedOperator(group, state, nowMs))
      return this.#ofState(group, state, nowMs, JOB_SAMPLE_MAX)
    const estimate = this.#estimate(group, state, list, nowMs, Math.min(size, JOB_SAMPLE_MAX))
    return estimate.isMixed && size < JOB_SAMPLE_MAX
      ? this.#ofState(group, state, nowMs, SAMPLE_GROWTH * size)
      : estimate
  }

  /** Whether a few jobs in this state may wait for an operator. A kind without a worker is in every sample anyway. */
  #mayNeedOperator(group: string, state: JobState, nowMs: number): boolean {
    if (state === 'blocked') return this.#context.jobs.parents.withFailedChild(group) !== undefined
    return this.#context.state.groups.get(group) !== undefined && this.#groups.of(group).waitsOf([], nowMs).hasFault
  }

  #estimate(group: string, state: JobState, list: JobList, nowMs: number, size: number): Estimate {
    const { stored } = this.#context.jobs
    const sample = new Map(list.sample(size))
    const scaled = () =>
      this.#withPlans(group, [...sample.keys()], nowMs).map(([rowId, wait]) => ({
        rowId,
        count: sample.get(rowId)!,
        ...wait,
      }))
    if (sample.size === list.count) return { waits: scaled(), rowsChecked: sample.size, isMixed: false }

    // The sample has all jobs up to this one.
    const headEnd = [...sample.keys()][(size >> 1) - 1]!
    const mayBeDue = state !== 'blocked' && state !== 'delayed'
    // Alerts need the job that was due first.
    const oldest = mayBeDue ? [this.#firstDue(group, list, nowMs), ...this.#oldestUnplanned(group, list, nowMs)] : []
    for (const rowId of state === 'blocked' ? [this.#stoppedParent(group)] : oldest) {
      if (rowId === undefined || sample.has(rowId)) continue
      const shared = sample.entries().find(([, each]) => each > 1)
      if (shared !== undefined) sample.set(shared[0], shared[1] - 1).set(rowId, 1)
    }
    const isCounted = mayBeDue && list.countsByAttributes.size <= JOB_ATTRIBUTES_COUNTED_MAX
    const attributeCounts = isCounted ? new AttributeCounts(list.countsByAttributes, stored) : undefined
    const rare = attributeCounts?.rareIn(sample, size) ?? []
    // The first job with some attributes tells its longest wait. Workers may have that one, so the last stands for the
    // others.
    for (const rowId of list.endsOf(rare, 'last')) sample.set(rowId, Math.max(2, sample.get(rowId) ?? 0))
    for (const rowId of list.endsOf(rare, 'first')) sample.set(rowId, sample.get(rowId) ?? 1)
    const waits = scaled()
    // A single job that a worker has fetched says nothing about the next ones.
    const later = waits.filter(
      ({ rowId, count, worker }) => rowId === headEnd || (rowId > headEnd && (count > 1 || !worker)),
    )
    const isMixed = !attributeCounts?.explain(later) && new Set(later.map(causeOf)).size > 1
    return { waits: attributeCounts?.weigh(waits) ?? waits, rowsChecked: sample.size, isMixed }
  }

  #firstDue(group: string, list: JobList, nowMs: number): number | undefined {
    const dueMsOf = ({ reason, until, since }: JobWaitFacts) => (reason === 'retry' ? until! : since)
    return list.earliest((rowIds) => this.ofRows(group, rowIds, nowMs).map(([rowId, wait]) => [rowId, dueMsOf(wait)]))
  }

  /** A blocked job that waits for a dead or cancelled child. */
  #stoppedParent(group: string): number | undefined {
    const { jobs } = this.#context
    const rowIds = jobs.parents.withFailedChild(group)?.values().take(JOB_SAMPLE_MAX)
    return rowIds?.find(
      (rowId) => jobs.get(rowId)?.state === 'blocked' && jobs.parents.failedChildOf(rowId) !== undefined,
    )
  }

  /** The jobs with which a small backlog may begin that a sample would miss among many planned waits. */
  #oldestUnplanned(name: string, list: JobList, nowMs: number): number[] {
    const group = this.#groups.of(name)
    const planned = group.plannedHolds(nowMs)
    const { sharedAttributes } = this.#context.jobs.stored
    const free = list.oldestAttributes(
      FREE_ATTRIBUTES_SAMPLED,
      (attributes) => !planned?.holds(sharedAttributes.traitsOf(attributes).tenant ?? ''),
    )
    const unread = group.reach.flatMap((offset) => list.find(offset - 1, 1, 1, () => true).found)
    return [...list.endsOf(free, 'first'), ...unread, ...this.#oldestBehindAttempts(name, list)]
  }

  /** The oldest job that waits behind the key of one that runs or has failed, if it is in this list. */
  #oldestBehindAttempts(name: string, list: Pick<SortedJobs, 'find'>): number[] {
    const { jobs } = this.#context
    const oldest = this.#groups.of(name).firstBehindKey((holder) => {
      const state = jobs.ofMessage(name, holder)?.state
      return state === 'inWork' || state === 'retrying'
    })
    if (!Number.isFinite(oldest)) return []
    const rowId = jobs.stored.rowIdAt(oldest)
    return list.find(rowId - 1, 1, 1, (each) => each === rowId).found
  }

  /** Like {@link ofRows}, with `isPlanned`. */
  #withPlans(name: string, rowIds: readonly number[], nowMs: number, depth = 0): [rowId: number, wait: JobWaitFacts][] {
    const { stored } = this.#context.jobs
    const waits = this.ofRows(name, rowIds, nowMs)
    if (waits.length === 0) return waits
    const planned = this.#groups.of(name).plannedHolds(nowMs)
    const holderOf = ({ reason, heldBy }: JobWaitFacts) =>
      heldBy !== undefined && (reason === 'key' || reason === 'name') ? stored.rowIdOf(heldBy) : undefined
    const holders = depth < HOLDERS_MAX ? [...new Set(waits.flatMap(([, wait]) => holderOf(wait) ?? []))] : []
    const ofHolders = new Map<number | undefined, JobWaitFacts>(this.#withPlans(name, holders, nowMs, depth + 1))
    // A job far back in the queue of a key does not know its holder, which is one of these.
    const areAllResting = holders.length > 0 && holders.every((rowId) => isResting(ofHolders.get(rowId)))
    const isPlanned = (rowId: number, wait: JobWaitFacts) => {
      const { reason, tenant, worker, heldBy } = wait
      if (tenant !== undefined && (reason === 'pause' || (reason === 'rate' && planned?.hasFreeWorker))) return true
      if (!ORDINARY.includes(reason) || worker !== undefined) return false
      const attributes = stored.attributesAt(rowId)
      if (attributes && planned?.holds(stored.sharedAttributes.traitsOf(attributes).tenant ?? '')) return true
      return reason === 'key' && heldBy === undefined ? areAllResting : isResting(ofHolders.get(holderOf(wait)))
    }
    return waits.map(([rowId, wait]) => [rowId, isPlanned(rowId, wait) ? { ...wait, isPlanned: true } : wait])
  }

  /** Like {@link ofJobs}, by row id, and without `isPlanned`. */
  ofRows(name: string, rowIds: readonly number[], nowMs: number): [rowId: number, wait: JobWaitFacts][] {
    const { state, jobs } = this.#context
    const group = state.groups.get(name)
    if (rowIds.length === 0 || group === undefined || !isOfQueue(name)) return []
    // A job whose end is about to commit has left its worker, and would seem to wait for one.
    const open = rowIds
      .map((rowId) => jobs.get(rowId))
      .filter((job): job is JobRow => isOpen(job) && job!.attributes.group === name)
    const reasons = new JobReasons(this.#context, this.#groups.of(name), open, nowMs)
    return open.map((job) => [job.rowId, reasons.of(job)])
  }
}

/** Whether a job waits as its application has asked, so that the jobs behind it do too. */
function isResting(wait: JobWaitFacts | undefined): boolean {
  if (wait?.reason === 'children') return wait.heldBy === undefined
  return wait !== undefined && (wait.isPlanned === true || wait.reason === 'delay' || wait.postponements !== undefined)
}
