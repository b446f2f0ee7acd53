import { type JobWaitFacts, partsOfProcess, workerText } from '@gomq/protocol'
import { workerNameOf } from '../../connections/worker-name.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { MessagesOfGroup, WaitFacts, Worker } from '../../groups/group-port.js'
import type { Job } from '../../state/jobs/job.js'
import type { JobRow } from '../../state/jobs/job-transition.js'

/**
 * Why some open jobs of a queue wait at one moment, and since when. Every view of that comes from {@link of}. It needs
 * no record and no read: rows and due times are stored anyway, so ages outlast a leader.
 */
export class JobReasons {
  readonly #context: EngineContext
  readonly #messages: MessagesOfGroup
  readonly #facts: WaitFacts
  readonly #nowMs: number

  /** @param jobs  all that will be asked about */
  constructor(context: EngineContext, messages: MessagesOfGroup, jobs: readonly JobRow[], nowMs: number) {
    const offsets = jobs.map(({ offset }) => offset)
    this.#context = context
    this.#messages = messages
    this.#facts = messages.waitsOf(offsets, nowMs)
    this.#nowMs = nowMs
  }

  of(job: JobRow): JobWaitFacts {
    const [{ state, jobs, reserve }, facts, nowMs] = [this.#context, this.#facts, this.#nowMs]
    const lastMs = Math.max(job.atMs, jobs.runs.of(job.rowId)?.startedMs ?? 0)
    if (job.state === 'blocked') {
      const heldBy = jobs.idOf(jobs.parents.failedChildOf(job.rowId) ?? -1)
      return { reason: 'children', since: lastMs, heldBy, ...(jobs.parents.willFail(job) && { willFail: true }) }
    }
    const isPublished = job.stage === 'queued'
    const message = isPublished ? facts.stateOf(job.offset) : undefined
    if (message?.state === 'inWork') return this.#withWorker(job, message.member, message.isStarted, lastMs)
    const dueMs = message?.state === 'waiting' ? message.dueMs : (state.delays.dueMsOf(job.rowId) ?? 0)
    const shortage = dueMs > nowMs && facts.shortageOf(job.offset)
    if (shortage) return { reason: shortage, since: lastMs }
    if (dueMs > nowMs) {
      const wait = { reason: job.state === 'retrying' ? 'retry' : 'delay', since: lastMs, until: dueMs } as const
      if (!isPublished && jobs.outputs.of(job.rowId)?.steps?.count) return { ...wait, isBetweenSteps: true }
      // Brokers before 0.7.0 have stored no count.
      return facts.isPostponed(job.offset)
        ? { ...wait, postponements: jobs.runs.of(job.rowId)?.postponements ?? 1 }
        : wait
    }
    const since = Math.max(lastMs, dueMs)
    if (reserve.diskFullError !== undefined && (!isPublished || this.#messages.notesOf(job.offset).isDying))
      return { reason: 'disk', since }
    const attributes = state.jobs.attributesAt(job.rowId)
    const traits = attributes ? state.jobs.sharedAttributes.traitsOf(attributes) : {}
    const { behind, ...cause } = facts.causeOf(job.offset, traits, message === undefined)
    if (behind !== undefined) return { ...cause, heldBy: this.#idAt(behind), since }
    return cause.reason === 'name' ? { ...cause, heldBy: this.#namesakeOf(job), since } : { ...cause, since }
  }

  /** @param member  undefined: the worker of an earlier leader has the job */
  #withWorker(job: JobRow, member: Worker | undefined, isStarted: boolean, lastMs: number): JobWaitFacts {
    const run = this.#context.jobs.runs.of(job.rowId)
    const earlier = isStarted ? this.#lastWorkerOf(job) : undefined
    const worker = member ? workerNameOf(member.connection, member.process) : earlier
    const lostMs = this.#facts.lostSinceMs(job.offset)
    if (lostMs !== undefined)
      return { reason: 'lostWorker', since: isStarted || run ? Math.max(lastMs, lostMs) : lastMs, worker }
    // The due time of a retry is gone once a worker has fetched it.
    const isKnown = isStarted ? member?.reportsStarts : run === undefined
    const since = isKnown ? lastMs : (member?.heldFrom(job.offset, 1)[0]?.sinceMs ?? lastMs)
    const behind = member && !isStarted ? this.#facts.cancelledAt(member) : undefined
    if (behind !== undefined) return { reason: 'busy', since, worker, heldBy: this.#idAt(behind) }
    return { reason: isStarted ? 'running' : 'busy', since, worker }
  }

  #idAt(offset: number): string | undefined {
    const { jobs } = this.#context
    return jobs.idOf(jobs.stored.rowIdAt(offset))
  }

  #lastWorkerOf({ rowId }: JobRow): string | undefined {
    const run = this.#context.jobs.runs.of(rowId)
    return run && workerText(run.worker, partsOfProcess(run.process))
  }

  /** The id of the job that has the same `unique` name, and is in work or keeps the name. */
  #namesakeOf(job: JobRow): string | undefined {
    const { rowId, name, attributes } = job
    const { jobs } = this.#context
    const runs = (each: Job) => each.rowId !== rowId && this.#messages.holderOf(each.offset).isInWork
    return jobs.idOf(
      jobs.exclusive.holderOfName(job)?.rowId ?? jobs.withName(attributes.group, name!, runs).find(runs)?.rowId ?? -1,
    )
  }
}
