#!/usr/bin/env node
// Packs the built packages. Each package that users install gets a folder in `tarballs/`, with all of ours that it
// needs: docs/guides/connecting.md.
import { execFileSync } from 'node:child_process'
import { copyFileSync, cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import { manifestForFile, packages, root, withDependencies } from './packages.mjs'

const FOR_USERS = ['@gomq/client', '@gomq/broker', '@gomq/nestjs', '@gomq/postgres', 'gomqctl']

const target = join(root, 'tarballs')
const fileOf = ({ name, version }) => `${name.replace('@', '').replace('/', '-')}-${version}.tgz`

const forUsers = packages.filter(({ name }) => FOR_USERS.includes(name))
const staging = join(target, 'staging')

rmSync(target, { recursive: true, force: true })
const copies = withDependencies(forUsers).map((each) => {
  const copy = join(staging, basename(each.folder))
  cpSync(each.folder, copy, { recursive: true, filter: (path) => basename(path) !== 'node_modules' })
  writeFileSync(join(copy, 'package.json'), `${JSON.stringify(manifestForFile(each), null, 2)}\n`)
  return copy
})
const args = ['pack', '--loglevel=error', ...copies]
execFileSync(process.execPath, [process.env.npm_execpath, ...args], { cwd: staging, stdio: ['ignore', 'ignore', 2] })

for (const wanted of forUsers) {
  const folder = join(target, basename(wanted.folder))
  mkdirSync(folder)
  for (const file of withDependencies([wanted]).map(fileOf)) copyFileSync(join(staging, file), join(folder, file))
  process.stdout.write(`${wanted.name}: ${folder}\n`)
}
rmSync(staging, { recursive: true })
