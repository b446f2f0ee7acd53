import fs from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test, vi } from 'vitest'
import { STAT_INTERVAL_MS } from '../../src/limits.js'
import { FileWatch } from '../../src/node/file-watch.js'

/** An open file of 10 bytes that was just found at its path. The clock stands still. */
function watched() {
  const root = fs.mkdtempSync(join(tmpdir(), 'gomq-watch-'))
  const at = (name: string) => join(root, name)
  fs.mkdirSync(at('data/staging'), { recursive: true })
  const fd = fs.openSync(at('data/file'), 'w+')
  fs.writeSync(fd, '0123456789')
  const now = vi.spyOn(performance, 'now').mockReturnValue(0)
  const stat = vi.spyOn(fs, 'statSync')
  syncBuiltinESMExports()
  onTestFinished(() => {
    vi.restoreAllMocks()
    syncBuiltinESMExports()
    fs.closeSync(fd)
    fs.rmSync(root, { recursive: true })
  })
  const watch = new FileWatch(fd)
  const size = () => watch.sizeAt(`${at('data/staging')}/../file`)
  expect(size()).toBe(10)
  return { at, fd, watch, size, now, stat }
}

test('a file that only this process writes is checked without stat, except once in each interval', (context) => {
  if (process.platform !== 'linux') context.skip('needs /proc')
  const { fd, watch, size, now, stat } = watched()
  fs.writeSync(fd, 'abc', 10)
  watch.handleWrite(13)
  expect([size(), stat.mock.calls.length]).toEqual([13, 1])
  now.mockReturnValue(STAT_INTERVAL_MS)
  expect([size(), size(), stat.mock.calls.length]).toEqual([13, 13, 2])
})

type Change = (at: (name: string) => string) => void

const replace: Change = (at) => {
  fs.writeFileSync(at('other'), '0123456789')
  fs.renameSync(at('other'), at('data/file'))
}

const replaceDirectory: Change = (at) => {
  fs.renameSync(at('data'), at('old'))
  fs.cpSync(at('old'), at('data'), { recursive: true })
}

test.each<[string, Change, number | undefined]>([
  ['removed', (at) => fs.rmSync(at('data/file')), undefined],
  ['renamed', (at) => fs.renameSync(at('data/file'), at('data/moved')), undefined],
  ['replaced by a copy', replace, undefined],
  ['replaced together with its directory', replaceDirectory, undefined],
  ['no longer reached through the staging directory', (at) => fs.rmdirSync(at('data/staging')), undefined],
  ['truncated', (at) => fs.truncateSync(at('data/file'), 9), 9],
  ['extended', (at) => fs.appendFileSync(at('data/file'), 'a'), 11],
])('the next check notices that the file was %s', (_, change, expected) => {
  const { at, size } = watched()
  change(at)
  expect([size(), size()]).toEqual([expected, expected])
})
