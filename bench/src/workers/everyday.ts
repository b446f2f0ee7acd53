import { performance } from 'node:perf_hooks'
import { TOPIC } from '../systems/system.js'
import { connectTo, type Measured } from './produce.js'
import { makeObjects } from './values.js'
import type { EverydayTask, Orders, WorkerTask } from './worker-task.js'

/** Runs callers and a worker with one client, as a small service does. The time ends when all jobs are handled. */
export async function everyday(task: WorkerTask & EverydayTask, orders: Orders): Promise<Measured> {
  const client = await connectTo(task, 'service')
  const objectAt = makeObjects(task.messageBytes)
  let [added, handled] = [0, 0]
  let onHandled: (() => void) | undefined
  const handle = () => {
    if (++handled === added) onHandled?.()
  }
  await client.service!.work(handle, task.concurrency, 'queue')

  const run = async (messages: number): Promise<Measured> => {
    const end = added + messages
    const call = async () => {
      while (added < end) {
        const order = objectAt(added++)
        await (task.awaitsResults ? client.jobs!.call(order, 'queue') : client.service!.add(order, TOPIC, 'queue'))
      }
    }
    const startMs = performance.now()
    await Promise.all(Array.from({ length: task.callers }, call))
    if (handled < end) await new Promise<void>((resolve) => (onHandled = resolve))
    return { messages, ratePerSec: (1000 * messages) / (performance.now() - startMs) }
  }

  const warmed = await run((await orders.warmUp()).messages)
  const measured = await run(await orders.start(warmed))
  await client.close()
  return measured
}
