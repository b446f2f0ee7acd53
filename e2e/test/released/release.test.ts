import { execFileSync } from 'node:child_process'
import { cpSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test, vi } from 'vitest'
import { copySources } from '../support/installing/copy-sources.js'
import { finish } from '../support/installing/packed-project.js'
import { temporaryDirectory } from '../support/temporary-directory.js'

const root = fileURLToPath(new URL('../../..', import.meta.url))

/**
 * A stub for npm, which takes seconds per call. Its registry has no packages, and accepts any that is not private.
 * `packed-install.test.ts` packs all packages with the real npm.
 */
const NPM = `#!/bin/sh
[ "$1" = publish ] && ! grep -q '"private": true' "$2/package.json"
`

test('a release turns the changesets into versions, and publishes each package after the packages that it needs', async () => {
  const directory = temporaryDirectory()
  copySources(directory)
  symlinkSync(join(root, 'node_modules'), join(directory, 'node_modules'))
  for (const folder of ['packages/client', 'packages/protocol'])
    cpSync(join(root, folder, 'dist'), join(directory, folder, 'dist'), { recursive: true })
  const git = (...args: string[]) =>
    execFileSync('git', ['-c', 'user.name=test', '-c', 'user.email=test@localhost', ...args], { cwd: directory })
  git('init', '--quiet', '--initial-branch=main')
  git('add', '--all')
  git('commit', '--quiet', '--message', 'everything')
  const versionOf = (folder: string) =>
    (JSON.parse(readFileSync(join(directory, folder, 'package.json'), 'utf8')) as { version: string }).version
  const folders = ['packages/engine', 'packages/client', 'packages/protocol', 'apps/broker', 'apps/gomqctl']
  const before = folders.map(versionOf)
  for (const name of readdirSync(join(directory, '.changeset')))
    if (name.endsWith('.md')) rmSync(join(directory, '.changeset', name))
  writeFileSync(join(directory, '.changeset/one.md'), "---\n'@gomq/engine': patch\n---\n\nA fix.\n")
  writeFileSync(join(directory, 'npm'), NPM, { mode: 0o755 })
  vi.stubEnv('PATH', directory + delimiter + process.env['PATH'])
  const release = () => finish(process.execPath, ['tools/release.mjs', '--dry-run'], directory)

  expect(await release()).toMatchObject({ code: 1, stderr: expect.stringContaining("run 'npm run versions'") })
  const changeset = join(root, 'tools/tidy/node_modules/.bin/changeset')
  expect(await finish(changeset, ['version'], directory)).toMatchObject({ code: 0 })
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
  expect(order).toHaveLength(11)
  expect(place('@gomq/protocol')).toBe(0)
  expect(place('@gomq/client')).toBeLessThan(place('gomqctl'))
  expect(place('@gomq/client')).toBeLessThan(place('@gomq/postgres'))
  expect(place('@gomq/storage')).toBeLessThan(place('@gomq/broker'))
})
