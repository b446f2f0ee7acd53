import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { missing, pathOf } from '@gomq/test-support/node'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { startDatabase } from '../support/processes/database.js'
import { PYTHON_PACKAGE, startProgram } from '../support/workers/worker-process.js'

test('the Django example passes its tests, and bills each order through restarts of its servers', async (context) => {
  context.skip(missing('django') !== undefined, missing('django'))
  await using broker = await BrokerProcess.start()
  const { server, pool } = await startDatabase(context)
  const { hostname, port, username } = new URL(server.url)
  const python = pathOf('django')!
  const manage = (...args: string[]) =>
    startProgram(python, ['-B', 'manage.py', ...args], {
      cwd: `${PYTHON_PACKAGE}/../../examples/python/django_shop`,
      env: {
        ...{ PYTHONPATH: PYTHON_PACKAGE, GOMQ_URL: broker.httpUrl },
        ...{ PGHOST: hostname, PGPORT: port, PGUSER: username, PGDATABASE: 'postgres' },
      },
    })
  const [tests, migration] = [manage('test'), manage('migrate')]
  expect([await migration.exitCode, await tests.exitCode]).toEqual([0, 0])
  expect(tests.stderr).toContain('Ran 2 tests')

  await using mq = await connect(broker.url)
  const queue = mq.queue('invoices')
  // A single failure on a stale connection would leave an order without its invoice.
  await queue.set({ maxAttempts: 1, maxInterruptions: 3 })
  const address = `127.0.0.1:${await freePort()}`
  manage('runserver', '--noreload', address)
  const worker = manage('work')
  await expect.poll(() => fetch(`http://${address}/orders/1`).then(({ status }) => status)).toBe(405)

  let count = 0
  for (const restart of [async () => {}, () => server.restart(), () => broker.kill().then(() => broker.restart())]) {
    await restart()
    for (let i = 0; i < 3; i++)
      expect((await fetch(`http://${address}/orders/${++count}`, { method: 'POST' })).status).toBe(201)
    await expect.poll(() => queue.counts()).toMatchObject({ done: count, dead: 0 })
  }
  const { rows } = await pool.query('select cents from shop_invoice order by cents')
  expect(rows.map(({ cents }) => cents)).toEqual([1, 2, 3, 4, 5, 6, 7, 8, 9])
  worker.kill('SIGTERM')
  expect(await worker.exitCode).toBe(0)
})
