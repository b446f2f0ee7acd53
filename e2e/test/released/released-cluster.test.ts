import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { expect, test } from 'vitest'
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

/**
 * The release that a cluster starts with, the one that it goes back to, and the QoS of the load. A short run has one
 * case with the newest and the oldest release.
 */
const CASES = isLong
  ? RELEASED.flatMap((version) => ([1, 2] as const).map((qos) => [version, version, qos] as const))
  : [[RELEASED.at(-1)!, RELEASED[0]!, 2] as const]

skipWithoutEtcd()

test.each(CASES)(
  'a cluster of release %s can be upgraded broker by broker, and downgraded to %s, under load of QoS %i',
  async (from, to, qos) => {
    using first = new Release(from)
    using last = new Release(to)
    const gaps = await survive(`upgrade from ${from}`, { qos, cluster: { main: first.broker } }, async (surviving) => {
      const { cluster, note } = surviving
      const levels = async () => (await statusOf(await cluster.leader()))?.brokers.map((each) => each.featureLevelMax)
      // The oldest release reports no feature level.
      const levelsOfLast = to === from ? await levels() : Array(3).fill(undefined)
      await bringTo(BROKER_MAIN, surviving)
      expect(await levels(), 'all are of today').toEqual(Array(3).fill(FEATURE_LEVEL_MAX))
      note(`upgraded after ${surviving.gaps.count('acked')} acked`)
      await bringTo(last.broker, surviving)
      expect(await levels(), 'all are of the release').toEqual(levelsOfLast)
    })
    expect(gaps.count('refused') + gaps.count('unknown'), 'no publish failed').toBe(0)
  },
)
