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
 * Counts the attempts of a group's unfinished messages, on the leader. The count is part of a message's {@link Wait},
 * which also says when it is due, and why it is unfinished (see `REASONS` in `waits.ts`). A member is a worker or
 * consumer of the group.
 *
 * Usually the running attempt is `failures + 1`. The committed waits, perhaps a million, are in the group's state. This
 * class holds only the waits that differ from them: those not yet committed, and those of messages with a lease.
 * A lease is a wait which says that a member has the message. Once the member has started, its reason is `running`,
 * and it counts the attempt as failed in advance, so that the count is right if the leader and the member both die.
 *
 * A member that reconnects _claims_ its messages: "I still have this one, in attempt 2". The claim may disagree with
 * the log in three ways:
 *
 * - **Overtaken.** Worker A runs attempt 1, and the leader dies before the log has a lease. The next leader gives the
 *   message to worker B, also as attempt 1. B fails, and the log says: 1 failure. Then A claims attempt 1. B's failure
 *   stays counted, and A goes on with attempt 1, although `failures + 1` is 2.
 * - **Resumed.** Worker A runs attempt 1, and is away for too long. The log says: 1 failure, member lost, will be
 *   retried. A claims attempt 1 before another worker has the message, so the count goes back to 0. If A now fails,
 *   the event `retrying` for attempt 1 must not be sent a second time.
 * - **Unrecorded.** Worker A fails attempt 1, and worker B gets attempt 2. The leader dies before the failure has
 *   committed, so the log says: 0 failures. B claims attempt 2, which proves 1 failure, and finishes the message. If A
 *   then reconnects and repeats its report, the answer is that its failure has counted.
 */
export class Attempts {
  readonly #state: CommittedState
  readonly #group: Group
  /** When this leader loaded the group, in ms. Needed only for waits that releases before 0.5.0 have stored. */
  readonly #loadedMs: number
  /** By offset, `failures` and `dueMs` of each wait that differs from the committed one, packed into one number. */
  readonly #recentNumbers = new OffsetNumbers()
  /** By offset, the other fields of the same waits, packed into a reason code. */
  readonly #recentReasons = new OffsetNumbers()
  /** The offsets of the overtaken messages. */
  readonly #overtaken = new Set<number>()
  /** By offset, the number of the resumed attempt. */
  readonly #resumedAttempts = new Map<number, number>()
  /** By offset, the failures that only a claim has proved. They outlast the message, for the worker that failed. */
  readonly #unrecordedFailures = new Map<number, number>()
  /** Messages that are done or dead, and that the committed group may still list as waiting. */
  readonly #finished = new OffsetRanges()

  constructor(state: CommittedState, group: Group, loadedMs: number) {
    this.#state = state
    this.#group = group
    this.#loadedMs = loadedMs
  }

  /** Undefined: no record, committed or pending, lists the message as waiting. */
  waitOf(offset: number): Wait | undefined {
    const recent = this.#recentNumbers.get(offset)
    if (recent !== undefined) return waitFrom(recent, this.#recentReasons.get(offset)!)
    return storedWaitOf(this.#state, this.#group, offset, this.#loadedMs)
  }

  /** Number of failed attempts of a message. */
  failuresOf(offset: number): number {
    return unpackedWait(this.#recentNumbers.get(offset) ?? this.#group.waiting.get(offset) ?? 0).failures
  }

  /** How many of the failed attempts were interruptions: the member was lost, or its lease ended. */
  interruptionsOf(offset: number): number {
    return this.waitOf(offset)?.interruptions ?? 0
  }

  /** The attempt number of the member that holds the message. */
  attemptOf(offset: number): number {
    return this.failuresOf(offset) + (this.#overtaken.has(offset) ? 0 : 1)
  }

  /** Whether {@link waitOf} finds the message. */
  has(offset: number): boolean {
    return this.#recentNumbers.has(offset) || this.#group.waiting.has(offset)
  }

  /** Whether the wait of the message has changed, and the record of that change may not have committed. */
  isRecent(offset: number): boolean {
    return this.#recentNumbers.has(offset)
  }

  /** Whether the message becomes a dead letter if it expires. One that was only released, if anything, does not. */
  endsInLetter(offset: number): boolean {
    return (this.waitOf(offset)?.reason ?? 'returned') !== 'returned'
  }

  /** Whether the last member that began the message was lost with it. */
  hasCrashed(offset: number): boolean {
    const wait = this.waitOf(offset)
    return wait !== undefined && hasCrashed(wait)
  }

  /** Whether this is the last failed attempt, and a member has reported that failure: it was not lost or silent. */
  isReported(offset: number, attempt: number): boolean {
    const wait = this.waitOf(offset)
    return wait?.failures === attempt && wait.reason !== 'running' && wait.reason !== 'lapsed' && !hasCrashed(wait)
  }

  /**
   * Whether an attempt has counted as failed. A member asks this when it repeats a report after a reconnect.
   * @param isDone  whether the message is done. Its wait is gone then, so only a remembered failure gives true. Being
   *   done proves no failure: the message may have been requeued without one, and then have expired
   */
  counts(offset: number, attempt: number, isDone: boolean): boolean {
    if (!isDone) return this.failuresOf(offset) >= attempt || this.#group.dead.has(offset)
    if ((this.#unrecordedFailures.get(offset) ?? 0) >= attempt) return true
    return this.#group.failed.of(offset).some((each) => each.attempt >= attempt)
  }

  /** Whether the message has ended, although {@link waitOf} finds it until that has committed. */
  isFinished(offset: number): boolean {
    return this.#finished.has(offset)
  }

  set(offset: number, wait: Wait): void {
    this.#finished.remove(offset, offset + 1)
    this.#recentNumbers.set(offset, packedWait(wait.failures, wait.dueMs))
    this.#recentReasons.set(offset, reasonCodeOf(wait))
  }

  /** Sets the true count of a message that a member holds. Its lease in the log may count one failure more. */
  hold(
    offset: number,
    failures: number,
    followsCrash: boolean,
    interruptions: number = this.interruptionsOf(offset),
  ): void {
    this.set(offset, { reason: 'reserved', failures, dueMs: 0, followsCrash, interruptions })
  }

  /** Called when a member has got back a message that it claims for this attempt. See the class for the three cases. */
  handleClaimed(offset: number, attempt: number): void {
    if (this.isReported(offset, attempt)) {
      this.#overtaken.add(offset)
      return
    }
    this.#overtaken.delete(offset)
    const wait = this.waitOf(offset)
    if (wait?.failures === attempt) this.#uncount(offset, wait)
    else if ((wait?.failures ?? 0) < attempt - 1) this.#countUnrecorded(offset, attempt - 1)
  }

  /** Takes back the last failure, because that attempt still runs. */
  #uncount(offset: number, { reason, failures: attempt, followsCrash, interruptions }: Wait): void {
    // A lease has counted the attempt only in advance: as no interruption, and without announcing a retry.
    const isOnlyLeased = reason === 'running'
    this.hold(offset, attempt - 1, followsCrash, isOnlyLeased ? interruptions : Math.max(0, interruptions - 1))
    if (!isOnlyLeased) this.#resumedAttempts.set(offset, attempt)
  }

  #countUnrecorded(offset: number, failures: number): void {
    this.hold(offset, failures, this.hasCrashed(offset))
    // Nothing removes an entry while this broker leads, so their number is bounded.
    if (this.#unrecordedFailures.size < GROUP_CLAIMED_MAX) this.#unrecordedFailures.set(offset, failures)
  }

  /** Whether this attempt is resumed: it has counted as failed before, while its member was away. */
  isResumed(offset: number, attempt: number): boolean {
    if (this.#resumedAttempts.get(offset) === attempt) return true
    // It was resumed under an earlier leader if the log has the attempt's failure, and a lease after that.
    if (this.#group.failed.lastOf(offset, attempt) === undefined) return false
    return storedWaitOf(this.#state, this.#group, offset, this.#loadedMs)?.reason === 'running'
  }

  /** Called when the member that held the message has failed with it, or has released it. */
  handleReleased(offset: number): void {
    this.#overtaken.delete(offset)
  }

  /** Forgets the messages in [from, to), because they are done or dead. */
  finish(from: number, to: number): void {
    // The range may be long, so it is not searched if no message has a wait.
    for (let offset = from; offset < to && this.#group.waiting.size + this.#recentNumbers.size > 0; offset++)
      if (this.has(offset)) this.#finished.add(offset, offset + 1)
    deleteOffsets(this.#recentNumbers, from, to)
    deleteOffsets(this.#recentReasons, from, to)
    deleteOffsets(this.#overtaken, from, to)
    deleteOffsets(this.#resumedAttempts, from, to)
  }

  /**
   * Called when a progress record has committed. Forgets what the group's state now says too.
   * @param leased  the messages to which this leader has given a lease; their true counts stay here
   */
  handleCommitted(record: GroupProgress, leased: Pick<ReadonlySet<number>, 'has'>): void {
    for (const [from, to] of pairsOf(record.done)) this.#finished.remove(from, to)
    for (const [offset] of pairsOf(record.dead)) this.#finished.remove(offset, offset + 1)
    for (const { offset, failures, dueMs, reasonCode } of retriesOf(record)) {
      // If the wait has changed again, a later record has it.
      const isCommitted =
        this.#recentNumbers.get(offset) === packedWait(failures, dueMs) &&
        this.#recentReasons.get(offset) === reasonCode
      if (!isCommitted || leased.has(offset)) continue
      this.#recentNumbers.delete(offset)
      this.#recentReasons.delete(offset)
    }
  }
}

/** The waits in a record, which has three numbers for each in `retries`, and one in `reasons`. */
function* retriesOf({ retries, reasons }: GroupProgress) {
  for (let i = 0; i < retries.length; i += 3)
    yield { offset: retries[i]!, failures: retries[i + 1]!, dueMs: retries[i + 2]!, reasonCode: reasons?.[i / 3] }
}
