import { spawnSync } from 'node:child_process'
import { existsSync, mkdirSync, mkdtempSync, realpathSync, rmSync, symlinkSync } from 'node:fs'
import { createRequire } from 'node:module'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { FEATURE_LEVEL_MAX, releaseOfLevel } from '@gomq/protocol'
import { byAge } from '../../../releases/versions.js'

const RELEASES = new URL('../../../releases/', import.meta.url)
const BROKER = new URL('../../../../apps/broker/package.json', import.meta.url)

/** The release whose missing archives the tests write: `GOMQ_WRITE_RELEASE=0.4.0`. */
export const WRITTEN: string | undefined = process.env['GOMQ_WRITE_RELEASE']

/** The highest feature level that the broker of a release reads. */
export function levelOf(version: string): number {
  let level = FEATURE_LEVEL_MAX
  while (byAge(releaseOfLevel(level), version) > 0) level--
  return level
}

/** The programs of a release, unpacked into a temporary folder. */
export class Release {
  readonly version: string
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-release-'))

  constructor(version: string) {
    this.version = version
    unpack(version, 'program', this.#directory)
    // The one dependency that cannot be part of a bundle.
    const modules = join(this.#directory, 'node_modules')
    mkdirSync(modules)
    const etcd3 = dirname(dirname(createRequire(BROKER).resolve('etcd3')))
    symlinkSync(realpathSync(etcd3), join(modules, 'etcd3'))
  }

  /** The path of its broker, for `BrokerProcess`. */
  get broker(): string {
    return this.#program('gomq')
  }

  /** The path of its gomqctl. */
  get gomqctl(): string {
    return this.#program('gomqctl')
  }

  /** The URL of its client, for `import()` in another process. */
  get clientUrl(): string {
    return pathToFileURL(this.#program('client')).href
  }

  /** The URL of the module with its `startBroker`; from 0.8.0 on. */
  get embeddedUrl(): string {
    return pathToFileURL(this.#program('embedded')).href
  }

  /** Imports its client, as a program written for that release does. */
  client(): Promise<typeof import('@gomq/client')> {
    return import(/* @vite-ignore */ this.clientUrl)
  }

  /** Imports its outbox for PostgreSQL; from 0.4.0 on. */
  postgres(): Promise<typeof import('@gomq/postgres')> {
    return import(/* @vite-ignore */ pathToFileURL(this.#program('postgres')).href)
  }

  [Symbol.dispose](): void {
    rmSync(this.#directory, { recursive: true, force: true })
  }

  #program(name: string): string {
    return join(this.#directory, 'dist', 'program', `${name}.js`)
  }
}

/** Whether a release has an archive of this name. */
export function hasArchive(version: string, archive: string): boolean {
  return existsSync(new URL(`${version}/${archive}.tgz`, RELEASES))
}

/** Unpacks an archive of a release into an existing folder. */
export function unpack(version: string, archive: string, directory: string): void {
  const file = fileURLToPath(new URL(`${version}/${archive}.tgz`, RELEASES))
  const { status, stderr } = spawnSync('tar', ['-xzf', file, '-C', directory], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`${file} could not be unpacked: ${stderr}`)
}

/** Packs a folder as an archive of a release. */
export function pack(version: string, archive: string, directory: string): void {
  const file = fileURLToPath(new URL(`${version}/${archive}.tgz`, RELEASES))
  const always = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner']
  const { status, stderr } = spawnSync('tar', ['-czf', file, ...always, '-C', directory, '.'], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`${file} could not be packed: ${stderr}`)
}
