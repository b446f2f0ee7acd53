import { performance } from 'node:perf_hooks'
import type { GroupMessage } from '../../groups/group-message.js'
import { diesOfRefusal } from '../../groups/refused-saves.js'
import * as internal from '../../member-keys.js'
import { isLastAttempt, isRetry, runsOnce } from '../last-attempt.js'
import { type LoopParts, releasesIfSurplus } from '../loop-parts.js'
import type { BatchEnds } from './batch-ends.js'
import { splitByLimit, startShorterLimits } from './batch-limits.js'
import { type FailedCall, narrowDown } from './batch-narrowing.js'
import { BatchSteps } from './batch-steps.js'
import { type BatchOptions, callsFor, gather } from './worker-batch.js'

/** The loop of a worker with the option `batch`. It runs `concurrency` times side by side. */
export class BatchLoop<T> {
  readonly #parts: LoopParts<T>
  readonly #options: BatchOptions
  /** The calls of divided batches that have not started. Any loop takes the oldest, because they start in order. */
  readonly #waitingCalls: GroupMessage<T>[][] = []
  /** How long the previous batch took, with all its calls. */
  #previousBatchMs = 0

  constructor(parts: LoopParts<T>, options: BatchOptions) {
    this.#parts = parts
    this.#options = options
  }

  /** Works until the subscription ends or the loop retires. @param loop  number of this loop, from 0 */
  async run(loop: number): Promise<void> {
    const { consumer, loops, running, runner, drained } = this.#parts
    const batch = this.#options
    while (!loops.retires(loop)) {
      const gathered = await gather(consumer, batch, () => drained.cancel())
      if (gathered.length === 0 || releasesIfSurplus(this.#parts, gathered, loop)) return
      drained.cancel()
      running.busyLoops++
      const [usual, ...suspects] = callsFor(gathered, batch.size).map((call) =>
        splitByLimit(call, runner.timeoutMsOf, this.#previousBatchMs),
      )
      const startMs = performance.now()
      this.#waitingCalls.push(...usual!)
      while (this.#waitingCalls.length > 0) await this.#workOnBatch(this.#waitingCalls.shift()!, loop * batch.size)
      for (const call of suspects.flat()) await this.#workOnBatch(call, loop * batch.size)
      this.#previousBatchMs = performance.now() - startMs
      running.busyLoops--
      drained.schedule()
    }
  }

  /** Makes one attempt for each of the messages. @param first  the first slot of this loop in `running.slots` */
  async #workOnBatch(taken: GroupMessage<T>[], first: number): Promise<void> {
    const { consumer, running, closing, turns, outcomes, announce } = this.#parts
    const slotOf = new Map<object, number>()
    const putInSlot = (message: GroupMessage<T>) => {
      const { held } = message[internal.attempt]
      if (!slotOf.has(held)) slotOf.set(held, first + slotOf.size)
      running.slots[slotOf.get(held)!] = message
      outcomes.emitIfLost(message)
      return message
    }

    // Wait until all may start.
    for (;;) {
      while (turns.pending !== undefined) await turns.pending
      if (closing.hasStarted) for (const message of taken) consumer.requeue(message)
      const waiting = consumer.beginAll(taken)
      if (waiting === undefined) break
      await consumer.answerFor(waiting)
    }

    // Start those that this worker still has.
    const started = taken.filter((message) => !message.isSettled && message[internal.attempt].lostBy === undefined)
    const steps = new BatchSteps(performance.now())
    const handleCheckpoint = (job: GroupMessage<T>, isIdle: boolean): void => {
      steps.handleSaved(job, performance.now())
      // The error would end the call for all its jobs.
      if (closing.hasStarted && !started.some(runsOnce)) closing.handleCheckpoint(job, isIdle)
    }
    const handler = { isBatch: true, handleCheckpoint } as const
    for (const message of started) putInSlot(message)[internal.attempt].handleStarted(handler)
    for (const message of started) announce(message)

    // Call the handler. If it throws, call it with smaller parts to find the bad messages.
    const fail = (message: GroupMessage<T>, error: unknown) => {
      if (message.isSettled) void this.#finishInBatch(message)
      else outcomes.handleFailure(message, error)
    }
    const call = async (messages: readonly GroupMessage<T>[], error: unknown) => {
      while (turns.pending !== undefined) await turns.pending
      const open: GroupMessage<T>[] = []
      for (const message of messages) {
        const { cancelledBy, lostBy } = message[internal.attempt]
        if (message.isSettled || (cancelledBy ?? lostBy) !== undefined) fail(message, error)
        // It is not known to be bad, so it keeps its attempt.
        else if (closing.hasStarted) message[internal.attempt].settleForProgram('handedOver', 'its worker ends')
        else open.push(message)
      }
      return this.#callHandler(open, steps)
    }
    const renew = (message: GroupMessage<T>) => (message.isSettled ? message : putInSlot(message[internal.renewed]()))
    const failed = await this.#callHandler(started, steps)
    if (failed !== undefined) await narrowDown(failed, { isLast: isLastAttempt, isRetry, renew, call, fail })

    for (const slot of slotOf.values()) running.slots[slot]![internal.attempt].handleEnded()
    running.slots.fill(undefined, first, first + slotOf.size)
  }

  /** Calls the handler, unless there is no message. @returns the messages that it has left open by throwing */
  async #callHandler(
    messages: readonly GroupMessage<T>[],
    steps: BatchSteps,
  ): Promise<FailedCall<GroupMessage<T>> | undefined> {
    const { closing, runner, hooks, outcomes } = this.#parts
    if (messages.length === 0) return undefined
    let thrown: { readonly error: unknown } | undefined
    let ends: BatchEnds | undefined
    // A hook may return something else.
    const handle = async () => (ends = (await runner.run(messages)) as BatchEnds | undefined)
    const endLimits = startShorterLimits(messages, runner.timeoutMsOf, (job, error) =>
      outcomes.handleFailure(job, error),
    )
    try {
      await (hooks?.handle(messages as [GroupMessage<T>], handle) ?? handle())
    } catch (error) {
      thrown = { error }
    }
    const open: GroupMessage<T>[] = []
    const late = endLimits()
    for (const [i, { [internal.attempt]: attempt }] of messages.entries()) {
      const pending = attempt.pendingWrites(thrown !== undefined || ends?.[i]?.status === 'rejected')
      if (pending !== undefined) await pending
    }
    if (closing.hasStarted && messages.some((each) => each[internal.attempt].stop.isAtCheckpoint))
      await closing.stopBatch(messages, steps.longestMs)
    // An error does not concern the messages that the handler has settled before.
    for (const [i, message] of messages.entries()) {
      if (late.has(message)) continue
      const end = ends?.[i]
      const result = end?.status === 'fulfilled' ? end.value : undefined
      if (thrown !== undefined) message[internal.attempt].handleFailing()
      if (end?.status === 'rejected') outcomes.handleFailure(message, end.reason)
      else if (thrown !== undefined && !message.isSettled) {
        if (
          closing.interruption !== undefined ||
          message[internal.attempt].stop.isAtCheckpoint ||
          diesOfRefusal(message[internal.attempt], thrown.error)
        )
          outcomes.handleFailure(message, thrown.error)
        else if (message[internal.attempt].writeFailure !== undefined)
          outcomes.handleFailure(message, message[internal.attempt].writeFailure)
        // A late job may have caused the error, so the other jobs keep their attempts.
        else if (late.size > 0 && !message.signal.aborted) outcomes.abandon(message, thrown.error, thrown.error)
        else open.push(message)
      } else if (message[internal.attempt].unheededCall === undefined) outcomes.handleSuccess(message, result)
      else await this.#finishInBatch(message, result)
    }
    return open.length === 0 ? undefined : { messages: open, wasAlone: messages.length === 1, error: thrown!.error }
  }

  /** Ends the work on a message that has not failed with its batch. */
  async #finishInBatch(message: GroupMessage<T>, result?: unknown): Promise<void> {
    const { outcomes } = this.#parts
    try {
      await message[internal.attempt].unheededCall
      outcomes.handleSuccess(message, result)
    } catch (error) {
      outcomes.handleFailure(message, error)
    }
  }
}
