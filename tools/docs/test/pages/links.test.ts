import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { deadLinks, linksOf } from '../support/links.js'
import { pages, root } from '../support/pages.js'

test.each(pages)('every link of %s has an existing target', (path) => {
  expect(deadLinks(path, linksOf(path), (file) => existsSync(new URL(file, root)))).toEqual([])
})

// The test above checks that the linked files exist.
test('each guarantee has a row that links to its tests', () => {
  const numbersOf = (path: string, pattern: RegExp) =>
    [...readFileSync(new URL(path, root), 'utf8').matchAll(pattern)].map((match) => match[1])
  const guarantees = numbersOf('docs/promises.md', /^(\d+)\. \*\*/gm)
  expect(guarantees).not.toEqual([])
  expect(pages).toContain('docs/internals/promise-tests.md')
  expect(numbersOf('docs/internals/promise-tests.md', /^\| (\d+)\. .*\.test\.ts\)/gm)).toEqual(guarantees)
})
