import { describe, expect, it } from 'vitest'
import { cluster, world } from './support/small-cluster.js'

describe('publishes', () => {
  it('commit while two of three brokers are in sync, as every broker reports', async () => {
    const { clock, leader, others } = await cluster()
    expect([leader, ...others].map(outage)).toEqual([undefined, undefined, undefined])
    others[0]!.crash()
    await clock.run(1000)
    expect([leader, others[1]!].map(outage)).toEqual([undefined, undefined])
  })

  it('wait while the leader is alone, until another broker is back and in sync', async () => {
    const { clock, leader, others, start } = await cluster()
    const [disk] = others.map((other) => other.crash())
    await clock.run(4000)
    expect(outage(leader)).toEqual({
      publishes: 'waiting',
      reason: `nothing commits: 2 of 3 brokers must be in sync, and only ${leader.node.id} is. Start the other brokers, or repair the network to them`,
    })
    const back = start(others[0]!.node.id, disk)
    await clock.run(3000)
    expect([leader, back].map(outage)).toEqual([undefined, undefined])
  })

  it('wait if the leader is gone and one broker is left', async () => {
    const { clock, leader, others } = await cluster()
    leader.crash()
    others[0]!.crash()
    await clock.run(10_000)
    expect(outage(others[1]!)).toMatchObject({ publishes: 'waiting', reason: expect.stringContaining('only') })
  })

  it('wait if no broker reaches the coordinator and a follower is silent, and members report that, too', async () => {
    const { clock, network, brokers, leader, others } = await cluster()
    for (const { client } of brokers) client.faults.isUnreachable = true
    await clock.run(6000)
    expect(brokers.map(outage)).toEqual([undefined, undefined, undefined])
    network.cut(others[0]!.node.id, leader.node.id)
    await clock.run(5000)
    const reason = expect.stringMatching(`${leader.node.id} leads, and cannot renew its lease.* for \\d+ s`)
    for (const broker of [leader, others[1]!]) expect(outage(broker)).toEqual({ publishes: 'waiting', reason })
    network.healAll()
    for (const { client } of brokers) client.faults.isUnreachable = false
    await clock.run(4000)
    expect(brokers.map(outage)).toEqual([undefined, undefined, undefined])
  })

  it('wait before the cluster has formed', async () => {
    const { clock, start } = world()
    const alone = start('a')
    await clock.run(2000)
    expect(outage(alone)).toMatchObject({ publishes: 'waiting', reason: expect.stringContaining('forms when 2') })
  })

  it("are refused at every broker while the leader's disk is full", async () => {
    const { clock, brokers, leader } = await cluster()
    const full = { publishes: 'refused', reason: 'the disk is full' } as const
    leader.node.ownOutage = full
    await clock.run(500)
    expect(brokers.map(outage)).toEqual([full, full, full])
    leader.node.ownOutage = undefined
    await clock.run(500)
    expect(brokers.map(outage)).toEqual([undefined, undefined, undefined])
  })
})

function outage({ node }: Awaited<ReturnType<typeof cluster>>['leader']) {
  return node.replication.status.outage
}
