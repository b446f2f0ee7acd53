import { totalmem } from 'node:os'
import { getHeapStatistics } from 'node:v8'
import { tableLimitsOf } from '@gomq/engine'
import type { BrokerLog } from '../broker-log.js'
import { memoryPlan } from '../memory-plan.js'
import { cgroupLimit } from './cgroup-limit.js'
import type { Configuration } from './configuration/configuration.js'

const OLD_SPACE_FLAG = /--max[-_]old[-_]space[-_]size[= ](\d+)/g

/** What limits the memory of a process. */
export interface MemoryFacts {
  /** The flags of Node.js, in the order in which they apply. */
  readonly flags: string
  /** V8's limit, which includes the young generation. */
  readonly heapBytes: number
  /** Undefined or 0: the process is in no container with a limit. */
  readonly containerBytes: number | undefined
  readonly machineBytes: number
}

/**
 * The bytes of memory that this process may use: those of its container or machine, and at most twice its heap. In a
 * small container, Node.js gives half of the memory to the heap.
 */
export function memoryLimit(
  { flags, heapBytes, containerBytes, machineBytes }: MemoryFacts = factsOfProcess(),
): number {
  const oldSpaceMib = Number([...flags.matchAll(OLD_SPACE_FLAG)].at(-1)?.[1] ?? 0)
  return Math.min(2 * (oldSpaceMib * 1024 * 1024 || heapBytes), containerBytes || machineBytes, machineBytes)
}

/** Logs the memory, and the limits that follow from it. */
export function logMemory(configuration: Configuration, log: BrokerLog): void {
  const { memoryBytes, notesBytesMax } = configuration
  if (memoryBytes === undefined) return
  const { budgetBytes } = memoryPlan(memoryBytes)
  log.info(
    { memoryBytes, budgetBytes, notesBytesMax, ...tableLimitsOf(configuration) },
    'the memory limits these tables',
  )
}

function factsOfProcess(): MemoryFacts {
  return {
    flags: [process.env['NODE_OPTIONS'], ...process.execArgv].join(' '),
    heapBytes: getHeapStatistics().heap_size_limit,
    containerBytes: Math.min(process.constrainedMemory() || Number.POSITIVE_INFINITY, cgroupLimit()),
    machineBytes: totalmem(),
  }
}
