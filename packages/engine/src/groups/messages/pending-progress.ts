import { OffsetRanges } from '@gomq/protocol'
import { countOf } from '../../collections/flat-ranges.js'
import type { FailedDelivery } from '../../state/groups/failed-attempts.js'
import type { GroupProgress } from '../../state/groups/group-records.js'
import { deleteOffsets } from '../../state/groups/groups.js'
import { reasonCodeOf, type Wait } from '../../state/groups/waits.js'

/** Limit for the total characters of the errors in one record. */
const ERRORS_LENGTH_MAX = 500_000

/**
 * What has happened to a group's messages since the last progress record. Each offset is in at most one list.
 *
 *     dispatched -> done                    needs no record: the position passes it
 *     dispatched -> a record -> done        is named in both records
 */
export class PendingProgress {
  /** The failed attempts after which a message gets another. The caller of {@link take} empties this. */
  readonly retrying: (readonly [offset: number, attempt: number])[] = []
  /**
   * Messages that were dispatched, are not done, and are in no record. Any other unfinished message is listed in a
   * record. When such a message is done, a later record must say so.
   */
  readonly #opened = new OffsetRanges()
  readonly #done = new OffsetRanges()
  readonly #retries = new Map<number, Wait>()
  readonly #cancelled = new OffsetRanges()
  readonly #abandoned: number[] = []
  readonly #dead = new Map<number, number>()
  #failed: FailedDelivery[] = []
  #errorLength = 0

  /** Number of separate ranges of messages that were dispatched since the last record and are not done. */
  get openRanges(): number {
    return this.#opened.count
  }

  /** Number of messages in these ranges. */
  get openMessages(): number {
    return countOf(this.#opened.toArray())
  }

  /** Number of messages that the next record lists as waiting for a retry or for their dead letter. */
  get retryCount(): number {
    return this.#retries.size
  }

  /** Half-open ranges of the messages that are done or dead, and that an earlier record may list as unfinished. */
  get finished(): number[] {
    return [...this.#done.toArray(), ...[...this.#dead.keys()].flatMap((offset) => [offset, offset + 1])]
  }

  /** Whether the message was dispatched for the first time since the last record, and is not done. */
  isOpened(offset: number): boolean {
    return this.#opened.has(offset)
  }

  /** Notes that the messages in [from, to) are dispatched for the first time. */
  open(from: number, to: number): void {
    this.#opened.add(from, to)
  }

  /** Notes that the messages in [from, to) are done. */
  finish(from: number, to: number): void {
    const known = this.#opened.gaps(from, to)
    for (let i = 0; i < known.length; i += 2) this.#done.add(known[i]!, known[i + 1]!)
    this.#opened.remove(from, to)
    deleteOffsets(this.#retries, from, to)
  }

  /** Notes that the message waits, or has a lease. */
  wait(offset: number, wait: Wait): void {
    this.#opened.remove(offset, offset + 1)
    this.#dead.delete(offset)
    this.#done.remove(offset, offset + 1)
    this.#retries.set(offset, wait)
  }

  /** Notes that an operator has cancelled or discarded the message. */
  cancel(offset: number): void {
    this.#cancelled.add(offset, offset + 1)
  }

  /** Records a failed delivery. {@link wait} or {@link markDead} records what happens next. */
  fail(delivery: FailedDelivery): void {
    // If there are very many failures, the record leaves out the errors of the last ones.
    if (this.#errorLength > ERRORS_LENGTH_MAX) return
    // Details are left out first.
    const { details, ...rest } = delivery
    const plain = details?.code ? { ...rest, details: { code: details.code, causes: null, stack: null } } : rest
    const isDetailed = details !== undefined && this.#errorLength < ERRORS_LENGTH_MAX / 2
    this.#errorLength += delivery.error.length + (isDetailed ? Object.values(details).join('').length : 0)
    this.#failed.push(isDetailed ? delivery : plain)
  }

  /** Notes that the message is dying, and that no member knows. */
  abandon(offset: number): void {
    this.#abandoned.push(offset)
  }

  /** Notes that the message is dead, and that its dead letter is at `letterOffset`. */
  markDead(offset: number, letterOffset: number): void {
    this.finish(offset, offset + 1)
    this.#done.remove(offset, offset + 1)
    this.#dead.set(offset, letterOffset)
  }

  /** Returns the next progress record, with these positions, and clears the pending changes. */
  take(positions: readonly number[]): GroupProgress {
    const opened = this.#opened.toArray()
    const done = this.#done.toArray()
    const cancelled = this.#cancelled.toArray()
    const retries: number[] = []
    const reasons: number[] = []
    for (const [offset, wait] of this.#retries) {
      retries.push(offset, wait.failures, wait.dueMs)
      reasons.push(reasonCodeOf(wait))
    }
    const dead = [...this.#dead].flat()
    const failed = this.#failed
    this.#failed = []
    this.#errorLength = 0
    this.#opened.clear()
    this.#done.clear()
    this.#retries.clear()
    this.#dead.clear()
    this.#cancelled.clear()
    return {
      positions,
      opened,
      done,
      retries,
      dead,
      ...(reasons.length > 0 && { reasons }),
      ...(failed.length > 0 && { failed }),
      ...(cancelled.length > 0 && { cancelled }),
      ...(this.#abandoned.length > 0 && { abandoned: this.#abandoned.splice(0) }),
    }
  }
}
