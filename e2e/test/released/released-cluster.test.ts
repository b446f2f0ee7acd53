import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { describe, expect, test } from 'vitest'
import { isLong } from '../support/campaign.js'
import { type Surviving, survive } from '../support/loads/survival.js'
import { BROKER_MAIN } from '../support/processes/broker-process.js'
import { statusOf } from '../support/processes/cluster-processes.js'
import { skipWithoutEtcd } from '../support/processes/etcd-process.js'
import { RELEASED, Release } from '../support/released/release.js'

/** Switches the brokers to another program as the manual says: one by one when all are in sync, and the leader last. */
async function bringTo(main: string, { cluster, gaps }: Surviving): Promise<void> {
  const leader = await cluster.leader()
  for (const broker of [...cluster.others(leader), leader]) {
    await gaps.across(async () => void (await broker.stop()))
    await broker.restart({ main })
    await cluster.settled()
  }
}

/** Tests with both kinds of QoS take long, so in a short run each release has one. */
const qosOf = (version: string) => (!isLong ? [RELEASED.indexOf(version) % 2 === 0 ? 1 : 2] : [1, 2])

describe.each(RELEASED)('a cluster of release %s', (version) => {
  skipWithoutEtcd()

  test.each(qosOf(version) as (1 | 2)[])(
    'can be upgraded broker by broker and downgraded again under load of QoS %i',
    async (qos) => {
      using release = new Release(version)
      const gaps = await survive(
        `upgrade from ${version}`,
        { qos, cluster: { main: release.broker } },
        async (surviving) => {
          const { cluster, note } = surviving
          const levels = async () =>
            (await statusOf(await cluster.leader()))?.brokers.map((broker) => broker.featureLevelMax)
          const before = await levels()
          await bringTo(BROKER_MAIN, surviving)
          expect(await levels(), 'all are of today').toEqual([FEATURE_LEVEL_MAX, FEATURE_LEVEL_MAX, FEATURE_LEVEL_MAX])
          note(`upgraded after ${surviving.gaps.count('acked')} acked`)
          await bringTo(release.broker, surviving)
          expect(await levels(), 'all are of the release again').toEqual(before)
        },
      )
      expect(gaps.count('refused') + gaps.count('unknown'), 'no publish failed').toBe(0)
    },
    240_000,
  )
})
