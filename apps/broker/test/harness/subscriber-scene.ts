import { PacketType, type SubscribePacket } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import type { IClientOptions } from 'mqtt'
import { expect } from 'vitest'
import { TestScheduler } from '../../src/node/testing/test-scheduler.js'
import { startBroker } from './broker-process.js'
import { basic, call } from './http-client.js'
import { MqttTestClient } from './mqtt-client.js'
import { TcpClient } from './tcp-client.js'

const PASSWORD = 'a long password'

/** A broker with a clock that the test moves, and subscribers that acknowledge nothing by themselves. */
export async function subscriberScene(users: Record<string, object> = {}) {
  const scheduler = new TestScheduler()
  const broker = await startBroker(['--mqtt', '127.0.0.1:0'], undefined, undefined, { scheduler })
  const [root, all] = [basic('root', PASSWORD), ['#']]
  await call(broker, 'POST', '/v1/users', {
    name: 'root',
    password: PASSWORD,
    publish: all,
    subscribe: all,
    administer: all,
  })
  const send = async (method: string, path: string, body?: object) => {
    const { json } = await call(broker, method, path, body, root)
    expect(json).not.toHaveProperty('code')
    return json
  }
  for (const [name, permissions] of Object.entries(users))
    await send('POST', '/v1/users', { name, password: PASSWORD, ...permissions })
  const get = async <Answer>(path: string, user = 'root') =>
    (await call(broker, 'GET', path, undefined, basic(user, PASSWORD))).json as Answer
  return {
    scheduler,
    send,
    get,
    remove: async (path: string, user = 'root') =>
      (await call(broker, 'DELETE', path, undefined, basic(user, PASSWORD))).json,
    publish: async (topic: string, more = {}) =>
      (await send('POST', '/pub', { topic, body: 'x', ...more }))['offset'] as number,
    metrics: async () => (await fetch(`http://127.0.0.1:${broker.http!.port}/metrics`, { headers: root })).text(),
    subscribe: async (clientId: string, fields: Partial<SubscribePacket>, user = 'root') => {
      const client = await TcpClient.open(broker.tcp.port)
      const authData = Buffer.from(`\0${user}\0${PASSWORD}`)
      client.send(nativeConnectPacket({ clientId, keepAliveSec: 0, authMethod: 'PLAIN', authData }))
      await client.queue.take(PacketType.CONNACK)
      await client.subscribe(fields)
      return client
    },
    device: (clientId: string, options: IClientOptions = {}) =>
      MqttTestClient.connect(broker, { clientId, keepalive: 0, username: 'root', password: PASSWORD, ...options }),
    leave: async (client: TcpClient) => {
      const count = () => [...broker.broker.listing.clients()].length
      const before = count()
      client.close()
      await expect.poll(count).toBe(before - 1)
    },
  }
}
