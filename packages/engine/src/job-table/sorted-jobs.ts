import { invariant } from '@gomq/protocol'
import { firstFrom } from '../collections/flat-ranges.js'
import type { JobAttributes } from '../state/jobs/job.js'

/** Most jobs in one chunk. Adding or deleting a job moves half as many on average. */
const CHUNK_JOBS_MAX = 512
/** Most chunks that one search for the earliest job reads, so that it does not hold up the broker. */
const EARLIEST_CHUNKS_MAX = 4

/** Whether the job with this key and kind is wanted. */
export type JobChooser = (key: number, kind: JobAttributes) => boolean

/** Whether any job with a time in this closed range may be wanted. */
export type TimeChooser = (earliestMs: number, latestMs: number) => boolean

/** The times of those of some jobs that have one. */
type TimesOf = (keys: readonly number[]) => [key: number, timeMs: number][]

interface Chunk {
  readonly keys: number[]
  readonly kinds: JobAttributes[]
  /** Lower bound of the times of its jobs. */
  earliestMs: number
  /** Upper bound, in a list of ended jobs. */
  latestMs: number
}

/** The jobs of one kind. When the job at an end has left, the key stays as a bound. */
interface OfKind {
  count: number
  first: number
  last: number
  hasFirst: boolean
  hasLast: boolean
}

/** The keys of jobs in ascending order, each with its kind, so that a list is filtered without looking at rows. */
export class SortedJobs {
  /** None is empty. */
  readonly #chunks: Chunk[] = []
  readonly #byAttributes = new Map<JobAttributes, OfKind>()
  readonly #earliestMsOf: (key: number) => number
  #count = 0

  /** @param earliestMsOf  gives the bound of {@link add} again, for a job in the list */
  constructor(earliestMsOf: (key: number) => number = () => 0) {
    this.#earliestMsOf = earliestMsOf
  }

  get count(): number {
    return this.#count
  }

  /** The number of jobs of each kind that has some. */
  get kinds(): ReadonlyMap<JobAttributes, { readonly count: number }> {
    return this.#byAttributes
  }

  /**
   * @param key  must not be here yet
   * @param earliestMs  lower bound of the job's time, for {@link earliest}
   */
  add(key: number, kind: JobAttributes, earliestMs = 0): void {
    this.#count++
    this.#countIn(key, kind)
    const last = this.#chunks.at(-1)
    const isNewest = last === undefined || key > last.keys.at(-1)!
    if (last === undefined || (isNewest && last.keys.length >= CHUNK_JOBS_MAX / 2))
      return this.#append({ keys: [key], kinds: [kind], earliestMs, latestMs: earliestMs })
    const index = isNewest ? this.#chunks.length - 1 : this.#chunkIndexOf(key)
    const chunk = this.#chunks[index]!
    const { keys, kinds } = chunk
    chunk.earliestMs = Math.min(chunk.earliestMs, earliestMs)
    chunk.latestMs = Math.max(chunk.latestMs, earliestMs)
    if (key > keys.at(-1)!) {
      keys.push(key)
      kinds.push(kind)
    } else {
      const at = firstFrom(keys, key)
      invariant(keys[at] !== key, 'a list has each job once')
      keys.splice(at, 0, key)
      kinds.splice(at, 0, kind)
    }
    if (keys.length <= CHUNK_JOBS_MAX) return
    const half = CHUNK_JOBS_MAX / 2
    // Both halves are copies, because an array that was cut keeps its memory.
    const part = (from: number, to?: number) => {
      const times = keys.slice(from, to).map(this.#earliestMsOf)
      const [earliestMs, latestMs] = [Math.min(...times), Math.max(...times)]
      return { keys: keys.slice(from, to), kinds: kinds.slice(from, to), earliestMs, latestMs }
    }
    this.#chunks.splice(index, 1, part(0, half), part(half))
  }

  /** Must be called when the time of a job in this list may have changed. */
  retime(key: number, earliestMs: number): void {
    const chunk = this.#chunks[this.#chunkIndexOf(key)]!
    chunk.earliestMs = Math.min(chunk.earliestMs, earliestMs)
    chunk.latestMs = Math.max(chunk.latestMs, earliestMs)
  }

  /** @param key  must be here */
  delete(key: number): void {
    this.#count--
    const index = this.#chunkIndexOf(key)
    const { keys, kinds } = this.#chunks[index]!
    const at = firstFrom(keys, key)
    invariant(keys[at] === key, 'a job leaves the list that has it')
    this.#countOut(key, kinds[at]!)
    if (keys.length === 1) return void this.#chunks.splice(index, 1)
    if (at === 0) {
      keys.shift()
      kinds.shift()
    } else {
      keys.splice(at, 1)
      kinds.splice(at, 1)
    }
  }

  /**
   * Looks at the first `countMax` jobs that follow `after` in a direction.
   * @param step  1: ascending; -1: descending
   * @param wantsTimes  lets it pass over whole chunks
   * @returns the keys of the wanted ones, and the last key that was looked at unless the list has ended before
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
      const { keys, kinds, earliestMs, latestMs } = this.#chunks[index]!
      if (wantsTimes?.(earliestMs, latestMs) === false) continue
      const first = step === 1 ? firstFrom(keys, after + 1) : firstFrom(keys, after) - 1
      for (let at = first; at >= 0 && at < keys.length; at += step) {
        if (isWanted(keys[at]!, kinds[at]!)) found.push(keys[at]!)
        if (--left === 0) return { found, last: keys[at]! }
      }
    }
    return { found }
  }

  /**
   * At most `countMax` keys, each with the number of jobs that it stands for. Half of them are the lowest keys, and the
   * others are spread over the rest.
   */
  sample(countMax: number): [key: number, count: number][] {
    const found: [number, number][] = []
    for (let [from, index, base] = [0, 0, 0]; from < this.#count;) {
      const count = 2 * found.length < countMax ? 1 : Math.ceil((this.#count - from) / (countMax - found.length))
      // With even steps, jobs that are added in a pattern could all be missed.
      const place = from + Math.floor(count * ((found.length * Math.SQRT2) % 1))
      while (place >= base + this.#chunks[index]!.keys.length) base += this.#chunks[index++]!.keys.length
      found.push([this.#chunks[index]!.keys[place - base]!, count])
      from += count
    }
    return found
  }

  /**
   * The key of the job with the earliest time. It mostly reads one chunk. If {@link EARLIEST_CHUNKS_MAX} are too few,
   * it returns the earliest job of those, and the next call reads other chunks.
   */
  earliest(timesOf: TimesOf): number | undefined {
    let [found, foundMs] = [undefined as number | undefined, Number.POSITIVE_INFINITY]
    for (const chunk of this.#chunks.toSorted((a, b) => a.earliestMs - b.earliestMs).slice(0, EARLIEST_CHUNKS_MAX)) {
      if (foundMs <= chunk.earliestMs) break
      const times = this.#firstTimesIn(chunk, timesOf)
      chunk.earliestMs = Number.MAX_SAFE_INTEGER
      for (const [key, timeMs] of times) {
        chunk.earliestMs = Math.min(chunk.earliestMs, timeMs)
        if (timeMs < foundMs) [found, foundMs] = [key, timeMs]
      }
    }
    return found
  }

  /** The times of some jobs of a chunk, with the earliest. Usually that is the job with the lowest bound. */
  #firstTimesIn({ keys, earliestMs }: Chunk, timesOf: TimesOf): ReturnType<TimesOf> {
    let [lowest, lowestMs] = [keys[0]!, Number.POSITIVE_INFINITY]
    for (let at = 0; at < keys.length && lowestMs > earliestMs; at++) {
      const boundMs = this.#earliestMsOf(keys[at]!)
      if (boundMs < lowestMs) [lowest, lowestMs] = [keys[at]!, boundMs]
    }
    const times = timesOf([lowest])
    return times.some(([, timeMs]) => timeMs <= lowestMs) ? times : timesOf(keys)
  }

  /** The number of jobs whose kinds are wanted. */
  countOf(isWanted: (kind: JobAttributes) => boolean): number {
    let [count, lastAttributes, isLastWanted] = [0, undefined as JobAttributes | undefined, false]
    for (const { kinds } of this.#chunks)
      for (const kind of kinds) {
        if (kind !== lastAttributes) isLastWanted = isWanted((lastAttributes = kind))
        if (isLastWanted) count++
      }
    return count
  }

  /** The first or last key of each of these kinds, which must have jobs here. It searches only for ends that left. */
  endsOf(wanted: readonly JobAttributes[], end: 'first' | 'last'): number[] {
    const [step, has] = end === 'first' ? ([1, 'hasFirst'] as const) : ([-1, 'hasLast'] as const)
    const missing = new Set(wanted.filter((kind) => !this.#byAttributes.get(kind)![has]))
    const bound = [...missing].reduce((min, kind) => Math.min(min, step * this.#byAttributes.get(kind)![end]), Infinity)
    for (let index = this.#chunkIndexOf(step * bound); missing.size > 0; index += step) {
      const { keys, kinds } = this.#chunks[index]!
      let previous: JobAttributes | undefined
      for (let at = step === 1 ? 0 : keys.length - 1; at >= 0 && at < keys.length; at += step) {
        const kind = kinds[at]!
        if (kind !== previous && missing.delete(kind))
          Object.assign(this.#byAttributes.get(kind)!, { [end]: keys[at]!, [has]: true })
        previous = kind
      }
    }
    return wanted.map((kind) => this.#byAttributes.get(kind)![end])
  }

  /** The wanted kinds with the oldest jobs, `countMax` at most. A kind whose oldest job has left may seem older. */
  oldestKinds(countMax: number, isWanted: (kind: JobAttributes) => boolean): JobAttributes[] {
    const found: (readonly [kind: JobAttributes, first: number])[] = []
    for (const [kind, { first }] of this.#byAttributes) {
      if (first > (found[countMax - 1]?.[1] ?? first) || !isWanted(kind)) continue
      found.push([kind, first])
      found.sort((a, b) => a[1] - b[1]).splice(countMax)
    }
    return found.map(([kind]) => kind)
  }

  #countIn(key: number, kind: JobAttributes): void {
    const own = this.#byAttributes.get(kind)
    if (own === undefined)
      return void this.#byAttributes.set(kind, { count: 1, first: key, last: key, hasFirst: true, hasLast: true })
    own.count++
    own.hasFirst ||= key <= own.first
    own.hasLast ||= key >= own.last
    own.first = Math.min(own.first, key)
    own.last = Math.max(own.last, key)
  }

  #countOut(key: number, kind: JobAttributes): void {
    const own = this.#byAttributes.get(kind)!
    if (--own.count === 0) this.#byAttributes.delete(kind)
    own.hasFirst &&= key !== own.first
    own.hasLast &&= key !== own.last
  }

  /** Copies the chunk before it, because an array that has grown has spare memory. */
  #append(chunk: Chunk): void {
    const last = this.#chunks.pop()
    if (last)
      this.#chunks.push({
        keys: last.keys.slice(),
        kinds: last.kinds.slice(),
        earliestMs: last.earliestMs,
        latestMs: last.latestMs,
      })
    this.#chunks.push(chunk)
  }

  /** The last chunk that begins at or below the key, or else the first. */
  #chunkIndexOf(key: number): number {
    let low = 0
    let high = this.#chunks.length - 1
    while (low < high) {
      const middle = (low + high + 1) >> 1
      if (this.#chunks[middle]!.keys[0]! <= key) low = middle
      else high = middle - 1
    }
    return low
  }
}
