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

/** Of all jobs together. */
const CHUNKS_PER_SEC = 10_000
const [WARM_SEC, MEASURED_SEC] = [5, 3]

/** Running jobs or streams, each with its reader. */
interface Streams {
  readonly writers: readonly ((chunk: string) => unknown)[]
  serverCpuSec(): number
}

/** Opens `count` streams, calls `use`, and closes them. */
type Subject = (
  count: number,
  onChunk: (chunk: string) => void,
  use: (streams: Streams) => Promise<void>,
) => Promise<void>

type Figures = Record<'CPU us each' | 'of that, server' | 'median ms' | 'p99 ms', number>

/**
 * 200 or 1,000 jobs write 10,000 chunks a second together, each to its reader, beside Redis Streams with a sync. The
 * systems take turns, and each figure is the median of the runs. No writer waits for a sync.
 */
export async function jobOutput(context: StateContext): Promise<Row[]> {
  const subjects = new Map([['GoMQ', gomq(context)]])
  const isWanted = context.peers?.some((name) => redisAlways.name.startsWith(name)) ?? true
  const missing = isWanted ? redisAlways.missing(context.mayInstall) : undefined
  if (isWanted && missing === undefined)
    for (const streamsPerRead of [1, 50, undefined])
      subjects.set(`Redis Streams, ${streamsPerRead ?? 'all'} in a read`, redis(context, streamsPerRead))
  const rows: Row[] = []
  for (const jobs of [200, 1_000]) {
    const runs = new Map([...subjects.keys()].map((system) => [system, [] as Figures[]]))
    for (let run = 0; run < context.runs; run++)
      for (const [system, subject] of subjects) {
        context.onProgress(`${jobs} jobs, ${system}`, run / context.runs)
        runs.get(system)!.push(await measure(subject, jobs))
      }
    for (const [system, all] of runs) rows.push({ jobs, system, ...mediansOf(all) })
  }
  return missing === undefined ? rows : [...rows, { system: redisAlways.name, missing }]
}

function gomq(context: StateContext): Subject {
  return async (count, onChunk, use) => {
    using directory = temporaryDirectory(context)
    await using broker = await BrokerRun.start(directory.path, { logLevel: 'info' })
    await using worker = await connect(`gomq://${broker.address}`, PATIENT)
    await using reader = await connect(`gomq://${broker.address}`, PATIENT)
    const writers: Streams['writers'][number][] = []
    const ends: (() => void)[] = []
    worker.queue('answers').work(
      (job) => {
        writers.push((chunk) => job.write(chunk))
        return new Promise<void>((end) => ends.push(end))
      },
      { concurrency: count },
    )
    const jobs = await reader.queue('answers').addAll(Array.from({ length: count }, (_, value) => ({ value })))
    const reading = jobs.map(async (job) => {
      for await (const item of job.output<string>()) if (item.type === 'chunk') onChunk(item.value)
    })
    while (writers.length < count) await sleep(10)
    await use({ writers, serverCpuSec: () => usageOf([broker.pid]).cpuSec })
    for (const end of ends) end()
    await Promise.all(reading)
  }
}

type ReadReply = readonly (readonly [key: string, entries: readonly (readonly [id: string, fields: string[]])[]])[]

/**
 * The writers share a connection, whose client pipelines the commands of a turn. A blocking read needs a connection of
 * its own, but may name several streams. That saves system calls, and Redis must look at each stream for each read.
 */
function redis(context: StateContext, streamsMax: number | undefined): Subject {
  return async (count, onChunk, use) => {
    const streamsPerRead = streamsMax ?? count
    const server = await redisAlways.start(context.workDirectory)
    // By default the client makes a timer for each command.
    const open = () =>
      createClient({ url: `redis://${server.address}`, RESP: 2, commandOptions: { timeout: 0 } }).connect()
    const [writer, ...readers] = await Promise.all(Array.from({ length: 1 + Math.ceil(count / streamsPerRead) }, open))
    const keys = Array.from({ length: count }, (_, number) => `${number}`)
    const reading = readers.map(async (reader, i) => {
      const own = keys.slice(i * streamsPerRead, (i + 1) * streamsPerRead)
      const command = ['XREAD', 'BLOCK', '0', 'STREAMS', ...own, ...own.map(() => '0')]
      const firstIdAt = command.length - own.length
      for (;;)
        for (const [key, entries] of await reader.sendCommand<ReadReply>(command))
          for (const [id, [, chunk]] of entries) {
            if (chunk === '') return
            onChunk(chunk!)
            command[firstIdAt + (Number(key) % streamsPerRead)] = id
          }
    })
    try {
      const writers = keys.map((key) => (chunk: string) => void writer!.sendCommand(['XADD', key, '*', 'v', chunk]))
      await use({ writers, serverCpuSec: () => server.usage().cpuSec })
      for (const write of writers) write('')
      await Promise.all(reading)
    } finally {
      await Promise.all([writer!, ...readers].map((client) => client.close()))
      await server.stop()
    }
  }
}

async function measure(subject: Subject, jobs: number): Promise<Figures> {
  let delaysMs: number[] = []
  let figures!: Figures
  const onChunk = (chunk: string) => void delaysMs.push(performance.now() - Number(chunk))
  await subject(jobs, onChunk, async ({ writers, serverCpuSec }) => {
    const run = async (seconds: number) => {
      delaysMs = []
      await writePaced(writers, seconds)
      const count = seconds * CHUNKS_PER_SEC
      for (let tries = 0; delaysMs.length < count && tries < 6_000; tries++) await sleep(10)
      if (delaysMs.length !== count) throw new Error(`${delaysMs.length} of ${count} chunks have arrived`)
    }
    const clientCpuSec = () => usageOf([process.pid]).cpuSec
    await run(WARM_SEC)
    const [serverBefore, clientBefore] = [serverCpuSec(), clientCpuSec()]
    await run(MEASURED_SEC)
    const [serverSec, clientSec] = [serverCpuSec() - serverBefore, clientCpuSec() - clientBefore]
    figures = {
      'CPU us each': (1e6 * (serverSec + clientSec)) / delaysMs.length,
      'of that, server': (1e6 * serverSec) / delaysMs.length,
      'median ms': median(delaysMs),
      'p99 ms': percentile(delaysMs, 0.99),
    }
  })
  return figures
}

/** Each writer has a timer of its own, and they are spread evenly. A chunk is the time for which it was planned. */
async function writePaced(writers: Streams['writers'], seconds: number): Promise<void> {
  const [startMs, stepMs] = [performance.now() + 20, 1000 / CHUNKS_PER_SEC]
  const pace = async (write: Streams['writers'][number], first: number) => {
    for (let number = first; number < seconds * CHUNKS_PER_SEC; number += writers.length) {
      const plannedMs = startMs + number * stepMs
      do await sleep(Math.max(1, Math.ceil(plannedMs - performance.now())))
      while (performance.now() < plannedMs)
      await write(plannedMs.toFixed(3))
    }
  }
  await Promise.all(writers.map(pace))
}

function mediansOf(runs: readonly Figures[]): Row {
  const names = Object.keys(runs[0]!) as (keyof Figures)[]
  return Object.fromEntries(names.map((name) => [name, toThreeDigits(median(runs.map((run) => run[name])))]))
}
