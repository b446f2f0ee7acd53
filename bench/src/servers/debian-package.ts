import { spawnSync } from 'node:child_process'
import { existsSync, rmSync, writeFileSync } from 'node:fs'

/** Debian packages run this script to ask whether they may start their service; exit code 101 means no. */
const POLICY = '/usr/sbin/policy-rc.d'
const looked = new Map<string, string | undefined>()

/**
 * Returns why a program cannot be run here and how to fix that, or undefined if it can. A missing package is installed
 * first, if `mayInstall` is true and this process is root on Debian. The package's service is not started, because the
 * harness starts its own server. The result is cached.
 * @param command  a name to look up in PATH, or a path
 */
export function missingProgram(command: string, debianPackage: string, mayInstall: boolean): string | undefined {
  if (!looked.has(debianPackage)) looked.set(debianPackage, look(command, debianPackage, mayInstall))
  return looked.get(debianPackage)
}

function look(command: string, debianPackage: string, mayInstall: boolean): string | undefined {
  if (isThere(command)) return undefined
  if (mayInstall && process.platform === 'linux' && process.getuid?.() === 0 && isThere('apt-get')) {
    const hasPolicy = existsSync(POLICY)
    if (!hasPolicy) writeFileSync(POLICY, '#!/bin/sh\nexit 101\n', { mode: 0o755 })
    try {
      if (!install(debianPackage)) {
        aptGet('update')
        install(debianPackage)
      }
    } finally {
      if (!hasPolicy) rmSync(POLICY)
    }
  }
  return isThere(command) ? undefined : `${command} is not installed; 'apt-get install ${debianPackage}'`
}

function isThere(command: string): boolean {
  return spawnSync('sh', ['-c', `command -v "$0"`, command], { stdio: 'ignore' }).status === 0
}

function install(debianPackage: string): boolean {
  return aptGet('install', '-y', '--no-install-recommends', debianPackage)
}

function aptGet(...args: readonly string[]): boolean {
  const env = { ...process.env, DEBIAN_FRONTEND: 'noninteractive' }
  return spawnSync('apt-get', args, { stdio: 'ignore', env }).status === 0
}
