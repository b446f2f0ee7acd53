import fs, { chmodSync, mkdirSync, mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { syncBuiltinESMExports } from 'node:module'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { beforeEach, expect, test, vi } from 'vitest'
import { loadWithCompileCache } from '../../src/node/compile-cache.js'

const WITHOUT_CACHE = ['load', 'flush']
const hasUsers = process.geteuid !== undefined
let home: string
let folder: string

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'gomq-cache-'))
  folder = join(home, 'node_modules/.cache/gomq')
  for (const name of ['NODE_COMPILE_CACHE', 'NODE_DISABLE_COMPILE_CACHE']) vi.stubEnv(name, undefined)
  return () => {
    vi.unstubAllEnvs()
    vi.restoreAllMocks()
    syncBuiltinESMExports()
    rmSync(home, { recursive: true })
  }
})

async function stepsOfStart(): Promise<string[]> {
  const steps: string[] = []
  await loadWithCompileCache(pathToFileURL(home), async () => steps.push(await Promise.resolve('load')), {
    enableCompileCache: (directory) => steps.push(directory),
    flushCompileCache: () => steps.push('flush'),
  })
  return steps
}

function beAnotherUser(): void {
  vi.spyOn(process as Required<typeof process>, 'geteuid').mockReturnValue(statSync(home).uid + 1)
}

test('the cache is in a private folder of the package, and is written when the program has started', async () => {
  expect(await stepsOfStart()).toEqual([folder, 'load', 'flush'])
  if (hasUsers) expect(statSync(folder).mode & 0o777).toBe(0o700)
})

test.for([0o720, 0o702])('a folder that others can write is not used: mode %i', async (mode, { skip }) => {
  skip(!hasUsers, 'needs user ids')
  mkdirSync(folder, { recursive: true })
  chmodSync(folder, mode)
  expect(await stepsOfStart()).toEqual(WITHOUT_CACHE)
})

test("another user's folder is not used", async ({ skip }) => {
  skip(!hasUsers, 'needs user ids')
  await stepsOfStart()
  beAnotherUser()
  expect(await stepsOfStart()).toEqual(WITHOUT_CACHE)
})

test("no folder is made in another user's package", async ({ skip }) => {
  skip(!hasUsers, 'needs user ids')
  beAnotherUser()
  expect(await stepsOfStart()).toEqual(WITHOUT_CACHE)
  expect(readdirSync(home)).toEqual([])
})

test('the program starts if the folder cannot be made', async () => {
  writeFileSync(join(home, 'node_modules'), '')
  expect(await stepsOfStart()).toEqual(WITHOUT_CACHE)
})

test('a nearly full disk gets no cache', async () => {
  vi.spyOn(fs, 'statfsSync').mockReturnValue({ ...fs.statfsSync(home), bavail: 100, bsize: 4096 })
  syncBuiltinESMExports()
  expect(await stepsOfStart()).toEqual(WITHOUT_CACHE)
})

test.for(['NODE_COMPILE_CACHE', 'NODE_DISABLE_COMPILE_CACHE'])('%s leaves the cache to Node.js', async (name) => {
  vi.stubEnv(name, '1')
  expect(await stepsOfStart()).toEqual(WITHOUT_CACHE)
  expect(readdirSync(home)).toEqual([])
})

test('a Node.js without a compile cache only loads the program', async () => {
  const load = vi.fn(async () => {})
  await loadWithCompileCache(pathToFileURL(home), load, {})
  expect(load).toHaveBeenCalledOnce()
  expect(readdirSync(home)).toEqual([])
})
