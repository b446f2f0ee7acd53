import { execFileSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { median } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { filledDirectory } from './data-directory.js'
import { fillLog, fillState } from './fill.js'
import type { Row, StateContext } from './state-context.js'

/** Number of starts of each kind. */
const STARTS = 7
/**
 * Log bytes written after the last snapshot, before a kill. This is close to the worst case: a start replays at most
 * the snapshot interval, 256 MiB.
 */
const TAIL_BYTES: number = 240 * 1024 * 1024

/**
 * Measures the start time of a broker with a long log and a large state: after a graceful stop and after `kill -9`,
 * with a warm and a cold page cache.
 */
export async function restart(context: StateContext): Promise<Row[]> {
  using directory = await filledDirectory(context, async ({ address }) => {
    await fillState(address, context.entries, (share) => context.onProgress('state', share))
    await fillLog(address, context.logBytes, (share) => context.onProgress('log', share))
  })
  const { path } = directory
  const rows: Row[] = []
  rows.push(row('orderly stop, warm', await starts(path, 'stop', false)))
  if (canDropCaches()) rows.push(row('orderly stop, cold', await starts(path, 'stop', true)))
  await growTail(path, context)
  rows.push(row('kill -9, warm', await starts(path, 'kill', false)))
  if (canDropCaches()) rows.push(row('kill -9, cold', await starts(path, 'kill', true)))
  return rows
}

/** Appends to the log after the last snapshot, then kills the broker. */
async function growTail(directory: string, context: StateContext): Promise<void> {
  const broker = await BrokerRun.start(directory)
  await fillLog(broker.address, TAIL_BYTES, (share) => context.onProgress('tail', share))
  await broker.kill()
}

/** Starts a broker `count` times, and ends it each time as soon as it is ready. */
export async function starts(
  directory: string,
  end: 'stop' | 'kill',
  isCold: boolean,
  count: number = STARTS,
): Promise<BrokerRun[]> {
  const runs: BrokerRun[] = []
  for (let i = 0; i < count; i++) {
    if (isCold) dropCaches()
    const run = await BrokerRun.start(directory)
    await run[end]()
    runs.push(run)
  }
  return runs
}

function row(what: string, runs: readonly BrokerRun[]): Row {
  const middle = (of: (run: BrokerRun) => number) => Math.round(median(runs.map(of)))
  return {
    after: what,
    'ready ms': middle((run) => run.readyMs),
    'best ms': Math.round(Math.min(...runs.map((run) => run.readyMs))),
    'load ms': middle((run) => run.loadMs),
    'segments ms': middle((run) => run.recovery.segmentsMs),
    'active ms': middle((run) => run.recovery.activeMs),
    'snapshot ms': middle((run) => run.recovery.snapshotMs),
    'replay ms': middle((run) => run.recovery.replayMs),
    'rest ms': middle(
      ({ readyMs, loadMs, recovery: { segmentsMs, activeMs, snapshotMs, replayMs } }) =>
        readyMs - loadMs - segmentsMs - activeMs - snapshotMs - replayMs,
    ),
    entries: middle((run) => run.recovery.snapshotEntries),
    'replayed MiB': middle((run) => run.recovery.replayedBytes / 2 ** 20),
  }
}

function canDropCaches(): boolean {
  return process.getuid?.() === 0 && process.platform === 'linux'
}

function dropCaches(): void {
  execFileSync('sync')
  writeFileSync('/proc/sys/vm/drop_caches', '3')
}
