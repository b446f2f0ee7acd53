import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf } from '../../support/clients/all-of.js'
import { BROKER_MAIN, BrokerProcess } from '../../support/processes/broker-process.js'
import { Release } from '../../support/released/release.js'

test('the policies that 0.12.0 has made for deletions go, and 0.12.0 folds the new deletions and seeks', async () => {
  using release = new Release('0.12.0')
  await using broker = await BrokerProcess.start({ main: release.broker, args: ['--clean-interval-ms', '100'] })
  await using mq = await (await release.client()).connect(broker.url)
  const { groups, messages, policies, topics } = admin(broker.httpUrl)
  const filters = async () => (await allOf(policies.list())).map(({ filter }) => filter)
  const values = async (topic: string) => (await allOf(messages.read(topic))).map(({ value }) => value)

  await policies.set('orders/#', { maxCount: 1 })
  await mq.publish('orders/eu', 'deleted')
  await topics.delete('orders/eu')
  await policies.delete('orders/#')
  expect(await filters()).toEqual(['orders/eu'])

  await broker.stop()
  await broker.restart({ main: BROKER_MAIN })
  await expect.poll(filters).toEqual([])
  await groups.set('g', { filters: ['orders/eu'], retry: { delaysMs: [3_600_000] } })
  await mq.publish('orders/eu', 'a')
  const { offset } = await mq.publish('orders/eu', 'b')
  await mq.publish('orders/us', 'deleted')
  await topics.delete('orders/us')
  const worker = mq.worker('orders/eu', { group: 'g' }, () => Promise.reject(new Error('down')))
  worker.on('failed', () => undefined)
  await expect.poll(() => groups.get('g')).toMatchObject({ waiting: 2 })
  await worker.close()
  await groups.seek('g', { offset })

  for (const main of [release.broker, BROKER_MAIN]) {
    // Without a last snapshot, the next broker must fold the records.
    await broker.kill()
    await broker.restart({ main })
    expect(await groups.get('g')).toMatchObject({ waiting: 1, lag: 1 })
    expect([await filters(), await values('orders/eu'), await values('orders/us')]).toEqual([[], ['a', 'b'], []])
  }
})
