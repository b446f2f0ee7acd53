#!/usr/bin/env node
// Turns the changesets into versions and changelogs: docs/internals/releasing.md.
import { execFileSync } from 'node:child_process'
import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { applyChangesets, root } from './packages.mjs'

/** Versions that changesets do not know: the file, the text in front of the version, and the package that it is of. */
const COPIES = [
  ['package.json', '"version": "', 'apps/broker'],
  ['apps/broker/package.json', '"gomqctl": "', 'apps/gomqctl'],
  ['ops/chart/Chart.yaml', '^(version|appVersion): ', 'apps/broker'],
  ['docs/operating/kubernetes.yaml', 'gomq:', 'apps/broker'],
  ['docs/operating/kubernetes.md', 'gomq:', 'apps/broker'],
  ['docs/tutorial.md', 'gomq-', 'apps/broker'],
  ['README.md', 'gomq-', 'apps/broker'],
]

const run = (command, ...args) => execFileSync(join(root, command), args, { cwd: root, stdio: 'inherit' })
const read = (...path) => readFileSync(join(root, ...path), 'utf8')

applyChangesets(root)
for (const [file, before, folder] of COPIES) {
  const { version } = JSON.parse(read(folder, 'package.json'))
  writeFileSync(join(root, file), read(file).replace(new RegExp(`(?<=${before})\\d+\\.\\d+\\.\\d+`, 'gm'), version))
}
run('node_modules/.bin/pnpm', 'install', '--lockfile-only')
