import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

/** The folder of the repository. */
export const root = fileURLToPath(new URL('..', import.meta.url))

/** The manifest of every package that is published, with its `folder`. */
export const packages = ['packages', 'apps'].flatMap((parent) =>
  readdirSync(join(root, parent)).map((name) => {
    const folder = join(root, parent, name)
    return { folder, ...JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8')) }
  }),
)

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
