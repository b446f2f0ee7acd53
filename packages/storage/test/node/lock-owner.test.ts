import { spawn } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { afterEach, describe, expect, test, vi } from 'vitest'
import { sightOf, thisOwner } from '../../src/node/lock-owner.js'

afterEach(() => void vi.restoreAllMocks())
const NOBODY = 4_194_303
const noSuchProcess = Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' })
const notPermitted = Object.assign(new Error('kill EPERM'), { code: 'EPERM' })

describe('an owner of this machine and namespace', () => {
  test('is alive if its process runs and has started at the stated time', ({ skip }) => {
    skip(!existsSync('/proc/self/stat'), 'needs /proc')
    expect(sightOf(thisOwner())).toBe('living')
    expect(sightOf({ ...thisOwner(), startTime: '1' })).toBe('gone')
  })

  test('is gone when it has ended, even before its parent has collected its exit code', async ({ skip }) => {
    skip(!existsSync('/proc/self/stat'), 'needs /proc')
    const child = spawn('sh', ['-c', 'sleep 300 & exec sleep 300'])
    await expect.poll(() => readFileSync(`/proc/${child.pid}/comm`, 'utf8')).toBe('sleep\n')
    const zombie = Number(readFileSync(`/proc/${child.pid}/task/${child.pid}/children`, 'utf8').trim())
    process.kill(zombie, 'SIGKILL')
    const readStat = () => readFileSync(`/proc/${zombie}/stat`, 'utf8')
    await expect.poll(readStat).toContain(') Z ')
    const stat = readStat()
    const startTime = stat.slice(stat.lastIndexOf(') ') + 2).split(' ')[19]!
    expect(sightOf({ ...thisOwner(), pid: zombie, startTime })).toBe('gone')
    child.kill('SIGKILL')
  })

  test('is gone only if a signal finds no process, because /proc may hide it', ({ skip }) => {
    skip(!existsSync('/proc/self/stat'), 'needs /proc')
    const hidden = { ...thisOwner(), pid: NOBODY }
    const kill = vi.spyOn(process, 'kill').mockImplementation(() => {
      throw notPermitted
    })
    expect(sightOf(hidden)).toBe('unseen')
    kill.mockImplementation(() => {
      throw noSuchProcess
    })
    expect(sightOf(hidden)).toBe('gone')
  })
})

test('an owner on another machine, or from another boot or namespace, cannot be checked', () => {
  const { world } = thisOwner()
  for (const other of ['00000000-0000-0000-0000-000000000000/pid:[1]', `${world}/time:[7]`, 'darwin:other'])
    expect(sightOf({ ...thisOwner(), world: other })).toBe('unseen')
})
