import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

test('each way to publish through a follower names its publisher, and a refused publish leaves nothing', async () => {
  await using cluster = await ClusterProcesses.start({
    args: ['--mqtt', '127.0.0.1:0', '--cluster-secret', 's'.repeat(32)],
  })
  const leader = await cluster.leader()
  const { url, mqttUrl } = cluster.others(leader)[0]!
  await addUser(leader.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const password = await addUser(leader.httpUrl, { name: 'reader', subscribe: ['#'] }, ROOT)
  const root = { username: ROOT.name, password: ROOT.password }
  await using mq = await connect(url, { ...root, clientId: 'till' })
  await using reader = await connect(url, { username: 'reader', password })
  const expectLast = (clientId: string, text: string) =>
    expect
      .poll(async () => {
        const { live } = await admin(mq).topics.why('a')
        return [live?.publishers[0]?.clientId, live?.lastValue?.text]
      })
      .toEqual([clientId, text])

  for (const qos of [0, 1, 2] as const) {
    await mq.publish('a', 'native', { qos })
    await expectLast('till', 'native')
    const will = { topic: 'a', payload: Buffer.from('gone'), qos }
    const sensor = await connectMqtt(mqttUrl, { ...root, clientId: 'sensor', will, reconnectPeriod: 0 })
    await sensor.publishAsync('a', 'mqtt', { qos })
    await expectLast('sensor', 'mqtt')
    sensor.stream.destroy()
    await expectLast('sensor', 'gone')
  }
  await mq.transaction().publish('a', 'atomic').commit()
  await expectLast('till', 'atomic')
  for (const value of ['first', 'duplicate']) await mq.publish('a', value, { dedupeId: 'd' })
  await expect(reader.publish('a', 'refused')).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
  await expectLast('till', 'first')

  const unnamed = { user: ROOT.name, lastAt: expect.any(Number) }
  expect((await admin(reader).topics.why('a')).live).toHaveProperty('publishers', [unnamed, unnamed])
})
