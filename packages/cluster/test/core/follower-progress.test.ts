import type { Offset } from '@gomq/protocol'
import { expect, it, vi } from 'vitest'
import { cluster } from '../support/small-cluster.js'

/** A follower returns after it has missed some messages. `remove` makes the leader lose a tombstone among them. */
async function returning() {
  const { clock, leader, others, end, start, inSync, failures } = await cluster()
  const disk = others[0]!.crash()
  for (let message = 21; message <= 30; message++) leader.node.append(message, 2)
  await clock.run(5000)
  const back = start(others[0]!.node.id, disk)
  const { log } = back.node
  const reset = vi.spyOn(log, 'reset')
  const read = vi.spyOn(leader.node.log, 'readForMember')
  const remove = (beyond: number) =>
    Object.assign(leader.node.log, { removedTombstones: { to: end + beyond, version: 1 } })
  const wasRebuilt = async () => {
    await clock.run(10_000)
    expect([inSync().length, failures, log.logStartOffset, log.logEndOffset]).toEqual([3, [], 0, end + 20])
    return reset.mock.calls.length > 0
  }
  return { remove, wasRebuilt, read, reset, clock, outage: () => back.node.replication.status.outage }
}

it.each([
  ['is rebuilt if it ends below a removed tombstone', 1, true],
  ['is kept if it has all removed tombstones', 0, false],
])('a copy %s', async (_, beyond, isRebuilt) => {
  const { remove, wasRebuilt } = await returning()
  remove(beyond)
  expect(await wasRebuilt()).toBe(isRebuilt)
})

it('a copy is rebuilt if a tombstone is removed while it catches up', async () => {
  const { remove, wasRebuilt, read } = await returning()
  read.mockImplementationOnce((from: Offset, bytesMax) => remove(5).readForMember(from, bytesMax))
  expect(await wasRebuilt()).toBe(true)
})

it('a copy reports no outage while its disk empties it', async () => {
  const { remove, reset, clock, outage } = await returning()
  remove(1)
  reset.mockReturnValue(new Promise(() => undefined))
  for (let i = 0; i < 100 && reset.mock.calls.length === 0; i++) await clock.run(100)
  expect([reset.mock.calls.length, outage()]).toEqual([1, undefined])
})
