import { setTimeout as sleep } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { expect, test, vi } from 'vitest'
import { CertificateAuthority, pem } from '../../support/clients/certificates.js'
import { addUser, ROOT } from '../../support/clients/users.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { haproxyMissing, startHaproxy } from '../../support/processes/haproxy-process.js'
import { until } from '../../support/until.js'

skipWithoutEtcd()

/** Nothing listens there. */
const HIDDEN = ['--advertise-tcp', '127.0.0.1:1']

test('behind one load balancer no job is lost or repeated while each broker is killed', async ({ skip }) => {
  skip(haproxyMissing !== undefined, haproxyMissing)
  await using cluster = await ClusterProcesses.start({ args: HIDDEN })
  const address = `127.0.0.1:${await freePort()}`
  await using _balancer = startHaproxy(
    address,
    cluster.urls.map((url) => new URL(url).host),
  )
  const open = () => connect(`gomq://${address}`, { waitForBrokerMs: 60_000 })
  await using one = await open()
  await using two = await open()
  await using three = await open()
  const ran: number[] = []
  let [added, isAdding] = [0, true]
  const adding = [one, two, three].map(async (mq) => {
    const queue = mq.queue<number>('orders')
    queue.work(({ value }) => sleep(20, ran.push(value)), { concurrency: 3 })
    while (isAdding) await queue.add(added++, { timeoutMs: 120_000 }).then(() => sleep(10))
  })
  const first = await cluster.leader()
  for (const broker of [first, ...cluster.others(first)]) {
    const before = ran.length
    await until('jobs run', async () => ran.length > before + 30)
    await broker.kill()
    const atKill = ran.length
    await until('jobs run again', async () => ran.length > atKill + 30)
    await broker.restart()
    await cluster.settled()
  }
  isAdding = false
  await Promise.all(adding)
  await one.queue('orders').whenEmpty()
  expect(ran.sort((a, b) => a - b)).toEqual(Array.from({ length: added }, (_, i) => i))
})

test("a client does not use another broker that has the leader's address in its network", async () => {
  await using stranger = await BrokerProcess.start()
  await using cluster = await ClusterProcesses.start({ args: ['--advertise-tcp', new URL(stranger.url).host] })
  const leader = await cluster.leader()
  await using mq = await connect(cluster.others(leader)[0]!.url)
  await mq.queue('orders').add(1)
  await using direct = await connect(leader.url)
  expect(await direct.queue('orders').counts()).toMatchObject({ queued: 1 })
})

test('a client that a member passes on has TLS, its user and its permissions', async () => {
  vi.stubEnv('NODE_TLS_REJECT_UNAUTHORIZED', '0')
  using authority = new CertificateAuthority()
  const { cert, key } = authority.issue('broker')
  const secure = ['--tls-cert', cert, '--tls-key', key, '--cluster-ca', authority.ca, '--replication-tls', 'only']
  await using cluster = await ClusterProcesses.start({ args: [...HIDDEN, ...secure] })
  const leader = await cluster.leader()
  await addUser(leader.httpUrl, { ...ROOT, publish: ['#'], subscribe: ['#'], administer: ['#'] })
  const password = await addUser(leader.httpUrl, { name: 'ann', publish: ['a'] }, ROOT)
  const [url, tls] = [cluster.others(leader)[0]!.url, { ca: pem(authority.ca) }]
  await using ann = await connect(url, { username: 'ann', password, tls })
  await Promise.all(Array.from({ length: 12 }, () => ann.publish('a', new Uint8Array(1_000_000))))
  await expect(ann.publish('b', 'no')).rejects.toMatchObject({ code: 'NOT_AUTHORIZED' })
  await expect(connect(url, { tls })).rejects.toMatchObject({ code: 'AUTH_FAILED' })
})
