import { readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { root } from './pages.js'

/** The targets of a page's links and pictures, except those on the web. */
export function linksOf(page: string): string[] {
  const text = readFileSync(new URL(page, root), 'utf8').replace(/```[\s\S]*?```/g, '')
  return [...text.matchAll(/\]\(([^)\s]+)\)/g)]
    .map((match) => match[1]!)
    .filter((target) => !/^(https?:|mailto:)/.test(target))
}

/** The links from `page` whose file or heading is missing. Paths begin at the root of the repository. */
export function deadLinks(page: string, links: readonly string[], exists: (path: string) => boolean): string[] {
  const anchorsByPath = new Map<string, Set<string>>()
  return links.filter((link) => {
    const [file, anchor] = link.split('#')
    const path = file ? posix.join(posix.dirname(page), file) : page
    if (!exists(path)) return true
    if (anchor === undefined) return false
    if (!anchorsByPath.has(path)) anchorsByPath.set(path, anchorsOf(readFileSync(new URL(path, root), 'utf8')))
    return !anchorsByPath.get(path)!.has(anchor)
  })
}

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
