import { countOf, pairsOf } from '../../flat-ranges.js'
import { ScatteredOffsets } from '../../scattered-offsets.js'
import type { JobsOfGroup } from '../job-port.js'
import type { Need } from './need.js'

/** Messages for which the same members are fit. Jobs also have the same priority. */
interface Line {
  readonly name: string
  readonly need: Need
  readonly priority: number
  readonly offsets: ScatteredOffsets
}

/**
 * Messages that were next in line when no member was fit for them. They count as handed out and given back, so that
 * they do not block others.
 */
export class SetAside {
  count = 0
  readonly #jobs: JobsOfGroup
  readonly #lines = new Map<string, Line>()

  constructor(jobs: JobsOfGroup) {
    this.#jobs = jobs
  }

  /** @param ranges  half-open ranges of offsets, of one priority */
  add(need: Need, ranges: readonly number[]): void {
    const priority = this.#priorityOf(ranges[0]!)
    const name = `${priority} ${need.isSuspect} ${need.kind ?? need.topic}`
    let line = this.#lines.get(name)
    if (line === undefined) this.#lines.set(name, (line = { name, need, priority, offsets: new ScatteredOffsets() }))
    for (const [from, to] of pairsOf(ranges)) line.offsets.add(from, to)
    this.count += countOf(ranges)
  }

  /**
   * Removes and returns the first messages of each line, as many as `wantedOf` returns for it.
   * @param before  only of the lines whose turn comes before that of this job
   * @returns half-open ranges of offsets
   */
  take(wantedOf: (need: Need) => number, before?: number): number[] {
    const taken: number[][] = []
    const priority = before === undefined ? 0 : this.#priorityOf(before)
    for (const line of this.#lines.values()) {
      if (before !== undefined && (line.priority - priority || before - line.offsets.min!) < 0) continue
      const wanted = wantedOf(line.need)
      if (wanted > 0) taken.push(this.#remove(line, 0, line.offsets.reach(0, Number.POSITIVE_INFINITY, wanted)))
    }
    return taken.flat()
  }

  /** Removes a message. @returns whether it was here */
  delete(offset: number): boolean {
    for (const line of this.#lines.values()) if (this.#remove(line, offset, offset + 1).length > 0) return true
    return false
  }

  #remove({ name, offsets }: Line, from: number, to: number): number[] {
    const removed = offsets.within(from, to)
    offsets.remove(from, to)
    this.count -= countOf(removed)
    if (offsets.min === undefined) this.#lines.delete(name)
    return removed
  }

  #priorityOf(offset: number): number {
    return this.#jobs.traitsAt(offset)?.priority ?? 0
  }
}
