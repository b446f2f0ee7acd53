import { fileURLToPath } from 'node:url'
import type { BrokerProcess } from '../processes/broker-process.js'
import { nodeProgram } from '../processes/node-program.js'
import { startProgram, startPython, type WorkerProcess } from './worker-process.js'

/** One step of a job's script. A handler begins behind the last `save` or `split`. */
export type Step =
  | readonly ['say' | 'log' | 'deadLetter', text: string]
  | readonly ['write' | 'progress' | 'return', value: unknown]
  | readonly ['save' | 'postponeOnce' | 'collect']
  /** Makes this decision, and goes on. Python has no `release`, and postpones for no time instead. */
  | readonly ['decide', decision: 'postpone' | 'nack' | 'release' | 'fail']
  /** Saves a checkpoint that is too large. It lets the refusal pass, or fails the job with it. */
  | readonly ['saveLong', then: 'throw' | 'fail']
  /** Kills the process of its handler. */
  | readonly ['crash']
  /** Throws in the attempts before this one. */
  | readonly ['failBefore', attempt: number]
  /** Pauses its tenant or queue for a moment, until the job was postponed twice. */
  | readonly ['pauseTwice', whole: 'tenant' | 'queue']
  | readonly ['charge', cost: number]
  /** Charges this cost when a later `wait` is told to stop. */
  | readonly ['chargeAtStop', cost: number]
  | readonly ['returnLong', length: number]
  /** Says `waiting`, and waits for a file. If it is told to stop, it says `stopped` a moment later, and returns. */
  | readonly ['wait', path: string]
  /** Suspends the job for new children in the same queue. `collect` returns their results. */
  | readonly ['split', children: readonly (readonly Step[])[]]
  /** Suspends the job for a child that is delayed for an hour. */
  | readonly ['poll']
  /** Suspends the job with `exclusive`, for a child with this key. */
  | readonly ['transfer', key: string]
  /** Not over HTTP: says the id of its process, and blocks its thread. */
  | readonly ['sleep', ms: number]

/** How a worker of scripts runs. */
export interface ScriptWorkerOptions {
  readonly brokers: readonly BrokerProcess[]
  readonly queue: string
  readonly concurrency?: number
  /** Only for Python. */
  readonly processes?: number
  /** The worker's own time limit for an attempt. */
  readonly timeoutMs?: number
  /** How long running jobs may go on after SIGTERM; by default longer than any test. */
  readonly closeTimeoutMs?: number
}

const fileOf = (name: string) => fileURLToPath(new URL(name, import.meta.url))

const STARTS = {
  'Node.js': (env) => startProgram(nodeProgram(), [fileOf('node-worker.mjs')], { env }),
  threads: (env) => startProgram(nodeProgram(), [fileOf('node-worker.mjs'), 'thread'], { env }),
  HTTP: (env) => startProgram(nodeProgram(), [fileOf('http-worker.mjs')], { env }),
  Python: (env) => startPython([fileOf('script_worker.py')], { env }),
  asyncio: (env) => startPython([fileOf('script_worker.py'), 'async'], { env }),
} satisfies Record<WorkerKind, (env: Record<string, string>) => WorkerProcess>

/** A way to run handlers. */
export type WorkerKind = 'Node.js' | 'threads' | 'HTTP' | 'Python' | 'asyncio'

/** Every {@link WorkerKind}. */
export const WORKER_KINDS = Object.keys(STARTS) as readonly WorkerKind[]

/** Starts a worker whose jobs are lists of {@link Step}s. On SIGTERM it says `closing`. */
export function startScriptWorker(kind: WorkerKind, { brokers, ...options }: ScriptWorkerOptions): WorkerProcess {
  const addresses = { urls: brokers.map(({ url }) => url), httpUrls: brokers.map(({ httpUrl }) => httpUrl) }
  return STARTS[kind]({
    WORKER: JSON.stringify({ concurrency: 1, closeTimeoutMs: 3_600_000, ...addresses, ...options }),
  })
}

/** The text that a reader shows when the job has finished, and the number of resets before that. */
export async function shownOutput(
  items: AsyncIterable<{ readonly type: string; readonly value?: unknown }>,
): Promise<{ text: string; resets: number }> {
  const shown = { text: '', resets: 0 }
  for await (const { type, value } of items) {
    shown.text = type === 'reset' ? '' : `${shown.text}${value}`
    if (type === 'reset') shown.resets++
  }
  return shown
}
