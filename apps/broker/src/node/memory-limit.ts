import { totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { cgroupLimit } from './cgroup-limit.js'

const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size[= ](\d+)/g

/** What limits the memory of a process. */
export interface MemoryFacts {
  /** The flags of Node.js, in the order in which they apply. */
  readonly flags: string
  /** V8's limit, which includes the young generation. */
  readonly heapBytes: number
  /** Infinity: the process is in no container with a limit. */
  readonly containerBytes: number
  readonly machineBytes: number
}

/** The bytes of memory that this process may use: those of its container or machine, and at most twice its heap. */
export function memoryLimit(
  { flags, heapBytes, containerBytes, machineBytes }: MemoryFacts = factsOfProcess(),
): number {
  const oldSpaceMib = Number([...flags.matchAll(OLD_SPACE_FLAG)].at(-1)?.[1] ?? 0)
  return Math.min(2 * (oldSpaceMib * 1024 * 1024 || heapBytes), containerBytes, machineBytes)
}

/** Reads them from Node.js and from the system. */
export function factsOfProcess(): MemoryFacts {
  return {
    flags: [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
    heapBytes: getHeapStatistics().heap_size_limit,
    containerBytes: Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, cgroupLimit()),
    machineBytes: totalmem(),
  }
}
