import { execFileSync } from 'node:child_process'
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The folder of the repository. */
export const root = fileURLToPath(new URL('..', import.meta.url))

const foldersIn = (parent) =>
  readdirSync(join(root, parent))
    .map((name) => join(root, parent, name))
    .filter((folder) => existsSync(join(folder, 'package.json')))

/** The manifest of every package that is published, with its `folder`. */
export const packages = [...foldersIn('packages'), ...foldersIn('apps'), root]
  .map((folder) => ({
    folder,
    ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')),
  }))
  .filter((manifest) => !manifest.private)

/** These packages and all of ours that they need, each after the packages that it needs. */
export function withDependencies(wanted) {
  const ordered = new Set()
  const add = (each) => {
    const needed = { ...each.dependencies, ...each.peerDependencies }
    for (const other of packages)
      if (other.name in needed && !each.peerDependenciesMeta?.[other.name]?.optional) add(other)
    ordered.add(each)
  }
  wanted.forEach(add)
  return [...ordered]
}

/**
 * The manifest of a package that is installed from a file: our other packages are its peers. pnpm and Yarn ask the
 * registry for a dependency even if the project has it as a file, but take a peer from the project.
 */
export function manifestForFile({ folder, dependencies = {}, peerDependencies, ...rest }) {
  const manifest = { ...rest, dependencies: {}, peerDependencies: { ...peerDependencies } }
  for (const [name, range] of Object.entries(dependencies))
    manifest[packages.some((ours) => ours.name === name) ? 'peerDependencies' : 'dependencies'][name] = range
  return manifest
}

/**
 * Runs `changeset version` in a checkout. That gives a package a major version when a peer leaves its range, so pinned
 * peers are dependencies meanwhile.
 */
export function applyChangesets(checkout) {
  // `changeset version` fails if it has nothing to do.
  if (!readdirSync(join(checkout, '.changeset')).some((name) => name.endsWith('.md'))) return
  const movePinnedPeers = (from, to) => {
    for (const { folder, peerDependencies } of packages)
      for (const { name } of packages.filter((ours) => peerDependencies?.[ours.name] === ours.version)) {
        const path = join(checkout, relative(root, folder), 'package.json')
        const manifest = JSON.parse(readFileSync(path, 'utf8'))
        manifest[to] = { ...manifest[to], [name]: manifest[from][name] }
        delete manifest[from][name]
        writeFileSync(path, `${JSON.stringify(manifest, null, 2)}\n`)
      }
  }
  movePinnedPeers('peerDependencies', 'dependencies')
  try {
    const changeset = join(root, 'tools/tidy/node_modules/@changesets/cli/bin.js')
    execFileSync(process.execPath, [changeset, 'version'], { cwd: checkout, stdio: ['ignore', 'ignore', 'inherit'] })
  } finally {
    movePinnedPeers('dependencies', 'peerDependencies')
  }
}
