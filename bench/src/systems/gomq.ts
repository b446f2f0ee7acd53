import { readFileSync } from 'node:fs'
import { fileURLToPath } from 'node:url'
import type { GomqClient, ConnectOptions as GomqOptions, Job, OutgoingMessage, Queue, QueueJob } from '@gomq/client'
import { PROFILE_ARGS } from '../profile/server-profile.js'
import { ServerProcess } from '../servers/server-process.js'
import { PATIENT } from '../state/fill.js'
import { BROKER_URL, CLIENT_URL } from './gomq-build.js'
import { nextTraits } from './job-mix.js'
import {
  type Client,
  type ConnectOptions,
  type ConsumeJob,
  GROUP,
  type JobVariant,
  type Order,
  type PublishJob,
  type ServiceVariant,
  type Subscriptions,
  type System,
  TOPIC,
} from './system.js'

const { connect } = (await import(CLIENT_URL)) as typeof import('@gomq/client')

/** Messages per `publishAll` call, and the most calls in flight at the same time. */
const PORTION = 20_000
const PORTIONS_UNDER_WAY = 8

const SERVICE_DELAY_MS = 100

const QUEUE_SETTINGS = {
  queue: { tenants: false },
  mix: { tenants: true },
  events: { events: true },
  nacks: {},
  batchNacks: {},
}

/** Path of the broker's built, bundled program. */
const BROKER_MAIN: string = fileURLToPath(new URL('../bin/gomq.js', BROKER_URL))

/** The unbundled program, used for profiling so that the profile shows the names of the source files. */
const BROKER_UNBUNDLED = fileURLToPath(new URL('./node/main.js', BROKER_URL))

/** The Node.js flags that the broker runs with. Outside the benchmark it restarts itself with them, if it can. */
const { NODE_FLAGS, missingFrom } = (await import(new URL('./node/node-flags.js', BROKER_URL).href)) as {
  readonly NODE_FLAGS: readonly string[]
  missingFrom(start: { execArgv: string[]; args: []; env: object }): NodeStart
}

/** Flags of Node.js, and variables. */
interface NodeStart {
  readonly flags: readonly string[]
  readonly env: Record<string, string>
}

/** GoMQ with its defaults. */
export const gomq: System = {
  name: 'gomq',
  role: 'gomq',
  isNode: true,
  durability: 'fdatasync before ack',
  setup: 'defaults; `publishAll`; read and acknowledged in groups',
  missing: () => undefined,
  version: () => 'that of the run',
  start: (workDirectory, isProfiled) => startGomq(workDirectory, isProfiled),
  prepare: prepareGomq,
  connect: connectGomq,
}

/** Extra command-line arguments for a broker, and the address that its clients then need. */
export interface GomqSetup {
  readonly args: readonly string[]
  /**
   * Maps the listening address to the address for clients. The result is a comma-separated list of URLs, optionally
   * followed by `#` and the path of the CA certificate.
   */
  readonly addressOf?: (listening: string) => string
}

/** Starts a single broker. `door` selects the protocol that it listens for: native (`tcp`) or MQTT. */
export function startGomq(
  workDirectory: string,
  isProfiled = false,
  setUp: (directory: string) => GomqSetup = () => ({ args: [] }),
  door: 'tcp' | 'mqtt' = 'tcp',
): Promise<ServerProcess> {
  return ServerProcess.start(workDirectory, (directory) => {
    const { args, addressOf } = setUp(directory)
    const doors = ['--tcp', '127.0.0.1:0', '--http', 'off', '--mqtt', door === 'mqtt' ? '127.0.0.1:0' : 'off']
    return {
      command: process.execPath,
      isProfiled,
      args: [...brokerArgs(isProfiled), '--data-dir', directory, ...doors, ...args],
      env: { GOMQ_LOG_LEVEL: 'warn' },
      ready: door === 'mqtt' ? / ready .*mqtt=(\S+)/ : / ready .*tcp=(\S+)/,
      addressOf,
    }
  })
}

/** The `node` arguments that start a broker: flags, then the program. The caller appends the broker's options. */
export function brokerArgs(isProfiled: boolean, flags: readonly string[] = NODE_FLAGS): readonly string[] {
  return [...flags, ...nodeArgs(isProfiled), isProfiled ? BROKER_UNBUNDLED : BROKER_MAIN]
}

/** What a broker gives itself in a container with this memory. */
export function startIn(memoryMib: number): NodeStart {
  const heap = `--max-old-space-size=${memoryMib / 2}`
  const { flags, env } = missingFrom({ execArgv: [heap], args: [], env: {} })
  return { flags: [heap, ...flags], env }
}

/** Node.js flags for our servers: those in `GOMQ_BENCH_NODE_ARGS`, plus the profiler's flags if `isProfiled`. */
export function nodeArgs(isProfiled = false): readonly string[] {
  return [...(process.env['GOMQ_BENCH_NODE_ARGS']?.split(' ') ?? []), ...(isProfiled ? PROFILE_ARGS : [])]
}

/**
 * Connects and disconnects each subscriber once, to create its durable subscription or its group.
 * @param address  `host:port` or a URL, comma-separated for several brokers
 */
export async function prepareGomq(
  address: string,
  { subscribers, filter, isGroup = false }: Subscriptions,
): Promise<void> {
  for (const clientId of subscribers) {
    const mq = await connectTo(address, { clientId })
    if (isGroup) await mq.subscribe(filter, { group: GROUP, from: 'new' })
    else await mq.subscribe(filter, { name: 'bench', from: 'new' })
    await mq.close()
  }
}

/** Connects to GoMQ, and adapts the connection to the benchmark's {@link Client} interface. */
export async function connectGomq(address: string, { clientId, compression }: ConnectOptions): Promise<Client> {
  const mq = await connectTo(address, { clientId, compression: compression ?? 'none' })
  const addJob = jobAdder(mq)
  return {
    publishAll: (job) => publishAll(mq, job),
    publishEach: (job) => publishEach(mq, job),
    publish: (value) => mq.publish(TOPIC, value),
    consume: (job) => consume(mq, job),
    jobs: {
      work: (concurrency, variant) => workOnJobs(mq, () => undefined, concurrency, variant),
      call: async (order, variant) => (await addJob(order, variant)).result(),
    },
    service: {
      add: (order, topic, variant) => {
        if (isJobVariant(variant)) return addJob(order, variant)
        if (variant === 'ids') return mq.publish(topic, order, { dedupeId: `order-${lastId++}` })
        return variant === 'delays' ? mq.publish(topic, order, { delayMs: SERVICE_DELAY_MS }) : mq.publish(topic, order)
      },
      work: (handler, concurrency, variant) => {
        if (isJobVariant(variant)) return workOnJobs(mq, handler, concurrency, variant)
        return mq.worker<Order>([], { group: GROUP, concurrency, retry: { delaysMs: [0] } }, ({ value, attempt }) => {
          if (variant === 'failures' && attempt === 1 && value.id % 20 === 0)
            throw new Error('the bank does not answer')
          handler(value)
        }).ready
      },
    },
    close: () => mq.close(),
  }
}

function isJobVariant(variant: ServiceVariant): variant is JobVariant {
  return variant in QUEUE_SETTINGS
}

/** Makes its queue at the first call, because the client of an earlier release may have none. */
function jobAdder(mq: GomqClient): (order: object, variant: JobVariant) => Promise<Job> {
  let queue: Queue | undefined
  return (order, variant) => {
    queue ??= mq.queue(GROUP, QUEUE_SETTINGS[variant])
    return variant === 'mix' ? queue.add(order, nextTraits()) : queue.add(order)
  }
}

function workOnJobs(
  mq: GomqClient,
  onOrder: (order: Order) => void,
  concurrency: number,
  variant: JobVariant,
): Promise<void> {
  const handler = ({ value }: { readonly value: Order }) => {
    onOrder(value)
    return value.id
  }
  const nackOnce = (job: QueueJob<Order>) => (job.attempt === 1 ? job.nack({ delayMs: 0 }) : handler(job))
  const queue = mq.queue<Order>(GROUP, QUEUE_SETTINGS[variant])
  if (variant === 'batchNacks')
    return queue.work(async (jobs) => void (await Promise.all(jobs.map(nackOnce))), { batch: { size: concurrency } })
      .ready
  return queue.work(variant === 'nacks' ? nackOnce : handler, { concurrency }).ready
}

/**
 * Publishes with `mq.publishAll`, which has one promise for many messages, as the client's guide recommends. The job is
 * split into several calls, so that progress can be shown.
 */
async function publishAll(mq: GomqClient, job: PublishJob): Promise<void> {
  const { qos } = job
  const underWay: Promise<void>[] = []
  for (let from = 0; from < job.count; from += PORTION) {
    const to = Math.min(job.count, from + PORTION)
    const portion =
      job.isOneTopic && !job.hasIds
        ? mq.publishAll(job.topicAt(from), valuesOf(job, from, to), { qos })
        : mq.publishAll(messagesOf(job, from, to))
    underWay.push(portion.then(() => job.onAcked(to - from)))
    if (underWay.length === PORTIONS_UNDER_WAY) await underWay.shift()
  }
  await Promise.all(underWay)
}

/** Calls `mq.publish` for each message, as fast as `writable()` allows. */
async function publishEach(mq: GomqClient, job: PublishJob): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    let acked = 0
    const onAck = () => {
      job.onAcked(1)
      if (++acked === job.count) resolve()
    }
    const publish = async () => {
      for (let i = 0; i < job.count; i++) {
        mq.publish(job.topicAt(i), job.valueAt(i)).then(onAck, reject)
        const space = mq.writable()
        if (space !== undefined) await space
      }
    }
    publish().catch(reject)
  })
}

function* valuesOf(job: PublishJob, from: number, to: number): Generator<unknown> {
  const { objectAt } = job
  if (objectAt !== undefined) for (let i = from; i < to; i++) yield objectAt(i)
  else for (let i = from; i < to; i++) yield job.valueAt(i)
}

/** Counts the messages of this process that have an id, so that each gets the next one. */
let lastId = 0

function* messagesOf(job: PublishJob, from: number, to: number): Generator<OutgoingMessage> {
  const { qos } = job
  for (let i = from; i < to; i++)
    yield job.hasIds
      ? { topic: job.topicAt(i), value: job.valueAt(i), qos, dedupeId: `order-${lastId++}` }
      : { topic: job.topicAt(i), value: job.valueAt(i), qos }
}

async function consume(mq: GomqClient, job: ConsumeJob): Promise<void> {
  if (job.isGroup) return share(mq, job)
  const durable = { qos: 1, name: 'bench', ack: 'auto' } as const
  const subscription = await mq.subscribe(TOPIC, job.qos === 1 ? durable : { qos: 0 })
  const receive = async () => {
    if (job.isLoop === true) for await (const message of subscription) job.onMessage(message.bytes)
    else for await (const batch of subscription.batches()) for (const message of batch) job.onMessage(message.bytes)
  }
  // An error becomes an unhandled rejection, which ends the worker.
  void receive()
}

async function share(mq: GomqClient, job: ConsumeJob): Promise<void> {
  const { concurrency } = job
  if (concurrency !== undefined) {
    mq.worker(TOPIC, { group: GROUP, concurrency }, (message) => job.onMessage(message.bytes))
    return
  }
  const subscription = await mq.subscribe(TOPIC, { group: GROUP })
  const work = async () => {
    for await (const messages of subscription.batches())
      for (const message of messages) {
        job.onMessage(message.bytes)
        void message.ack()
      }
  }
  void work()
}

function connectTo(address: string, options: GomqOptions): Promise<GomqClient> {
  const [servers = '', caFile] = address.split('#')
  const urls = servers.split(',').map((each) => (each.includes('://') ? each : `gomq://${each}`))
  return connect(urls, { ...PATIENT, ...options, ...(caFile && { tls: { ca: readFileSync(caFile) } }) })
}
