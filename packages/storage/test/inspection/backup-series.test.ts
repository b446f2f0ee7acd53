import { readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { epochOf, type Offset } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { SeededRandom } from '@gomq/protocol/testing'
import { beforeEach, expect, test } from 'vitest'
import type { FileSystem } from '../../src/file-system.js'
import { backUpNext, listBackups, removeOldBackups } from '../../src/inspection/backup-series.js'
import { restore } from '../../src/inspection/restore.js'
import type { Log } from '../../src/log.js'
import { nodeFileSystem } from '../../src/node/node-file-system.js'
import { SMALL_SEGMENTS } from '../support/damaged-log.js'
import { faultyFiles, systemError } from '../support/faulty-files.js'
import { appendBatches, contentsOf } from '../support/log-contents.js'
import { openRealLog, temporaryDirectory } from '../support/real-disk.js'

const random = new SeededRandom(7)
const files = nodeFileSystem()
let folder = ''
let hours = 0

beforeEach(() => {
  folder = temporaryDirectory()
})

const open = (directory = 'data') => openRealLog(`${folder}/${directory}`, { ...SMALL_SEGMENTS, random })

/** Waits until everything in the log is on disk. The time limit allows for a busy machine. */
const synced = (log: Log) => expect.poll(() => log.syncedOffset).toBe(log.logEndOffset)

/**
 * Appends to the log in `data`, like a broker that is started and stopped.
 * @returns the content of the log afterwards
 */
async function grow(count: number, directory?: string): Promise<unknown[]> {
  const log = await open(directory)
  appendBatches(log, count)
  await synced(log)
  const contents = await contentsOf(log)
  await log.close()
  return contents
}

/** Makes the next backup, an hour later. */
const next = (options: { fs?: FileSystem; directory?: string; isVerified?: boolean; keep?: number } = {}) => {
  const { fs = files, directory = 'data', isVerified = false, keep = 9 } = options
  const nowMs = Date.UTC(2026, 0, 31, hours++)
  const paths = { directory: `${folder}/${directory}`, series: `${folder}/backups` }
  return backUpNext({ ...paths, fs, isVerified, keep, crc32, random, nowMs })
}

/** The content of a log that was restored from the backup. */
async function restored(backup: string): Promise<unknown[]> {
  const directory = `restored-${hours++}`
  await restore({ fs: files, backup, directory: `${folder}/${directory}`, crc32, random })
  const log = await open(directory)
  const contents = await contentsOf(log)
  await log.close()
  return contents
}

const segmentsOf = (backup: string) => readdirSync(`${backup}/log`).filter((name) => name.endsWith('.log'))
const problems = async () => (await listBackups(files, `${folder}/backups`, crc32)).map(({ problem }) => problem)

test('a backup copies only new segments, and can be restored whichever other backups are removed', async () => {
  const first = await grow(40)
  const one = await next()
  expect(one).toMatchObject({ previous: undefined, sharedBytes: 0 })
  const second = await grow(40)
  const two = await next({ isVerified: true })
  expect(two.sharedBytes).toBeGreaterThan(0.7 * 40 * 100)
  const shared = segmentsOf(two.directory).filter((name) => statSync(`${two.directory}/log/${name}`).nlink === 2)
  expect(shared).toEqual(segmentsOf(one.directory).slice(0, -1))
  expect(await restored(one.directory)).toEqual(first)
  expect(await removeOldBackups(files, `${folder}/backups`, 1, crc32)).toEqual([one.directory.split('/').at(-1)])
  expect(await restored(two.directory)).toEqual(second)
})

test('a backup that fails anywhere leaves earlier ones unchanged, and nothing of itself', async () => {
  await grow(40)
  const one = await next()
  const contents = await grow(20)
  let isDone = false
  for (let calls = 1; !isDone; calls += 9) {
    let left = calls
    const fs = faultyFiles(files, (call) => {
      if (['writev', 'sync', 'rename'].includes(call) && --left === 0) throw systemError('ENOSPC')
    })
    isDone = await next({ fs }).then(
      () => true,
      (error) => {
        expect(error).toMatchObject({ code: 'DISK_FULL', message: expect.stringContaining('earlier ones are as they') })
        return false
      },
    )
    expect(await problems(), `call ${calls}`).toEqual(isDone ? [undefined, undefined] : [undefined])
  }
  expect(await restored(one.directory)).toEqual(contents.slice(0, 40))
})

test('a backup that a crash has interrupted does not count, and the next one removes it', async () => {
  const contents = await grow(40)
  await next()
  const cut = await next()
  rmSync(`${cut.directory}/backup-manifest`)
  expect(await problems()).toEqual([undefined, expect.stringContaining('interrupted')])
  const { directory, sharedBytes } = await next()
  expect(sharedBytes).toBeGreaterThan(0)
  expect(await problems()).toEqual([undefined, undefined])
  expect(await restored(directory)).toEqual(contents)
})

test('a segment that is missing or changed in the last backup is copied again', async () => {
  const contents = await grow(40)
  const one = await next()
  const [first, second] = segmentsOf(one.directory).map((name) => `log/${name}`) as [string, string]
  rmSync(`${one.directory}/${first}`)
  const bytes = readFileSync(`${one.directory}/${second}`)
  bytes[100]! ^= 1
  writeFileSync(`${one.directory}/${second}`, bytes)
  expect(await problems()).toEqual([`${first} is missing`])
  const two = await next({ isVerified: true })
  expect(two.damaged).toEqual([first, second])
  expect(await restored(two.directory)).toEqual(contents)
})

test('a segment in which another leader has written is copied again, even with the same name and size', async () => {
  const log = await open()
  const write = async (count: number, epoch: number) => {
    appendBatches(log, count, { epoch })
    await synced(log)
  }
  await write(40, 1)
  await next()
  await log.truncate(20 as Offset)
  await write(30, 2)
  const { directory } = await next()
  await log.close()
  await restore({ fs: files, backup: directory, directory: `${folder}/restored`, crc32, random })
  const copy = await open('restored')
  const epochs: number[] = []
  await copy.replay(0 as Offset, (batch) => epochs.push(epochOf(batch)))
  expect(epochs).toEqual([...Array(10).fill(1), ...Array(30).fill(2)])
  await copy.close()
})

test('the limit of backups applies to each log separately, so backups of a new disk do not replace those of the old one', async () => {
  await grow(10)
  const old = [await next({ keep: 2 }), await next({ keep: 2 }), await next({ keep: 2 })]
  expect(old[2]!.removed).toEqual([old[0]!.directory.split('/').at(-1)])
  await grow(1, 'new')
  for (let i = 0; i < 3; i++) await next({ directory: 'new', keep: 2 })
  expect(await problems()).toHaveLength(4)
})

test('the folder of a series is not a backup itself, and reading it does not create it', async () => {
  await grow(10)
  const { directory } = await next()
  const options = { directory: `${folder}/data`, series: directory, keep: 1, isVerified: false, nowMs: 0 }
  await expect(backUpNext({ ...options, fs: files, crc32, random })).rejects.toThrow('name the directory above it')
  expect(await removeOldBackups(files, `${folder}/none`, 1, crc32)).toEqual([])
  expect(readdirSync(folder).sort()).toEqual(['backups', 'data'])
})

test('two processes cannot make backups in one folder at the same time', async () => {
  await grow(10)
  const lock = await files.lock(`${folder}/backups`)
  await expect(next()).rejects.toMatchObject({
    code: 'DATA_DIR_LOCKED',
    message: expect.stringContaining('try again when it has ended'),
  })
  await lock.release()
})
