import { setTimeout as sleep } from 'node:timers/promises'
import { connect, type GomqClient, type QueueJob } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { freePort } from '@gomq/test-support'
import { connectAsync } from 'mqtt'
import { usageOf } from '../servers/process-usage.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import type { Row, StateContext } from './state-context.js'

const MEMORY_MIB = 256
const KEPT_MS = 120_000
const ROWS = 12
const SAMPLE_MS = 1_000

/** Small segments, so that the cleaner and snapshots are busy from the first minutes on. */
const ARGS = ['--segment-bytes', '16MiB', '--snapshot-interval-bytes', '16MiB']
const NOTE = 'x'.repeat(2_000)

const newId = () => crypto.randomUUID()
const mibOf = (bytes: number) => Math.round(bytes / 2 ** 20)

interface Numbered {
  readonly note: string
  readonly count: number
}

/** A call that the load repeats, and the milliseconds from one to the next. */
type Call = readonly [everyMs: number, call: (count: number) => Promise<unknown>]

/**
 * The resident memory of a small broker under a mixed load. Each client, topic, key and tenant is new, and everything
 * is kept for two minutes, so only a leak or a cache can make it grow.
 */
export async function steadyLoad(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  const mqtt = `127.0.0.1:${await freePort()}`
  const args = [...ARGS, '--mqtt', mqtt]
  await using broker = await BrokerRun.start(directory.path, { memoryMib: MEMORY_MIB, logLevel: 'info', args })
  await using mq = await connect(`gomq://${broker.address}`)
  const calls = await prepare(mq, broker, mqtt)
  const counts = { calls: 0, failed: 0 }
  let isOver = false
  const loops = calls.map(async ([everyMs, call]) => {
    for (let count = 0; !isOver; count++) {
      const [end] = await Promise.allSettled([call(count), sleep(everyMs)])
      counts[end.status === 'fulfilled' ? 'calls' : 'failed']++
    }
  })
  const rows: Row[] = []
  const startMs = performance.now()
  for (let row = 1; row <= ROWS; row++) {
    const [minute, samples] = [(row * context.minutes) / ROWS, [] as number[]]
    do samples.push(await sleep(SAMPLE_MS).then(() => usageOf([broker.pid]).rssBytes))
    while (performance.now() - startMs < minute * 60_000)
    const mean = mibOf(samples.reduce((sum, bytes) => sum + bytes) / samples.length)
    rows.push({ minute, ...counts, 'mean MiB': mean, 'peak MiB so far': mibOf(usageOf([broker.pid]).rssBytesMax) })
    context.onProgress(`${mean} MiB`, row / ROWS)
  }
  isOver = true
  await Promise.all(loops)
  return rows
}

/** Sets the retention, and starts the workers. */
async function prepare(mq: GomqClient, broker: BrokerRun, mqtt: string): Promise<Call[]> {
  for (const filter of ['orders/#', 'devices/#']) await admin(mq).policies.set(filter, { maxAgeMs: KEPT_MS })
  const keep = { done: { ms: KEPT_MS }, dead: { ms: KEPT_MS } }
  const settings = { keep, events: true, tenants: true, maxAttempts: 2, retry: { delaysMs: [500] } }
  const queue = mq.queue<Numbered>('work', settings)
  const run = async (job: QueueJob<Numbered>) => {
    if (job.value.count % 30 === 1) throw new Error(`${job.id} has failed`)
    if (job.value.count % 10 === 2) await job.saveCheckpoint(1).then(() => job.log('half'))
    return { id: job.id }
  }
  const jobWorker = queue.work(run, { concurrency: 10 })
  jobWorker.on('failed', () => {})
  const workers = [
    jobWorker,
    mq.worker('orders/#', { group: 'billing', orderBy: 'key' }, () => {}),
    mq.worker('devices/+/reading', { group: 'readings', storeQos0: true, orderBy: 'keyOrTopic' }, () => {}),
    mq.worker('prices', { group: 'prices' }, (request) => request.reply(1)),
  ]
  await Promise.all(workers.map(({ ready }) => ready))
  const addJob = (count: number) =>
    queue.add(
      { note: NOTE, count },
      { tenant: newId(), key: newId(), unique: newId(), delayMs: count % 10 ? 0 : 5_000 },
    )
  return [
    [40, addJob],
    [50, () => mq.publish(`orders/${newId()}/created`, { note: NOTE }, { key: newId() })],
    [200, () => mq.request('prices', 1, { failFast: true })],
    [300, async () => (await mq.subscribe(`users/${newId()}/#`)).close()],
    [300, () => runFunction(broker)],
    [300, (count) => runDevice(mqtt, count % 2 === 0)],
    [15_000, async () => (await fetch(`http://${broker.httpAddress}/metrics`)).text()],
    [15_000, () => Array.fromAsync(admin(mq).topics.list())],
  ]
}

/** A serverless function, which connects for one job. */
async function runFunction({ address }: BrokerRun): Promise<void> {
  await using mq = await connect(`gomq://${address}`)
  await (await mq.queue('work').add({ note: NOTE, count: 0 })).result()
}

async function runDevice(address: string, isLost: boolean): Promise<void> {
  const clientId = newId()
  const will = { topic: `devices/${clientId}/status`, payload: 'off' }
  const device = await connectAsync(`mqtt://${address}`, { clientId, will, reconnectPeriod: 0 })
  device.on('error', () => {})
  await device.subscribeAsync(`devices/${clientId}/commands`, { qos: 1 })
  for (const qos of [0, 0, 0, 0, 0, 1] as const) await device.publishAsync(`devices/${clientId}/reading`, '1', { qos })
  if (isLost) device.stream.destroy()
  else await device.endAsync()
}
