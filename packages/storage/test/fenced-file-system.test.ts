import { beforeEach, describe, expect, test } from 'vitest'
import { fencedFileSystem } from '../src/fenced-file-system.js'
import { type FileSystem, readFile, replaceFile } from '../src/file-system.js'
import type { SimDisk } from '../src/testing/sim-disk.js'
import { systemError } from './support/faulty-files.js'
import { fileSystemSuite } from './support/file-system-suite.js'
import { simDisk } from './support/open-sim-log.js'

fileSystemSuite('a fenced disk in memory', async () => ({
  fs: fencedFileSystem(simDisk().mount()),
  root: 'root',
}))

let disk: SimDisk
beforeEach(() => {
  disk = simDisk()
})
const write = async (fs: FileSystem, path: string, value: number) => {
  const file = await fs.open(path, 'create')
  await file.writev([Uint8Array.of(value)], 0)
  await file.close()
}
const read = async (path: string) => (await readFile(disk.mount(), path))?.[0]

describe('an owner whose lock another one has taken', () => {
  const changes: Record<string, (fs: FileSystem) => Promise<unknown>> = {
    'creates a file': (fs) => fs.open('data/log/x', 'create'),
    'opens one for writing': (fs) => fs.open('data/log/x', 'write'),
    'replaces one': (fs) => replaceFile(fs, 'data/log', 'x', async () => undefined),
    'renames one': (fs) => fs.rename('data/log/x', 'data/log/y'),
    'removes one': (fs) => fs.remove('data/log/x'),
    'replaces one beside the folders': (fs) => replaceFile(fs, 'data', 'checkpoint', async () => undefined),
  }
  for (const [what, change] of Object.entries(changes)) {
    test(`${what}: nothing changes, and it learns that it has lost the lock`, async () => {
      const old = fencedFileSystem(disk.mount())
      const lock = await old.lock('data')
      await old.makeDirectory('data/log')
      await write(old, 'data/log/x', 1)
      disk.takeLock('data')
      const next = fencedFileSystem(disk.mount())
      expect((await next.lock('data')).isAlone).toBe(false)
      await write(next, 'data/log/x', 2)
      await write(next, 'data/checkpoint', 3)
      for (let i = 0; i < 2; i++) {
        await expect(change(old)).rejects.toMatchObject({ code: 'DATA_DIR_LOCKED' })
        // The old owner stays fenced after it has released its lock.
        await lock.release()
      }
      expect([await read('data/log/x'), await read('data/checkpoint')]).toEqual([2, 3])
      expect(await disk.mount().list('data/log')).toEqual(['x'])
    })
  }
})

test('a new owner knows whether the last one has surely ended, and otherwise a marker stays until a start has obeyed it', async () => {
  const lock = await fencedFileSystem(disk.mount()).lock('data')
  disk.locks.clear()
  expect((await fencedFileSystem(disk.mount()).lock('data')).isAlone).toBe(true)
  expect(lock.fence?.staging).toMatch(/^data\/staging\./)
  disk.takeLock('data')
  await fencedFileSystem(disk.mount()).lock('data')
  disk.locks.clear()
  expect(await disk.mount().list('data')).toContain('sync-failed')
})

test('files on another volume are changed directly while the lock is held', async () => {
  const inner = disk.mount()
  const folderOf = (path: string) => path.startsWith('data/log/')
  const fs = fencedFileSystem({
    ...{ open: inner.open.bind(inner), remove: inner.remove.bind(inner), list: inner.list.bind(inner) },
    ...{ makeDirectory: inner.makeDirectory.bind(inner), removeDirectory: inner.removeDirectory!.bind(inner) },
    ...{ syncDirectory: inner.syncDirectory.bind(inner), freeBytes: inner.freeBytes.bind(inner) },
    lock: inner.lock.bind(inner),
    rename: async (from, to) => {
      if (folderOf(from) !== folderOf(to)) throw systemError('EXDEV')
      await inner.rename(from, to)
    },
  })
  await fs.lock('data')
  await fs.makeDirectory('data/log')
  await replaceFile(fs, 'data/log', 'x', (file) => file.writev([Uint8Array.of(7)], 0))
  expect(await read('data/log/x')).toBe(7)
  await fs.remove('data/log/x')
  expect(await inner.list('data/log')).toEqual([])
  disk.takeLock('data')
  await fencedFileSystem(disk.mount()).lock('data')
  await expect(fs.open('data/log/x', 'create')).rejects.toMatchObject({ code: 'DATA_DIR_LOCKED' })
})
