import { OffsetNumbers } from '../offset-numbers.js'
import type { Row, StateRows } from '../state-rows.js'

/** The kind of the snapshot's part with the last suspension of each job. */
export const JOB_SUSPENSIONS_KIND = 243

/** The number of the record `jobPolled`, and of its part of a snapshot. */
export const JOB_POLLS_TYPE = 203

/** Memory for the {@link Exclusion} of a job, with the leader's locks. */
const EXCLUSION_BYTES = 500

/** Stands for a missing number in the table and in its rows. */
const NONE = -1

/** Says that a job keeps its key and its `unique` name until it ends. */
export interface Exclusion {
  /** The end of the log at the suspension. Of several jobs that keep one key, the latest decides who may use it. */
  readonly since: number
  /** Only messages have keys. A hash needs no read after a restart, and no erasure. Undefined: the job has no key. */
  readonly keyHash: number | undefined
}

/** What a suspension leaves besides the job's children. Release 0.10.0 stores neither field. */
export interface LastSuspension {
  /** The offset of the message with which the job goes on. Undefined: it gets a new one, at the back of its queue. */
  readonly resumesAt?: number | undefined
  readonly exclusion?: Exclusion | undefined
}

/** The jobs that have ever suspended. Committed state. */
export class JobSuspensions {
  /** By row id, for open jobs. */
  readonly exclusions: Map<number, Exclusion> = new Map()
  /** By row id, how often a job has suspended only for delayed children. */
  readonly polls: OffsetNumbers = new OffsetNumbers()
  readonly #resumesAt = new OffsetNumbers()

  has(rowId: number): boolean {
    return this.#resumesAt.has(rowId)
  }

  /** See {@link LastSuspension.resumesAt}. */
  resumesAt(rowId: number): number | undefined {
    return optional(this.#resumesAt.get(rowId) ?? NONE)
  }

  bytesOf(rowId: number): number {
    return this.exclusions.has(rowId) ? EXCLUSION_BYTES : 0
  }

  set(rowId: number, { resumesAt = NONE, exclusion }: LastSuspension): void {
    this.#resumesAt.set(rowId, resumesAt)
    if (exclusion === undefined) this.exclusions.delete(rowId)
    else this.exclusions.set(rowId, exclusion)
  }

  /** Ignores a job that is forgotten. */
  setPolls(rowId: number, count: number): void {
    if (this.has(rowId)) this.polls.set(rowId, count)
  }

  forget(rowId: number): void {
    if (this.#resumesAt.size === 0 || !this.#resumesAt.delete(rowId)) return
    this.exclusions.delete(rowId)
    this.polls.delete(rowId)
  }

  *rows(): Generator<Row> {
    for (const [rowId, resumesAt] of this.#resumesAt) {
      const { since = NONE, keyHash = NONE } = this.exclusions.get(rowId) ?? {}
      yield [rowId, resumesAt, since, keyHash]
    }
  }
}

/** Reads the next of {@link JobSuspensions.rows}. */
export function readSuspension(rows: StateRows): [rowId: number, last: LastSuspension] {
  const rowId = rows.number()
  const resumesAt = optional(rows.number())
  const since = optional(rows.number())
  const keyHash = optional(rows.number())
  return [rowId, { resumesAt, exclusion: since === undefined ? undefined : { since, keyHash } }]
}

function optional(number: number): number | undefined {
  return number === NONE ? undefined : number
}
