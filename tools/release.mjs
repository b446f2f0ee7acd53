#!/usr/bin/env node
// Publishes every package whose version is not in the registry yet, each after the packages that it depends on. See
// docs/internals/releasing.md.
import { spawnSync } from 'node:child_process'
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { packages, root, withDependencies } from './packages.mjs'

const isDryRun = process.argv.includes('--dry-run')

const waiting = readdirSync(join(root, '.changeset')).filter((name) => name.endsWith('.md') && name !== 'README.md')
if (waiting.length > 0) {
  fail(`${waiting.length} changesets are not in any version yet; run 'npm run versions', commit, and run this again`)
}

for (const { name, version, folder } of withDependencies(packages)) {
  if (isPublished(name, version)) {
    process.stdout.write(`${name} ${version} is published already\n`)
    continue
  }
  // Provenance states which commit and which workflow made the package. The registry only accepts it from a CI service
  // that it trusts.
  const flags = ['--access', 'public', ...(isDryRun ? ['--dry-run'] : ['--provenance'])]
  const { status } = spawnSync('npm', ['publish', folder, ...flags], {
    cwd: root,
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  if (status !== 0)
    fail(`npm did not publish ${name} ${version}; what stands above it is out, and a second run goes on here`)
  process.stdout.write(`${name} ${version} ${isDryRun ? 'would be published' : 'is published'}\n`)
}

function isPublished(name, version) {
  const { status, stdout } = spawnSync('npm', ['view', `${name}@${version}`, 'version'], {
    cwd: root,
    encoding: 'utf8',
  })
  return status === 0 && stdout.trim() === version
}

function fail(message) {
  process.stderr.write(`gomq: ${message}\n`)
  process.exit(1)
}
