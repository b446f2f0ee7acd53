import { execFileSync } from 'node:child_process'
import { copyFileSync, existsSync, mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'

const ROOT = fileURLToPath(new URL('../../../..', import.meta.url))

/** Copies all files of the repository that git tracks or would add, without the folder `.git`. */
export function copySources(to: string): void {
  const list = execFileSync('git', ['ls-files', '-z', '--cached', '--others', '--exclude-standard'], {
    cwd: ROOT,
    encoding: 'utf8',
  })
  const paths = list.split('\0').filter((path) => path !== '' && existsSync(join(ROOT, path)))
  for (const folder of new Set(paths.map(dirname))) mkdirSync(join(to, folder), { recursive: true })
  for (const path of paths) copyFileSync(join(ROOT, path), join(to, path))
}
