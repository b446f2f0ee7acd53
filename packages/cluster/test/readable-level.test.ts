import { FEATURE_LEVEL_MAX } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { readableLevelOf } from '../src/readable-level.js'
import { cluster, world } from './support/small-cluster.js'

test('a cluster can read the feature level that all its brokers can read, which they state in their registration', async () => {
  const { clock, leader, others, start } = await cluster()
  const readable = () => readableLevelOf(leader.node.replication.status)
  expect(readable().level).toBe(FEATURE_LEVEL_MAX)
  const [older] = others
  const disk = older!.crash()
  await clock.run(10_000)
  expect(readable()).toEqual({
    level: 1,
    reason: expect.stringMatching(/only 2 of 3 brokers are there|is away|not running or not reachable/),
  })
  const back = start(older!.node.id, disk, undefined, 1)
  await clock.run(5000)
  expect(readable()).toEqual({
    level: 1,
    reason: `${back.node.id} (@gomq/broker 0.0.0) reads up to 1, or is held there by --feature-level-max`,
  })
  expect(leader.node.replication.status.brokers).toContainEqual(
    expect.objectContaining({ id: back.node.id, featureLevelMax: FEATURE_LEVEL_MAX, featureLevelHeld: 1 }),
  )
  start(older!.node.id, back.crash())
  await clock.run(10_000)
  expect(readable().level).toBe(FEATURE_LEVEL_MAX)
})

test('a spare broker counts, because it may have to replace another at any time', async () => {
  const { clock, leader, start } = await cluster()
  start('d', undefined, undefined, 1)
  await clock.run(5000)
  expect(readableLevelOf(leader.node.replication.status)).toMatchObject({ level: 1, reason: /^d / })
})

test('a broker of the first release states no level, and can read level 1', async () => {
  const { clock, coordinator, start } = world()
  const [a] = ['a', 'b'].map((id) => start(id))
  await clock.run(4000)
  const client = coordinator.client(clock)
  const addresses = { tcp: 'c', http: '', replication: 'c' }
  void client.register({ id: 'c', storeId: 's', addresses, version: '0.1.0', isEmpty: true }, 5000)
  await clock.run(1500)
  expect(readableLevelOf(a!.node.replication.status)).toEqual({
    level: 1,
    reason: 'c (@gomq/broker 0.1.0) reads up to 1, or is held there by --feature-level-max',
  })
})
