import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { filledDirectory } from './data-directory.js'
import { fillRetained, PATIENT } from './fill.js'
import { IdleLoop } from './idle-loop.js'
import type { Row, StateContext } from './state-context.js'
import { waitedMs } from './waited.js'

/** Messages of 1 KiB a second while the pauses are measured. */
const LOAD_PER_SEC = 2_000
/** Milliseconds between two bursts of messages. */
const PORTION_MS = 10
/** Seconds of the measurement without a snapshot, for comparison. */
const QUIET_SEC = 10
/** Bytes of log between two snapshots. With this load the next snapshot begins as soon as one is written. */
const INTERVAL = '1MiB'
/** Number of snapshots that are measured. */
const SNAPSHOTS = 5
const WRITTEN = 'a snapshot of the state was written'

/**
 * Measures pauses of the broker's event loop under a moderate load: without a snapshot, while snapshots of many entries
 * are written, and while a new subscriber receives the same number of retained messages. For comparison, also measures
 * the pauses that the machine causes in an idle event loop, and how long the broker waited for a core.
 */
export async function snapshotPauses(context: StateContext): Promise<Row[]> {
  using directory = await filledDirectory(context, ({ address }) =>
    fillRetained(address, context.entries, (share) => context.onProgress('retained', share)),
  )
  const { path } = directory
  return [await quiet(path), await whileWriting(path), await whileSubscribing(path, context)]
}

async function quiet(directory: string): Promise<Row> {
  return underLoad('no snapshot', directory, '64GiB', () => sleep(1000 * QUIET_SEC))
}

async function whileWriting(directory: string): Promise<Row> {
  return underLoad('snapshots are written', directory, INTERVAL, (broker) => broker.logged(WRITTEN, 1 + SNAPSHOTS))
}

async function whileSubscribing(directory: string, context: StateContext): Promise<Row> {
  return underLoad('a subscriber to # gets all retained', directory, '64GiB', async (broker) => {
    await using mq = await connect(`gomq://${broker.address}`, PATIENT)
    const retained = await mq.subscribe(['site/#'])
    let count = 0
    for await (const message of retained) {
      if (message.isRetained && ++count === context.entries) break
    }
  })
}

async function underLoad(
  what: string,
  directory: string,
  interval: string,
  work: (broker: BrokerRun) => Promise<unknown>,
): Promise<Row> {
  using idle = IdleLoop.start()
  await using broker = await BrokerRun.start(directory, { probe: true, args: ['--snapshot-interval-bytes', interval] })
  const load = new AbortController()
  const loading = publishSteadily(broker.address, load.signal)
  // Warm-up for the JIT compiler, including the snapshot code.
  await (interval === INTERVAL ? broker.logged(WRITTEN) : sleep(2000))
  await idle.watch()
  await broker.ask('watch')
  const waitedBeforeMs = waitedMs(broker.pid)
  const startedMs = performance.now()
  await work(broker)
  const seconds = (performance.now() - startedMs) / 1000
  const pauses = await broker.ask('watched')
  const waitedSec = (waitedMs(broker.pid) - waitedBeforeMs) / 1000
  const machine = await idle.watched()
  load.abort()
  await loading
  return {
    while: what,
    s: toTenths(seconds),
    'p50 ms': toTenths(pauses.p50Ms),
    'p99 ms': toTenths(pauses.p99Ms),
    'p99.9 ms': toTenths(pauses.p999Ms),
    'max ms': toTenths(pauses.maxMs),
    'own max ms': toTenths(pauses.ownMaxMs),
    'idle p99 ms': toTenths(machine.p99Ms),
    'idle max ms': toTenths(machine.maxMs),
    'waited s': toTenths(waitedSec),
    'gc count': pauses.gcCount,
    'gc max ms': toTenths(pauses.gcMaxMs),
    'gc by kind': Object.entries(pauses.gcMaxMsByKind)
      .map(([kind, ms]) => `${kind}: ${toTenths(ms)}`)
      .join(', '),
    'entries at start': broker.recovery.snapshotEntries,
    'snapshot read ms': broker.recovery.snapshotMs,
  }
}

async function publishSteadily(address: string, signal: AbortSignal): Promise<void> {
  await using mq = await connect(`gomq://${address}`, PATIENT)
  const value = new Uint8Array(1024).fill(120)
  let last: Promise<unknown> = Promise.resolve()
  while (!signal.aborted) {
    for (let i = 0; i < (LOAD_PER_SEC * PORTION_MS) / 1000; i++) last = mq.publish(`load/${i}`, value)
    last.catch(() => undefined)
    await sleep(PORTION_MS)
  }
  await last
}
