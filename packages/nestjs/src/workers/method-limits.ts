import { GomqError, type GroupMessage, type WorkHandler } from '@gomq/client'
import { withoutTemporal } from '@gomq/client/internal'
import type { GomqWorkerOptions } from './decorators.js'

/** The longest delay of a timer, in milliseconds. */
const TIMER_MS_MAX = 2 ** 31 - 1

/** Milliseconds that a method has to end after its time limit, unless ten times that is less: as in a worker. */
const OVERTIME_MS = 5_000

/** The key of an internal method of messages. */
const CANCEL = Symbol.for('gomq.member.cancel')

/** Keeps the `concurrency` and `timeoutMs` of a method that several workers call. */
export class MethodLimits {
  /** The time limit of a call. `undefined` if the option is missing, or has a value that only a worker can judge. */
  readonly timeoutMs: number | undefined
  readonly #handle: WorkHandler
  readonly #waiting: (() => void)[] = []
  #freeCount: number

  constructor(options: GomqWorkerOptions, handle: WorkHandler) {
    const { concurrency, timeoutMs } = withoutTemporal(options)
    this.timeoutMs = typeof timeoutMs === 'number' && timeoutMs > 0 && timeoutMs <= TIMER_MS_MAX ? timeoutMs : undefined
    this.#freeCount = concurrency ?? 1
    this.#handle = handle
  }

  /**
   * Calls the method when it has a free slot, in the order of these calls. The wait is no part of `timeoutMs`.
   *
   * @throws GomqError TIMEOUT  the method took too long. It has ended, or has ignored its signal for too long
   */
  async call(work: GroupMessage | GroupMessage[]): Promise<unknown> {
    if (this.#freeCount > 0) this.#freeCount--
    else await new Promise<void>((resolve) => this.#waiting.push(resolve))
    let timer: ReturnType<typeof setTimeout> | undefined
    let lateness: GomqError | undefined
    try {
      const messages = [work].flat()
      // The worker has given the work up, so another process may have it by now.
      if (messages.every(({ signal }) => signal.aborted)) throw messages[0]!.signal.reason
      const timeUp = new Promise<never>((_, reject) => {
        if (this.timeoutMs !== undefined)
          timer = setTimeout(() => {
            lateness = new GomqError('TIMEOUT', `the handler did not end within ${this.timeoutMs} ms`)
            abortAll(messages, lateness)
            timer = setTimeout(reject, Math.min(OVERTIME_MS, 10 * this.timeoutMs!))
          }, this.timeoutMs)
      })
      const result = await Promise.race([this.#handle(work as GroupMessage), timeUp])
      if (lateness !== undefined) throw lateness
      return result
    } catch (error) {
      throw lateness ?? error
    } finally {
      clearTimeout(timer)
      const next = this.#waiting.shift()
      if (next === undefined) this.#freeCount++
      else next()
    }
  }
}

/** Aborts `message.signal`, as a worker does when its `timeoutMs` is up. */
export function abortAll(messages: readonly GroupMessage[], reason: unknown): void {
  for (const message of messages) Object(message)[CANCEL](reason, true)
}
