import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { withHeadlines } from './headlines.js'
import { renderPage } from './page.js'
import type { Results } from './results.js'
import { storedText } from './stored.js'

const ROOT = new URL('../../../', import.meta.url)
const FOLDER = 'docs/benchmarks/'

/** The results that the repository has published. */
export function readReported(): Results {
  return JSON.parse(readFileSync(new URL(`${FOLDER}results.json`, ROOT), 'utf8')) as Results
}

/** The content of all files that show these results, by their path from the repository's root. */
export function reportFiles(results: Results): Map<string, string> {
  const text = storedText(results)
  const stored = JSON.parse(text) as Results
  return new Map([
    [`${FOLDER}results.json`, text],
    ...[...renderPage(stored)].map(([name, content]) => [`${FOLDER}${name}`, content] as const),
    ['README.md', withHeadlines(readFileSync(new URL('README.md', ROOT), 'utf8'), stored)],
  ])
}

/** Writes the {@link reportFiles}, and removes charts that the page no longer shows. */
export function writeReport(results: Results): void {
  const files = reportFiles(results)
  for (const name of readdirSync(new URL(FOLDER, ROOT)))
    if (name.endsWith('.svg') && !files.has(`${FOLDER}${name}`)) rmSync(new URL(`${FOLDER}${name}`, ROOT))
  for (const [path, content] of files) writeFileSync(new URL(path, ROOT), content)
  process.stderr.write(`bench: wrote ${FOLDER} and the table in README.md\n`)
}
