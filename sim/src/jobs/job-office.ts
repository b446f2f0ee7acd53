import { GomqError, isJobEnd, isOfQueue } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { done, type Fault } from '../faults/fault-schedule.js'
import type { Outcome } from '../history.js'
import type { Site } from '../site.js'
import type { World } from '../world.js'
import { JobClient } from './job-client.js'
import { type Change, type Fetch, type Job, JobHistory, type JobRun, NEVER } from './job-history.js'
import { JobInspector } from './job-inspector.js'
import { type JobPlan, randomTraits, SWEPT_KIND } from './job-plan.js'
import { JobTaker } from './job-taker.js'
import { type Employer, JobWorker } from './job-worker.js'
import { QueuePauses } from './queue-pauses.js'

const WORKERS = 3
const KEYS = ['ann', 'bob', 'eve', 'joe', 'kim', 'max']
const QUEUE_ACTIONS = ['cancel', 'cancel', 'remove', 'remove', 'remove', 'sweep', 'retry', 'runNow'] as const

/** A program that adds jobs, changes some and waits for all, with the workers for these jobs. */
export class JobOffice implements Employer {
  readonly plan: JobPlan
  readonly history: JobHistory
  readonly client: JobClient
  readonly pauses: QueuePauses
  readonly #world: World
  readonly #site: Site
  readonly #random: SeededRandom
  readonly #workers: JobWorker[]
  readonly #taker: JobTaker
  readonly #inspector: JobInspector
  #hired = 0
  #isStopped = false
  /** Number of calls and waits that have not ended. */
  #busy = 0

  constructor(world: World, site: Site, random: SeededRandom, plan: JobPlan) {
    this.plan = plan
    this.#world = world
    this.#site = site
    this.#random = random
    this.client = new JobClient('office', world, plan)
    this.#workers = Array.from({ length: WORKERS }, (_, i) => this.#hire(i))
    this.#taker = new JobTaker(world, site, random, this)
    this.#inspector = new JobInspector(world, site, random)
    this.history = new JobHistory(plan)
    this.pauses = new QueuePauses(world, random, this.client, this.history)
    this.#actLater()
  }

  /** Whether no living worker is cut off or blocked. */
  get isResponsive(): boolean {
    return !this.#workers.some(({ process }) => process.isCutOff || process.isPaused)
  }

  get hasDeadWorker(): boolean {
    return this.#hired > WORKERS
  }

  get isIdle(): boolean {
    return this.#busy === 0
  }

  /** The jobs whose end is known, the calls of handlers, and the checks at rest. */
  get counts(): Record<'jobs' | 'started' | 'rests', number> {
    const jobs = [...this.history.jobs.values()]
    const runs = jobs.flatMap((job) => job.runs)
    return {
      jobs: jobs.filter(({ ends }) => ends.size > 0).length,
      started: runs.length,
      rests: this.#inspector.count,
    }
  }

  /** The faults of workers. A third of the absences last for longer than a worker keeps its jobs. */
  get faults(): Fault[] {
    const random = this.#random
    const pick = () => random.pick(this.#workers)
    const absenceMs = () => random.below(1.5 * this.plan.settings.ackTimeoutMs)
    const kill = this.#site.faults.find(({ name }) => name === 'kill')!
    const pause = { name: 'queue-pauses', weight: 6, strike: () => this.pauses.strike(pick().name) }
    return [
      ...(isOfQueue(this.plan.group) ? [pause] : []),
      { name: 'worker-dies', weight: 3, strike: () => done(this.#replace(random.below(WORKERS))) },
      { name: 'worker-blocks', weight: 4, strike: () => done(pick().block(absenceMs())) },
      { name: 'worker-cut-off', weight: 3, strike: () => done(pick().process.cutOff(absenceMs())) },
      {
        name: 'broker-dies-during-adds',
        weight: 3,
        strike: (world, targets) => {
          const afterMs = random.below(100)
          this.client.process.loseAnswers(afterMs)
          this.#pipeline()
          return done(world.clock.schedule(afterMs, () => world.isFaulty && kill.strike(world, targets)))
        },
      },
      {
        name: 'worker-blocks-and-broker-dies',
        weight: 3,
        strike: (world, targets) => {
          const strike = () => world.isFaulty && kill.strike(world, targets)
          return done(pick().block(absenceMs(), () => world.clock.schedule(random.pick([0, 20, 1_000]), strike)))
        },
      },
    ]
  }

  /** Adds and changes no more jobs. */
  stop(): void {
    this.#isStopped = true
  }

  /** Asks for the end of each job once more, for example from another leader. */
  askAgain(): void {
    for (const job of this.history.jobs.values()) if (job.added !== 'fail') this.#track(this.#await(job))
  }

  end(): void {
    if (!this.isIdle) this.#world.report('each waiter settles', `${this.#busy} calls have not ended`)
    for (const { process } of [this.client, ...this.#workers]) process.end()
    for (const each of [this.#taker, this.#inspector]) each.stop()
  }

  handleFetched(id: string, fetch: Fetch): void {
    this.history.jobs.get(id)!.fetches.push(fetch)
  }

  handleStarted(id: string, run: JobRun): void {
    const job = this.history.jobs.get(id)!
    job.runs.push(run)
    this.#world.trace.add(
      run.worker.name,
      `begins ${id}, attempt ${run.attempt}, after ${run.startedMs - run.handedMs} ms`,
    )
    if (job.after.length > 0) this.#track(this.#checkChildren(job))
  }

  #hire(index: number): JobWorker {
    return new JobWorker(`clerk-${++this.#hired}`, this.#world, this.#random, this, index === 1)
  }

  #replace(index: number): void {
    this.#workers[index]!.kill()
    this.#workers[index] = this.#hire(index)
  }

  #track(work: Promise<void>): void {
    this.#busy++
    void work.then(() => this.#busy--)
  }

  #actLater(): void {
    const random = this.#random
    this.client.process.schedule(20 + random.below(250), () => {
      if (this.#isStopped) return
      const stored = [...this.history.jobs.values()].filter(({ added, goneMs }) => added === 'ok' && goneMs === NEVER)
      const isChange = stored.length > 0 && random.chance(0.35)
      this.#track(isChange ? this.#change(stored) : this.#add(random.chance(0.15) ? stored.slice(-3) : []))
      this.#actLater()
    })
  }

  async #add(after: readonly Job[]): Promise<void> {
    const random = this.#random
    const isQueue = isOfQueue(this.plan.group)
    const isBulk = after.length === 0 && random.chance(0.15)
    const some = <T>(make: () => T) => Array.from({ length: isBulk ? 2 + random.below(3) : 1 }, make)
    const batches = some(() => {
      const dueMs = after.length > 0 || random.chance(0.2) ? this.#world.clock.nowMs() + 1 + random.below(1_000) : 0
      const [traits, isKeyed] = [isQueue ? randomTraits(random) : {}, isQueue && random.chance(0.4)]
      return some(() => this.history.add({ traits, after, dueMs, key: isKeyed ? random.pick(KEYS) : undefined }))
    })
    await this.#send(batches)
  }

  /** Adds jobs without waiting for answers. One comes before its child, so only a resend could store it. */
  #pipeline(): void {
    if (this.#isStopped) return
    const jobOf = (after: Job[]) =>
      this.history.add({ traits: {}, after, dueMs: this.#world.clock.nowMs() + 1, key: undefined })
    const child = jobOf([])
    for (const job of [jobOf([]), jobOf([child]), child, jobOf([])]) this.#track(this.#send([[job]]))
  }

  async #send(batches: readonly (readonly Job[])[]): Promise<void> {
    const added = await this.client.add(batches, isOfQueue(this.plan.group) && this.history.jobs.size % 3 > 0)
    for (const job of batches.flat()) {
      job.added = added
      const { id, traits, key, dueMs } = job
      this.#world.trace.add('office', `added ${id} ${JSON.stringify({ ...traits, key, dueMs })}: ${added}`)
      if (added !== 'fail') this.#track(this.#await(job))
    }
  }

  async #change(stored: readonly Job[]): Promise<void> {
    const { clock, trace } = this.#world
    const random = this.#random
    const action = isOfQueue(this.plan.group) ? random.pick(QUEUE_ACTIONS) : 'cancel'
    const fit = stored.filter(({ ends }) => (action === 'retry' ? ends.has('dead') : ends.size === 0))
    const job = random.pick(fit.length > 0 && random.chance(0.8) ? fit : stored)
    const change: Change = { action, askedMs: clock.nowMs(), answeredMs: NEVER, outcome: 'pending' }
    const changes = action === 'sweep' ? this.history.sweeps : job.changes
    changes.push(change)
    change.outcome = await this.#call(action, job.id)
    if (change.outcome !== 'info') change.answeredMs = clock.nowMs()
    const what = action === 'sweep' ? action : `${action} ${job.id}`
    trace.add('office', `${what}: ${change.outcome} after ${clock.nowMs() - change.askedMs} ms`)
    if (action === 'retry') await this.#await(job)
  }

  async #call(action: Change['action'], id: string): Promise<Outcome> {
    const { client } = this
    const answer = await (action === 'sweep'
      ? client.askPages('remove', { kind: SWEPT_KIND, states: ['delayed', 'blocked', 'queued', 'retrying', 'dead'] })
      : action === 'cancel'
        ? client.askJob(action, id)
        : client.askQueue(action, id))
    if (answer instanceof GomqError) return ['NO_SUCH_JOB', 'WRONG_JOB_STATE'].includes(answer.code) ? 'fail' : 'info'
    return 'isCancelled' in answer && !answer.isCancelled ? 'fail' : 'ok'
  }

  async #await(job: Job): Promise<void> {
    for (; ; await this.client.sleep(50)) {
      const answer = await this.client.askJob('result', job.id, 10_000)
      if (answer instanceof GomqError ? answer.code !== 'NO_SUCH_JOB' : !isJobEnd(answer.jobs[0]!.state)) continue
      const found = answer instanceof GomqError ? undefined : answer.jobs[0]!
      this.#world.trace.add('office', `${job.id} is ${found?.state ?? 'unknown'}`)
      return this.history.handleReport(job, found, this.#world.clock.nowMs())
    }
  }

  async #checkChildren(parent: Job): Promise<void> {
    const { id, after, runs } = parent
    const answer = await this.client.askJob('children', id)
    if (answer instanceof GomqError) return
    // A parent that has ended no longer keeps its children.
    const mayHaveEnded =
      runs.some(({ end }) => end?.outcome === 'done') ||
      this.history.changesOf(parent, 'cancel', 'remove', 'sweep').length > 0
    for (const [i, child] of answer.jobs.entries())
      if (
        child === null
          ? !mayHaveEnded
          : !isJobEnd(child.state) && this.history.changesOf(after[i]!, 'retry').length === 0
      )
        this.#world.report('a parent runs once, after its children', `${id}: ${child?.state}`)
  }
}
