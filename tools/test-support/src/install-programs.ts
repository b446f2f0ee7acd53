// Installs the missing programs of the tier that the argument names: from Debian as root, else from conda-forge. Prints
// the Debian packages that it installed. Except for the tier `quick`, a missing program is a failure.
import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { PROGRAMS, type ProgramName } from './program-table.js'
import { CONDA_FOLDER, missing } from './programs.js'
import { TIERS, type Tier } from './tiers.js'

const tiers = TIERS.slice(0, TIERS.indexOf(process.argv[2] as Tier) + 1)
const wanted = (Object.keys(PROGRAMS) as ProgramName[]).filter((name) => tiers.includes(PROGRAMS[name].tier ?? 'full'))

if (process.platform === 'linux') {
  if (process.getuid?.() === 0) installFromDebian(missingPackages('debian', wanted))
  const environmentOf = (name: ProgramName) => PROGRAMS[name].environment ?? 'env'
  for (const environment of new Set(wanted.map(environmentOf))) {
    const names = wanted.filter((name) => environmentOf(name) === environment)
    installFromConda(environment, missingPackages('conda', names))
  }
  for (const reason of tiers.includes('full') ? wanted.flatMap((name) => missing(name) ?? []) : []) {
    process.stderr.write(`gomq: ${reason}\n`)
    process.exitCode = 1
  }
}

function missingPackages(source: 'debian' | 'conda', names: readonly ProgramName[]): string[] {
  return [...new Set(names.filter(missing).flatMap((name) => PROGRAMS[name][source]?.split(' ') ?? []))]
}

function installFromDebian(packages: readonly string[]): void {
  if (packages.length === 0) return
  // RUNLEVEL and SYSTEMD_OFFLINE keep Debian from starting the services of the packages.
  const env = { DEBIAN_FRONTEND: 'noninteractive', RUNLEVEL: '1', SYSTEMD_OFFLINE: '1' }
  const options = ['--yes', '-o', 'DPkg::Lock::Timeout=300', '-o', 'Acquire::Retries=3']
  run('apt-get', ['update', ...options], env)
  if (run('apt-get', ['install', ...options, '--no-install-recommends', ...packages], env))
    process.stdout.write(`the Debian packages ${packages.join(', ')}, with what they depend on\n`)
}

function installFromConda(environment: string, packages: readonly string[]): void {
  if (packages.length === 0) return
  const prefix = join(CONDA_FOLDER, environment)
  const command = existsSync(join(prefix, 'conda-meta')) ? 'install' : 'create'
  const options = ['--yes', '--prefix', prefix, '--override-channels', '--channel', 'conda-forge']
  // Keeps the downloads and the list of environments in the checkout, too.
  run('micromamba', [command, ...options, ...packages], {
    MAMBA_ROOT_PREFIX: CONDA_FOLDER,
    MAMBA_REGISTER_ENVS: 'false',
  })
}

/** Runs a package manager, and shows its output if it fails. @returns false also if the machine does not have it */
function run(program: string, args: readonly string[], env: Readonly<Record<string, string>>): boolean {
  const { status, stdout, stderr, error } = spawnSync(program, args, {
    env: { ...process.env, ...env },
    encoding: 'utf8',
    maxBuffer: Number.POSITIVE_INFINITY,
  })
  if (error === undefined && status !== 0) process.stderr.write(stdout + stderr)
  return status === 0
}
