import { get } from 'node:http'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, test } from 'vitest'
import { connectMqtt } from '../../support/clients/mqtt-client.js'
import { addUser, authorizationOf, ROOT } from '../../support/clients/users.js'
import { blocksOf } from '../../support/installing/doc-blocks.js'
import { readPage } from '../../support/installing/doc-pages.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { haproxyMissing, startHaproxyWith } from '../../support/processes/haproxy-process.js'
import { until } from '../../support/until.js'

skipWithoutEtcd()

/** HAProxy connects from here, so that the test can still ask the brokers directly. */
const BALANCER = '127.0.0.9'
const CLIENT = '127.0.0.20'

/** The manual's configuration with the ports of this test. @param ports  of HAProxy, by those in the manual */
function configurationFor(brokers: readonly BrokerProcess[], ports: Record<string, number>): string {
  const { text } = blocksOf(readPage('docs/operating/cluster.md')).find(({ language }) => language === 'haproxy')!
  return text
    .replace('default-server', `default-server source ${BALANCER}`)
    .replace(/bind :(\d+)/g, (_, port) => `bind 127.0.0.1:${ports[port]}`)
    .replace(/b(\d):(\d+)( port 8000)?/g, (_, number, port, check) => {
      const { url, httpUrl, mqttUrl } = brokers[number - 1]!
      const { host } = new URL(port === '9000' ? url : port === '8000' ? httpUrl : mqttUrl)
      return check ? `${host} port ${new URL(httpUrl).port}` : host
    })
}

/** The status of a request on a connection of its own; 0 if that fails. */
function statusAt(port: number, user: { name: string; password: string }): Promise<number> {
  const headers = { authorization: authorizationOf(user) }
  return new Promise((resolve) =>
    get({ host: '127.0.0.1', port, path: '/v1/queues', headers, localAddress: CLIENT, agent: false }, (answer) =>
      resolve(answer.resume().statusCode!),
    ).on('error', () => resolve(0)),
  )
}

test("the manual's HAProxy serves every protocol, shows the client's address, and survives the leader", async ({
  skip,
}) => {
  skip(haproxyMissing !== undefined, haproxyMissing)
  await using cluster = await ClusterProcesses.start({
    args: ['--mqtt', '127.0.0.1:0', '--advertise-tcp', '127.0.0.1:1', '--proxy-from', BALANCER],
    env: { GOMQ_CLUSTER_SECRET: 'the secret of the brokers in this test' },
  })
  const leader = await cluster.leader()
  await addUser(leader.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const ports = { 9000: await freePort(), 8000: await freePort(), 1883: await freePort() }
  await using _haproxy = startHaproxyWith(configurationFor(cluster.brokers, ports))
  await until('HAProxy listens', async () => (await statusAt(ports[8000], ROOT)) === 200)

  // HAProxy takes the brokers in turn, so followers get most of these.
  for (let i = 0; i < 6; i++) expect(await statusAt(ports[8000], { ...ROOT, password: `wrong ${i}` })).toBe(401)
  const refused = () => leader.stderr.split('\n').filter((line) => line.includes('"audit":"refused"'))
  await expect.poll(() => refused().map((line) => JSON.parse(line).remote.split(':')[0])).toEqual(Array(6).fill(CLIENT))

  const login = { username: ROOT.name, password: ROOT.password }
  await using mq = await connect(`gomq://127.0.0.1:${ports[9000]}`, {
    ...login,
    clientId: 'shop',
    waitForBrokerMs: 60_000,
  })
  const queue = mq.queue<number, number>('doubles')
  queue.work(({ value }) => 2 * value)
  const messages = await mq.subscribe('sensors/#', { name: 'reader' })
  const serves = async (value: number) => {
    expect(await (await queue.add(value, { timeoutMs: 120_000 })).result()).toBe(2 * value)
    await until('HTTP is served', async () => (await statusAt(ports[8000], ROOT)) === 200)
    const device = await connectMqtt(`mqtt://127.0.0.1:${ports[1883]}`, login)
    await device.publishAsync('sensors/a', String(value), { qos: 1 })
    await device.endAsync()
    await until('the message arrives', async () => (await messages.next()).value!.text === String(value))
  }
  await serves(1)
  await leader.kill()
  await serves(2)
})
