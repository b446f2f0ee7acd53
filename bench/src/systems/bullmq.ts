import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { type Job, Queue, QueueEvents, Worker } from 'bullmq'
import { Redis } from 'ioredis'
import { nextTraits } from './job-mix.js'
import { redisServer } from './redis.js'
import {
  type Client,
  type ConsumeJob,
  GROUP,
  type JobCalls,
  type Order,
  type PublishJob,
  type ServiceCalls,
  type System,
} from './system.js'

/** Jobs per bulk call, concurrent bulk calls, and concurrent jobs per worker. These values were the fastest. */
const BULK = 1000
const BULKS = 2
const CONCURRENCY = 100

/** BullMQ on a Redis as it is installed, which saves a snapshot now and then. */
export const bullmqDefault: System = {
  ...bullmq('bullmq-default', undefined, 'none: a snapshot every minute at most'),
  only: ['add', 'results'],
}
/** BullMQ on a Redis that syncs before it answers. */
export const bullmqAlways: System = bullmq('bullmq-always', 'always', 'fsync before ack')
/** BullMQ on a Redis with the default settings of the append-only file. */
export const bullmqEverysec: System = bullmq('bullmq-everysec', 'everysec', 'none: fsync every second')

function bullmq(name: string, appendfsync: string | undefined, durability: string): System {
  return {
    name,
    role: 'peer',
    durability,
    only: ['group', 'promises', 'tasks', 'objects', 'results'],
    backlogMax: 60_000,
    setup: `${appendfsync === undefined ? 'the defaults of Redis' : `append-only file, appendfsync ${appendfsync}`}; ioredis; addBulk of ${BULK.toLocaleString('en-US')} jobs, ${BULKS} calls under way; workers with concurrency ${CONCURRENCY} in \`group\`, done jobs removed, except in \`add\` and \`results\`; values as base64, since jobs are JSON`,
    ...redisServer(appendfsync),
    version: () => {
      const manifest = createRequire(import.meta.url).resolve('bullmq/package.json')
      return `BullMQ ${JSON.parse(readFileSync(manifest, 'utf8')).version}, ${redisServer(appendfsync).version()}`
    },
    // Queues keep jobs without a consumer, so there is nothing to prepare.
    prepare: async () => undefined,
    connect: async (address) => new BullClient(address),
  }
}

class BullClient implements Client {
  readonly #redis: Redis
  #queue: Queue | undefined
  #worker: Worker | undefined
  #events: QueueEvents | undefined
  /** Finished jobs are kept, as in GoMQ: `waitUntilFinished` may have to read them. */
  readonly jobs: JobCalls = {
    work: (concurrency) => this.service.work(() => undefined, concurrency, 'queue'),
    call: async (value) => {
      const queue = this.#openQueue().setMaxListeners(0)
      this.#events ??= new QueueEvents(GROUP, { connection: this.#redis }).setMaxListeners(0)
      await this.#events.waitUntilReady()
      return (await queue.add('bench', value)).waitUntilFinished(this.#events)
    },
  }

  readonly service: ServiceCalls = {
    add: (order, _topic, variant) => {
      if (variant !== 'mix') return this.#openQueue().add('bench', order)
      // Only BullMQ Pro has fair shares, so here the tenant is data.
      const { kind, priority, tenant } = nextTraits()
      return this.#openQueue().add(kind, Object.assign({ tenant }, order), { priority })
    },
    work: (handler, concurrency, variant) => {
      const isKept = variant === 'queue' || variant === 'mix'
      const options = { connection: this.#redis, concurrency, ...(!isKept && { removeOnComplete: { count: 0 } }) }
      const work = async ({ data }: Job<Order>) => {
        handler(data)
        return isKept ? data.id : undefined
      }
      this.#worker = new Worker(GROUP, work, options)
      return this.#worker.waitUntilReady()
    },
  }

  constructor(address: string) {
    this.#redis = new Redis(`redis://${address}`, { maxRetriesPerRequest: null })
  }

  async publishAll(job: PublishJob): Promise<void> {
    let sent = 0
    const publish = async () => {
      while (sent < job.count) {
        const count = Math.min(BULK, job.count - sent)
        const from = sent
        sent += count
        await this.#openQueue().addBulk(Array.from({ length: count }, (_, i) => jobOf(job.valueAt(from + i))))
        job.onAcked(count)
      }
    }
    await Promise.all(Array.from({ length: BULKS }, publish))
  }

  async publish(value: Uint8Array): Promise<void> {
    const { name, data } = jobOf(value)
    await this.#openQueue().add(name, data)
  }

  async consume(job: ConsumeJob): Promise<void> {
    const options = {
      connection: this.#redis,
      concurrency: job.concurrency ?? CONCURRENCY,
      removeOnComplete: { count: 0 },
    }
    const work = async ({ data }: Job<string>) => job.onMessage(Buffer.from(data, 'base64'))
    this.#worker = new Worker(GROUP, work, options)
    await this.#worker.waitUntilReady()
  }

  async close(): Promise<void> {
    await this.#worker?.close()
    await this.#events?.close()
    await this.#queue?.close()
    this.#redis.disconnect()
  }

  #openQueue(): Queue {
    this.#queue ??= new Queue(GROUP, { connection: this.#redis })
    return this.#queue
  }
}

function jobOf(value: Uint8Array): { readonly name: string; readonly data: string } {
  return { name: 'bench', data: (value as Buffer).toString('base64') }
}
