import { GomqError, type Offset } from '@gomq/protocol'
import type { ClusterView, CopyMark, Replica } from '../cluster-view.js'
import { MARK_MS_MAX, MARK_MS_MIN, NOTE_MS, TICK_MS } from '../limits.js'
import type { ReplicaRecord } from '../replica-log.js'
import type { LogView } from './log-view.js'
import type { Emit } from './ready.js'
import type { RecordKeeper } from './record-keeper.js'
import { includesReplica, isSameReplica } from './same-replica.js'

/** The parts of the replica that {@link CopyMarks} uses. */
export interface CopyMarksContext {
  readonly self: Replica
  readonly log: LogView
  readonly records: RecordKeeper
  readonly emit: Emit
  /** Unique identity of this process. */
  readonly run: string
}

/**
 * Recognises when a data directory is an older copy (R25), and remembers what has committed (R24).
 *
 * Each process sets a mark when it starts, and again as more records commit: first on its disk, then at the
 * coordinator. If a data directory was replaced by an older copy, its mark is older than the coordinator's. Such a copy
 * lacks records that this broker has confirmed. It must not lead, and sets no marks, until a leader has sent those
 * records again. A log that is still being copied from a leader sets no marks either. So the coordinator's mark always
 * belongs to the newest directory, and that directory is still recognised if it is put back. Marks are set rarely,
 * because the coordinator keeps all versions of a mark until its store is compacted. So the high watermark is also
 * saved on the disk between two marks.
 *
 *     disk         1 . 2 . 3 . . . . 4 . 5          restored: 2    2 < 5: an older copy
 *     coordinator    1 . 2 . 3 . . . . 4 . 5
 */
export class CopyMarks {
  readonly #context: CopyMarksContext
  #view: ClusterView | undefined
  #isJudged = false
  /** Whether the coordinator has a mark of this process. */
  #isSet = false
  /** The mark that is being set: first on the disk, then at the coordinator. */
  #setting: Omit<CopyMark, 'modRevision'> | undefined
  #isAsked = false
  #restsUntilMs = Number.NEGATIVE_INFINITY
  /** Current pause between two marks. */
  #restMs = MARK_MS_MIN
  #notedMs = Number.NEGATIVE_INFINITY
  #lack = 'a leader had not yet brought it up to date when the previous process ended'

  constructor(context: CopyMarksContext) {
    this.#context = context
  }

  /** Why this copy must not lead, as text for the operator; undefined if nothing is missing. */
  get problem(): string | undefined {
    if (this.#context.records.current.isBehind !== true) return undefined
    return `the data directory of ${this.#context.self.id} is an older copy (${this.#lack}): it does not lead, and a broker that has everything brings it up to date; if there is none, see docs/operating/backup.md, "in a cluster"`
  }

  /**
   * Whether this copy may lead: it is known to be this broker's newest copy, and it has every record that another
   * in-sync copy knows to be committed.
   */
  mayLead(view: ClusterView): boolean {
    const { records } = this.#context
    if (!this.#isSet || records.current.isBehind === true) return false
    const reason = this.#lackOf(view)
    if (reason !== undefined) this.handleBehind(reason)
    return reason === undefined
  }

  /**
   * Handles a view of a cluster that has been formed.
   * @returns an error if this process must end, because another process continues with a copy of its data directory
   */
  handleView(view: ClusterView): GomqError | undefined {
    this.#view = view
    if (!this.#isJudged) this.#judge()
    const known = this.#known
    if (!this.#isSet || known === undefined || known.run === this.#context.run) return undefined
    const { id } = this.#context.self
    return new GomqError(
      'CONFIG_INVALID',
      `another process was started as ${id} with this data directory, or with a copy of it, and replaces this process; stop one of the two permanently, and give it an empty data directory and another --node-id if it should be a separate broker`,
    )
  }

  /**
   * Records that this copy lacks committed records, until {@link handleWhole} is called. Repeated calls change nothing.
   */
  handleBehind(reason: string): void {
    const { records, emit } = this.#context
    if (records.current.isBehind === true) return
    this.#lack = reason
    records.update({ isBehind: true })
    emit({ kind: 'warn', reason: this.problem! })
  }

  /** Called when a leader has sent this copy all committed records. */
  handleWhole(): void {
    const { records, emit, self } = this.#context
    if (records.current.isBehind !== true) return
    records.update({ isBehind: false })
    emit({ kind: 'warn', reason: `${self.id} has everything again that was committed, and may lead` })
  }

  /** Saves the high watermark and sets a mark when each is due. A step begins only when the previous one is done. */
  proceed(nowMs: number): void {
    const { self, log, records, emit, run } = this.#context
    if (this.#view === undefined || this.#isAsked || records.current.isBehind === true) return
    // A log that is still being copied lacks records, so its mark must not replace that of a complete copy.
    if (records.current.isFilling) return
    if (nowMs < this.#restsUntilMs) return this.#note(nowMs)
    if (this.#setting === undefined) {
      const { highWatermark } = log
      if (this.#isSet && highWatermark <= (this.#known?.highWatermark ?? 0)) return
      const marked = records.current.highWatermark ?? 0
      const count = 1 + Math.max(records.current.mark?.count ?? 0, this.#known?.count ?? 0)
      this.#setting = { id: self.id, storeId: self.storeId, count, run, highWatermark }
      records.update({ mark: { count, run }, highWatermark: Math.max(marked, highWatermark) as Offset })
    }
    if (!records.isSettled) return
    this.#isAsked = true
    const { copies, inSync } = this.#view
    // Once this copy is in sync, the broker's earlier disks can never be in sync again (R12), so their marks are
    // removed.
    const isInSync = includesReplica(inSync?.members ?? [], self)
    const gone = copies.filter(({ id, storeId }) => isInSync && id === self.id && storeId !== self.storeId)
    emit({ kind: 'markCopy', mark: this.#setting, revision: this.#known?.modRevision ?? 0, gone })
  }

  /**
   * Handles the outcome of setting a mark. `isKnown` is true if the coordinator accepted or refused the mark; the
   * caller has then already passed on the view in the answer. Otherwise the outcome is unknown, and a new mark is set.
   */
  handleOutcome(isKnown: boolean, nowMs: number): void {
    this.#isAsked = false
    this.#restsUntilMs = nowMs + (isKnown ? this.#restMs : TICK_MS)
    if (isKnown) this.#restMs = Math.min(MARK_MS_MAX, 2 * this.#restMs)
    // The next attempt uses a new mark, because saving a mark also saves the high watermark. So the disk stays up to
    // date while the coordinator does not answer.
    this.#setting = undefined
    if (!isKnown) return
    if (this.#known?.run === this.#context.run) {
      this.#isSet = true
      return
    }
    // The coordinator's mark is from a late write of the previous process, or from another process that runs on a copy
    // of this directory.
    this.#restsUntilMs = nowMs
    this.#judge()
  }

  /** Saves the high watermark on the disk, between two marks. */
  #note(nowMs: number): void {
    const { log, records } = this.#context
    if (nowMs - this.#notedMs < NOTE_MS || !records.isSettled) return
    const { highWatermark } = log
    if (highWatermark <= (records.current.highWatermark ?? 0)) return
    this.#notedMs = nowMs
    records.update({ highWatermark })
  }

  #judge(): void {
    this.#isJudged = true
    const reason = ageOf(this.#context.records.current, this.#context.log, this.#known)
    if (reason !== undefined) this.handleBehind(reason)
  }

  /** The coordinator's mark of this copy. */
  get #known(): CopyMark | undefined {
    return this.#view?.copies.find((copy) => isSameReplica(copy, this.#context.self))
  }

  /**
   * Describes the committed records that this log lacks. If one in-sync copy knows that a record has committed, every
   * in-sync copy must have that record.
   */
  #lackOf({ copies, inSync }: ClusterView): string | undefined {
    const { self, log } = this.#context
    const ahead = copies.find(
      (copy) =>
        !isSameReplica(copy, self) &&
        copy.highWatermark > log.logEndOffset &&
        includesReplica(inSync?.members ?? [], copy),
    )
    return ahead && `the log ends at ${log.logEndOffset}, and ${ahead.id} has committed up to ${ahead.highWatermark}`
  }
}

/** Why this directory is not the newest copy. Undefined if it is the newest, or is still being copied from a leader. */
export function ageOf(
  { isFilling, highWatermark = 0 as Offset, mark }: ReplicaRecord,
  { logEndOffset }: LogView,
  known: CopyMark | undefined,
): string | undefined {
  if (isFilling) return undefined
  if (logEndOffset < highWatermark)
    return `the log ends at ${logEndOffset}, and everything up to ${highWatermark} had committed`
  if (known === undefined) return undefined
  // A broker of the first release may have used this directory. It sets no marks, and drops the mark on the disk.
  if (mark === undefined)
    return logEndOffset < known.highWatermark
      ? `the log ends at ${logEndOffset}, and this broker had committed up to ${known.highWatermark}`
      : undefined
  if (known.count < mark.count || (known.count === mark.count && known.run === mark.run)) return undefined
  return `the mark of this copy is ${mark.count}, and the coordinator has seen mark ${known.count} of it, with everything up to ${known.highWatermark} committed`
}
