import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { strykerOptions } from '../src/stryker-options.js'

test('the changed and the new lines of pure code are mutated, and the tests of their packages run', () => {
  const cwd = mkdtempSync(join(tmpdir(), 'gomq-mutate-'))
  onTestFinished(() => rmSync(cwd, { recursive: true }))
  const git = (...words: string[]) => execFileSync('git', words, { cwd, encoding: 'utf8', stdio: 'pipe' }).trim()
  const write = (path: string, letters: string) => {
    mkdirSync(dirname(join(cwd, path)), { recursive: true })
    writeFileSync(join(cwd, path), `${[...letters].join('\n')}\n`)
  }
  const [pure, added, impure] = ['packages/engine/src/a.ts', 'packages/mqtt/src/b.ts', 'packages/client/src/node/c.ts']
  git('init')
  for (const path of [pure, impure]) write(path, 'abcdefg')
  git('add', '.')
  const since = ['--since', git('write-tree')]
  expect(() => strykerOptions(since, cwd)).toThrow('no pure code differs')
  for (const path of [pure, added, impure]) write(path, 'aXcefYZg')
  expect(strykerOptions(since, cwd)).toMatchObject({
    mutate: [`${pure}:2-2`, `${pure}:6-7`, added],
    tests: ['packages/engine/test', 'packages/mqtt/test'],
  })
  expect(strykerOptions(['packages/engine', '--sample', '5'], cwd)).toMatchObject({
    mutate: [pure],
    sample: { count: 5 },
  })
})
