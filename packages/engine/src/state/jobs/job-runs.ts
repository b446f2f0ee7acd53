import { BoundedMap } from '@gomq/protocol'
import { KEPT_PROGRESS_BYTES_MAX } from '../../limits.js'
import { Evictable } from '../evictable.js'
import type { SnapshotPart } from '../feature.js'
import { NO_ROW } from '../producers/row-index.js'
import { type Row, type StateRows, sparseRows } from '../state-rows.js'
import type { JobRun } from './job.js'
import type { JobRunsRecord } from './job-records.js'
import type { JobRows } from './job-rows.js'

/** Bytes that a value of progress needs in memory besides its own. */
const PROGRESS_OVERHEAD_BYTES = 200
/** Two names for each of 1,000 workers. */
const SHARED_NAMES_MAX = 2_000

/** The last attempt and the last progress of each job. Committed state. */
export class JobRuns {
  readonly snapshot: SnapshotPart = {
    kind: 155,
    isSkippable: true,
    entries: () => this.#snapshotRows(),
    restore: (rows) => this.#restore(rows),
  }
  /** The fields that the released row lacks. They must follow {@link snapshot}. */
  readonly laterSnapshots: readonly SnapshotPart[] = [
    this.#partFor(247, 'process', (rows) => rows.text()),
    this.#partFor(248, 'postponements', (rows) => rows.number()),
    this.#partFor(249, 'pausesInRow', (rows) => rows.number()),
    this.#partFor(250, 'handedOverOffset', (rows) => rows.number()),
  ]
  readonly #rows: JobRows
  /** By row id, the oldest first. */
  readonly #progress = new Map<number, Uint8Array>()
  readonly #evictable = new Evictable<number>()
  readonly #isInherited: (atMs: number) => boolean
  #progressBytes = 0
  #progressBytesMax = KEPT_PROGRESS_BYTES_MAX
  /** Jobs that were dispatched together share their run. */
  #last: JobRun | undefined
  /** Runs share the names of the latest workers and processes. */
  readonly #names = new BoundedMap<string, string>(SHARED_NAMES_MAX)

  constructor(rows: JobRows, isInherited: (atMs: number) => boolean) {
    this.#rows = rows
    this.#isInherited = isInherited
  }

  handleInheritance(): void {
    this.#evictable.clear()
  }

  /** Lowers the limit of {@link KEPT_PROGRESS_BYTES_MAX} for the values that are not inherited. */
  limitTo(bytes: number): void {
    this.#progressBytesMax = Math.min(bytes, KEPT_PROGRESS_BYTES_MAX)
  }

  of(rowId: number): JobRun | undefined {
    const row = this.#rows.rowOf(rowId)
    return row === NO_ROW ? undefined : this.#rows.runAt(row)
  }

  /** msgpack. Beyond {@link KEPT_PROGRESS_BYTES_MAX} in all, the oldest values are forgotten. */
  progressOf(rowId: number): Uint8Array | undefined {
    return this.#progress.get(rowId)
  }

  apply({ runs, progress }: JobRunsRecord): void {
    for (const run of runs) for (const rowId of run.rowIds) this.#setRun(rowId, run)
    for (const [rowId, value] of progress) this.#setProgress(rowId, value)
  }

  forget(rowId: number): void {
    const known = this.#progress.get(rowId)
    if (known === undefined) return
    this.#evictable.delete(rowId)
    this.#progressBytes -= known.byteLength + PROGRESS_OVERHEAD_BYTES
    this.#progress.delete(rowId)
  }

  #setRun(rowId: number, run: JobRun): void {
    const { startedMs, attempt, worker, process, postponements, pausesInRow, handedOverOffset } = run
    const row = this.#rows.rowOf(rowId)
    if (row === NO_ROW) return
    const last = this.#last
    if (last?.worker !== worker || last.process !== process)
      this.#last = { startedMs, attempt, worker: this.#shared(worker), process: process && this.#shared(process) }
    else if (last.startedMs !== startedMs || last.attempt !== attempt)
      this.#last = { startedMs, attempt, worker: last.worker, process: last.process }
    const isShared = (postponements ?? pausesInRow ?? handedOverOffset) === undefined
    this.#rows.setRun(row, isShared ? this.#last! : { ...this.#last!, postponements, pausesInRow, handedOverOffset })
  }

  #shared(name: string): string {
    if (!this.#names.has(name)) this.#names.set(name, name)
    return this.#names.get(name)!
  }

  #setProgress(rowId: number, value: Uint8Array): void {
    if (this.#rows.rowOf(rowId) === NO_ROW) return
    this.forget(rowId)
    this.#progress.set(rowId, Uint8Array.from(value))
    this.#progressBytes += value.byteLength + PROGRESS_OVERHEAD_BYTES
    if (!this.#isInherited(this.of(rowId)?.startedMs ?? Number.POSITIVE_INFINITY))
      this.#evictable.set(rowId, value.byteLength + PROGRESS_OVERHEAD_BYTES)
    while (this.#evictable.bytes > this.#progressBytesMax) this.forget(this.#evictable.takeOldest())
    if (this.#progressBytes <= KEPT_PROGRESS_BYTES_MAX) return
    // Many go at once, because finding the first key of a map takes the longer the more were deleted.
    for (const oldest of this.#progress.keys()) {
      if (this.#progressBytes <= 0.98 * KEPT_PROGRESS_BYTES_MAX) return
      this.forget(oldest)
    }
  }

  #snapshotRows(): Iterable<Row> {
    return sparseRows(this.#rows.rows(), (row) => {
      const [rowId, run] = [this.#rows.rowIdAt(row), this.#rows.runAt(row)]
      return run && [rowId, run.startedMs, run.attempt, run.worker, this.#progress.get(rowId) ?? null]
    })
  }

  #partFor<Field extends keyof JobRun>(
    kind: number,
    field: Field,
    read: (rows: StateRows) => JobRun[Field],
  ): SnapshotPart {
    const entries = () =>
      sparseRows(this.#rows.rows(), (row) => {
        const value = this.#rows.runAt(row)?.[field]
        return value === undefined ? undefined : [this.#rows.rowIdAt(row), value]
      })
    const restore = (rows: StateRows) => {
      const [rowId, value] = [rows.number(), read(rows)]
      const run = this.of(rowId)
      if (run !== undefined) this.#setRun(rowId, { ...run, [field]: value })
    }
    return { kind, isSkippable: true, entries, restore }
  }

  #restore(rows: StateRows): void {
    const rowId = rows.number()
    this.#setRun(rowId, { startedMs: rows.number(), attempt: rows.number(), worker: rows.text() })
    const progress = rows.bytesOrNull()
    if (progress !== null) this.#setProgress(rowId, progress)
  }
}
