import { type GomqClient, type QueueJob, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS, jobsOf } from './queue-jobs.js'
import { HALVES, leaveHalves } from './queue-uses.js'

const BUDGET = { count: 1000, perMs: 24 * HOUR_MS, burst: 1000, costPerJob: 100 }
/** It covers the prepayment of the next attempt. */
const CHARGE = 150

/**
 * Creates what jobs store since release 0.13.0: the charges of a job between two attempts, the count of a job's polls,
 * and the keys of jobs that a suspended job waits for. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveAccounts(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<{ writtenAtMs: number }> {
  const mq = await connect(broker.url)
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    await mq
      .queue(`${half}/budget`, { tenants: { rate: BUDGET }, retry: { delaysMs: [HOUR_MS] } })
      .add('charged', { tenant: 'acme', unique: 'one' })
    await runOne(mq, `${half}/budget`, (job) => {
      job.charge(CHARGE)
      return job.nack()
    })
    // Accounts are stored a moment after the outcome.
    await mq.queue(`${half}/pause`).add(null, { delayMs: 1000 })
    await expect.poll(() => mq.queue(`${half}/pause`).counts()).toMatchObject({ queued: 1 })

    await mq.queue(`${half}/polls`).add('polling', { unique: 'one' })
    await mq.queue(`${half}/polls`).add('behind')
    for (let i = 0; i < 2; i++) await pollOnce(mq, half)

    await mq.queue(`${half}/left`).add('first', { key: 'a' })
    await mq.queue(`${half}/right`).add('second', { key: 'b', unique: 'one' })
    await runOne(mq, `${half}/left`, waitsFor(`${half}/right`, 'b'))
  })
  return { writtenAtMs }
}

/** Checks that the jobs of {@link leaveAccounts} prepay once, go to the back at the third poll, and close no cycle. */
export async function expectAccounts(broker: HostedBroker): Promise<void> {
  await using mq = await today(broker.url)
  for (const half of HALVES) {
    const budget = mq.queue(`${half}/budget`)
    expect(await budget.tenants({ tenant: 'acme' }), half).toMatchObject([{ used: CHARGE }])
    await budget.find('one').runNow()
    await runOne(mq, budget.name, () => {})
    expect(await budget.tenants({ tenant: 'acme' }), half).toMatchObject([{ used: CHARGE }])

    await pollOnce(mq, half)
    expect(await runOne(mq, `${half}/polls`, () => {}), half).toBe('behind')

    await runOne(mq, `${half}/right`, waitsFor(`${half}/left`, 'a'))
    await expect.poll(() => mq.queue(`${half}/right`).find('one').status()).toMatchObject({ state: 'dead' })
  }
}

/** A handler that keeps its key while it waits for a child with another key. */
function waitsFor(queue: string, key: string): (job: QueueJob) => unknown {
  return (job) => job.suspend({ children: [{ queue, value: 'child', key }], exclusive: true })
}

/** Lets the polling job wait for a delayed child, and ends that wait. */
async function pollOnce(mq: GomqClient, half: string): Promise<void> {
  const children = [{ queue: `${half}/timers`, value: 'timer', delayMs: HOUR_MS }]
  const ran = await runOne(mq, `${half}/polls`, (job) =>
    job.suspend({ children, onChildFailure: 'run', exclusive: false }),
  )
  expect(ran, half).toBe('polling')
  await expect.poll(() => mq.queue(`${half}/polls`).find('one').status()).toMatchObject({ state: 'blocked' })
  const timer = (await jobsOf(mq, `${half}/timers`)).find(({ state }) => state === 'delayed')!
  await mq.queue(`${half}/timers`).job(timer.id).cancel()
  await expect.poll(() => mq.queue(`${half}/polls`).find('one').status()).toMatchObject({ state: 'queued' })
}

/** Runs the next job of a queue. @returns its value */
async function runOne(mq: GomqClient, queue: string, handler: (job: QueueJob) => unknown): Promise<unknown> {
  let value: unknown
  const worker = mq.queue(queue).work((job) => {
    value = job.value
    void worker.close()
    return handler(job)
  })
  worker.on('failed', () => {})
  await worker.done
  return value
}
