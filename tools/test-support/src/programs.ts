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

/** The file of a program; undefined if it is not installed. */
export function pathOf(name: ProgramName): string | undefined {
  const { files = [name], probe, environment } = PROGRAMS[name]
  const folders = environment
    ? [join(CONDA_FOLDER, environment, 'bin')]
    : [...PROGRAMS_PATH.split(delimiter), ...postgresFolders()]
  return files
    .flatMap((file) => folders.map((folder) => join(folder, file)))
    .find((path) => existsSync(path) && (probe === undefined || spawnSync(path, probe).status === 0))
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
