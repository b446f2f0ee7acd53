import { type ChildProcess, spawn } from 'node:child_process'
import fs, {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  utimesSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { GomqError } from '@gomq/protocol'
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest'
import { lockDirectory } from '../../src/node/directory-lock.js'

let directory: string
const children: ChildProcess[] = []
beforeEach(() => {
  directory = join(mkdtempSync(join(tmpdir(), 'gomq-lock-')), 'data')
  mkdirSync(directory)
})
afterEach(() => {
  vi.restoreAllMocks()
  for (const child of children.splice(0)) child.kill('SIGKILL')
  rmSync(join(directory, '..'), { recursive: true })
})

const claims = () => readdirSync(directory).filter((name) => name.startsWith('LOCK.'))
const claim = (name: string, text: string) => writeFileSync(join(directory, `LOCK.${name}`), text)
/** The claim of this process: pid, start time, and an id of the running system. */
async function ownClaim(): Promise<[string, string, string]> {
  const lock = await lockDirectory(directory)
  const parts = readFileSync(join(directory, claims()[0]!), 'utf8').trim().split(' ')
  await lock.release()
  return parts as [string, string, string]
}
const otherWorld = '00000000-0000-0000-0000-000000000000/pid:[1]'

describe('the lock of a data directory', () => {
  test('names its owner, is refused to others while it is held, and leaves no file behind', async () => {
    const lock = await lockDirectory(directory)
    expect(readFileSync(join(directory, claims()[0]!), 'utf8')).toMatch(new RegExp(`^${process.pid} \\S+ \\S+\\n$`))
    await expect(lockDirectory(directory)).rejects.toMatchObject({
      code: 'DATA_DIR_LOCKED',
      message: expect.stringContaining(`is used by process ${process.pid}; stop it or choose another --data-dir`),
    })
    await lock.release()
    expect(readdirSync(directory)).toEqual([])
  })

  test('exists for a directory of any name', async () => {
    const named = join(directory, 'BLOCK.1')
    mkdirSync(named)
    const lock = await lockDirectory(named)
    expect(readdirSync(named)).toHaveLength(1)
    await lock.release()
  })

  test('is taken over at once if its process is gone, or if another process now has the same id', async ({ skip }) => {
    skip(!existsSync('/proc/self/stat'), 'needs /proc')
    const [, start, world] = await ownClaim()
    const child = spawn(process.execPath, ['-e', ''])
    await new Promise((resolve) => child.on('exit', resolve))
    claim('a', `${child.pid} ${start} ${world}\n`)
    claim('b', `${process.pid} 1 ${world}\n`)
    claim('c', 'not a claim')
    claim('d', '')
    const lock = await lockDirectory(directory)
    expect(claims()).toHaveLength(1)
    await lock.release()
  })

  test('stays with a suspended process', async ({ skip }) => {
    skip(!existsSync('/proc/self/stat'), 'needs /proc')
    const child = spawn(process.execPath, ['-e', 'setInterval(() => {}, 1000)'])
    children.push(child)
    const [, , world] = await ownClaim()
    const stat = readFileSync(`/proc/${child.pid}/stat`, 'utf8')
    child.kill('SIGSTOP')
    claim('a', `${child.pid} ${stat.slice(stat.lastIndexOf(') ') + 2).split(' ')[19]} ${world}\n`)
    await expect(lockDirectory(directory)).rejects.toMatchObject({ code: 'DATA_DIR_LOCKED' })
    expect(claims()).toEqual(['LOCK.a'])
  })

  test('stays with the broker that updates its claim, even if all brokers have process id 1 in their own containers', async () => {
    claim('a', `1 100 ${otherWorld}\n`)
    const beat = setInterval(() => utimesSync(join(directory, 'LOCK.a'), new Date(), new Date()), 300)
    try {
      await expect(lockDirectory(directory)).rejects.toMatchObject({ code: 'DATA_DIR_LOCKED' })
    } finally {
      clearInterval(beat)
    }
    expect(claims()).toEqual(['LOCK.a'])
  })

  test('is taken over from another container that no longer updates its claim', async () => {
    claim('a', `1 100 ${otherWorld}\n`)
    const lock = await lockDirectory(directory)
    expect(claims()).toHaveLength(1)
    expect(claims()).not.toContain('LOCK.a')
    await lock.release()
  })

  test('is updated by its owner, who learns if it was taken away', async () => {
    let onLost!: (error: GomqError) => void
    const lost = new Promise<GomqError>((resolve) => (onLost = resolve))
    await lockDirectory(directory, onLost)
    for (const name of claims()) rmSync(join(directory, name))
    expect(await lost).toMatchObject({
      code: 'DATA_DIR_LOCKED',
      message: expect.stringContaining('is gone: another broker took'),
    })
  })

  test('is certain while the claim was updated recently, and is checked after that', async () => {
    let lost: GomqError | undefined
    const lock = await lockDirectory(directory, (error) => (lost = error))
    expect(lock.confirm()).toBeUndefined()
    const stoodStill = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_001)
    const [name] = claims()
    utimesSync(join(directory, name!), 1, 1)
    await lock.confirm()
    expect(statSync(join(directory, name!)).mtimeMs, 'touched').toBeGreaterThan(1000)
    expect([lock.confirm(), lost]).toEqual([undefined, undefined])
    stoodStill.mockReturnValue(performance.now() + 3_001)
    rmSync(join(directory, name!))
    await lock.confirm()
    expect(lost).toMatchObject({ code: 'DATA_DIR_LOCKED' })
  })

  test('is in doubt after a long pause of the process, until the claim was found again', async () => {
    let lost: GomqError | undefined
    const lock = await lockDirectory(directory, (error) => (lost = error))
    expect(lock.mayBeTaken).toBe(false)
    const clock = vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_001)
    expect(lock.mayBeTaken).toBe(true)
    await lock.isHeld!()
    expect(lock.mayBeTaken).toBe(false)
    clock.mockReturnValue(performance.now() + 3_001)
    for (const name of claims()) rmSync(join(directory, name))
    expect(lock.mayBeTaken).toBe(true)
    await lock.isHeld!()
    expect([lock.mayBeTaken, lost?.code]).toEqual([true, 'DATA_DIR_LOCKED'])
    await lock.release()
  })

  test('stays in doubt after a pause while the volume answers with errors', async () => {
    const lock = await lockDirectory(directory)
    vi.spyOn(performance, 'now').mockReturnValue(performance.now() + 3_001)
    const timeout = Object.assign(new Error('timed out'), { code: 'ETIMEDOUT' })
    vi.spyOn(fs.promises, 'utimes').mockRejectedValue(timeout)
    const stat = vi.spyOn(fs.promises, 'stat').mockRejectedValue(timeout)
    await lock.isHeld!()
    expect(lock.mayBeTaken).toBe(true)
    stat.mockRestore()
    await lock.isHeld!()
    expect(lock.mayBeTaken).toBe(false)
    await lock.release()
  })

  test('goes to one of many processes that replace an ended one at the same time', async () => {
    const [, start, world] = await ownClaim()
    for (let round = 0; round < 10; round++) {
      claim(`dead${round}`, `4194303 ${start} ${world}\n`)
      const outcomes = await Promise.allSettled(Array.from({ length: 6 }, () => lockDirectory(directory)))
      const locks = outcomes.filter((outcome) => outcome.status === 'fulfilled')
      expect(locks).toHaveLength(1)
      expect(claims()).toHaveLength(1)
      for (const lock of locks) await lock.value.release()
    }
  })
})
