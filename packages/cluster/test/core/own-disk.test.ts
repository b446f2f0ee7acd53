import { expect, test, vi } from 'vitest'
import type { DiskMeasures } from '../../src/core/disk-condition.js'
import { cluster } from '../support/small-cluster.js'

const disk = (syncMs: number, space: DiskMeasures['space'] = 'ample') => ({ syncMs, space })
const [SOUND, SLOW, LOW] = [disk(0), disk(300), disk(0, 'low')]
/** A broker of an earlier release sends no report. */
const OLD = undefined

/** @param disks  that of the leader first */
async function withDisks(...disks: readonly (DiskMeasures | undefined)[]) {
  const made = await cluster()
  const all = [made.leader, ...made.others]
  const set = (i: number, measures: DiskMeasures | undefined) => {
    all[i]!.node.health.condition = { waitMs: 0, stalledMs: 0, ...(measures && { measures }) }
  }
  for (const [i, measures] of disks.entries()) set(i, measures)
  const epoch = made.leader.node.leadingEpoch!
  return {
    ...made,
    set,
    elections: () => made.leading()!.node.leadingEpoch! - epoch,
    outOfSync: () => [0, 1, 2].filter((i) => !made.inSync().includes(all[i]!.node.id)),
  }
}

test.each([
  ['a nearly full leader hands over, and stays in sync', [LOW, SOUND, SOUND], 1, []],
  ['a full follower leaves', [SOUND, disk(0, 'none'), SOUND], 0, [1]],
  ['a slow leader hands over, and leaves', [SLOW, SOUND, SOUND], 1, [0]],
  ['a slow follower leaves', [SOUND, SOUND, SLOW], 0, [2]],
  ['a slow leader hands over once beside a nearly full follower', [SLOW, LOW, SOUND], 1, [0]],
  ['a slow leader does not hand over to nearly full followers', [SLOW, LOW, LOW], 0, []],
  ['one follower with space is no majority', [LOW, LOW, SOUND], 0, []],
  ['followers that are about to fill up do not take over', [LOW, disk(0, 'tight'), disk(0, 'tight')], 0, []],
  ['one quick disk is no majority', [SLOW, SLOW, SOUND], 0, []],
  ['three times as slow is not much slower', [disk(900), SLOW, SLOW], 0, []],
  ['short syncs are never slow', [disk(80), SOUND, SOUND], 0, []],
  ['an earlier release is not taken for quick', [SLOW, OLD, SOUND], 0, []],
  ['an earlier release is not taken to have space', [LOW, OLD, SOUND], 0, []],
])('R28: %s', async (_, disks, count, out) => {
  const { clock, elections, outOfSync } = await withDisks(...disks)
  await clock.run(15_000)
  expect([elections(), outOfSync()]).toEqual([count, out])
  await clock.run(15_000)
  expect([elections(), outOfSync()]).toEqual([count, out])
})

test('R28: disks that fill up a second apart cause no election, and do not delay one', async () => {
  const { clock, set, elections, leader } = await withDisks(LOW, SOUND, SOUND)
  await clock.run(1000)
  for (const i of [1, 2]) set(i, LOW)
  await clock.run(5000)
  expect(elections()).toBe(0)
  leader.crash()
  await clock.run(3000)
  expect(elections()).toBe(1)
})

test.each([0, 1])('R28: nearly full follower %i is named, and lets the other one lead', async (i) => {
  const { clock, set, leader, others, leading } = await withDisks(SOUND, SOUND, SOUND)
  set(1 + i, LOW)
  await clock.run(2000)
  expect(leader.node.replication.status.problem).toContain(`on ${others[i]!.node.id}, the disk is nearly full`)
  leader.crash()
  await clock.run(3000)
  expect(leading()?.node.id).toBe(others[1 - i]!.node.id)
})

test('R28: a disk leaves and returns only after a lasting change', async () => {
  const { clock, set, outOfSync } = await withDisks(SOUND, SOUND, SOUND)
  for (const [measures, forMs, out] of [
    [SLOW, 9000, []],
    [SLOW, 3000, [1]],
    [disk(80), 25_000, [1]],
    [SOUND, 18_000, [1]],
    [SOUND, 4000, []],
  ] as const) {
    set(1, measures)
    await clock.run(forMs)
    expect(outOfSync()).toEqual(out)
  }
})

test('R28: a slow follower returns at once if the majority needs it', async () => {
  const { clock, others, outOfSync } = await withDisks(SOUND, SLOW, SOUND)
  await clock.run(15_000)
  others[1]!.crash()
  await clock.run(2000)
  expect(outOfSync()).toEqual([2])
})

test('R28: followers that save an epoch slowly cause one election, and the leader blames the disk', async () => {
  const { clock, leader, others, elections } = await withDisks(SOUND, SOUND, SOUND)
  for (const { node } of others) node.records.pause = () => clock.sleep(4500)
  leader.crash()
  let problems = ''
  for (let i = 0; i < 60; i++) {
    await clock.run(500)
    problems += others.map(({ node }) => node.replication.status).find(({ role }) => role === 'leader')?.problem
  }
  expect(elections()).toBe(1)
  expect(problems).toContain('waits for its disk. Bring back the missing brokers too')
  expect(problems).not.toContain('network')
})

test('R28: a full leader goes on serving while no successor can be elected', async () => {
  const { clock, brokers, set, leader } = await withDisks(SOUND, SOUND, SOUND)
  for (const { client } of brokers) client.faults.isUnreachable = true
  await clock.run(6000)
  const removeLeader = vi.spyOn(leader.client, 'removeLeader')
  set(0, LOW)
  await clock.run(5000)
  expect(leader.node.isServing).toBe(true)
  expect(removeLeader).not.toHaveBeenCalled()
})
