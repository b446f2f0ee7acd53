import { connect } from '@gomq/client'
import { usageOf } from '../servers/process-usage.js'
import { median, toTenths } from '../statistics.js'
import { bullmqDefault } from '../systems/bullmq.js'
import { BrokerRun } from './broker-run.js'
import { filledDirectory, temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import { page, timesOf } from './queue-lists.js'
import type { Row, StateContext } from './state-context.js'

const JOBS_AT_ONCE = 2_000
const VALUE = { text: 'x'.repeat(489) }

const peakMibOf = ({ pid }: BrokerRun) => Math.round(usageOf([pid]).rssBytesMax / 2 ** 20)

/**
 * Lets `--entries` small jobs wait in a broker with default options: up to a million in 512 MiB, and more in 4 GiB.
 * Then kills it, and measures its start, the counts and the first page of a list. A refused job fails the run.
 */
export async function waitingJobs(context: StateContext, tenants: number): Promise<Row[]> {
  const options = { memoryMib: context.entries > 1_000_000 ? 4096 : 512, probe: true }
  let filling: Row = {}
  const fillAndKill = async (broker: BrokerRun) => {
    await broker.ask('watch')
    await fill(broker, context, 'job', tenants)
    filling = { 'peak MiB, filling': peakMibOf(broker), 'pause ms': toTenths((await broker.ask('watched')).ownMaxMs) }
    await broker.kill()
  }
  using directory = await filledDirectory(context, fillAndKill, options)
  const startMs = performance.now()
  await using broker = await BrokerRun.start(directory.path, options)
  const mq = await connect(`gomq://${broker.address}`, PATIENT)
  const queue = mq.queue<string>('bench')
  // The first answer comes when the new leader has looked at every job.
  const { queued } = await queue.counts()
  const row = {
    ...{
      jobs: queued,
      tenants,
      memory: `${options.memoryMib} MiB`,
      ...filling,
      'ready ms': Math.round(broker.readyMs),
    },
    'first counts ms': Math.round(performance.now() - startMs),
    'start CPU s': toTenths(usageOf([broker.pid]).cpuSec),
    'counts ms': toTenths(median(await timesOf(() => queue.counts()))),
    'page ms': toTenths(median(await timesOf(() => page(queue, {})))),
    'peak MiB, starting': peakMibOf(broker),
  }
  await mq.close()
  // A stop would write a snapshot, and the next run on this directory would have nothing to replay.
  await broker.kill()
  return [row]
}

/** Measures how much the resident memory of GoMQ and of BullMQ's Redis grows with `--entries` jobs of 500 bytes. */
export async function waitingMemory(context: StateContext): Promise<Row[]> {
  const { entries, workDirectory } = context
  const rowOf = async (system: string, usage: () => { rssBytes: number }, add: () => Promise<unknown>) => {
    const empty = usage().rssBytes
    await add()
    return {
      system,
      jobs: entries,
      'resident bytes each': Math.round((usage().rssBytes - empty) / entries),
    }
  }
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path)
  const own = await rowOf(
    'gomq',
    () => usageOf([broker.pid]),
    () => fill(broker, context, VALUE, 0),
  )
  await broker.kill()
  const missing = bullmqDefault.missing(false)
  if (missing !== undefined) return [own, { system: bullmqDefault.name, jobs: entries, missing }]
  const redis = await bullmqDefault.start(workDirectory)
  const client = await bullmqDefault.connect(redis.address, {
    clientId: 'bench',
    isDurable: false,
    connections: 1,
    messageBytes: 500,
  })
  const addAll = async () => {
    for (let left = entries; left > 0; left -= JOBS_AT_ONCE)
      await Promise.all(
        Array.from({ length: Math.min(left, JOBS_AT_ONCE) }, () => client.service!.add(VALUE, '', 'queue')),
      )
  }
  try {
    return [own, await rowOf(bullmqDefault.name, () => redis.usage(), addAll)]
  } finally {
    await client.close()
    await redis.stop()
  }
}

async function fill(broker: BrokerRun, { entries, onProgress }: StateContext, value: unknown, tenants: number) {
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  const queue = mq.queue('bench', tenants > 0 ? { tenants: true } : {})
  const jobOf = (number: number) => (tenants > 0 ? { value, tenant: `customer-${number % tenants}` } : { value })
  for (let first = 0; first < entries; first += JOBS_AT_ONCE) {
    onProgress('jobs', first / entries)
    await queue.addAll(Array.from({ length: Math.min(JOBS_AT_ONCE, entries - first) }, (_, i) => jobOf(first + i)))
  }
}
