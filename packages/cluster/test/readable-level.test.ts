import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { cluster, world } from './support/small-cluster.js'

test('a cluster can read the feature level that all its brokers can read, which they state in their registration', async () => {
  const { clock, leader, others, start } = await cluster()
  const readable = () => leader.node.replication.readableLevel
  expect(readable().level).toBe(FEATURE_LEVEL_MAX)
  const [older] = others
  const disk = older!.crash()
  await clock.run(10_000)
  expect(readable().level).toBe(FEATURE_LEVEL_MAX)
  const back = start(older!.node.id, disk, undefined, 1)
  await clock.run(5000)
  expect(readable()).toEqual({
    level: 1,
    reason: `${back.node.id} (@gomq/broker 0.0.0) reads up to 1, or is held there by --feature-level-max`,
  })
  expect(leader.node.replication.status.brokers).toContainEqual(
    expect.objectContaining({ id: back.node.id, featureLevelMax: FEATURE_LEVEL_MAX, featureLevelHeld: 1 }),
  )
  const held = back.crash()
  await clock.run(10_000)
  expect(readable()).toEqual({
    level: 1,
    reason: `${back.node.id} cannot be asked (not running or not reachable), and has last allowed 1`,
  })
  start(older!.node.id, held)
  await clock.run(10_000)
  expect(readable().level).toBe(FEATURE_LEVEL_MAX)
})

test('a spare broker counts, because it may have to replace another at any time', async () => {
  const { clock, leader, start } = await cluster()
  start('d', undefined, undefined, 1)
  await clock.run(5000)
  expect(leader.node.replication.readableLevel).toMatchObject({ level: 1, reason: /^d / })
})

test.each([
  { version: '0.1.0' },
  { version: '0.12.0', featureLevelMax: 11 },
  { version: '0.12.0', featureLevelMax: 10, featureLevelReadable: 11 },
])('a broker does not start beside %j, and those that run already go on', async (levels) => {
  const { clock, coordinator, start, failures } = world()
  const [a] = ['a', 'b'].map((id) => start(id))
  await clock.run(4000)
  const addresses = { tcp: 'c', http: '', replication: 'c' }
  void coordinator.client(clock).register({ id: 'c', storeId: 's', addresses, ...levels, isEmpty: true }, 60_000)
  await clock.run(1500)
  expect([a!.node.replication.readableLevel.level, failures]).toEqual([levels.featureLevelMax ?? 1, []])
  start('d')
  await clock.run(1500)
  expect(failures).toEqual([
    expect.stringContaining(`cannot run beside c (@gomq/broker ${levels.version}); upgrade the cluster to 0.13.0`),
  ])
  expect(
    coordinator.store
      .view()
      .brokers.map(({ id }) => id)
      .sort(),
  ).toEqual(['a', 'b', 'c'])
})

test('a broker starts beside one that is only held at a low level, and beside its own registration of an old release', async () => {
  const { clock, coordinator, start, failures } = world()
  const addresses = { tcp: 'a', http: '', replication: 'a' }
  const old = { id: 'a', storeId: 'store-a', addresses, version: '0.10.0', featureLevelMax: 10, isEmpty: true }
  start('b', undefined, undefined, 1)
  await clock.run(1500)
  void coordinator.client(clock).register(old, 5000)
  await clock.run(1000)
  start('a')
  await clock.run(1500)
  expect(failures).toEqual([])
})

test('a broker that is too old and returns does not get in sync until it is upgraded, and the leader says why', async () => {
  const { clock, coordinator, leader, others, start, failures } = await cluster()
  const { id } = others[0]!.node
  const isInSync = () => coordinator.store.view().inSync!.members.some((member) => member.id === id)
  const disk = others[0]!.crash()
  await clock.run(10_000)
  const old = start(id, disk, undefined, undefined, undefined, id, 11)
  await clock.run(20_000)
  expect([isInSync(), leader.node.isServing, failures]).toEqual([false, true, []])
  expect(leader.node.replication.status.problem).toMatch(new RegExp(`^too old .*: ${id} .*; upgrade each to 0.13.0`))
  start(id, old.crash(), undefined, 11)
  await clock.run(20_000)
  expect([isInSync(), leader.node.replication.status.problem, failures]).toEqual([true, undefined, []])
})

test('each broker warns once whenever a broker that is too old joins', async () => {
  const { clock, coordinator, brokers } = await cluster()
  const addresses = { tcp: 'd', http: '', replication: 'd' }
  const old = { id: 'd', storeId: 'store-d', addresses, version: '0.12.0', featureLevelMax: 11, isEmpty: true }
  for (const joins of [1, 2]) {
    void coordinator.client(clock).register(old, 5000)
    await clock.run(10_000)
    for (const { node } of brokers)
      expect(node.warnings.filter((warning) => warning.startsWith('too old'))).toEqual(
        Array(joins).fill(expect.stringContaining('d (@gomq/broker 0.12.0)')),
      )
  }
})

test('a running broker ends if its leader is too old', async () => {
  const { clock, coordinator, leader, failures } = await cluster()
  const registered = coordinator.store.view().brokers.find(({ id }) => id === leader.node.id)!
  void coordinator.client(clock).register({ ...registered, version: '0.12.0', featureLevelMax: 11 }, 60_000)
  await clock.run(1500)
  expect(failures).toEqual(Array(2).fill(expect.stringContaining(`beside ${leader.node.id} (@gomq/broker 0.12.0)`)))
})

test('an absent broker that has last run a release before 0.10.0 counts as one of the first release', async () => {
  const { clock, coordinator, leader, others } = await cluster()
  others[0]!.crash()
  await clock.run(10_000)
  const last = coordinator.store.view().copies.find(({ id }) => id === others[0]!.node.id)!
  const { address: _, featureLevelMax: __, modRevision: revision, ...mark } = last
  coordinator.store.markCopy({ mark, revision, gone: [] })
  await clock.run(2000)
  expect(leader.node.replication.readableLevel.level).toBe(1)
})

test('a retired broker does not count when its replacement is away', async () => {
  const { clock, leader, others, start } = await cluster()
  const held = start(others[0]!.node.id, others[0]!.crash(), undefined, 3)
  await clock.run(10_000)
  held.crash()
  const replacement = start('d', undefined, undefined, 5)
  await clock.run(10_000)
  replacement.crash()
  await clock.run(10_000)
  expect(leader.node.replication.readableLevel.level).toBe(5)
})

test('a broker that a new cluster has never seen counts at the level of its founders', async () => {
  const { clock, start } = world()
  const [a, b] = [start('a'), start('b', undefined, undefined, 5)]
  await clock.run(4000)
  start('b', b.crash())
  await clock.run(10_000)
  expect(a.node.replication.readableLevel).toEqual({ level: 5, reason: 'only 2 of 3 brokers are there' })
})

test('after etcd was wiped, the broker that recovers the cluster is its founder', async () => {
  const { clock, coordinator, brokers, leader, end, start } = await cluster()
  const disks = brokers.map((broker) => broker.crash())
  coordinator.wipe()
  const recovery = { word: { end, epoch: 1 }, onDone: () => {} }
  const { node } = start(leader.node.id, disks[brokers.indexOf(leader)], recovery)
  start('d')
  await clock.run(8000)
  expect(node.replication.readableLevel.level).toBe(FEATURE_LEVEL_MAX)
})
