import { parseArgs } from 'node:util'
import { parseSize } from '@gomq/api'
import { factsOfProcess, type MemoryFacts, memoryLimit } from './memory-limit.js'

const MIB = 1024 * 1024

/**
 * The newest major version of Node.js with which the collector's flags were tried. V8 may remove flags, and Node.js
 * does not start with a flag that it does not know. Later versions therefore get none of them.
 */
const TRIED_MAJOR_MAX = 26

/** With less memory, a broker gives up some speed to stay within it. */
const AMPLE_BYTES = 1024 * MIB

/** What a broker's process is started with. */
export interface Start {
  /** The arguments of Node.js. */
  readonly execArgv: readonly string[]
  /** The arguments of the broker. */
  readonly args: readonly string[]
  readonly env: Readonly<Record<string, string | undefined>>
}

/** The flags of a broker with ample memory, outside a container. */
export const NODE_FLAGS: readonly string[] = flagsFor(Number.POSITIVE_INFINITY)

/**
 * What a start of the broker lacks: flags of Node.js, and variables of the C library. Both count only at the start of a
 * process. The user's own stay in force.
 */
export function missingFrom(
  { execArgv, args, env }: Start,
  machine: Omit<MemoryFacts, 'flags'> = factsOfProcess(),
): { readonly flags: string[]; readonly env: Record<string, string> } {
  const given = [env['NODE_OPTIONS'], ...execArgv].join(' ').replaceAll('_', '-')
  const isGiven = (flag: string) => given.includes(flag.replace(/^--(no-)?|=.*/g, ''))
  // Node.js by itself allows a heap of 304 MiB in a container of 256 MiB, and only 4 GiB in a large one.
  const half = `--max-old-space-size=${Math.floor(machine.containerBytes / 2 / MIB)}`
  const heap = machine.containerBytes < machine.machineBytes && !isGiven(half) ? [half] : []
  const memoryBytes = statedBytes(args, env) ?? memoryLimit({ ...machine, flags: [given, ...heap].join(' ') })
  return {
    flags: [...heap, ...flagsFor(memoryBytes).filter((flag) => !isGiven(flag))],
    // Otherwise glibc keeps the most memory that each thread has ever used, and that of freed large buffers.
    env: memoryBytes < AMPLE_BYTES ? { MALLOC_ARENA_MAX: '2', MALLOC_MMAP_THRESHOLD_: '131072' } : {},
  }
}

/**
 * - SIGUSR1 does not open the debugger, which would give each local user the broker's data and secrets.
 * - One thread collects the young generation. Only some 100 KB survive a collection, which takes less than a
 *   millisecond. With several, the main thread would wait for each, and a busy machine may stop one for much longer.
 * - Each half of the young generation has at most 16 MiB in place of 32. When thousands of clients connect,
 *   nearly all new objects survive, and copying more than this takes over 50 ms.
 * - The old generation is not collected before it has 96 MiB. V8 counts long-lived buffers, such as the newest batches,
 *   as part of it once they have survived two young collections. Without the flag, V8 would mark the whole old
 *   generation 13 times a second at a load of 170 MB/s.
 *
 * Garbage costs resident memory. So with little memory both sizes are smaller, the old generation grows by only a fifth
 * between two collections in place of up to four times, and the cleaner's thread may collect its own garbage.
 */
function flagsFor(memoryBytes: number): string[] {
  const sizes =
    memoryBytes >= AMPLE_BYTES
      ? ['--max-semi-space-size=16', '--initial-old-space-size=96']
      : [
          `--max-semi-space-size=${memoryBytes < 512 * MIB ? 4 : 8}`,
          '--initial-old-space-size=64',
          '--heap-growing-percent=20',
          '--expose-gc',
        ]
  const collector = ['--no-parallel-scavenge', ...sizes]
  return ['--disable-sigusr1', ...(Number(process.versions.node.split('.')[0]) > TRIED_MAJOR_MAX ? [] : collector)]
}

/** The option `--memory-bytes`, unless it is in a configuration file. The broker checks it later. */
function statedBytes(args: Start['args'], env: Start['env']): number | undefined {
  const { values } = parseArgs({ args: [...args], options: { 'memory-bytes': { type: 'string' } }, strict: false })
  return parseSize(String(values['memory-bytes'] ?? env['GOMQ_MEMORY_BYTES']))
}
