import { JOB_STATES, type JobSelection, type JobState } from '@gomq/protocol/internal'
import type { JobKind } from '../state/jobs/job.js'
import type { JobRows } from '../state/jobs/job-rows.js'
import { SortedJobs } from './sorted-jobs.js'

/** Stands for a row whose job is in no list. */
const UNLISTED = 0

/**
 * The jobs of each group by their state, in the order in which they were added. Only the leader has these lists. It
 * files a job each time that it looks at it, and those in work before it answers a question.
 */
export class JobLists {
  readonly #rows: JobRows
  /** For each group one list for each of {@link JOB_STATES}. */
  readonly #byGroup = new Map<string, readonly SortedJobs[]>()
  /** By row: 1 more than the index of its job's list. */
  #places = new Uint8Array(1024)

  constructor(rows: JobRows) {
    this.#rows = rows
  }

  /** Files a committed job. @param state  undefined: it is about to be forgotten */
  set(key: number, kind: JobKind, state: JobState | undefined): void {
    const row = this.#rows.rowOfKey(key)
    if (row >= this.#places.length) {
      const places = new Uint8Array(2 * row)
      places.set(this.#places)
      this.#places = places
    }
    const known = this.#places[row]!
    const place = state === undefined ? UNLISTED : JOB_STATES.indexOf(state) + 1
    if (known === place) return
    this.#places[row] = place
    let lists = this.#byGroup.get(kind.group)
    if (lists === undefined) this.#byGroup.set(kind.group, (lists = JOB_STATES.map(() => new SortedJobs())))
    if (known !== UNLISTED) lists[known - 1]!.delete(key)
    if (place !== UNLISTED) lists[place - 1]!.add(key, kind)
    else if (lists.every(({ count }) => count === 0)) this.#byGroup.delete(kind.group)
  }

  /** One number for each of {@link JOB_STATES}. @param isWanted  if given, each job of the group is looked at */
  countsOf(group: string, isWanted?: (kind: JobKind) => boolean): number[] {
    const lists = this.#byGroup.get(group)
    return lists?.map((list) => (isWanted ? list.countOf(isWanted) : list.count)) ?? JOB_STATES.map(() => 0)
  }

  /** The state in whose list a job is; undefined: it is in none. */
  stateOf(key: number): JobState | undefined {
    return JOB_STATES[(this.#places[this.#rows.rowOfKey(key)] ?? UNLISTED) - 1]
  }

  /** See {@link SortedJobs.byKind}. */
  byKind(group: string, state: JobState): ReturnType<SortedJobs['byKind']> {
    return this.#byGroup.get(group)?.[JOB_STATES.indexOf(state)]?.byKind() ?? new Map()
  }

  /** The keys of a page of jobs, in the order of the selection. */
  find(
    group: string,
    { states, isNewestFirst, after, limit }: Omit<JobSelection, 'kind' | 'tenant'>,
    isWanted: (kind: JobKind) => boolean = () => true,
  ): number[] {
    const [step, start] = isNewestFirst ? ([-1, Number.POSITIVE_INFINITY] as const) : ([1, -1] as const)
    return (this.#byGroup.get(group) ?? [])
      .filter((_, i) => states.length === 0 || states.includes(JOB_STATES[i]!))
      .flatMap((list) => list.find(after ?? start, step, limit, isWanted))
      .sort((a, b) => step * (a - b))
      .slice(0, limit)
  }
}
