import { connect } from '@gomq/client'
import { Queue as BullQueue, type FlowJob, FlowProducer, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { median, toThreeDigits } from '../../statistics.js'
import { bullmqAlways } from '../../systems/bullmq.js'
import { gomq } from '../../systems/gomq.js'
import type { Row, StateContext } from '../state-context.js'
import { addChain } from './scenarios/flows.js'
import { countTo, inParallel, orderOf, times } from './steps.js'

const [CHAIN_JOBS, CHAINS] = [200, 5]
const [QUEUES, BACKLOG_JOBS] = [200, 30_000]
const CONCURRENCY = 10

/** Adds the jobs to queues whose names begin with `name`. @returns the time in which new workers run them */
type Side = (address: string, name: string) => Promise<number>

const CASES: readonly { readonly work: string; readonly sides: readonly [Side, Side] }[] = [
  { work: `a step in a chain of ${CHAIN_JOBS} jobs`, sides: [perStep(gomqChain), perStep(bullmqChain)] },
  { work: `a backlog of 30,000 jobs in ${QUEUES} queues`, sides: [gomqBacklog, bullmqBacklog] },
]

/** Times flows and many queues beside BullMQ on a Redis that syncs. The systems take turns, after a warm-up. */
export async function flowsAndQueues({ workDirectory, runs, mayInstall, onProgress }: StateContext): Promise<Row[]> {
  const missing = bullmqAlways.missing(mayInstall)
  if (missing !== undefined) return [{ missing }]
  const rows: Row[] = []
  for (const { work, sides } of CASES) {
    await using servers = new AsyncDisposableStack()
    const addresses: string[] = []
    for (const system of [gomq, bullmqAlways])
      addresses.push(servers.adopt(await system.start(workDirectory), (server) => server.stop()).address)
    const pairs: [ours: number, theirs: number][] = []
    for (let run = 0; run <= runs; run++) {
      onProgress(work, run / (runs + 1))
      pairs.push([await sides[0](addresses[0]!, `run-${run}`), await sides[1](addresses[1]!, `run-${run}`)])
    }
    const middle = (of: (pair: [number, number]) => number) => toThreeDigits(median(pairs.slice(1).map(of)))
    rows.push({
      work,
      unit: 'ms',
      gomq: middle(([ours]) => ours),
      [bullmqAlways.name]: middle(([, theirs]) => theirs),
      ratio: middle(([ours, theirs]) => theirs / ours),
    })
  }
  return rows
}

function perStep(chain: Side): Side {
  return async (address, name) => {
    let totalMs = 0
    for (let i = 0; i < CHAINS; i++) totalMs += await chain(address, `${name}-${i}`)
    return totalMs / (CHAINS * CHAIN_JOBS)
  }
}

async function gomqChain(address: string, name: string): Promise<number> {
  await using mq = await connect(`gomq://${address}`)
  const queue = mq.queue(name)
  await addChain({ mq, queue, size: CHAIN_JOBS })
  return await untilLastJob(CHAIN_JOBS, (handle) => [queue.work(handle, { concurrency: CONCURRENCY })])
}

async function gomqBacklog(address: string, name: string): Promise<number> {
  await using mq = await connect(`gomq://${address}`)
  const queues = times(QUEUES, (i) => mq.queue(`${name}-${i}`))
  await inParallel(BACKLOG_JOBS, QUEUES, (i) => queues[i % QUEUES]!.add(orderOf(i)))
  return await untilLastJob(BACKLOG_JOBS, (handle) =>
    queues.map((queue) => queue.work(handle, { concurrency: CONCURRENCY })),
  )
}

async function bullmqChain(address: string, queueName: string): Promise<number> {
  const connection = redisAt(address)
  let flow: FlowJob = { name: 'step', queueName, data: orderOf(0) }
  for (let i = 1; i < CHAIN_JOBS; i++) flow = { name: 'step', queueName, data: orderOf(i), children: [flow] }
  await new FlowProducer({ connection }).add(flow)
  return bullmqWork(connection, [queueName], CHAIN_JOBS)
}

async function bullmqBacklog(address: string, name: string): Promise<number> {
  const connection = redisAt(address).setMaxListeners(0)
  const names = times(QUEUES, (i) => `${name}-${i}`)
  const queues = names.map((each) => new BullQueue(each, { connection }))
  await inParallel(BACKLOG_JOBS, QUEUES, (i) => queues[i % QUEUES]!.add('job', orderOf(i)))
  return bullmqWork(connection, names, BACKLOG_JOBS)
}

function redisAt(address: string): Redis {
  return new Redis(`redis://${address}`, { maxRetriesPerRequest: null })
}

function bullmqWork(connection: Redis, names: readonly string[], jobs: number): Promise<number> {
  return untilLastJob(jobs, (handle) =>
    names.map((name) => new Worker(name, handle, { connection, concurrency: CONCURRENCY })),
  ).finally(() => connection.disconnect())
}

/** The time from the start of the workers to that of their last job. */
async function untilLastJob(
  jobs: number,
  start: (handle: () => Promise<string>) => { close(): Promise<void> }[],
): Promise<number> {
  const { tick, reached } = countTo(jobs)
  const startMs = performance.now()
  const workers = start(async () => {
    tick()
    return 'done'
  })
  await reached
  const ms = performance.now() - startMs
  await Promise.all(workers.map((worker) => worker.close()))
  return ms
}
