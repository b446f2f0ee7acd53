import { globSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { PREVIOUS } from '../../../../releases/versions.js'
import { archiveOf, STORED } from '../../../support/released/stored-files.js'

test('the releases have exactly the listed files, and only the newest has programs', () => {
  const listed = Object.entries(STORED).flatMap(([name, versions]) =>
    [name, archiveOf(name) ?? []].flat().flatMap((file) => versions.map((version) => join(version, `${file}.tgz`))),
  )
  const programs = ['program.tgz', 'python.tgz'].map((file) => join(PREVIOUS, file))
  const present = globSync('**/*.tgz', { cwd: join(import.meta.dirname, '../../../../releases') })
  expect(present.sort()).toEqual([...listed, ...programs].sort())
})

test('each listed file has a test for every release that has stored it', () => {
  const source = globSync('*.test.ts', { cwd: import.meta.dirname })
    .map((file) => readFileSync(join(import.meta.dirname, file), 'utf8'))
    .join()
  const tested = Array.from(source.matchAll(/\b(?:releasesWith|testUses)\('([^']+)'/g), ([, name]) => name)
  expect(Object.keys(STORED).filter((name) => !tested.includes(name))).toEqual([])
})
