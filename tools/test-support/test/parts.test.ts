import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterEach, expect, test, vi } from 'vitest'
import { PARTS, partOf } from '../src/parts.js'
import { missing } from '../src/programs.js'
import { testFilesOf } from '../src/test-files.js'
import { tierOf } from '../src/tiers.js'

const ROOT = join(import.meta.dirname, '../../..')
const FILES = testFilesOf(ROOT).filter((path) => tierOf(path) === 'full')

/** The files of other parts that have such a text. */
const outside = (name: string, text: RegExp) =>
  FILES.filter((path) => partOf(path).name !== name && text.test(readFileSync(join(ROOT, path), 'utf8')))

afterEach(() => void vi.unstubAllEnvs())

test('every file of the full tier is in a part that runs, and no part is empty', () => {
  expect(new Set(FILES.map(partOf))).toEqual(new Set(PARTS))
})

test('a test that reads a page is in the part that a changed page runs again', () => {
  expect(outside('manual', /doc-pages\.js|AdviceRow|PackedProject|(URL|fileOf)\(.*\.md\b/)).toEqual([])
})

test('a test that mounts a disk is in the last part', () => {
  expect(outside(PARTS.at(-1)!.name, /small-disk\.js/)).toEqual([])
})

test('a part finds only the programs that it installs', () => {
  vi.stubEnv('TEST_PART', 'seeds')
  expect(missing('python3')).toContain('this part does not install python3')
})
