import { expect, test } from 'vitest'
import { queueWorld } from '../../../support/clients/queue-world.js'

/** A single broker commits once for each sync. */
const METRICS = {
  commitsAndSyncs: 'gomq_disk_sync_duration_seconds_count',
  records: 'gomq_high_watermark',
  packetsToBroker: 'gomq_received_packets_total',
  packetsToClient: 'gomq_sent_packets_total',
}

/** The counts of the cheapest of 30 runs. Pings, credit and the broker's chores add to some runs, but not to all. */
async function costOf(httpUrl: string, run: () => Promise<unknown>): Promise<Record<string, number>> {
  const read = async () => {
    const text = await (await fetch(`${httpUrl}/metrics`)).text()
    return Object.values(METRICS).map((name) => Number(new RegExp(`^${name} (\\d+)`, 'm').exec(text)![1]))
  }
  const costs: number[][] = []
  for (let before = await read(); costs.length < 30;) {
    await run()
    const after = await read()
    costs.push(after.map((count, i) => count - before[i]!))
    before = after
  }
  return Object.fromEntries(Object.keys(METRICS).map((name, i) => [name, Math.min(...costs.map((cost) => cost[i]!))]))
}

test('a lone add takes one commit, and one packet each way', async () => {
  const { broker, mq } = await queueWorld({ http: true })
  const cost = await costOf(broker.httpUrl!, () => mq.queue('q').add('job'))
  expect(cost).toEqual({ commitsAndSyncs: 1, records: 3, packetsToBroker: 1, packetsToClient: 1 })
})

test('a lone job takes two commits from its add to its result', async () => {
  const { broker, mq } = await queueWorld({ http: true })
  const queue = mq.queue('q')
  await queue.work(() => 'result', { concurrency: 10 }).ready
  const cost = await costOf(broker.httpUrl!, async () => (await queue.add('job')).result())
  expect(cost['commitsAndSyncs']).toBe(2)
  // A very quick job needs no report of its start.
  for (const [name, most] of Object.entries({ records: 7, packetsToBroker: 4, packetsToClient: 4 }))
    expect(cost[name], name).toBeLessThanOrEqual(most)
})
