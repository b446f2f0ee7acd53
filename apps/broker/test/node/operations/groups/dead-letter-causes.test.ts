import type { DeadCauses } from '@gomq/api'
import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { GroupConsumer } from '../../../harness/group-consumer.js'
import { call, get, put } from '../../../harness/http-client.js'

test('all dead letters are counted by kind, and a change of one kind leaves those that came after the count', async () => {
  const broker = await startBroker()
  const join = () => GroupConsumer.join(broker.tcp.port, 'g', { filters: ['jobs'] })
  let consumer = await join()
  const causes = async () => (await get(broker, '/v1/groups/dead/causes?name=g')).json as unknown as DeadCauses
  let dead = 0
  const fail = async (count: number, status: number) => {
    const messages = Array.from({ length: count }, () => ({ body: 'x' }))
    await call(broker, 'POST', '/v1/publish/batch', { topic: 'jobs', messages })
    await consumer.settle(await consumer.take(count), 'dead', `request ${dead} failed with status ${status}`)
    dead += count
  }
  await fail(550, 400)
  // A consumer has credit for 1,000 messages.
  consumer = await join()
  await fail(550, 400)
  await fail(4, 503)
  await expect.poll(async () => (await causes()).count).toBe(1104)
  const { before, causes: found } = await causes()
  expect(found.map(({ kind, count, topics, messages }) => [kind, count, topics, messages.length])).toEqual([
    ['request # failed with status 400', 1100, ['jobs'], 100],
    ['request # failed with status 503', 4, ['jobs'], 4],
  ])

  await fail(2, 400)
  await fail(3, 503)
  await expect.poll(async () => (await causes()).count).toBe(1109)
  const change = async (what: string, at: number) =>
    (await put(broker, `/v1/groups/${what}`, { name: 'g', kind: found[at]!.kind, before })).json
  expect(await change('discard?dryRun=true', 0)).toMatchObject({ discarded: 1100 })
  expect(await change('discard', 0)).toMatchObject({ discarded: 1100 })
  expect(await change('redrive', 1)).toMatchObject({ redriven: 4 })
  // These die again after the count, so a repeated redrive leaves them.
  await consumer.settle(await consumer.take(4), 'dead', 'request 1 failed with status 503')
  await expect.poll(async () => (await causes()).causes.map(({ count }) => count)).toEqual([7, 2])
  expect(await change('redrive', 1)).toMatchObject({ redriven: 0 })
})
