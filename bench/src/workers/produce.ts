import { summarize } from '../statistics.js'
import { systemNamed } from '../systems/all.js'
import { type Client, type PublishJob, type ServiceVariant, TOPIC } from '../systems/system.js'
import { publishInWindow } from '../systems/window.js'
import { WARM_UP_SHARE } from './open-loop.js'
import { RateMeter } from './rate-meter.js'
import { makeObjects, makeValues, nowUs } from './values.js'
import { type Warmed, warmUp } from './warm-up.js'
import {
  type AwaitedTask,
  type Orders,
  type ProduceTask,
  type PublishStyle,
  progressOf,
  type WorkerResult,
  type WorkerTask,
} from './worker-task.js'

/**
 * A producer that publishes one message at a time begins its warm-up at full speed. That phase may use these fractions
 * of the warm-up's time and of its messages. Without the second limit, a fast system would use up all messages in that
 * phase.
 */
const FULL_SPEED_SHARE = 1 / 8
const FULL_SPEED_MESSAGES_SHARE = 1 / 2

/** Publishes in flight for the style `promises`, and number of tasks for the style `tasks`. */
const PROMISES = 10_000
const TASKS = 100
/** Number of tasks for the style `service`. */
const CALLERS = 1000

/** Result of a worker, without its CPU time. */
export type Measured = Omit<WorkerResult, 'cpuSec'>

/** Connects to the task's system. Call it before the measurement, so that the handshake is not measured. */
export async function connectTo(
  task: WorkerTask,
  clientId: string,
  { isDurable = false, connections = 1 }: { readonly isDurable?: boolean; readonly connections?: number } = {},
): Promise<Client> {
  const system = await systemNamed(task.system)
  const { messageBytes, compression } = task
  return system.connect(task.address, { clientId, isDurable, connections, messageBytes, compression })
}

/** Publishes on several connections. Each publishes its share of the messages, without awaiting each one. */
export async function produce(task: WorkerTask & ProduceTask, orders: Orders): Promise<Measured> {
  const { connections, messageBytes } = task
  const clients: Client[] = []
  for (let i = 0; i < connections; i++) clients.push(await connectTo(task, `producer-${i}`, { connections }))
  const topics =
    task.topics === 1 ? [TOPIC] : Array.from({ length: task.topics }, (_, i) => `bench/topics/${i % 100}/${i}`)
  const objectAt = task.style === 'objects' || task.style === 'service' ? makeObjects(messageBytes) : undefined
  const job = {
    qos: task.qos,
    style: task.style,
    variant: task.variant,
    callers: task.callers,
    isOneTopic: topics.length === 1,
    topicAt: (index: number) => topics[index % topics.length]!,
    valueAt: objectAt
      ? (index: number) => Buffer.from(JSON.stringify(objectAt(index)))
      : makeValues(messageBytes, task.compression !== undefined),
    objectAt,
    hasIds: task.style === 'ids',
  }
  // The first message of a topic takes longer than the next, so the warm-up uses each topic twice.
  const messagesMin = topics.length === 1 ? 0 : 2 * topics.length
  const warmed = await warmUpProducer(clients, job, messageBytes, orders, messagesMin)
  const messages = await orders.start(warmed)
  const meter = new RateMeter()
  const progress = progressOf(messages)
  await publishMeasured(clients, job, warmed.messages, messages, meter, progress)
  for (const client of clients) await client.close()
  return { messages, ratePerSec: meter.ratePerSec }
}

/** The messages of a job, for any number of connections. */
type Messages = Omit<PublishJob, 'count' | 'onAcked'> & Style

interface Style {
  readonly style?: PublishStyle | undefined
  readonly variant?: ServiceVariant | undefined
  readonly callers?: number | undefined
}

/** Measures from before the first publish on any connection until all messages of all connections are acknowledged. */
export async function publishMeasured(
  clients: readonly Client[],
  job: Messages,
  from: number,
  count: number,
  meter: RateMeter,
  onAcked: (count: number) => void,
): Promise<void> {
  meter.start()
  const counted = (acked: number) => {
    meter.add(acked)
    onAcked(acked)
  }
  await publishShares(clients, { ...job, onAcked: counted }, from, count)
  meter.stop()
}

async function warmUpProducer(
  clients: readonly Client[],
  job: Messages,
  messageBytes: number,
  orders: Orders,
  messagesMin = 0,
): Promise<Warmed> {
  const uncounted = { ...job, onAcked: () => undefined }
  const bounds = { ...(await orders.warmUp()), messagesMin }
  return warmUp(bounds, messageBytes, (from, count) => publishShares(clients, uncounted, from, count))
}

/**
 * Warms up a producer that publishes one message at a time: first at full speed, then one by one, until the code for
 * both is compiled. Publishing only one by one would take a minute.
 */
export async function warmUpAlone(client: Client, messageBytes: number, orders: Orders): Promise<Warmed> {
  const bounds = await orders.warmUp()
  const job = { ...plainMessages(messageBytes), onAcked: () => undefined }
  const fast = {
    messages: Math.ceil(bounds.messages * FULL_SPEED_MESSAGES_SHARE),
    sec: bounds.sec * FULL_SPEED_SHARE,
  }
  const first = await warmUp(fast, messageBytes, (from, count) => publishShares([client], job, from, count))
  const alone = { messages: Math.max(1, bounds.messages - first.messages), sec: bounds.sec - fast.sec }
  const then = await warmUp(alone, messageBytes, async (from, count) => {
    for (let i = 0; i < count; i++) await client.publish(job.valueAt(first.messages + from + i))
  })
  return { messages: first.messages + then.messages, ratePerSec: then.ratePerSec }
}

/** Messages of the topic that consumers read. */
function plainMessages(messageBytes: number): Messages {
  return { qos: 1, isOneTopic: true, topicAt: () => TOPIC, valueAt: makeValues(messageBytes, false) }
}

/** Publishes in the given style; undefined means as fast as the client can. */
async function publishAs({ style, variant = 'plain', callers }: Style, client: Client, job: PublishJob): Promise<void> {
  if (style === 'promises') return publishInWindow(job, PROMISES, (_topic, value) => client.publish(value))
  if (style === 'each') return client.publishEach!(job)
  if (style !== 'tasks' && style !== 'service') return client.publishAll(job)
  let sent = 0
  const publishOneByOne = async () => {
    while (sent < job.count) {
      const index = sent++
      if (style === 'tasks') await client.publish(job.valueAt(index))
      else await client.service!.add(job.objectAt!(index), job.topicAt(index), variant)
      job.onAcked(1)
    }
  }
  await Promise.all(Array.from({ length: callers ?? (style === 'tasks' ? TASKS : CALLERS) }, publishOneByOne))
}

async function publishShares(
  clients: readonly Client[],
  job: Messages & Pick<PublishJob, 'onAcked'>,
  from: number,
  count: number,
): Promise<void> {
  const firstOf = (i: number) => Math.floor((i * count) / clients.length)
  await Promise.all(
    clients.map((client, i) => {
      const first = firstOf(i)
      const own = firstOf(i + 1) - first
      if (own === 0) return undefined
      const { objectAt } = job
      return publishAs(job, client, {
        ...job,
        count: own,
        topicAt: (index) => job.topicAt(from + first + index),
        valueAt: (index) => job.valueAt(from + first + index),
        objectAt: objectAt && ((index) => objectAt(from + first + index)),
      })
    }),
  )
}

/** Publishes one message at a time and awaits each, to measure the latency of a durable publish. */
export async function publishAwaited(task: WorkerTask & AwaitedTask, orders: Orders): Promise<Measured> {
  const client = await connectTo(task, 'producer-0')
  const job = plainMessages(task.messageBytes)
  const warmed = await warmUpAlone(client, task.messageBytes, orders)
  const messagesMax = await orders.start(warmed)
  const latenciesUs = new Float64Array(messagesMax)
  const meter = new RateMeter()
  const endUs = nowUs() + 1e6 * task.sec
  meter.start()
  for (let sentUs = nowUs(); meter.seen < messagesMax && sentUs < endUs; sentUs = nowUs()) {
    await client.publish(job.valueAt(warmed.messages + meter.seen))
    latenciesUs[meter.seen] = nowUs() - sentUs
    meter.add(1)
  }
  meter.stop()
  await client.close()
  const from = Math.floor(meter.seen * WARM_UP_SHARE)
  return {
    messages: meter.seen,
    ratePerSec: meter.ratePerSec,
    latency: summarize(latenciesUs.subarray(from, meter.seen)),
  }
}
