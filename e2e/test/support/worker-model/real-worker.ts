import { once } from 'node:events'
import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient, GomqError, jobKind, type QueueJob } from '@gomq/client'
import type { Outcome } from '@gomq/engine/testing'
import { BLACK_HOLE, FaultProxy } from '../faults/fault-proxy.js'
import type { Player, Referee } from './referee.js'
import type { PlannedJob, WorkerPlan } from './steps.js'

/** The name of the queue. */
export const QUEUE = 'q'

/** Options with which a client outlasts the stalls of a busy machine. */
export const PATIENT_CLIENT = { requestTimeoutMs: 60_000, connectTimeoutMs: 60_000 }

/** The value of a job. */
export type Task = Pick<PlannedJob, 'id' | 'work'> & { readonly saves: number }

/** A worker of the public client behind a proxy. Its handler reports to the referee. */
export class RealWorker implements Player {
  readonly name: string
  readonly kinds: readonly string[]
  /** The jobs that run until a step ends them, each with the function that lets its handler go on. */
  readonly held: Map<QueueJob<Task>, () => void> = new Map()
  readonly plan: WorkerPlan
  readonly #referee: Referee
  /** The jobs that have started, and have no outcome yet. */
  readonly #running = new Set<QueueJob<Task>>()
  /** The jobs that a closing worker has stopped at a checkpoint. */
  readonly #aborted = new Set<QueueJob<Task>>()
  /** What handlers have decided. The worker sends that when their call has ended. */
  readonly #decisions = new WeakMap<QueueJob<Task>, Outcome>()
  #proxy!: FaultProxy
  #mq!: GomqClient
  #worker!: { readonly ready: Promise<unknown>; close(): Promise<void> }
  #calls = 0
  #sleeping = 0
  #mayHold = true
  #isClosing = false

  constructor(name: string, plan: WorkerPlan, referee: Referee) {
    this.name = name
    this.kinds = plan.kinds
    this.plan = plan
    this.#referee = referee
  }

  get isFree(): boolean {
    return this.#calls < this.plan.concurrency
  }

  /** Whether nothing will happen here without a new job or a step. */
  get isAtRest(): boolean {
    return this.#sleeping === 0 && this.#mq.isConnected
  }

  async start(url: string): Promise<void> {
    const { concurrency, batchSize: size } = this.plan
    this.#proxy = await FaultProxy.start(new URL(url).host)
    this.setSilent(false)
    this.#mq = await connect(`gomq://${this.#proxy.address}`, PATIENT_CLIENT)
    const queue = this.#mq.queue(QUEUE, { kinds: this.#byKind(jobKind<Task>()) })
    this.#referee.workers.add(this)
    this.#worker =
      size === 0
        ? queue.work(
            this.#byKind((job: QueueJob<Task>) => this.#handle([job])),
            { concurrency },
          )
        : queue.work((jobs) => this.#handle(jobs), { concurrency, batch: { size, waitMs: 5 } })
    await this.#worker.ready
  }

  setSilent(isSilent: boolean): void {
    this.#proxy.treat(undefined, isSilent ? BLACK_HOLE : { fromTarget: { delayMs: this.plan.latencyMs } })
    if (isSilent) this.#saveHeld()
  }

  cut(): void {
    this.#proxy.cut()
    this.#saveHeld()
  }

  /** The ids of the jobs that have started, and have no outcome yet. */
  get running(): number[] {
    return Array.from(this.#running, ({ value }) => value.id)
  }

  /** Ends the worker without a word to the broker. It must be at rest. */
  async kill(): Promise<void> {
    this.#referee.handleKilled(this, this.running)
    await this.#proxy[Symbol.asyncDispose]()
    // Without a connection the client cannot close in good order.
    await this.#mq.close({ timeoutMs: 1 }).catch(() => {})
  }

  /** Lets the handlers of all held jobs go on. */
  release(): void {
    for (const goOn of this.held.values()) goOn()
    this.held.clear()
  }

  /** Releases the held jobs, and holds no more. */
  stopHolding(): void {
    this.#mayHold = false
    this.release()
  }

  postpone(job: QueueJob<Task>, delayMs: number, options: object): Promise<void> {
    this.#decisions.set(job, { is: 'returned', delayMs })
    return job.postpone(delayMs, options)
  }

  async close(): Promise<void> {
    // A worker that closes without a connection loses its last outcomes, and those jobs run again.
    await this.#mq.queue(QUEUE).counts()
    this.#isClosing = true
    const closing = this.#worker.close()
    this.stopHolding()
    await closing
    await this.#mq.close()
    await this.#proxy[Symbol.asyncDispose]()
    this.#referee.handleClosed(this)
  }

  #byKind<T>(value: T): Record<string, T> {
    return Object.fromEntries(this.kinds.map((kind) => [kind, value]))
  }

  async #handle(jobs: readonly QueueJob<Task>[]): Promise<void> {
    if (!this.isFree) this.#referee.faults.push(`${this.name} exceeds its concurrency`)
    this.#calls++
    for (const job of jobs) this.#running.add(job)
    const { saves, checkpoints, faults } = this.#referee
    for (const { value, checkpoint } of jobs) {
      if (value.saves !== (saves.get(value.id) ?? 0)) faults.push(`job ${value.id} has lost a save`)
      if (checkpoint !== checkpoints.get(value.id)) faults.push(`job ${value.id} has lost a checkpoint`)
    }
    const firstRuns = jobs.filter(({ value, attempt }) => this.#referee.handleStart(this, value.id, attempt))
    for (const job of jobs) this.#charge(job)
    await Promise.all(firstRuns.map((job) => this.#work(job)))
    // The other jobs of a batch go back too.
    const isHandedOver = jobs.some((job) => this.#aborted.has(job))
    for (const job of jobs) this.#end(job, isHandedOver ? { is: 'handedOver' } : { is: 'done', result: null })
    this.#calls--
  }

  async #work(job: QueueJob<Task>): Promise<void> {
    const { work } = job.value
    if (work === 'fails') {
      this.#decisions.set(job, { is: 'retry', error: 'no', delayMs: null })
      void job.nack({ reason: 'no' })
    } else if (work === 'holds' || work === 'checkpoints') {
      if (this.#mayHold) await new Promise<void>((goOn) => this.held.set(job, goOn))
      // By now the job may be postponed, or its worker closing.
      await (work === 'holds' ? this.#save(job) : this.#saveCheckpoint(job))
    } else if (work === 'overruns') {
      this.#sleeping++
      await once(job.signal, 'abort')
      await this.#save(job)
      this.#end(job, { is: 'retry', error: 'late', delayMs: null })
      this.#sleeping--
    } else if (work > 0) {
      this.#sleeping++
      await delay(work)
      this.#sleeping--
    }
  }

  #saveHeld(): void {
    for (const job of this.held.keys()) {
      this.#charge(job)
      void this.#save(job)
    }
  }

  #charge(job: QueueJob<Task>): void {
    if (!this.#referee.countsCost) return
    this.#referee.cost += job.value.id
    job.charge(job.value.id)
  }

  async #save(job: QueueJob<Task>): Promise<void> {
    const { saves, faults } = this.#referee
    const { id } = job.value
    saves.set(id, (saves.get(id) ?? 0) + 1)
    this.#sleeping++
    await job
      .update({ value: { ...job.value, saves: saves.get(id)! } })
      .catch((error) => faults.push(`job ${id} cannot save: ${error}`))
    this.#sleeping--
  }

  async #saveCheckpoint(job: QueueJob<Task>): Promise<void> {
    const { checkpoints, faults } = this.#referee
    const { id } = job.value
    const checkpoint = (checkpoints.get(id) ?? 0) + 1
    this.#sleeping++
    const answer = await job.saveCheckpoint(checkpoint).then(
      () => 'stored',
      (error) => (error instanceof GomqError ? error.code : String(error)),
    )
    const isStopped = this.#isClosing && !this.#decisions.has(job)
    const expected = !this.#running.has(job) ? 'MESSAGE_REASSIGNED' : isStopped ? 'ABORTED' : 'stored'
    if (answer !== expected) faults.push(`the checkpoint of job ${id} is ${answer}, and not ${expected}`)
    if (answer === 'ABORTED') this.#aborted.add(job)
    if (this.#running.has(job)) checkpoints.set(id, checkpoint)
    this.#sleeping--
  }

  #end(job: QueueJob<Task>, outcome: Outcome): void {
    if (this.#running.delete(job)) this.#referee.model.settle(job.value.id, this.#decisions.get(job) ?? outcome)
  }
}
