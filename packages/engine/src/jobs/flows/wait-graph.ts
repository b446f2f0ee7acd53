import { isDelayed } from '@gomq/protocol'
import { idOfKey, idOfName } from '../../job-table/exclusive-jobs.js'
import type { JobTable } from '../../job-table/job-table.js'
import { needsChildren } from '../../state/jobs/job.js'
import type { NewJob } from '../adding/job-duplicates.js'
import { oldPlaceOf } from './resume-in-place.js'

/** The place of a job that is not in the queue yet. */
const NO_PLACE = 2 ** 53

/** The `rowId` of a stored job, or a job that the request adds. */
export type JobRef = number | NewJob

/** What one request is about to change. */
interface Request {
  /** The children of each job that it suspends or adds. */
  readonly children: ReadonlyMap<JobRef, readonly JobRef[]>
  /** The jobs that it suspends with `exclusive`. */
  readonly keepers: readonly number[]
  /** As in `Exclusion`; undefined: the job has no key. */
  keyHashOf(job: JobRef): number | undefined
}

/**
 * Which jobs would wait for which after a request. A job waits for:
 *
 * - its children, unless it runs. Dead ones count, because they may be retried;
 * - an exclusive job that keeps its key or its `unique` name, unless it is a descendant of that job;
 * - an exclusive job that keeps the name of a job which is ahead of it in its key.
 *
 *       Ann pays Bob -> credit Bob -> Bob pays Ann -> credit Ann -> Ann pays Bob
 *                 child          key             child         key
 *
 * A search visits only the flows that wait for each other, and no other job of their queues or keys.
 */
export class WaitGraph {
  readonly #jobs: JobTable
  readonly #request: Request
  readonly #newParents = new Map<JobRef, JobRef[]>()
  /** By lock, the jobs that begin to keep it. */
  readonly #newHolders = new Map<string | undefined, number[]>()
  /** Like `ExclusiveJobs.namesakesWith`, for the names that the request adds or begins to keep. */
  readonly #newNamesakes = new Map<string | undefined, JobRef[]>()

  constructor(jobs: JobTable, request: Request) {
    this.#jobs = jobs
    this.#request = request
    for (const [parent, children] of request.children) {
      for (const child of children) append(this.#newParents, child, parent)
      if (typeof parent === 'object' && parent.name) append(this.#newNamesakes, this.#locksOf(parent).key, parent)
    }
    for (const keeper of request.keepers) {
      const { attributes, name } = jobs.get(keeper)!
      for (const lock of Object.values(this.#locksOf(keeper))) append(this.#newHolders, lock, keeper)
      for (const { rowId } of name ? jobs.withName(attributes.group, name) : [])
        append(this.#newNamesakes, this.#locksOf(rowId).key, rowId)
    }
  }

  /** A path from a job that suspends to itself, in which each job waits for the next; undefined: there is none. */
  cycleThrough(start: number): JobRef[] | undefined {
    const { exclusive } = this.#jobs
    const flow = this.#withAncestors(start)
    const isKeeper = (job: JobRef) =>
      typeof job === 'number' && (exclusive.has(job) || this.#request.keepers.includes(job))
    // A job may have thousands of descendants, but has few ancestors.
    return [...flow].some(isKeeper)
      ? pathBack(start, (job) => this.#awaitedBy(job))?.reverse()
      : pathBack(start, (job) => this.#parentsOf(job))
  }

  *#awaitedBy(job: JobRef): Generator<JobRef> {
    const row = typeof job === 'number' ? this.#jobs.get(job) : undefined
    if (typeof job === 'number' && (row === undefined || !needsChildren(row))) return
    yield* this.#request.children.get(job) ?? (row?.state === 'inWork' ? [] : (row?.wait?.after ?? []))
    const { key, name } = this.#locksOf(job)
    const ofKey = this.#keepersAgainst(job, key)
    yield* ofKey
    yield* this.#keepersAgainst(job, name)
    if (key === undefined) return
    for (const other of [...this.#jobs.exclusive.namesakesWith(key), ...(this.#newNamesakes.get(key) ?? [])]) {
      if (!this.#isAhead(other, job) || this.#keepersAgainst(other, key).length > ofKey.length) continue
      // The other job lends a free key to the flow for which it waits. It cannot lend a key that is only borrowed.
      const isBorrowed = ofKey.length < this.#holdersOf(key).length
      for (const keeper of this.#keepersAgainst(other, this.#locksOf(other).name))
        if (isBorrowed || !this.#withAncestors(job).has(keeper)) yield keeper
    }
  }

  /** Whether the first job has its place in the queue, and the second has a later place or none yet. */
  #isAhead(first: JobRef, second: JobRef): boolean {
    const isQueued = typeof first === 'object' || this.#jobs.get(first)?.stage === 'queued'
    return isQueued && this.#placeOf(first) < this.#placeOf(second)
  }

  #placeOf(job: JobRef): number {
    // The jobs of the request follow all stored ones.
    if (typeof job === 'object') return isDelayed(job.batch) ? NO_PLACE : NO_PLACE / 2 + job.index
    const row = this.#jobs.get(job)!
    if (row.stage === 'blocked') return oldPlaceOf(this.#jobs.stored, row) ?? NO_PLACE
    return row.stage === 'delayed' ? NO_PLACE : row.offset
  }

  /** The holders of a lock that must end before the job may use it. */
  #keepersAgainst(job: JobRef, lock: string | undefined): number[] {
    const holders = this.#holdersOf(lock)
    if (holders.length === 0) return holders
    const flow = this.#withAncestors(job)
    return holders.slice(holders.findLastIndex((holder) => flow.has(holder)) + 1)
  }

  /** Each later one has borrowed the lock from the one before. */
  #holdersOf(lock: string | undefined): number[] {
    if (lock === undefined) return []
    return [...this.#unchanged(this.#jobs.exclusive.holdersOf(lock)), ...(this.#newHolders.get(lock) ?? [])]
  }

  #locksOf(job: JobRef): { readonly key: string | undefined; readonly name: string | undefined } {
    const row = typeof job === 'number' ? this.#jobs.get(job)! : { attributes: job, name: job.name }
    const [{ group }, hash] = [row.attributes, this.#request.keyHashOf(job)]
    return { key: hash === undefined ? hash : idOfKey(group, hash), name: row.name && idOfName(group, row.name) }
  }

  #withAncestors(job: JobRef): ReadonlySet<JobRef> {
    const found = new Set([job])
    for (const each of found) for (const parent of this.#parentsOf(each)) found.add(parent)
    return found
  }

  #parentsOf(child: JobRef): JobRef[] {
    const stored = typeof child === 'number' ? this.#unchanged(this.#jobs.parents.parentsOf(child)) : []
    return [...stored, ...(this.#newParents.get(child) ?? [])]
  }

  /** A job that suspends now gives up its former children and locks. */
  #unchanged(rowIds: Iterable<number>): number[] {
    return [...rowIds].filter((rowId) => !this.#request.children.has(rowId))
  }
}

/** A path from a job to itself, in which each job is among the `next` of the following one; undefined: none. */
function pathBack(start: JobRef, next: (job: JobRef) => Iterable<JobRef>): JobRef[] | undefined {
  const reachedFrom = new Map([[start, start]])
  for (const job of reachedFrom.keys())
    for (const other of next(job)) {
      if (!reachedFrom.has(other)) reachedFrom.set(other, job)
      if (other !== start) continue
      const path = [start, job]
      while (path.at(-1) !== start) path.push(reachedFrom.get(path.at(-1)!)!)
      return path
    }
  return undefined
}

function append<Key, Value>(lists: Map<Key, Value[]>, key: Key, value: Value): void {
  if (!lists.get(key)?.push(value)) lists.set(key, [value])
}
