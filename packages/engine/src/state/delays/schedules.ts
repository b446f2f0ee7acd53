import {
  decodeMsgpack,
  encodeMsgpack,
  fromScheduleFields,
  isOfQueue,
  laneOf,
  type ScheduleSettings,
  topicOf,
  toScheduleFields,
} from '@gomq/protocol'
import { nextAfter, SortedNames } from '../../collections/sorted-names.js'
import { WATCHED_RUNS_MAX } from '../../limits.js'
import type { Feature, RecordFormats, SnapshotPart } from '../feature.js'
import type { JobRecord } from '../jobs/job-records.js'
import type { StateRows } from '../state-rows.js'
import { bytesOfTexts } from '../usage-by-user.js'
import { fromPinField, pinField, type SchedulePin } from './schedule-pin.js'
import { SCHEDULE_RECORDS, type ScheduleProgress, type ScheduleRecord } from './schedule-records.js'
import { ScheduleRuns } from './schedule-runs.js'

/** A message that is published repeatedly, with the progress of its runs. */
export interface Schedule extends ScheduleProgress {
  readonly name: string
  readonly settings: ScheduleSettings
  readonly isPaused: boolean
  /** A batch with one record. */
  readonly message: Uint8Array
  /** The user who first put the schedule of a queue. Missing for a topic, without users, and before 0.6.0. */
  readonly user?: string | undefined
  /** Whether a run is left out while the previous job waits for a worker. Missing if it was last set before 0.13.0. */
  readonly awaitsWorkers?: true | undefined
  /** Missing: nothing is pinned. */
  readonly pin?: SchedulePin | undefined
  /** A long topic that has only the defaults which the producer has given to the jobs. Missing: none. */
  readonly jobDefaults?: string | undefined
  /** Offsets of the messages of the latest runs and of older open runs, ascending; {@link WATCHED_RUNS_MAX} at most. */
  readonly runOffsets: readonly number[]
  /** Offset of the record that last changed the schedule. */
  readonly changedAt: number
}

/** Number of schedules in a block of a snapshot. It is small, because each may have a long message. */
const ROWS_PER_BLOCK = 8

/** The committed schedules. */
export class Schedules implements Feature {
  readonly records: RecordFormats<ScheduleRecord> = SCHEDULE_RECORDS
  readonly runs: ScheduleRuns = new ScheduleRuns()
  readonly snapshot: readonly SnapshotPart[] = [
    {
      kind: 40,
      rowsPerBlock: ROWS_PER_BLOCK,
      entries: () => this.entries(),
      restore: (rows) => this.restore(rows),
    },
    // After the schedules, so that a snapshot has every run whose record they would ignore.
    ...this.runs.snapshot,
  ]
  readonly #byName = new Map<string, Schedule>()
  readonly #names = new SortedNames()
  /** The names of the schedules that add jobs to a queue, by its group. */
  readonly #namesByQueue = new Map<string, SortedNames>()
  #extraBytes = 0

  get extraBytes(): number {
    return this.#extraBytes
  }

  get count(): number {
    return this.#byName.size
  }

  get(name: string): Schedule | undefined {
    return this.#byName.get(name)
  }

  /** All schedules. Reads the state while it is iterated. */
  values(): IterableIterator<Schedule> {
    return this.#byName.values()
  }

  /** The schedules whose names begin with `prefix` and sort after `after`, by name. The state may change meanwhile. */
  *sorted(prefix = '', after = ''): Generator<Schedule> {
    for (const name of this.#names.from(after < prefix ? prefix : nextAfter(after))) {
      if (!name.startsWith(prefix)) return
      yield this.#byName.get(name)!
    }
  }

  /** The names of the schedules that add jobs to the queue with this group. */
  namesOfQueue(group: string): Pick<SortedNames, 'count' | 'from'> {
    return this.#namesByQueue.get(group) ?? new SortedNames()
  }

  /** Applies the control record at `offset`. Ignores the records of other features. */
  apply(record: ScheduleRecord | JobRecord | { readonly kind: '' }, offset: number): void {
    if (record.kind === 'removeSchedule') this.runs.remove(record.name, offset)
    if (record.kind === 'jobsChanged') this.runs.handleJobsChanged(record.changes)
    else if (record.kind === 'schedule') {
      const { kind: _, ...schedule } = record
      const runOffsets = withRun(this.#byName.get(record.name)?.runOffsets ?? [], record.offset)
      // The bytes of the record belong to a larger buffer, so they are copied.
      this.#put({ ...schedule, message: record.message.slice(), runOffsets, changedAt: offset })
    } else if (record.kind === 'scheduleRun' || record.kind === 'removeSchedule') {
      const known = this.#byName.get(record.name)
      if (known === undefined || known.changedAt >= offset) return
      if (record.kind === 'removeSchedule') {
        this.#extraBytes -= extraBytesOfSchedule(known)
        this.#byName.delete(record.name)
        this.#unindex(known)
      } else {
        const { kind: _, openOffsets, skipReason, ...progress } = record
        const runOffsets = withRun(known.runOffsets, record.offset, openOffsets)
        this.#put({ ...known, ...progress, runOffsets, changedAt: offset })
        this.#addRun(known, record, offset)
      }
    }
  }

  /** A record with no new message has skipped a run, unless it only corrects the times of the schedule. */
  #addRun(
    { name, message, ...before }: Schedule,
    record: Extract<ScheduleRecord, { kind: 'scheduleRun' }>,
    at: number,
  ): void {
    const { lastMs, publishedMs, offset, skipReason } = record
    const outcome = isOfQueue(topicOf(message)) ? 'open' : 'published'
    if (offset !== before.offset) this.runs.add(name, { at, dueMs: publishedMs!, offset, outcome, endedMs: null })
    else if (lastMs > before.lastMs)
      this.runs.add(name, { at, dueMs: lastMs, offset: null, outcome: 'skipped', endedMs: null, skipReason })
  }

  /** All schedules as rows for a snapshot. Reads the state while it is iterated. */
  *entries(): Generator<unknown[]> {
    for (const { name, settings, isPaused, message, user, ...rest } of this.#byName.values()) {
      const { lastMs, nextMs, publishedMs, offset, runCount, awaitsWorkers, pin, jobDefaults, runOffsets, changedAt } =
        rest
      const later = [user, runCount, awaitsWorkers, pin && pinField(pin), jobDefaults]
      while (later.length > 0 && later.at(-1) === undefined) later.pop()
      // A row cannot grow, but older releases ignore values after the settings. The runs must be the last one.
      const fields = encodeMsgpack([...toScheduleFields(settings), ...later, runOffsets])
      yield [name, fields, isPaused ? 1 : 0, message, lastMs, nextMs, publishedMs, offset, changedAt]
    }
  }

  /** Restores the next row of {@link entries}. */
  restore(rows: StateRows): void {
    const name = rows.text()
    const fields = decodeMsgpack(rows.bytesOrNull()!) as unknown[]
    const runOffsets = Array.isArray(fields.at(-1)) ? (fields.pop() as number[]) : []
    const settings = fromScheduleFields(fields) as ScheduleSettings
    const later = fields.slice(toScheduleFields(settings).length)
    const [user, runCount, awaitsWorkers, pin, jobDefaults] = later as [
      (string | null)?,
      (number | null)?,
      true?,
      unknown?,
      string?,
    ]
    const schedule = {
      name,
      settings,
      ...(user != null && { user }),
      ...(runCount != null && { runCount }),
      ...(awaitsWorkers && { awaitsWorkers }),
      ...(pin != null && { pin: fromPinField(pin) }),
      ...(jobDefaults != null && { jobDefaults }),
      isPaused: rows.number() === 1,
      message: rows.bytesOrNull()!.slice(),
      lastMs: rows.number(),
      nextMs: rows.number(),
      publishedMs: rows.numberOrNull(),
      offset: rows.numberOrNull(),
      changedAt: rows.number(),
    }
    this.#put({ ...schedule, runOffsets: withRun(runOffsets, schedule.offset) })
  }

  #put(schedule: Schedule): void {
    const known = this.#byName.get(schedule.name)
    if ((known?.changedAt ?? -1) >= schedule.changedAt) return
    this.#extraBytes += extraBytesOfSchedule(schedule) - extraBytesOfSchedule(known)
    this.#byName.set(schedule.name, schedule)
    if (known?.message === schedule.message) return
    if (known !== undefined) this.#unindex(known)
    this.#index(schedule)
  }

  #index({ name, message }: Schedule): void {
    this.#names.add(name)
    const group = laneOf(topicOf(message))
    if (isOfQueue(group)) this.#namesByQueue.getOrInsertComputed(group, () => new SortedNames()).add(name)
  }

  #unindex({ name, message }: Schedule): void {
    this.#names.delete(name)
    const group = laneOf(topicOf(message))
    const names = this.#namesByQueue.get(group)
    names?.delete(name)
    if (names?.count === 0) this.#namesByQueue.delete(group)
  }
}

/** The memory for the texts and the message of a schedule; 0 for none. */
export function extraBytesOfSchedule(
  schedule: Pick<Schedule, 'name' | 'settings' | 'message' | 'pin' | 'jobDefaults'> | undefined,
): number {
  if (schedule === undefined) return 0
  const { name, settings, message, pin, jobDefaults } = schedule
  const pinBytes = pin ? extraBytesOfSchedule({ name: pin.by, ...pin.declared }) : 0
  return bytesOfTexts([name, settings.cron ?? '']) + message.byteLength + pinBytes + (jobDefaults?.length ?? 0)
}

/** Adds the offset of the last run, unless it is there already. */
function withRun(offsets: readonly number[], offset: number | null, open: readonly number[] = []): readonly number[] {
  if (offset === null || offset === offsets.at(-1)) return offsets
  // Unlike a spread, `concat` leaves no spare capacity in the array.
  if (offsets.length < WATCHED_RUNS_MAX) return offsets.concat(offset)
  // If all are open, the oldest stay, because they have taken longest.
  const leaving = offsets.find((each) => !open.includes(each)) ?? offsets.at(-1)
  return offsets.filter((each) => each !== leaving).concat(offset)
}
