import { execFileSync } from 'node:child_process'
import { closeSync, fdatasyncSync, openSync, rmSync, writeSync } from 'node:fs'
import { availableParallelism, cpus, loadavg, totalmem } from 'node:os'
import { join } from 'node:path'
import { median } from './statistics.js'

/** The machine of a measurement. Figures of different machines cannot be compared, but ratios within one run can. */
export interface Machine {
  readonly commit: string
  readonly node: string
  readonly cpu: string
  readonly cores: number
  readonly memoryGiB: number
  /** Median time to append 300 bytes and call fdatasync, in the benchmark's data directory. */
  readonly fdatasyncUs: number
  /** The one-minute load average before the run, which shows other load. Undefined in old results. */
  readonly loadBefore?: number
}

/** Describes the machine. `directory` is where the brokers will write. */
export function describeMachine(directory: string): Machine {
  return {
    commit: commitOf(),
    node: process.version,
    cpu: cpus()[0]?.model ?? 'unknown',
    cores: availableParallelism(),
    memoryGiB: Math.round(totalmem() / 2 ** 30),
    fdatasyncUs: measureFdatasyncUs(directory),
    loadBefore: Math.round(10 * loadavg()[0]!) / 10,
  }
}

function commitOf(): string {
  try {
    return execFileSync('git', ['rev-parse', '--short', 'HEAD'], {
      encoding: 'utf8',
      stdio: ['ignore', 'pipe', 'ignore'],
    }).trim()
  } catch {
    return 'unknown'
  }
}

function measureFdatasyncUs(directory: string): number {
  const file = join(directory, 'fdatasync-probe')
  const fd = openSync(file, 'w')
  const bytes = Buffer.alloc(300, 1)
  const samples: number[] = []
  for (let i = 0; i < 500; i++) {
    const start = process.hrtime.bigint()
    writeSync(fd, bytes)
    fdatasyncSync(fd)
    samples.push(Number(process.hrtime.bigint() - start) / 1000)
  }
  closeSync(fd)
  rmSync(file)
  return Math.round(median(samples))
}
