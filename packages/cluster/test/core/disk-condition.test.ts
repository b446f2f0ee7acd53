import type { Offset } from '@gomq/protocol'
import { expect, test } from 'vitest'
import { cluster } from '../support/small-cluster.js'

const SOUND = { waitMs: 0, stalledMs: 0 }
const SLOW = { waitMs: 4000, stalledMs: 0 }
const DAMAGED = { ...SOUND, fault: 'the log is damaged' }
const hung = (ms: number) => ({ waitMs: ms, stalledMs: ms, fault: 'the disk hangs' })

test.each([
  ['a disk that hangs hands over once', hung(5000), [SOUND, SOUND], 1],
  ['leadership stays if all disks are slow', hung(8000), [SLOW, SLOW], 0],
  ['a disk that hangs much longer than slow ones hands over', hung(8500), [SLOW, SLOW], 1],
  ['one quick disk is no majority', hung(9000), [SOUND, hung(9000)], 0],
  ['a damaged log hands over to the sound one, if that is the first', DAMAGED, [SOUND, DAMAGED], 1],
  ['a damaged log hands over to the sound one, if that is the second', DAMAGED, [DAMAGED, SOUND], 1],
  ['leadership stays if all logs are damaged', DAMAGED, [DAMAGED, DAMAGED], 0],
])('R28: %s', async (_, own, ofOthers, elections) => {
  const { clock, leader, others, leading } = await cluster()
  const epoch = leader.node.leadingEpoch!
  for (const [i, { node }] of others.entries()) node.health.condition = ofOthers[i]!
  await clock.run(1000)
  leader.node.health.condition = own
  await clock.run(20_000)
  expect(leading()!.node.leadingEpoch).toBe(epoch + elections)
  expect(leading() === leader).toBe(elections === 0)
})

test('R28: the leader names the fault of a follower, which leads only if no other broker does', async () => {
  const { clock, leader, others, leading } = await cluster()
  for (const { node } of others) node.health.condition = DAMAGED
  await clock.run(1000)
  expect(leader.node.replication.status.problem).toMatch(/^on ., the log is damaged/)
  leader.crash()
  await clock.run(3000)
  expect(leading()).toBeUndefined()
  await clock.run(10_000)
  expect(leading()).toBeDefined()
})

test.each([false, true])('R28: an in-sync copy gives batches unless it is being filled: %s', async (isFilling) => {
  const { clock, leader, others, start } = await cluster()
  const sources = others[1]!.node.copySources()
  leader.crash()
  const disk = others[0]!.crash()
  others[1]!.node.health.condition = DAMAGED
  start(others[0]!.node.id, { ...disk, record: { ...disk.record!, isFilling } })
  await clock.run(200)
  const answers = Promise.all(sources.map((source) => source(0 as Offset, 1)))
  await clock.run(20_000)
  expect((await answers).filter((copy) => copy !== undefined)).toHaveLength(isFilling ? 0 : 1)
})

test('R28: a follower that cannot save a new epoch blames its disk, not the network', async () => {
  const { clock, leader, others, start } = await cluster()
  const { node } = others[0]!
  node.records.pause = () => new Promise(() => undefined)
  const { asked, done } = node.saveProgress()
  expect([asked, done > 0]).toEqual([done, true])
  start(leader.node.id, leader.crash())
  await clock.run(20_000)
  expect(node.saveProgress().asked).toBe(node.saveProgress().done + 1)
  expect(node.replication.status.problem).toContain('waits for its own disk')
})

test('R28: the new leader names the hung disk of the old one, until that broker is gone', async () => {
  const { clock, leader, leading, inSync } = await cluster()
  leader.node.records.pause = () => new Promise(() => undefined)
  leader.node.health.condition = hung(5000)
  await clock.run(20_000)
  expect(leading()!.node.replication.status.problem).toBe(`on ${leader.node.id}, the disk hangs`)
  expect(inSync()).not.toContain(leader.node.id)
  leader.crash()
  await clock.run(10_000)
  expect(leading()!.node.replication.status.problem).toContain('is missing')
})

test('R28: a leader whose reads hang hands over to followers that lag because it sends them nothing', async () => {
  const { clock, leader, others, leading } = await cluster()
  leader.node.log.readForMember = () => new Promise(() => undefined)
  leader.node.append(1, 1)
  await clock.run(5000)
  expect(leading()).toBe(leader)
  leader.node.health.condition = hung(5000)
  await clock.run(2000)
  expect(others.map(({ node }) => node.id)).toContain(leading()!.node.id)
  const end = leading()!.node.append(2, 1)
  await clock.run(5000)
  expect(leading()!.node.log.highWatermark).toBe(end)
})
