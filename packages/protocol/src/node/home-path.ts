import { existsSync } from 'node:fs'
import { homedir } from 'node:os'
import { join } from 'node:path'
import { optionText } from '../text/option-text.js'

/**
 * Resolves a path that a user has given: applies {@link optionText}, and replaces `~` by the home directory. Shells do
 * not expand `~` in `--ca=~/ca.pem` or in quoted paths, and Windows never does. If a file or directory with exactly the
 * given name exists, the path is returned unchanged.
 */
export function homePath(given: string): string {
  if (existsSync(given)) return given
  const path = optionText(given)
  return /^~[/\\]/.test(path) ? join(homedir(), path.slice(2)) : path
}
