import type { GroupConsumer } from '../groups/group-consumer.js'
import { after } from '../timer.js'
import type { RunningMessages } from './running-messages.js'
import type { WorkerClosing } from './worker-closing.js'
import type { WorkerListeners } from './worker-events.js'

/** Milliseconds without a message before `drained` is emitted. */
const DRAINED_MS = 1_000

/** `drained` waits for a job that starts within so many milliseconds. */
const SOON_MS = 600_000

/** What the event needs from its worker. */
interface DrainedParts<T> {
  readonly isQueue: boolean
  readonly listeners: WorkerListeners<T>
  readonly running: RunningMessages<T>
  readonly closing: WorkerClosing<T>
  /** Undefined until the worker has joined. */
  consumer(): GroupConsumer<T> | undefined
}

/** Emits `drained` when a worker has been idle for a while, its outcomes are stored, and no job is due soon. */
export class DrainedEvent<T> {
  readonly #parts: DrainedParts<T>
  /** Number of outcomes that the broker has not answered. */
  #storingCount = 0
  /** Undefined until the event is first scheduled. */
  #stopTimer: (() => void) | undefined

  constructor(parts: DrainedParts<T>) {
    this.#parts = parts
  }

  /**
   * Starts the wait for the event anew, if the worker is idle.
   * @param isFirst  whether the worker has had no job yet
   */
  schedule(isFirst = false): void {
    const { isQueue, listeners, running, consumer } = this.#parts
    if (running.busyLoops + this.#storingCount > 0 || !listeners.has('drained')) return
    this.cancel()
    let isIdle = true
    const stop = after(DRAINED_MS, async () => {
      const expectsJob =
        isQueue &&
        (await consumer()!
          .expectsJobWithin(SOON_MS, isFirst)
          .catch((error) => isFirst || error.code !== 'NOT_AUTHORIZED'))
      if (!isIdle) return
      if (expectsJob) this.schedule(isFirst)
      else listeners.emit('drained', undefined)
    })
    this.#stopTimer = () => {
      isIdle = false
      stop()
    }
  }

  /** A worker with kinds may never get a job, because all that wait are of other kinds. */
  scheduleFirst(): void {
    const { closing, consumer } = this.#parts
    if (this.#stopTimer === undefined && !closing.hasStarted && consumer()?.hasKinds) this.schedule(true)
  }

  /** Holds the event back until the broker has answered an outcome. */
  waitFor(stored: Promise<void>): void {
    const handleAnswer = () => {
      this.#storingCount--
      if (!this.#parts.closing.hasStarted) this.schedule()
    }
    this.#storingCount++
    stored.then(handleAnswer, handleAnswer)
  }

  cancel(): void {
    this.#stopTimer?.()
  }
}
