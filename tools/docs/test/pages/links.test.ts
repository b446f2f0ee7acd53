import { existsSync, readFileSync } from 'node:fs'
import { expect, test } from 'vitest'
import { pages, root } from '../support/pages.js'

test.each(pages)('every link of %s has an existing target', (path) => {
  const page = new URL(path, root)
  const text = readFileSync(page, 'utf8').replace(/```[\s\S]*?```/g, '')
  const targets = [...text.matchAll(/\]\(([^)\s]+)\)/g)]
    .map((match) => match[1]!)
    .filter((target) => !/^(https?:|mailto:)/.test(target))
  const anchorsByFile = new Map<string, Set<string>>()
  const lost = targets.filter((target) => {
    const [file = '', anchor] = target.split('#')
    if (file !== '' && !existsSync(new URL(file, page))) return true
    if (anchor === undefined) return false
    if (!anchorsByFile.has(file)) anchorsByFile.set(file, anchorsOf(readFileSync(new URL(file, page), 'utf8')))
    return !anchorsByFile.get(file)!.has(anchor)
  })
  expect(lost).toEqual([])
})

/** The anchors of the headings. */
function anchorsOf(markdown: string): Set<string> {
  return new Set(
    [...markdown.matchAll(/^#+ (.*)$/gm)].map((match) =>
      match[1]!
        .toLowerCase()
        .replace(/[^\p{L}\p{N} _-]/gu, '')
        .replaceAll(' ', '-'),
    ),
  )
}

// The test above checks that the linked files exist.
test('each guarantee has a row that links to its tests', () => {
  const numbersOf = (path: string, pattern: RegExp) =>
    [...readFileSync(new URL(path, root), 'utf8').matchAll(pattern)].map((match) => match[1])
  const guarantees = numbersOf('docs/promises.md', /^(\d+)\. \*\*/gm)
  expect(guarantees).not.toEqual([])
  expect(pages).toContain('docs/internals/promise-tests.md')
  expect(numbersOf('docs/internals/promise-tests.md', /^\| (\d+)\. .*\.test\.ts\)/gm)).toEqual(guarantees)
})
