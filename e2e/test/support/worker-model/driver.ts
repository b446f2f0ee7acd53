import { setTimeout as delay } from 'node:timers/promises'
import { startTestBroker, type TestBroker } from '@gomq/broker/testing'
import { connect, type GomqClient, GomqError, type Queue } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { isOpen } from '@gomq/engine/testing'
import { allOf } from '../clients/job-world.js'
import { PATIENT_CLIENT, QUEUE, RealWorker, type Task } from './real-worker.js'
import { Referee } from './referee.js'
import { KINDS, type PlannedJob, type Program, type Step, type WorkerPlan } from './steps.js'

const HOUR_MS = 3_600_000
const COST_PER_JOB = 1_000_000
const KEEP_ALL = { count: 10_000, ms: 500 * HOUR_MS }

/** How long a wait lasts in which no job starts. A busy machine makes a queue slow, but not still. */
const PATIENCE_MS = 60_000

/** Runs a program on a test broker with real workers. Throws the first difference to the model, with the steps. */
export async function drive(program: Program): Promise<void> {
  await using broker = await startTestBroker({ http: true })
  await using mq = await connect(broker.url, PATIENT_CLIENT)
  await using driver = new Driver(broker, mq, program)
  await driver.run()
}

class Driver {
  readonly #broker: TestBroker
  readonly #program: Program
  readonly #queue: Queue<Task>
  readonly #admin: ReturnType<typeof admin>
  readonly #referee: Referee
  /** By place. */
  readonly #workers = new Map<number, RealWorker>()
  /** The model's id for each of the broker. */
  readonly #ids = new Map<string, number>()
  readonly #story: string[] = []

  constructor(broker: TestBroker, mq: GomqClient, program: Program) {
    const { inWorkMax, tenants, maxInterruptions, ratePerHour, countsCost } = program
    const keep = { done: KEEP_ALL, dead: KEEP_ALL }
    const settings = { inWorkMax, tenants, maxAttempts: 5, maxInterruptions, retry: { delaysMs: [0] }, keep }
    this.#broker = broker
    this.#program = program
    const count = ratePerHour * (countsCost ? COST_PER_JOB : 1)
    const rate = { count, perMs: HOUR_MS, burst: count, ...(countsCost && { costPerJob: COST_PER_JOB }) }
    this.#queue = mq.queue(QUEUE, { ...settings, ...(count > 0 && { rate }) })
    this.#admin = admin(mq)
    this.#referee = new Referee(settings, ratePerHour, countsCost)
  }

  async run(): Promise<void> {
    const { steps, ...settings } = this.#program
    this.#story.push(JSON.stringify(settings))
    // A new rate has not saved up its burst.
    this.#referee.handleDisturbed()
    for (const step of steps) await this.#take(step)
    await this.#take({ is: 'compare' })
    // In the end every job must run.
    await this.#take({ is: 'deploy', place: 0, plan: { kinds: KINDS, concurrency: 8, batchSize: 0, latencyMs: 0 } })
    for (const worker of this.#workers.values()) worker.stopHolding()
    await this.#take({ is: 'resume' })
    await this.#until(0, async () => {
      await this.#passHours()
      const open = this.#referee.model.rows.find(isOpen)
      return open && `job ${open.id} never ends`
    })
    await this.#until(20, async () => {
      const metrics = await (await fetch(`${this.#broker.httpUrl}/metrics`)).text()
      const cost = Number(/^gomq_group_cost_total\S+ (.*)/m.exec(metrics)?.[1])
      return cost === this.#referee.cost ? undefined : `the cost is ${cost}, and not ${this.#referee.cost}`
    })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#workers.values()].map((worker) => worker.close()))
  }

  async #take(step: Step): Promise<void> {
    const shown = step.is === 'add' ? { ...step, jobs: `${step.jobs[0]!.id} to ${step.jobs.at(-1)!.id}` } : step
    this.#story.push(`after ${this.#referee.starts} starts: ${JSON.stringify(shown)}`)
    await this.#act(step)
    this.#throwFault()
  }

  async #act(step: Step): Promise<void> {
    switch (step.is) {
      case 'add':
        return this.#add(step.jobs)
      case 'deploy':
        return this.#deploy(step.place, step.plan)
      case 'redeploy':
        await this.#compare()
        return this.#deploy(step.place, this.#workers.get(step.place)?.plan)
      case 'cut':
        this.#referee.handleDisturbed()
        return this.#workers.get(step.place)?.cut()
      case 'kill':
        return this.#kill(step.place)
      case 'pause':
        return this.#pause(step.tenant, step.isUnheard)
      case 'postpone':
        return this.#postpone(step.whole)
      case 'resume':
        return this.#resume()
      case 'release':
        for (const worker of this.#workers.values()) worker.release()
        return
      case 'run':
        return this.#runUntil(this.#referee.starts + step.starts)
      case 'compare':
        return this.#compare()
      case 'passHours':
        return this.#passHours()
    }
  }

  async #add(jobs: readonly PlannedJob[]): Promise<void> {
    this.#referee.model.add(jobs)
    const added = await this.#queue.addAll(
      jobs.map(({ id, work, ...options }) => ({
        value: { id, work, saves: 0 },
        ...options,
        ...(work === 'overruns' && { attemptTimeoutMs: 50 }),
      })),
    )
    for (const [i, { id }] of added.entries()) this.#ids.set(id, jobs[i]!.id)
  }

  async #deploy(place: number, plan: WorkerPlan | undefined): Promise<void> {
    const old = this.#workers.get(place)
    this.#workers.delete(place)
    if (old !== undefined) this.#referee.handleDisturbed()
    await old?.close()
    if (plan === undefined) return
    const worker = new RealWorker(`worker ${place}`, plan, this.#referee)
    await worker.start(this.#broker.url)
    this.#workers.set(place, worker)
  }

  /** No job loses two workers, so none may be isolated: the new worker must fill all its slots. */
  async #kill(place: number): Promise<void> {
    await this.#compare()
    const worker = this.#workers.get(place)
    if (!worker || this.#referee.model.rows.some(({ id, losses }) => losses && worker.running.includes(id))) return
    this.#workers.delete(place)
    await worker.kill()
    await this.#deploy(place, worker.plan)
    this.#moveClock()
  }

  async #pause(tenant: string | undefined, isUnheard: boolean): Promise<void> {
    const silent = isUnheard ? [...this.#workers.values()] : []
    this.#referee.handleDisturbed()
    for (const worker of silent) worker.setSilent(true)
    await (tenant === undefined ? this.#queue.pause() : this.#queue.setTenant(tenant, { isPaused: true }))
    this.#referee.model.pause(true, tenant)
    for (const worker of silent) worker.setSilent(false)
  }

  async #postpone(whole: 'wholeGroup' | 'wholeTenant' | undefined): Promise<void> {
    const worker = [...this.#workers.values()].find(({ held }) => held.size > 0)
    if (worker === undefined) return
    const job = [...worker.held.keys()][0]!
    if (whole !== undefined) this.#referee.handleDisturbed()
    await worker.postpone(job, HOUR_MS, whole === undefined ? {} : { [whole]: true })
    if (whole !== undefined) this.#referee.model.pauseFor(HOUR_MS, whole === 'wholeTenant' ? job.tenant : undefined)
    worker.release()
  }

  async #resume(): Promise<void> {
    const { model } = this.#referee
    for (const tenant of model.paused.keys()) {
      model.pause(false, tenant)
      await (tenant === undefined ? this.#queue.resume() : this.#queue.setTenant(tenant, { isPaused: false }))
    }
  }

  async #passHours(): Promise<void> {
    await this.#compare()
    this.#moveClock()
  }

  /** Ends what handlers have postponed and the wait for a killed worker, and renews the rate. */
  #moveClock(): void {
    this.#referee.pass(2 * HOUR_MS)
    this.#broker.moveClock(2 * HOUR_MS)
  }

  /** Waits for this number of starts, or until no more must come. */
  #runUntil(starts: number): Promise<void> {
    return this.#until(1, async () => (this.#referee.starts >= starts ? undefined : this.#unrest()))
  }

  /** Waits until the queue is at rest, and each job has the model's state and reason. */
  #compare(): Promise<void> {
    const states = ['delayed', 'queued', 'inWork', 'retrying', 'dead', 'cancelled'] as const
    return this.#until(20, async () => {
      await this.#runUntil(Number.POSITIVE_INFINITY)
      try {
        const jobs = await allOf(this.#admin.jobs.list({ queue: QUEUE, states }))
        return this.#referee.differenceTo(jobs, (id) => this.#ids.get(id)!) ?? this.#unrest()
      } catch (error) {
        // The admin client waits only five seconds for a connection.
        if (error instanceof GomqError && error.code === 'TIMEOUT') return error.message
        throw error
      }
    })
  }

  #unrest(): string | undefined {
    const restless = [...this.#workers.values()].find(({ isAtRest }) => !isAtRest)
    if (restless !== undefined) return `${restless.name} does not come to rest`
    const { due } = this.#referee
    return due && `job ${due.id} (${due.kind}) does not start`
  }

  async #until(everyMs: number, complain: () => Promise<string | undefined>): Promise<void> {
    let [starts, endMs] = [-1, 0]
    for (let complaint = await complain(); complaint !== undefined; complaint = await complain()) {
      if (starts < this.#referee.starts) [starts, endMs] = [this.#referee.starts, performance.now() + PATIENCE_MS]
      if (performance.now() > endMs) this.#referee.faults.push(`${complaint}; the broker has ${await this.#waits()}`)
      this.#throwFault()
      await delay(everyMs)
    }
  }

  async #waits(): Promise<string> {
    const [queue] = await allOf(this.#admin.jobs.queues())
    return (queue?.waits ?? [])
      .map(({ count, reason, job }) => `${count} ${reason} from job ${this.#ids.get(job!)}`)
      .join(', ')
  }

  #throwFault(): void {
    const [fault] = this.#referee.faults
    if (fault !== undefined) throw new Error([fault, ...this.#story].join('\n'))
  }
}
