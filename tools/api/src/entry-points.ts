import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'

type Conditions = string | { readonly [condition: string]: Conditions }

/** The end of the subpaths of what only the packages of this repository import. It may change in any release. */
const INTERNAL = '/internal'

/** The folders of the packages in a checkout. */
export function packagesOfCheckout(root: string): string[] {
  const folders = ['packages', 'apps'].flatMap((parent) => foldersIn(join(root, parent)))
  return [root, ...folders.filter((folder) => existsSync(join(folder, 'package.json')))]
}

/**
 * The declaration file of every public entry point of some packages.
 * @returns by names such as `@gomq/client/otel`, and `require('@gomq/client/otel')` where that has types of its own
 */
export function entryPointsOf(folders: readonly string[]): Map<string, string> {
  const files = new Map<string, string>()
  for (const folder of folders) {
    const manifest = JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8'))
    for (const [subpath, conditions] of Object.entries<Conditions>(manifest.exports ?? {})) {
      if (subpath.endsWith(INTERNAL)) continue
      const name = manifest.name + subpath.slice(1)
      const [imported, required] = [typesOf(conditions, 'import'), typesOf(conditions, 'require')]
      if (imported !== undefined) files.set(name, join(folder, imported))
      if (required !== undefined && required !== imported) files.set(`require('${name}')`, join(folder, required))
    }
  }
  return files
}

function typesOf(conditions: Conditions | undefined, how: 'import' | 'require'): string | undefined {
  if (typeof conditions !== 'object') return conditions?.endsWith('ts') ? conditions : undefined
  if (how in conditions) return typesOf(conditions[how], how)
  return typesOf(conditions['types'], how)
}

function foldersIn(parent: string): string[] {
  return readdirSync(parent).map((name) => join(parent, name))
}
