import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { missing } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { manager } from '../../support/django/django-project.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { startDatabase } from '../../support/processes/database.js'
import { PYTHON_PACKAGE } from '../../support/workers/worker-process.js'

test('the Django example passes its tests, and bills each order through restarts of its servers', async (context) => {
  context.skip(missing('django') !== undefined, missing('django'))
  await using broker = await BrokerProcess.start()
  const { server, pool } = await startDatabase(context)
  const folder = `${PYTHON_PACKAGE}/../../examples/python/django_shop`
  const manage = manager('django', { folder, brokerUrl: broker.httpUrl, databaseUrl: server.url })
  const [tests, migration] = [manage('test'), manage('migrate')]
  expect([await migration.exitCode, await tests.exitCode]).toEqual([0, 0])
  expect(tests.stderr).toContain('Ran 2 tests')

  await using mq = await connect(broker.url)
  const queue = mq.queue('invoices')
  // A single failure on a stale connection would leave an order without its invoice.
  await queue.set({ maxAttempts: 1, maxInterruptions: 3 })
  const address = `127.0.0.1:${await freePort()}`
  manage('runserver', '--noreload', address)
  const worker = manage('gomq_worker')
  await expect.poll(() => fetch(`http://${address}/orders/1`).then(({ status }) => status)).toBe(405)

  const billings: string[] = []
  for (const restart of [async () => {}, () => server.restart(), () => broker.kill().then(() => broker.restart())]) {
    await restart()
    for (let i = 0; i < 3; i++) {
      const answer = await fetch(`http://${address}/orders/${billings.length + 1}`, { method: 'POST' })
      billings.push(((await answer.json()) as { billing: string }).billing)
    }
    await expect.poll(() => queue.counts()).toMatchObject({ done: billings.length, dead: 0 })
  }
  const { rows } = await pool.query('select cents from shop_invoice order by cents')
  expect(rows.map(({ cents }) => cents)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9])
  expect(await (await fetch(`http://${address}/billings/${billings[0]}`)).json()).toEqual({ status: 'SUCCESSFUL' })
  expect((await fetch(`http://${address}/billings/unknown`)).status).toBe(404)
  worker.kill('SIGTERM')
  expect(await worker.exitCode).toBe(0)
})
