import { expect, test } from 'vitest'
import { CompactionReports } from '../src/compaction-reports.js'
import type { Replica } from '../src/core/replica.js'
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

test('a member of an earlier release keeps no tombstones', async () => {
  expect(await (await compacted(30, 20)).known()).toEqual([20, 20])
})

test('a leader of an earlier release keeps no tombstones', async () => {
  const { others, logs } = await compacted(30, 20)
  const view = { leader: { id: 'old' }, brokers: [{ id: 'old', featureLevelMax: 7 }] }
  new CompactionReports(others[0]!.node.log, () => undefined).handleTick({ view } as unknown as Replica)
  expect(logs[1]!.clusterTo).toBe(20)
})
