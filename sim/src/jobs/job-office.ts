import { decodeUtf8, delayedTopicOf, type GomqError, PacketType } from '@gomq/protocol'
import { isJobEnd, type JobreqPacket, type JobrespPacket } from '@gomq/protocol/internal'
import type { SeededRandom } from '@gomq/protocol/testing'
import { ClientProcess } from '../clients/client-process.js'
import { messageBatch } from '../clients/message-batch.js'
import type { Delivered, Outcome } from '../history.js'
import type { Served } from '../served.js'
import type { World } from '../world.js'
import { JobInspector } from './job-inspector.js'
import { JobTaker } from './job-taker.js'
import { jobIdIn, jobValue, OFFICE } from './job-value.js'
import { JobWorker, type WorkLog } from './job-worker.js'

/** Longer than any run, and than any jump of a clock. */
const KEEP_MS = 2_000_000_000

/** A job, and what is known about it. */
interface Job {
  readonly id: string
  readonly after: readonly Job[]
  /** Whether it was stored. */
  added: Outcome
  /** Undefined: no call has tried to cancel it. `ok`: a call was told that it has. */
  cancelled: Outcome | undefined
  /** Every end that the broker has reported, with its result. */
  readonly ends: Set<string>
  /** The results that workers have sent. */
  readonly results: Set<string>
  /** Whether a caller waits for its end. */
  isAwaited: boolean
}

/**
 * Adds jobs, some delayed and some with children, cancels some, and waits for all. Each job must have one end, each
 * waiter must settle, and each parent must be published once, after the ends of its children.
 */
export class JobOffice implements WorkLog {
  readonly #world: World
  readonly #random: SeededRandom
  readonly #jobs = new Map<string, Job>()
  readonly #workers: readonly JobWorker[]
  readonly #taker: JobTaker
  readonly #inspector: JobInspector
  /** The jobs for which the broker has accepted a worker's report that they are done. */
  readonly #confirmed = new Set<string>()
  readonly #caller: ClientProcess
  #isStopped = false
  #asking = 0

  constructor(world: World, site: Served, random: SeededRandom) {
    this.#world = world
    this.#random = random
    this.#caller = new ClientProcess('office', 'office', world, () =>
      world.report('service resumes', 'office is expelled'),
    )
    this.#workers = ['clerk-1', 'clerk-2'].map((name, i) => new JobWorker(name, world, random, this, i === 1))
    this.#taker = new JobTaker(world, site, random, this)
    this.#inspector = new JobInspector(world, site, random)
    this.#actLater()
  }

  get isIdle(): boolean {
    return (
      this.#asking === 0 && [...this.#jobs.values()].every(({ added, isAwaited }) => added !== 'pending' && !isAwaited)
    )
  }

  /** Number of jobs whose end is known. */
  get endedCount(): number {
    return [...this.#jobs.values()].filter(({ ends }) => ends.size > 0).length
  }

  /** Number of times that the open jobs were checked with the engine at rest. */
  get restCount(): number {
    return this.#inspector.count
  }

  /** Adds no more jobs. */
  stop(): void {
    this.#isStopped = true
  }

  /** Asks for the end of each job once more, for example from another leader. */
  askAgain(): void {
    for (const job of this.#jobs.values()) if (job.ends.size > 0) this.#await(job)
  }

  end(): void {
    for (const each of [this.#caller, ...this.#workers]) each.end()
    for (const each of [this.#taker, this.#inspector]) each.stop()
  }

  handleBegun(id: string): void {
    if (this.#jobs.get(id)!.after.length === 0) return
    this.#ask({ id, action: 'children' }, (answer) => {
      const open = 'jobs' in answer ? answer.jobs.find((child) => child === null || !isJobEnd(child.state)) : undefined
      if (open !== undefined) this.#world.report('a parent runs once, after its children', `${id}: ${open?.state}`)
    })
  }

  handleResult(id: string, result: string): void {
    this.#jobs.get(id)!.results.add(result)
  }

  handleConfirmed(id: string): void {
    this.#confirmed.add(id)
  }

  check(stored: readonly Delivered[]): void {
    const { report } = this.#world
    const published = stored.flatMap(({ topic, value }) => (topic === OFFICE ? (jobIdIn(value) ?? []) : []))
    for (const { id, added, cancelled, ends, results, isAwaited } of this.#jobs.values()) {
      const [end = '', ...others] = ends
      const copies = published.filter((each) => each === id).length
      if (isAwaited || (added === 'ok' && end === '')) report('each waiter settles', `${id} has no end`)
      if (others.length > 0) report('each job has one end', `${id}: ${[...ends].join(' and ')}`)
      if (end.startsWith('done') && !results.has(end.slice('done '.length)))
        report('each job has one end', `${id} is ${end}, which no worker has said`)
      if (this.#confirmed.has(id) && !end.startsWith('done'))
        report('each job has one end', `${id} is ${end}, and its worker was told that it is done`)
      if (end === 'cancelled' ? cancelled !== 'ok' && cancelled !== 'info' : cancelled === 'ok')
        report('each job has one end', `${id} is ${end}, and its cancellation was ${cancelled}`)
      if (copies > 1 || (copies === 0 && end !== '' && end !== 'cancelled') || (copies > 0 && added === 'fail'))
        report('a parent runs once, after its children', `${id} is ${end}, and was published ${copies} times`)
    }
  }

  #actLater(): void {
    this.#caller.schedule(20 + this.#random.below(200), () => {
      if (this.#isStopped) return
      const stored = [...this.#jobs.values()].filter(({ added }) => added === 'ok').slice(-4)
      const uncancelled = stored.filter(({ cancelled }) => cancelled === undefined)
      if (uncancelled.length > 0 && this.#random.chance(0.2)) this.#cancel(this.#random.pick(uncancelled))
      else this.#add(this.#random.chance(0.25) ? stored : [])
      this.#actLater()
    })
  }

  #add(after: readonly Job[]): void {
    const id = this.#jobs.size.toString(16).padStart(24, '0')
    const known = { cancelled: undefined, ends: new Set<string>(), results: new Set<string>(), isAwaited: false }
    const job: Job = { id, after, added: 'pending', ...known }
    this.#jobs.set(id, job)
    const delayMs = after.length > 0 || this.#random.chance(0.2) ? 1 + this.#random.below(500) : 0
    const batch = messageBatch(this.#world, delayMs > 0 ? delayedTopicOf(OFFICE) : OFFICE, [jobValue(id)], { delayMs })
    const jobs = {
      group: OFFICE,
      ids: [id],
      keepMs: KEEP_MS,
      names: null,
      after: after.length > 0 ? after.map((each) => each.id) : null,
    }
    const settle = (added: Outcome) => {
      job.added = added
      this.#world.trace.add('office', `added ${id}: ${added}`)
      if (added !== 'fail') this.#await(job)
    }
    const isUnknown = ({ code }: GomqError) => code === 'OUTCOME_UNKNOWN' || code === 'TIMEOUT'
    const waiter = {
      resolve: () => settle('ok'),
      reject: (error: GomqError) => settle(isUnknown(error) ? 'info' : 'fail'),
    }
    this.#caller.session.transact([batch], [], waiter, this.#caller.nowMs(), undefined, [jobs])
    this.#caller.flush()
  }

  #cancel(job: Job): void {
    job.cancelled = 'info'
    this.#ask({ id: job.id, action: 'cancel' }, (answer) => {
      if ('jobs' in answer) job.cancelled = answer.isCancelled ? 'ok' : 'fail'
    })
  }

  #await(job: Job): void {
    job.isAwaited = true
    this.#ask({ id: job.id, action: 'result', waitMs: 3_000 }, (answer) => {
      const isMissing = !('jobs' in answer) && answer.code === 'NO_SUCH_JOB'
      const found = 'jobs' in answer ? answer.jobs[0]! : undefined
      if (isMissing && (job.added === 'ok' || job.ends.size > 0))
        this.#world.report('each waiter settles', `${job.id} is lost`)
      if (!isMissing && (found === undefined || !isJobEnd(found.state)))
        return this.#caller.schedule(50, () => this.#await(job))
      job.isAwaited = false
      if (found !== undefined)
        job.ends.add(found.state === 'done' ? `done ${found.result && decodeUtf8(found.result)}` : found.state)
    })
  }

  #ask(
    request: Pick<JobreqPacket, 'id' | 'action'> & { readonly waitMs?: number },
    then: (answer: JobrespPacket | GomqError) => void,
  ): void {
    this.#asking++
    const settle = (answer: unknown) => {
      this.#asking--
      then(answer as JobrespPacket | GomqError)
    }
    const usual = { type: PacketType.JOBREQ, group: OFFICE, name: null, waitMs: 0, seen: null, from: 0 }
    this.#caller.session.inquire({ ...usual, ...request }, { resolve: settle, reject: settle }, this.#caller.nowMs())
    this.#caller.schedule(0, () => this.#caller.flush())
  }
}
