import { execFileSync } from 'node:child_process'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { usageOf } from '../servers/process-usage.js'
import { toTenths } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { fillLog } from './fill.js'
import type { Row, StateContext } from './state-context.js'

const MIB: number = 1024 * 1024
const GOMQCTL = fileURLToPath(new URL('../../../apps/gomqctl/bin/gomqctl.js', import.meta.url))

/**
 * Measures what an archive in a folder costs. Publishes `--log-bytes` as fast as possible, without and with the
 * archive, and then restores the archive.
 */
export async function archive(context: StateContext): Promise<Row[]> {
  return [await run(false, context), await run(true, context)]
}

async function run(isArchived: boolean, context: StateContext): Promise<Row> {
  using directory = temporaryDirectory(context)
  const what = isArchived ? 'an archive' : 'no archive'
  const folder = join(directory.path, 'archive')
  const args = isArchived ? ['--archive', folder] : []
  await using broker = await BrokerRun.start(join(directory.path, 'data'), { args, logLevel: 'info' })
  const publishSec = await secondsOf(() =>
    fillLog(broker.address, context.logBytes, (share) => context.onProgress(what, share)),
  )
  const catchUpSec = await secondsOf(async () => isArchived && (await caughtUp(broker)))
  const { cpuSec, rssBytesMax } = usageOf([broker.pid])
  await broker.stop()
  const restore = [GOMQCTL, '--quiet', 'log', 'restore', folder, join(directory.path, 'restored')]
  const restoreSec = isArchived && (await secondsOf(async () => execFileSync(process.execPath, restore)))
  return {
    what,
    'messages/s': Math.round(context.logBytes / 1024 / publishSec),
    'broker CPU s': toTenths(cpuSec),
    'peak MiB': Math.round(rssBytesMax / MIB),
    'catch up s': toTenths(catchUpSec),
    'restore MiB/s': restoreSec === false ? '' : Math.round(context.logBytes / MIB / restoreSec),
  }
}

async function caughtUp(broker: BrokerRun): Promise<void> {
  for (;;) {
    const status = (await (await fetch(`http://${broker.httpAddress}/v1/archive`)).json()) as Record<string, unknown>
    if (status['error'] !== null) throw new Error(String(status['error']))
    if (status['archivedTo'] === status['highWatermark']) return
    await new Promise((resolve) => setTimeout(resolve, 100))
  }
}

async function secondsOf(work: () => Promise<unknown>): Promise<number> {
  const startedMs = performance.now()
  await work()
  return (performance.now() - startedMs) / 1000
}
