import { readdirSync, readFileSync } from 'node:fs'
import type { Usage } from '../systems/system.js'

/** Kernel clock ticks in a second, the unit of CPU times in /proc. */
const TICKS_PER_SEC = 100
const PAGE_BYTES = 4096

/** The ids of the processes in a process group. Without /proc, only the group leader. */
export function processesOfGroup(group: number): number[] {
  try {
    const pids = readdirSync('/proc').filter((name) => /^\d+$/.test(name))
    return pids.map(Number).filter((pid) => Number(statFieldsOf(pid)?.[2]) === group)
  } catch {
    return [group]
  }
}

/** CPU time and memory that the processes have used so far. Zero without /proc, and for processes that have ended. */
export function usageOf(pids: readonly number[]): Usage {
  let [cpuTicks, kernelTicks, rssPages, rssBytesMax] = [0, 0, 0, 0]
  for (const pid of pids) {
    const fields = statFieldsOf(pid)
    if (fields === undefined) continue
    cpuTicks += Number(fields[11]) + Number(fields[12])
    kernelTicks += Number(fields[12])
    rssPages += Number(fields[21])
    rssBytesMax += peakBytesOf(pid)
  }
  return {
    cpuSec: cpuTicks / TICKS_PER_SEC,
    kernelSec: kernelTicks / TICKS_PER_SEC,
    rssBytes: rssPages * PAGE_BYTES,
    rssBytesMax,
  }
}

/** The fields of `/proc/<pid>/stat` after the name; the first one is the state. */
function statFieldsOf(pid: number): string[] | undefined {
  try {
    return readFileSync(`/proc/${pid}/stat`, 'utf8').split(') ').at(-1)!.split(' ')
  } catch {
    return undefined
  }
}

function peakBytesOf(pid: number): number {
  try {
    return 1024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))?.[1] ?? 0)
  } catch {
    return 0
  }
}

/** Like {@link usageOf}, for a process with its descendants. The CPU time includes those that have ended. */
export function usageWithChildren(pid: number): Usage {
  const pids = treeOf(pid)
  const usage = usageOf(pids)
  const stats = pids.map(statFieldsOf)
  const secondsIn = (field: number) => stats.reduce((sum, each) => sum + Number(each?.[field] ?? 0), 0) / TICKS_PER_SEC
  const [userSec, kernelSec] = [secondsIn(13), secondsIn(14)]
  return { ...usage, cpuSec: usage.cpuSec + userSec + kernelSec, kernelSec: usage.kernelSec + kernelSec }
}

/** A process, the children of its main thread, and so on. Empty if it has ended. */
function treeOf(pid: number): number[] {
  try {
    const children = readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean)
    return [pid, ...children.map(Number).flatMap(treeOf)]
  } catch {
    return []
  }
}
