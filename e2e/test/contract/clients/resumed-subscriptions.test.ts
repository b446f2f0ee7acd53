import { expect, test } from 'vitest'
import { queueWorld } from '../../support/clients/queue-world.js'
import { collectWarnings } from '../../support/clients/warnings.js'

test('narrower filters say how many unacknowledged messages they drop', async () => {
  const { mq } = await queueWorld()
  const [warnings, events] = [collectWarnings(), [] as unknown[]]
  mq.on('dropped', ({ count, isExact }) => events.push({ count, isExact }))
  const first = await mq.subscribe('shop/#', { name: 'audit' })
  await mq.publishAll('shop/refunds', [1, 2, 3])
  await first.next()
  await (await first.next()).value!.ack()
  await first.close()
  for (const topic of ['shop/refunds', 'shop/orders', 'other']) await mq.publish(topic, 4)
  await (await mq.subscribe('shop/+', { name: 'audit' })).close()
  expect(events).toEqual([])
  await mq.subscribe('shop/orders', { name: 'audit' })
  expect([events, warnings]).toEqual([[{ count: 3, isExact: true }], [expect.stringContaining('drops 3 un')]])
})

test('a retained message is still marked when it comes again, and a later one is not', async () => {
  const { mq, broker } = await queueWorld()
  await mq.publish('doors/1', 'open', { retain: true })
  await (await mq.subscribe('doors/#', { name: 'commands' })).close()
  await mq.publish('doors/2', 'open', { retain: true })
  for (const filter of ['doors/+', 'doors/#']) {
    await broker.crash()
    await broker.start()
    await using again = await mq.subscribe(filter, { name: 'commands' })
    expect([(await again.next()).value!.isRetained, (await again.next()).value!.isRetained]).toEqual([true, false])
  }
})
