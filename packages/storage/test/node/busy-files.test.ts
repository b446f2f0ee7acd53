import callbacks, { promises as fs, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { nodeFileSystem } from '../../src/node/node-file-system.js'
import { systemError } from '../support/faulty-files.js'
import { temporaryDirectory } from '../support/real-disk.js'

let directory: string
beforeEach(() => void (directory = temporaryDirectory()))
afterEach(() => void vi.restoreAllMocks())

test.each(['EPERM', 'EACCES', 'EBUSY'])(
  'a file that another program has open is replaced and removed later, where the system answers %s',
  async (code) => {
    const path = (name: string) => join(directory, name)
    writeFileSync(path('old'), 'old')
    writeFileSync(path('new'), 'new')
    const rename = vi
      .spyOn(fs, 'rename')
      .mockRejectedValueOnce(systemError(code))
      .mockRejectedValueOnce(systemError(code))
    await nodeFileSystem().rename(path('new'), path('old'))
    expect([readFileSync(path('old'), 'utf8'), rename.mock.calls.length]).toEqual(['new', 3])
    const remove = vi.spyOn(fs, 'rm').mockRejectedValueOnce(systemError(code))
    await nodeFileSystem().remove(path('old'))
    expect(remove.mock.calls.length).toBe(2)
  },
)

test('a file that another program has opened exclusively is opened later, and missing permissions are reported at once', async () => {
  writeFileSync(join(directory, 'x'), '')
  const open = vi.spyOn(fs, 'open').mockRejectedValueOnce(systemError('EBUSY'))
  await (await nodeFileSystem().open(join(directory, 'x'), 'read')).close()
  expect(open.mock.calls.length).toBe(2)
  open.mockRejectedValueOnce(systemError('EACCES'))
  await expect(nodeFileSystem().open(join(directory, 'x'), 'read')).rejects.toMatchObject({ code: 'EACCES' })
  expect(open.mock.calls.length).toBe(3)
})

test('new directories can be used on a system that does not sync directories', async () => {
  const sync = vi.spyOn(callbacks, 'fsync')
  sync.mockImplementation((_, done) => done(systemError('EPERM')))
  await nodeFileSystem().makeDirectory(join(directory, 'a/b'))
  sync.mockImplementation((_, done) => done(systemError('EIO')))
  await expect(nodeFileSystem().syncDirectory(directory)).rejects.toMatchObject({ code: 'EIO' })
})
