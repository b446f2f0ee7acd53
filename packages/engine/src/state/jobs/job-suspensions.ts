import { OffsetNumbers } from '../offset-numbers.js'
import type { Row, StateRows } from '../state-rows.js'

/** The kind of the snapshot's part with the last suspension of each job. */
export const JOB_SUSPENSIONS_KIND = 243

/** The kind of the snapshot's part with every {@link Exclusion}, also those of dead jobs. */
export const JOB_EXCLUSIONS_KIND = 244

/** The number of the record `jobPolled`, and of its part of a snapshot. */
export const JOB_POLLS_TYPE = 203

/** Memory for the {@link Exclusion} of a job, with the leader's locks. */
const EXCLUSION_BYTES = 500

/** Stands for a missing number in the table and in its rows. */
const NONE = -1

/** Says that a job keeps its key and its `unique` name until it ends, and gets them back with a retry. */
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
  /** By row id, for open and dead jobs. */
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

  /** @param isDead  such a job gets no exclusion here, because a leader of 0.13.0 would keep its locks for ever */
  *rows(isDead: (rowId: number) => boolean): Generator<Row> {
    for (const [rowId, resumesAt] of this.#resumesAt) {
      const exclusion = this.exclusions.get(rowId)
      yield rowOf(rowId, resumesAt, exclusion && isDead(rowId) ? undefined : exclusion)
    }
  }

  /** Has the open jobs too, because a job may be retried while a snapshot is written. */
  *exclusionRows(): Generator<Row> {
    for (const [rowId, exclusion] of this.exclusions) yield rowOf(rowId, this.#resumesAt.get(rowId)!, exclusion)
  }
}

function rowOf(rowId: number, resumesAt: number, exclusion: Exclusion | undefined): Row {
  return [rowId, resumesAt, exclusion?.since ?? NONE, exclusion?.keyHash ?? NONE]
}

/** Reads the next of {@link JobSuspensions.rows} or {@link JobSuspensions.exclusionRows}. */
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
