import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

interface Item {
  readonly receipt: string
  readonly offset: number
  readonly attempt: number
  readonly ok: boolean
}

async function post({ httpUrl }: BrokerProcess, route: string, body: object): Promise<Item[]> {
  const headers = { 'content-type': 'application/json' }
  const answer = await fetch(`${httpUrl}/v1/groups/${route}`, { method: 'POST', headers, body: JSON.stringify(body) })
  if (!answer.ok) throw new Error(await answer.text())
  return ((await answer.json()) as { items: Item[] }).items
}

async function withBacklog(count: number): Promise<BrokerProcess> {
  const broker = await BrokerProcess.start()
  await gomqctl(broker, ['groups', 'set', 'g', 'jobs'])
  await using mq = await connect(broker.url)
  await Promise.all(Array.from({ length: count }, (_, i) => mq.publish('jobs', i)))
  return broker
}

test('leases and outcomes hold over kill -9, and gomqctl shows a taken message as in progress', async () => {
  await using broker = await withBacklog(3)
  const [done, held] = (await post(broker, 'take', { name: 'g', max: 2, leaseMs: '1h' })) as [Item, Item]
  const settle = ({ receipt }: Item) => post(broker, 'settle', { items: [{ receipt, outcome: 'done' }] })
  await settle(done)
  await broker.kill()
  await broker.restart()
  const { stdout } = await gomqctl(broker, ['why', 'jobs', String(held.offset)])
  expect(stdout).toMatch(/in progress.*http/)
  expect(await post(broker, 'take', { name: 'g', max: 3, waitMs: 20_000 })).toMatchObject([{ value: 2, attempt: 1 }])
  expect([await settle(done), await settle(held)].flat()).toMatchObject([{ ok: true }, { ok: true }])
})

test('a broker that is stopped while workers take keeps no lease that they have not got', async () => {
  await using broker = await withBacklog(5_000)
  const taken: Item[] = []
  const take = async (): Promise<never> => {
    for (;;) taken.push(...(await post(broker, 'take', { name: 'g', leaseMs: '1h' })))
  }
  const workers = Promise.allSettled(Array.from({ length: 16 }, take))
  await expect.poll(() => taken.length, { timeout: 20_000, interval: 5 }).toBeGreaterThan(50)
  expect(await broker.stop()).toBe(0)
  await workers
  expect(broker.stderr).not.toContain('stopping took too long')
  await broker.restart()
  const { items } = (await (await fetch(`${broker.httpUrl}/v1/groups`)).json()) as { items: object[] }
  expect(items).toMatchObject([{ inWork: taken.length, waiting: 0 }])
})
