import { setTimeout } from 'node:timers/promises'
import { type GomqClient, GomqError, type Job, type OutgoingMessage } from '@gomq/client'
import { withJobId } from '@gomq/client/internal'
import { isJobEnd, JOB_KEEP_MS_MIN } from '@gomq/protocol/internal'
import type { Notes } from '../output/notes.js'
import type { ImportedJob } from './exported-message.js'
import { cameFrom, type TargetLog } from './target-log.js'

const HOW_TO_ASK = 'to add them, name their queue with -t, or use --all-jobs'

/** A broker keeps the jobs of a deleted queue for their shortest time, and then looks at them within a second. */
const FORGET_MS = JOB_KEEP_MS_MIN + 2_000
const POLL_MS = 200

/** Adds exported jobs to their queues. They keep their ids, so a job that the broker still has is not added twice. */
export class JobImporter {
  /** False if a parent was left out. */
  isComplete = true
  readonly #mq: GomqClient
  readonly #notes: Notes
  readonly #isAskedFor: (queue: string) => boolean
  readonly #leftOut = { yes: 0, maybe: 0 }
  /** By queue, once it is prepared: whether it has cancelled jobs. */
  readonly #hasCancelled = new Map<string, boolean>()
  /** The `unique` names so far, each with its queue. A running and a waiting job may have had the same. */
  readonly #names = new Set<string>()
  /** When the broker has forgotten the queues that were deleted before the first job came. */
  #forgottenMs: number | undefined
  #cancelledCount = 0
  #nameTakenCount = 0
  #endedCount = 0
  #knownCount = 0

  constructor(mq: GomqClient, notes: Notes, isAskedFor: (queue: string) => boolean) {
    this.#isAskedFor = isAskedFor
    this.#mq = mq
    this.#notes = notes
  }

  /**
   * Must be awaited before {@link add}. The jobs of a queue that was just deleted stay for a moment, as ended ones. An
   * imported job would count as their duplicate, and vanish with them.
   */
  async prepare(queue: string): Promise<void> {
    for (let before = 0; !this.#hasCancelled.has(queue); ) {
      // A user may lack the right to count. `add` reports any other failure, with its line.
      const counts = await Promise.resolve()
        .then(() => this.#mq.queue(queue).counts())
        .catch(() => undefined)
      const { done = 0, dead = 0, cancelled = 0 } = counts ?? {}
      this.#forgottenMs ??= performance.now() + FORGET_MS
      const mayGo = performance.now() < this.#forgottenMs || cancelled < before
      before = cancelled
      if (done + dead + cancelled > 0 && mayGo) await setTimeout(POLL_MS)
      else this.#hasCancelled.set(queue, cancelled > 0)
    }
  }

  /**
   * @param log  undefined: the broker is too old to tell, and has no queues
   * @returns whether the job was added
   */
  async add(
    { queue, id, state, origin, ...own }: ImportedJob,
    message: OutgoingMessage,
    log: TargetLog | undefined,
  ): Promise<boolean> {
    if (isJobEnd(state)) {
      this.#endedCount++
      return false
    }
    const isAsked = origin.notInto?.length === 0 || this.#isAskedFor(queue)
    const answer = isAsked || log === undefined ? 'no' : cameFrom(log, origin)
    if (answer !== 'no') {
      this.#leftOut[answer]++
      return false
    }
    const { topic: _topic, retain: _retain, qos: _qos, value, ...options } = message
    const name = `${queue}\0${own.unique}`
    const sharesName = this.#names.has(name)
    if (own.unique !== undefined) this.#names.add(name)
    try {
      const job = await this.#mq.queue(queue).add(value, withJobId({ ...options, ...own }, id, sharesName))
      if (!job.isDuplicate) return true
      if (job.id !== id) this.#nameTakenCount++
      else this.#knownCount++
      if (this.#hasCancelled.get(queue) && (await isCancelled(job))) this.#cancelledCount++
      return false
    } catch (error) {
      if (GomqError.from(error).code !== 'NO_SUCH_JOB') throw error
      this.isComplete = false
      this.#notes.warn(
        `job ${id} is left out, because the broker lacks one of its children; import them first, or take them out of its "after"`,
      )
      return false
    }
  }

  /** Tells of the jobs that were not added. */
  report(): void {
    const { yes, maybe } = this.#leftOut
    if (yes > 0)
      this.#notes.warn(`jobs left out: ${yes}; they came from this log, and may have run since; ${HOW_TO_ASK}`)
    if (maybe > 0)
      this.#notes.warn(`jobs left out: ${maybe}; they may have come from this log, and run since; ${HOW_TO_ASK}`)
    if (this.#endedCount > 0)
      this.#notes.report(`ended jobs left out: ${this.#endedCount}; to run one again, set its "state" to "queued"`)
    if (this.#knownCount > 0)
      this.#notes.report(`jobs that the broker still has: ${this.#knownCount}; to add one again, remove it there first`)
    if (this.#cancelledCount > 0)
      this.#notes.warn(
        `jobs that will not run: ${this.#cancelledCount}; the broker has them as cancelled; remove them there, and import again`,
      )
    if (this.#nameTakenCount > 0)
      this.#notes.warn(`jobs left out: ${this.#nameTakenCount}; other unfinished jobs have their unique names`)
  }
}

/** Also true if the broker has forgotten the job meanwhile. */
function isCancelled(job: Job): Promise<boolean> {
  return job.status().then(
    ({ state }) => state === 'cancelled',
    (error) => GomqError.from(error).code === 'NO_SUCH_JOB',
  )
}
