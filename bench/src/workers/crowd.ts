import { connectTo, type Measured } from './produce.js'
import { RateMeter } from './rate-meter.js'
import { type CrowdTask, type Orders, report, type WorkerTask } from './worker-task.js'

/** Number of connections that are opened at the same time. */
const UNDER_WAY = 100

/** Opens many connections and keeps them idle until it is told to finish. */
export async function crowd(task: WorkerTask & CrowdTask, orders: Orders): Promise<Measured> {
  await orders.warmUp()
  const connections = await orders.start({ messages: 0, ratePerSec: 0 })
  const meter = new RateMeter()
  let started = 0
  const connect = async () => {
    while (started < connections) {
      await connectTo(task, `idle-${started++}`)
      meter.add(1)
    }
  }
  meter.start()
  await Promise.all(Array.from({ length: UNDER_WAY }, connect))
  meter.stop()
  report({ kind: 'progress', messages: connections })
  await orders.finished
  return { messages: connections, ratePerSec: meter.ratePerSec }
}
