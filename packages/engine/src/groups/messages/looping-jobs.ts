import { offsetsOf } from '../../collections/flat-ranges.js'
import type { JobsOfGroup } from '../job-port.js'
import { type BackOfQueue, LAST_MS } from './back-of-queue.js'

/** A job that resumes more often than this, while no new job starts, is looping. */
const STEPS_IN_PLACE = 32

interface LoopingJobsPort {
  readonly jobs: JobsOfGroup
  readonly back: BackOfQueue
  /** Puts a message into the ready queue, at its own place. */
  putBack(offset: number): void
  /** Whether a job has so often failed, postponed, paused or been released that its start is no progress. */
  keepsComingBack(offset: number): boolean
}

/** The looping jobs of one lane that were sent to the back. */
interface Waiting {
  /** Their messages by the keys of their rows, the earliest first. Some may have left the back since. */
  readonly offsets: Map<number, number>
  /** How many steps other jobs have taken meanwhile. */
  otherSteps: number
}

/**
 * Keeps jobs that suspend without end from taking all workers.
 *
 * A resumed job takes its old place, so that a long job ends before its backlog begins. Each such run is a _step_. A
 * job that resumes more than 32 times while no new job starts is _looping_ until it ends. It then waits at the back,
 * and each start of a new job gives one looping job its place again:
 *
 *     1 and 2 loop; 3, 4 and 5 are new      1 2 1 2 ... 1 2   3 1 4 2 5 1   2 1 2 1 ...
 *
 * A looping job cannot be told from a long one, and the new jobs may be long too. They would pile up if each had 32
 * steps for one step of a single older job. So all looping jobs get their places after each 32 steps of other jobs:
 *
 *     3 loops too; 4 is new                 1 2   3 1 3 3 ... 3   1 2   4 3 ...
 *
 * All this happens within a _lane_: the jobs of one priority, tenant and kind. A start counts for the lanes whose kinds
 * its worker handles. Nothing is stored, so a new leader counts from the start.
 */
export class LoopingJobs {
  readonly #port: LoopingJobsPort
  /** By the key of its row, how often each job has resumed since a new job has started that passed no looping one. */
  readonly #steps = new Lanes<Map<number, number>>()
  readonly #waiting = new Lanes<Waiting>()
  /** The keys of the rows of looping jobs. */
  readonly #looping = new Set<number>()

  constructor(port: LoopingJobsPort) {
    this.#port = port
  }

  /** Done -> ready or at the back, for the message of a job that goes on after a suspension. */
  resume(offset: number): void {
    const { back, jobs, putBack } = this.#port
    const [key, lane] = [jobs.keyAt(offset), this.#laneOf(offset)]
    const steps = this.#steps.get(lane) ?? new Map<number, number>()
    const count = (steps.get(key) ?? 0) + 1
    this.#steps.set(lane, steps.set(key, count))
    if (count > STEPS_IN_PLACE) this.#looping.add(key)
    // With a count of 1, a new job has started since the last step.
    if (!this.#looping.has(key) || (count === 1 && this.#waiting.get(lane) === undefined)) return putBack(offset)
    const waiting = this.#waiting.get(lane) ?? { offsets: new Map(), otherSteps: 0 }
    waiting.offsets.delete(key)
    waiting.offsets.set(key, offset)
    this.#waiting.set(lane, waiting)
    back.add(offset, LAST_MS)
  }

  /** @param kinds  those that the member has handlers for; undefined: it takes all */
  handleHandedOut(ranges: readonly number[], kinds: ReadonlySet<string> | undefined): void {
    if (this.#steps.isEmpty && this.#waiting.isEmpty) return
    const { back, jobs, keepsComingBack } = this.#port
    for (const offset of offsetsOf(ranges)) {
      if (!jobs.hasResumed(offset)) {
        if (!keepsComingBack(offset)) this.#handleNew(back.lineIdOf(offset), kinds)
      } else if (!this.#looping.has(jobs.keyAt(offset))) this.#handleStep(back.lineIdOf(offset), kinds)
    }
  }

  /** Must be called when a line has only jobs at the back. Looping ones come last there, perhaps behind thousands. */
  handleIdle(line: string, kinds: Iterable<string> | undefined): void {
    for (const [lane, waiting] of this.#waiting.of(line, kinds)) this.#restore(lane, waiting, waiting.offsets.size)
  }

  /** Must be called when a job that has suspended ends. It may be blocked, and so have no message. */
  handleEnded(key: number): void {
    const lane = this.#laneOf(key)
    const [steps, waiting] = [this.#steps.get(lane), this.#waiting.get(lane)]
    this.#looping.delete(key)
    if (steps?.delete(key) && steps.size === 0) this.#steps.delete(lane)
    if (waiting?.offsets.delete(key) && waiting.offsets.size === 0) this.#waiting.delete(lane)
  }

  #handleNew(line: string, kinds: ReadonlySet<string> | undefined): void {
    const waitingLanes = [...this.#waiting.of(line, kinds)]
    for (const [lane, waiting] of waitingLanes) this.#restore(lane, waiting, 1)
    // A start that looping jobs have made room for does not show that the others leave any.
    if (waitingLanes.length === 0) for (const [lane] of this.#steps.of(line, kinds)) this.#steps.delete(lane)
  }

  #handleStep(line: string, kinds: ReadonlySet<string> | undefined): void {
    for (const [lane, waiting] of this.#waiting.of(line, kinds))
      if (++waiting.otherSteps === STEPS_IN_PLACE) this.#restore(lane, waiting, waiting.offsets.size)
  }

  /** At the back -> ready, for so many of the first jobs. */
  #restore(lane: Lane, { offsets }: Waiting, count: number): void {
    for (const [key, offset] of offsets) {
      offsets.delete(key)
      if (!this.#port.back.delete(offset)) continue
      this.#port.putBack(offset)
      if (--count === 0) break
    }
    if (offsets.size === 0) this.#waiting.delete(lane)
  }

  #laneOf(offset: number): Lane {
    return { line: this.#port.back.lineIdOf(offset), kind: this.#port.jobs.kindAt(offset) ?? '' }
  }
}

interface Lane {
  /** See {@link BackOfQueue.lineIdOf}. */
  readonly line: string
  readonly kind: string
}

/** A value for each of some lanes. */
class Lanes<Value> {
  readonly #lines = new Map<string, Map<string, Value>>()

  get isEmpty(): boolean {
    return this.#lines.size === 0
  }

  get({ line, kind }: Lane): Value | undefined {
    return this.#lines.get(line)?.get(kind)
  }

  set({ line, kind }: Lane, value: Value): void {
    this.#lines.set(line, (this.#lines.get(line) ?? new Map<string, Value>()).set(kind, value))
  }

  delete({ line, kind }: Lane): void {
    const byKind = this.#lines.get(line)
    if (byKind?.delete(kind) && byKind.size === 0) this.#lines.delete(line)
  }

  /** The lanes of a line that have these kinds; undefined: all. They may be deleted meanwhile. */
  *of(line: string, kinds: Iterable<string> | undefined): Generator<[Lane, Value]> {
    const byKind = this.#lines.get(line)
    if (byKind === undefined) return
    for (const kind of kinds ?? byKind.keys()) if (byKind.has(kind)) yield [{ line, kind }, byKind.get(kind)!]
  }
}
