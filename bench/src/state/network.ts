import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { Queue, Worker } from 'bullmq'
import { distantPort, withSlowDisk } from '../servers/delays.js'
import { median, toThreeDigits } from '../statistics.js'
import { bullmqAlways } from '../systems/bullmq.js'
import { gomq } from '../systems/gomq.js'
import type { Row, StateContext } from './state-context.js'

const [RUNS, RUN_MS, IDLE_MS] = [3, 2_000, 1_300]
const PAYLOAD = { note: 'x'.repeat(450) }
const BACKLOG = Array.from({ length: 3_000 }, () => PAYLOAD)

/** A queue with a producer and a worker, each on connections of its own. */
interface OpenQueue {
  add(): Promise<unknown>
  close(): Promise<unknown>
}

interface Case {
  readonly work: string
  readonly unit: 'ms' | 'jobs/s'
  readonly concurrency: number
  /** If set, the worker has a backlog, and each job takes so long. */
  readonly handlerMs?: number
  readonly maxAttempts?: number
  /** @param starts  grows by the time of each job's start */
  measure(queue: OpenQueue, starts: readonly number[]): Promise<number>
}

const rate = (producers: number) => ({ unit: 'jobs/s', measure: rateWith(producers) }) as const

const CASES: readonly Case[] = [
  { work: 'ten producers', concurrency: 10, ...rate(10) },
  { work: 'one producer', concurrency: 10, ...rate(1) },
  { work: 'median time of an add, at 200 a second', concurrency: 10, unit: 'ms', measure: addMs },
  { work: 'from add to the start on an idle worker', concurrency: 10, unit: 'ms', measure: idleStartMs },
  { work: 'ten slots, handlers of 20 ms', concurrency: 10, handlerMs: 20, ...rate(0) },
  { work: 'one slot, handlers of 2 ms', concurrency: 1, handlerMs: 2, ...rate(0) },
  { work: 'one slot, at most once', concurrency: 1, handlerMs: 2, maxAttempts: 1, ...rate(0) },
]

/** Measures jobs over a simulated network and cloud disk, beside BullMQ on a Redis that syncs. */
export async function network({ workDirectory, roundTripMs, syncMs, onProgress }: StateContext): Promise<Row[]> {
  const missing = bullmqAlways.missing(false)
  if (missing !== undefined) return [{ missing }]
  const start = () => Promise.all([gomq, bullmqAlways].map((system) => system.start(workDirectory)))
  const servers = await withSlowDisk(workDirectory, 'sync', syncMs, start)
  try {
    const ports = await Promise.all(
      servers.map(({ address }) => distantPort(Number(address.split(':').at(-1)), roundTripMs)),
    )
    const rows: Row[] = []
    for (const each of CASES) {
      onProgress(each.work, rows.length / CASES.length)
      const figures: number[][] = [[], []]
      for (let run = 0; run < RUNS; run++)
        for (const [side, open] of [openGomq, openBullmq].entries()) {
          const starts: number[] = []
          const queue = await open(ports[side]!, `bench-${rows.length}-${run}`, each, async () => {
            starts.push(performance.now())
            if (each.handlerMs !== undefined) await sleep(each.handlerMs)
            return { ok: true }
          })
          await sleep(300 + 12 * roundTripMs)
          figures[side]!.push(await each.measure(queue, starts))
          await queue.close()
        }
      const [ours, theirs] = figures.map(median) as [number, number]
      const { work, unit } = each
      const ratio = unit === 'ms' ? theirs / ours : ours / theirs
      rows.push({
        work,
        unit,
        gomq: toThreeDigits(ours),
        [bullmqAlways.name]: toThreeDigits(theirs),
        ratio: toThreeDigits(ratio),
      })
    }
    return rows
  } finally {
    for (const server of servers) await server.stop()
  }
}

function rateWith(producers: number): Case['measure'] {
  return async (queue, starts) => {
    const [before, startMs] = [starts.length, performance.now()]
    const produce = async () => {
      while (performance.now() < startMs + RUN_MS) await queue.add()
    }
    await Promise.all([sleep(RUN_MS), ...Array.from({ length: producers }, produce)])
    return (1000 * (starts.length - before)) / (performance.now() - startMs)
  }
}

async function addMs(queue: OpenQueue): Promise<number> {
  const times: Promise<number>[] = []
  for (const endMs = performance.now() + RUN_MS; performance.now() < endMs; await sleep(10 * Math.random())) {
    const startMs = performance.now()
    times.push(queue.add().then(() => performance.now() - startMs))
  }
  return median(await Promise.all(times))
}

async function idleStartMs(queue: OpenQueue, starts: readonly number[]): Promise<number> {
  const adds: number[] = []
  while (adds.length < 3) {
    await sleep(IDLE_MS)
    adds.push(performance.now())
    await queue.add()
    while (starts.length < adds.length) await sleep(5)
  }
  return median(adds.map((addedMs, i) => starts[i]! - addedMs))
}

async function openGomq(port: number, name: string, how: Case, handler: () => Promise<unknown>): Promise<OpenQueue> {
  const [producer, worker] = [await connect(`gomq://127.0.0.1:${port}`), await connect(`gomq://127.0.0.1:${port}`)]
  const { concurrency, handlerMs, maxAttempts } = how
  const queue = producer.queue(name, maxAttempts === undefined ? {} : { maxAttempts })
  if (handlerMs !== undefined) await queue.addAll(BACKLOG.map((value) => ({ value })))
  await worker.queue(name).work(handler, { concurrency }).ready
  return { add: () => queue.add(PAYLOAD), close: () => Promise.all([producer.close(), worker.close()]) }
}

/** BullMQ makes one attempt by default, and stores each start. */
async function openBullmq(port: number, name: string, how: Case, handler: () => Promise<unknown>): Promise<OpenQueue> {
  const connection = { host: '127.0.0.1', port }
  const queue = new Queue(name, { connection })
  if (how.handlerMs !== undefined) await queue.addBulk(BACKLOG.map((data) => ({ name: 'job', data })))
  const worker = new Worker(name, handler, { connection, concurrency: how.concurrency })
  await worker.waitUntilReady()
  return { add: () => queue.add('job', PAYLOAD), close: () => Promise.all([queue.close(), worker.close()]) }
}
