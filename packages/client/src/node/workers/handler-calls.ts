import { GomqError, queueOf } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { GroupMessage } from '../groups/group-message.js'
import { afterOwnTime } from '../groups/job-saves.js'
import * as internal from '../member-keys.js'
import { warnOnce } from '../options/option-rules.js'
import { afterSteps } from '../steps/after-steps.js'

/** Milliseconds that a handler has to end after its time limit, unless ten times that limit is less. */
const OVERTIME_MS = 5_000

/** Milliseconds between two searches for handlers whose messages are cancelled or lost. */
const CHECK_MS = 1_000

/** What one call of a handler gets. */
export type Work<T> = GroupMessage<T> | readonly GroupMessage<T>[]

/** A call that is watched. A loop uses one for all its messages. */
export interface Call<T> {
  /** Undefined between two messages. */
  work: Work<T> | undefined
  readonly abort: (error: GomqError) => void
  /** For how long at least none of its messages has been wanted. */
  unwantedMs: number
}

/**
 * Calls the handler of a worker. A call lasts until the handler ends, also after its signal has fired, so that no other
 * message with its key starts beside it. Only a handler that ignores its signal is abandoned.
 */
export class HandlerCalls<T> {
  readonly #handler: (work: Work<T>) => unknown
  readonly #ackTimeoutMs: () => number
  /** A thread is ended a second after its signal, which a short time limit must not cut short. */
  readonly #hasThreads: boolean
  /** Whether the worker has left its group, and so does not go on. */
  readonly #hasLeft: () => boolean
  readonly #calls = new Set<Call<T>>()
  /** All calls share it, because a timer costs more than a quick handler. */
  #timer: NodeJS.Timeout | undefined

  constructor(
    handler: (work: Work<T>) => unknown,
    ackTimeoutMs: () => number,
    hasThreads: boolean,
    hasLeft: () => boolean,
  ) {
    this.#hasLeft = hasLeft
    this.#hasThreads = hasThreads
    this.#handler = handler
    this.#ackTimeoutMs = ackTimeoutMs
  }

  /**
   * A single message without a time limit gets no promise of its own, which would slow a quick handler by a tenth. Its
   * caller must {@link watch} it.
   *
   * @returns what the handler returns, perhaps as a promise
   * @throws GomqError TIMEOUT  the handler took longer than `timeoutMs`, whatever it did afterwards
   */
  run(work: Work<T>, timeoutMs: number): unknown {
    const isPlain = timeoutMs === Number.POSITIVE_INFINITY && !Array.isArray(work)
    return isPlain ? this.#handler(work) : this.#runWatched(work, timeoutMs)
  }

  /** Calls `abort` if the messages are cancelled or lost for too long before {@link end}. */
  watch(work: Work<T> | undefined, abort: Call<T>['abort']): Call<T> {
    const call = { work, abort, unwantedMs: 0 }
    this.#calls.add(call)
    if (work !== undefined) this.renew(call, work)
    return call
  }

  /** Gives a watched call its next work. */
  renew(call: Call<T>, work: Work<T>): void {
    this.#timer ??= setInterval(() => this.#check(), CHECK_MS).unref()
    call.work = work
    call.unwantedMs = -CHECK_MS
  }

  /** Stops watching a call. Safe to call again. */
  end(call: Call<T>): void {
    this.#calls.delete(call)
  }

  /** Stops watching the handlers that still run. */
  close(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  async #runWatched(work: Work<T>, timeoutMs: number): Promise<unknown> {
    let call!: Call<T>
    const abandoned = new Promise<never>((_, reject) => (call = this.watch(work, reject)))
    const stop = startLimit(work, timeoutMs, this.#hasThreads, (error) => this.#abort(call, error))
    try {
      const result = await Promise.race([afterSteps([work].flat(), this.#handler(work)), abandoned])
      const lateness = stop()
      if (lateness !== undefined) throw lateness
      return result
    } catch (error) {
      throw stop() ?? error
    } finally {
      this.end(call)
    }
  }

  #check(): void {
    const running = [...this.#calls].filter(({ work }) => work !== undefined)
    if (running.length === 0) this.close()
    for (const call of running) {
      const error = whyUnwanted([call.work!].flat())
      if (error === undefined) continue
      call.unwantedMs += CHECK_MS
      if (call.unwantedMs >= Math.max(OVERTIME_MS, this.#ackTimeoutMs())) this.#abort(call, error)
    }
  }

  #abort(call: Call<T>, error: GomqError): void {
    const { group } = [call.work!].flat()[0]![internal.attempt]
    if (!this.#hasLeft())
      warnOnce(
        `hung handler of ${group}`,
        `a handler of ${JSON.stringify(queueOf(group) ?? group)} ignores its signal (${error.code}), so its worker goes on beside it; pass the signal to calls that may take long`,
      )
    this.end(call)
    for (const message of [call.work!].flat()) message[internal.attempt].steps?.abandon()
    call.abort(error)
  }
}

/**
 * Aborts the signals of the messages after `timeoutMs`, and calls `onIgnored` if their handler does not end soon after.
 * @returns a function that stops the timers, and returns the error if the limit has passed. Safe to call again
 */
export function startLimit<T>(
  work: Work<T>,
  timeoutMs: number,
  hasThreads: boolean,
  onIgnored: (error: GomqError) => void,
): () => GomqError | undefined {
  let lateness: GomqError | undefined
  const saves = () => ('topic' in work ? [work] : work).map((message) => message[internal.attempt].saves)
  const handleLate = () => {
    const error = new GomqError('TIMEOUT', `the handler did not end within ${timeoutMs} ms`)
    lateness = error
    for (const message of [work].flat()) message[internal.attempt].abort(error, true)
    stopTimer = afterOwnTime(hasThreads ? OVERTIME_MS : Math.min(OVERTIME_MS, 10 * timeoutMs), saves, () =>
      onIgnored(error),
    )
  }
  let stopTimer = timeoutMs === Number.POSITIVE_INFINITY ? undefined : afterOwnTime(timeoutMs, saves, handleLate)
  return () => {
    stopTimer?.()
    return lateness
  }
}

/** Undefined: the outcome of one of the messages would still count, or none is cancelled or lost. */
function whyUnwanted(messages: readonly GroupMessage<unknown>[]): GomqError | undefined {
  let error: GomqError | undefined
  for (const message of messages) {
    const { cancelledBy, lostBy, isSettled } = message[internal.attempt]
    if ((cancelledBy ?? lostBy) === undefined && !isSettled) return undefined
    error ??= cancelledBy ?? lostBy
  }
  return error
}
