import { countOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { JobsOfGroup } from '../../job-table/job-port.js'
import type { BacklogPlaces, BacklogRecord } from '../../state/groups/group-backlogs.js'
import type { GroupProgress } from '../../state/groups/group-records.js'
import type { Group } from '../../state/groups/groups.js'
import { formerFilters } from '../../state/groups/topic-periods.js'
import type { Attempts } from '../failures/attempts.js'
import type { Leases } from '../holders/leases.js'
import { rangeSetOf } from '../range-sets.js'
import type { MessageLocks } from './message-locks.js'
import type { PendingProgress } from './pending-progress.js'
import type { ReadyQueue } from './ready-queue.js'

/** What {@link MessageProgress} needs from the group. */
export interface MessageProgressPort {
  readonly context: EngineContext
  readonly group: Group
  readonly jobs: JobsOfGroup
  readonly pending: PendingProgress
  readonly ready: ReadyQueue
  readonly locks: MessageLocks
  readonly leases: Leases
  readonly attempts: Attempts
  /** Most messages in one record. */
  readonly perTurn: number
  hasFailuresToNote(): boolean
  /** Lets the work that has waited for a record go on in another turn of the event loop. */
  resumeLater(): void
  handleProgress(): void
  wake(): void
}

/** Turns the transitions of a group's messages into records, and knows what the log has of them. */
export class MessageProgress {
  /** Whether the group reads no further until the next record is taken. */
  waitsForRecord = false
  /** Obsolete messages that have left backlogs since the last record. A backlog may hold a million. */
  obsoleteCount = 0
  /** The positions in the last progress record that has committed. */
  #written: readonly number[]
  /** Number of messages that the pending records list as opened. */
  #pendingOpened = 0
  readonly #port: MessageProgressPort

  constructor(port: MessageProgressPort) {
    this.#port = port
    this.#written = port.group.positions
  }

  /** Number of separate ranges of messages that were dispatched since the last record and are not done. */
  get openRanges(): number {
    return this.#port.pending.openRanges
  }

  /** Number of messages that were dispatched, and that the committed group does not list yet. */
  get openMessages(): number {
    return this.#port.pending.openMessages + this.#pendingOpened
  }

  /** Whether the next record has so many entries that it should be written before more are added. */
  get isRecordFull(): boolean {
    return this.#port.pending.retryCount >= this.#port.perTurn || this.#port.context.jobPort.changes.isFullWith()
  }

  /** How far the group has dispatched messages above its positions; undefined: it has no backlogs. */
  get backlogPlaces(): BacklogPlaces | undefined {
    const { table } = this.#port.ready.backlogs
    return table.size === 0 ? undefined : { reach: this.#port.ready.reach, table }
  }

  /** Whether the log says that the message was dispatched and is not done. */
  isNoted(offset: number): boolean {
    return this.#port.group.open.has(offset) || this.#port.group.waiting.has(offset)
  }

  /** Whether the message was dispatched or redriven, and no record says so yet. */
  isUnrecorded(offset: number): boolean {
    return this.#port.pending.isOpened(offset) || this.#port.attempts.has(offset)
  }

  /** Asks for a record if many messages have gone into backlogs. @returns whether that record is still to be taken */
  needsRecord(): boolean {
    if (this.waitsForRecord || this.#port.ready.backlogs.unrecorded < this.#port.perTurn) return this.waitsForRecord
    this.waitsForRecord = true
    this.#port.handleProgress()
    this.#port.wake()
    return true
  }

  /** Returns the changes since the last progress record, as the content of the next record. */
  takeChanges(): GroupProgress {
    if (this.#port.hasFailuresToNote() || this.#port.leases.hasReleased) this.#port.resumeLater()
    this.#port.leases.handleChangesTaken()
    this.#port.locks.handleRecordTaken()
    this.obsoleteCount = 0
    for (const [offset, attempt] of this.#port.pending.retrying.splice(0))
      this.#port.jobs.handleRetrying(offset, attempt)
    this.#pendingOpened += this.#port.pending.openMessages
    return this.#port.pending.take(this.#port.ready.positions)
  }

  /** The record of the backlogs, if one must follow that of {@link takeChanges}. */
  takeBacklogs(): BacklogRecord[] {
    const { name, periods } = this.#port.group
    const { backlogs } = this.#port.ready
    if (this.waitsForRecord) this.#port.resumeLater()
    this.waitsForRecord = false
    const changed = backlogs.takeChanged()
    const former = this.#port.context.state.backlogs.formerOf(name)
    if (changed.length === 0 && backlogs.table.size === 0 && former.length === 0) return []
    const position = Math.min(...this.#port.ready.positions)
    // A topic that returns continues below the positions.
    const leftFilters = formerFilters(periods)
    const dropped = former
      .filter(
        ({ reach, settings }) =>
          Math.max(...reach) <= position && !settings.filters.some((own) => leftFilters.has(own)),
      )
      .map(({ id }) => id)
    if (changed.length === 0 && backlogs.table.size === 0 && dropped.length === 0) return []
    return [{ kind: 'backlogs', name, reach: this.#port.ready.reach, changed, dropped }]
  }

  /** Must be called when a progress record has committed. */
  handleWritten(record: GroupProgress): void {
    this.#pendingOpened -= countOf(record.opened)
    this.#port.locks.handleWritten()
    this.#port.attempts.handleCommitted(record, this.#port.leases)
    const before = this.#written
    this.#written = record.positions
    if (!this.#port.jobs.counts?.published) return
    this.#port.jobs.handlePassed(record.done)
    const opened = rangeSetOf(record.opened)
    for (const [level, position] of record.positions.entries()) {
      const from = before[level] ?? 0
      if (from < position && this.#port.jobs.hasLevel(level))
        this.#port.jobs.handlePassed(opened.gaps(from, position), level)
    }
  }

  /** Must be called when a change of the group has given it other positions. */
  handleRestart(): void {
    this.#written = this.#port.group.positions
  }
}
