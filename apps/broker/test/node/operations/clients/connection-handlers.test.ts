import { encodePlainCredentials, PacketType, PLAIN_METHOD } from '@gomq/protocol'
import { nativeConnectPacket } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { startBroker } from '../../../harness/broker-process.js'
import { allItems, basic, call, itemsOf } from '../../../harness/http-client.js'
import { MqttTestClient } from '../../../harness/mqtt-client.js'
import { subscribePacket } from '../../../harness/packets.js'
import { TcpClient } from '../../../harness/tcp-client.js'

test('each end of a connection is listed once, with its reason; health checks and nameless scripts are not', async () => {
  const broker = await startBroker()
  const { port } = broker.tcp
  ;(await TcpClient.open(port)).close()
  ;(await TcpClient.connect(port, 'gone')).close()
  for (const id of [null, 'polite'])
    (await TcpClient.connect(port, id)).send({ type: PacketType.DISCONNECT, code: null, message: '' })
  for (let i = 0; i < 3; i++) await TcpClient.connect(port, 'twin')
  const silent = await TcpClient.open(port)
  silent.send(nativeConnectPacket({ clientId: 'silent', keepAliveSec: 1 }))
  const lines = async () =>
    (await allItems(broker, '/v1/clients/history', 1))
      .map(({ clientId, reason, count }) => `${clientId} ${reason} ${count}`)
      .sort()
  await expect.poll(lines).toEqual(['gone lost 1', 'polite closed 1', 'silent keep-alive 1', 'twin same-id 2'])
})

test.each([
  [0x04, 'closed'],
  [0x80, 'error'],
])('an MQTT 5 DISCONNECT with reason code %i is listed as %s', async (reasonCode, reason) => {
  const broker = await startBroker(['--mqtt', '127.0.0.1:0'])
  const { client } = await MqttTestClient.connect(broker, { clientId: 'lamp', protocolVersion: 5 })
  await client.endAsync(false, { reasonCode })
  await expect.poll(() => itemsOf(broker, '/v1/clients/history')).toMatchObject([{ clientId: 'lamp', reason }])
})

test.each([4, 5] as const)(
  'a device of MQTT %i whose topic has too many levels counts as refused',
  async (protocolVersion) => {
    const broker = await startBroker(['--mqtt', '127.0.0.1:0'])
    const { client } = await MqttTestClient.connect(broker, { clientId: 'lamp', protocolVersion })
    await client.publishAsync('a/'.repeat(200), 'on', { qos: 1 }).catch(() => {})
    await expect
      .poll(() => itemsOf(broker, '/v1/clients/history'))
      .toMatchObject([{ clientId: 'lamp', kind: 'request-refused', code: 'LIMIT_EXCEEDED', count: 1 }])
  },
)

test.each(['clients', 'sessions', 'subscriptions'])('the list of %s has pages and filters', async (list) => {
  const broker = await startBroker()
  for (const id of ['Till-77', 'fridge', 'Till-7'])
    await (await TcpClient.connect(broker.tcp.port, id)).subscribe({ name: 'n' })
  const ids = async (query: string) => (await itemsOf(broker, `/v1/${list}?${query}`)).map(({ clientId }) => clientId)
  expect(await ids('contains=tILL')).toEqual(['Till-7', 'Till-77'])
  expect(await ids('clientId=Till-7')).toEqual(['Till-7'])
  expect(await allItems(broker, `/v1/${list}`, 1)).toHaveLength(3)
})

test('users see only their own clients, and no failed logins', async () => {
  const broker = await startBroker()
  const password = 'a long password'
  await call(broker, 'POST', '/v1/users', {
    name: 'root',
    password,
    publish: ['#'],
    subscribe: ['#'],
    administer: ['#'],
  })
  for (const name of ['ann', 'bob'])
    await call(broker, 'POST', '/v1/users', { name, password, subscribe: ['a'] }, basic('root', password))
  const login = async (username: string, given: string) => {
    const client = await TcpClient.open(broker.tcp.port)
    client.send(
      nativeConnectPacket({
        clientId: 'c',
        authMethod: PLAIN_METHOD,
        authData: encodePlainCredentials({ username, password: given }),
      }),
    )
    await client.queue.take(given === password ? PacketType.CONNACK : PacketType.DISCONNECT)
    return client
  }
  const ann = await login('ann', password)
  await ann.subscribe({ filters: ['a'] })
  ann.send(subscribePacket({ subscriptionId: 2, filters: ['b'] }))
  await ann.queue.take(PacketType.ERROR)
  await login('ann', 'wrong')
  await login('a secret', 'wrong')
  const seenBy = (user: string, list: string) =>
    itemsOf(broker, `/v1/clients/${list}?clientId=c`, basic(user, password))
  const denied = { user: 'ann', protocol: 'native', kind: 'request-refused', reason: 'permission' }
  const failed = { kind: 'connection-refused', reason: 'password' }
  const all = await seenBy('root', 'history')
  expect(all).toMatchObject([failed, { ...failed, user: 'ann' }, denied])
  expect(JSON.stringify(all)).not.toContain('a secret')
  expect(await seenBy('ann', 'history')).toMatchObject([denied])
  expect(await seenBy('ann', 'subscriptions')).toMatchObject([{ filters: ['a'] }])
  for (const list of ['history', 'subscriptions']) expect(await seenBy('bob', list)).toEqual([])
})
