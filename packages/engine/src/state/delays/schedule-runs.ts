import { isJobEnd, RUN_OUTCOMES, type RunOutcome, SKIP_REASONS, type SkipReason } from '@gomq/protocol'
import { LAST_RUNS_MAX } from '../../limits.js'
import type { SnapshotPart } from '../feature.js'
import type { JobChange } from '../jobs/job-records.js'
import type { Row, StateRows } from '../state-rows.js'

/** A run of a schedule. Times are in ms since 1970. */
export interface ScheduleRun {
  /** Offset of its record. */
  readonly at: number
  readonly dueMs: number
  /** Offset of its message, which is also the row id of its job; null: it was skipped. */
  readonly offset: number | null
  outcome: RunOutcome
  /** When its job ended; null: it has none, or that is open. */
  endedMs: number | null
  skipReason?: SkipReason | undefined
}

/** The last runs of each schedule, and how their jobs ended. They decide nothing. Committed state. */
export class ScheduleRuns {
  readonly snapshot: readonly SnapshotPart[] = [
    { kind: 160, isSkippable: true, entries: () => this.#rows(), restore: (rows) => this.#restore(rows) },
    { kind: 167, isSkippable: true, entries: () => this.#reasonRows(), restore: (rows) => this.#restoreReason(rows) },
  ]
  readonly #byName = new Map<string, readonly ScheduleRun[]>()
  /** The same runs by the row id of their job, also after its end: a dead job may be retried. */
  readonly #byRowId = new Map<number, ScheduleRun>()

  /** The oldest first. */
  of(name: string): readonly ScheduleRun[] {
    return this.#byName.get(name) ?? []
  }

  /** Ignores a run that is known, because a part of the log may be applied twice. */
  add(name: string, run: ScheduleRun): void {
    const known = this.of(name)
    if (run.at > (known.at(-1)?.at ?? -1)) this.#set(name, [...known, run].slice(-LAST_RUNS_MAX))
  }

  /** Called when the record at offset `at` removes the schedule. */
  remove(name: string, at: number): void {
    this.#set(
      name,
      this.of(name).filter((run) => run.at > at),
    )
  }

  handleJobsChanged(changes: readonly JobChange[]): void {
    if (this.#byRowId.size === 0) return
    for (const { rowId, stage, atMs } of changes) {
      const run = this.#byRowId.get(rowId)
      if (run === undefined) continue
      run.outcome = isJobEnd(stage) ? stage : 'open'
      run.endedMs = isJobEnd(stage) ? atMs : null
    }
  }

  #set(name: string, runs: readonly ScheduleRun[]): void {
    for (const { offset } of this.of(name)) this.#byRowId.delete(offset ?? -1)
    for (const run of runs) if (run.offset !== null && run.outcome !== 'published') this.#byRowId.set(run.offset, run)
    if (runs.length > 0) this.#byName.set(name, runs)
    else this.#byName.delete(name)
  }

  *#rows(): Generator<Row> {
    for (const [name, runs] of this.#byName)
      for (const { at, dueMs, offset, outcome, endedMs } of runs)
        yield [name, at, dueMs, offset, RUN_OUTCOMES.indexOf(outcome), endedMs]
  }

  *#reasonRows(): Generator<Row> {
    for (const [name, runs] of this.#byName)
      for (const { at, skipReason } of runs) if (skipReason) yield [name, at, SKIP_REASONS.indexOf(skipReason)]
  }

  #restoreReason(rows: StateRows): void {
    const [name, at, reason] = [rows.text(), rows.number(), SKIP_REASONS[rows.number()]]
    const run = this.of(name).find((each) => each.at === at)
    if (run !== undefined) run.skipReason = reason
  }

  #restore(rows: StateRows): void {
    const [name, at, dueMs, offset] = [rows.text(), rows.number(), rows.number(), rows.numberOrNull()]
    this.add(name, { at, dueMs, offset, outcome: RUN_OUTCOMES[rows.number()]!, endedMs: rows.numberOrNull() })
  }
}
