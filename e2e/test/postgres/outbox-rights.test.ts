import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { createOutbox } from '@gomq/postgres'
import { missing } from '@gomq/test-support/node'
import { PostgresServer } from '@gomq/test-support/postgres'
import pg from 'pg'
import { expect, onTestFinished, test } from 'vitest'
import { BrokerProcess } from '../support/processes/broker-process.js'

test('a row without the right to publish is set aside, and blocks no other', async ({ skip }) => {
  if (missing('postgres') !== undefined) skip(missing('postgres'))
  const server = await PostgresServer.start()
  onTestFinished(() => server.close())
  await using broker = await BrokerProcess.start()
  const password = 'a long password of a test'
  const first = await connect(broker.url)
  await admin(first).users.add('ann', { password, administer: ['#'], keepAnonymous: true })
  const ann = await connect(broker.url, { username: 'ann', password })
  await admin(ann).users.add('shop', { password, publish: ['allowed'] })
  const shop = await connect(broker.url, { username: 'shop', password })
  const pool = new pg.Pool({ connectionString: server.url })
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const client = await pool.connect()
  await client.query('begin')
  for (const topic of ['forbidden', 'allowed']) await outbox.publish(client, topic, 1)
  await client.query('commit')
  client.release()
  const refused: string[] = []
  const relay = outbox.relay(pool, shop, { onRefused: ({ target, error }) => refused.push(target, error.code) })
  await expect.poll(() => outbox.status(pool)).toMatchObject({ waiting: 0 })
  await relay.close()
  expect(refused).toEqual(['forbidden', 'NOT_AUTHORIZED'])
  await Promise.all([first.close(), ann.close(), shop.close(), pool.end()])
})
