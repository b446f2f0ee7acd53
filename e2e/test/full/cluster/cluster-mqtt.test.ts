import type { Socket } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { freePort } from '@gomq/test-support'
import { expect, test } from 'vitest'
import { isLong } from '../../support/campaign.js'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { readAll } from '../../support/clients/read-all.js'
import { CountedFlow } from '../../support/loads/counted-flow.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

const KILLS = isLong ? 30 : 2

skipWithoutEtcd()

test('QoS 2 messages that MQTT clients exchange through a member arrive once and in order while leaders are killed', async () => {
  await using cluster = await ClusterProcesses.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const [door] = cluster.others(await cluster.leader())
  // The clients know only this broker. It may become leader and be killed, too, so it gets a fixed port where the
  // clients find it again.
  await door!.restart({ args: [...door!.args, '--mqtt', `127.0.0.1:${await freePort()}`] })
  await cluster.settled()
  const flow = await CountedFlow.start((options) => connectMqtt(door!.mqttUrl, options))
  for (let kill = 0; kill < KILLS; kill++) {
    const leader = await cluster.leader()
    await flow.advance(40)
    // Every second time the leader dies while members have received messages that they have not confirmed. The next
    // leader has these messages, and the client has no PUBREC for them.
    const members = kill % 2 === 0 ? cluster.others(leader) : []
    for (const { pid } of members) process.kill(pid, 'SIGSTOP')
    if (members.length > 0) await sleep(20)
    await leader.kill()
    for (const { pid } of members) process.kill(pid, 'SIGCONT')
    await leader.restart()
    await cluster.settled()
  }
  await flow.finish()
  const { published, received } = flow
  console.log(
    `MQTT through a member: ${KILLS} leaders killed, ${published.length} published, ${received.length} received`,
  )
  expect(await readAll(cluster.urls, CountedFlow.filter), 'stored').toEqual(published)
  expect(received).toEqual(published)
})

test('a client that a follower has forwarded has its address and protocol in the history, and can be disconnected', async () => {
  await using cluster = await ClusterProcesses.start({ args: ['--mqtt', '127.0.0.1:0'] })
  const { httpUrl, mqttUrl } = cluster.others(await cluster.leader())[0]!
  const options = { clientId: 'till', reconnectPeriod: 0 }
  await connectMqtt(httpUrl.replace('http', 'ws'), options)
  const socket = (await connectMqtt(mqttUrl, options)).stream as Socket
  const remote = `127.0.0.1:${socket.localPort}`
  socket.destroy()
  await expect
    .poll(async () => (await fetch(`${httpUrl}/v1/clients/history`)).json())
    .toMatchObject({
      items: [
        { protocol: 'mqtt', reason: 'lost', remote },
        { protocol: 'websocket', reason: 'same-id' },
      ],
    })
  const client = await connectMqtt(mqttUrl, { ...options, protocolVersion: 5 })
  const reported = new Promise((resolve) => client.once('disconnect', resolve))
  expect((await fetch(`${httpUrl}/v1/clients?clientId=till`, { method: 'DELETE' })).status).toBe(200)
  expect(await reported).toMatchObject({ reasonCode: 0x98 })
})
