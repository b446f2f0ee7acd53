import { connect } from '@gomq/client'
import { median } from '../statistics.js'
import type { BrokerRun } from './broker-run.js'
import { filledDirectory } from './data-directory.js'
import { fillDelayed, PATIENT, publishAll } from './fill.js'
import { starts } from './restart.js'
import type { Row, StateContext } from './state-context.js'

const STARTS = 5
const DAY_MS = 86_400_000

/**
 * Measures a start after `kill -9` with `--entries` delayed messages, each with a due time of its own, and as many
 * messages that wait for a retry.
 */
export async function backlogStart(context: StateContext): Promise<Row[]> {
  const { entries, onProgress } = context
  using directory = await filledDirectory(context, async (broker) => {
    await fillDelayed(broker.address, entries, (share) => onProgress('delayed', share))
    await fillRetries(broker.address, entries, (share) => onProgress('retries', share))
    await broker.kill()
  })
  const runs = await starts(directory.path, 'kill', false, STARTS)
  const middle = (of: (run: BrokerRun) => number) => Math.round(median(runs.map(of)))
  const readyMs = runs.map((run) => Math.round(run.readyMs))
  return [
    {
      'ready ms': middle((run) => run.readyMs),
      runs: `${Math.min(...readyMs)} to ${Math.max(...readyMs)}`,
      'load ms': middle((run) => run.loadMs),
      'active ms': middle((run) => run.recovery.activeMs),
      'snapshot ms': middle((run) => run.recovery.snapshotMs),
      'replay ms': middle((run) => run.recovery.replayMs),
      'replayed MiB': middle((run) => run.recovery.replayedBytes / 2 ** 20),
    },
  ]
}

/** Lets `count` messages fail once, with a retry a day later. */
async function fillRetries(address: string, count: number, onProgress: (share: number) => void): Promise<void> {
  await using mq = await connect(`gomq://${address}`, PATIENT)
  const options = { group: 'payer', retry: { delaysMs: [DAY_MS] } }
  const subscription = await mq.subscribe('payments', options)
  await publishAll(address, count, onProgress, (producer, i) => producer.publish('payments', `payment ${i}`))
  let failed = 0
  for await (const messages of subscription.batches()) {
    await Promise.all(messages.map((message) => message.nack({ reason: 'the bank does not answer' })))
    failed += messages.length
    onProgress(failed / count)
    if (failed >= count) return
  }
}
