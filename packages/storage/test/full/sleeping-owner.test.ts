import { nextOffsetOf, type Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { expect, test } from 'vitest'
import { createCleaner } from '../../src/cleaning/cleaner.js'
import { fencedFileSystem } from '../../src/fenced-file-system.js'
import type { FileSystem } from '../../src/file-system.js'
import type { Log } from '../../src/log.js'
import { loadSnapshot, writeSnapshot } from '../../src/snapshot.js'
import { appendBatches, contentsOf, described } from '../support/log-contents.js'
import { locationOf, openSimLog, settle, simDisk } from '../support/open-sim-log.js'
import { sleepingFiles } from '../support/sleeping-files.js'

/** Enough for about ten batches. */
const SEGMENT_BYTES = 1500

const snapshotAt = (fs: FileSystem, offset: Offset) =>
  writeSnapshot({
    ...{ fs, directory: 'data', crc32, beginOffset: offset },
    endOffset: () => offset,
    entries: [new Uint8Array(300).fill(offset)],
  })

/**
 * Does everything that a broker does in its directory: appends, begins new segments, writes snapshots, cleans, moves
 * the start, truncates and closes.
 */
async function live(fs: FileSystem, handleAcked: (batches: Uint8Array[]) => void): Promise<void> {
  const written: Uint8Array[] = []
  let handleAllSynced: () => void = () => undefined
  const { log } = await openSimLog(simDisk(), {
    fs,
    segmentBytes: SEGMENT_BYTES,
    zeroAheadBytes: 600,
    onSynced: (offset) => {
      handleAcked(written.filter((batch) => nextOffsetOf(batch) <= offset))
      if (offset === log.logEndOffset) handleAllSynced()
    },
    onFailure: () => handleAllSynced(),
  })
  const append = async (count: number, topic: string) => {
    const allSynced = new Promise<void>((resolve) => (handleAllSynced = resolve))
    written.push(...appendBatches(log, count, { topic }))
    await allSynced
  }
  await append(1, 'a')
  await append(40, 'b')
  log.setHighWatermark(log.syncedOffset)
  await snapshotAt(fs, log.highWatermark)
  await log.requireSnapshotFrom(log.sealedSegments[1]!.endOffset)
  const policy = {
    filter: 'b',
    maxAgeMs: null,
    maxBytes: null,
    maxCount: 1,
    isAckedRemoved: false,
    isCompacted: false,
    tombstoneMs: 0,
  }
  const rules = {
    rules: [{ policy, before: log.sealedSegments[1]!.baseOffset }],
    nowMs: 0,
    cleanableTo: log.highWatermark,
    pinned: new Float64Array(0),
  }
  await createCleaner({ fs, crc32, segmentBytes: SEGMENT_BYTES }).clean(log, rules as never, 1e9)
  await append(3, 'c')
  // A truncation discards acknowledged records above its offset.
  written.splice(-3)
  handleAcked([...written])
  await log.truncate(log.highWatermark)
  await append(30, 'd')
  await log.close()
}

async function synced(log: Log): Promise<void> {
  for (let i = 0; i < 50 && log.syncedOffset < log.logEndOffset; i++) await settle()
  expect(log.syncedOffset).toBe(log.logEndOffset)
}

test('an owner that is suspended in any call, and continues after another one has taken over the directory, damages nothing', async () => {
  let isDone = false
  let sleepAt = 1
  for (; !isDone; sleepAt++) {
    const at = `asleep in call ${sleepAt}`
    const disk = simDisk(sleepAt)
    const sleeper = sleepingFiles(disk.mount(), sleepAt)
    let acked: Uint8Array[] = []
    const life = live(fencedFileSystem(sleeper.fs), (batches) => (acked = batches)).then(
      () => undefined,
      (error: unknown) => error,
    )
    isDone = await Promise.race([sleeper.asleep.then(() => false), life.then(() => true)])
    if (isDone) expect(await life, 'what the program itself ends with').toBeUndefined()
    await settle()
    disk.takeLock('data')
    const fs = fencedFileSystem(disk.mount())
    const next = await openSimLog(disk, { fs, segmentBytes: SEGMENT_BYTES })
    const before = await contentsOf(next.log)
    const mine = appendBatches(next.log, 20, { topic: 'next' }).map(described)
    await synced(next.log)
    expect(next.failure(), at).toBeUndefined()
    sleeper.wake()
    await life
    await settle()
    expect(next.failure(), at).toBeUndefined()
    const later = appendBatches(next.log, 20, { topic: 'later' }).map(described)
    await synced(next.log)
    expect(next.failure(), at).toBeUndefined()
    next.log.setHighWatermark(next.log.syncedOffset)
    const state = next.log.highWatermark
    await snapshotAt(fs, state)
    await next.log.close()
    const third = await openSimLog(disk, { fs: fencedFileSystem(disk.mount()), segmentBytes: SEGMENT_BYTES })
    const stored = await contentsOf(third.log)
    expect(stored, at).toEqual([...before, ...mine, ...later])
    const ends = new Set(stored.map(([base, , body]) => `${base} ${body}`))
    const lost = acked
      .map(described)
      .filter(([base, , body]) => base >= third.log.snapshotNeededFrom && !ends.has(`${base} ${body}`))
    expect(lost, `acknowledged before, ${at}`).toEqual([])
    const snapshot = await loadSnapshot({ ...locationOf(disk), log: third.log })
    expect(snapshot?.beginOffset, at).toBe(state)
    await third.log.close()
  }
  expect(sleepAt).toBeGreaterThan(200)
})
