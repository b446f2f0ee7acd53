import { rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { expect, test } from 'vitest'
import { seed } from '../support/campaign.js'
import { readAll } from '../support/clients/read-all.js'
import { expectAcksWithoutEtcd } from '../support/faults/etcd-outage.js'
import { survive } from '../support/loads/survival.js'
import { type ClusterProcesses, statusOf } from '../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../support/processes/etcd-process.js'

skipWithoutEtcd()

test('a cluster of three forms without an operator, and loses, doubles and reorders nothing when its leader is killed, a member loses its disk, and etcd is gone', async () => {
  await survive('kill -9 of the leader, wiped member, etcd gone', { qos: 2, seed }, async ({ cluster, gaps }) => {
    await expectFormed(cluster)

    await delay(200 + new SeededRandom(seed).below(500))
    const leader = await cluster.leader()
    await gaps.across(() => leader.kill())
    await leader.restart()
    await cluster.settled()

    const member = cluster.others(await cluster.leader())[0]!
    await member.kill()
    rmSync(member.dataDirectory, { recursive: true })
    await member.restart()
    await cluster.settled()

    await expectAcksWithoutEtcd(cluster, () => cluster.etcd.kill(), 5_500)
    await gaps.across(() => cluster.etcd.start())
  })
})

/** Checks that the brokers agree on one leader, and that each accepts publishes and says that they are replicated. */
async function expectFormed(cluster: ClusterProcesses): Promise<void> {
  for (const broker of cluster.brokers) {
    await using mq = await connect(broker.url)
    expect(await mq.publish('t', 'x', { qos: 1 })).toMatchObject({ durability: 'replicated' })
  }
  const answers = await Promise.all(cluster.brokers.map(statusOf))
  expect(new Set(answers.map((answer) => answer?.leaderId)).size).toBe(1)
  expect(answers.map((answer) => answer?.role).sort()).toEqual(['leader', 'member', 'member'])
  expect(await readAll(cluster.urls, 't')).toEqual(['x', 'x', 'x'])
}
