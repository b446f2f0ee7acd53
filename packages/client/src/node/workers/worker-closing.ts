import { once } from 'node:events'
import { GomqError } from '@gomq/protocol'
import type { GroupMessage } from '../groups/group-message.js'
import * as internal from '../member-keys.js'
import { after, atMost } from '../timer.js'
import { runsOnce } from './last-attempt.js'
import type { RunningMessages } from './running-messages.js'

/** Milliseconds that a worker without running handlers has to leave its group after its signal has fired. */
const STOPPING_MS = 1_000

/** Milliseconds that handlers have to end after the timeout of `close` or a checkpoint has stopped them. */
const ABORTING_MS = 1_000

/** A short timeout asks for a quick end, so it shortens that time, down to what a last step and its save need. */
const ABORTING_MS_MIN = 400

/** The reason that a handler and the broker get for a job that is stopped at its checkpoint. */
export const STOPPED_AT_CHECKPOINT = 'the worker is closing; another worker goes on from the checkpoint'

/** What closing needs from its worker. */
interface ClosingPort<T> {
  /** Releases the messages that no handler has started, and takes no more. */
  stopTaking(): void
  /** Settles a message whose handler has not ended in time. */
  abandon(message: GroupMessage<T>): void
  ackTimeoutMs(): number
  /** Calls the listener when the worker has ended, in whatever way. */
  onDone(listener: () => void): void
}

/**
 * How far a worker has come in closing. Each stage includes those above it. The worker ends at any stage as soon as
 * its last handler has ended.
 *
 *     stage         reached by                     what it means for a running handler
 *     started         `close`                        it goes on; a job stops at its next checkpoint
 *     aborted       the worker's signal            its signal fires; a success counts, an error is not a failure
 *     interrupted   the timeout of `close`         its outcome no longer counts, but it may still save
 *     abandoned     a time after one of these two  it loses its message, and the worker ends without it
 */
export class WorkerClosing<T> {
  /** Resolves when the worker no longer waits for its handlers. */
  readonly abandoned: Promise<void>
  readonly #running: RunningMessages<T>
  readonly #port: ClosingPort<T>
  #resolveAbandoned!: () => void
  #hasStarted: boolean
  #isAborted = false
  #interruption: GomqError | undefined

  /** @param hasStarted  whether the worker is closed from its start */
  constructor(running: RunningMessages<T>, hasStarted: boolean, port: ClosingPort<T>) {
    this.#running = running
    this.#hasStarted = hasStarted
    this.#port = port
    this.abandoned = new Promise((resolve) => (this.#resolveAbandoned = resolve))
  }

  get hasStarted(): boolean {
    return this.#hasStarted
  }

  get isAborted(): boolean {
    return this.#isAborted
  }

  /** Why the handlers were interrupted; undefined before that stage. */
  get interruption(): GomqError | undefined {
    return this.#interruption
  }

  /** Safe to call again. */
  begin(): void {
    if (this.#hasStarted) return
    this.#hasStarted = true
    this.#port.stopTaking()
  }

  /** Interrupts the handlers that still run after `timeoutMs`, and abandons them soon after. */
  interruptAfter(timeoutMs: number): void {
    const reason = `the worker was closed, and its handler did not end within ${timeoutMs} ms`
    const abortingMs = Math.min(ABORTING_MS, Math.max(ABORTING_MS_MIN, timeoutMs))
    let stopTimer = after(timeoutMs, () => {
      this.#interrupt(reason)
      stopTimer = after(this.#running.slots.some(Boolean) ? abortingMs : 0, () => this.#abandon(reason))
    })
    this.#port.onDone(() => stopTimer())
  }

  /** Aborts the handlers, and abandons them after the group's `ackTimeoutMs` or the time that they have asked for. */
  abort(reason: unknown): void {
    this.#markAborted()
    this.begin()
    for (const message of this.#running.slots) message?.[internal.attempt].stop.ask(reason)
    const ackTimeoutMs = this.#running.busyLoops > 0 ? this.#port.ackTimeoutMs() : 0
    let stopTimer: () => void
    const abandonUnlessExtended = () => {
      const moreMs = this.#running.slots.reduce(
        (most, each) => Math.max(most, each?.[internal.attempt].stop.extendedMs(ackTimeoutMs) ?? 0),
        0,
      )
      if (moreMs > 0) stopTimer = after(Math.min(moreMs, ackTimeoutMs), abandonUnlessExtended)
      else this.#abandon('its worker was cancelled')
    }
    stopTimer = after(Math.max(STOPPING_MS, ackTimeoutMs), abandonUnlessExtended)
    this.#port.onDone(() => stopTimer())
  }

  /**
   * A closing worker stops a job at its checkpoint or before its next step, where no work repeats. The job goes back
   * only when its handler has ended, because a handler that misses the error would run beside the next one.
   * @param isIdle  false: other steps still run, and should end and be stored
   * @throws GomqError ABORTED
   */
  handleCheckpoint(job: GroupMessage<T>, isIdle: boolean): void {
    if (!this.#hasStarted || job.isSettled || runsOnce(job)) return
    const attempt = job[internal.attempt]
    // An attempt that has passed its time limit must fail.
    if (attempt.isTakenOver && this.#interruption === undefined && !attempt.stop.isAtCheckpoint) return
    const error = new GomqError('ABORTED', STOPPED_AT_CHECKPOINT)
    attempt.stop.isAtCheckpoint = true
    attempt.stop.handsOver = true
    attempt.takeOver(STOPPED_AT_CHECKPOINT)
    if (isIdle) attempt.stop.ask(error)
    throw error
  }

  /** Stops the rest of a batch, whose jobs may be unfinished even if the handler has caught the error and returned. */
  async stopBatch(jobs: readonly GroupMessage<T>[], stepMs: number): Promise<void> {
    const others = jobs.filter((job) => !job.isSettled && !job.signal.aborted)
    // `Promise.all` ends the handler while their steps still run.
    await atMost(ABORTING_MS + stepMs, Promise.all(others.map(({ signal }) => once(signal, 'abort'))))
    for (const job of others) if (!job.isSettled) job[internal.attempt].stop.isAtCheckpoint = true
  }

  #markAborted(): void {
    this.#isAborted = true
    for (const message of this.#running.slots)
      if (message !== undefined && !message.isSettled && !runsOnce(message))
        message[internal.attempt].stop.handsOver = true
  }

  /** Aborts the handlers. Each keeps its message until it ends, so that it can save where it has stopped. */
  #interrupt(reason: string): void {
    this.#markAborted()
    this.#interruption ??= new GomqError('ABORTED', reason)
    for (const message of this.#running.slots) message?.[internal.attempt].abort(this.#interruption, true)
  }

  /** Ends the worker, even if handlers still run. */
  #abandon(reason: string): void {
    this.#interrupt(reason)
    for (const message of this.#running.slots) if (message !== undefined) this.#port.abandon(message)
    this.#resolveAbandoned()
  }
}
