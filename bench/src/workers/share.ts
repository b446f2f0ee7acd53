import { connectTo, type Measured } from './produce.js'
import { Tally } from './tally.js'
import { slotOf, slotsFor } from './values.js'
import { type Orders, report, type ShareTask, type WorkerTask } from './worker-task.js'

/**
 * Interval at which a member reports how many messages it has handled, so that the harness knows when the group has
 * handled all of them.
 */
const REPORT_EVERY_MS = 5

/** Works as one member of a group until it is told that there are no more messages. */
export async function share(task: WorkerTask & ShareTask, orders: Orders): Promise<Measured> {
  const { member, messageBytes, concurrency, variant } = task
  const client = await connectTo(task, member, { isDurable: true })
  const tally = new Tally(slotsFor(messageBytes))
  const onMessage = (value: Uint8Array) => {
    if (value.byteLength !== messageBytes) throw new Error(`a message has ${value.byteLength} bytes`)
    tally.add(slotOf(value))
  }
  if (variant !== undefined) await client.service!.work(({ id }) => tally.add(id), concurrency!, variant)
  else await client.consume({ subscriber: member, qos: 1, isStored: false, isGroup: true, concurrency, onMessage })
  let reported = 0
  const timer = setInterval(() => {
    if (tally.messages === reported) return
    reported = tally.messages
    report({ kind: 'progress', messages: reported })
  }, REPORT_EVERY_MS)
  await orders.warmUp()
  await orders.start({ messages: 0, ratePerSec: 0 })
  const before = tally.messages
  await orders.finished
  clearInterval(timer)
  await client.close()
  return { messages: tally.messages - before, ratePerSec: 0, counts: tally.counts }
}
