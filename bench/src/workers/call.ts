import { performance } from 'node:perf_hooks'
import { summarize } from '../statistics.js'
import type { JobCalls, Order } from '../systems/system.js'
import { connectTo, type Measured } from './produce.js'
import { makeObjects } from './values.js'
import type { CallTask, Orders, WorkerTask } from './worker-task.js'

/**
 * Runs a worker, and callers that each add one job after another and await its result. They have
 * separate connections in one process.
 */
export async function call(task: WorkerTask & CallTask, orders: Orders): Promise<Measured> {
  const [worker, caller] = await Promise.all([connectTo(task, 'worker'), connectTo(task, 'caller')])
  await worker.jobs!.work(task.callers, task.variant)
  const warmed = await callFor(await orders.warmUp(), caller.jobs!, task)
  await orders.start(warmed)
  const measured = await callFor({ sec: task.sec, messages: Number.POSITIVE_INFINITY }, caller.jobs!, task)
  await Promise.all([caller.close(), worker.close()])
  return measured
}

async function callFor(
  { sec, messages }: { readonly sec: number; readonly messages: number },
  jobs: JobCalls,
  { callers, variant, messageBytes }: WorkerTask & CallTask,
): Promise<Measured> {
  const objectAt = makeObjects(messageBytes)
  const latenciesUs: number[] = []
  const startMs = performance.now()
  let next = 0
  const run = async () => {
    for (let sentMs = startMs; sentMs < startMs + 1000 * sec && next < messages; sentMs = performance.now()) {
      const order = objectAt(next++) as Order
      const result = await jobs.call(order, variant)
      if (result !== order.id) throw new Error(`the job ${order.id} has the result ${result}`)
      latenciesUs.push(1000 * (performance.now() - sentMs))
    }
  }
  await Promise.all(Array.from({ length: callers }, run))
  const ratePerSec = (1000 * latenciesUs.length) / (performance.now() - startMs)
  return { messages: latenciesUs.length, ratePerSec, latency: summarize(Float64Array.from(latenciesUs)) }
}
