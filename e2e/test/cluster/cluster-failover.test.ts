import { rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { readAll } from '../support/clients/read-all.js'
import { survive } from '../support/loads/survival.js'
import { ClusterProcesses, statusOf } from '../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../support/processes/etcd-process.js'

const seed = Number(process.env['GOMQ_SEED'] ?? 20_262)

skipWithoutEtcd()

describe('a cluster of three', () => {
  test('forms without an operator, accepts publishes at any broker and says that they are replicated', async () => {
    await using cluster = await ClusterProcesses.start()
    for (const broker of cluster.brokers) {
      await using mq = await connect(broker.url)
      expect(await mq.publish('t', 'x', { qos: 1 })).toMatchObject({ durability: 'replicated' })
    }
    const answers = await Promise.all(cluster.brokers.map(statusOf))
    expect(new Set(answers.map((answer) => answer?.leaderId)).size).toBe(1)
    expect(answers.map((answer) => answer?.role).sort()).toEqual(['leader', 'member', 'member'])
    expect(await readAll(cluster.urls, 't')).toEqual(['x', 'x', 'x'])
  })

  test('loses, doubles and reorders nothing when its leader is killed and a member loses its disk', async () => {
    const random = new SeededRandom(seed)
    await survive('kill -9 of the leader, wiped member', { qos: 2, seed }, async ({ cluster, gaps }) => {
      await delay(200 + random.below(500))
      const leader = await cluster.leader()
      await gaps.across(() => leader.kill())
      await leader.restart()
      await cluster.settled()
      const member = cluster.others(await cluster.leader())[0]!
      await member.kill()
      rmSync(member.dataDirectory, { recursive: true })
      await member.restart()
    })
  }, 120_000)

  test('stops acknowledging when etcd is gone, and continues when etcd is back', async () => {
    await survive('etcd gone', { qos: 2, seed }, async ({ cluster, gaps }) => {
      await cluster.etcd.kill()
      // After 6 s the lease of 5 s has expired, whenever it was last renewed.
      await delay(6_000)
      const acked = gaps.count('acked')
      await delay(1_500)
      expect(gaps.count('acked')).toBe(acked)
      await gaps.across(() => cluster.etcd.start())
    })
  }, 120_000)
})
