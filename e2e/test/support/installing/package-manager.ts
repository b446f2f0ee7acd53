import { execFileSync } from 'node:child_process'
import { cpSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { basename, delimiter, join } from 'node:path'
import { temporaryDirectory } from '../temporary-directory.js'
import { finish, PackedProject, PNPM } from './packed-project.js'
import { registryEnvironment } from './registry.js'

/** For each package manager: its lockfile, and its commands to add packages, install what is locked and run Node.js. */
export const MANAGERS = {
  npm: { add: 'npm install', frozen: 'npm ci', node: 'node', lockfile: 'package-lock.json' },
  pnpm: { add: 'pnpm add', frozen: 'pnpm install --frozen-lockfile', node: 'node', lockfile: 'pnpm-lock.yaml' },
  'Yarn 1': { add: 'yarn add', frozen: 'yarn install --frozen-lockfile', node: 'node', lockfile: 'yarn.lock' },
  'Yarn 4': { add: 'yarn add', frozen: 'yarn install --immutable', node: 'yarn node', lockfile: 'yarn.lock' },
} as const

/** The name of a package manager. */
export type ManagerName = keyof typeof MANAGERS

/** A package manager as a user has it: on the PATH of a shell, with npm's registry. */
export class PackageManager {
  readonly #env: NodeJS.ProcessEnv
  readonly #name: ManagerName

  /** @param parent  gets the program, and the caches of Yarn */
  static async install(name: ManagerName, parent: string): Promise<PackageManager> {
    const home = new PackedProject(parent)
    const bin = join(home.directory, 'node_modules/.bin')
    const cache = join(home.directory, 'cache')
    const registry = execFileSync('npm', ['config', 'get', 'registry'], { cwd: parent, encoding: 'utf8' }).trim()
    if (name.startsWith('Yarn')) await home.install([name === 'Yarn 1' ? 'yarn@1' : '@yarnpkg/cli-dist@4'])
    mkdirSync(bin, { recursive: true })
    writeFileSync(join(bin, 'pnpm'), `#!/bin/sh\nexec node '${PNPM}' "$@"\n`, { mode: 0o755 })
    return new PackageManager(name, {
      ...registryEnvironment(),
      PATH: bin + delimiter + process.env['PATH'],
      // Would let a program find the packages of this repository.
      NODE_PATH: '',
      ...{ npm_config_prefer_offline: 'true', npm_config_audit: 'false', npm_config_update_notifier: 'false' },
      ...(name === 'Yarn 1' && {
        YARN_REGISTRY: registry,
        YARN_CACHE_FOLDER: cache,
        YARN_DISABLE_SELF_UPDATE_CHECK: 'true',
      }),
      ...(name === 'Yarn 4' && {
        YARN_NPM_REGISTRY_SERVER: registry,
        YARN_GLOBAL_FOLDER: cache,
        YARN_ENABLE_TELEMETRY: '0',
      }),
    })
  }

  private constructor(name: ManagerName, env: NodeJS.ProcessEnv) {
    this.#name = name
    this.#env = env
  }

  /** Runs a line of the shell. @returns its output @throws if it fails */
  async run(line: string, directory: string): Promise<string> {
    const { code, stdout, stderr } = await finish('sh', ['-c', line], directory, '', this.#env)
    if (code !== 0) throw new Error(`${line} failed:\n${stdout}${stderr}`)
    return stdout
  }

  /** The broker of the package `gomq` in a project, and the variables with which Yarn 4 reads it from its zip file. */
  async brokerIn(directory: string): Promise<{ main: string; env: Record<string, string> }> {
    const found = `JSON.stringify([require.resolve('gomq/package.json'), process.env.NODE_OPTIONS ?? ''])`
    const [manifest, NODE_OPTIONS] = JSON.parse(await this.run(`${MANAGERS[this.#name].node} -p "${found}"`, directory))
    return { main: join(manifest, '../apps/broker/bin/gomq.js'), env: { NODE_OPTIONS, NODE_PATH: '' } }
  }

  /** Moves what a project commits to a new folder, which is not beside the clone, and installs what is locked. */
  async checkOut(directory: string): Promise<string> {
    const checkout = join(temporaryDirectory(), 'checkout')
    cpSync(directory, checkout, {
      recursive: true,
      filter: (path) => !/^(node_modules|\.yarn|\.pnp\..*)$/.test(basename(path)),
    })
    rmSync(directory, { recursive: true })
    await this.run(MANAGERS[this.#name].frozen, checkout)
    return checkout
  }
}
