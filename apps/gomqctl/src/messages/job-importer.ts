import { type GomqClient, GomqError, type Job, type JobStatus, type OutgoingMessage, type Queue } from '@gomq/client'
import { childrenWithIds, withJobId } from '@gomq/client/internal'
import { CANCEL_REASONS, isJobEnd } from '@gomq/protocol'
import type { Reporter } from '../output/reporter.js'
import type { ImportedJob } from './exported-message.js'
import type { TargetLog } from './target-log.js'

const HOW_TO_ASK = 'to add them, use --all-jobs'

/** Adds exported jobs to their queues. They keep their ids, so a job that the broker still has is not added twice. */
export class JobImporter {
  /** False if a job was left out that may still have to run. */
  isComplete = true
  readonly #mq: GomqClient
  readonly #reporter: Reporter
  readonly #addsAll: boolean
  readonly #log: TargetLog
  readonly #leftOut = { finished: 0, unknown: 0 }
  /** The `unique` names so far, each with its queue. A running and a waiting job may have had the same. */
  readonly #names = new Set<string>()
  readonly #queues = new Map<string, Queue>()
  /** The ids of admitted jobs that the broker has, unless it has them as cancelled. */
  readonly #kept = new Set<string>()
  /** The jobs that are being added, by id. */
  readonly #underWay = new Map<string, Promise<unknown>>()
  /** Settles when the last parent so far has been sent. */
  #lastParent: Promise<unknown> = Promise.resolve()
  #cancelledCount = 0
  /** Jobs whose ids the broker has, but not in their queue. */
  #idTakenCount = 0
  #nameTakenCount = 0
  #endedCount = 0
  #knownCount = 0

  /** @param addsAll  also adds the jobs that may have run in this log since the export */
  constructor(mq: GomqClient, reporter: Reporter, log: TargetLog, addsAll: boolean) {
    this.#addsAll = addsAll
    this.#log = log
    this.#mq = mq
    this.#reporter = reporter
  }

  /** Whether to {@link add} the job. Counts those that are left out. */
  async admits(job: ImportedJob): Promise<boolean> {
    if (isJobEnd(job.state)) {
      this.#endedCount++
      return false
    }
    if (this.#addsAll || job.origin.hasEnded === true) return true
    if (!(await this.#log.mayHaveHad(job))) return true
    const status = await this.#statusOf(this.#queueOf(job.queue).job(job.id))
    const [state, refusal] = status instanceof GomqError ? [undefined, status.code] : [status.state, undefined]
    // The broker refuses to show the job of another user only if it has that job.
    const isKept = state !== undefined || refusal === 'NOT_AUTHORIZED'
    const isOpen = state !== undefined && !isJobEnd(state)
    const known = isOpen ? 'safe' : isKept || refusal === 'NO_SUCH_JOB' ? await this.#log.statusOf(job) : 'unknown'
    if (known === 'safe' || (known === 'unknown' && isKept)) {
      // A cancelled job may be added again, as after the deletion of its queue.
      if (isKept && state !== 'cancelled') this.#kept.add(job.id)
      return true
    }
    this.#leftOut[known]++
    if (known === 'unknown') this.isComplete = false
    return false
  }

  /**
   * Adds a job. A parent waits for its children, because the client sends the jobs of different queues in any order.
   * @returns whether the job was added
   */
  add(job: ImportedJob, message: OutgoingMessage): Promise<boolean> {
    let stored: Promise<boolean>
    if (job.after === undefined) stored = this.#send(job, message)
    else {
      const before = Promise.all([this.#lastParent, ...job.after.map((id) => this.#underWay.get(id))])
      stored = before.then(() => this.#send(job, message))
      // The next parent goes on only after the callback above, so parents keep their order.
      this.#lastParent = before
    }
    this.#underWay.set(job.id, stored)
    // The caller reports a failure. The job then stays listed, so that its parents are not added.
    stored.then(() => this.#underWay.delete(job.id)).catch(() => undefined)
    return stored
  }

  async #send(
    { queue, id, state: _state, origin: _origin, duplicates, reached, ...own }: ImportedJob,
    message: OutgoingMessage,
  ): Promise<boolean> {
    const { topic: _topic, retain: _retain, qos: _qos, value, ...options } = message
    const name = `${queue}\0${own.unique}`
    const sharesName = this.#names.has(name)
    if (own.unique !== undefined) this.#names.add(name)
    // It is not sent, because the broker may have forgotten it meanwhile, and would then run it again.
    if (this.#kept.delete(id)) {
      this.#knownCount++
      return false
    }
    const borrowed = new Set(duplicates)
    const after = own.after && childrenWithIds(own.after, (i) => borrowed.has(own.after![i]!))
    // An export has a rule only if a child can stop the parent.
    const onChildFailure = own.onChildFailure ?? ('run' as const)
    const added = withJobId({ ...options, ...own, after, onChildFailure }, id, sharesName, undefined, reached)
    try {
      const job = await this.#queueOf(queue).add(value, added)
      if (!job.isDuplicate) return true
      if (job.id !== id) this.#nameTakenCount++
      else await this.#countKnown(job)
      return false
    } catch (error) {
      const why = whyLeftOut(GomqError.from(error), reached.steps !== undefined)
      if (why === undefined) throw error
      this.isComplete = false
      this.#reporter.warn(`job ${id} is left out, because ${why}`)
      return false
    }
  }

  /** Reports the jobs that were not added. */
  report(): void {
    const { finished, unknown } = this.#leftOut
    if (finished > 0)
      this.#reporter.warn(`jobs left out: ${finished}; they came from this log, and have finished since; ${HOW_TO_ASK}`)
    if (unknown > 0)
      this.#reporter.warn(`jobs left out: ${unknown}; they came from this log, and may have run since; ${HOW_TO_ASK}`)
    if (this.#endedCount > 0)
      this.#reporter.report(`ended jobs left out: ${this.#endedCount}; to run one again, set its "state" to "queued"`)
    if (this.#knownCount > 0)
      this.#reporter.report(
        `jobs that the broker still has: ${this.#knownCount}; to add one again, remove it there first`,
      )
    if (this.#cancelledCount > 0)
      this.#reporter.warn(
        `jobs that will not run: ${this.#cancelledCount}; the broker has them as cancelled; remove them there, and import again`,
      )
    if (this.#idTakenCount > 0)
      this.#reporter.warn(
        `jobs that will not run: ${this.#idTakenCount}; their ids are in use in another or a deleted queue; remove those jobs, and import again`,
      )
    if (this.#nameTakenCount > 0)
      this.#reporter.warn(`jobs left out: ${this.#nameTakenCount}; other unfinished jobs have their unique names`)
  }

  #queueOf(name: string): Queue {
    return this.#queues.getOrInsertComputed(name, () => this.#mq.queue(name))
  }

  /** A user may lack the permission to ask. */
  #statusOf(job: Job): Promise<JobStatus | GomqError> {
    return job.status().catch((error) => GomqError.from(error))
  }

  /** A job of a deleted queue keeps its id while a parent needs it. */
  async #countKnown(job: Job): Promise<void> {
    this.#knownCount++
    const status = await this.#statusOf(job)
    const isGone = status instanceof GomqError && status.code === 'NO_SUCH_JOB'
    const cancelled = status instanceof GomqError || status.state !== 'cancelled' ? undefined : status
    if (isGone) this.#idTakenCount++
    if (cancelled) this.#cancelledCount++
    // The errors of cancelled jobs are a closed set of values, which the log stores by number.
    if (isGone || cancelled?.error === CANCEL_REASONS.groupDeleted) this.isComplete = false
  }
}

/** Why the broker has refused one job; undefined: the error is not that of one job, and ends the import. */
function whyLeftOut({ code, subcode, message }: GomqError, hasSteps: boolean): string | undefined {
  if (code === 'NO_SUCH_JOB')
    return 'the broker lacks one of its children; import them first, or take them out of its "after"'
  if (hasSteps && code === 'LIMIT_EXCEEDED' && subcode === undefined)
    return `its steps are too large for one request (${message}); let it finish in the old broker, or raise --message-bytes-max`
  return undefined
}
