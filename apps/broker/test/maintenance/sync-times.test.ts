import { VirtualClock } from '@gomq/cluster/testing'
import { SeededRandom } from '@gomq/protocol/testing'
import { SimDisk } from '@gomq/storage/testing'
import { expect, test } from 'vitest'
import { SyncTimes } from '../../src/maintenance/sync-times.js'

/** @param turnMs  how long a turn of the event loop takes */
async function synced(durationsMs: readonly number[], turnMs = 0) {
  const clock = new VirtualClock()
  const disk = new SimDisk(new SeededRandom(1))
  const fs = disk.mount()
  await fs.makeDirectory('data')
  const progress = { asked: 0, done: 0 }
  const schedule = (delayMs: number, run: () => void) => clock.schedule(Math.max(delayMs, turnMs), run)
  const scheduler = { nowMs: () => clock.nowMs(), schedule }
  const times = new SyncTimes({ fs, directory: 'data', scheduler, progress: () => progress })
  for (const durationMs of durationsMs) {
    progress.asked++
    times.handleSyncing()
    await clock.run(durationMs)
    progress.done++
    await clock.run(1000)
  }
  const idle = async () => {
    for (let i = 0; i < 20; i++) {
      times.check()
      await clock.run(500)
    }
  }
  return { times, disk, fs, idle }
}

test.each([
  ['one sync says nothing', [310], 0, undefined],
  ['one long sync does not count', [1, 4000, 1], 0, 0],
  ['every other sync counts', [310, 1, 310, 1], 0, 300],
  ['old syncs are forgotten', [310, 310, 1, 1, 1, 1], 0, 0],
  ['a busy event loop is not blamed on the disk', [810, 810, 810], 400, 40],
])('R28: %s', async (_, durationsMs, turnMs, syncMs) => {
  expect((await synced(durationsMs, turnMs)).times.syncMs).toBe(syncMs)
})

test('R28: an idle broker tests a slow disk until it has recovered, and leaves no file', async () => {
  const { times, disk, fs, idle } = await synced([310, 310])
  await idle()
  expect([times.syncMs, await fs.list('data')]).toEqual([0, []])
  let operations = 0
  disk.onOperation = () => void operations++
  await idle()
  expect(operations).toBe(0)
})
