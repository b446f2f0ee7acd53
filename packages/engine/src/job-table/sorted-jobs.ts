import { invariant } from '@gomq/protocol'
import { firstFrom } from '../collections/flat-ranges.js'
import type { JobAttributes } from '../state/jobs/job.js'

/** Most jobs in one chunk. Adding or deleting a job moves half as many on average. */
const CHUNK_JOBS_MAX = 512
/** Most chunks that one search for the earliest job reads, so that it does not hold up the broker. */
const EARLIEST_CHUNKS_MAX = 4

/** Whether the job with this row id and these attributes is wanted. */
export type JobChooser = (rowId: number, attributes: JobAttributes) => boolean

/** Whether any job with a time in this closed range may be wanted. */
export type TimeChooser = (earliestMs: number, latestMs: number) => boolean

/** The times of those of some jobs that have one. */
type TimesOf = (rowIds: readonly number[]) => [rowId: number, timeMs: number][]

interface Chunk {
  readonly rowIds: number[]
  readonly attributesList: JobAttributes[]
  /** Lower bound of the times of its jobs. */
  earliestMs: number
  /** Upper bound, in a list of ended jobs. */
  latestMs: number
}

/** The jobs with the same attributes. When the job at an end has left, the row id stays as a bound. */
interface OfAttributes {
  count: number
  first: number
  last: number
  hasFirst: boolean
  hasLast: boolean
}

/**
 * The row ids of jobs in ascending order, each with its attributes, so that a list is filtered without looking at rows.
 */
export class SortedJobs {
  /** None is empty. */
  readonly #chunks: Chunk[] = []
  readonly #byAttributes = new Map<JobAttributes, OfAttributes>()
  readonly #earliestMsOf: (rowId: number) => number
  #count = 0

  /** @param earliestMsOf  gives the bound of {@link add} again, for a job in the list */
  constructor(earliestMsOf: (rowId: number) => number = () => 0) {
    this.#earliestMsOf = earliestMsOf
  }

  get count(): number {
    return this.#count
  }

  /** The number of jobs for each set of attributes that has some. */
  get countsByAttributes(): ReadonlyMap<JobAttributes, { readonly count: number }> {
    return this.#byAttributes
  }

  /**
   * @param rowId  must not be here yet
   * @param earliestMs  lower bound of the job's time, for {@link earliest}
   */
  add(rowId: number, attributes: JobAttributes, earliestMs = 0): void {
    this.#count++
    this.#countIn(rowId, attributes)
    const last = this.#chunks.at(-1)
    const isNewest = last === undefined || rowId > last.rowIds.at(-1)!
    if (last === undefined || (isNewest && last.rowIds.length >= CHUNK_JOBS_MAX / 2))
      return this.#append({ rowIds: [rowId], attributesList: [attributes], earliestMs, latestMs: earliestMs })
    const index = isNewest ? this.#chunks.length - 1 : this.#chunkIndexOf(rowId)
    const chunk = this.#chunks[index]!
    const { rowIds, attributesList } = chunk
    chunk.earliestMs = Math.min(chunk.earliestMs, earliestMs)
    chunk.latestMs = Math.max(chunk.latestMs, earliestMs)
    if (rowId > rowIds.at(-1)!) {
      rowIds.push(rowId)
      attributesList.push(attributes)
    } else {
      const at = firstFrom(rowIds, rowId)
      invariant(rowIds[at] !== rowId, 'a list has each job once')
      rowIds.splice(at, 0, rowId)
      attributesList.splice(at, 0, attributes)
    }
    if (rowIds.length <= CHUNK_JOBS_MAX) return
    const half = CHUNK_JOBS_MAX / 2
    // Both halves are copies, because an array that was cut keeps its memory.
    const part = (from: number, to?: number) => {
      const times = rowIds.slice(from, to).map(this.#earliestMsOf)
      const [earliestMs, latestMs] = [Math.min(...times), Math.max(...times)]
      return { rowIds: rowIds.slice(from, to), attributesList: attributesList.slice(from, to), earliestMs, latestMs }
    }
    this.#chunks.splice(index, 1, part(0, half), part(half))
  }

  /** Must be called when the time of a job in this list may have changed. */
  retime(rowId: number, earliestMs: number): void {
    const chunk = this.#chunks[this.#chunkIndexOf(rowId)]!
    chunk.earliestMs = Math.min(chunk.earliestMs, earliestMs)
    chunk.latestMs = Math.max(chunk.latestMs, earliestMs)
  }

  /** @param rowId  must be here */
  delete(rowId: number): void {
    this.#count--
    const index = this.#chunkIndexOf(rowId)
    const { rowIds, attributesList } = this.#chunks[index]!
    const at = firstFrom(rowIds, rowId)
    invariant(rowIds[at] === rowId, 'a job leaves the list that has it')
    this.#countOut(rowId, attributesList[at]!)
    if (rowIds.length === 1) return void this.#chunks.splice(index, 1)
    if (at === 0) {
      rowIds.shift()
      attributesList.shift()
    } else {
      rowIds.splice(at, 1)
      attributesList.splice(at, 1)
    }
  }

  /**
   * Looks at the first `countMax` jobs that follow `after` in a direction.
   * @param step  1: ascending; -1: descending
   * @param wantsTimes  lets it pass over whole chunks
   * @returns the row ids of the wanted ones, and the last row id that was looked at unless the list has ended before
   */
  find(
    after: number,
    step: 1 | -1,
    countMax: number,
    isWanted: JobChooser,
    wantsTimes?: TimeChooser,
  ): { found: number[]; last?: number } {
    const found: number[] = []
    let left = countMax
    for (let index = this.#chunkIndexOf(after); this.#chunks[index] !== undefined; index += step) {
      const { rowIds, attributesList, earliestMs, latestMs } = this.#chunks[index]!
      if (wantsTimes?.(earliestMs, latestMs) === false) continue
      const first = step === 1 ? firstFrom(rowIds, after + 1) : firstFrom(rowIds, after) - 1
      for (let at = first; at >= 0 && at < rowIds.length; at += step) {
        if (isWanted(rowIds[at]!, attributesList[at]!)) found.push(rowIds[at]!)
        if (--left === 0) return { found, last: rowIds[at]! }
      }
    }
    return { found }
  }

  /**
   * At most `countMax` row ids, each with the number of jobs that it stands for. Half of them are the lowest row ids,
   * and the others are spread over the rest.
   */
  sample(countMax: number): [rowId: number, count: number][] {
    const found: [number, number][] = []
    for (let [from, index, base] = [0, 0, 0]; from < this.#count;) {
      const count = 2 * found.length < countMax ? 1 : Math.ceil((this.#count - from) / (countMax - found.length))
      // With even steps, jobs that are added in a pattern could all be missed.
      const place = from + Math.floor(count * ((found.length * Math.SQRT2) % 1))
      while (place >= base + this.#chunks[index]!.rowIds.length) base += this.#chunks[index++]!.rowIds.length
      found.push([this.#chunks[index]!.rowIds[place - base]!, count])
      from += count
    }
    return found
  }

  /**
   * The row id of the job with the earliest time. It mostly reads one chunk. If {@link EARLIEST_CHUNKS_MAX} are too
   * few, it returns the earliest job of those, and the next call reads other chunks.
   */
  earliest(timesOf: TimesOf): number | undefined {
    let [found, foundMs] = [undefined as number | undefined, Number.POSITIVE_INFINITY]
    for (const chunk of this.#chunks.toSorted((a, b) => a.earliestMs - b.earliestMs).slice(0, EARLIEST_CHUNKS_MAX)) {
      if (foundMs <= chunk.earliestMs) break
      const times = this.#firstTimesIn(chunk, timesOf)
      chunk.earliestMs = Number.MAX_SAFE_INTEGER
      for (const [rowId, timeMs] of times) {
        chunk.earliestMs = Math.min(chunk.earliestMs, timeMs)
        if (timeMs < foundMs) [found, foundMs] = [rowId, timeMs]
      }
    }
    return found
  }

  /** The times of some jobs of a chunk, with the earliest. Usually that is the job with the lowest bound. */
  #firstTimesIn({ rowIds, earliestMs }: Chunk, timesOf: TimesOf): ReturnType<TimesOf> {
    let [lowest, lowestMs] = [rowIds[0]!, Number.POSITIVE_INFINITY]
    for (let at = 0; at < rowIds.length && lowestMs > earliestMs; at++) {
      const boundMs = this.#earliestMsOf(rowIds[at]!)
      if (boundMs < lowestMs) [lowest, lowestMs] = [rowIds[at]!, boundMs]
    }
    const times = timesOf([lowest])
    return times.some(([, timeMs]) => timeMs <= lowestMs) ? times : timesOf(rowIds)
  }

  /** The number of jobs whose attributes are wanted. */
  countOf(isWanted: (attributes: JobAttributes) => boolean): number {
    let [count, lastAttributes, isLastWanted] = [0, undefined as JobAttributes | undefined, false]
    for (const { attributesList } of this.#chunks)
      for (const attributes of attributesList) {
        if (attributes !== lastAttributes) isLastWanted = isWanted((lastAttributes = attributes))
        if (isLastWanted) count++
      }
    return count
  }

  /**
   * The first or last row id of each of these attributes, which must have jobs here. It searches only for ends that
   * left.
   */
  endsOf(wanted: readonly JobAttributes[], end: 'first' | 'last'): number[] {
    const [step, has] = end === 'first' ? ([1, 'hasFirst'] as const) : ([-1, 'hasLast'] as const)
    const missing = new Set(wanted.filter((attributes) => !this.#byAttributes.get(attributes)![has]))
    const bound = [...missing].reduce(
      (min, attributes) => Math.min(min, step * this.#byAttributes.get(attributes)![end]),
      Infinity,
    )
    for (let index = this.#chunkIndexOf(step * bound); missing.size > 0; index += step) {
      const { rowIds, attributesList } = this.#chunks[index]!
      let previous: JobAttributes | undefined
      for (let at = step === 1 ? 0 : rowIds.length - 1; at >= 0 && at < rowIds.length; at += step) {
        const attributes = attributesList[at]!
        if (attributes !== previous && missing.delete(attributes))
          Object.assign(this.#byAttributes.get(attributes)!, { [end]: rowIds[at]!, [has]: true })
        previous = attributes
      }
    }
    return wanted.map((attributes) => this.#byAttributes.get(attributes)![end])
  }

  /** The wanted attributes with the oldest jobs, `countMax` at most. Those whose oldest job has left may seem older. */
  oldestAttributes(countMax: number, isWanted: (attributes: JobAttributes) => boolean): JobAttributes[] {
    const found: (readonly [attributes: JobAttributes, first: number])[] = []
    for (const [attributes, { first }] of this.#byAttributes) {
      if (first > (found[countMax - 1]?.[1] ?? first) || !isWanted(attributes)) continue
      found.push([attributes, first])
      found.sort((a, b) => a[1] - b[1]).splice(countMax)
    }
    return found.map(([attributes]) => attributes)
  }

  #countIn(rowId: number, attributes: JobAttributes): void {
    const own = this.#byAttributes.get(attributes)
    if (own === undefined)
      return void this.#byAttributes.set(attributes, {
        count: 1,
        first: rowId,
        last: rowId,
        hasFirst: true,
        hasLast: true,
      })
    own.count++
    own.hasFirst ||= rowId <= own.first
    own.hasLast ||= rowId >= own.last
    own.first = Math.min(own.first, rowId)
    own.last = Math.max(own.last, rowId)
  }

  #countOut(rowId: number, attributes: JobAttributes): void {
    const own = this.#byAttributes.get(attributes)!
    if (--own.count === 0) this.#byAttributes.delete(attributes)
    own.hasFirst &&= rowId !== own.first
    own.hasLast &&= rowId !== own.last
  }

  /** Copies the chunk before it, because an array that has grown has spare memory. */
  #append(chunk: Chunk): void {
    const last = this.#chunks.pop()
    if (last)
      this.#chunks.push({
        rowIds: last.rowIds.slice(),
        attributesList: last.attributesList.slice(),
        earliestMs: last.earliestMs,
        latestMs: last.latestMs,
      })
    this.#chunks.push(chunk)
  }

  /** The last chunk that begins at or below the row id, or else the first. */
  #chunkIndexOf(rowId: number): number {
    let low = 0
    let high = this.#chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.#chunks[middle]!.rowIds[0]! <= rowId) low = middle
      else high = middle - 1
    }
    return low
  }
}
