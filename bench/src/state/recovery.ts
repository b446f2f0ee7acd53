import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { setTimeout as sleep } from 'node:timers/promises'
import { fileURLToPath } from 'node:url'
import { connect } from '@gomq/client'
import { freePort } from '@gomq/test-support'
import { Queue } from 'bullmq'
import { median } from '../statistics.js'
import { bullmqAlways } from '../systems/bullmq.js'
import { gomq, startGomq } from '../systems/gomq.js'
import { gomqCluster } from '../systems/gomq-cluster.js'
import type { System } from '../systems/system.js'
import type { Row, StateContext } from './state-context.js'

const WORKER = fileURLToPath(new URL('./recovery-worker.js', import.meta.url))
const [RUNS, JOBS] = [3, 5_000]

/** How long the rate is watched before and after the kill. GoMQ frees the jobs of a killed worker after 8 s. */
const [BEFORE_MS, AFTER_MS] = [2_000, 11_000]
const WINDOW_MS = 1_000

type Victim = 'worker' | 'broker' | 'leader'

const CASES: readonly (readonly [Victim, System])[] = [
  ['worker', gomq],
  ['worker', bullmqAlways],
  ['broker', gomq],
  ['broker', bullmqAlways],
  ['leader', gomqCluster],
]

/** Measures the seconds from `kill -9` until a backlog runs at nine tenths of its rate. The victim restarts at once. */
export async function recovery({ workDirectory, onProgress }: StateContext): Promise<Row[]> {
  const cases = CASES.map(([killed, system]) => ({
    killed,
    system,
    missing: system.missing(false),
    runs: [] as number[],
  }))
  for (let run = 0; run < RUNS; run++) {
    onProgress('runs', run / RUNS)
    for (const { killed, system, missing, runs } of cases)
      if (missing === undefined) runs.push(Math.round((await measure(system, killed, workDirectory)) / 10) / 100)
  }
  return cases.map(({ killed, system, missing, runs }) => ({
    killed,
    system: system.name,
    seconds: missing ?? median(runs),
    runs: runs.join(', '),
  }))
}

/**
 * The time from which every second up to `endMs` has at least `countMin` jobs; infinite if the last one has fewer.
 * @param times  when jobs have ended, ascending
 */
export function steadyFromMs(times: readonly number[], endMs: number, countMin: number): number {
  const isFast = (fromMs: number) => times.filter((ms) => ms >= fromMs && ms < fromMs + WINDOW_MS).length >= countMin
  const starts = [...times.filter((ms) => ms < endMs - WINDOW_MS), endMs - WINDOW_MS]
  return starts[starts.findLastIndex((ms) => !isFast(ms)) + 1] ?? Number.POSITIVE_INFINITY
}

async function measure(system: System, killed: Victim, workDirectory: string): Promise<number> {
  // The broker must return at the same address.
  const args = ['--tcp', `127.0.0.1:${await freePort()}`]
  const server = await (system === gomq
    ? startGomq(workDirectory, false, () => ({ args }))
    : system.start(workDirectory))
  const times: number[] = []
  const startWorker = () => {
    const child = spawn(process.execPath, [WORKER, system.role, server.address], { stdio: ['pipe', 'pipe', 'inherit'] })
    child.stdout.on('data', (bytes: Buffer) => times.push(...Array.from(bytes, () => performance.now())))
    return child
  }
  await fill(system, server.address)
  let worker = startWorker()
  try {
    await once(worker.stdout, 'data', { signal: AbortSignal.timeout(60_000) })
    await sleep(BEFORE_MS)
    const [killedMs, perWindow] = [performance.now(), (times.splice(0).length * WINDOW_MS) / BEFORE_MS]
    if (killed === 'worker') {
      worker.kill('SIGKILL')
      worker = startWorker()
    } else await server.crash!()
    await sleep(AFTER_MS)
    return steadyFromMs(times, performance.now(), 0.9 * perWindow) - killedMs
  } finally {
    worker.kill('SIGKILL')
    await server.stop()
  }
}

async function fill({ role }: System, address: string): Promise<void> {
  if (role === 'gomq') {
    await using mq = await connect(address.split(','))
    await mq.queue('bench').addAll(Array.from({ length: JOBS }, (_, value) => ({ value })))
  } else {
    const queue = new Queue('bench', { connection: { url: `redis://${address}` } })
    await queue.addBulk(Array.from({ length: JOBS }, (_, data) => ({ name: 'job', data })))
    await queue.close()
  }
}
