import { mkdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { setTimeout as delay } from 'node:timers/promises'
import { isRunning } from './program-copy.mjs'

/** An older lock is taken over: its process is frozen, or another one has got its id. */
const LOCK_MS_MAX = 120_000

/** Runs `build` when no other start of this checkout builds, because each rewrites files that the other reads. */
export async function withBuildLock(root, onWaiting, build) {
  const file = join(root, '.turbo/start.lock')
  mkdirSync(dirname(file), { recursive: true })
  for (let tries = 0; !take(file); tries++) {
    if (tries === 1) onWaiting()
    await delay(100)
  }
  try {
    await build()
  } finally {
    rmSync(file, { force: true })
  }
}

function take(file) {
  try {
    const isOld = Date.now() - statSync(file).mtimeMs > LOCK_MS_MAX
    const owner = readFileSync(file, 'utf8')
    if (isOld || (owner !== '' && !isRunning(Number(owner)))) rmSync(file)
  } catch (error) {
    if (error.code !== 'ENOENT') throw error
  }
  try {
    writeFileSync(file, String(process.pid), { flag: 'wx' })
    return true
  } catch (error) {
    if (error.code !== 'EEXIST') throw error
    return false
  }
}
