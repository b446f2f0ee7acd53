import { OffsetRanges } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import { GROUP_CLAIMED_MAX } from '../../limits.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { GroupProgress } from '../../state/groups/group-records.js'
import { deleteOffsets, type Group } from '../../state/groups/groups.js'
import { storedWaitOf } from '../../state/groups/stored-wait.js'
import { hasCrashed, packedWait, reasonCodeOf, unpackedWait, type Wait, waitFrom } from '../../state/groups/waits.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'

/**
 * The {@link Wait} of each unfinished message as the leader sees it. The committed ones, perhaps a million, are in the
 * group. Only newer ones are stored here.
 */
export class Attempts {
  readonly #state: CommittedState
  readonly #group: Group
  /** When this leader loaded the group, in ms. */
  readonly #loadedMs: number
  /**
   * The numbers and reasons of the waits that are newer than the committed ones. The lease of a running message counts
   * its attempt as failed. So its entry here has the true count, and stays after the lease has committed.
   */
  readonly #recent = new OffsetNumbers()
  readonly #recentReasons = new OffsetNumbers()
  /** Messages that two members got with the same attempt number: one has failed, and the other still works on it. */
  readonly #overtaken = new Set<number>()
  /** By message, the attempt that counted as lost until its member came back with it. */
  readonly #resumed = new Map<number, number>()
  /**
   * Failure counts that are known only from a member's claim, because the previous leader's last records were lost. A
   * count stays when its message is done, because the member that failed may return later.
   */
  readonly #unrecorded = new Map<number, number>()
  /** Messages that are done or dead, and that the committed group may still list as waiting. */
  readonly #finished = new OffsetRanges()

  constructor(state: CommittedState, group: Group, loadedMs: number) {
    this.#state = state
    this.#group = group
    this.#loadedMs = loadedMs
  }

  /** Undefined: no record, committed or pending, lists the message as waiting. */
  waitOf(offset: number): Wait | undefined {
    const recent = this.#recent.get(offset)
    if (recent !== undefined) return waitFrom(recent, this.#recentReasons.get(offset)!)
    return storedWaitOf(this.#state, this.#group, offset, this.#loadedMs)
  }

  /** Number of failed attempts of a message. */
  failuresOf(offset: number): number {
    return unpackedWait(this.#recent.get(offset) ?? this.#group.waiting.get(offset) ?? 0).failures
  }

  /** How many of these count as interruptions. */
  interruptionsOf(offset: number): number {
    return this.waitOf(offset)?.interruptions ?? 0
  }

  /** The attempt number of the member that holds the message. */
  attemptOf(offset: number): number {
    return this.failuresOf(offset) + (this.#overtaken.has(offset) ? 0 : 1)
  }

  /** Whether {@link waitOf} finds the message. */
  has(offset: number): boolean {
    return this.#recent.has(offset) || this.#group.waiting.has(offset)
  }

  /** Whether the wait of the message has changed, and the record of that change may not have committed. */
  isRecent(offset: number): boolean {
    return this.#recent.has(offset)
  }

  /** Whether the message becomes a dead letter if it cannot be handed out again. */
  endsInLetter(offset: number): boolean {
    return (this.waitOf(offset)?.reason ?? 'returned') !== 'returned'
  }

  /** Whether the last member that began the message was lost with it. */
  hasCrashed(offset: number): boolean {
    const wait = this.waitOf(offset)
    return wait !== undefined && hasCrashed(wait)
  }

  /** Whether this is the last attempt that counts, and a member has reported its failure. */
  isReported(offset: number, attempt: number): boolean {
    const wait = this.waitOf(offset)
    return wait?.failures === attempt && wait.reason !== 'running' && wait.reason !== 'lapsed' && !hasCrashed(wait)
  }

  /**
   * Whether an attempt counts as failed. That the message is done does not prove this: the group may have taken the
   * message back without counting the attempt, and skipped it when it expired. So for such a message the answer is true
   * only while the group remembers the failure.
   */
  counts(offset: number, attempt: number, isDone: boolean): boolean {
    if (!isDone) return this.failuresOf(offset) >= attempt || this.#group.dead.has(offset)
    if ((this.#unrecorded.get(offset) ?? 0) >= attempt) return true
    return this.#group.failed.of(offset).some((each) => each.attempt >= attempt)
  }

  /** Whether the message has ended, although {@link waitOf} finds it until that has committed. */
  isFinished(offset: number): boolean {
    return this.#finished.has(offset)
  }

  set(offset: number, wait: Wait): void {
    this.#finished.remove(offset, offset + 1)
    this.#recent.set(offset, packedWait(wait.failures, wait.dueMs))
    this.#recentReasons.set(offset, reasonCodeOf(wait))
  }

  /** Keeps the true count of a message that a member holds, whatever its lease says. */
  hold(
    offset: number,
    failures: number,
    followsCrash: boolean,
    interruptions: number = this.interruptionsOf(offset),
  ): void {
    this.set(offset, { reason: 'reserved', failures, dueMs: 0, followsCrash, interruptions })
  }

  /**
   * Called when a member has got a message back that it claims for this attempt. A failure that counted only because
   * the member was away counts no more.
   */
  handleClaimed(offset: number, attempt: number): void {
    const wait = this.waitOf(offset)
    const failures = wait?.failures ?? 0
    const isOvertaken = this.isReported(offset, attempt)
    if (isOvertaken) this.#overtaken.add(offset)
    else this.#overtaken.delete(offset)
    if (failures === attempt && !isOvertaken) {
      const { reason, followsCrash, interruptions } = wait!
      const earlier = reason === 'running' ? interruptions : Math.max(0, interruptions - 1)
      this.hold(offset, attempt - 1, followsCrash, earlier)
      if (reason !== 'running') this.#resumed.set(offset, attempt)
    } else if (failures < attempt - 1) {
      this.hold(offset, attempt - 1, this.hasCrashed(offset))
      if (this.#unrecorded.size < GROUP_CLAIMED_MAX) this.#unrecorded.set(offset, attempt - 1)
    }
  }

  /** Whether this attempt has counted as failed before, while its member was away. */
  isResumed(offset: number, attempt: number): boolean {
    if (this.#resumed.get(offset) === attempt) return true
    // Under an earlier leader: the log has the attempt's failure, and a lease after it.
    if (this.#group.failed.lastOf(offset, attempt) === undefined) return false
    return storedWaitOf(this.#state, this.#group, offset, this.#loadedMs)?.reason === 'running'
  }

  /** Called when the member that held the message has failed with it, or has given it back. */
  handleReleased(offset: number): void {
    this.#overtaken.delete(offset)
  }

  /** Forgets the messages in [from, to), because they are done or dead. */
  finish(from: number, to: number): void {
    for (let offset = from; offset < to && this.#group.waiting.size + this.#recent.size > 0; offset++)
      if (this.has(offset)) this.#finished.add(offset, offset + 1)
    deleteOffsets(this.#recent, from, to)
    deleteOffsets(this.#recentReasons, from, to)
    deleteOffsets(this.#overtaken, from, to)
    deleteOffsets(this.#resumed, from, to)
  }

  /** Called when a progress record has committed. @param leased  the messages to which this leader has given a lease */
  handleCommitted({ done, dead, retries, reasons }: GroupProgress, leased: Pick<ReadonlySet<number>, 'has'>): void {
    for (let i = 0; i < done.length; i += 2) this.#finished.remove(done[i]!, done[i + 1]!)
    for (const [offset] of pairsOf(dead)) this.#finished.remove(offset, offset + 1)
    for (let i = 0; i < retries.length; i += 3) {
      const offset = retries[i]!
      // Another wait belongs to a later record.
      if (this.#recent.get(offset) !== packedWait(retries[i + 1]!, retries[i + 2]!)) continue
      if (this.#recentReasons.get(offset) !== reasons?.[i / 3] || leased.has(offset)) continue
      this.#recent.delete(offset)
      this.#recentReasons.delete(offset)
    }
  }
}
