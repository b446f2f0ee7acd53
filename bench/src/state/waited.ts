import { readFileSync } from 'node:fs'

/** Time that the main thread of a process has spent waiting for a core. NaN on systems other than Linux. */
export function waitedMs(pid: number): number {
  return schedulerMs(pid, 1)
}

/** CPU time of the main thread of a process. NaN on systems other than Linux. */
export function ranMs(pid: number): number {
  return schedulerMs(pid, 0)
}

function schedulerMs(pid: number, field: number): number {
  try {
    return Number(readFileSync(`/proc/${pid}/task/${pid}/schedstat`, 'utf8').split(' ')[field]) / 1e6
  } catch {
    return Number.NaN
  }
}
