import { spawnSync } from 'node:child_process'
import { existsSync, readdirSync } from 'node:fs'
import { join } from 'node:path'
import { CONDA_FOLDER } from '@gomq/test-support/node'

/** A server from conda-forge, in an environment of its own inside the checkout. */
export class CondaPackage {
  /** The folder with its programs. */
  readonly bin: string
  readonly #name: string
  readonly #prefix: string
  readonly #packages: readonly string[]

  /**
   * @param versions  as conda takes them, such as `>=4`
   * @param others    more packages for its environment
   */
  constructor(name: string, versions: string, others: readonly string[] = []) {
    this.#name = name
    this.#packages = [name + versions, ...others]
    this.#prefix = join(CONDA_FOLDER, name)
    this.bin = join(this.#prefix, 'bin')
  }

  /** The installed version; undefined: there is none. */
  get version(): string | undefined {
    const folder = join(this.#prefix, 'conda-meta')
    const file = existsSync(folder) ? readdirSync(folder).find((each) => each.startsWith(`${this.#name}-`)) : undefined
    return file?.slice(this.#name.length + 1).split('-')[0]
  }

  /** Returns why it cannot be run here and how to fix that, or undefined if it can. Installs it first if allowed. */
  missing(mayInstall: boolean): string | undefined {
    if (this.version === undefined && mayInstall) {
      const options = ['--yes', '--prefix', this.#prefix, '--override-channels', '--channel', 'conda-forge']
      const env = { ...process.env, MAMBA_ROOT_PREFIX: CONDA_FOLDER, MAMBA_REGISTER_ENVS: 'false' }
      spawnSync('micromamba', ['create', ...options, ...this.#packages], { stdio: 'ignore', env })
    }
    if (this.version !== undefined) return undefined
    return `${this.#name} is not installed; with micromamba on the PATH and without --no-install it comes from conda-forge`
  }
}
