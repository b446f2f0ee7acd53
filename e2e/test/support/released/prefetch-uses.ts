import { connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { post } from './http-worker.js'
import { HOUR_MS, jobsOf } from './queue-jobs.js'
import { HALVES, leaveHalves } from './queue-uses.js'

/** The jobs of one `take`. All but the first are prefetched. */
const VALUES = ['started', 'reported', 'settled', 'returned']

interface LeftPrefetches {
  readonly writtenAtMs: number
  /** For each half, the receipts of the {@link VALUES}. */
  readonly receipts: Readonly<Record<string, readonly string[]>>
}

/**
 * Creates what came with feature level 12: leases of jobs that an HTTP worker has prefetched. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leavePrefetches(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftPrefetches> {
  const mq = await connect(broker.url)
  const receipts: Record<string, string[]> = {}
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    const queue = mq.queue(half, { ackTimeoutMs: HOUR_MS })
    await queue.addAll(VALUES.map((value) => ({ value })))
    const taken = await post(broker, 'take', { queue: half, max: 1, prefetch: VALUES.length - 1, waitMs: 20_000 })
    expect(taken.map((item) => 'startWithinMs' in item)).toEqual([false, true, true, true])
    receipts[half] = taken.map(({ receipt }) => receipt)
    await post(broker, 'extend', { receipts: [taken[1]!.receipt] })
    // The report of a start is stored a moment after its answer.
    await mq.queue(`${half}/pause`).add(null, { delayMs: 1000 })
    await expect.poll(() => mq.queue(`${half}/pause`).counts()).toMatchObject({ queued: 1 })
  })
  return { writtenAtMs, receipts }
}

/** Checks that the log has level 12, and that the worker of {@link leavePrefetches} still has its jobs. */
export async function expectPrefetches(broker: HostedBroker, left: LeftPrefetches): Promise<void> {
  // Nothing has asked this broker to prefetch, so the level is the stored one.
  expect(await admin(broker.httpUrl).cluster.get()).toMatchObject({ featureLevel: 12 })
  await using mq = await today(broker.url)
  for (const half of HALVES) {
    const [queue, runs] = [mq.queue<string>(half), {} as Record<string, number>]
    const states = async () => (await jobsOf(mq, half)).map(({ state }) => state)
    await expect.poll(states).toEqual(['inWork', 'inWork', 'queued', 'queued'])
    queue.work(({ value, attempt }) => void (runs[value] = attempt))
    await (await queue.add('later')).result()
    const items = left.receipts[half]!.map((receipt, i) => ({
      receipt,
      outcome: VALUES[i] === 'returned' ? 'returned' : 'done',
    }))
    expect(await post(broker, 'settle', { items })).toMatchObject(items.map(() => ({ ok: true })))
    await queue.whenEmpty()
    expect(runs, half).toEqual({ later: 1, returned: 1 })
  }
}
