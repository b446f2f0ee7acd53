import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ProbedBroker } from '../../support/processes/probed-broker.js'
import { until } from '../../support/until.js'

const UNREAD = isLong ? 1_000_000 : 400_000
/** After this many messages, all of the broker's caches are full. */
const WARM_UP = 300_000
const VALUE_BYTES = 500
const VALUE = new Uint8Array(VALUE_BYTES).fill(120)

test(`a consumer that does not read costs the broker a cursor: with ${UNREAD} unread messages its memory stays bounded, and others are served`, async () => {
  await using probed = await ProbedBroker.start()
  const broker = probed.process
  await using stuck = await connect(broker.url, { clientId: 'stuck' })
  // The test never reads from this subscription, so its credit runs out.
  await stuck.subscribe(['feed'], { qos: 1, name: 'stuck' })
  await using swift = await connect(broker.url, { clientId: 'swift' })
  const subscription = await swift.subscribe(['feed'], { qos: 1, ack: 'auto' })
  let received = 0
  const reading = (async () => {
    for await (const _message of subscription) if (++received === UNREAD) break
  })()

  await using producer = await connect(broker.url)
  await publish(producer, WARM_UP)
  await until('the other consumer has caught up', async () => received === WARM_UP)
  const earlyMiB = (await probed.usedBytes()) / 2 ** 20
  await publish(producer, UNREAD - WARM_UP)
  await reading
  const growthMiB = (await probed.usedBytes()) / 2 ** 20 - earlyMiB
  console.log(
    `slow consumer: ${UNREAD} unread; broker ${earlyMiB.toFixed(0)} MiB after ${WARM_UP}, ${growthMiB.toFixed(0)} MiB more at the end`,
  )
  expect(received).toBe(UNREAD)
  // Both figures are taken after a full collection, so they do not depend on when the collector runs.
  expect(growthMiB).toBeLessThan((0.3 * (UNREAD - WARM_UP) * VALUE_BYTES) / 2 ** 20)
})

async function publish(producer: Awaited<ReturnType<typeof connect>>, count: number): Promise<void> {
  const acks: Promise<unknown>[] = []
  for (let i = 0; i < count; i++) {
    acks.push(producer.publish('feed', VALUE, { qos: 1 }))
    if (acks.length === 10_000) await Promise.all(acks.splice(0))
  }
  await Promise.all(acks)
}

// How long such a consumer may hold a publisher is tested with a virtual clock, in `backpressure.test.ts`.
test('beside a consumer that does not read, a publisher of QoS 0 goes on, and another consumer gets every message', async () => {
  await using broker = await BrokerProcess.start()
  await using stuck = await connect(broker.url)
  await stuck.subscribe('feed', { qos: 0, prefetch: { messages: 10 } })
  await using swift = await connect(broker.url)
  const subscription = await swift.subscribe('feed', { qos: 1 })
  await using producer = await connect(broker.url)
  for (let i = 0; i < 1_000; i++) await producer.publish('feed', `${i}`, { qos: 0 })
  await producer.publish('feed', 'last', { qos: 1 })
  const texts: string[] = []
  for await (const { text } of subscription) {
    if (text === 'last') break
    texts.push(text)
  }
  expect(texts).toEqual(Array.from({ length: 1_000 }, (_, i) => `${i}`))
})

test('the event lag tells a client how far its subscription is behind, and when it has caught up', async () => {
  await using broker = await BrokerProcess.start()
  await using mq = await connect(broker.url)
  const lags: number[] = []
  mq.on('lag', ({ lagRecords }) => lags.push(lagRecords))
  const subscription = await mq.subscribe('load', { prefetch: { messages: 10 } })
  await Promise.all(Array.from({ length: 500 }, (_, i) => mq.publish('load', String(i), { qos: 1 })))
  await expect.poll(() => lags.at(-1)).toBe(500)
  for (let i = 0; i < 500; i++) await subscription.next()
  await expect.poll(() => lags.at(-1)).toBe(0)
})
