import { mkdirSync, statfsSync, statSync } from 'node:fs'
import { Module } from 'node:module'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'

// The broker and gomqctl each bundle this file by itself, and load it before the rest. Libraries must not use it: the
// cache belongs to the whole process.

/** A cache has about 5 MB. On a full disk, Node.js would prepare it at each start and leave empty files behind. */
const FREE_BYTES_MIN = 64 * 2 ** 20

/** The functions of `node:module` for the compile cache. They came with Node.js 22.8 and 22.10. */
export interface CompileCache {
  enableCompileCache?(directory: string): unknown
  flushCompileCache?(): void
}

/**
 * Loads a program with the compile cache of Node.js, which is in `node_modules/.cache/gomq` of the program's package.
 * The variables `NODE_COMPILE_CACHE` and `NODE_DISABLE_COMPILE_CACHE` take precedence. Without a suitable folder, the
 * program loads without a cache.
 */
export async function loadWithCompileCache(
  packageUrl: URL,
  load: () => Promise<unknown>,
  node: CompileCache = Module as CompileCache,
): Promise<void> {
  const isChosen = process.env['NODE_COMPILE_CACHE'] || process.env['NODE_DISABLE_COMPILE_CACHE']
  if (node.enableCompileCache !== undefined && !isChosen) {
    const folder = privateFolder(fileURLToPath(packageUrl))
    if (folder !== undefined) node.enableCompileCache(folder)
  }
  await load()
  // Node.js would write the cache only at the exit, and a broker may be killed.
  node.flushCompileCache?.()
}

/** The cache holds code that Node.js runs, so no other user may write to its folder. */
function privateFolder(packageFolder: string): string | undefined {
  const folder = join(packageFolder, 'node_modules/.cache/gomq')
  // Windows has no user ids. There the folder inherits the permissions of the package.
  const user = process.geteuid?.()
  try {
    // The owner of the package could not remove a folder that root has made.
    if (user === undefined || statSync(packageFolder).uid === user) mkdirSync(folder, { recursive: true, mode: 0o700 })
    const { uid, mode } = statSync(folder)
    const isPrivate = user === undefined || (uid === user && (mode & 0o022) === 0)
    const { bavail, bsize } = statfsSync(folder)
    return isPrivate && bavail * bsize >= FREE_BYTES_MIN ? folder : undefined
  } catch {
    // The folder is missing, and cannot be made.
    return undefined
  }
}
