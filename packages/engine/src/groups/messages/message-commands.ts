import { GROUP_ERRORS_MAX } from '../../limits.js'
import { FIXED_DUE_MS, isInterruption, NO_CRASHES, type Wait } from '../../state/groups/waits.js'
import type { InheritedMessages } from '../holders/inherited-messages.js'
import type { AsideMessages } from './aside-messages.js'
import type { MessageParts } from './message-parts.js'
import type { MessageStatesPort } from './message-states-port.js'
import type { PrivateParts } from './private-parts.js'

/** The wait of a message that begins with its first attempt again. */
const REDRIVEN: Wait = { reason: 'redriven', failures: 0, dueMs: FIXED_DUE_MS.redriven, ...NO_CRASHES }

interface States extends MessageParts {
  readonly aside: AsideMessages
  readonly inherited: InheritedMessages
  load(steps: Generator<void>): void
}

/** The transitions of messages that an operator, a producer or a job's flow asks for. See `MessageStates`. */
export class MessageCommands {
  readonly #states: States
  readonly #port: MessageStatesPort
  readonly #parts: PrivateParts

  constructor(states: States, port: MessageStatesPort, parts: PrivateParts) {
    this.#states = states
    this.#port = port
    this.#parts = parts
  }

  /** Waiting -> ready or dying, before the due time and never at the back. Ignores messages that do not wait. */
  retryNow(offsets: readonly number[], nowMs: number): void {
    const { attempts, inherited, ready } = this.#states
    const { back, retries } = this.#parts
    for (const offset of offsets) {
      if (inherited.has(offset) || !this.#parts.unschedule(offset)) continue
      this.#port.roster.recordFirst([offset, offset + 1])
      const wait = attempts.waitOf(offset)!
      retries.noteWait(offset, wait.dueMs > nowMs ? { ...wait, dueMs: nowMs } : wait)
      retries.handleDue(offset)
      if (back.delete(offset)) ready.addReleased(offset, offset + 1)
    }
    this.#port.handleProgress()
  }

  /** Waiting -> ready, for the messages that were postponed for lack of capacity. */
  retryRefused(): void {
    this.#states.capacityWaits.handleProgress()
    if (this.#parts.group.waiting.size > 0) this.#states.load(this.retryRefusedInSteps())
  }

  /** Like {@link retryRefused}, and yields after each message. */
  *retryRefusedInSteps(): Generator<void> {
    const { delivery, reserve } = this.#port.context
    for (const [offset] of this.#parts.group.waiting) {
      if (reserve.diskFullError !== undefined) return
      if (this.#states.attempts.waitOf(offset)?.reason === 'waitsForCapacity') this.retryNow([offset], delivery.nowMs)
      yield
    }
  }

  /** Waiting, ready, parked or set aside -> waiting, for a message that has failed. @returns false in other states */
  retryAt(offset: number, dueMs: number): boolean {
    const { attempts, inherited, leases } = this.#states
    const { retries } = this.#parts
    const wait = attempts.waitOf(offset)
    if (wait === undefined || inherited.has(offset) || !this.#parts.takeOut(offset)) return false
    leases.forget(offset, offset + 1)
    this.#port.roster.recordFirst([offset, offset + 1])
    retries.noteWait(offset, {
      ...wait,
      reason: isInterruption(wait.reason) ? wait.reason : 'retry',
      dueMs,
    })
    if (dueMs > this.#port.context.delivery.nowMs) retries.dueTimes.add(offset, dueMs)
    else retries.handleDue(offset)
    this.#port.handleProgress()
    return true
  }

  /** Moves a message that is ready, set aside or at the back to the priority that its job has now. */
  handlePriority(offset: number): void {
    const { aside, ready } = this.#states
    this.#parts.back.refile(offset)
    if (aside.delete(offset)) ready.addReleased(offset, offset + 1)
    else ready.handlePriority(offset)
  }

  /**
   * Waiting, ready, parked or set aside -> done.
   * @param marks  whether the caller marks another message as cancelled; by default all others are ignored
   * @param mayBeHeld  whether a member that has not come back yet may work on a message. Then it is marked if possible
   * @param by  who has asked for it
   * @returns the messages that are done, and those to mark
   */
  cancel(
    offsets: readonly number[],
    nowMs: number,
    by?: string,
    marks: (offset: number) => boolean = () => false,
    mayBeHeld: (offset: number) => boolean = () => false,
  ): { readonly done: number[]; readonly marked: number[] } {
    const [done, marked]: [number[], number[]] = [[], []]
    // All are taken out first, because a finished message makes the next one of its key ready.
    for (const offset of offsets)
      if (mayBeHeld(offset) && marks(offset)) marked.push(offset)
      else if (this.#parts.takeOut(offset)) done.push(offset)
      else if (marks(offset)) marked.push(offset)
    for (const offset of [...done, ...marked]) this.#states.jobs.handleCancelled(offset, 'asked', by)
    for (const offset of done) this.#states.finish([offset, offset + 1])
    this.#noteCancelled([...done, ...marked], nowMs)
    if (marked.length > 0) this.#port.handleProgress()
    return { done, marked }
  }

  /** Dead -> ready, as if the messages were new. */
  revive(offsets: readonly number[]): void {
    const { attempts, jobs, locks, ready } = this.#states
    const { group, pending, retries } = this.#parts
    this.#port.context.jobPort.cancelCopies(group.name, offsets)
    for (const offset of offsets) {
      // An earlier request has redriven this message, and its record has not committed yet.
      if (attempts.isRecent(offset)) continue
      if (!jobs.handleRevived(offset)) {
        pending.finish(offset, offset + 1)
        continue
      }
      this.#port.roster.recordFirst([offset, offset + 1])
      retries.noteWait(offset, REDRIVEN)
      ready.addAgain(offset, offset + 1)
      // It gets its place in its key back before a later message is dispatched.
      locks.lineUp(offset, offset + 1)
    }
    this.#port.handleProgress()
  }

  /**
   * Done -> ready, for the message of a job that has suspended.
   * @returns a function to call when the next record has committed. Only then does the message have its job again
   */
  resume(offset: number): () => void {
    this.#parts.retries.noteWait(offset, REDRIVEN)
    this.#port.handleProgress()
    return () => this.#states.ready.addReleased(offset, offset + 1)
  }

  /** Dead -> done. */
  discard(offsets: readonly number[], nowMs: number): void {
    // A message that is dispatched again is no longer dead.
    const discarded = offsets.filter((offset) => !this.#states.attempts.isRecent(offset))
    for (const offset of discarded) this.#parts.pending.finish(offset, offset + 1)
    this.#noteCancelled(discarded, nowMs)
    this.#port.handleProgress()
  }

  /** -> dying, for a parent that a child has failed. Its message is in a topic that no priority level reads. */
  failByChild(offset: number): void {
    if (this.#states.attempts.waitOf(offset)?.reason === 'dying') return
    this.#parts.takeOut(offset)
    this.#parts.retries.deadLetter(offset, this.#states.jobs.childFailureAt(offset)!)
  }

  /** Notes that an operator has stopped these messages. The list of errors has the time of the last ones. */
  #noteCancelled(offsets: readonly number[], atMs: number): void {
    const { pending } = this.#parts
    for (const offset of offsets) pending.cancel(offset)
    for (const offset of this.#states.jobs.rules.ownsMessages ? [] : offsets.slice(-GROUP_ERRORS_MAX))
      pending.fail({
        offset,
        attempt: 0,
        atMs,
        clientId: '',
        error: '',
        isWithheld: false,
        isCancelled: true,
      })
  }
}
