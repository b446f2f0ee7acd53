import { existsSync, readFileSync } from 'node:fs'

const manifest = JSON.parse(readFileSync(new URL('../../package.json', import.meta.url), 'utf8')) as {
  readonly version: string
  readonly gomqctl: string
}
const buildIdFile = new URL('build-id', import.meta.url)

/**
 * Version of this broker. The build adds a hash of the code, so that two builds of the same version can be told apart:
 * `0.2.0+1f3c9a2b`.
 */
export const GOMQ_VERSION: string = existsSync(buildIdFile)
  ? `${manifest.version}+${readFileSync(buildIdFile, 'utf8')}`
  : manifest.version

/** The newest version of gomqctl when this broker was released. `npm run versions` writes it into the manifest. */
export const GOMQCTL_VERSION: string = manifest.gomqctl
