import { setTimeout as delay } from 'node:timers/promises'
import { connect, type GomqClient } from '@gomq/client'
import { SeededRandom } from '@gomq/protocol/testing'
import { describe, expect, test } from 'vitest'
import { LeaderKeyWatch } from '../../support/audits/leader-key-watch.js'
import { isLong, rounds, seed } from '../../support/campaign.js'
import { BLACK_HOLE } from '../../support/faults/fault-proxy.js'
import { survive } from '../../support/loads/survival.js'
import { inSyncCount } from '../../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../../support/processes/etcd-process.js'
import { until } from '../../support/until.js'

skipWithoutEtcd()

describe('a cluster whose network fails', () => {
  test('a leader that is cut off from etcd sends its last acknowledgement before its key in etcd can expire', async () => {
    await survive(
      'F11 leader cut from etcd',
      { qos: 1, hasNetwork: true },
      async ({ cluster, network, gaps, note }) => {
        await using watch = await LeaderKeyWatch.start(cluster.etcd.url, '/gomq/test/leader')
        for (let round = 0; round < rounds(50); round++) {
          const leader = await cluster.leader()
          await delay(round * 100)
          const witness = publishUntilClosed(await connect(leader.url))
          const cutMs = performance.now()
          network.toEtcd(leader).treat(undefined, BLACK_HOLE)
          const { goneMs } = await watch.gone()
          // The leader acknowledged the message after `sentMs`, and the key expired before `goneMs`. A slow machine
          // can only make the margin look wider.
          const marginMs = goneMs - (await witness.close()).sentMs
          note(`margin ${Math.round(marginMs)} ms`)
          expect(marginMs).toBeGreaterThanOrEqual(500)
          await gaps.nextAck()
          gaps.gapsMs.push(performance.now() - cutMs)
          network.heal()
          await cluster.settled()
        }
      },
    )
  })

  test('loses no message when the leader is cut off from one member, or from both', async () => {
    await survive(
      'F10 leader cut from members',
      { qos: 2, hasNetwork: true },
      async ({ cluster, network, gaps, note }) => {
        for (let round = 0; round < rounds(10); round++) {
          const leader = await cluster.leader()
          const cut = cluster.others(leader).slice(round % 2)
          const startedMs = performance.now()
          await gaps.across(() => Promise.resolve(cut.forEach((member) => void network.part(leader, member))))
          note(`cut from ${cut.length}: ${Math.round(performance.now() - startedMs)} ms`)
          await delay(2_000)
          network.heal()
          await cluster.settled()
        }
      },
    )
  })

  test('loses no message when a connection between brokers fails in one direction only', async () => {
    await survive('F12 one-way cuts', { qos: 2, hasNetwork: true }, async ({ cluster, network, gaps, note }) => {
      for (let round = 0; round < rounds(12); round++) {
        const leader = await cluster.leader()
        const a = cluster.others(leader)[0]
        const startedMs = performance.now()
        const cuts = [
          () => network.part(leader, a!, true),
          () => network.part(a!, leader, true),
          () => cluster.others(leader).forEach((member) => void network.part(leader, member, true)),
          () => cluster.others(leader).forEach((member) => void network.part(member, leader, true)),
          () => network.toEtcd(leader).treat(undefined, { toTarget: { isHeld: true } }),
          () => network.toEtcd(leader).treat(undefined, { fromTarget: { isHeld: true } }),
        ]
        await gaps.across(() => Promise.resolve(void cuts[round % cuts.length]!()))
        note(`cut ${round % cuts.length}: ${Math.round(performance.now() - startedMs)} ms`)
        await delay(2_000)
        network.heal()
        await cluster.settled()
      }
    })
  })

  test('loses no message while the connections between pairs of brokers fail in turn', async () => {
    const random = new SeededRandom(seed)
    await survive('F13 flapping', { qos: 2, hasNetwork: true, seed }, async ({ cluster, network, gaps, note }) => {
      for (let round = 0; round < rounds(3); round++) {
        const untilMs = performance.now() + (isLong ? 60_000 : 3_000)
        const parted = new Set<string>()
        while (performance.now() < untilMs) {
          const a = random.below(3)
          const b = (a + 1 + random.below(2)) % 3
          const [x, y] = [cluster.brokers[a]!, cluster.brokers[b]!]
          if (parted.delete(`${a}${b}`)) network.reunite(x, y)
          else {
            network.part(x, y, random.below(2) === 0)
            parted.add(`${a}${b}`)
          }
          await delay(200)
        }
        const healedMs = performance.now()
        network.heal()
        await gaps.nextAck()
        const backMs = performance.now() - healedMs
        note(`acks again after ${Math.round(backMs)} ms, epoch ${(await cluster.settled()).epoch}`)
        if (isLong) expect(backMs).toBeLessThan(10_000)
      }
    })
  })

  test('drops a slow member from the in-sync set, acknowledges quickly again, and takes the member back', async () => {
    await survive('F18 slow member', { qos: 1, hasNetwork: true }, async ({ cluster, network, gaps, note }) => {
      for (let round = 0; round < rounds(5); round++) {
        const leader = await cluster.leader()
        const slow = cluster.others(leader)[0]!
        const slowed = { bytesPerSecond: 3_000, delayMs: 200 }
        network.toBroker(slow).treat(undefined, { toTarget: slowed, fromTarget: slowed })
        const startedMs = performance.now()
        await until('two are in sync', async () => (await inSyncCount(leader)) === 2)
        const removedMs = performance.now()
        const acked = gaps.count('acked')
        await delay(3_000)
        const perSecond = Math.round((gaps.count('acked') - acked) / 3)
        await until('publishes are acked', async () => gaps.count('acked') > acked + 300)
        network.heal()
        const healedMs = performance.now()
        await cluster.settled()
        note(
          `removed after ${Math.round(removedMs - startedMs)} ms, then ${perSecond} acks/s, back after ${Math.round(performance.now() - healedMs)} ms`,
        )
        if (isLong) expect(removedMs - startedMs).toBeLessThan(20_000)
        if (isLong) expect(perSecond).toBeGreaterThan(100)
      }
    })
  })
})

/**
 * Publishes one message after the other to the broker that the client is connected to now. `close` returns the time at
 * which the last message that this broker acknowledged was published.
 */
function publishUntilClosed(mq: GomqClient): { close(): Promise<{ readonly sentMs: number }> } {
  let ackedSentMs = performance.now()
  let isConnected = true
  mq.on('disconnected', () => (isConnected = false))
  const publishing = (async () => {
    for (; isConnected; await delay(10)) {
      const sentMs = performance.now()
      await mq.publish('witness', 'x', { qos: 1 })
      if (isConnected) ackedSentMs = sentMs
    }
  })().catch(() => undefined)
  return {
    close: async () => {
      await mq.close({ timeoutMs: 1 }).catch(() => undefined)
      await publishing
      return { sentMs: ackedSentMs }
    },
  }
}
