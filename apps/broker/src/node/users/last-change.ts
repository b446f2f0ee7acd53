import { lstat, readlink, realpath } from 'node:fs/promises'
import { dirname, resolve } from 'node:path'

/**
 * When the content behind a path was last changed, in ms since 1970. That is the `ctime`, because `mv` and `cp -p` put
 * a file back with its old `mtime`. A symbolic link on the way counts too, because switching it changes the content.
 */
export async function lastChangeMs(path: string): Promise<number> {
  const file = await lstat(await realpath(path))
  return Math.floor(Math.max(file.ctimeMs, await lastSwitchMs(resolve(path))))
}

async function lastSwitchMs(path: string): Promise<number> {
  const parent = dirname(path)
  if (parent === path) return 0
  const [stats, aboveMs] = [await lstat(path), await lastSwitchMs(parent)]
  if (!stats.isSymbolicLink()) return aboveMs
  return Math.max(aboveMs, stats.ctimeMs, await lastSwitchMs(resolve(await realpath(parent), await readlink(path))))
}
