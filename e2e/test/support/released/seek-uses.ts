import { connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import { allOf } from '../clients/all-of.js'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { HALVES, leaveHalves } from './queue-uses.js'

/**
 * Deletes topics with and without a wider policy, and moves a group back to above a message that waits for its retry.
 * Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leaveSeeks(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<{ writtenAtMs: number }> {
  const mq = await connect(broker.url)
  const { groups, policies, topics } = admin(broker.httpUrl)
  const { writtenAtMs } = await leaveHalves(broker, mq, beforeKill, async (half) => {
    await policies.set(`${half}/orders/#`, { maxCount: 100 })
    for (const topic of [`${half}/orders/eu`, `${half}/notes`]) {
      await mq.publish(topic, 'deleted')
      await topics.delete(topic)
      await mq.publish(topic, 'kept')
    }

    await groups.set(half, { filters: [`${half}/bills`], retry: { delaysMs: [HOUR_MS] } })
    await mq.publish(`${half}/bills`, 'below')
    const { offset } = await mq.publish(`${half}/bills`, 'again')
    // The real stack has the paths of the machine.
    const error = Object.assign(new Error('down'), { stack: 'at bill' })
    const worker = mq.worker(`${half}/bills`, { group: half }, () => Promise.reject(error))
    worker.on('failed', () => {})
    await expect.poll(() => groups.get(half)).toMatchObject({ waiting: 2 })
    await worker.close()
    await groups.seek(half, { offset })
  })
  return { writtenAtMs }
}

/** Checks that the deleted messages of {@link leaveSeeks} stay deleted, and that the retry below the seek is kept. */
export async function expectSeeks(broker: HostedBroker): Promise<void> {
  await using mq = await today(broker.url)
  const { groups, messages, policies } = admin(broker.httpUrl)
  expect((await allOf(policies.list())).map(({ filter }) => filter)).toEqual(HALVES.map((half) => `${half}/orders/#`))
  for (const half of HALVES) {
    await policies.delete(`${half}/orders/#`)
    for (const topic of [`${half}/orders/eu`, `${half}/notes`])
      expect(await allOf(messages.read(topic)), topic).toMatchObject([{ value: 'kept' }])

    expect(await groups.get(half)).toMatchObject({ waiting: 1, lag: 1 })
    const runs: unknown[] = []
    mq.worker(`${half}/bills`, { group: half }, ({ value, attempt }) => void runs.push([value, attempt]))
    await expect.poll(() => runs).toEqual([['again', 1]])
    await expect.poll(() => groups.get(half)).toMatchObject({ waiting: 1, lag: 0 })
  }
}
