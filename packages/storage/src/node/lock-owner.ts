import * as fs from 'node:fs'
import { hostname } from 'node:os'

/** The process that made a claim, as the kernel describes it. Unknown values are empty. */
export interface LockOwner {
  readonly pid: number
  /** In clock ticks since boot. Shows whether a process with the same pid is really the owner. */
  readonly startTime: string
  /**
   * The scope in which pid and start time are valid: boot id and namespaces, or the name of the machine if there is no
   * /proc.
   */
  readonly world: string
}

/**
 * What this process can find out about an owner:
 * - `living`: its process exists, or one of its threads is still in a system call
 * - `gone`: proven; the process cannot write any more
 * - `absent`: there is no such process here, but it may run on another machine with the same host name
 * - `unseen`: cannot be checked from here
 */
type OwnerSight = 'living' | 'gone' | 'absent' | 'unseen'

/**
 * The first time namespace of a machine (PROC_TIME_INIT_INO of Linux). In other time namespaces, process start times
 * have a different origin.
 */
const FIRST_TIME_NAMESPACE = 'time:[4026531834]'

/** Describes this process as an owner. */
export function thisOwner(): LockOwner {
  const { startTime = '' } = readStat(process.pid) ?? {}
  return { pid: process.pid, startTime, world: worldOf() }
}

/** Checks the process of an owner. */
export function sightOf(owner: LockOwner): OwnerSight {
  const here = thisOwner()
  const isKernelWorld = here.startTime !== '' && here.world.includes('/')
  if (owner.world !== here.world) {
    // Claims of earlier versions have no `world` if there is no /proc.
    return owner.world === '' && !isKernelWorld && !isRunning(owner.pid) ? 'absent' : 'unseen'
  }
  if (!isKernelWorld || owner.startTime === '') return isRunning(owner.pid) ? 'unseen' : 'absent'
  const stat = readStat(owner.pid)
  if (stat !== undefined) return stat.startTime === owner.startTime && !stat.isDead ? 'living' : 'gone'
  // With `hidepid`, /proc does not show processes of other users. A signal still reaches them.
  return isRunning(owner.pid) ? 'unseen' : 'gone'
}

function worldOf(): string {
  try {
    const boot = fs.readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
    const time = linkOf('/proc/self/ns/time') ?? FIRST_TIME_NAMESPACE
    return `${boot}/${fs.readlinkSync('/proc/self/ns/pid')}${time === FIRST_TIME_NAMESPACE ? '' : `/${time}`}`
  } catch {
    return `${process.platform}:${encodeURIComponent(hostname())}`
  }
}

function linkOf(path: string): string | undefined {
  try {
    return fs.readlinkSync(path)
  } catch {
    return undefined
  }
}

/** Undefined if there is no such process, or if it is not visible. */
function readStat(pid: number): { startTime: string; isDead: boolean } | undefined {
  try {
    // The line has the process name in parentheses, which may contain any character, even `)`. The fields after the
    // name are: state (index 0), number of threads (17) and start time (19); see proc(5).
    const stat = fs.readFileSync(`/proc/${pid}/stat`, 'utf8')
    const fields = stat.slice(stat.lastIndexOf(') ') + 2).split(' ')
    const hasEnded = fields[0] === 'Z' || fields[0] === 'X'
    // If a process is killed while one of its threads hangs in a write, its first thread is dead but the process still
    // exists.
    return { startTime: fields[19]!, isDead: hasEnded && Number(fields[17]) <= 1 }
  } catch {
    return undefined
  }
}

function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0)
    return true
  } catch (error) {
    return (error as NodeJS.ErrnoException).code !== 'ESRCH'
  }
}
