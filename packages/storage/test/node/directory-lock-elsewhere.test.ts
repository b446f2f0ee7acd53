import fs, { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { hostname, tmpdir } from 'node:os'
import { join } from 'node:path'
import timers from 'node:timers/promises'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { lockDirectory } from '../../src/node/directory-lock.js'
import { systemError } from '../support/faulty-files.js'

const PLATFORM = process.platform
/** A process id that is never used. */
const NOBODY = 4_194_303

let directory: string
/** Simulates a system without /proc. */
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'gomq-lock-'))
  for (const name of ['readFileSync', 'readlinkSync'] as const) {
    const real = fs[name] as (...args: unknown[]) => unknown
    vi.spyOn(fs, name).mockImplementation(((path: unknown, ...rest: unknown[]) => {
      if (String(path).startsWith('/proc/')) throw systemError('ENOENT')
      return real(path, ...rest)
    }) as never)
  }
  syncBuiltinESMExports()
})
afterEach(() => {
  Object.defineProperty(process, 'platform', { value: PLATFORM })
  vi.restoreAllMocks()
  syncBuiltinESMExports()
  rmSync(directory, { recursive: true })
})

/** Simulates another operating system, with files that only one process can open. */
function become(platform: 'darwin' | 'win32'): void {
  Object.defineProperty(process, 'platform', { value: platform })
  const sole = platform === 'darwin' ? 0x24 : 0x1000_0000
  const taken = new Set<unknown>()
  const open = fs.promises.open
  vi.spyOn(fs.promises, 'open').mockImplementation(async (path, flags, mode) => {
    if (typeof flags !== 'number') return open(path, flags, mode)
    expect(flags & sole).toBe(sole)
    if (taken.has(path)) throw systemError(platform === 'darwin' ? 'EAGAIN' : 'EBUSY')
    taken.add(path)
    const file = await open(path, flags & ~sole, mode)
    const close = file.close.bind(file)
    file.close = async () => {
      taken.delete(path)
      await close()
    }
    return file
  })
}

const locksOf = async (count: number) => {
  const outcomes = await Promise.allSettled(Array.from({ length: count }, () => lockDirectory(directory)))
  for (const outcome of outcomes)
    if (outcome.status === 'rejected') expect(outcome.reason).toMatchObject({ code: 'DATA_DIR_LOCKED' })
  return outcomes.filter((outcome) => outcome.status === 'fulfilled').map(({ value }) => value)
}

describe.each(['linux', 'darwin', 'win32'] as const)('without /proc, on %s', (platform) => {
  beforeEach(() => void (platform !== 'linux' && become(platform)))

  test('one of many processes that start at the same time gets the lock, and a later one is soon refused', async () => {
    const locks = await locksOf(6)
    expect(locks).toHaveLength(1)
    const sleep = vi.spyOn(timers, 'setTimeout')
    syncBuiltinESMExports()
    await expect(lockDirectory(directory)).rejects.toThrow(`is used by process ${process.pid}; stop it`)
    // A claim that is not touched is checked 40 times.
    expect(sleep.mock.calls.length).toBeLessThan(25)
    await locks[0]!.release()
    const next = await lockDirectory(directory)
    await next.release()
    expect(readdirSync(directory).filter((name) => name.startsWith('LOCK'))).toEqual([])
  })

  test('an acknowledgement needs no check of the lock on a local disk', async () => {
    const lock = await lockDirectory(directory)
    expect(lock.confirm(true)).toBeUndefined()
    await lock.release()
  })
})

describe.each(['darwin', 'win32'] as const)('on %s', (platform) => {
  test('a suspended owner keeps the lock', async () => {
    become(platform)
    const lock = await lockDirectory(directory)
    // Nothing updates the claim any more, and its process seems to have ended.
    for (const name of readdirSync(directory).filter((each) => each.startsWith('LOCK')))
      writeFileSync(join(directory, name), `${NOBODY} - ${platform}:${hostname()}\n`)
    expect(await locksOf(1)).toEqual([])
    await lock.release()
  })

  test('a process that has ended is surely gone, so the log continues in the same file', async () => {
    become(platform)
    writeFileSync(join(directory, 'LOCK.1.a'), `${NOBODY} - ${platform}:${encodeURIComponent(hostname())}\n`)
    const lock = await lockDirectory(directory)
    expect(lock.goneOwners).toEqual(['1.a'])
    await lock.release()
  })
})
