import { spawnSync } from 'node:child_process'
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { createRequire, syncBuiltinESMExports } from 'node:module'
import os, { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { fileURLToPath, pathToFileURL } from 'node:url'
import { temporaryDirectory } from '../temporary-directory.js'

const RELEASES = new URL('../../../releases/', import.meta.url)

/** The file in an archive that says what was stored. */
export const FACTS = 'everything.json'

/** The release whose missing archives the tests write: `GOMQ_WRITE_RELEASE=0.13.0`. */
const WRITTEN = process.env['GOMQ_WRITE_RELEASE']

// A broker stores the host names of workers.
if (WRITTEN !== undefined) {
  os.hostname = () => 'example'
  syncBuiltinESMExports()
}

/** The programs of a release, unpacked into a temporary folder. */
export class Release {
  readonly version: string
  readonly #directory = mkdtempSync(join(tmpdir(), 'gomq-release-'))

  constructor(version: string) {
    this.version = version
    for (const archive of ['program', 'python']) unpack(version, archive, this.#directory)
    // The one library that the stored programs lack.
    const modules = join(this.#directory, 'node_modules')
    mkdirSync(modules)
    const etcd3 = dirname(dirname(createRequire(import.meta.resolve('@gomq/cluster')).resolve('etcd3')))
    symlinkSync(realpathSync(etcd3), join(modules, 'etcd3'))
  }

  /** The path of its broker, for `BrokerProcess`. */
  get broker(): string {
    return this.#program('gomq')
  }

  /** Variables with which its programs start faster from the second time on. */
  get env(): Record<string, string> {
    return { NODE_COMPILE_CACHE: join(this.#directory, 'compile-cache') }
  }

  /** The path of its gomqctl. */
  get gomqctl(): string {
    return this.#program('gomqctl')
  }

  /** The URL of its client, for `import()` in another process. */
  get clientUrl(): string {
    return pathToFileURL(this.#program('client')).href
  }

  /** The URL of the module with its `startBroker`. */
  get embeddedUrl(): string {
    return pathToFileURL(this.#program('embedded')).href
  }

  /** The folder with its package for Python, for `PYTHONPATH`. */
  get pythonPath(): string {
    return this.#directory
  }

  /** Imports its client, as a program written for that release does. */
  client(): Promise<typeof import('@gomq/client')> {
    return import(/* @vite-ignore */ this.clientUrl)
  }

  /** Imports its outbox for PostgreSQL. */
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

/** Whether this run must write the archive: the release lacks it, and `GOMQ_WRITE_RELEASE` names the release. */
export function isMissing(version: string, archive: string): boolean {
  return WRITTEN === version && !existsSync(fileOf(version, archive))
}

/** Unpacks an archive of a release into an existing folder. */
export function unpack(version: string, archive: string, directory: string): void {
  const file = fileOf(version, archive)
  const { status, stderr } = spawnSync('tar', ['-xzf', file, '-C', directory], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`${file} could not be unpacked: ${stderr}`)
}

/** Unpacks an archive into a folder that ends with the test, and takes out its {@link FACTS}. */
export function unpacked<Left = { readonly writtenAtMs: number }>(
  version: string,
  archive: string,
): { folder: string; left: Left } {
  const folder = temporaryDirectory()
  unpack(version, archive, folder)
  const left = JSON.parse(readFileSync(join(folder, FACTS), 'utf8')) as Left
  rmSync(join(folder, FACTS))
  return { folder, left }
}

/** Packs a folder with its {@link FACTS} as an archive of a release. Locks are left out, as they name the machine. */
export function pack(version: string, archive: string, directory: string, left: object): void {
  for (const name of readdirSync(directory)) if (name.startsWith('LOCK')) rmSync(join(directory, name))
  writeFileSync(join(directory, FACTS), JSON.stringify(left))
  const file = fileOf(version, archive)
  const always = ['--sort=name', '--owner=0', '--group=0', '--numeric-owner']
  const { status, stderr } = spawnSync('tar', ['-czf', file, ...always, '-C', directory, '.'], { encoding: 'utf8' })
  if (status !== 0) throw new Error(`${file} could not be packed: ${stderr}`)
}

function fileOf(version: string, archive: string): string {
  return fileURLToPath(new URL(`${version}/${archive}.tgz`, RELEASES))
}
