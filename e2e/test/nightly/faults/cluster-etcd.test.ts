import { setTimeout as delay } from 'node:timers/promises'
import { connect } from '@gomq/client'
import { describe, expect, test } from 'vitest'
import { compareLogs } from '../../support/audits/member-logs.js'
import { rounds } from '../../support/campaign.js'
import { expectAcksWithoutEtcd } from '../../support/faults/etcd-outage.js'
import { survive } from '../../support/loads/survival.js'
import { ClusterProcesses } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'

skipWithoutEtcd()

describe('a cluster without etcd', () => {
  test.each(['kill', 'SIGSTOP'] as const)(
    'goes on acknowledging, also when etcd is back: etcd gone for 30 s (%s)',
    async (how) => {
      await survive(`F14 etcd gone for 30 s (${how})`, { qos: 2 }, async ({ cluster, gaps }) => {
        for (let round = 0; round < rounds(5); round++) {
          const { etcd } = cluster
          const takeAway = async () => (how === 'kill' ? await etcd.kill() : etcd.signal('SIGSTOP'))
          await expectAcksWithoutEtcd(cluster, takeAway, 30_000)
          await gaps.across(async () => (how === 'kill' ? await etcd.start() : etcd.signal('SIGCONT')))
          await cluster.settled()
        }
      })
    },
  )

  test('goes on acknowledging, also when etcd is back: two of three etcd members gone for 30 s', async () => {
    const options = { qos: 2, cluster: { etcdMembers: 3 } } as const
    await survive('F15 etcd without a quorum for 30 s', options, async ({ cluster, gaps }) => {
      for (let round = 0; round < rounds(5); round++) {
        const gone = cluster.etcds.filter((_, i) => i !== round % 3)
        await expectAcksWithoutEtcd(cluster, () => Promise.all(gone.map((etcd) => etcd.kill())), 30_000)
        await gaps.across(() => Promise.all(gone.map((etcd) => etcd.start())).then(() => undefined))
        await cluster.settled()
      }
    })
  })
})

describe('a cluster that loses answers of etcd', () => {
  test('loses no message when the answer to an election or to a change of the in-sync set is lost', async () => {
    const isElection = (chunk: Buffer) =>
      chunk.includes('/leader') && chunk.includes('"addresses"') && chunk.includes('/isr')
    const isChange = (chunk: Buffer) => chunk.includes('"members"') && !chunk.includes('"addresses"')
    await survive('F16 lost replies', { qos: 2, hasNetwork: true }, async ({ cluster, network, gaps, note }) => {
      for (let round = 0; round < rounds(200, 2); round++) {
        const leader = await cluster.leader()
        const others = cluster.others(leader)
        let isLost = false
        const lost = Promise.race(
          round % 2 === 0
            ? others.map((broker) => network.toEtcd(broker).loseReplyTo(isElection))
            : [network.toEtcd(leader).loseReplyTo(isChange)],
        ).then(() => (isLost = true))
        const startedMs = performance.now()
        if (round % 2 === 0) {
          await gaps.across(() => leader.kill())
          await leader.restart()
        } else {
          await gaps.across(() => others[0]!.kill())
          await Promise.race([lost, delay(10_000)])
          await others[0]!.restart()
        }
        note(
          `${round % 2 === 0 ? 'election' : 'in-sync'} ${isLost ? 'lost' : 'NOT LOST'}, ${Math.round(performance.now() - startedMs)} ms`,
        )
        await cluster.settled()
      }
    })
  })
})

describe('a cluster whose etcd has lost its data', () => {
  test.each(['wiped', 'restored', 'restored, then written to by others'] as const)(
    'etcd %s: every broker refuses to run and says why, and no log is truncated',
    async (how) => {
      for (let round = 0; round < rounds(3); round++) {
        await using cluster = await ClusterProcesses.start()
        await using mq = await connect(cluster.urls)
        if (how !== 'wiped') {
          await cluster.etcd.backUp()
          await cluster.etcd.start()
          // Changes the in-sync set after the backup.
          const leader = await cluster.leader()
          await leader.kill()
          await leader.restart()
          await cluster.settled()
        }
        for (let i = 0; i < 50; i++) await mq.publish('t', `${i}`)
        await mq.close()
        const { highWatermark } = await cluster.settled()
        const isLate = how === 'restored, then written to by others'
        if (isLate) for (const broker of cluster.brokers) await broker.kill()
        if (how === 'wiped') await cluster.etcd.wipe()
        else await cluster.etcd.restore()
        await cluster.etcd.start()
        if (isLate) {
          const body = JSON.stringify({ key: 'b3RoZXI=', value: 'eA==' })
          for (let i = 0; i < 300; i++) await fetch(`${cluster.etcd.url}/v3/kv/put`, { method: 'POST', body })
          await Promise.allSettled(cluster.brokers.map((broker) => broker.restart()))
        }
        for (const broker of cluster.brokers) {
          await expect.poll(() => broker.stderr).toMatch(/etcd was (wiped or )?restored|etcd was wiped/)
          expect(await broker.ended).not.toBe(0)
        }
        const directories = cluster.brokers.map(({ dataDirectory }) => dataDirectory)
        const logs = await compareLogs(directories, highWatermark)
        console.log(
          `F17 etcd ${how}: 3 of 3 refused, exit codes not 0; ${logs.batches} batches below ${highWatermark} on each`,
        )
        expect(logs.difference).toBeUndefined()
      }
    },
  )
})
