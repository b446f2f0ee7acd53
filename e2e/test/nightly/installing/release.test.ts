import { execFileSync } from 'node:child_process'
import { mkdirSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test, vi } from 'vitest'
import { copySources } from '../../support/installing/copy-sources.js'
import { finish } from '../../support/installing/packed-project.js'
import { temporaryDirectory } from '../../support/temporary-directory.js'

const root = fileURLToPath(new URL('../../../..', import.meta.url))

/**
 * A stub for npm, which takes seconds per call. Its registry has no packages, and accepts any that is not private.
 * `packed-install.test.ts` packs all packages with the real npm.
 */
const NPM = `#!/bin/sh
[ "$1" = publish ] && ! grep -q '"private": true' "$2/package.json"
`

/** A copy of the repository in which one changeset waits. */
function repositoryWith(change: string) {
  const directory = temporaryDirectory()
  copySources(directory)
  symlinkSync(join(root, 'tools/tidy/node_modules'), join(directory, 'tools/tidy/node_modules'))
  // Writing the lockfile would need the registry.
  mkdirSync(join(directory, 'node_modules/.bin'), { recursive: true })
  writeFileSync(join(directory, 'node_modules/.bin/pnpm'), '#!/bin/sh\n', { mode: 0o755 })
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args], { cwd: directory })
  git('init', '--quiet', '--initial-branch=main')
  git('commit', '--quiet', '--allow-empty', '--message', 'nothing')
  for (const name of readdirSync(join(directory, '.changeset')))
    if (name.endsWith('.md')) rmSync(join(directory, '.changeset', name))
  writeFileSync(join(directory, '.changeset/one.md'), `---\n${change}\n---\n\nA change.\n`)
  const read = (path: string) => readFileSync(join(directory, path), 'utf8')
  return {
    directory,
    read,
    versionOf: (folder: string): string => JSON.parse(read(`${folder}/package.json`)).version,
    raiseVersions: async () =>
      expect(await finish(process.execPath, ['tools/versions.mjs'], directory)).toMatchObject({ code: 0 }),
  }
}

test('a minor change is a patch for the packages above it, and the new version is written wherever it is named', async () => {
  const change = ['protocol', 'client', 'broker'].map((name) => `'@gomq/${name}': minor`).join('\n')
  const { read, versionOf, raiseVersions } = repositoryWith(change)
  const above = ['packages/postgres', 'packages/nestjs']
  const patched = above.map((folder) => versionOf(folder).replace(/\d+$/, (patch) => `${Number(patch) + 1}`))
  await raiseVersions()
  expect(above.map(versionOf)).toEqual(patched)
  expect(read('packages/postgres/package.json')).toContain(`"@gomq/client": "${versionOf('packages/client')}"`)
  for (const path of [
    'package.json',
    'README.md',
    'docs/tutorial.md',
    'ops/chart/Chart.yaml',
    'docs/operating/kubernetes.yaml',
  ])
    expect(read(path), path).toContain(versionOf('apps/broker'))
})

test('a release turns the changesets into versions, and publishes each package after the packages that it needs', async () => {
  const { directory, versionOf, raiseVersions } = repositoryWith("'@gomq/engine': patch")
  const folders = ['packages/engine', 'packages/client', 'packages/protocol', 'apps/broker', 'apps/gomqctl']
  const before = folders.map(versionOf)
  writeFileSync(join(directory, 'npm'), NPM, { mode: 0o755 })
  vi.stubEnv('PATH', directory + delimiter + process.env['PATH'])
  const release = () => finish(process.execPath, ['tools/release.mjs', '--dry-run'], directory)

  expect(await release()).toMatchObject({ code: 1, stderr: expect.stringContaining("run 'npm run versions'") })
  await raiseVersions()
  const changed = folders.filter((folder, i) => versionOf(folder) !== before[i])
  expect(changed, 'only the package, and those that contain it').toEqual([
    'packages/engine',
    'apps/broker',
    'apps/gomqctl',
  ])
  const { code, stdout, stderr } = await release()
  expect(code, stderr).toBe(0)
  const order = stdout.trim().split('\n')
  expect(order).toContain(`@gomq/broker ${versionOf('apps/broker')} would be published`)
  const place = (name: string) => order.findIndex((line) => line.startsWith(`${name} `))
  expect(order).toHaveLength(14)
  expect(order).toContain(`gomq ${versionOf('apps/broker')} would be published`)
  expect(place('@gomq/protocol')).toBe(0)
  expect(place('@gomq/api')).toBe(1)
  expect(place('@gomq/client')).toBeLessThan(place('gomqctl'))
  expect(place('@gomq/client')).toBeLessThan(place('@gomq/postgres'))
  expect(place('@gomq/sqs')).toBeLessThan(place('@gomq/broker'))
  expect(place('@gomq/storage')).toBeLessThan(place('@gomq/broker'))
})
