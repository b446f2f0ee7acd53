import { describe, expect, it } from 'vitest'
import type { StoredLog } from '../src/testing/memory-replica-log.js'
import { type Disk, SKIPPED_OFFSETS } from './support/node.js'
import { cluster, world } from './support/small-cluster.js'

type World = ReturnType<typeof world>

const empty = (id: string): Disk => ({ log: { storeId: `new-${id}` }, record: undefined, snapshot: undefined })

/** A log with 20 messages that belongs to no cluster. */
async function restored(): Promise<Disk> {
  const { log, snapshot } = (await cluster()).leader.crash()
  return { log: { ...(log as StoredLog), storeId: 'restored' }, record: undefined, snapshot }
}

/** Expects that the three brokers commit, and that all have the restored records. Used offsets are skipped. */
async function expectStarted({ clock, failures }: World, brokers: ReturnType<World['start']>[], disk: Disk) {
  await clock.run(10_000)
  const end = brokers.find(({ node }) => node.isServing)!.node.append(300, 1)
  await clock.run(1000)
  const { entries } = disk.log as StoredLog
  expect([failures, brokers.map(({ node }) => node.log.highWatermark)]).toEqual([[], [end, end, end]])
  expect(end).toBeGreaterThan(SKIPPED_OFFSETS)
  for (const broker of brokers)
    expect((broker.crash().log as StoredLog).entries.slice(0, entries.length)).toEqual(entries)
}

describe('[R27] the bootstrap node', () => {
  it('is awaited by empty brokers, and forms the cluster with them even if its id is the last', async () => {
    const { clock, start, coordinator } = world('z')
    const [a] = ['a', 'b', 'c'].map((id) => start(id))
    await clock.run(10_000)
    expect(coordinator.store.view().cluster).toBeUndefined()
    expect(a!.node.replication.status.problem).toContain('only z may begin')
    start('z')
    await clock.run(5000)
    expect(coordinator.store.view().leader).toBeDefined()
  })

  it('is the only broker whose restored log begins the cluster', async () => {
    const [{ clock, start, coordinator, failures }, disk] = [world('a'), await restored()]
    start('b', disk)
    start('c')
    await clock.run(10_000)
    expect(coordinator.store.view().cluster).toBeUndefined()
    start('a')
    await clock.run(10_000)
    expect(failures).toEqual([expect.stringContaining('start this broker with an empty one')])
  })

  it('begins the cluster with a restored log, also if it crashes at any moment of that', async () => {
    const disk = await restored()
    for (let crashMs = 1; crashMs < 80; crashMs += 3) {
      const made = world('a')
      const others = ['b', 'c'].map((id) => made.start(id))
      await made.clock.run(3000)
      const first = made.start('a', disk)
      await made.clock.run(crashMs)
      const again = made.start('a', first.crash())
      await expectStarted(made, [again, ...others], disk)
    }
  })

  it('replaces a cluster only when every broker that was in sync is back with an empty disk', async () => {
    const [made, disk] = [await cluster('a'), await restored()]
    const { clock, start, brokers, coordinator } = made
    for (const broker of brokers) broker.crash()
    const before = coordinator.store.view().inSync
    const two = [start('a', disk), start('b', empty('b'))]
    await clock.run(30_000)
    expect(coordinator.store.view().inSync).toEqual(before)
    expect(two[0]!.node.replication.status.problem).toContain('newer messages at c.')
    await expectStarted(made, [...two, start('c', empty('c'))], disk)
  })

  it('begins another cluster, which a copy of the replaced one does not join', async () => {
    const [made, disk] = [await cluster('a'), await restored()]
    const { clock, start, brokers, failures, inSync } = made
    const old = brokers[2]!.crash()
    await clock.run(10_000)
    for (const broker of brokers.slice(0, 2)) broker.crash()
    start('b', empty('b'))
    await clock.run(10_000)
    start('a', disk)
    await clock.run(10_000)
    start('c', old)
    await clock.run(10_000)
    expect([inSync(), failures]).toEqual([['a', 'b'], [expect.stringContaining('belongs to the cluster')]])
  })

  it.each(['in sync', 'behind'])('does not replace a cluster of which a copy runs that is %s', async (state) => {
    const [{ clock, start, brokers, coordinator }, disk] = [await cluster('a'), await restored()]
    await clock.run(5000)
    const kept = brokers[2]!.crash()
    if (state === 'behind') await clock.run(10_000)
    for (const broker of brokers.slice(0, 2)) broker.crash()
    const before = coordinator.store.view().inSync!.members
    start('c', kept)
    await clock.run(10_000)
    const { node } = start('a', disk)
    start('b', empty('b'))
    await clock.run(30_000)
    expect(node.replication.status.problem).toContain('c has the log of a cluster of this name')
    expect([node.records.saved, before.length]).toEqual([undefined, state === 'behind' ? 2 : 3])
    expect(coordinator.store.view().inSync!.members).not.toContainEqual({ id: 'a', storeId: 'restored' })
  })
})
