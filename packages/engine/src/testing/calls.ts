import type { JobState, JobTraits, Rate, RetryDelays, StoppingRule } from '@gomq/protocol'

/** The settings of a queue. An `inWorkMax` of 0 is no limit. */
export interface Settings {
  readonly maxAttempts: number
  readonly maxInterruptions?: number | false
  readonly events?: boolean
  readonly retry: RetryDelays
  readonly inWorkMax: number
  /** Only a quota that may be used at once, and whose period outlasts the program. The same for tenants. */
  readonly rate?: Rate | false
  readonly tenants: false | { readonly inWorkMax: number; readonly rate?: Rate }
  readonly keep: Readonly<Record<'done' | 'dead', { readonly count: number; readonly ms: number }>>
}

/** A job with the options of `add`. Its value and its headers follow from its id. */
export interface NewJob extends JobTraits {
  readonly id: number
  readonly key?: string
  readonly delayMs?: number
  /** Whether the delay is sent as a time, as with `deliverAt`. */
  readonly isAtTime?: boolean
  readonly ttlMs?: number
  readonly keepMs?: number
  readonly unique?: string
  readonly uniqueWhile?: 'open' | 'waiting'
  readonly dedupeId?: string
  readonly dedupeMs?: number
  readonly replace?: boolean
  readonly maxWaitMs?: number
  readonly after?: readonly number[]
  readonly onChildFailure?: StoppingRule
  /** Whether it is imported, and had suspended with `exclusive`. */
  readonly isExclusive?: boolean
}

/**
 * How an attempt ends. The handler returns, throws, calls `fail`, or releases or postpones the job, perhaps with a
 * pause of its queue or tenant. Or a closing worker hands the job over.
 */
export type Outcome =
  | { readonly is: 'done'; readonly result: string | null; readonly unstored?: UnstoredResult }
  | { readonly is: 'retry'; readonly error: string; readonly delayMs: number | null }
  | { readonly is: 'dead'; readonly error: string }
  | { readonly is: 'returned'; readonly delayMs: number | null; readonly pauses?: 'group' | 'tenant' }
  | { readonly is: 'handedOver' }

/** Why the result of a done job could not be stored. Its `result` is null. */
export interface UnstoredResult {
  readonly code: string
  readonly error: string
}

/** What a running job waits for. `children` are added in the same transaction, and `after` may name them. */
export interface Waiting {
  readonly children: readonly NewJob[]
  readonly after: readonly number[]
  readonly onChildFailure: StoppingRule | undefined
  readonly checkpoint: string | undefined
  readonly exclusive?: boolean | undefined
}

/** Chooses jobs. No states: all. `error` is a part of the last error. */
export interface Filter {
  readonly states: readonly JobState[]
  readonly kind?: string
  readonly tenant?: string
  readonly ids?: readonly number[]
  readonly error?: string
  /** Only with ended states: the jobs that have ended in [sinceMs, untilMs). */
  readonly sinceMs?: number
  readonly untilMs?: number
}

/** What `job.update()` changes. */
export interface Update {
  /** Follows the id in the job's value. */
  readonly value?: string
  readonly delayMs?: number
  readonly priority?: number
}

/** What `job.status()` and `job.result()` tell. */
export interface Status {
  readonly id: number
  readonly state: JobState
  readonly attempt: number
  /** When it is due, or when it has ended. */
  readonly atMs: number | null
  readonly result: string | null
  readonly error: string | null
  /** Only for a done job whose result could not be stored. */
  readonly code?: string
}

/** What `job.get()` and lists tell. */
export interface Details extends Status {
  readonly unique: string | null
  readonly progress: string | null
  readonly checkpoint: string | null
  readonly hasRun: boolean
}

/** The commands for one job or many. */
export type Action = 'retry' | 'runNow' | 'remove'

/** All that programs and operators do with a queue. The model and the engine both have it. A refusal is a GomqError. */
export interface QueueCalls {
  /** The stored events of each job, in their order. */
  events(): Record<number, string[]>
  /** Adds all jobs or none. @returns for each its id, or that of the job that it repeats; null if that one is gone */
  add(jobs: readonly NewJob[]): (number | null)[]
  cancel(id: number, withChildren?: boolean): boolean
  change(action: Action, id: number, withChildren?: boolean): void
  /** Retries a dead job without its checkpoint. */
  startOver(id: number): void
  /** @returns the number of changed jobs */
  changeAll(action: Action | 'cancel', filter: Filter): number
  update(id: number, update: Update): void
  complete(id: number, result: string | null): void
  configure(settings: Settings): void
  /** @param tenant  undefined: the whole queue */
  pause(isPaused: boolean, tenant?: string): void
  /** @param tenant  undefined: the queue's own rate */
  resetUsed(tenant?: string): void
  purge(): void
  /** A worker that listens comes and goes. @returns the jobs of whose deaths it hears, ascending */
  hearDeaths(): number[]
  erase(id: number): void

  progress(id: number, value: string): void
  log(id: number, text: string): void
  /** The worker of a running job reports what its attempt has cost so far. */
  charge(id: number, total: number): void
  /** The worker of the job's latest attempt updates its value, even if that attempt has ended. */
  save(id: number, value: string): void
  /** The same worker saves a checkpoint. */
  saveCheckpoint(id: number, checkpoint: string): void
  settle(id: number, outcome: Outcome): void
  /** @returns what {@link add} returns for the children */
  suspend(id: number, waiting: Waiting): (number | null)[]

  status(id: number): Status
  get(id: number): Details
  find(unique: string): Status
  children(id: number): (Status | null)[]
  /** What a tenant has used of its rate; undefined: that counts no cost. */
  usedBy(tenant: string): number | undefined
  /** Each with its attempt before it. */
  logs(id: number): string[]
  counts(filter?: Filter): Record<JobState, number>
  list(filter: Filter, isNewestFirst: boolean, skip?: number): Details[]
}

/** The name of one of {@link QueueCalls}, and its arguments. */
export type Call = { [Name in keyof QueueCalls]: [Name, ...Parameters<QueueCalls[Name]>] }[keyof QueueCalls]

/** The reason that a closing worker gives. */
export const HANDED_OVER = 'the worker is closing; another worker goes on from the checkpoint'
