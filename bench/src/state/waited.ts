import { readFileSync } from 'node:fs'

/** Time that the main thread of a process has spent waiting for a core. NaN on systems other than Linux. */
export function waitedMs(pid: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[1]) / 1e6
  } catch {
    return Number.NaN
  }
}
