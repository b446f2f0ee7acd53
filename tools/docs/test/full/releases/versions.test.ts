import { cpSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { FEATURE_LEVEL_MAX, releaseOfLevel } from '../../../../../packages/protocol/src/feature-level.js'
import { applyChangesets, packages } from '../../../../packages.mjs'
import { isShipped } from '../../../../tidy/src/layout.js'
import { readTree } from '../../../../tidy/src/tree.js'
import { pages, root } from '../../support/pages.js'

/** A version, with the word in front of it. Addresses, clauses of MQTT and `v1.2.3` do not match. */
const VERSION = /(?:([@\w/]+)`?[ @])?(?<![\w.]|MQTT-)(\d+\.\d+\.\d+)(?!\.?\d)/g

const read = (path: string) => readFileSync(new URL(path, root), 'utf8')
const isAbove = (a: string, b: string) => a.localeCompare(b, 'en', { numeric: true }) > 0
const versions = new Map(packages.map(({ name, version }) => [name, version]))
const release = versions.get('@gomq/broker')!
const sources = [...readTree(fileURLToPath(root)).values()].filter(isShipped)

/** The versions in a text that do not exist yet. A bare number of another major version is of another product. */
function futureVersions(text: string): string[] {
  return [...text.matchAll(VERSION)]
    .filter(([, word = '', version = '']) => {
      const isOurs = versions.has(word) || /^(releases?|broker|client|gomq)$/i.test(word)
      return (
        (isOurs || version.split('.')[0] === release.split('.')[0]) && isAbove(version, versions.get(word) ?? release)
      )
    })
    .map(([found]) => found)
}

test('each feature level has a later release than the one before, and the packages have reached the last', () => {
  for (let level = 2; level <= FEATURE_LEVEL_MAX; level++)
    expect(isAbove(releaseOfLevel(level), releaseOfLevel(level - 1)), `level ${level}`).toBe(true)
  const needed = releaseOfLevel(FEATURE_LEVEL_MAX)
  const behind = ['@gomq/protocol', '@gomq/broker'].filter((name) => isAbove(needed, versions.get(name)!))
  expect(behind, `raise them to ${needed}: docs/internals/releasing.md`).toEqual([])
  expect(read('apps/broker/CHANGELOG.md')).toContain(`feature level ${FEATURE_LEVEL_MAX}`)
})

test("no message or page names a version above the package's", () => {
  const ops = readdirSync(new URL('ops', root), { recursive: true, encoding: 'utf8' })
    .filter((name) => /\.\w+$/.test(name))
    .map((name) => `ops/${name}`)
  const changelogs = new Set(sources.map(({ home }) => `${home}/CHANGELOG.md`))
  const texts = [...sources, ...[...pages, ...changelogs, ...ops].map((path) => ({ path, text: read(path) }))]
  expect(texts.flatMap(({ path, text }) => futureVersions(text).map((found) => `${path}: ${found}`))).toEqual([])
})

test('a future version is found, and the numbers of others are not', () => {
  const ours = ['needs 0.99.0', 'release 9.0.0', '@gomq/postgres` 9.0.0']
  expect(futureVersions(`${ours.join('. ')}. MQTT 3.1.1 [MQTT-0.99.0-1] at 10.0.99.1 since 0.1.0`)).toEqual(ours)
})

test('each changelog begins with the version of its package', () => {
  for (const { name, version, folder } of packages.filter(({ name }) => name !== 'gomq'))
    expect(/^## (.*)/m.exec(readFileSync(`${folder}/CHANGELOG.md`, 'utf8'))?.[1], name).toBe(version)
})

test("the package `gomq`, the chart, the manifest and the commands of the manual have the broker's version", () => {
  expect(JSON.parse(read('package.json')).version).toBe(release)
  expect(JSON.parse(read('apps/broker/package.json')).gomqctl).toBe(versions.get('gomqctl'))
  expect(read('ops/chart/Chart.yaml')).toContain(`version: ${release}\nappVersion: ${release}\n`)
  const named = [...pages, 'docs/operating/kubernetes.yaml', 'docker-compose.yml'].flatMap(
    (path) => read(path).match(/(?<=\bgomq[-:])(\d+\.\d+\.\d+|latest)/g) ?? [],
  )
  expect(new Set(named)).toEqual(new Set([release]))
})

test('a package pins exactly each package of which it imports what users are not promised', () => {
  const pairs = new Set(
    sources
      // The console is published only as a bundle.
      .filter(({ home }) => home !== 'apps/console')
      .flatMap(({ home, imports }) =>
        imports.flatMap(
          ({ specifier }) =>
            specifier
              .match(/^@gomq\/(?:client(?=\/internal$)|protocol|api|storage|engine|cluster|mqtt|sqs)/)
              ?.map((name) => `${home} ${name}`) ?? [],
        ),
      ),
  )
  expect(pairs).toContain('packages/postgres @gomq/client')
  for (const pair of pairs) {
    const [home, name] = pair.split(' ') as [string, string]
    const { dependencies, peerDependencies } = JSON.parse(read(`${home}/package.json`))
    expect({ ...peerDependencies, ...dependencies }[name], pair).toBe(versions.get(name))
  }
})

// The types of a second copy would not fit the application's client.
test.each(['nestjs', 'postgres'])('@gomq/%s has the client as a peer, and brings no copy of it', (name) => {
  const manifest = JSON.parse(read(`packages/${name}/package.json`))
  expect(['dependencies', 'peerDependencies'].filter((kind) => manifest[kind]?.['@gomq/client'])).toEqual([
    'peerDependencies',
  ])
})

/** A copy of the files that changesets read, and the paths of its manifests. */
function copyOfManifests() {
  const copy = mkdtempSync(join(tmpdir(), 'gomq-versions-'))
  onTestFinished(() => rmSync(copy, { recursive: true }))
  const manifests = packages.map(({ folder }) => join(relative(fileURLToPath(root), folder), 'package.json'))
  for (const path of [...manifests, 'pnpm-workspace.yaml', '.changeset/config.json'])
    cpSync(new URL(path, root), join(copy, path))
  return { copy, manifests }
}

test('without a changeset, every version stays', () => {
  const { copy, manifests } = copyOfManifests()
  applyChangesets(copy)
  expect(manifests.map((path) => readFileSync(join(copy, path), 'utf8'))).toEqual(manifests.map(read))
})

test('minor changes of peers are no major ones of other packages, and a pin follows its peer', () => {
  const { copy, manifests } = copyOfManifests()
  writeFileSync(join(copy, '.changeset/new.md'), '---\n"@gomq/client": minor\n"@gomq/broker": minor\n---\n\nNew.\n')
  applyChangesets(copy)
  const after = (path: string) => JSON.parse(readFileSync(join(copy, path), 'utf8'))
  const majorOf = ({ version }: { version: string }) => version.split('.')[0]
  expect(manifests.map(after).map(majorOf)).toEqual(packages.map(majorOf))
  const { version } = after('packages/client/package.json')
  expect(version).not.toBe(versions.get('@gomq/client'))
  expect(after('packages/postgres/package.json').peerDependencies).toEqual({ '@gomq/client': version })
})
