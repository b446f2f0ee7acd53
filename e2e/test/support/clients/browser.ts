import { spawnSync } from 'node:child_process'
import { existsSync } from 'node:fs'
import { type Browser, chromium } from 'playwright-core'

const PROGRAMS = ['/usr/bin/chromium', '/usr/bin/google-chrome']

/** Path of the browser's program; undefined if there is none. Installs one on Debian if the process runs as root. */
const program = installed() ?? install()

/** Why no browser can run here; undefined if one can. */
export const browserMissing: string | undefined =
  program === undefined ? "there is no Chromium ('apt-get install chromium')" : undefined

/** Starts a headless browser. */
export function launchBrowser(): Promise<Browser> {
  return chromium.launch({ executablePath: program!, args: ['--no-sandbox'] })
}

function installed(): string | undefined {
  return PROGRAMS.find((path) => existsSync(path))
}

function install(): string | undefined {
  if (process.platform !== 'linux' || process.getuid?.() !== 0) return undefined
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  // Another test may be using the package manager at the same time.
  const options = ['-y', '--no-install-recommends', '-o', 'DPkg::Lock::Timeout=300']
  spawnSync('apt-get', ['update'], { stdio: 'ignore', env })
  spawnSync('apt-get', ['install', ...options, 'chromium'], { stdio: 'ignore', env })
  return installed()
}
