import type { CrashHint } from '@gomq/protocol'
import { diesOfInterruption } from '@gomq/protocol'
import { pairsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import { SHARED_INTERRUPTIONS_MAX, SUSPECT_WAIT_MS } from '../../limits.js'
import { dropOffsets, type Wait } from '../../state/groups/waits.js'
import { OffsetNumbers } from '../../state/offset-numbers.js'
import type { Attempts } from '../failures/attempts.js'
import type { Crash } from '../failures/failure-queue.js'
import type { RetryPolicy } from '../failures/retry-policy.js'
import type { Loss, LostWork } from '../failures/shared-losses.js'

/** The limit of a suspect beside which its member gets no message at all. */
export const ALONE = 0

const NO_LIMIT = Number.POSITIVE_INFINITY

/**
 * The messages of members that were lost. One of them may have ended its process, and may do so again. A message stays
 * here until it is finished, or until a consumer has survived it.
 *
 * Each suspect has a _limit_: the most suspects that a client may hold while it has this one. One crash sets no limit,
 * because most crashes have other causes. Each further one halves it (docs/decisions/0041).
 */
export class CrashSuspects {
  /**
   * The suspects that wait for those of another group. No suspect with a limit takes their place meanwhile.
   * @internal
   */
  readonly waiting: Set<number> = new Set()
  readonly #attempts: Attempts
  readonly #policy: RetryPolicy
  /** The limits of the suspects of repeated crashes. They are not stored: a new leader halves again. */
  readonly #limits = new OffsetNumbers()
  readonly #byHint: Readonly<Record<CrashHint, ScatteredOffsets>> = {
    started: new ScatteredOffsets(),
    unknown: new ScatteredOffsets(),
  }

  constructor(attempts: Attempts, policy: RetryPolicy) {
    this.#attempts = attempts
    this.#policy = policy
  }

  /** Whether any suspect has been in a repeated crash. @internal */
  get haveCrashedAgain(): boolean {
    return this.#limits.size > 0
  }

  /** Undefined: no member was lost with the message. */
  hintOf(offset: number): CrashHint | undefined {
    const { started, unknown } = this.#byHint
    if (started.count > 0 && started.has(offset)) return 'started'
    return unknown.count > 0 && unknown.has(offset) ? 'unknown' : undefined
  }

  /** Whether a consumer was lost while it worked on the message, and no other has survived the message since. */
  has(offset: number): boolean {
    return this.hintOf(offset) === 'started'
  }

  /** {@link ALONE} if the next crash would make the message dead; undefined: it is not a suspect. */
  limitOf(offset: number): number | undefined {
    if (!this.has(offset)) return undefined
    if (this.isAtLastStart(offset) && !this.#survivesSharedLoss(offset)) return ALONE
    return this.#limits.get(offset) ?? NO_LIMIT
  }

  /** Whether the settings allow no further start if the next one is interrupted. Clients compute the same. */
  isAtLastStart(offset: number): boolean {
    const next = { attempt: this.#attempts.attemptOf(offset), interruptions: this.#attempts.interruptionsOf(offset) }
    return diesOfInterruption(next, this.#policy.limitsOf(offset))
  }

  /** The hint for a suspect's client. With `started` a client runs it apart, and at its last start alone. */
  hintToSend(offset: number): CrashHint {
    const limit = this.limitOf(offset)
    return limit === ALONE || (limit !== NO_LIMIT && !this.isAtLastStart(offset)) ? 'started' : 'unknown'
  }

  /** Sums up the messages that were running in a lost process. Must be called before their attempts count. @internal */
  lostWorkOf(running: Iterable<number>): LostWork {
    const work = { count: 0, hasSuspects: false, crashes: 0 }
    for (const offset of running) {
      work.count++
      if (!this.#attempts.hasCrashed(offset)) continue
      work.hasSuspects = true
      const isLast = this.isAtLastStart(offset)
      if (this.#mayBeSpared(offset) ? isLast : !isLast && this.#limits.get(offset) !== undefined)
        work.crashes = Math.max(
          work.crashes,
          this.#attempts.interruptionsOf(offset) || this.#attempts.failuresOf(offset),
        )
    }
    return work
  }

  /** Describes the crash in which these messages were running. Must be called before their attempts count. */
  crashOf(running: Iterable<number>, isShared: boolean): Crash {
    const suspects = new Map<number, number>()
    for (const offset of running) {
      const failures = this.#attempts.failuresOf(offset)
      if (this.#attempts.hasCrashed(offset)) suspects.set(failures, (suspects.get(failures) ?? 0) + 1)
    }
    return { isShared, suspects }
  }

  /**
   * Makes a message a suspect of a crash.
   * @param isRepeated  whether its previous attempt ended in a crash, too
   * @returns whether it is spared: this was its last start, but another message may have caused the crash
   */
  handleCrash(offset: number, crash: Crash, isRepeated: boolean): boolean {
    const isInDoubt = crash.hasOtherSuspects
      ? this.#mayBeSpared(offset)
      : crash.isShared && this.#survivesSharedLoss(offset)
    const isSpared = isInDoubt && this.isAtLastStart(offset)
    this.add([offset, offset + 1], 'started')
    if (isRepeated) this.halve(offset, crash)
    return isSpared
  }

  /** Limits a suspect of a repeated crash to half of the suspects that have crashed with it. */
  halve(offset: number, { suspects }: Crash): void {
    const count = suspects.get(this.#attempts.failuresOf(offset)) ?? 1
    this.#limits.set(offset, Math.ceil(Math.min(count, this.#limits.get(offset) ?? NO_LIMIT) / 2))
  }

  /** @param ranges  half-open ranges of offsets */
  add(ranges: readonly number[], hint: CrashHint): void {
    for (const [from, to] of pairsOf(ranges)) this.#byHint[hint].add(from, to)
  }

  remove(from: number, to: number): void {
    const { started, unknown } = this.#byHint
    if (started.count > 0) started.remove(from, to)
    if (unknown.count > 0) unknown.remove(from, to)
    dropOffsets(this.#limits, from, to)
  }

  /** Whether the message may go beyond `maxInterruptions`, because the halving has not singled it out yet. */
  #survivesSharedLoss(offset: number): boolean {
    return this.#mayBeSpared(offset) && this.#limits.get(offset) !== 1
  }

  #mayBeSpared(offset: number): boolean {
    if (!this.#policy.limitsOf(offset).maxInterruptions) return false
    return this.#attempts.interruptionsOf(offset) < SHARED_INTERRUPTIONS_MAX
  }
}

/** Milliseconds until a message runs again after a crash. */
export function delayMsAfter(loss: Loss, { followsCrash }: Wait): number {
  return loss.mustWait && followsCrash ? SUSPECT_WAIT_MS : 0
}

/** Whether a stored wait comes from {@link delayMsAfter}, and is not over. An operator may have set a longer one. */
export function isDelayedAfterCrash({ reason, followsCrash, dueMs }: Wait, nowMs: number): boolean {
  if (!followsCrash || (reason !== 'lost' && reason !== 'requeued')) return false
  return dueMs > nowMs && dueMs <= nowMs + SUSPECT_WAIT_MS
}
