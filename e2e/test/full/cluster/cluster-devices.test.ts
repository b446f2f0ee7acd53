import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses, nextLeader } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

test('QoS 0 messages and wills that come through a follower wait for their group, before and after a failover', async () => {
  await using cluster = await ClusterProcesses.start({ args: ['--mqtt', '127.0.0.1:0'] })
  await using mq = await connect(cluster.urls)
  const { groups, policies } = admin(mq)
  const first = await cluster.leader()
  await gomqctl(first, ['groups', 'set', 'g', 'meters/+', '--store-qos0', 'on', '--order-by', 'keyOrTopic'])
  await gomqctl(first, ['policy', 'set', 'state/+', '--compact-by-topic'])
  const report = async (follower: BrokerProcess, value: string, lag: number) => {
    const will = { topic: 'meters/a', payload: Buffer.from('gone'), qos: 0, retain: false } as const
    const device = await connectMqtt(follower.mqttUrl, { will })
    await device.publishAsync('meters/a', value)
    await expect.poll(() => groups.get('g')).toMatchObject({ lag: lag + 1 })
    await device.endAsync(true)
    await expect.poll(() => groups.get('g')).toMatchObject({ lag: lag + 2 })
  }

  const others = cluster.others(first)
  await report(others[0]!, 'before', 0)
  await first.kill()
  const second = await nextLeader(others)
  await first.restart()
  await cluster.settled()
  await report(cluster.others(second)[0]!, 'after', 2)

  const done: unknown[] = []
  mq.worker([], { group: 'g', concurrency: 4 }, async (message) => {
    if (message.value === 'before' && message.attempt === 1) await message.nack({ delayMs: 20 })
    else done.push(message.value)
  })
  await expect.poll(() => done).toEqual(['before', 'gone', 'after', 'gone'])
  expect(await policies.get('state/+')).toMatchObject({ isCompacted: true, isCompactedByTopic: true })
})

test('a subscriber at a follower gets the QoS 0 messages that are published while it is sent retained values', async () => {
  await using cluster = await ClusterProcesses.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const [near, far] = cluster.others(await cluster.leader())
  const sensor = await connectMqtt(near!.mqttUrl)
  const old = 'old'.padEnd(10_000)
  await Promise.all(
    Array.from({ length: 400 }, (_, i) => sensor.publishAsync(`home/${i}`, old, { qos: 1, retain: true })),
  )
  const dashboard = await connectMqtt(far!.mqttUrl)
  const values: string[] = []
  dashboard.on('message', (topic, payload) => topic === 'home/399' && values.push(String(payload).trim()))
  await dashboard.subscribeAsync('home/#', { qos: 1 })
  for (const value of ['1', '2']) sensor.publish('home/399', value)
  await expect.poll(() => values).toEqual(['old', '1', '2'])
  await Promise.all([sensor.endAsync(), dashboard.endAsync()])
})
