import { performance } from 'node:perf_hooks'
import { summarize } from '../statistics.js'
import type { JobCalls } from '../systems/system.js'
import { connectTo, type Measured } from './produce.js'
import type { CallTask, Orders, WorkerTask } from './worker-task.js'

/**
 * Runs a worker that doubles numbers, and callers that each add one job after another and await its result. They have
 * separate connections in one process.
 */
export async function call(task: WorkerTask & CallTask, orders: Orders): Promise<Measured> {
  const [worker, caller] = await Promise.all([connectTo(task, 'worker'), connectTo(task, 'caller')])
  await worker.jobs!.work((number) => 2 * number, task.callers)
  const { sec } = await orders.warmUp()
  const warmed = await callFor(sec, caller.jobs!, task.callers)
  await orders.start(warmed)
  const measured = await callFor(task.sec, caller.jobs!, task.callers)
  await Promise.all([caller.close(), worker.close()])
  return measured
}

async function callFor(sec: number, jobs: JobCalls, callers: number): Promise<Measured> {
  const latenciesUs: number[] = []
  const startMs = performance.now()
  let next = 0
  const run = async () => {
    for (let sentMs = startMs; sentMs < startMs + 1000 * sec; sentMs = performance.now()) {
      const number = next++
      const result = await jobs.call(number)
      if (result !== 2 * number) throw new Error(`the job ${number} has the result ${result}`)
      latenciesUs.push(1000 * (performance.now() - sentMs))
    }
  }
  await Promise.all(Array.from({ length: callers }, run))
  const ratePerSec = (1000 * latenciesUs.length) / (performance.now() - startMs)
  return { messages: latenciesUs.length, ratePerSec, latency: summarize(Float64Array.from(latenciesUs)) }
}
