import { beforeEach, describe, expect, test } from 'vitest'
import { fencedFileSystem } from '../../src/fenced-file-system.js'
import type { SimDisk } from '../../src/testing/sim-disk.js'
import { appendBatches, contentsOf, described, storeBatches } from '../support/log-contents.js'
import { ACTIVE, openSimLog, settle, simDisk } from '../support/open-sim-log.js'

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})

describe('the file of the active segment', () => {
  const losses = {
    removed: () => disk.mount().remove(ACTIVE),
    'moved away': () => disk.mount().rename(ACTIVE, `${ACTIVE}.1`),
    replaced: async () => {
      await disk.mount().remove(ACTIVE)
      disk.put(ACTIVE, Uint8Array.of(1, 2, 3))
    },
  }
  for (const [how, lose] of Object.entries(losses))
    for (const when of ['before a write', 'in its sync', 'before a close', 'and nothing is written'])
      test(`${how} ${when}: the log writes it again, and everything acknowledged survives a power failure`, async () => {
        const restored: string[] = []
        let isDue = false
        const { log, failure } = await openSimLog(disk, {
          fs: fencedFileSystem(disk.mount()),
          tailCacheBytes: 0,
          onFileRestored: (path) => restored.push(path),
          onWritten: async () => {
            if (isDue) await lose()
            isDue = false
          },
        })
        const batches = (await storeBatches(log, 5)).map(described)
        // A reader still has the old file open.
        expect(await contentsOf(log)).toEqual(batches)
        if (when === 'in its sync') isDue = true
        else await lose()
        if (when === 'and nothing is written') log.lookAfterFiles()
        else if (when === 'before a close') await log.close()
        else batches.push(...appendBatches(log, 5).map(described))
        await settle()
        expect([restored, failure()]).toEqual([[ACTIVE], undefined])
        if (when !== 'before a close') expect(await contentsOf(log)).toEqual(batches)
        disk.crash()
        expect(await contentsOf((await openSimLog(disk)).log)).toEqual(batches)
      })

  test('truncated by another program: nothing more is acknowledged, and the error says what to do', async () => {
    const { log, failure, synced } = await openSimLog(disk, { fs: fencedFileSystem(disk.mount()) })
    await storeBatches(log, 5)
    await (await disk.mount().open(ACTIVE, 'write')).truncate(0)
    await storeBatches(log, 5)
    expect(synced()).toBe(10)
    expect(failure()).toMatchObject({ code: 'STORAGE_FAILED' })
    expect(failure()!.message).toMatch(/has 0 bytes and had \d+: another program has truncated it/)
  })

  test.each([false, true])(
    'truncated: the next start is refused, unless a cluster has the records: %s',
    async (isMember) => {
      if (isMember) disk.put('data/replica', Uint8Array.of(1))
      const { log } = await openSimLog(disk, { fs: fencedFileSystem(disk.mount()) })
      await storeBatches(log, 5)
      const file = await disk.mount().open(ACTIVE, 'write')
      await file.truncate(0)
      await file.sync()
      await log.close()
      disk.crash()
      if (isMember) expect((await openSimLog(disk)).log.logEndOffset).toBe(0)
      else await expect(openSimLog(disk)).rejects.toThrow(/complete up to 10; data was lost.*gomqctl log repair/)
    },
  )

  test('removed with the whole directory: the broker has lost its lock', async () => {
    const { log, failure, synced } = await openSimLog(disk, { fs: fencedFileSystem(disk.mount()) })
    await storeBatches(log, 5)
    for (const name of await disk.mount().list('data'))
      if (name.startsWith('staging.')) await disk.mount().removeDirectory!(`data/${name}`)
    await disk.mount().remove(ACTIVE)
    await storeBatches(log, 5)
    expect([synced(), failure()?.message]).toEqual([10, expect.stringContaining('removed, renamed or unmounted')])
  })
})
