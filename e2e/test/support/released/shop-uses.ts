import { type GomqClient, connect as today } from '@gomq/client'
import { expect } from 'vitest'
import { isSince } from '../../../releases/versions.js'
import { reaches } from '../clients/job-world.js'
import type { HostedBroker } from './hosted-broker.js'
import { echo, echoOf, HOUR_MS, jobsOf, VARIANTS } from './queue-jobs.js'

const HEADERS = { trace: 'ü🙂', raw: new Uint8Array([0, 255]) }
const VALUES = ['text', '', Buffer.of(0, 1, 255), { deep: [1, null, 'x', { a: true }] }, 12.5, null]
const ORDERS = VALUES.map((value, i) => ({
  ...{ value, headers: HEADERS, timestamp: 1_760_000_000_000 + i },
  key: i % 2 === 0 ? `k${i}` : new Uint8Array([i, 255]),
}))
/** Together they fill more than one segment. */
const PAGES = Array.from({ length: 4 }, (_, i) => `${i}`.repeat(30_000))

/** What {@link leaveShop} has stored. */
export interface LeftShop {
  readonly writtenAtMs: number
  /** The ids of jobs, by their values. */
  readonly ids: Readonly<Record<string, string>>
}

/**
 * Stores what both a backup and an export keep, as far as the release has it: messages with every field, a retained
 * and a delayed message, open jobs of queues, a checkpoint and a schedule.
 * @param mq  a client of that release
 */
export async function leaveShop(version: string, mq: GomqClient): Promise<LeftShop> {
  for (const { value, ...fields } of ORDERS) await mq.publish('orders', value, { ...fields, qos: 1 })
  for (const page of PAGES) await mq.publish('pages', page, { qos: 2 })
  await mq.publish('lamp', 'on', { qos: 1, retain: true })
  await mq.publish('offers', 'for an hour', { qos: 1, ttlMs: HOUR_MS })
  if (isSince(version, '0.3.0')) await mq.publish('reminders', 'later', { delayMs: 2 * HOUR_MS })
  const ids: Record<string, string> = {}
  if (isSince(version, '0.5.0')) {
    const bills = mq.queue('bills')
    for (const [value, options] of Object.entries(VARIANTS)) ids[value] = (await bills.add(value, options)).id
    ids['parent'] = (await bills.add('parent', { after: Object.values(ids) })).id
    ids['delayed'] = (await bills.add('delayed', { delayMs: 2 * HOUR_MS })).id
  }
  if (isSince(version, '0.12.0')) {
    const syncs = mq.queue('syncs')
    const first = await syncs.add('exclusive', { key: 'ann' })
    const children = [{ queue: 'approvals', value: 'asked', delayMs: 2 * HOUR_MS }]
    const worker = syncs.work((job) => job.suspend({ children, exclusive: true }))
    await reaches(first, { state: 'blocked' })
    await worker.close()
    ids['exclusive'] = first.id
    ids['behind'] = (await syncs.add('behind', { key: 'ann' })).id
  }
  if (isSince(version, '0.13.0')) {
    const reports = mq.queue('reports')
    const begun = await reports.add('begun')
    const worker = reports.work((job) => job.saveCheckpoint({ page: 7 }).then(() => job.postpone(2 * HOUR_MS)))
    await reaches(begun, { state: 'delayed' })
    await worker.close()
    ids['begun'] = begun.id
    await mq.queue('digests').schedule('digest', { everyMs: 2 * HOUR_MS }, 'scheduled', { priority: 3 })
  }
  return { writtenAtMs: Date.now(), ids }
}

/**
 * Checks that a broker, started soon after the data was written, has what {@link leaveShop} has stored. Then
 * restarts it three hours later, and checks that it does what has become due.
 */
export async function expectShop(broker: HostedBroker, left: LeftShop, hasDelayed: boolean): Promise<void> {
  await using mq = await today(broker.url)
  const valuesOf = async (topic: string) => (await messagesOf(mq, topic)).map(({ value }) => value)
  expect(await messagesOf(mq, 'orders')).toMatchObject(ORDERS)
  expect(await valuesOf('pages')).toEqual(PAGES)
  expect(await valuesOf('offers')).toEqual(['for an hour'])
  expect(await valuesOf('reminders')).toEqual([])
  expect((await (await mq.subscribe('lamp', { retained: true })).next()).value).toMatchObject({ value: 'on' })

  const { ids } = left
  const [bills, syncs, synced] = [mq.queue('bills'), mq.queue('syncs'), [] as unknown[]]
  if ('parent' in ids) {
    bills.work(echo)
    for (const value of Object.keys(VARIANTS)) expect(await bills.job(ids[value]!).result()).toEqual(echoOf(value))
    expect(await bills.job(ids['parent']!).result()).toEqual(echoOf('parent', 1, ['done', 'done', 'done']))
    expect(await bills.job(ids['delayed']!).status()).toMatchObject({ state: 'delayed' })
  }
  if ('exclusive' in ids) {
    syncs.work(({ value }) => void synced.push(value))
    await (await syncs.add('other')).result()
  }

  await broker.restart({ writtenAtMs: left.writtenAtMs + 3 * HOUR_MS })
  expect(await valuesOf('offers')).toEqual([])
  if (hasDelayed) await expect.poll(() => valuesOf('reminders')).toEqual(['later'])
  if ('delayed' in ids) expect(await bills.job(ids['delayed']!).result()).toEqual(echoOf('delayed'))
  if ('exclusive' in ids) {
    mq.queue('approvals').work(() => {})
    await expect.poll(() => synced).toEqual(['other', 'exclusive', 'behind'])
  }
  if ('begun' in ids) {
    mq.queue('reports').work(({ checkpoint }) => checkpoint)
    expect(await mq.queue('reports').job(ids['begun']!).result()).toEqual({ page: 7 })
    await expect.poll(() => jobsOf(mq, 'digests')).toMatchObject([{ value: 'scheduled', priority: 3 }])
  }
}

async function messagesOf(mq: GomqClient, topic: string): Promise<{ value: unknown }[]> {
  const messages = []
  for await (const { value, key, headers, timestamp } of await mq.subscribe(topic, {
    from: 'earliest',
    untilEnd: true,
  }))
    messages.push({ value, key, headers, timestamp })
  return messages
}
