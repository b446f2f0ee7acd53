import { existsSync, mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { withBuildLock } from '../../../build-lock.mjs'
import { buildStamp } from '../../../build-stamp.mjs'
import { copyProgram } from '../../../program-copy.mjs'

const SOURCE = 'packages/engine/src/jobs/job.ts'
const OUTPUT = 'apps/broker/dist/program/gomq.js'
let root: string

function write(path: string, text = 'changed'): void {
  mkdirSync(dirname(join(root, path)), { recursive: true })
  writeFileSync(join(root, path), text)
}

beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), 'gomq-start-'))
  for (const path of [SOURCE, OUTPUT, 'tools/run.mjs', 'node_modules/.modules.yaml']) write(path, 'first')
  return () => rmSync(root, { recursive: true })
})

test('a finished build stays current while tests, data and programs of the user change', () => {
  expect(buildStamp(root).isCurrent()).toBe(false)
  buildStamp(root).write()
  for (const path of ['packages/engine/test/job.test.ts', 'apps/broker/gomq-data/checkpoint', 'worker.mjs']) write(path)
  expect(buildStamp(root).isCurrent()).toBe(true)
})

test.for<[string, () => void]>([
  ['an edit', () => write(SOURCE)],
  ['a renamed file', () => renameSync(join(root, SOURCE), join(root, SOURCE, '../task.ts'))],
  ['other dependencies', () => write('pnpm-lock.yaml')],
  ['other options of the compiler', () => write('tsconfig.base.json')],
  ['other options of a bundle', () => write('apps/broker/rolldown.config.js')],
  ['an interrupted build', () => write(OUTPUT, '')],
  ['removed output', () => rmSync(join(root, OUTPUT))],
])('a build is outdated by %s', ([, change]) => {
  buildStamp(root).write()
  change()
  expect(buildStamp(root).isCurrent()).toBe(false)
})

test('an edit during a build outdates it', () => {
  const stamp = buildStamp(root)
  write(SOURCE)
  stamp.write()
  expect(buildStamp(root).isCurrent()).toBe(false)
})

test('a build does not change the files of a running program', () => {
  const copy = copyProgram(root, 'apps/broker', [dirname(OUTPUT)])
  write(OUTPUT)
  expect(readFileSync(join(copy, OUTPUT), 'utf8')).toBe('first')
})

test('a start removes only the copies of processes that have ended', () => {
  const files = [process.ppid, 2 ** 30].map((pid) => `apps/broker/node_modules/.gomq-running/${pid}/gomq.js`)
  for (const file of files) write(file)
  copyProgram(root, 'apps/broker', [])
  expect(files.map((file) => existsSync(join(root, file)))).toEqual([true, false])
})

test('a second start builds after the first, and neither waits for a process that has ended', async () => {
  write('.turbo/start.lock', String(2 ** 30))
  const steps: string[] = []
  let handleWaiting = () => {}
  const waiting = new Promise<void>((resolve) => (handleWaiting = resolve))
  const build = async () => {
    steps.push('begins')
    await waiting
    steps.push('ends')
  }
  await Promise.all([withBuildLock(root, handleWaiting, build), withBuildLock(root, handleWaiting, build)])
  expect(steps).toEqual(['begins', 'ends', 'begins', 'ends'])
})
