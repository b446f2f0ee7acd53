import { type GomqClient, connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker, RunningBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

const BUDGET = { count: 1000, perMs: 24 * HOUR_MS, burst: 1000, costPerJob: 100 }
const ACME = { tenant: 'acme' }
const BACKLOG = 5

/** By queue: its settings, what its first job has cost, and how many more jobs then start. */
const LIMITED = {
  used: [{ rate: BUDGET }, 700, 3],
  overdrawn: [{ rate: BUDGET }, 2500, 0],
  spread: [{ rate: { count: 1000, perMs: BUDGET.perMs, costPerJob: 100 } }, 500, 0],
  hourly: [{ rate: { count: 1e6, perMs: HOUR_MS, burst: 300, costPerJob: 100 } }, 2e6, 0],
  'each tenant': [{ tenants: { rate: BUDGET } }, 800, 2],
  'one tenant': [{ tenants: true }, 900, 1],
} as const

interface LeftCosts extends LeftQueues {
  /** By queue, its rate and that of its tenant. */
  readonly rates: object
}

/**
 * Creates rates that count cost, which came with feature level 11, and uses them. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveCosts(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftCosts> {
  const mq = await connect(broker.url)
  const rates = {}
  const left = await leaveHalves(broker, mq, beforeKill, async (half) => {
    for (const [name, [settings, cost]] of Object.entries(LIMITED)) {
      const queue = mq.queue(`${half}/${name}`, settings)
      const first = await queue.add('first', ACME)
      if (name === 'one tenant') await queue.setTenant(ACME.tenant, { rate: BUDGET })
      const worker = queue.work((job) => job.charge(cost))
      await first.result()
      await worker.close()
      await queue.addAll(Array.from({ length: BACKLOG }, (_, value) => ({ value, ...ACME })))
    }
    Object.assign(rates, await ratesOf(broker, mq, half))
  })
  return { ...left, rates }
}

/** Checks that the rates of {@link leaveCosts} start only what they have left, and go on two days later. */
export async function expectCosts(broker: HostedBroker, left: LeftCosts): Promise<void> {
  await using mq = await today(broker.url)
  expect(await describeQueues(broker, mq)).toMatchObject(left.queues)
  for (const half of HALVES) expect(left.rates).toMatchObject(await ratesOf(broker, mq, half))
  const queues = HALVES.flatMap((half) =>
    Object.entries(LIMITED).map(([name, [settings, , starts]]) => ({
      queue: mq.queue(`${half}/${name}`, settings),
      done: 1 + starts,
    })),
  )
  for (const { queue, done } of queues) {
    await queue.work(() => {}).ready
    const { id } = left.queues[queue.name]!.jobs.at(-1)!
    await expect.poll(() => queue.counts(), { message: queue.name }).toMatchObject({ done, inWork: 0 })
    const { wait } = await admin(mq).jobs.get(id)
    expect(wait, queue.name).toMatchObject({ reason: 'rate' })
    expect(wait!.until, queue.name).toBeGreaterThan(left.writtenAtMs + HOUR_MS / 2)
  }

  await broker.restart({ writtenAtMs: left.writtenAtMs + 2 * BUDGET.perMs })
  for (const { queue, done } of queues) await queue.job(left.queues[queue.name]!.jobs[done]!.id).result()
}

async function ratesOf({ httpUrl }: RunningBroker, mq: GomqClient, half: string): Promise<object> {
  const rates = Object.keys(LIMITED).map(async (name) => {
    const { rate, tenants } = await admin(httpUrl).groups.get(`$queues/${half}/${name}`)
    const [tenant] = tenants ? await mq.queue(`${half}/${name}`).tenants(ACME) : []
    return [`${half}/${name}`, [rate ?? null, tenant?.rate ?? null, tenant?.used ?? null]]
  })
  return Object.fromEntries(await Promise.all(rates))
}
