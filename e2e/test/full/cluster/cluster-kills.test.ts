import { rmSync } from 'node:fs'
import { setTimeout as delay } from 'node:timers/promises'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { rounds, seed } from '../../support/campaign.js'
import { survive } from '../../support/loads/survival.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

describe('a cluster whose brokers are killed or stopped', () => {
  test.each([{ qos: 1 }, { qos: 2 }] as const)(
    'survives kill -9 of the leader again and again, at QoS $qos',
    async ({ qos }) => {
      const random = new SeededRandom(seed + qos)
      await survive('F1/F25 kill -9 of the leader', { qos, seed }, async ({ cluster, gaps }) => {
        for (let round = 0; round < rounds(50); round++) {
          await delay(random.below(500))
          const leader = await cluster.leader()
          await gaps.across(() => leader.kill())
          await delay(random.below(300))
          await leader.restart()
          await cluster.settled()
        }
      })
    },
  )

  test('survives kill -9 of another broker while it elects the next leader', async () => {
    const random = new SeededRandom(seed)
    await survive('F25 second kill during the failover', { qos: 2, seed }, async ({ cluster, gaps }) => {
      for (let round = 0; round < rounds(50); round++) {
        const leader = await cluster.leader()
        const second = cluster.others(leader)[random.below(2)]!
        await leader.kill()
        await delay(random.below(600))
        await second.kill()
        await delay(random.below(300))
        await gaps.across(() => Promise.all([leader.restart(), second.restart()]).then(() => undefined))
        await cluster.settled()
      }
    })
  })

  test('survives kill -9 of a member that is catching up, and of the leader at the same time', async () => {
    const random = new SeededRandom(seed)
    await survive('F25 kills during catch-up', { qos: 1, seed }, async ({ cluster, gaps }) => {
      for (let round = 0; round < rounds(50); round++) {
        const leader = await cluster.leader()
        const member = cluster.others(leader)[random.below(2)]!
        await member.kill()
        if (round % 3 === 2) rmSync(member.dataDirectory, { recursive: true })
        await delay(500 + random.below(1000))
        await member.restartAndKill(() => delay(300 + random.below(900)))
        await member.restart()
        await delay(random.below(400))
        if (round % 2 === 0) {
          await gaps.across(() => leader.kill())
          await leader.restart()
        }
        await cluster.settled()
      }
    })
  })

  test('fails no publish when each broker is stopped by SIGTERM in turn, three times over', async () => {
    const gaps = await survive('F20 rolling restart', { qos: 1 }, async ({ cluster, gaps }) => {
      for (let round = 0; round < rounds(3); round++) {
        for (const broker of cluster.brokers) {
          const isLeader = broker === (await cluster.leader())
          const stopping = async () => void (await broker.stop())
          if (isLeader) await gaps.across(stopping)
          else await stopping()
          await broker.restart()
          await cluster.settled()
        }
      }
    })
    expect(gaps.count('refused') + gaps.count('unknown')).toBe(0)
  })
})
