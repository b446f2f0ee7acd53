import { closeSync, fdatasyncSync, openSync, readdirSync, statSync, writeSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { createClient } from 'redis'
import { usageOf } from '../servers/process-usage.js'
import { median, percentile, toThreeDigits } from '../statistics.js'
import { redisAlways } from '../systems/redis.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import type { Row, StateContext } from './state-context.js'

const JOBS = 200
const INTERVAL_MS = 20
/** Chunks of each job in the warm-up, and in the measured run. */
const [WARM_CHUNKS, CHUNKS] = [100, 250]
/** Jobs that run before they are removed together, and the chunks of each. */
const [REMOVED_AT_ONCE, REMOVED_CHUNKS] = [2_000, 10]

/** Runs one writer of `count` chunks with its reader. */
type Stream = (number: number, count: number, onChunk: (chunk: string) => void) => Promise<unknown>

/** 200 jobs write 50 chunks a second each, each to its reader, beside Redis Streams with a sync. */
export async function jobOutput(context: StateContext): Promise<Row[]> {
  const rows = [await measureGomq(context)]
  return (await redisAlways.missing?.(context.mayInstall)) ? rows : [...rows, await measureRedis(context)]
}

/** Memory and disk after the first jobs with output were removed, and after `--entries` more. */
export async function removedOutput(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { probe: true, logLevel: 'info' })
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  const queue = mq.queue('answers')
  queue.work((job) => Promise.all(Array.from({ length: REMOVED_CHUNKS }, () => job.write('token'))), {
    concurrency: JOBS,
  })
  const rows: Row[] = []
  let removed = 0
  for (const end of [REMOVED_AT_ONCE, REMOVED_AT_ONCE + context.entries]) {
    for (; removed < end; removed += REMOVED_AT_ONCE) {
      const jobs = await queue.addAll(Array.from({ length: REMOVED_AT_ONCE }, (_, value) => ({ value })))
      await jobs.at(-1)!.result()
      await queue.whenEmpty()
      await queue.remove({ states: ['done'] })
      context.onProgress('jobs', removed / end)
    }
    // A scrub also cleans the active segment.
    await fetch(`http://${broker.httpAddress}/v1/scrub`, { method: 'PUT' })
    await sleep(3_000)
    const { heapBytes, externalBytes } = await broker.ask('memory')
    const log = join(directory.path, 'log')
    const logBytes = readdirSync(log).reduce((sum, name) => sum + statSync(join(log, name)).size, 0)
    const mib = (bytes: number) => toThreeDigits(bytes / 2 ** 20)
    rows.push({ removed, 'heap MiB': mib(heapBytes), 'buffers MiB': mib(externalBytes), 'log MiB': mib(logBytes) })
  }
  return rows
}

async function measureGomq(context: StateContext): Promise<Row> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
  await using worker = await connect(`gomq://${broker.address}`, PATIENT)
  await using reader = await connect(`gomq://${broker.address}`, PATIENT)
  worker
    .queue<[number, number]>('answers')
    .work((job) => writePaced(...job.value, (chunk) => job.write(chunk)), { concurrency: JOBS })
  const stream: Stream = async (number, count, onChunk) => {
    const job = await reader.queue('answers').add([number, count])
    for await (const item of job.output<string>()) if (item.type === 'chunk') onChunk(item.value)
  }
  return await measure(context, 'gomq', stream, () => usageOf([broker.pid]).cpuSec)
}

/** A blocking read needs a connection of its own. As with GoMQ, a writer does not wait for the sync. */
async function measureRedis(context: StateContext): Promise<Row> {
  const server = await redisAlways.start(context.workDirectory)
  const open = () => createClient({ url: `redis://${server.address}`, RESP: 2 }).connect()
  const clients = await Promise.all(Array.from({ length: JOBS + 1 }, open))
  const stream: Stream = async (number, count, onChunk) => {
    const key = `${number}/${count}`
    void writePaced(number, count, (chunk) => void clients[JOBS]!.sendCommand(['XADD', key, '*', 'v', chunk]))
    for (let [left, last] = [count, '0']; left > 0; ) {
      const reply: unknown = await clients[number]!.sendCommand(['XREAD', 'BLOCK', '0', 'STREAMS', key, last])
      for (const [id, [, chunk]] of (reply as [[string, [string, [string, string]][]]])[0][1]) {
        onChunk(chunk)
        last = id
        left--
      }
    }
  }
  try {
    return await measure(context, redisAlways.name, stream, () => server.usage().cpuSec)
  } finally {
    await Promise.all(clients.map((client) => client.close()))
    await server.stop()
  }
}

/** Each chunk is the time of its writing. The jobs are spread over the interval. */
async function writePaced(number: number, count: number, write: (chunk: string) => unknown): Promise<void> {
  const startMs = performance.now() + (INTERVAL_MS * number) / JOBS
  for (let i = 1; i <= count; i++) {
    await sleep(Math.max(1, Math.round(startMs + i * INTERVAL_MS - performance.now())))
    await write(performance.now().toFixed(3))
  }
}

async function measure(context: StateContext, system: string, stream: Stream, serverSec: () => number): Promise<Row> {
  const run = async (count: number) => {
    const delaysMs: number[] = []
    const onChunk = (chunk: string) => void delaysMs.push(performance.now() - Number(chunk))
    await Promise.all(Array.from({ length: JOBS }, (_, number) => stream(number, count, onChunk)))
    if (delaysMs.length !== JOBS * count) throw new Error(`${delaysMs.length} of ${JOBS * count} chunks have arrived`)
    return delaysMs
  }
  const clientSec = () => usageOf([process.pid]).cpuSec
  await run(WARM_CHUNKS)
  const [serverBefore, clientBefore] = [serverSec(), clientSec()]
  const delaysMs = await run(CHUNKS)
  const eachUs = (seconds: number) => toThreeDigits((1e6 * seconds) / delaysMs.length)
  return {
    system,
    'server CPU us each': eachUs(serverSec() - serverBefore),
    'client CPU us each': eachUs(clientSec() - clientBefore),
    'median ms': toThreeDigits(median(delaysMs)),
    'p99 ms': toThreeDigits(percentile(delaysMs, 0.99)),
    'one sync ms': toThreeDigits(syncMs(context)),
  }
}

function syncMs(context: StateContext): number {
  using directory = temporaryDirectory(context)
  const file = openSync(join(directory.path, 'synced'), 'w')
  const timesMs = Array.from({ length: 100 }, () => {
    const startMs = performance.now()
    writeSync(file, 'chunk')
    fdatasyncSync(file)
    return performance.now() - startMs
  })
  closeSync(file)
  return median(timesMs)
}
