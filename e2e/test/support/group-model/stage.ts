import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import type { GomqClient } from '@gomq/client'
import { readMessages } from '../clients/read-all.js'
import { FaultProxy, type Passages } from '../faults/fault-proxy.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import { ALL_TOPICS, URGENT } from './choices.js'
import { type Entry, type History, type Job, nowMs, type Settings } from './history.js'
import { GROUP, Operator } from './operator.js'
import { WorkerProcess } from './worker-process.js'

const PLAIN_JOB = { topic: 'jobs/a', workMs: 0, acts: ['return'], delayMs: 0, isHeld: false } as const

/** What a stage is made of. */
export interface StageParts {
  readonly broker: BrokerProcess
  readonly producer: GomqClient
  /** Stands between the producer and the broker. */
  readonly producerProxy: FaultProxy
  /** Has a connection that suffers no faults of its own. */
  readonly prober: GomqClient
  readonly history: History
  readonly directory: string
  readonly hasPriorities: boolean
  readonly settings: Settings
}

/** A version of the workers' program. */
export interface Version {
  readonly topics: readonly string[]
  readonly concurrency: number
  /** Whether the program has one worker for each topic, and not one for all. */
  readonly isSplit?: boolean
}

/** A broker, a group and its workers. Whatever the test does to them is noted in the history. */
export class Stage {
  readonly history: History
  readonly operator: Operator
  /** The settings that the next program or request names. */
  settings: Settings
  readonly #parts: StageParts
  readonly #processes: WorkerProcess[] = []
  #brokerFault: Promise<unknown> = Promise.resolve()
  #jobs = 0
  #changes = 0
  #isOver = false

  constructor(parts: StageParts) {
    this.#parts = parts
    this.history = parts.history
    this.operator = new Operator(parts.broker)
    this.settings = parts.settings
  }

  get running(): WorkerProcess[] {
    return this.#processes.filter(({ isRunning }) => isRunning)
  }

  /** Publishes `count` jobs. What `fields` leaves out is as in a job that succeeds at once. @returns their ids */
  publish(fields: Partial<Job>, count = 1): Promise<number[]> {
    const publishOne = async () => {
      const value: Job = { ...PLAIN_JOB, ...fields, id: ++this.#jobs }
      const { id: job, topic, key, published } = value
      this.history.note({ type: 'publishing', job, value })
      const options = { qos: 2 as const, ...(key ? { key } : {}), ...published }
      const { offset, isDuplicate = false } = await this.#parts.producer.publish(topic, value, options)
      this.history.note({ type: 'published', job, offset, isDuplicate })
      return job
    }
    return Promise.all(Array.from({ length: count }, publishOne))
  }

  /** Cancels a delayed job. */
  async cancel(job: number): Promise<void> {
    const { topic } = this.history.all('publishing').find((entry) => entry.job === job)!.value
    const { offset } = this.history.all('published').find((entry) => entry.job === job)!
    const count = await this.#parts.producer.delayed(topic).cancel(offset)
    this.history.note({ type: 'cancelled', job, count })
  }

  async deleteTopic(topic: string): Promise<void> {
    const fromMs = nowMs()
    await this.operator.deleteTopic(topic)
    this.history.note({ type: 'deleted', topic, fromMs })
  }

  /** Holds the producer's bytes back while `meanwhile` runs, and loses them with the connection afterwards. */
  async loseForProducer(passages: Passages, meanwhile: () => Promise<unknown>): Promise<void> {
    const { producerProxy } = this.#parts
    producerProxy.treat(undefined, passages)
    await meanwhile()
    producerProxy.cut()
    producerProxy.heal()
  }

  async hasDelayedJobs(): Promise<boolean> {
    const lists = await Promise.all(ALL_TOPICS.map((topic) => this.#parts.producer.delayed(topic).list()))
    return lists.flat().length > 0
  }

  /** Notes the jobs that are in their topics now. */
  async noteStored(): Promise<void> {
    const known = new Set(this.history.all('stored').map(({ offset }) => offset))
    for (const { offset, value } of await readMessages(this.#parts.broker.url, 'jobs/#'))
      if (!known.has(offset)) this.history.note({ type: 'stored', job: (value as Job).id, offset })
  }

  /** Lets the handlers of held jobs go on. */
  letGo(jobs: readonly number[]): void {
    for (const job of jobs) writeFileSync(join(this.#parts.directory, `${job}.go`), '')
  }

  /** Starts a program, and starts it again whenever a job kills it. */
  async start(version: Version): Promise<WorkerProcess> {
    const started = await this.#spawn(version)
    await started.ready()
    return started
  }

  /** Changes the group as an operator. @param topics  all topics that the group has afterwards */
  async change(settings: Settings, topics?: readonly string[]): Promise<void> {
    const by = `operator${++this.#changes}`
    this.settings = settings
    this.history.note({ type: 'changing', by, settings, topics: topics ?? [] })
    if (topics !== undefined) this.history.note({ type: 'operatorAdds', topics })
    const priorities = topics?.map((topic) => (topic === URGENT && this.#parts.hasPriorities ? 9 : 0))
    // The broker may refuse to change the topics of a group with priorities while it has a lag.
    if (!(await this.operator.set({ ...settings, filters: topics, priorities }))) await this.operator.set(settings)
    this.history.note({ type: 'changed', by })
  }

  /** Redrives the dead jobs, except those that kill their process. */
  async redrive(): Promise<void> {
    const dead = (await this.operator.deadOffsets()) ?? []
    const harmless = this.history.all('publishing').filter(({ value }) => !value.acts.includes('crash'))
    const chosen = this.history
      .all('published')
      .filter(({ job, offset }) => dead.includes(offset) && harmless.some((entry) => entry.job === job))
    if (chosen.length === 0) return
    const jobs = chosen.map(({ job }) => job)
    this.history.note({ type: 'redriving', jobs })
    if (await this.operator.redrive(chosen.map(({ offset }) => offset))) this.history.note({ type: 'redriven', jobs })
  }

  async retryAll(): Promise<void> {
    const fromMs = nowMs()
    await this.operator.retryAll()
    this.history.note({ type: 'retried', fromMs })
  }

  restartBroker(how: 'kill' | 'stop'): Promise<void> {
    return this.#withBroker(async (broker) => {
      const fromMs = nowMs()
      await broker[how]()
      await broker.restart()
      this.history.note({ type: 'brokerDown', fromMs })
    })
  }

  freezeBroker(forMs: number): Promise<void> {
    return this.#withBroker(async ({ pid }) => {
      process.kill(pid, 'SIGSTOP')
      await delay(forMs)
      process.kill(pid, 'SIGCONT')
    })
  }

  /** Publishes a message, and notes a stall if the answer comes long after `fromMs`. */
  async probe(fromMs: number): Promise<void> {
    await this.#parts.prober.publish('probe', '')
    if (nowMs() - fromMs > 250) this.history.note({ type: 'stalled', fromMs })
  }

  /**
   * Waits for an entry of the history, but not for long. A step goes on without the entry: another fault or a slow
   * machine may be in the way, and only the model judges.
   */
  async sees(isAwaited: (entry: Entry) => boolean, withinMs = 3_000): Promise<Entry | undefined> {
    for (const endMs = nowMs() + withinMs; ; await delay(20)) {
      const entry = this.history.read().findLast(isAwaited)
      if (entry !== undefined || nowMs() > endMs) return entry
    }
  }

  /** Waits as {@link sees} does until one of the jobs begins. @returns the process that runs it */
  async runnerOf(jobs: readonly number[], withinMs?: number): Promise<WorkerProcess | undefined> {
    const entry = await this.sees((entry) => entry.type === 'begin' && jobs.includes(entry.job), withinMs)
    return this.running.find(({ name }) => entry?.type === 'begin' && name === entry.process)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#isOver = true
    await Promise.all(this.#processes.map((each) => each.kill()))
    await this.#brokerFault
  }

  async #spawn(version: Version): Promise<WorkerProcess> {
    const { broker, directory, hasPriorities } = this.#parts
    const proxy = await FaultProxy.start(broker.tcp)
    const { settings, history } = this
    const { topics, concurrency, isSplit } = version
    const name = `w${this.#processes.length + 1}`
    const workers = (isSplit ? topics.map((topic) => [topic]) : [[...topics]]).map((topics) => {
      const priorities = hasPriorities && topics.includes(URGENT) ? { priorities: { [URGENT]: 9 } } : {}
      return { topics, options: { group: GROUP, from: 'earliest' as const, concurrency, ...settings, ...priorities } }
    })
    history.note({ type: 'changing', by: name, settings, topics })
    const plan = { name, directory, historyPath: history.path, workers }
    const started = new WorkerProcess(plan, proxy, history)
    this.#processes.push(started)
    if (this.#isOver) await started.kill()
    void started.ended.then(async (isOnPurpose) => {
      if (!isOnPurpose && !this.#isOver) await this.#spawn(version)
    })
    return started
  }

  /** Runs the faults of the broker one after the other. */
  #withBroker(fault: (broker: BrokerProcess) => Promise<void>): Promise<void> {
    const done = this.#brokerFault.then(() => fault(this.#parts.broker))
    this.#brokerFault = done.catch(() => {})
    return done
  }
}
