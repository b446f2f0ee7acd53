import { GomqError } from '@gomq/protocol'
import { clearInterval, setInterval } from '@gomq/protocol/node/internal'
import { warnOnce } from '../option-rules.js'
import { after } from '../timer.js'
import type { GroupMessage } from './group-message.js'

/** Milliseconds that a handler has to end after its time limit, unless ten times that limit is less. */
const OVERTIME_MS = 5_000

/** Milliseconds between two searches for handlers whose messages are cancelled or lost. */
const LOOK_MS = 1_000

/** What one call of a handler gets. */
export type Work<T> = GroupMessage<T> | readonly GroupMessage<T>[]

/** A call whose promise is pending. */
interface Call<T> {
  readonly work: Work<T>
  readonly giveUp: (error: GomqError) => void
  /** Its place among the calls; -1 once it has left them. */
  index: number
  /** For how long at least none of its messages has been wanted. */
  unwantedMs: number
}

/**
 * Calls the handler of a worker. A call lasts until the handler ends, also after its signal has fired, so that no other
 * message with its key starts beside it. Only a handler that ignores its signal is given up.
 */
export class HandlerCalls<T> {
  readonly #handler: (work: Work<T>) => unknown
  readonly #ackTimeoutMs: () => number
  /** They share one timer and no `Set`, because each of these would cost more than a quick handler. */
  readonly #calls: Call<T>[] = []
  #timer: NodeJS.Timeout | undefined

  constructor(handler: (work: Work<T>) => unknown, ackTimeoutMs: () => number) {
    this.#handler = handler
    this.#ackTimeoutMs = ackTimeoutMs
  }

  /**
   * @returns what the handler returns, perhaps as a promise
   * @throws GomqError TIMEOUT  the handler took longer than `timeoutMs`, whatever it did afterwards
   */
  run(work: Work<T>, timeoutMs: number): unknown {
    return timeoutMs === Number.POSITIVE_INFINITY ? this.#run(work) : this.#runInTime(work, timeoutMs)
  }

  /** Stops watching the handlers that still run. */
  close(): void {
    clearInterval(this.#timer)
    this.#timer = undefined
  }

  #run(work: Work<T>): unknown {
    // The handler may change its array.
    const result = this.#handler(Array.isArray(work) ? [...work] : work) as PromiseLike<unknown> | undefined
    if (typeof result?.then !== 'function') return result
    this.#timer ??= setInterval(() => this.#look(), LOOK_MS).unref()
    return new Promise((resolve, reject) => {
      const giveUp = (error: unknown) => {
        this.#remove(call)
        reject(error)
      }
      const call = { work, giveUp, index: this.#calls.length, unwantedMs: -LOOK_MS }
      this.#calls.push(call)
      Promise.resolve(result).then((value) => {
        this.#remove(call)
        resolve(value)
      }, giveUp)
    })
  }

  async #runInTime(work: Work<T>, timeoutMs: number): Promise<unknown> {
    let lateness: GomqError | undefined
    let stopTimer = after(timeoutMs, () => {
      const error = new GomqError('TIMEOUT', `the handler did not end within ${timeoutMs} ms`)
      lateness = error
      for (const message of [work].flat()) message.cancel(error, true)
      stopTimer = after(Math.min(OVERTIME_MS, 10 * timeoutMs), () =>
        this.#giveUp(this.#calls.find((call) => call.work === work)!, error),
      )
    })
    try {
      const result = await this.#run(work)
      if (lateness === undefined) return result
    } catch (error) {
      if (lateness === undefined) throw error
    } finally {
      stopTimer()
    }
    throw lateness
  }

  #look(): void {
    if (this.#calls.length === 0) this.close()
    for (const call of [...this.#calls]) {
      const error = whyUnwanted([call.work].flat())
      if (error === undefined) continue
      call.unwantedMs += LOOK_MS
      if (call.unwantedMs >= Math.max(OVERTIME_MS, this.#ackTimeoutMs())) this.#giveUp(call, error)
    }
  }

  #giveUp(call: Call<T>, error: GomqError): void {
    const { group } = [call.work].flat()[0]!
    warnOnce(
      `hung handler of ${group}`,
      `a handler of ${JSON.stringify(group)} ignores its signal (${error.code}), so its worker goes on beside it; pass the signal to calls that may take long`,
    )
    call.giveUp(error)
  }

  #remove(call: Call<T>): void {
    if (call.index < 0) return
    const last = this.#calls.pop()!
    if (last !== call) this.#calls[(last.index = call.index)] = last
    call.index = -1
  }
}

/** Undefined: the outcome of one of the messages would still count, or none is cancelled or lost. */
function whyUnwanted(messages: readonly GroupMessage<unknown>[]): GomqError | undefined {
  let error: GomqError | undefined
  for (const { cancelledBy, lostBy, isSettled } of messages) {
    if ((cancelledBy ?? lostBy) === undefined && !isSettled) return undefined
    error ??= cancelledBy ?? lostBy
  }
  return error
}
