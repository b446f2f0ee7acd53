import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { expect, test } from 'vitest'
import { gomqctl } from '../../support/clients/gomqctl.js'
import type { BrokerProcess } from '../../support/processes/broker-process.js'
import { ClusterProcesses, statusOf } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

const TAKEN = { ready: 200, publishes: undefined, metric: '0' }
const WAITING = { ready: 503, publishes: 'waiting', metric: '1' }

skipWithoutEtcd()

test('while nothing commits, a broker says so and why in its log, HTTP answers and metrics, and a member is ready when it is in sync', async () => {
  await using cluster = await ClusterProcesses.start()
  const leader = await cluster.leader()
  const [one, two] = cluster.others(leader)
  // A member learns that it is in sync a moment after the leader does.
  for (const broker of cluster.brokers) await expect.poll(() => saidBy(broker)).toEqual(TAKEN)
  expect(await gomqctl(leader, ['--http', leader.httpUrl, 'cluster'])).toMatchObject({ code: 0, stderr: '' })

  // Two of three brokers are stopped.
  await Promise.all([one!.kill(), two!.kill()])
  await expect.poll(() => saidBy(leader)).toEqual(WAITING)
  const shown = await gomqctl(leader, ['--http', leader.httpUrl, 'cluster'])
  expect(shown).toMatchObject({ code: 75, stderr: expect.stringMatching(/2 of 3 brokers must be in sync.*Start/) })
  await expect.poll(() => leader.stderr).toMatch(/2 of 3 brokers must be in sync.*no publish is stored/)
  await one!.restart()
  await expect.poll(() => saidBy(leader)).toEqual(TAKEN)
  await expect.poll(() => leader.stderr).toContain('publishes are stored again')
  expect(leader.stderr.match(/2 of 3 brokers must be in sync.*no publish is stored/g)).toHaveLength(1)

  // The third broker must first copy a lot of data, and is not ready until then.
  const client = await connect(cluster.urls)
  const value = 'x'.repeat(1_000_000)
  await Promise.all(Array.from({ length: 60 }, () => client.publish('large', value, { qos: 1 })))
  await client.close()
  await two!.restart()
  while ((await fetch(`${two!.httpUrl}/readyz`)).status !== 200) await delay(5)
  const { brokers } = (await statusOf(leader))!
  expect(brokers.map(({ isInSync }) => isInSync)).toEqual([true, true, true])

  // Without etcd, work goes on until a follower hangs.
  cluster.etcd.signal('SIGSTOP')
  const textAt = async (path: string) => (await fetch(`${leader.httpUrl}${path}`)).text()
  await expect.poll(() => textAt('/metrics')).toContain('gomq_leading_without_etcd 1\n')
  await expect.poll(() => textAt('/v1/troubles')).toContain('cannot fail over')
  for (const broker of cluster.brokers) await expect.poll(() => saidBy(broker)).toEqual(TAKEN)
  process.kill(two!.pid, 'SIGSTOP')
  for (const broker of [leader, one!]) await expect.poll(() => saidBy(broker)).toEqual(WAITING)
  await expect.poll(() => one!.stderr).toMatch(/cannot renew its lease.*no publish is stored/)
  process.kill(two!.pid, 'SIGCONT')
  cluster.etcd.signal('SIGCONT')
  for (const broker of cluster.brokers) await expect.poll(() => saidBy(broker)).toEqual(TAKEN)
})

/** What a broker reports: whether it is ready, whether it accepts publishes, and the metric. */
async function saidBy({ httpUrl }: BrokerProcess): Promise<object> {
  const ready = (await fetch(`${httpUrl}/readyz`)).status
  const { publishes } = (await (await fetch(`${httpUrl}/healthz`)).json()) as { publishes?: string }
  const metric = /^gomq_write_outage (\d)$/m.exec(await (await fetch(`${httpUrl}/metrics`)).text())?.[1]
  return { ready, publishes, metric }
}
