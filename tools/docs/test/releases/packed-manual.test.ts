import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync } from 'node:fs'
import { posix } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { missingSourceMaps } from '../../../../e2e/test/support/installing/source-maps.js'
import { packages } from '../../../packages.mjs'
import { deadLinks, linksOf } from '../support/links.js'
import { root } from '../support/pages.js'

const packed = packedPaths()
const manual = packed.filter((path) => path.endsWith('.md'))
const isPacked = (path: string) =>
  packed.includes(path) || packed.some((each) => each.startsWith(posix.join(path, '/')))
const read = (path: string) => readFileSync(new URL(path, root), 'utf8')

/** The files that npm packs into `gomq`, unchanged. An install from git gets the same. */
function packedPaths(): string[] {
  // Older versions of npm run `prepare` despite `--ignore-scripts`. With GOMQ_INSTALLING it builds nothing.
  const env = { ...process.env, GOMQ_INSTALLING: '1', npm_config_update_notifier: 'false' }
  const args = ['pack', '--dry-run', '--json', '--ignore-scripts', '--silent']
  const output = execFileSync('npm', args, { cwd: root, env, encoding: 'utf8' })
  const [tarball] = Object.values<{ files: { path: string }[] }>(JSON.parse(output))
  return tarball!.files.map(({ path }) => path)
}

test('every link in the package `gomq` leads to a file and a heading in it', () => {
  expect(manual).toEqual(expect.arrayContaining(['README.md', 'docs/README.md', 'docs/guides/first-day.md']))
  const dead = manual.flatMap((page) => deadLinks(page, linksOf(page), isPacked).map((link) => `${page}: ${link}`))
  expect(dead, 'pack the file, or write: `its/path` in the repository').toEqual([])
})

test('the package has every source map that its files name', () => {
  expect(missingSourceMaps(fileURLToPath(root), packed)).toEqual([])
})

test('the runbook of every alert is in the package', () => {
  const alerts = read('ops/alerts.yml')
  const runbooks = alerts.match(/(?<=runbook: )\S+/g)!
  expect(runbooks).toHaveLength(alerts.match(/- alert: /g)!.length)
  expect(deadLinks('README.md', runbooks, isPacked)).toEqual([])
})

test('the files of the repository that the manual names exist', () => {
  const named = manual.flatMap((page) => read(page).match(/(?<=`)[\w./-]+(?=` in the repository)/g) ?? [])
  expect(named).toContain('CONTRIBUTING.md')
  expect(named.filter((path) => !existsSync(new URL(path, root)))).toEqual([])
})

test.each(packages)('the README of $name says where the manual is, and no link leaves the package', ({ folder }) => {
  const readme = readFileSync(`${folder}/README.md`, 'utf8')
  expect(readme).toContain('node_modules/gomq/docs')
  expect(readme).not.toContain('](../')
})
