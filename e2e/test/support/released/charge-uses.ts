import { type GomqClient, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { post } from './http-worker.js'
import { HOUR_MS } from './queue-jobs.js'
import { HALVES, leaveHalves } from './queue-uses.js'

const BUDGET = { count: 1000, perMs: 24 * HOUR_MS, burst: 1000, costPerJob: 100 }
const SETTINGS = { tenants: { rate: BUDGET }, ackTimeoutMs: HOUR_MS }
/** So slow that its debt outlasts the test. */
const HOURLY = { rate: { count: 100, perMs: HOUR_MS, burst: 100, costPerJob: 10 } }

interface LeftCharges {
  readonly writtenAtMs: number
  /** Of the running job of each half. */
  readonly receipts: Readonly<Record<string, string>>
}

/**
 * Creates running jobs that have charged, a budget that was reset, and the debt of an hourly rate. Then kills the
 * broker.
 * @param connect  from the release that writes the data
 */
export async function leaveCharges(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftCharges> {
  const mq = await connect(broker.url)
  const receipts: Record<string, string> = {}
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    const [queue, hourly] = [mq.queue(`${half}/budget`, SETTINGS), mq.queue(`${half}/hourly`, HOURLY)]
    for (const each of [queue, hourly]) {
      const first = await each.add('first', each === queue ? { tenant: 'forgiven' } : {})
      const worker = each.work((job) => job.charge(900))
      await first.result()
      await worker.close()
    }
    await hourly.add('in debt')
    await queue.add('running', { tenant: 'acme' })
    const [taken] = await post(broker, 'take', { queue: queue.name, waitMs: 20_000 })
    receipts[half] = taken!.receipt
    await post(broker, 'extend', { receipts: [taken!.receipt], cost: 700 })
    await queue.resetUsed('forgiven')
    // Charges are stored a moment after their answer.
    await (await mq.queue(`${half}/pause`).add(null, { delayMs: 1000 })).status()
    await expect.poll(() => mq.queue(`${half}/pause`).counts()).toMatchObject({ queued: 1 })
  })
  return { writtenAtMs, receipts }
}

/** Checks that the running jobs of {@link leaveCharges} pay once, and that the rates have as much left as before. */
export async function expectCharges(broker: HostedBroker, left: LeftCharges, isRestored: boolean): Promise<void> {
  await using mq = await today(broker.url)
  for (const half of HALVES) {
    expect([await usedBy(mq, half, 'acme'), await usedBy(mq, half, 'forgiven')], half).toEqual([700, 0])
    const hourly = mq.queue(`${half}/hourly`, HOURLY)
    await hourly.work(() => {}).ready
    // A restore ends every lease.
    if (!isRestored) {
      const items = [{ receipt: left.receipts[half], outcome: 'done', cost: 750 }]
      expect(await post(broker, 'settle', { items })).toMatchObject([{ ok: true }])
      expect(await usedBy(mq, half, 'acme'), half).toBe(750)
    }
    expect(await hourly.counts(), half).toMatchObject({ done: 1, queued: 1, inWork: 0 })
  }
}

async function usedBy(mq: GomqClient, half: string, tenant: string): Promise<number> {
  return (await mq.queue(`${half}/budget`).tenants({ tenant }))[0]?.used ?? 0
}
