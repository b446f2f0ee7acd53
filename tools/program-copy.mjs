import { cpSync, mkdirSync, readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'

/**
 * Copies built files for this process to run, and returns the root of the copy. A broker loads some of its code late,
 * when a build may have removed or changed the original. Removes the copies of processes that have ended.
 * @param home   the package whose dependencies the copy can import
 * @param paths  files and folders, which keep their path from the root
 */
export function copyProgram(root, home, paths) {
  const copies = join(root, home, 'node_modules/.gomq-running')
  mkdirSync(copies, { recursive: true })
  for (const pid of readdirSync(copies))
    if (!isRunning(Number(pid))) rmSync(join(copies, pid), { recursive: true, force: true })
  const copy = join(copies, String(process.pid))
  for (const path of paths) cpSync(join(root, path), join(copy, path), { recursive: true })
  return copy
}

/** Whether a process has this id. */
export function isRunning(pid) {
  try {
    return process.kill(pid, 0)
  } catch (error) {
    return error.code === 'EPERM'
  }
}
