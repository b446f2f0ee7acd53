import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient, type GomqError, type Job, type QueueJob } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect } from 'vitest'
import { allOf } from '../clients/job-world.js'
import { FaultProxy } from '../faults/fault-proxy.js'
import { type Choose, expectedOf, PARTS_MAX, type Part, partsIn, programOf, VERSIONS } from './program.js'

/** A fault follows each new job. */
const JOBS = 12
const SETTINGS = { maxAttempts: 1000, maxInterruptions: 20, retry: { delaysMs: [0] }, ackTimeoutMs: 2_000 }

/** The brokers of a test. */
export interface Brokers {
  /** As host:port. */
  readonly addresses: readonly string[]
  /** Kills the leader, and resolves when it is back. */
  changeLeader(): Promise<void>
}

/** What the handlers have done with one job. */
class Ledger {
  readonly faults: string[] = []
  /** By step: how often its function has begun. */
  readonly runs = new Map<string, number>()
  /** By step: the number of the run whose result a handler has got. */
  readonly stored = new Map<string, number>()
  /** By child: the ids of its jobs. */
  readonly children = new Map<string, Set<string>>()
  retries = 0
}

/**
 * Runs random handlers while workers are deployed and killed, and leaders change. No stored step may run again, no
 * child may be added twice, and each job must have the result and the output of a run without faults.
 */
export async function drive(seed: number, brokers: Brokers): Promise<void> {
  const random = new SeededRandom(seed)
  const choose: Choose = (count) => random.below(count)
  const programs = Array.from({ length: JOBS }, () => programOf(choose))
  const ledgers = programs.map(() => new Ledger())
  const name = `steps-${seed}`
  await using mq = await connect(brokers.addresses.map((address) => `gomq://${address}`))
  workOnChildren(mq, name, ledgers)
  await using workers = new Workers(brokers, name, (job, { version, isDead }) => {
    const run = { job, version, isDead, ledger: ledgers[job.value]!, children: `${name}-children`, choose }
    return runPart(programs[job.value]!, run).then((result) => ({ version, result }))
  })
  await Promise.all([workers.start(0), workers.start(0)])
  const jobs: Job[] = []
  for (const value of programs.keys()) {
    jobs.push(await mq.queue(name).add(value))
    await delay(choose(60))
    const [fault, version] = [choose(7), VERSIONS[choose(VERSIONS.length)]!]
    if (fault === 0) await brokers.changeLeader()
    else await workers.replaceOldest(fault < 3 ? 'kill' : 'close', version)
  }
  for (const [i, job] of jobs.entries()) {
    const ledger = ledgers[i]!
    const { version, result } = (await resultWithRetries(job, ledger)) as { version: number; result: unknown }
    expect({ job: i, result, faults: ledger.faults }).toEqual({
      job: i,
      result: expectedOf(programs[i]!, version),
      faults: [],
    })
    expect([...ledger.children].filter(([, ids]) => ids.size > 1)).toEqual([])
    const output = (await allOf(job.output())).map((item) => (item.type === 'chunk' ? item.value : 'reset'))
    expect(output).toEqual(expect.arrayContaining([...ledger.stored].map(([step, run]) => `${step} ${run}`)))
  }
}

/** An operator retries a job that has died of a child. */
async function resultWithRetries(job: Job, ledger: Ledger): Promise<unknown> {
  for (;;) {
    try {
      return await job.result()
    } catch (error) {
      if (!(error as GomqError).message.includes('fails until a retry') || ++ledger.retries > PARTS_MAX) throw error
      await job.retry()
    }
  }
}

function workOnChildren(mq: GomqClient, name: string, ledgers: readonly Ledger[]): void {
  const children = mq.queue<{ parent: number; name: string; fails: string }>(`${name}-children`, SETTINGS)
  const handler = ({ id, value }: QueueJob<{ parent: number; name: string; fails: string }>) => {
    const ledger = ledgers[value.parent]!
    ledger.children.getOrInsertComputed(value.name, () => new Set()).add(id)
    if (value.fails === 'caught') return 'always fails'
    return value.fails === 'retried' && ledger.retries === 0 ? 'fails until a retry' : undefined
  }
  children.work((job) => {
    const reason = handler(job)
    return reason === undefined ? job.value.name : job.fail(reason)
  })
}

interface Deployment {
  readonly version: number
  isDead(): boolean
}

interface Run extends Deployment {
  readonly job: QueueJob<number>
  readonly ledger: Ledger
  /** The name of their queue. */
  readonly children: string
  readonly choose: Choose
}

async function runPart(part: Part, run: Run): Promise<unknown> {
  const { job, version } = run
  if (part.is === 'step') {
    const step = runStep(part.name, part.failures, run)
    return part.isCaught ? step.catch(() => runStep(`${part.name} undo`, 0, run).then(() => part.name)) : step
  }
  if (part.is === 'sleep') return job.sleep(part.name, 20).then(() => 'slept')
  if (part.is === 'call') {
    const children = Array.from({ length: part.children }, (_, i) => ({
      queue: run.children,
      value: { parent: job.value, name: `${part.name} child ${i}`, fails: i === 0 ? part.fails : 'never' },
    }))
    const call = job.call(part.name, children)
    // Like a careless program, it catches every error.
    return part.fails === 'retried' ? call : call.catch(() => runStep(`${part.name} undo`, 0, run))
  }
  const parts = partsIn(part.parts, version)
  if (part.is === 'parallel') return Promise.all(parts.map((each) => runPart(each, run)))
  const results = []
  for (const each of parts) results.push(await runPart(each, run))
  return results
}

async function runStep(name: string, failures: number, { job, ledger, isDead, choose }: Run): Promise<string> {
  const number = await job.step(name, async () => {
    if (isDead()) await new Promise(() => {})
    if (ledger.stored.has(name)) ledger.faults.push(`the stored step ${name} runs again`)
    if (ledger.runs.has(`${name} undo`)) ledger.faults.push(`the step ${name} runs after its compensation`)
    const number = (ledger.runs.get(name) ?? 0) + 1
    ledger.runs.set(name, number)
    await job.write(`${name} ${number}`)
    await delay(choose(30))
    if (number <= failures) throw new Error('the step fails')
    return number
  })
  if (ledger.stored.getOrInsert(name, number) !== number) ledger.faults.push(`the step ${name} has two results`)
  return name
}

/** Each has its own connection through proxies. A killed one loses them, and begins no further step. */
class Workers {
  readonly #brokers: Brokers
  readonly #queue: string
  readonly #handler: (job: QueueJob<number>, deployment: Deployment) => Promise<unknown>
  readonly #running: Record<'close' | 'kill', () => Promise<void>>[] = []

  constructor(
    brokers: Brokers,
    queue: string,
    handler: (job: QueueJob<number>, deployment: Deployment) => Promise<unknown>,
  ) {
    this.#brokers = brokers
    this.#queue = queue
    this.#handler = handler
  }

  async start(version: number): Promise<void> {
    const proxies = await Promise.all(this.#brokers.addresses.map((address) => FaultProxy.start(address)))
    const mq = await connect(proxies.map(({ address }) => `gomq://${address}`))
    let isDead = false
    const deployment = { version, isDead: () => isDead }
    const queue = mq.queue<number>(this.#queue, SETTINGS)
    const worker = queue.work((job) => this.#handler(job, deployment), { concurrency: 3 })
    worker.on('failed', () => {})
    worker.done.catch(() => {})
    const kill = async () => {
      isDead = true
      await Promise.all(proxies.map((proxy) => proxy[Symbol.asyncDispose]()))
      await mq.close({ timeoutMs: 1 }).catch(() => {})
    }
    this.#running.push({ kill, close: () => worker.close().then(kill) })
  }

  async replaceOldest(how: 'close' | 'kill', version: number): Promise<void> {
    await Promise.all([this.#running.shift()![how](), this.start(version)])
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#running.map(({ kill }) => kill()))
  }
}
