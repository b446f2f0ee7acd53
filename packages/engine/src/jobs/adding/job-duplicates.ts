import { laneOf, publishedTopicOf, splitJobDefaults, valueAt } from '@gomq/protocol'
import type { IdFilter } from '../../dedupe/id-filter.js'
import { type JobTable, nameIn } from '../../job-table/job-table.js'
import type { Job } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { JobBatch } from './job-batch.js'

const NO_CHILDREN: readonly string[] = []

/** A job of a transaction. */
export interface NewJob {
  readonly id: string
  /** Its place among the jobs of the transaction. */
  readonly index: number
  readonly group: string
  readonly topic: string
  /** Its `unique` name. */
  readonly name: string | undefined
  /** Its message is at `position` in `batch`. */
  readonly batch: Uint8Array
  readonly position: number
  /** The ids of its children. */
  readonly after: readonly string[]
  /**
   * What it repeats: an earlier job of the transaction, or the offset of a stored message or job; -1 for a plain
   * message of the transaction, a removed job, or a child without a counterpart in the earlier flow.
   * Undefined: it is stored.
   */
  earlier: NewJob | number | undefined
  /** Whether it must be taken out of its batch. False for a duplicate by `dedupeId`, which the id filter takes out. */
  isLeftOut: boolean
  /** Whether the job that it repeats gets its payload. */
  isReplacing: boolean
}

/** What {@link findDuplicates} compares the jobs with. */
export interface KnownJobs {
  readonly jobs: JobTable
  readonly ids: IdFilter
  /** When the client first sent the transaction. */
  readonly sentMs: number
  /** The open jobs that hold a name against a new job of this topic, the newest first. */
  holdersOf(group: string, name: string, topic: string): JobRow[]
  /** Whether the transaction itself may end this job, which frees its name. */
  isEnding(job: Job): boolean
  /** Whether a worker may be running this open job, or has suspended it. */
  mayRun(job: Job): boolean
  /** Whether the payload of a new job can take the place of that of an earlier one with its name. */
  mayReplace(earlier: JobRow | NewJob, job: NewJob): boolean
}

/**
 * Decides which jobs of a transaction are duplicates, and changes nothing. A flow is a duplicate as a whole: a child in
 * the transaction is left out if all its parents there are duplicates or left out.
 *
 * @returns the jobs by id, in the order of the transaction
 */
export function findDuplicates(given: readonly JobBatch[], known: KnownJobs): Map<string, NewJob> {
  const all = withOwnDuplicates(given, known)
  if (!given.some(({ jobs }) => jobs?.after?.length)) return all
  /** For the children of duplicates: the job that has their place in the earlier flow. */
  const counterparts = new Map<string, NewJob | number>()
  const needed = new Set<string>()
  // Children and repeated jobs come before the jobs that name them.
  for (const job of [...all.values()].reverse()) {
    const counterpart = needed.has(job.id) ? undefined : counterparts.get(job.id)
    if (counterpart !== undefined) {
      // The job that it repeats by itself may be left out too, unless it is stored already.
      if (typeof job.earlier !== 'number') job.earlier = counterpart
      if (job.earlier === counterpart) job.isReplacing = false
      job.isLeftOut = true
    }
    if (typeof job.earlier === 'object') needed.add(job.earlier.id)
    if (job.earlier === undefined) for (const id of job.after) needed.add(id)
    else matchChildren(job, all, known.jobs, counterparts)
  }
  return all
}

/** The jobs, each with what it repeats by its own id, name or `dedupeId`. */
function withOwnDuplicates(given: readonly JobBatch[], known: KnownJobs): Map<string, NewJob> {
  const all = new Map<string, NewJob>()
  const byName = new Map<string, NewJob>()
  const byDedupeId = new Map<string, NewJob | -1>()
  for (const { batch, topic: storedTopic, ids, jobs, isRelayed } of given) {
    const topic = publishedTopicOf(batch, storedTopic)
    const holderOf = (dedupeId: string, own: NewJob | -1) => {
      const key = `${laneOf(topic)}\0${dedupeId}`
      const holder = ids!.isReplacing
        ? undefined
        : (byDedupeId.get(key) ?? known.ids.holderOf(laneOf(topic), dedupeId, known.sentMs))
      if (holder === undefined) byDedupeId.set(key, own)
      return holder
    }
    if (jobs === null) {
      for (const dedupeId of ids?.ids ?? []) holderOf(dedupeId, -1)
      continue
    }
    const { group, names, after, isUniqueWhileWaiting, sharesName, isReplacing, columns } = jobs
    for (let i = 0; i < jobs.ids.length; i++) {
      const id = jobs.ids[i]!
      const name = names?.[i] ?? undefined
      const job: NewJob = {
        id,
        index: all.size,
        group,
        topic: columns ? valueAt(columns.topics, i) : topic,
        name,
        batch,
        position: i,
        after: after ?? NO_CHILDREN,
        earlier:
          known.jobs.withId(id)?.rowId ?? (isRelayed && known.ids.isRemoved(group, id, known.sentMs) ? -1 : undefined),
        isLeftOut: false,
        isReplacing: false,
      }
      if (job.earlier === undefined && name !== undefined) {
        const holders = known.holdersOf(group, name, topic).filter((each) => !known.isEnding(each))
        // Only the newest job may be replaced, or an older payload would run after this one.
        const named =
          byName.get(nameIn(group, name)) ??
          holders.find((each) => isReplacing || !isUniqueWhileWaiting || !known.mayRun(each))
        if (named !== undefined && !sharesName && (!isReplacing || known.mayReplace(named, job))) {
          job.earlier = 'rowId' in named ? named.rowId : named
          job.isReplacing = isReplacing === true
        }
        if (job.earlier === undefined) byName.set(nameIn(group, name), job)
      }
      job.isLeftOut = job.earlier !== undefined
      if (!job.isLeftOut && ids?.ids[i]) job.earlier = holderOf(ids.ids[i]!, job)
      all.set(id, job)
    }
  }
  return all
}

/** Finds for each child of a duplicate the job that has its place, its group and its topic in the earlier flow. */
function matchChildren(
  { earlier, after }: NewJob,
  all: ReadonlyMap<string, NewJob>,
  jobs: JobTable,
  counterparts: Map<string, NewJob | number>,
): void {
  if (after.length === 0) return
  const theirs =
    typeof earlier === 'object'
      ? earlier.after.map((id) => all.get(id) ?? jobs.withId(id)?.rowId)
      : jobs.get(earlier!)?.wait?.after
  for (const [i, id] of after.entries()) {
    const child = all.get(id)
    if (child === undefined) continue
    const other = theirs?.length === after.length ? theirs[i] : undefined
    const attributes = typeof other === 'number' ? jobs.get(other)?.attributes : other
    const isAlike = attributes?.group === child.group && splitJobDefaults(attributes.topic).own === child.topic
    const isBefore = typeof other !== 'object' || other.index < child.index
    counterparts.set(id, isAlike && isBefore ? other! : (counterparts.get(id) ?? -1))
  }
}
