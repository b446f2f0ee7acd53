import { type GomqClient, connect as today } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect } from 'vitest'
import type { BrokerProcess } from '../processes/broker-process.js'
import type { HostedBroker } from './hosted-broker.js'
import { HOUR_MS } from './queue-jobs.js'
import { describeQueues, HALVES, type LeftQueues, leaveHalves } from './queue-uses.js'

/** A worker declares these, and an operator sets `maxAttempts`. The other pins cover defaults. */
const DECLARED = { inWorkMax: 20, ackTimeoutMs: 40_000 }
const PINNED = {
  ...{ inWorkMax: 2, ackTimeoutMs: 50_000, maxAttempts: 3, maxInterruptions: 4, deadLetterTopic: 'copies' },
  ...{ retry: { delaysMs: [700] }, rate: { count: 50, perMs: 2000 }, tenants: { inWorkMax: 1 }, events: true },
  keep: { done: { count: 9 } },
}

/** The state that {@link leavePins} created. */
interface LeftPins extends LeftQueues {
  /** The pins of each half, with their authors and the values that they cover. */
  readonly pins: Readonly<Record<string, object>>
}

/**
 * Creates what queues store since feature level 8, apart from SQS: pins, declared settings, readers that wait for a
 * queue, duplicated children, and parents that died during their delay. Then kills the broker.
 * @param connect  from the release that writes the data
 */
export async function leavePins(
  broker: BrokerProcess,
  connect: typeof today,
  beforeKill: () => Promise<void>,
): Promise<LeftPins> {
  const mq = await connect(broker.url)
  const pins: Record<string, object> = {}
  const left = await leaveHalves(broker, mq, beforeKill, async (half) => {
    for (const name of ['pinned', 'declared']) {
      await using worker = mq.queue(`${half}/${name}`, DECLARED).work(() => {})
      await worker.ready
    }
    await mq.queue(`${half}/declared`).set({ inWorkMax: 5 })
    await mq.queue(`${half}/pinned`).set({ maxAttempts: 7 })
    await mq.queue(`${half}/pinned`).set({ ...PINNED, pin: true })
    pins[half] = (await admin(broker.httpUrl).groups.get(`$queues/${half}/pinned`)).pins!

    await using reader = await connect(broker.url)
    for (const name of ['provisional', 'deleted']) await reader.queue(`${half}/${name}`).events()
    await mq.queue(`${half}/deleted`).delete()
    await leaveFlows(mq, half)
  })
  return { ...left, pins }
}

async function leaveFlows(mq: GomqClient, half: string): Promise<void> {
  const borrowing = mq.queue(`${half}/borrowing`)
  const add = (unique: string) => borrowing.add(unique, { unique })
  await add('foreign')
  await borrowing.add('parent', { unique: 'parent', after: [await add('own'), await add('foreign')] })

  const failing = mq.queue(`${half}/failing`)
  const child = await failing.add('child', { unique: 'child' })
  await failing.add('parent', { unique: 'parent', after: [child], onChildFailure: 'fail', delayMs: HOUR_MS })
  await using _ = failing.work((job) => job.fail('no such file'))
  await expect.poll(() => failing.counts()).toMatchObject({ dead: 2 })
}

/** Checks that a broker says the same about the queues of {@link leavePins}, and goes on with them. */
export async function expectPins(broker: HostedBroker, left: LeftPins): Promise<void> {
  await using mq = await today(broker.url)
  // Since 0.10.0, the error of a parent ends with that of its child.
  const queues = JSON.stringify(left.queues).replaceAll(/(its child \w+ is dead)"/g, '$1: no such file"')
  expect(await describeQueues(broker, mq)).toMatchObject(JSON.parse(queues))
  for (const half of HALVES) {
    const queue = (name: string, settings = {}) => mq.queue(`${half}/${name}`, settings)
    const group = (name: string) => admin(mq).groups.get(`$queues/${half}/${name}`)
    expect(await group('pinned')).toMatchObject({ pins: left.pins[half], declared: DECLARED })
    await queue('pinned', { inWorkMax: 30 }).work(() => {}).ready
    expect(await group('pinned')).toMatchObject(PINNED)
    await queue('pinned').unpin()
    expect(await group('pinned')).toMatchObject({ ...DECLARED, inWorkMax: 30, maxAttempts: 7 })
    expect(await group('declared')).toMatchObject({ inWorkMax: 5, declared: DECLARED })

    for (const name of ['provisional', 'deleted']) {
      await queue(name, { keep: { dead: { count: 6 } } }).add('first')
      expect(await group(name), name).toMatchObject({ keep: { dead: { count: 6 } }, events: true })
    }

    const [borrowing, failing] = [queue('borrowing'), queue('failing')]
    await borrowing.find('parent').cancel({ children: true })
    await expect.poll(() => borrowing.find('own').status()).toMatchObject({ state: 'cancelled' })
    expect(await borrowing.find('foreign').status()).toMatchObject({ state: 'queued' })

    for (const name of ['child', 'parent']) await failing.find(name).retry()
    failing.work(({ value }) => value)
    await expect.poll(() => failing.counts()).toMatchObject({ done: 1, delayed: 1 })
    await failing.find('parent').update({ delayMs: 1 })
    expect(await failing.find('parent').result()).toBe('parent')
  }
}
