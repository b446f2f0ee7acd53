import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { ClusterNetwork } from '../../support/faults/cluster-network.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses, inSyncCount, PATIENT } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { preStop } from '../../support/processes/pre-stop.js'
import { until } from '../../support/until.js'

skipWithoutEtcd()

const WAITS = 'other brokers must be in sync'

test('two brokers that are told to stop together go one after the other, and all go at an uninstall', async () => {
  await using cluster = await ClusterProcesses.start()
  await using client = await connect(cluster.urls)
  const leader = await cluster.leader()
  const brokers = [leader, cluster.others(leader)[0]!]
  const hooks = brokers.map((broker) => preStop(broker))
  const first = await Promise.race(hooks.map(({ ended }, i) => ended.then(() => i)))
  const waiting = hooks[1 - first]!
  await expect.poll(() => waiting.stderr).toContain(WAITS)
  await brokers[first]!.stop()
  await client.publish('a', 'while one is away', { qos: 1 })
  expect([hooks[first]!.code, waiting.code]).toEqual([0, undefined])
  await brokers[first]!.restart()
  expect(await waiting.ended).toBe(0)
  await brokers[1 - first]!.stop()
  await client.publish('a', 'while the other is away', { qos: 1 })
  await brokers[1 - first]!.restart()
  await cluster.settled()

  const uninstall = async (broker: BrokerProcess) => [await preStop(broker).ended, await broker.stop()]
  expect(await Promise.all(cluster.brokers.map(uninstall))).toEqual(Array(3).fill([0, 0]))
})

test('a broker waits for a frozen member that is still listed as in sync, up to its time limit', async () => {
  await using cluster = await ClusterProcesses.start({ args: PATIENT })
  const leader = await cluster.leader()
  const [frozen, other] = cluster.others(leader) as [BrokerProcess, BrokerProcess]
  process.kill(frozen.pid, 'SIGSTOP')
  expect(await preStop(other, { GOMQ_PRE_STOP_TIMEOUT_MS: '1' }).ended).toBe(75)
  const hook = preStop(other)
  await expect.poll(() => hook.stderr).toContain(WAITS)
  process.kill(frozen.pid, 'SIGCONT')
  expect(await hook.ended).toBe(0)
})

test('a broker that works without etcd waits until etcd is back', async () => {
  await using cluster = await ClusterProcesses.start({ args: PATIENT })
  const leader = await cluster.leader()
  await cluster.etcd.kill()
  const hook = preStop(leader, { GOMQ_LEASE_MS: '3000' })
  await expect.poll(() => hook.stderr).toContain('should not stop yet')
  // A broker that is not ready would be let go after two leases.
  await delay(8_000)
  await cluster.etcd.start()
  expect(await hook.ended).toBe(0)
})

test('the wait ends without etcd, without a running broker, and without a cluster', async () => {
  await using cluster = await ClusterProcesses.start()
  const [ended, running] = cluster.brokers as [BrokerProcess, BrokerProcess]
  await Promise.all([cluster.etcd.kill(), ended.kill()])
  const hooks = [preStop(running, { GOMQ_LEASE_MS: '2000' }), preStop(ended), preStop({ args: [] })]
  expect(await Promise.all(hooks.map((hook) => hook.ended))).toEqual([75, 0, 0])
})

test('a member that stops leaves the in-sync set, though its address refuses no connection', async () => {
  await using network = new ClusterNetwork()
  await using cluster = await ClusterProcesses.start({ network, args: PATIENT })
  const leader = await cluster.leader()
  expect(await cluster.others(leader)[0]!.stop()).toBe(0)
  await until('the member has left', async () => (await inSyncCount(leader)) === 2, 30_000)
})
