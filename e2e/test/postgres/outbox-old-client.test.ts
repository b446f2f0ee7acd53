import { createOutbox } from '@gomq/postgres'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../support/processes/broker-process.js'
import { inTransaction, startDatabase } from '../support/processes/database.js'
import { Release } from '../support/released/release.js'

test('a relay that gets the client of release 0.4.0 says which package to upgrade', async (context) => {
  const { pool } = await startDatabase(context)
  using release = new Release('0.4.0')
  await using broker = await BrokerProcess.start()
  await using mq = await (await release.client()).connect(broker.url)
  const outbox = createOutbox()
  await outbox.migrate(pool)
  await inTransaction(pool, (tx) => outbox.publish(tx, 'orders', 'first'))
  const errors: Error[] = []
  const relay = outbox.relay(pool, mq, { onError: (error) => errors.push(error) })
  await expect.poll(() => errors).not.toEqual([])
  await relay.close()
  expect(errors[0]!.message).toContain('older than @gomq/client 0.5.0; upgrade')
})
