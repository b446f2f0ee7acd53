import { execFileSync } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { median } from '../statistics.js'
import { CLIENT_URL, GOMQCTL } from '../systems/gomq-build.js'
import { BrokerRun } from './broker-run.js'
import type { Row, StateContext } from './state-context.js'

/** Number of measured starts of each program. */
const STARTS = 11

/** Measures the start of each program, including that of Node.js. The programs take turns. */
export async function start(context: StateContext): Promise<Row[]> {
  const programs: Record<string, () => number | Promise<number>> = {
    'an empty program': () => importMs('node:path'),
    'import of @gomq/client': () => importMs(CLIENT_URL),
    'import of gomq': () => importMs(new URL('../commonjs/index.cjs', CLIENT_URL).href),
    'import of bullmq': () => importMs(import.meta.resolve('bullmq')),
    'gomqctl --version': () => runMs([GOMQCTL, '--version']),
    'an empty broker, until ready': () => brokerMs(context.workDirectory),
  }
  const results = Object.entries(programs).map(([program, measure]) => ({ program, measure, times: [] as number[] }))
  // The first round fills the compile cache and the page cache.
  for (const { measure } of results) await measure()
  for (let i = 0; i < STARTS; i++) {
    for (const { measure, times } of results) times.push(await measure())
    context.onProgress('starts', (i + 1) / STARTS)
  }
  return results.map(({ program, times }) => ({
    program,
    ms: Math.round(median(times)),
    'best ms': Math.round(Math.min(...times)),
  }))
}

function importMs(url: string): number {
  return runMs(['--input-type=module', '--eval', `import ${JSON.stringify(url)}`])
}

function runMs(args: readonly string[]): number {
  const startedMs = performance.now()
  execFileSync(process.execPath, args)
  return performance.now() - startedMs
}

async function brokerMs(parent: string): Promise<number> {
  const directory = mkdtempSync(join(parent, 'gomq-start-'))
  try {
    await using broker = await BrokerRun.start(directory)
    return broker.readyMs
  } finally {
    rmSync(directory, { recursive: true })
  }
}
