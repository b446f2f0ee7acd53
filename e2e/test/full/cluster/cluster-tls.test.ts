import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { request } from 'node:https'
import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import mqtt from 'mqtt'
import { expect, onTestFinished, test, vi } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { ClusterProcesses, statusOf } from '../../support/processes/cluster-processes.js'
import { EtcdProcess, skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { preStop } from '../../support/processes/pre-stop.js'

skipWithoutEtcd()

/** Sends a JSON request with a client certificate. Returns the status of the answer. */
async function statusWith(url: URL, tls: object, body: object, headers: Record<string, string>): Promise<number> {
  const asked = request(url, { ...tls, method: 'POST', headers: { 'content-type': 'application/json', ...headers } })
  asked.end(JSON.stringify(body))
  const [answer] = (await once(asked, 'response')) as [IncomingMessage]
  answer.resume()
  return answer.statusCode!
}

/** Makes this process accept any certificate over HTTP, so that the test can ask the brokers. */
function trustEverybody(): void {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
}

/**
 * An etcd as in production: it uses TLS, and its clients need a certificate and a password. Its tokens expire quickly.
 */
async function strictEtcd(authority: CertificateAuthority): Promise<{ etcd: EtcdProcess; args: string[] }> {
  const server = authority.issue('etcd')
  // Without a user name, etcd would take the name in the certificate as the user.
  const client = authority.issue('broker-at-etcd')
  const url = `https://127.0.0.1:${await freePort()}`
  const files = ['--cert-file', server.cert, '--key-file', server.key, '--trusted-ca-file', authority.ca]
  // At the default cost of a password check, a slow machine could not renew tokens this often.
  const tokens = ['--auth-token-ttl', '2', '--bcrypt-cost', '4']
  const etcd = await EtcdProcess.start([...files, '--client-cert-auth', ...tokens], [url])
  await etcd.requireUser('secret of etcd')
  const asked = ['--etcd-ca', authority.ca, '--etcd-cert', client.cert, '--etcd-key', client.key]
  return { etcd, args: ['--etcd', url, ...asked, '--etcd-user', 'root', '--etcd-password', 'secret of etcd'] }
}

test('a cluster uses TLS to etcd, between its brokers and to clients, and its users survive the loss of the leader', async () => {
  trustEverybody()
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  const { etcd, args } = await strictEtcd(authority)
  await using _etcd = etcd
  const tls = ['--tls-cert', cert, '--tls-key', key, '--cluster-ca', authority.ca, '--replication-tls', 'only']
  await using cluster = await ClusterProcesses.start({ args: [...args, ...tls] })
  const leader = await cluster.leader()
  const { epoch } = (await statusOf(leader))!
  await sleep(5_000)
  expect(await statusOf(leader)).toMatchObject({ role: 'leader', epoch })

  await addUser(leader.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const password = await addUser(leader.httpUrl, { name: 'ann', publish: ['a'] }, ROOT)
  await using ann = await connect(cluster.urls, { username: 'ann', password, tls: { ca: pem(authority.ca) } })
  await ann.publish('a', 'before', { qos: 1 })
  const hook = preStop(leader)
  expect([await hook.ended, hook.stderr]).toEqual([0, expect.stringContaining('are in sync')])
  await leader.kill()
  await ann.publish('a', 'after', { qos: 1 })
  await expect(ann.publish('b', 'no', { qos: 1 })).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
  await expect(connect(cluster.urls, { tls: { ca: pem(authority.ca) } })).rejects.toMatchObject({ code: 'AUTH_FAILED' })
  vi.unstubAllEnvs()
})

test('a device that shows its certificate to a member is the same user at the leader, also after a change of leader', async () => {
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  const tls = ['--tls-cert', cert, '--tls-key', key, '--tls-ca', authority.ca, '--replication-tls', 'only']
  const addresses = ['--http-plain', '127.0.0.1:0', '--mqtt', '127.0.0.1:0']
  await using cluster = await ClusterProcesses.start({ args: [...tls, ...addresses, '--cluster-secret', 'of all'] })
  const leader = await cluster.leader()
  const url = leader.httpPlainUrl!
  await addUser(url, { ...ROOT, administer: ['#'] })
  await addUser(url, { name: 'gateway', login: 'certificate', publish: ['from/%u'] }, ROOT)
  const [door] = cluster.others(leader)
  const optionsOf = (name: string) => {
    const files = authority.issue(name)
    return { ca: pem(authority.ca), cert: pem(files.cert), key: pem(files.key), protocolVersion: 5 as const }
  }

  const device = await mqtt.connectAsync(door!.mqttUrl, {
    ...optionsOf('gateway'),
    clientId: 'd7',
    reconnectPeriod: 50,
  })
  onTestFinished(() => void device.end(true))
  await device.publishAsync('from/gateway', 'm', { qos: 1 })
  await expect(device.publishAsync('from/another', 'm', { qos: 1 })).rejects.toMatchObject({ code: 135 })
  const stranger = { ...optionsOf('stranger'), reconnectPeriod: 0 }
  await expect(mqtt.connectAsync(door!.mqttUrl, stranger)).rejects.toMatchObject({ code: 134 })
  for (const line of [
    '"audit":"connected","remote":"127.0.0.1:\\d+","user":"gateway","clientId":"d7"',
    '"user":"stranger"',
  ])
    expect(leader.stderr).toMatch(new RegExp(line))

  // Publishes over HTTP, also through the member.
  const publishOver = (name: string, headers: Record<string, string> = {}, topic = `from/${name}`) =>
    statusWith(new URL('/v1/publish', door!.httpUrl), optionsOf(name), { topic, body: 'm', qos: 1 }, headers)
  expect(await publishOver('gateway')).toBe(200)
  expect(await publishOver('gateway', {}, 'from/another')).toBe(403)
  const claimed = `${Buffer.from('gateway').toString('base64url')}.${Buffer.alloc(32).toString('base64url')}`
  expect(await publishOver('stranger', { 'gomq-certificate': claimed, 'gomq-from': '127.0.0.1' })).toBe(401)

  await leader.kill()
  await device.publishAsync('from/gateway', 'm', { qos: 1 })
  await expect(device.publishAsync('from/another', 'm', { qos: 1 })).rejects.toMatchObject({ code: 135 })
})

test('brokers can switch to TLS one after the other while clients publish', async () => {
  trustEverybody()
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  await using cluster = await ClusterProcesses.start()
  await using client = await connect(cluster.urls)
  // Clients continue without TLS: the test is only about the connections between brokers.
  const before = cluster.brokers.map((broker) => ({ broker, args: broker.args, tcp: broker.tcp }))
  for (const mode of ['both', 'only'])
    for (const { broker, args, tcp } of before) {
      const addresses = ['--tcp-plain', tcp, '--tcp', `127.0.0.1:${await freePort()}`]
      const tls = ['--tls-cert', cert, '--tls-key', key, '--cluster-ca', authority.ca, '--replication-tls', mode]
      await broker.stop()
      await broker.restart({ args: [...args, ...addresses, ...tls] })
      await cluster.settled()
      await client.publish('a', mode, { qos: 1 })
    }
  vi.unstubAllEnvs()
})
