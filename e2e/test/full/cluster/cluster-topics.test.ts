import { connect, type Message } from '@gomq/client'
import { expect, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

test('inboxes, failFast, the order of a key and copies per filter hold through a follower and a failover', async () => {
  const args = ['--mqtt', '127.0.0.1:0', '--cluster-secret', 's'.repeat(32)]
  await using cluster = await ClusterProcesses.start({ args })
  const leader = await cluster.leader()
  const followers = cluster.others(leader)
  const urls = followers.map(({ url }) => url)
  await addUser(leader.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const password = await addUser(leader.httpUrl, { name: 'shop', publish: ['ask/+', 'orders/+'] }, ROOT)
  const root = { username: ROOT.name, password: ROOT.password }
  await using service = await connect(urls, root)
  await using shop = await connect(urls, { username: 'shop', password, requestTimeoutMs: 60_000 })

  await service.worker('ask/charge', { group: 'g', from: 'earliest' }, (request) =>
    request.value === 7 ? request.reply('charged') : request.nack({ reason: 'no such account' }),
  ).ready
  const ask = (topic: string, value: number) =>
    shop.request(topic, value, { failFast: true }).then(
      ({ text }) => text,
      ({ code }) => code,
    )
  const outcomes = () => Promise.all([ask('ask/charge', 7), ask('ask/charge', 8), ask('ask/other', 7)])
  const expected = ['charged', 'RESPONDER_FAILED', 'NO_RESPONDERS']
  expect(await outcomes()).toEqual(expected)

  const session = { clientId: 'flow', clean: false, properties: { sessionExpiryInterval: 600 } }
  const flow = await connectMqtt(followers[0]!.mqttUrl, { ...root, ...session, protocolVersion: 5 })
  const inputs: number[][] = [[], []]
  flow.on('message', (_, text, { properties }) =>
    inputs[Number(properties!.subscriptionIdentifier) - 1]!.push(Number(text)),
  )
  for (const [at, filter] of ['orders/+', 'orders/#'].entries())
    await flow.subscribeAsync(filter, { qos: 2, properties: { subscriptionIdentifier: at + 1 } })

  const killed = new Promise((resolve) => flow.once('message', () => resolve(leader.kill())))
  const numbers = Array.from({ length: 200 }, (_, i) => i)
  const options = { key: 'k', qos: 2, timeoutMs: 60_000 } as const
  await Promise.all([killed, ...numbers.map((i) => shop.publish(`orders/${i % 3}`, `${i}`, options))])
  await expect.poll(() => inputs).toEqual([numbers, numbers])
  await expect.poll(outcomes).toEqual(expected)
})

test('a backlog of many topics comes joined through a follower, and equals what a live subscriber got', async () => {
  await using cluster = await ClusterProcesses.start({ args: ['--tail-cache-bytes', '1MiB'] })
  const leader = await cluster.leader()
  await using mq = await connect(cluster.others(leader)[0]!.url)
  const sentPackets = async () =>
    Number(/^gomq_sent_packets_total (\d+)$/m.exec(await (await fetch(`${leader.httpUrl}/metrics`)).text())![1])
  const count = 900
  const take = async (subscription: AsyncIterable<Message>) => {
    const messages: Message[] = []
    for await (const message of subscription) if (messages.push(message) === count) break
    return messages
  }
  const live = take(await mq.subscribe('orders/+', { qos: 2 }))
  const publish = (i: number) => mq.publish(`orders/${i}`, `${i}`.padEnd(3000), { qos: i % 3 === 0 ? 2 : 1 })
  await Promise.all(Array.from({ length: count }, (_, i) => publish(i)))
  await live

  const sentBefore = await sentPackets()
  const replayed = await take(await mq.subscribe('orders/+', { qos: 2, from: 'earliest' }))
  const shown = ({ offset, topic, qos, timestamp, text }: Message) => [offset, topic, qos, timestamp, text.trim()]
  expect(replayed.map(shown)).toEqual((await live).map(shown))
  const packets = (await sentPackets()) - sentBefore
  expect(packets).toBeLessThan(count / 10)
  expect(packets, 'a delivery has at most 256 KiB').toBeGreaterThan((count * 3000) / (256 * 1024))
  for (const { bytes } of replayed) expect(bytes.buffer.byteLength).toBeLessThanOrEqual(4 * 3100)
})
