import { performance } from 'node:perf_hooks'
import { GomqError, type PackedResult } from '@gomq/protocol'
import type { GroupMessage } from '../groups/group-message.js'
import { diesOfRefusal } from '../groups/refused-saves.js'
import type { HookedDeliveries } from '../hooks.js'
import { packedResultOf } from '../jobs/job-results.js'
import * as internal from '../member-keys.js'
import { asError } from '../thrown-value.js'
import type { DrainedEvent } from './drained-event.js'
import { isLastAttempt, runsOnce } from './last-attempt.js'
import { UnheardErrors } from './unheard-errors.js'
import { STOPPED_AT_CHECKPOINT, type WorkerClosing } from './worker-closing.js'
import type { WorkerListeners } from './worker-events.js'

const NOT_COMMITTED =
  'the handler has returned, but the transaction that acknowledges or suspends its message is not stored; add .commit(), and let the handler throw if that fails'

/** What the outcomes need from their worker. */
interface OutcomeParts<T> {
  /** The queue or group, as an error names it. */
  readonly name: string
  readonly hooks: HookedDeliveries | undefined
  readonly listeners: WorkerListeners<T>
  readonly closing: WorkerClosing<T>
  readonly drained: DrainedEvent<T>
}

/**
 * What the end of a handler leads to. The handler's own decision is sent now, and stays. Otherwise the first row
 * that applies decides:
 *
 *                                               outcome          event
 *     the job is cancelled                      done             cancelled
 *     the message is lost                       none             lost
 *     it was stopped at a checkpoint            goes back
 *     interrupted, or it threw after an abort   see `abandon`
 *     it returned, and its output is stored     done             completed
 *     a save, write or read failed for good     dead letter      dead
 *     it needs capacity                         postponed        failed
 *     any other error                           retry            failed; dead after the last attempt
 */
export class HandlerOutcomes<T> {
  readonly #parts: OutcomeParts<T>
  readonly #unheardErrors = new UnheardErrors()

  constructor(parts: OutcomeParts<T>) {
    this.#parts = parts
  }

  /** Called when the handler has returned. @param encoded  the result, if a thread has encoded it */
  handleSuccess(message: GroupMessage<T>, result: unknown, encoded?: PackedResult): void {
    const { closing, listeners } = this.#parts
    const attempt = message[internal.attempt]
    attempt.reportDecision()
    if (attempt.cancelledBy !== undefined) return this.#handleCancelled(message)
    if (attempt.stop.isAtCheckpoint) return attempt.settleForProgram('handedOver', STOPPED_AT_CHECKPOINT)
    // A handler may return early because of its signal.
    if (closing.interruption !== undefined) return this.abandonInterrupted(message)
    if (attempt.isTakenOver || attempt.isSuspended) return
    if (attempt.lacksCommit) return this.handleFailure(message, new GomqError('INVALID_ARGUMENT', NOT_COMMITTED))
    if (attempt.writeFailure !== undefined && !message.isSettled)
      return this.handleFailure(message, attempt.writeFailure)
    const hasListener =
      listeners.has('completed') || listeners.has('lost') || listeners.has('cancelled') || listeners.has('drained')
    if (message.isSettled && attempt.outcome !== 'done') {
      // If the message is settled but has no outcome, a transaction has acknowledged it.
      if (attempt.outcome === undefined && attempt.lostBy === undefined)
        listeners.emit('completed', { message, result })
      else this.#emitFailure(message)
      return
    }
    const packed = encoded ?? packedResultOf(message, result, attempt.resultBytesMax)
    if (!hasListener) return attempt.acknowledge(packed)
    void attempt.ack(packed)
    this.#whenStored(message, () => listeners.emit('completed', { message, result }))
  }

  /** Called when the handler has thrown, or has passed its time limit. */
  handleFailure(message: GroupMessage<T>, error: unknown): void {
    const { closing } = this.#parts
    const attempt = message[internal.attempt]
    attempt.handleFailing()
    attempt.reportDecision()
    if (attempt.cancelledBy !== undefined) return this.#handleCancelled(message)
    if (attempt.lostBy !== undefined) return
    if (attempt.stop.isAtCheckpoint) return attempt.settleForProgram('handedOver', STOPPED_AT_CHECKPOINT)
    if (closing.interruption !== undefined) return this.abandonInterrupted(message)
    // If the handler was told to stop, the message has not failed.
    if (closing.isAborted) return message.isSettled ? undefined : this.abandon(message, error, error)
    if (!message.isSettled) this.#settleFailed(message, error)
    // A transaction has the message. If that fails too, the message is with this worker again.
    else attempt.unheededCall?.catch(() => attempt.settleForProgram('retry', error))
    this.#emitFailure(message, { error })
  }

  /**
   * Abandons a message whose handler was told to stop. The attempt counts only if the message must not run twice.
   * @param cause  for the dead letter
   * @param error  for the listeners
   */
  abandon(message: GroupMessage<T>, cause: unknown, error: unknown): void {
    if (message.isSettled || !runsOnce(message)) return message[internal.attempt].settleForProgram('handedOver', cause)
    message[internal.attempt].settleForProgram('dead', cause)
    this.#emitFailure(message, { error })
  }

  /** Abandons a message whose handler a closing worker has interrupted. */
  abandonInterrupted(message: GroupMessage<T>): void {
    const { closing } = this.#parts
    this.abandon(message, closing.interruption!.message, closing.interruption)
  }

  /** Called before a handler starts. Emits `lost` if the group requeues the message. */
  emitIfLost(message: GroupMessage<T>): void {
    if (this.#parts.listeners.has('lost')) this.#watchSignal(message)
  }

  #watchSignal(message: GroupMessage<T>): void {
    const { listeners } = this.#parts
    const attempt = message[internal.attempt]
    const emit = () => {
      if (attempt.lostBy !== undefined && attempt.cancelledBy === undefined)
        listeners.emit('lost', { message, error: attempt.lostBy })
    }
    message.signal.addEventListener('abort', emit, { once: true })
  }

  #settleFailed(message: GroupMessage<T>, error: unknown): void {
    if (diesOfRefusal(message[internal.attempt], error)) message[internal.attempt].settleForProgram('dead', error)
    else message[internal.attempt].settleForProgram('retry', error)
  }

  /** Called when the handler of a cancelled message has ended, in whatever way. Until now the message kept its key. */
  #handleCancelled(message: GroupMessage<T>): void {
    const { listeners } = this.#parts
    const emit = () => listeners.emit('cancelled', { message })
    message[internal.attempt].endCancelled().then(emit, emit)
  }

  /**
   * Notifies the listeners about a message that the handler settled, or for which it threw. An error that a handler
   * throws after it has acknowledged the message changes nothing for the message, but the listeners get it.
   */
  #emitFailure(message: GroupMessage<T>, thrown?: { readonly error: unknown }): void {
    const { name, hooks, listeners } = this.#parts
    const attempt = message[internal.attempt]
    if (attempt.cancelledBy !== undefined) return
    const { outcome } = attempt
    const isDead = outcome === 'dead' || (outcome === 'retry' && isLastAttempt(message))
    if (!isDead && outcome !== 'retry' && thrown === undefined) return
    const isHeard = hooks !== undefined || listeners.has('failed') || listeners.has('dead')
    if (thrown !== undefined && !isHeard) this.#unheardErrors.print(name, thrown.error, performance.now())
    const error = thrown === undefined ? (attempt.failure ?? 'the handler gave no reason') : thrown.error
    this.#whenStored(message, () => {
      const event = isDead ? 'dead' : 'failed'
      if (listeners.has(event) && !attempt.held.isDying) listeners.emit(event, { message, error: asError(error) })
    })
  }

  /** Calls `emit` when the broker has stored the outcome. If that does not count, the listeners hear why. */
  #whenStored(message: GroupMessage<T>, emit: () => void): void {
    const { drained, listeners } = this.#parts
    const attempt = message[internal.attempt]
    if (listeners.has('drained')) drained.waitFor(attempt.stored)
    attempt.stored.then(emit, (error: GomqError) => {
      if (error.code === 'JOB_CANCELLED') listeners.emit('cancelled', { message })
      else if (attempt.lostBy === undefined) listeners.emit('lost', { message, error })
    })
  }
}
