import { offsetsOf } from '../../collections/flat-ranges.js'
import { CAUSES } from '../../records/causes.js'
import { isSpent, NO_CRASHES, type Wait } from '../../state/groups/waits.js'
import { waitAfter } from '../failures/failure-outcome.js'
import type { Crash } from '../failures/failure-queue.js'
import type { Retries, RetriesPort } from '../failures/retries.js'
import type { Loss } from '../failures/shared-losses.js'
import { delayMsAfter } from '../messages/crash-suspects.js'
import type { MessageParts } from '../messages/message-parts.js'
import { InheritedLeases } from './inherited-leases.js'

interface InheritedMessagesPort extends Pick<RetriesPort, 'context' | 'back' | 'backPolicy' | 'handleProgress'> {
  readonly retries: Retries
  readonly inheritedMembers: { areAwaited(nowMs: number): boolean }
  inheritedLoss(): Loss
  /** Takes a message out of its state, unless a member of this leader holds it. @returns whether it did */
  takeOut(offset: number): boolean
  /** Like {@link takeOut}, but only for a message that is waiting, at the back or inherited. */
  unschedule(offset: number): boolean
}

/**
 * The messages that members of an earlier leader have, or may have. They keep their locks, and go to no other member,
 * until their member returns and claims them or the group stops waiting for it.
 */
export class InheritedMessages {
  /** The log has a lease for these, so a member had them. */
  readonly leased: InheritedLeases = new InheritedLeases()
  /** These have no lease, but the earlier leader may have dispatched them in its last moments. */
  readonly heldBack: InheritedLeases = new InheritedLeases()
  readonly #states: MessageParts
  readonly #port: InheritedMessagesPort
  /** The leases whose time is over. They last while a member is awaited. */
  readonly #overdue = new Set<number>()
  /** The log does not say which member had which message, so all that never return count as one crash. */
  #crash: Crash | undefined

  constructor(states: MessageParts, port: InheritedMessagesPort) {
    this.#states = states
    this.#port = port
  }

  has(offset: number): boolean {
    return this.leased.has(offset) || this.heldBack.has(offset)
  }

  /** Whether the message waits only for the awaited members, and not for a due time. */
  waitsForMembers(offset: number): boolean {
    return this.heldBack.has(offset) || this.#overdue.has(offset)
  }

  delete(offset: number): void {
    this.#overdue.delete(offset)
    this.heldBack.delete(offset)
    this.leased.delete(offset)
  }

  /** Gives a running message a new lease, because a seek has dropped its old one. */
  renewLease(offset: number, untilMs: number): void {
    const failures = this.#states.jobs.attemptAt(offset)
    const wait: Wait = { reason: 'running', failures, dueMs: untilMs, ...NO_CRASHES }
    this.#port.retries.noteWait(offset, wait)
    this.#port.retries.schedule(offset, wait)
    this.leased.add(offset, true)
  }

  /** Waiting, ready or parked -> held back. @returns whether the message was free */
  holdBack(offset: number): boolean {
    this.#states.leases.end(offset, offset + 1, this.#port.context.delivery.nowMs)
    if (this.has(offset) || !this.#port.takeOut(offset)) return false
    this.heldBack.add(offset, false)
    this.#states.locks.enter(offset)
    return true
  }

  /** Held back -> ready, waiting or done, for all messages. No attempt counts. Yields after each. */
  *freeHeldBack(): Generator<void> {
    const { attempts, locks, policy, ready } = this.#states
    const { context, retries, back, backPolicy } = this.#port
    for (const offset of this.#overdue) {
      this.#overdue.delete(offset)
      yield retries.dueTimes.add(offset, attempts.waitOf(offset)!.dueMs)
    }
    for (const offset of offsetsOf(this.heldBack.within(0))) {
      if (!this.#port.unschedule(offset)) continue
      const wait = attempts.waitOf(offset)
      locks.leave(offset, offset + 1)
      if (this.#states.isCancelled(offset)) this.#states.finish([offset, offset + 1])
      else if (wait && (wait.dueMs > context.delivery.nowMs || isSpent(wait, policy.limitsOf(offset))))
        retries.schedule(offset, wait)
      else if (wait && backPolicy.goesToBack(offset, wait)) back.add(offset, wait.dueMs)
      else ready.addReleased(offset, offset + 1)
      yield
    }
  }

  /** Leased -> ready, waiting, dying or done, unless a member is still awaited. Only a started attempt counts. */
  handleLeaseEnded(offset: number, nowMs: number): void {
    const { inheritedMembers, retries } = this.#port
    if (inheritedMembers.areAwaited(nowMs)) return void this.#overdue.add(offset)
    const crash = this.leased.hasStarted(offset) ? this.#sharedCrash() : undefined
    this.leased.delete(offset)
    this.#states.locks.leave(offset, offset + 1)
    if (this.#states.finishIfCancelled(offset)) return
    const lease = this.#states.attempts.waitOf(offset)!
    if (crash === undefined) {
      retries.noteWait(offset, { ...lease, reason: 'requeued' })
      retries.handleDue(offset)
    } else this.#countCrash(offset, { ...lease, reason: 'lost' }, crash)
    this.#port.handleProgress()
  }

  #sharedCrash(): Crash {
    if (this.#crash === undefined) {
      const loss = this.#port.inheritedLoss()
      this.#crash = { ...loss, ...this.#states.suspects.crashOf(offsetsOf(this.leased.started), loss.isShared) }
    }
    return this.#crash
  }

  /** @param lost  counts the attempt already, as its lease did */
  #countCrash(offset: number, lost: Wait, crash: Crash): void {
    const { policy, suspects } = this.#states
    const { retries, context } = this.#port
    const atMs = context.delivery.nowMs
    const limits = policy.limitsOf(offset)
    const wait = waitAfter(lost, limits, suspects.handleCrash(offset, crash, lost.followsCrash))
    const isLast = isSpent(wait, limits)
    const delayMs = isLast ? 0 : delayMsAfter(crash, lost)
    const error = policy.worded(CAUSES.leaseEnded)
    retries.noteWait(offset, delayMs > 0 ? { ...wait, dueMs: atMs + delayMs } : wait)
    retries.noteFailure({ offset, attempt: lost.failures, atMs, clientId: '', error, isWithheld: false })
    if (!isLast) retries.noteRetrying(offset, lost.failures)
    if (delayMs === 0) return retries.handleDue(offset, { cause: error })
    retries.dueTimes.add(offset, atMs + delayMs)
    suspects.waiting.add(offset)
  }
}
