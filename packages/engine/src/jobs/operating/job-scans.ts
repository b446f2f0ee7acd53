import type { JobSelection, JobState } from '@gomq/protocol'
import { Ranking } from '../../collections/ranking.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { JobChooser, TimeChooser } from '../../job-table/sorted-jobs.js'
import { JOBS_SCANNED_AT_ONCE } from '../../limits.js'

/** A search through the lists of jobs. */
export interface Scan extends Pick<JobSelection, 'isNewestFirst' | 'after'> {
  readonly groups: readonly string[]
  readonly states: readonly JobState[]
  /** Number of jobs that the first portion passes, if that is enough for the caller. */
  readonly limit?: number
  readonly isWanted: JobChooser
  /** Only for ended jobs. Others than those of the wanted times may be visited too. */
  readonly wantsTimes?: TimeChooser
  /** Gets each wanted job once, in the order of adding. @returns whether to go on */
  visit(rowId: number, state: JobState): boolean
}

/** Searches jobs in portions, so that other work goes on. The searches take turns. */
export class JobScans {
  readonly #context: EngineContext
  readonly #waiting: Generator<void>[] = []

  constructor(context: EngineContext) {
    this.#context = context
  }

  /** @param then  called at the end; at once if one portion is enough */
  run(scan: Scan, then: () => void): void {
    this.#advance(this.#portions(scan, then))
  }

  /** Must be called in each turn that the engine has asked for. */
  handleWake(): void {
    const next = this.#waiting.shift()
    if (next !== undefined) this.#advance(next)
  }

  clear(): void {
    this.#waiting.length = 0
  }

  #advance(portions: Generator<void>): void {
    if (!portions.next().done) this.#waiting.push(portions)
    if (this.#waiting.length > 0) this.#context.turns.wake()
  }

  *#portions(scan: Scan, then: () => void): Generator<void> {
    // Many searches may begin in one turn.
    if (scan.limit === undefined) yield
    let after = this.#portion(scan, scan.after, scan.limit)
    for (; after !== undefined; after = this.#portion(scan, after)) yield
    then()
  }

  /** Goes equally far in all lists, so a job that changes its state is not missed. @returns where to go on */
  #portion(
    { groups, states, isNewestFirst, isWanted, wantsTimes, visit }: Scan,
    after: number | null,
    countMax = JOBS_SCANNED_AT_ONCE,
  ): number | undefined {
    const { jobs, options } = this.#context
    const step = isNewestFirst ? -1 : 1
    const lists = groups.flatMap((group) =>
      states.map((state) => ({ state, list: jobs.states.listOf(group, state)! })).filter(({ list }) => list?.count > 0),
    )
    const start = after ?? (isNewestFirst ? Number.POSITIVE_INFINITY : -1)
    const count = Math.min(countMax, options.limits.groupMessagesPerTurn ?? JOBS_SCANNED_AT_ONCE)
    // The list that is furthest behind takes the next stride. So each of the others is at most one stride ahead at the
    // end, which is all that the next portion looks at again.
    const stride = Math.ceil(count / (4 * lists.length))
    const open = new Ranking<(typeof lists)[number]>()
    for (const each of lists) open.set(each, step * start)

    const wanted: { rowId: number; state: JobState }[] = []
    for (let left = count + (lists.length - 1) * stride; left > 0 && open.count > 0;) {
      const behind = open.first!
      const { found, last } = behind.list.find(step * open.lowest!, step, stride, isWanted, wantsTimes)
      for (const rowId of found) wanted.push({ rowId, state: behind.state })
      if (last === undefined) open.delete(behind)
      else {
        open.set(behind, step * last)
        left -= stride
      }
    }
    const end = open.lowest ?? Number.POSITIVE_INFINITY
    if (lists.length > 1) wanted.sort((a, b) => step * (a.rowId - b.rowId))
    const goesOn = wanted.every(({ rowId, state }) => step * rowId > end || visit(rowId, state))
    return goesOn && Number.isFinite(end) ? step * end : undefined
  }
}
