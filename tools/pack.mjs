#!/usr/bin/env node
// Packs the built packages. Each package that users install gets a folder in `tarballs/`, with all of ours that it
// needs: docs/guides/connecting.md.
import { execFileSync } from 'node:child_process'
import { copyFileSync, mkdirSync, rmSync } from 'node:fs'
import { basename, join } from 'node:path'
import { packages, root, withDependencies } from './packages.mjs'

const FOR_USERS = ['@gomq/client', '@gomq/broker', '@gomq/nestjs', '@gomq/postgres', 'gomqctl']

const target = join(root, 'tarballs')
const fileOf = ({ name, version }) => `${name.replace('@', '').replace('/', '-')}-${version}.tgz`

rmSync(target, { recursive: true, force: true })
mkdirSync(target)
const args = ['pack', '--loglevel=error', ...packages.map(({ folder }) => folder)]
execFileSync(process.execPath, [process.env.npm_execpath, ...args], { cwd: target, stdio: ['ignore', 'ignore', 2] })

for (const wanted of packages.filter(({ name }) => FOR_USERS.includes(name))) {
  const folder = join(target, basename(wanted.folder))
  mkdirSync(folder)
  for (const file of withDependencies([wanted]).map(fileOf)) copyFileSync(join(target, file), join(folder, file))
  process.stdout.write(`${wanted.name}: npm install ${join(folder, '*.tgz')}\n`)
}
for (const each of packages) rmSync(join(target, fileOf(each)))
