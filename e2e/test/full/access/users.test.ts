import { type ConnectOptions, connect, type GomqClient, type GomqError, sharedClient } from '@gomq/client'
import { expect, onTestFinished, test } from 'vitest'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'

async function join(url: string, options: ConnectOptions = {}): Promise<GomqClient> {
  const client = await connect(url, options)
  onTestFinished(() => client.close())
  return client
}

test('a user and its permissions survive a crash, and a change applies to connected clients', async () => {
  await using broker = await BrokerProcess.start({ args: ['--insecure'] })
  const stranger = await join(broker.url)
  const ends: GomqError[] = []
  stranger.on('disconnected', (error) => ends.push(error))
  await addUser(broker.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  await expect.poll(() => ends).toMatchObject([{ code: 'AUTH_FAILED' }])
  await expect(connect(broker.url)).rejects.toMatchObject({
    code: 'AUTH_FAILED',
    message: expect.stringContaining('connect with a user name and its password'),
  })

  const password = await addUser(broker.httpUrl, { name: 'device-7', publish: ['devices/%c'] }, ROOT)
  await broker.restart()
  expect(broker.stderr).toContain('--insecure is for a broker without users; with users it changes nothing')
  await expect(connect(broker.url)).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  const device = await join(broker.url, { username: 'device-7', password, clientId: 'd7' })
  await device.publish('devices/d7', 'on', { qos: 1 })
  await expect(device.publish('devices/d8', 'on', { qos: 1 })).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
  const refused = new Promise<GomqError>((resolve) => device.on('refused', resolve))
  await device.publish('devices/d8', 'on', { qos: 0 })
  expect(await refused).toMatchObject({ code: 'NOT_AUTHORIZED' })
  await expect(device.subscribe('devices/#')).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })

  const { name, password: rootPassword } = ROOT
  const root = await join(broker.url.replace('//', `//${name}:${encodeURIComponent(rootPassword)}@`))
  const messages = await root.subscribe('devices/#', { from: 'earliest' })
  for await (const message of messages) {
    expect(message.value).toBe('on')
    break
  }

  const removed = await fetch(`${broker.httpUrl}/v1/users?name=device-7`, {
    method: 'DELETE',
    headers: { authorization: authorizationOf(ROOT) },
  })
  expect(removed.status).toBe(200)
  await expect(device.publish('devices/d7', 'off', { qos: 1 })).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  for (const text of [password, rootPassword]) expect(broker.stderr).not.toContain(text)
})

test('a client that sends requests reads only its own replies, and a client that answers needs the permission to publish them', async () => {
  await using broker = await BrokerProcess.start()
  await addUser(broker.httpUrl, { ...ROOT, administer: ['#'] })
  const joinAs = async (name: string, publish: string[], subscribe: string[]) =>
    join(broker.url, { username: name, password: await addUser(broker.httpUrl, { name, publish, subscribe }, ROOT) })
  const answering = await joinAs('answering', ['reply/+'], ['questions'])
  const questions = await answering.subscribe('questions')
  void (async () => {
    for await (const question of questions) await question.reply(2 * Number(question.value))
  })()
  const asking = await joinAs('asking', ['questions'], ['reply/+'])
  expect((await asking.request('questions', 21)).value).toBe(42)
  const password = await addUser(broker.httpUrl, { name: 'shop', publish: ['questions'] }, ROOT)
  await using shop = sharedClient(broker.url, { username: 'shop', password, clientId: 'shop' })
  const { value, topic } = await shop.request('questions', 21, { failFast: true })
  expect(value).toBe(42)
  await expect(answering.subscribe(topic)).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
  await expect(shop.subscribe(topic, { group: 'g' })).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
})
