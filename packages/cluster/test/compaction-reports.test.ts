import { expect, test, vi } from 'vitest'
import { BUSY_MS_MAX } from '../src/limits.js'
import { cluster } from './support/small-cluster.js'

/** A cluster whose leader and members have compacted up to these offsets. Further members report nothing. */
async function compacted(...offsets: number[]) {
  const made = await cluster()
  const logs = offsets.map((compactedTo, i) => {
    const compaction = {
      compactedTo,
      clusterTo: -1,
      handleClusterCompacted(to: number | undefined) {
        this.clusterTo = to ?? this.clusterTo
      },
    }
    return Object.assign([made.leader, ...made.others][i]!.node.log, { compaction }).compaction
  })
  const known = async () => {
    await made.clock.run(20_000)
    return logs.map(({ clusterTo }) => clusterTo)
  }
  return { ...made, logs, known }
}

test('each broker of an idle cluster learns how far all are compacted', async () => {
  const { logs, known } = await compacted(0, 20, 30)
  expect(await known()).toEqual([0, 0, 0])
  logs[0]!.compactedTo = 40
  expect(await known()).toEqual([20, 20, 20])
})

test.each(['leader', 'member'])('a %s that is gone keeps no tombstones', async (role) => {
  const { leader, others, known } = await compacted(role === 'leader' ? 10 : 30, 20, 40)
  await known()
  const gone = role === 'leader' ? leader : others[0]!
  gone.crash()
  expect((await known())[2]).toBe(role === 'leader' ? 20 : 30)
})

test('a member that reports no compaction keeps no tombstones', async () => {
  expect(await (await compacted(30, 20)).known()).toEqual([20, 20])
})

/** A member returns with all records. Another broker has removed tombstones below 30, and it is compacted up to 20. */
async function returned(remover: 'leader' | 'member', offsets = [40, 40, 20]) {
  const made = await compacted(...offsets)
  const { leader, others, logs, known, start } = made
  const disk = others[1]!.crash()
  Object.assign((remover === 'leader' ? leader : others[0]!).node.log, { removedTombstones: { to: 30, version: 1 } })
  await known()
  const { node } = start(others[1]!.node.id, disk)
  Object.assign(node.log, { compaction: logs[2] })
  await known()
  return { ...made, node }
}

test.each(['leader', 'member'] as const)(
  '[R21] a copy joins only without the values whose tombstones a %s has removed',
  async (remover) => {
    const { inSync, logs, known, node } = await returned(remover)
    expect(inSync()).not.toContain(node.id)
    logs[2]!.compactedTo = 30
    await known()
    expect(inSync()).toContain(node.id)
  },
)

test('[R21] a copy that is needed for a majority joins even if its compaction has failed', async () => {
  const { inSync, others, known, node } = await returned('leader')
  others[0]!.crash()
  await known()
  expect(inSync()).toContain(node.id)
})

test('[R21] a copy is asked to compact until it has, even if it has never compacted', async () => {
  const { node } = await returned('leader', [40, 40, 0])
  expect(node.compactionsAsked.slice(0, 2)).toEqual([30, 30])
})

test('without compaction a copy joins, whatever the leader assumes of segments that others have cleaned', async () => {
  const { inSync, node } = await returned('leader', [0, 0, 0])
  expect([inSync().length, node.compactionsAsked]).toEqual([3, [30]])
})

test.each([true, false])(
  '[R21] a returning copy compacts before it gets records; majority: %s',
  async (hasMajority) => {
    // No policy compacts any more.
    const { leader, others, known, start, inSync, clock } = await compacted(0, 0, 0)
    // The copy has this record, but does not store that it has committed.
    const ownEnd = leader.node.append(21, 2)
    await clock.run(50)
    const disk = others[1]!.crash()
    Object.assign(leader.node.log, { removedTombstones: { to: 30, version: 1 } })
    await known()
    if (!hasMajority) others[0]!.crash()
    const end = leader.node.append(22, 2)
    const { node } = start(others[1]!.node.id, disk)
    let finish!: () => void
    node.compacting = new Promise((resolve) => (finish = resolve))
    await clock.run(2 * BUSY_MS_MAX)
    expect([node.log.highWatermark, node.log.logEndOffset]).toEqual([ownEnd, ownEnd])
    expect(node.replication.status.outage?.reason).toEqual(
      hasMajority ? undefined : expect.stringContaining('compacts its log'),
    )
    finish()
    await known()
    expect([inSync().includes(node.id), node.log.highWatermark, node.replication.status.outage]).toEqual([
      true,
      end,
      undefined,
    ])
  },
)

test('[R28] a returning copy that cannot replay its log, and so cannot compact it, is refilled', async () => {
  const { leader, others, known, start, clock } = await compacted(0, 0, 0)
  leader.node.append(21, 2)
  await clock.run(50)
  const disk = others[1]!.crash()
  Object.assign(leader.node.log, { removedTombstones: { to: 30, version: 1 } })
  Object.assign(leader.node.health.condition, { logBytes: 1000 })
  await known()
  const { node } = start(others[1]!.node.id, disk)
  node.compacting = new Promise(() => undefined)
  const reset = vi.spyOn(node.log, 'reset')
  await clock.run(1000)
  expect([node.compactionsAsked, reset.mock.calls]).toEqual([[30], []])
  Object.assign(node.health.condition, { measures: { space: 'ample', syncMs: 0, needsRefill: true } })
  await clock.run(4000)
  expect(reset).toHaveBeenLastCalledWith(0)
})

test('a copy that was compacted far enough follows at once', async () => {
  // The one request comes with the leader's first report.
  expect((await returned('leader', [40, 40, 30])).node.compactionsAsked).toEqual([30])
})

test('a copy in sync does not compact when another broker begins to lead', async () => {
  const { leader, others, known, leading } = await compacted(0, 0, 0)
  for (const { node } of others) Object.assign(node.log, { removedTombstones: { to: 30, version: 1 } })
  leader.crash()
  await known()
  expect(leading()).toBeDefined()
  expect(others.flatMap(({ node }) => node.compactionsAsked)).toEqual([])
})

test('a copy compacts first for the tombstones of another member, and then reports outages as usual', async () => {
  const { leader, others, known, start } = await compacted(40, 40, 0)
  const disk = others[1]!.crash()
  Object.assign(others[0]!.node.log, { removedTombstones: { to: 30, version: 1 } })
  await known()
  const { node } = start(others[1]!.node.id, disk)
  leader.node.ownOutage = { publishes: 'refused', reason: 'the disk is full' }
  await known()
  expect(node.compactionsAsked).toEqual([30])
  expect(node.replication.status.outage?.reason).toContain('the disk is full')
})

test.each([
  ['member', 30],
  ['leader', 35],
] as const)('[R21] a copy compacts for the tombstones of a %s that is gone', async (role, first) => {
  const { leader, others, logs, known, start, inSync } = await compacted(35, 35, 20)
  const [remover, disk] = [role === 'leader' ? leader : others[0]!, others[1]!.crash()]
  Object.assign(remover.node.log, { removedTombstones: { to: 30, version: 1 } })
  await known()
  remover.crash()
  await known()
  const { node } = start(others[1]!.node.id, disk)
  Object.assign(node.log, { compaction: logs[2] })
  await known()
  expect(inSync()).toContain(node.id)
  expect([node.compactionsAsked[0], node.compactionsAsked.at(-1)]).toEqual([first, 35])
  // No policy compacts any more.
  for (const log of logs) log.compactedTo = 0
  await known()
  node.compactionsAsked.length = 0
  await known()
  expect(node.compactionsAsked).toEqual([])
})
