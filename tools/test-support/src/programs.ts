import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { delimiter, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { PROGRAMS, type ProgramName } from './program-table.js'

/** The folder in the checkout for packages of conda-forge. */
export const CONDA_FOLDER: string = fileURLToPath(new URL('../../../node_modules/.cache/gomq-conda', import.meta.url))

/** Debian has a folder for each version of PostgreSQL. */
const POSTGRES = '/usr/lib/postgresql'
const postgresFolders = () =>
  existsSync(POSTGRES) ? readdirSync(POSTGRES).map((each) => join(POSTGRES, each, 'bin')) : []

/** The `PATH` of tests. Debian puts servers into /usr/sbin, which only root has in its `PATH`. */
export const PROGRAMS_PATH: string = [process.env['PATH'], '/usr/sbin', join(CONDA_FOLDER, 'env/bin')].join(delimiter)

/** The files that were found. A search may start Python, which takes longer than many tests. */
const found = new Map<ProgramName, string>()

/** The file of a program; undefined if it is not installed. */
export function pathOf(name: ProgramName): string | undefined {
  const path = found.get(name) ?? search(name)
  if (path !== undefined) found.set(name, path)
  return path
}

/** Why a program cannot be started, as the reason to skip a test; undefined if it is installed. */
export function missing(name: ProgramName): string | undefined {
  if (pathOf(name) !== undefined) return undefined
  const { debian, conda } = PROGRAMS[name]
  const sources = [
    debian && `'apt-get install ${debian}' as root`,
    conda && `'${conda}' of conda-forge, with micromamba`,
  ]
  return `${name} is not installed (${sources.filter(Boolean).join(', or ')})`
}

function search(name: ProgramName): string | undefined {
  const { files = [name], imports, environment } = PROGRAMS[name]
  const folders = environment
    ? [join(CONDA_FOLDER, environment, 'bin')]
    : [...PROGRAMS_PATH.split(delimiter), ...postgresFolders()]
  for (const path of files.flatMap((file) => folders.map((folder) => join(folder, file))).filter(existsSync)) {
    if (imports === undefined) return path
    // The file may be the script of a version manager, which is slower to start than Python itself.
    const { status, stdout } = spawnSync(path, ['-c', `import sys, ${imports}; print(sys.executable)`])
    if (status === 0) return String(stdout).trim()
  }
  return undefined
}
