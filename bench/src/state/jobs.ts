import { connect } from '@gomq/client'
import { toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import type { Row, StateContext } from './state-context.js'

const DAY_MS = 86_400_000
const CALLERS = 1_000

/**
 * Runs `--entries` jobs with a result, which are all kept, and measures the pauses of the broker's event loop
 * meanwhile. Then measures the memory for each job, after a restart and a full garbage collection.
 */
export async function jobs(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  const { entries } = context
  const start = () => BrokerRun.start(directory.path, { probe: true })
  const { empty, pauses } = await fill(await start(), context)
  await using broker = await start()
  await broker.ask('watch')
  // A new leader looks at every job. This one runs when it has done that.
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  mq.worker('jobs', { group: 'bench' }, () => 1)
  await (await mq.group('bench').add('jobs', 0)).result({ timeoutMs: DAY_MS })
  const loading = await broker.ask('watched')
  const full = await broker.ask('memory')
  const bytes = full.heapBytes + full.externalBytes - empty.heapBytes - empty.externalBytes
  return [
    {
      jobs: entries,
      'bytes each': toTenths(bytes / entries),
      'resident bytes each': toTenths((full.rssBytes - empty.rssBytes) / entries),
      'loop p99 ms': toTenths(pauses.p99Ms),
      'loop max ms': toTenths(Math.max(pauses.maxMs, loading.maxMs)),
      'ready ms': Math.round(broker.readyMs),
    },
  ]
}

/** Runs the jobs, and stops the broker. */
async function fill(started: BrokerRun, context: StateContext) {
  await using broker = started
  const empty = await broker.ask('memory')
  await broker.ask('watch')
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  await using worker = mq.worker('jobs', { group: 'bench', concurrency: 100 }, ({ value }) => value)
  await worker.ready
  const group = mq.group('bench')
  let next = 0
  const run = async () => {
    while (next < context.entries) {
      if (++next % 4096 === 0) context.onProgress('jobs', next / context.entries)
      await (await group.add('jobs', next, { keepMs: DAY_MS })).result({ timeoutMs: DAY_MS })
    }
  }
  await Promise.all(Array.from({ length: CALLERS }, run))
  return { empty, pauses: await broker.ask('watched') }
}
