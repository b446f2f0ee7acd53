import { existsSync, readdirSync } from 'node:fs'
import { join, sep } from 'node:path'

/** The paths in a folder of the repository, from its root; none if the folder is missing. */
export function pathsIn(root: string, folder: string, recursive: boolean): string[] {
  if (!existsSync(join(root, folder))) return []
  const paths = readdirSync(join(root, folder), { recursive, encoding: 'utf8' })
  return paths.map((path) => `${folder}/${path.replaceAll(sep, '/')}`)
}

/** The folders of the libraries, programs and tools. */
export function packagesOf(root: string): string[] {
  return ['packages', 'apps', 'tools'].flatMap((parent) => pathsIn(root, parent, false))
}

/** The test files of these folders, of all tiers. */
export function testFilesOf(
  root: string,
  homes: readonly string[] = ['bench', 'e2e', 'sim', ...packagesOf(root)],
): string[] {
  return homes.flatMap((home) => pathsIn(root, `${home}/test`, true)).filter((path) => path.endsWith('.test.ts'))
}
