import { appendFileSync, closeSync, openSync, readSync } from 'node:fs'
import type { PublishOptions, WorkerOptions } from '@gomq/client'
import type { WithoutTemporal } from '@gomq/client/internal'

/** What a handler does at the end of its work. */
export type Act =
  | 'return'
  | 'ack'
  /** Commits a transaction with a result, and publishes to the same topic without waiting. */
  | 'commit'
  | 'throw'
  | 'nack'
  | 'postpone'
  | 'release'
  | 'fail'
  /** Calls `nack` or `postpone` with a delay that the client refuses, and does not await the call. */
  | 'refusedNack'
  | 'refusedPostpone'
  | 'crash'

/** The value of a message: it tells the handler what to do. */
export interface Job {
  readonly id: number
  readonly topic: string
  readonly key?: string
  readonly workMs: number
  /** One act for each run. The last one is repeated. */
  readonly acts: readonly Act[]
  /** The delay of `nack` and `postpone`. */
  readonly delayMs: number
  /** Whether the handler waits until the test lets the job go on. */
  readonly isHeld: boolean
  /** The options with which the job is published. */
  readonly published?: Pick<WithoutTemporal<PublishOptions>, 'delayMs' | 'dedupeId' | 'replace'>
}

/** All settings of a group but its topics and their priorities. */
export type Settings = Required<
  Pick<
    WithoutTemporal<WorkerOptions>,
    | 'ackTimeoutMs'
    | 'maxAttempts'
    | 'retry'
    | 'orderBy'
    | 'inWorkMax'
    | 'ratePerSec'
    | 'deadLetterTopic'
    | 'idleExpirySec'
  >
> &
  Pick<WorkerOptions, 'tenants'>

/** What the test or a worker's process writes down. A fact with `fromMs` is written at the end of its time span. */
export type Fact =
  | { type: 'step'; name: string }
  | { type: 'hangs'; group: unknown }
  | { type: 'publishing'; job: number; value: Job }
  | { type: 'published'; job: number; offset: number; isDuplicate: boolean }
  /** The job was found in its topic. A delayed job has a new offset there. */
  | { type: 'stored'; job: number; offset: number }
  /** `count` is the answer to the cancellation of a delayed job. */
  | { type: 'cancelled'; job: number; count: number }
  | { type: 'deleted'; topic: string; fromMs: number }
  /** A program starts, or the operator sends a request. `by` names this one process or request. */
  | { type: 'changing'; by: string; settings: Settings; topics: readonly string[] }
  | { type: 'changed'; by: string }
  | { type: 'operatorAdds'; topics: readonly string[] }
  | { type: 'redriving' | 'redriven'; jobs: readonly number[] }
  | { type: 'retried'; fromMs: number }
  | { type: 'brokerDown'; fromMs: number }
  /** The machine was slow: for one process, or without `process` for the broker or the test. */
  | { type: 'stalled'; process?: string; fromMs: number }
  | { type: 'frozen' | 'cutOff' | 'silenced'; process: string; fromMs: number }
  | { type: 'disconnected' | 'connected' | 'closing' | 'closed' | 'crashed'; process: string }
  /** A worker or its process has ended, though neither the test nor a job has ended it. */
  | { type: 'broke'; process: string; error: string }
  | ({ type: 'begin' } & Begin)
  /** The handler has run for another moment. */
  | { type: 'lasted'; job: number; run: string; fromMs: number }
  /** `end`: the handler acts now. The others are events of the worker. */
  | { type: 'end' | 'completed' | 'lost'; job: number; run: string }
  /** The handler's call has resolved with `ok`, or was rejected with this code. */
  | { type: 'answer'; job: number; run: string; code: string }

/** What a handler writes down in its first line. */
export interface Begin {
  readonly job: number
  readonly run: string
  readonly attempt: number
  readonly act: Act
  readonly process: string
  /** A process may have several workers. */
  readonly worker: string
  readonly concurrency: number
  /** Whether the worker names the job's topic. */
  readonly isNamed: boolean
}

/** A fact and its time. */
export type Entry<Type extends Fact['type'] = Fact['type']> = Fact & { readonly type: Type; readonly atMs: number }

/** The time on a clock that all processes of the machine share, and that never goes back. */
export function nowMs(): number {
  return Number(process.hrtime.bigint()) / 1e6
}

/** All that happens in a round. Every process appends to one file before it acts, so a kill loses nothing. */
export class History {
  readonly path: string
  readonly #file: number
  readonly #entries: Entry[] = []
  readonly #buffer = Buffer.alloc(64 * 1024)
  #partLine = ''

  constructor(path: string) {
    this.path = path
    this.#file = openSync(path, 'a+')
  }

  note(fact: Fact): void {
    appendFileSync(this.path, `${JSON.stringify({ atMs: nowMs(), ...fact })}\n`)
  }

  /** All entries so far, in the order of the file. */
  read(): readonly Entry[] {
    for (let bytes = 0; (bytes = readSync(this.#file, this.#buffer)) > 0;) {
      const lines = (this.#partLine + this.#buffer.toString('latin1', 0, bytes)).split('\n')
      this.#partLine = lines.pop()!
      for (const line of lines) this.#entries.push(JSON.parse(line))
    }
    return this.#entries
  }

  all<Type extends Fact['type']>(...types: Type[]): Entry<Type>[] {
    return ofType(this.read(), ...types)
  }

  /** The entries about these jobs, and those about no job, as lines of text. */
  describe(jobs: readonly number[]): string[] {
    const entries = this.read()
    const firstMs = entries[0]?.atMs ?? 0
    const sinceFirst = (ms: number) => Math.round(ms - firstMs)
    return entries
      .filter((entry) => !('job' in entry) || jobs.includes(entry.job))
      .map(({ atMs, type, ...rest }) => {
        const fields = JSON.stringify(rest, (name, value) => (name === 'fromMs' ? sinceFirst(value) : value))
        return `${String(sinceFirst(atMs)).padStart(6)} ${type} ${fields.slice(1, -1).replaceAll('"', '')}`
      })
  }

  [Symbol.dispose](): void {
    closeSync(this.#file)
  }
}

/** The entries of these types. */
export function ofType<Type extends Fact['type']>(entries: readonly Entry[], ...types: Type[]): Entry<Type>[] {
  return entries.filter((entry): entry is Entry<Type> => types.includes(entry.type as Type))
}
