import type { GomqError } from '@gomq/protocol'
import type { GroupMessage } from '../groups/group-message.js'
import * as internal from '../member-keys.js'
import { warnOnce } from '../options/option-rules.js'
import { afterSteps } from '../steps/after-steps.js'
import { packedInThread, UnusableHandler } from '../threads/handler-thread.js'
import { asError } from '../thrown-value.js'
import { atMost } from '../timer.js'
import type { Call } from './handler-calls.js'
import { type LoopParts, releasesIfSurplus } from './loop-parts.js'

/** Milliseconds for which a loop takes no message after its thread has failed to start. */
const THREAD_PAUSE_MS = 5_000

/** The loop of a worker whose handler gets one message at a time. It runs `concurrency` times side by side. */
export class MessageLoop<T> {
  readonly #parts: LoopParts<T>
  /** Resolves when the worker gets no more messages. */
  #consumerEnd: Promise<void> | undefined

  constructor(parts: LoopParts<T>) {
    this.#parts = parts
  }

  /** Works until the subscription ends or the loop retires. @param loop  number of this loop, from 0 */
  async run(loop: number): Promise<void> {
    const { calls } = this.#parts.runner
    const call = calls.watch(undefined, (error) => this.#replaceLoop(loop, error))
    await this.#workOnMessages(loop, call).finally(() => calls.end(call))
  }

  /** The steps are in one function, because each further async function would cost every message a promise. */
  async #workOnMessages(loop: number, call: Call<T>): Promise<void> {
    const { consumer, loops, running, closing, turns, runner, threads, hooks, outcomes, drained } = this.#parts
    while (!loops.retires(loop)) {
      // 1. Take a message.
      const waiting = consumer.takeNext()
      const message = waiting ?? (await this.#waitForNext())
      if (message === undefined || (message !== waiting && releasesIfSurplus(this.#parts, [message], loop))) return
      drained.cancel()
      running.busyLoops++

      // 2. Wait until it may start: for a thread, the event loop and the broker.
      const isReady = turns.pending === undefined && threads === undefined
      let answer = isReady ? consumer.begin(message, message === waiting) : undefined
      let threadError: unknown
      // The start of a thread is no part of the attempt.
      const releaseThread = threads && (await threads.reserve().catch((error) => void (threadError = error)))
      if (threadError !== undefined) answer = 'never'
      while (answer === undefined || answer === 'later') {
        if (answer === 'later') await consumer.answerFor(message)
        // Checks again after each wait: another loop's handler may have blocked the event loop meanwhile. So the
        // handler must start directly after the last check.
        while (turns.pending !== undefined) await turns.pending
        if (closing.hasStarted) consumer.requeue(message)
        answer = consumer.begin(message, false)
      }
      releaseThread?.()

      // 3. Call the handler, and settle the message.
      if (answer !== 'never') {
        const attempt = message[internal.attempt]
        running.slots[loop] = message
        // Keeps the message while the handler runs. A process that stops responding still loses it.
        attempt.handleStarted(closing)
        outcomes.emitIfLost(message)
        runner.calls.renew(call, message)
        this.#parts.announce(message)
        try {
          const handled =
            hooks === undefined
              ? runner.run(message)
              : hooks.handle([message], async () => afterSteps([message], runner.run(message)))
          let result: unknown
          try {
            result = await handled
          } catch (error) {
            if (attempt.steps === undefined) throw error
          }
          if (attempt.steps !== undefined) result = await attempt.steps.end(handled)
          if (attempt.unheededCall !== undefined) await attempt.unheededCall
          const writes = attempt.pendingWrites(false)
          if (writes !== undefined) await writes
          // The handler hung, and another loop has taken over.
          if (running.slots[loop] !== message) return
          // The next message need not wait for the broker's answer.
          outcomes.handleSuccess(message, result, threads && packedInThread(message))
        } catch (error) {
          const writes = attempt.pendingWrites(true)
          if (writes !== undefined) await writes
          if (running.slots[loop] !== message) return
          if (threads !== undefined && error instanceof UnusableHandler) threadError = error
          else outcomes.handleFailure(message, error)
        }
        call.work = undefined
        attempt.handleEnded()
        running.slots[loop] = undefined
      }

      // 4. Get ready for the next message.
      running.busyLoops--
      if (threadError !== undefined) await this.#handleUnusable(message, threadError)
      if (consumer.isFlushDue) {
        // Sends the acknowledgement before the next handler, which may end the process. The first microtask builds the
        // packet, and the second one writes it.
        await undefined
        await undefined
      }
      drained.schedule()
    }
  }

  async #waitForNext(): Promise<GroupMessage<T> | undefined> {
    const { consumer, turns } = this.#parts
    const { value } = await consumer.next()
    turns.handleTurned()
    return value
  }

  /** Ends the attempt of a handler that hangs. Its loop still awaits it, so a new loop takes over. */
  #replaceLoop(loop: number, error: GomqError): void {
    const { loops, running, outcomes, drained } = this.#parts
    const message = running.slots[loop]!
    outcomes.handleFailure(message, error)
    message[internal.attempt].handleEnded()
    running.slots[loop] = undefined
    running.busyLoops--
    drained.schedule()
    loops.replace(loop)
  }

  /**
   * Called when no thread could be started for a message, which goes back. The other threads work on.
   *
   * @throws UnusableHandler  there is no other thread
   */
  async #handleUnusable(message: GroupMessage<T>, error: unknown): Promise<void> {
    const { group, consumer, threads } = this.#parts
    consumer.requeue(message)
    if (threads!.isEmpty) throw error
    warnOnce(`thread of ${group}`, `${asError(error).message}; the worker goes on with its other threads`)
    this.#consumerEnd ??= new Promise((resolve) => consumer.onEnd(resolve))
    await atMost(THREAD_PAUSE_MS, this.#consumerEnd)
  }
}
