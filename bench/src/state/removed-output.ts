import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { toThreeDigits } from '../statistics.js'
import { BrokerRun } from './broker-run.js'
import { temporaryDirectory } from './data-directory.js'
import { PATIENT } from './fill.js'
import type { Row, StateContext } from './state-context.js'

const CONCURRENCY = 200
/** Jobs that run before they are removed together, and the chunks of each. */
const [REMOVED_AT_ONCE, REMOVED_CHUNKS] = [2_000, 10]

/** Memory and disk after the first jobs with output were removed, and after `--entries` more. */
export async function removedOutput(context: StateContext): Promise<Row[]> {
  using directory = temporaryDirectory(context)
  await using broker = await BrokerRun.start(directory.path, { probe: true, logLevel: 'info' })
  await using mq = await connect(`gomq://${broker.address}`, PATIENT)
  const queue = mq.queue('answers')
  queue.work((job) => Promise.all(Array.from({ length: REMOVED_CHUNKS }, () => job.write('token'))), {
    concurrency: CONCURRENCY,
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
