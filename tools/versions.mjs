#!/usr/bin/env node
// Turns the changesets into versions and changelogs: docs/internals/releasing.md.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './packages.mjs'

const run = (command, ...args) => execFileSync(join(root, command), args, { cwd: root, stdio: 'inherit' })

run('tools/tidy/node_modules/.bin/changeset', 'version')

// Changesets leave out the package that git addresses install, the version of gomqctl that the broker reports, and the
// lockfile.
copyVersion('apps/broker', '.', 'version')
copyVersion('apps/gomqctl', 'apps/broker', 'gomqctl')
run('node_modules/.bin/pnpm', 'install', '--lockfile-only')

/** Writes the version of the package in one folder into a field of the manifest in another. */
function copyVersion(from, to, field) {
  const manifestOf = (folder) => JSON.parse(readFileSync(join(root, folder, 'package.json'), 'utf8'))
  const manifest = { ...manifestOf(to), [field]: manifestOf(from).version }
  writeFileSync(join(root, to, 'package.json'), `${JSON.stringify(manifest, null, 2)}\n`)
}
