import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { createOutbox } from '@gomq/postgres'
import { expect, test } from 'vitest'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { startDatabase } from '../../support/processes/database.js'

test('rows without a right wait, block no other topic, and go on in their order', async (context) => {
  const { pool, commit, drained } = await startDatabase(context)
  await using broker = await BrokerProcess.start()
  const password = 'a long password of a test'
  await using first = await connect(broker.url)
  await admin(first).users.add('ann', { password, administer: ['#'], subscribe: ['#'], keepAnonymous: true })
  await using ann = await connect(broker.url, { username: 'ann', password })
  const allow = (...publish: string[]) => admin(ann).roles.set('shop', { publish })
  await allow('nothing')
  await admin(ann).users.add('shop', { password, roles: ['shop'] })
  await using shop = await connect(broker.url, { username: 'shop', password })
  const outbox = createOutbox()
  await outbox.migrate(pool)
  const publish = (topic: string, value: string) => commit((client) => outbox.publish(client, topic, value))
  const [refused, errors]: [string[], string[]] = [[], []]
  await publish('shop/orders', 'paid')
  await publish('shop/mails', 'mail')
  const bill = await commit((client) => outbox.add(client, { queue: 'bills' }, '', { kind: 'bill' }))
  const relay = outbox.relay(pool, shop, {
    onRefused: ({ target, error }) => refused.push(`${target.replace(/^\$\w+\//, '')} ${error.code}`),
    onError: ({ message }) => errors.push(message),
  })
  context.onTestFinished(() => relay.close())
  await expect.poll(() => errors[0]).toContain('may not publish to')
  expect(await outbox.status(pool)).toMatchObject({ waiting: 3, refused: 0 })

  await allow('shop/mails')
  await expect.poll(() => refused).toEqual(['shop/orders NOT_AUTHORIZED', 'bills NOT_AUTHORIZED'])
  await publish('shop/orders', 'packed')
  await allow('shop/#')
  await publish('shop/orders', 'shipped')
  await drained(outbox)
  const texts: string[] = []
  for await (const { text } of await ann.subscribe('shop/#', { from: 'earliest', untilEnd: true })) texts.push(text)
  expect(texts).toEqual(['mail', 'paid', 'packed', 'shipped'])

  await allow('bills')
  await expect.poll(() => outbox.status(pool)).toMatchObject({ waiting: 0, refused: 0 })
  expect(await ann.queue('bills').counts()).toMatchObject({ queued: 1 })

  await allow('nothing')
  errors.length = 0
  await commit((client) => outbox.cancel(client, bill))
  await expect.poll(() => errors.at(-1)).toContain('may not publish to')
  await allow('bills')
  await expect.poll(() => ann.queue('bills').counts()).toMatchObject({ cancelled: 1 })

  refused.length = 0
  const addParent = (client: object, after: string[]) =>
    outbox.add(client, { queue: 'bills' }, '', { after, onChildFailure: 'run' })
  const child = await commit(async (client) => {
    const { id } = await outbox.add(client, { queue: 'parts' }, '')
    await addParent(client, [id])
    return id
  })
  await expect.poll(() => refused).toHaveLength(2)
  await commit((client) => addParent(client, [child]))
  await expect.poll(() => refused).toHaveLength(3)
  await commit((client) => outbox.cancel(client, { queue: 'parts', id: child }))
  await expect.poll(() => outbox.status(pool)).toMatchObject({ waiting: 0, refused: 2 })
  await admin(ann).roles.set('shop', { publish: ['bills', 'parts'], subscribe: ['parts'] })
  await expect.poll(() => ann.queue('bills').counts()).toMatchObject({ queued: 2 })
})
