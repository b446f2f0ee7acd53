import { setTimeout as delay } from 'node:timers/promises'
import { startTestBroker } from '@gomq/broker/testing'
import { connect } from '@gomq/client'
import { admin } from '@gomq/client/admin'
import { expect, test } from 'vitest'
import { allOf } from '../../support/clients/all-of.js'
import { ROOT } from '../../support/clients/users.js'
import { BLACK_HOLE, FaultProxy } from '../../support/faults/fault-proxy.js'
import { SmallDisk } from '../../support/faults/small-disk.js'
import { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

const beginsWith = (start: string) => (chunk: Buffer) => chunk.toString().startsWith(start)
const hostOf = (url: string) => url.replace(/^\w+:\/\//, '')
const SCHEDULE = { topic: 'reports', everyMs: '1h', body: 'now' }

test('after a lost answer a change is made once, and a read is repeated', async () => {
  await using broker = await startTestBroker()
  await using proxy = await FaultProxy.start(hostOf(broker.url))
  const api = admin(proxy.address)
  await api.schedules.set('report', SCHEDULE)
  await Promise.all([proxy.loseReplyTo(beginsWith('POST')), api.schedules.run('report')])
  const [, messages] = await Promise.all([proxy.loseReplyTo(beginsWith('GET')), allOf(api.messages.read('reports'))])
  expect(messages).toHaveLength(1)
})

test.each(['crash', 'stop'] as const)(
  'the first answer survives a %s, and no feature level rises for it',
  async (end) => {
    await using broker = await startTestBroker()
    await using proxy = await FaultProxy.start(hostOf(broker.url))
    const direct = admin(broker.url)
    const { featureLevel } = await direct.cluster.get()
    await direct.policies.set('a/#', { maxCount: 5 })
    void proxy.loseReplyTo(beginsWith('DELETE'))
    const deleted = admin(proxy.address).policies.delete('a/#')
    await expect.poll(() => allOf(direct.policies.list())).toEqual([])
    // This change commits after the answer of the deletion.
    await direct.policies.set('b/#', { maxCount: 5 })
    await broker[end]()
    await broker.start()
    expect(await deleted).toMatchObject({ filter: 'a/#', maxCount: 5 })
    expect(await direct.cluster.get()).toMatchObject({ featureLevel })
  },
)

test('a call waits for a restart, until its timeout or its signal', async () => {
  await using broker = await startTestBroker()
  await using mq = await connect(broker.url)
  await broker.crash()
  await expect(admin(mq, { timeoutMs: 300 }).topics.delete('a')).rejects.toMatchObject({ code: 'UNAVAILABLE' })
  await expect(admin(mq).cluster.get({ signal: AbortSignal.timeout(50) })).rejects.toMatchObject({ code: 'ABORTED' })
  const policy = admin(mq).policies.set('a/#', { maxCount: 5 })
  await delay(100)
  await broker.start()
  expect(await policy).toMatchObject({ maxCount: 5 })
})

test('a change whose answer the broker does not keep is not sent again', async () => {
  await using broker = await startTestBroker()
  await using proxy = await FaultProxy.start(hostOf(broker.url))
  await admin(broker.url).users.add(ROOT.name, { password: ROOT.password, administer: ['#'] })
  const api = admin(proxy.address, { username: ROOT.name, password: ROOT.password })
  void proxy.loseReplyTo(beginsWith('POST'))
  await expect(api.tokens.add('ci')).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN' })
  expect(await allOf(api.tokens.list())).toHaveLength(1)
})

test('a change that is still unanswered at its timeout has an unknown outcome', async () => {
  await using broker = await startTestBroker()
  await using proxy = await FaultProxy.start(hostOf(broker.url))
  void proxy.loseReplyTo(beginsWith('PUT')).then(() => proxy.treat(undefined, BLACK_HOLE))
  const policy = admin(proxy.address, { timeoutMs: 4_000 }).policies.set('a/#', { maxCount: 5 })
  await expect(policy).rejects.toMatchObject({ code: 'OUTCOME_UNKNOWN', retriable: true })
})

test('while the disk is too full for publishes, policies are set and topics deleted', async ({ skip }) => {
  const mounted = SmallDisk.mount(16)
  if (typeof mounted === 'string') return skip(mounted)
  using disk = mounted
  await using broker = await BrokerProcess.start({ dataDirectory: disk.path, args: ['--disk-reserve-bytes', '1MiB'] })
  await using first = await connect(broker.url)
  await first.publish('logs', 'line')
  await broker.restart({ args: ['--disk-reserve-bytes', '16MiB'] })
  const api = admin(first)
  expect(await api.cluster.get()).toMatchObject({ publishes: 'refused' })
  await api.policies.set('logs', { maxCount: 1 })
  await api.topics.delete('logs')
  expect(await allOf(api.messages.read('logs'))).toEqual([])
  await api.policies.delete('logs')
})

test('a member passes a change on, and it is made once although the leader dies before the answer', async () => {
  skipWithoutEtcd()
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  const [member] = cluster.others(leader)
  await using mq = await connect(member!.url)
  await using proxy = await FaultProxy.start(member!.tcp)
  const api = admin(proxy.address)
  await api.schedules.set('report', SCHEDULE)
  void proxy.loseReplyTo(beginsWith('POST'))
  const run = api.schedules.run('report')
  await expect.poll(() => allOf(admin(mq).messages.read('reports'))).toHaveLength(1)
  // This change commits after the answer of the run.
  await admin(mq).schedules.pause('report')
  await leader.kill()
  const [{ lastOffset }] = await Promise.all([run, admin(mq).schedules.resume('report')])
  expect(await allOf(admin(mq).messages.read('reports'))).toMatchObject([{ offset: lastOffset }])
})
