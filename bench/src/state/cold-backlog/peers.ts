import { jetstream, jetstreamManager, StorageType } from '@nats-io/jetstream'
import { connect } from '@nats-io/transport-node'
import { Queue, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { bullmqAlways } from '../../systems/bullmq.js'
import { natsDefault } from '../../systems/nats.js'
import { redisAlways } from '../../systems/redis.js'
import type { System } from '../../systems/system.js'
import { CONCURRENCY, PAYLOAD, rateOf } from './backlogs.js'

/** Messages that are written, or asked for, at a time. */
const PAGE = 1_000

/** Another system's counterpart of a backlog. It has only that backlog, and is not restarted. */
export interface Peer {
  readonly system: System
  /** Fills an empty server, and measures the messages a second of its reader. */
  rate(address: string, count: number): Promise<number>
}

export const REPLAY_PEERS: readonly Peer[] = [
  { system: redisAlways, rate: redisRate },
  { system: natsDefault, rate: natsRate },
]
export const JOB_PEERS: readonly Peer[] = [{ system: bullmqAlways, rate: bullmqRate }]

async function redisRate(address: string, count: number): Promise<number> {
  const redis = new Redis(`redis://${address}`)
  for (const page of pagesOf(count)) await Promise.all(page.map(({ note }) => redis.xadd('orders', '*', 'v', note)))
  return rateOf(count, async (handle) => {
    for (let [from, read] = ['-', 0]; read < count; read += PAGE) {
      const page = await redis.xrange('orders', from, '+', 'COUNT', PAGE)
      page.forEach(handle)
      from = `(${page.at(-1)![0]}`
    }
  }).finally(() => redis.disconnect())
}

async function natsRate(address: string, count: number): Promise<number> {
  const connection = await connect({ servers: address, reconnect: false })
  const [manager, stream] = [await jetstreamManager(connection), jetstream(connection)]
  await manager.streams.add({ name: 'orders', subjects: ['orders'], storage: StorageType.File })
  for (const page of pagesOf(count)) await Promise.all(page.map(({ note }) => stream.publish('orders', note)))
  return rateOf(count, async (callback) =>
    (await stream.consumers.get('orders')).consume({ max_messages: 2 * PAGE, callback }),
  ).finally(() => connection.close())
}

async function bullmqRate(address: string, count: number): Promise<number> {
  const connection = { url: `redis://${address}` }
  const queue = new Queue('plain', { connection })
  for (const page of pagesOf(count)) await queue.addBulk(page.map((data) => ({ name: 'job', data })))
  await queue.close()
  let worker: Worker | undefined
  return rateOf(count, (handle) => {
    worker = new Worker('plain', async () => handle(), { connection, concurrency: CONCURRENCY })
    return worker.waitUntilReady()
  }).finally(() => worker?.close())
}

function* pagesOf(count: number): Generator<(typeof PAYLOAD)[]> {
  for (let left = count; left > 0; left -= PAGE) yield Array.from({ length: Math.min(left, PAGE) }, () => PAYLOAD)
}
