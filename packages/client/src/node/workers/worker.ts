import { once } from 'node:events'
import { performance } from 'node:perf_hooks'
import { GomqError } from '@gomq/protocol'
import { isOfQueue, jobTraitsOf, queueOf } from '@gomq/protocol/internal'
import { onAbort } from '../abort.js'
import type { GroupMessage } from '../groups/group-message.js'
import type { HeldState } from '../groups/group-message-owner.js'
import { GROUP_RULES, type GroupOptions } from '../groups/group-options.js'
import type { GroupSubscription } from '../groups/group-subscription.js'
import { diesOfRefusal } from '../groups/refused-saves.js'
import type { HookedDeliveries } from '../hooks.js'
import { followUps } from '../jobs/follow-ups.js'
import type { TrackedJob } from '../jobs/tracked-job.js'
import * as internal from '../member-keys.js'
import { CLOSE_RULES, type CloseOptions } from '../options/close-options.js'
import {
  callback,
  checkOptions,
  duration,
  integer,
  optionRules,
  type RulesOf,
  refuse,
  warnOnce,
} from '../options/option-rules.js'
import { hasAnyField, laterOption } from '../options/own-fields.js'
import { CheckedFile, HANDLER_EXPECTED, type HandlerFile, isHandlerFile } from '../threads/handler-file.js'
import { UnusableHandler } from '../threads/handler-thread.js'
import { HandlerThreads } from '../threads/handler-threads.js'
import { asError } from '../thrown-value.js'
import { after, atMost, nextTurn } from '../timer.js'
import { splitByLimit, startShorterLimits } from './batch-limits.js'
import { type FailedCall, narrowDown } from './batch-narrowing.js'
import { BatchSteps } from './batch-steps.js'
import { type Call, HandlerCalls, type Work } from './handler-calls.js'
import { isLastAttempt, isRetry, runsOnce, waitsForRoom } from './last-attempt.js'
import { LevelWaits } from './level-waits.js'
import { UnheardErrors } from './unheard-errors.js'
import { type BatchOptions, callsFor, checkGathered, gather, prefetchFor } from './worker-batch.js'
import { type WorkerEvents, WorkerListeners } from './worker-events.js'
import { WorkerLoops } from './worker-loops.js'

/** Options of `client.worker`: the group's name and settings, and how the handler runs. */
export interface WorkerOptions extends Omit<GroupOptions, 'ack'> {
  /**
   * How many messages the handler works on at a time, 1 to 10,000; 1 by default. More than 1 helps handlers that wait
   * for IO. Put a CPU-heavy handler into a separate file, see `client.worker`.
   */
  readonly concurrency?: number
  /**
   * Milliseconds that the handler may take for a message; no limit by default. After that `message.signal` aborts, and
   * the attempt fails when the handler has ended. A handler that ignores its signal is abandoned after five seconds, or
   * after ten times this limit if that is less.
   */
  readonly timeoutMs?: number
  /**
   * Closes the worker, and aborts `message.signal` for the running handlers. The worker waits for them, and what they
   * do still counts. After the group's `ackTimeoutMs` it gives their messages to other workers, unless a handler has
   * asked for more time with `message.extend`.
   */
  readonly signal?: AbortSignal
}

/**
 * Does the work for one message, and may be async. When it returns, the message is done, and a job has the returned
 * value as its result. When it throws, the message is tried again.
 */
export type WorkHandler<T = unknown> = (message: GroupMessage<T>) => unknown

/** The handler of a worker with the option `batch`. */
export type BatchHandler<T = unknown> = (messages: GroupMessage<T>[]) => unknown

/** Milliseconds without a message before `drained` is emitted. */
const DRAINED_MS = 1_000
/** `drained` waits for a job that starts within so many milliseconds. */
const SOON_MS = 600_000

/** Milliseconds that a worker without running handlers has to leave its group after its signal has fired. */
const STOPPING_MS = 1_000

/** Milliseconds that handlers have to end after the timeout of `close` or a checkpoint has stopped them. */
const ABORTING_MS = 1_000
/** A short timeout asks for a quick end, so it shortens that time, down to what a last step and its save need. */
const ABORTING_MS_MIN = 400

const YIELDED = 'the worker is closing; another worker goes on from the checkpoint'

/** If handlers block the event loop for this many ms, the worker yields to it before the next handler starts. */
const COMPUTED_MS = 100

/** Milliseconds allowed for notifying the broker about messages whose handlers did not end in time. */
const LAST_WORD_MS = 250

/** Milliseconds for which a loop takes no message after its thread has failed to start. */
const THREAD_PAUSE_MS = 5_000

/** Milliseconds for which a message is postponed if its handler has found no room for a job. */
const ROOM_WAIT_MS = 2_000

const CONCURRENCY = integer(1, 10_000)

const workerRules: RulesOf<WorkerOptions> = optionRules<WorkerOptions & { batch?: BatchOptions }>(
  {
    ...GROUP_RULES,
    batch: laterOption('an object such as { size: 100, waitMs: 50 }', (value) => hasAnyField(value, 'size', 'waitMs')),
    concurrency: CONCURRENCY,
    timeoutMs: duration,
  },
  'worker',
)

/** A consumer of a group that calls a function with each message. Created by `client.worker`. */
export class Worker<T = unknown> {
  /**
   * Resolves when the worker has ended because of {@link close}, its signal or `client.close()`. Rejects if it ended
   * for another reason. If the program neither handles this promise nor listens to `error`, the rejection ends the
   * process, so that no worker stops unnoticed.
   */
  readonly done: Promise<void>;
  /** Gives a job that has died without a worker the value that a handler would get. @internal */
  [internal.parseDead]: ((job: GroupMessage) => Promise<unknown>) | undefined;
  /** Whether a listener for `dead` also gets jobs that die without a worker. Only one worker gets each. @internal */
  [internal.takesDeaths] = true;
  /** Whether a schema checks each job before the handler, and then calls {@link tellActive}. @internal */
  [internal.checksFirst] = false;
  /** The queue's option `strictCheckpoints`. @internal */
  [internal.isStrict] = false
  readonly #group: string
  readonly #isQueue: boolean
  readonly #timeoutMs: number
  readonly #calls: HandlerCalls<T>
  readonly #batchOptions: BatchOptions | undefined
  readonly #hooks: HookedDeliveries | undefined
  /** The threads that run the handler, if it is in a file. */
  readonly #threads: HandlerThreads | undefined
  readonly #subscribing: Promise<GroupSubscription<T> | undefined>
  readonly #handlePromoted = () => this.#subscription![internal.handlePromoted]()
  readonly #loops: WorkerLoops
  readonly #listeners = new WorkerListeners<T>()
  readonly #levelWaits = new LevelWaits()
  readonly #unheardErrors = new UnheardErrors()
  /**
   * For each of the `concurrency` loops, the message that its handler is working on. An array, because with a `Set` a
   * quick message would take 25 % longer. With batches, each loop has `batch.size` slots.
   */
  readonly #running: (GroupMessage<T> | undefined)[] = []
  #busyLoops = 0
  /** The parts of divided batches that have not begun. Any loop takes the oldest, because they start in order. */
  readonly #waitingParts: GroupMessage<T>[][] = []
  /** How long the previous batch took, with all its parts. */
  #previousBatchMs = 0
  /** Number of outcomes whose events wait for the broker. */
  #storingCount = 0
  /** Set when the worker has joined. */
  #subscription: GroupSubscription<T> | undefined
  /** Settles when the worker no longer waits for its handlers. */
  readonly #left: Promise<void>
  #leave!: () => void
  /** Resolves when the worker gets no more messages. */
  #subscriptionEnd: Promise<void> | undefined
  #stopTimer: (() => void) | undefined
  #forgetSignal: (() => void) | undefined
  /**
   * Set while the worker yields to the event loop after a slow handler. Otherwise the handlers of messages that arrived
   * together would run back to back, and the client would send nothing to the broker for all that time.
   */
  #turn: Promise<void> | undefined
  /** When the event loop last had a turn, as far as the worker knows. */
  #turnedMs: number = performance.now()
  #isClosing = false
  #isAborted = false
  /** Set when the time for the handlers is over. Their outcomes no longer count. */
  #interruption: GomqError | undefined

  /** @ignore */
  constructor(
    subscribe: (options: GroupOptions, slots?: () => number) => Promise<GroupSubscription<T>>,
    given: WorkerOptions & { readonly batch?: BatchOptions },
    handler: WorkHandler<T> | HandlerFile | CheckedFile,
    hooks?: HookedDeliveries,
  ) {
    const { concurrency, timeoutMs, signal, batch, ...rest } = checkOptions(given, workerRules)
    const options = batch == null ? rest : { ...rest, prefetch: prefetchFor(batch, concurrency ?? 1, rest.prefetch) }
    this.#batchOptions = batch ?? undefined
    this.#group = given?.group
    this.#isQueue = typeof this.#group === 'string' && isOfQueue(this.#group)
    this.#timeoutMs = timeoutMs ?? Number.POSITIVE_INFINITY
    let handle = handler as (work: Work<T>) => unknown
    if (handler instanceof CheckedFile || isHandlerFile(handler)) {
      if (batch != null) refuse('the handler', handler, 'a function, because a handler in a file cannot get a batch')
      const { file, check } = handler instanceof CheckedFile ? handler : { file: handler, check: undefined }
      const threads = new HandlerThreads(file, check)
      this.#threads = threads
      handle = (work) => threads.run(work as GroupMessage<T>, hooks?.threadHeaders(work as GroupMessage<T>))
    } else if (!callback.accepts(handler)) refuse('the handler', handler, HANDLER_EXPECTED)
    this.#calls = new HandlerCalls(
      (work) => (this.#levelWaits.isEmpty ? handle(work) : this.#resume(work, handle)),
      () => this.#subscription!.settings!.ackTimeoutMs,
      this.#threads !== undefined,
    )
    this.#hooks = hooks
    this.#left = new Promise((resolve) => (this.#leave = resolve))
    this.#isClosing = signal?.aborted === true
    const slots = () => this.#loops.wanted * (batch?.size ?? 1)
    this.#subscribing = this.#isClosing ? Promise.resolve(undefined) : this.#join(() => subscribe(options, slots))
    this.#loops = new WorkerLoops(concurrency ?? 1)
    this.done = this.#run()
    if (signal) this.#forgetSignal = onAbort(signal, () => this.#cancel(signal.reason))
  }

  /**
   * Resolves when the worker has joined its group, or was closed before that. Once it has joined, the group gets every
   * message published to its topics, even if the group is new. Rejects if the broker refuses the worker; a program that
   * handles this rejection need not handle {@link done}.
   */
  get ready(): Promise<void> {
    return this.#subscribing.then(
      () => {},
      (error) => {
        // The program gets the error here, so it need not handle `done` too.
        this.done.catch(() => {})
        throw error
      },
    )
  }

  /**
   * How many calls of the handler run at a time. It can be set while the worker runs. After a lower value the running
   * calls go on, and no new one begins until fewer are left.
   *
   * @throws GomqError INVALID_ARGUMENT  the option `concurrency` could not have this value
   */
  get concurrency(): number {
    return this.#loops.wanted
  }

  set concurrency(count: number) {
    if (!CONCURRENCY.accepts(count)) refuse('concurrency', count, CONCURRENCY.expected)
    if (this.#batchOptions !== undefined) checkGathered(this.#batchOptions.size, count)
    this.#loops.wanted = count
  }

  /** Whether a handler is running. */
  get isWorking(): boolean {
    return this.#busyLoops > 0
  }

  /**
   * Adds a listener for an event. {@link WorkerEvents} describes the events.
   *
   *     worker.on('dead', ({ message, error }) => console.error(message.offset, error))
   *
   * @returns a function that removes the listener
   * @throws GomqError INVALID_ARGUMENT  there is no such event
   */
  on<E extends keyof WorkerEvents>(event: E, listener: WorkerEvents<T>[E]): () => void {
    const remove = this.#listeners.add(event, listener)
    // A program with a listener need not handle the promise too.
    if (event === 'error') this.done.catch(() => {})
    if (event === 'drained') this.#expectFirstDrained()
    this.#listenForDeaths()
    return () => {
      remove()
      this.#listenForDeaths()
    }
  }

  /**
   * Stops taking messages, gives back those that no handler has started, and waits for the running handlers. A job goes
   * back at its next `saveCheckpoint`. After `timeoutMs`, `message.signal` aborts. When their handlers have ended, or
   * within a second, the messages go to other workers without counting the attempt. They become dead letters with
   * `maxInterruptions: 0`, or with `maxAttempts: 1` alone. Waits without a limit by default. If it is called several
   * times, the earliest deadline applies. If no broker can be reached, it waits for `ackTimeoutMs`, but at least 30
   * seconds; then the unconfirmed messages come again.
   *
   * @throws GomqError  the error that had already ended the worker
   */
  async close(options: CloseOptions = {}): Promise<void> {
    const { timeoutMs } = checkOptions(options, CLOSE_RULES)
    this.#stop()
    if (typeof timeoutMs === 'number' && timeoutMs !== Number.POSITIVE_INFINITY) {
      const reason = `the worker was closed, and its handler did not end within ${timeoutMs} ms`
      const abortingMs = Math.min(ABORTING_MS, Math.max(ABORTING_MS_MIN, timeoutMs))
      let stopTimer = after(timeoutMs, () => {
        this.#interrupt(reason)
        stopTimer = after(this.#running.some(Boolean) ? abortingMs : 0, () => this.#leaveNow(reason))
      })
      const stop = () => stopTimer()
      this.done.then(stop, stop)
    }
    await this.done
  }

  /** Closes the worker at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Emits `active`, once for each attempt. @internal */
  [internal.tellActive](message: GroupMessage<T>): void {
    if (this.#listeners.has('active') && message[internal.attempt].announce())
      this.#listeners.tell('active', { message })
  }

  #listenForDeaths(): void {
    const listeners = this.#listeners
    const tell: WorkerEvents<T>['dead'] = async (info) => {
      // A value that does not match stays as it is.
      if (this[internal.parseDead] !== undefined) await this[internal.parseDead](info.message).catch(() => {})
      listeners.tell('dead', info)
    }
    this.#subscription?.[internal.onDeath](this[internal.takesDeaths] && listeners.has('dead') ? tell : undefined)
  }

  get #name(): string {
    return this.#isQueue ? `queue '${queueOf(this.#group)}'` : `group '${this.#group}'`
  }

  #stop(): void {
    if (this.#isClosing) return
    this.#isClosing = true
    this.#subscribing.then((subscription) => subscription?.stop()).catch(() => {})
  }

  #cancel(reason: unknown): void {
    this.#isAborted = true
    this.#stop()
    for (const message of this.#running) message?.[internal.attempt].askToStop(reason)
    const ackTimeoutMs = this.isWorking ? this.#subscription!.settings!.ackTimeoutMs : 0
    let stopTimer: () => void
    const leaveUnlessExtended = () => {
      const moreMs = this.#running.reduce(
        (most, each) => Math.max(most, each?.[internal.attempt].extendedMs(ackTimeoutMs) ?? 0),
        0,
      )
      if (moreMs > 0) stopTimer = after(Math.min(moreMs, ackTimeoutMs), leaveUnlessExtended)
      else this.#leaveNow('its worker was cancelled')
    }
    stopTimer = after(Math.max(STOPPING_MS, ackTimeoutMs), leaveUnlessExtended)
    const stop = () => stopTimer()
    this.done.then(stop, stop)
  }

  /** Aborts the handlers. Each keeps its message until it ends, so that it can save where it has stopped. */
  #interrupt(reason: string): void {
    this.#isAborted = true
    this.#interruption ??= new GomqError('ABORTED', reason)
    for (const message of this.#running) message?.[internal.attempt].abort(this.#interruption, true)
  }

  /** Ends the worker, even if handlers still run. */
  #leaveNow(reason: string): void {
    this.#interrupt(reason)
    for (const message of this.#running) if (message !== undefined) this.#abandonInterrupted(message)
    this.#leave()
  }

  #abandonInterrupted(message: GroupMessage<T>): void {
    this.#abandon(message, this.#interruption!.message, this.#interruption)
  }

  /**
   * A closing worker stops a job at its checkpoint, where no step repeats. The job goes back only when its handler has
   * ended, because a handler that misses the error would run beside the next one.
   * @throws GomqError ABORTED
   */
  readonly #yieldIfClosing = (job: GroupMessage<T>): void => {
    if (!this.#isClosing || job.isSettled || runsOnce(job)) return
    // An attempt that has passed its time limit must fail.
    if (
      job[internal.attempt].isGivenUp &&
      this.#interruption === undefined &&
      !job[internal.attempt].isStoppedAtCheckpoint
    )
      return
    const error = new GomqError('ABORTED', YIELDED)
    job[internal.attempt].isStoppedAtCheckpoint = true
    job[internal.attempt].askToStop(error)
    job[internal.attempt].abort(error, true)
    throw error
  }

  /** Stops the rest of a batch, whose jobs may be unfinished even if the handler has caught the error and returned. */
  async #yieldBatch(jobs: readonly GroupMessage<T>[], stepMs: number): Promise<void> {
    const others = jobs.filter((job) => !job.isSettled && !job.signal.aborted)
    // `Promise.all` ends the handler while their steps still run.
    await atMost(ABORTING_MS + stepMs, Promise.all(others.map(({ signal }) => once(signal, 'abort'))))
    for (const job of others) if (!job.isSettled) job[internal.attempt].isStoppedAtCheckpoint = true
  }

  /** Joins the group. Retries after a timeout, so that a worker survives a broker outage. */
  async #join(subscribe: () => Promise<GroupSubscription<T>>): Promise<GroupSubscription<T> | undefined> {
    await this.#threads?.start()
    while (!this.#isClosing)
      try {
        this.#subscription = await subscribe()
        this.#listenForDeaths()
        this.#expectFirstDrained()
        return this.#subscription
      } catch (error) {
        const { code } = GomqError.from(error)
        // The program has closed the client.
        if (code === 'CLOSED') return undefined
        if (code !== 'TIMEOUT') throw error
      }
    return undefined
  }

  async #run(): Promise<void> {
    try {
      const working = this.#subscribing.then(
        (subscription) => subscription && this.#loops.run((loop) => this.#work(subscription, loop)),
      )
      await Promise.race([working, this.#left])
    } catch (cause) {
      const { code, message } = GomqError.from(cause)
      const error = new GomqError(code, `the worker of ${this.#name} has ended: ${message}`, { cause })
      this.#listeners.tell('error', error)
      throw error
    } finally {
      this.#forgetSignal?.()
      this.#calls.close()
      this.#stopTimer?.()
      const leaving = this.#subscribing.then((subscription) => subscription?.close()).catch(() => {})
      await Promise.race([leaving, this.#left.then(() => atMost(LAST_WORD_MS, leaving))])
      await this.#threads?.close()
    }
  }

  /** @param loop  number of this loop, from 0 */
  async #work(subscription: GroupSubscription<T>, loop: number): Promise<void> {
    if (this.#batchOptions !== undefined) return this.#workOnBatches(subscription, this.#batchOptions, loop)
    const call = this.#calls.watch(undefined, (error) => this.#replaceLoop(loop, error))
    await this.#workOnMessages(subscription, loop, call).finally(() => this.#calls.end(call))
  }

  async #workOnMessages(subscription: GroupSubscription<T>, loop: number, call: Call<T>): Promise<void> {
    while (!this.#loops.retires(loop)) {
      const waiting = subscription[internal.takeNext]()
      const message = waiting ?? (await this.#waitForNext(subscription))
      if (message === undefined || (message !== waiting && this.#givesBack([message], loop))) return
      this.#stopTimer?.()
      this.#busyLoops++
      const isReady = this.#turn === undefined && this.#threads === undefined
      let answer = isReady ? subscription[internal.begin](message, message === waiting) : undefined
      let unusable: unknown
      // The start of a thread is no part of the attempt.
      const giveThreadBack = this.#threads && (await this.#threads.reserve().catch((error) => void (unusable = error)))
      if (unusable !== undefined) answer = 'never'
      while (answer === undefined || answer === 'later') {
        if (answer === 'later') await subscription[internal.answerFor](message)
        // Checks again after each wait: another loop's handler may have blocked the event loop and set `#turn` anew. So
        // the handler must start directly after the last check.
        while (this.#turn !== undefined) await this.#turn
        if (this.#isClosing) subscription[internal.putBack](message)
        answer = subscription[internal.begin](message, false)
      }
      giveThreadBack?.()
      if (answer !== 'never') {
        this.#running[loop] = message
        // Keeps the message while the handler runs. A process that stops responding still loses it.
        message[internal.attempt].handleStarted(this[internal.isStrict], this.#yieldIfClosing)
        if (this.#listeners.has('lost')) this.#emitIfLost(message)
        this.#calls.renew(call, message)
        if (!this[internal.checksFirst]) this[internal.tellActive](message)
        try {
          const result = await (this.#hooks === undefined
            ? this.#handle(message)
            : this.#hooks.handle([message], async () => this.#handle(message)))
          if (message[internal.attempt].unheededCall !== undefined) await message[internal.attempt].unheededCall
          if (this.#running[loop] !== message) return
          // The next message need not wait for the broker's answer.
          this.#handleSuccess(message, result)
        } catch (error) {
          if (this.#running[loop] !== message) return
          if (this.#threads !== undefined && error instanceof UnusableHandler) unusable = error
          else this.#handleFailure(message, error)
        }
        call.work = undefined
        message[internal.attempt].handleEnded()
        this.#running[loop] = undefined
      }
      this.#busyLoops--
      if (unusable !== undefined) await this.#handleUnusable(message, unusable)
      if (subscription[internal.isFlushDue]) {
        // Sends the acknowledgement before the next handler, which may end the process. The first microtask builds the
        // packet, and the second one writes it.
        await undefined
        await undefined
      }
      this.#expectDrained()
    }
  }

  /** Ends the attempt of a handler that hangs. Its loop still awaits it, so a new loop takes over. */
  #replaceLoop(loop: number, error: GomqError): void {
    const message = this.#running[loop]!
    this.#handleFailure(message, error)
    message[internal.attempt].handleEnded()
    this.#running[loop] = undefined
    this.#busyLoops--
    this.#expectDrained()
    this.#loops.replace(loop)
  }

  async #workOnBatches(subscription: GroupSubscription<T>, batch: BatchOptions, loop: number): Promise<void> {
    while (!this.#loops.retires(loop)) {
      const gathered = await gather(subscription, batch, () => this.#stopTimer?.())
      if (gathered.length === 0 || this.#givesBack(gathered, loop)) return
      this.#stopTimer?.()
      this.#busyLoops++
      const [usual, ...suspects] = callsFor(gathered, batch.size).map((call) =>
        splitByLimit(call, this.#timeoutMsOf, this.#previousBatchMs),
      )
      const startMs = performance.now()
      this.#waitingParts.push(...usual!)
      while (this.#waitingParts.length > 0)
        await this.#workOnBatch(subscription, this.#waitingParts.shift()!, loop * batch.size)
      for (const call of suspects.flat()) await this.#workOnBatch(subscription, call, loop * batch.size)
      this.#previousBatchMs = performance.now() - startMs
      this.#busyLoops--
      this.#expectDrained()
    }
  }

  /** Gives back the messages that a loop has waited for, if the concurrency was lowered meanwhile. */
  #givesBack(messages: readonly GroupMessage<T>[], loop: number): boolean {
    if (!this.#loops.retires(loop)) return false
    for (const message of messages) this.#subscription![internal.putBack](message)
    this.#expectDrained()
    return true
  }

  /** Makes one attempt for each of the messages. @param first  the first slot of this loop in `#running` */
  async #workOnBatch(subscription: GroupSubscription<T>, taken: GroupMessage<T>[], first: number): Promise<void> {
    const slotOf = new Map<HeldState, number>()
    const run = (message: GroupMessage<T>) => {
      if (!slotOf.has(message[internal.attempt].held)) slotOf.set(message[internal.attempt].held, first + slotOf.size)
      this.#running[slotOf.get(message[internal.attempt].held)!] = message
      if (this.#listeners.has('lost')) this.#emitIfLost(message)
      return message
    }
    for (;;) {
      while (this.#turn !== undefined) await this.#turn
      if (this.#isClosing) for (const message of taken) subscription[internal.putBack](message)
      const waiting = subscription[internal.beginAll](taken)
      if (waiting === undefined) break
      await subscription[internal.answerFor](waiting)
    }
    const begun = taken.filter((message) => !message.isSettled && message[internal.attempt].lostBy === undefined)
    const steps = new BatchSteps(performance.now())
    const onCheckpoint = (job: GroupMessage<T>): void => {
      steps.handleSaved(job, performance.now())
      // The error would end the call for all its jobs.
      if (this.#isClosing && !begun.some(runsOnce)) this.#yieldIfClosing(job)
    }
    for (const message of begun) run(message)[internal.attempt].handleStarted(this[internal.isStrict], onCheckpoint)
    if (!this[internal.checksFirst]) for (const message of begun) this[internal.tellActive](message)
    const fail = (message: GroupMessage<T>, error: unknown) => {
      if (message.isSettled) void this.#finishInBatch(message)
      else this.#handleFailure(message, error)
    }
    const call = async (messages: readonly GroupMessage<T>[], error: unknown) => {
      while (this.#turn !== undefined) await this.#turn
      const open: GroupMessage<T>[] = []
      for (const message of messages)
        if (message.isSettled || message[internal.attempt].cancelledBy !== undefined) fail(message, error)
        // It is not known to be bad, so it keeps its attempt.
        else if (this.#isClosing) message[internal.attempt].giveUp('returned', 'its worker ends')
        else open.push(message)
      return this.#handleBatch(open, steps)
    }
    const renew = (message: GroupMessage<T>) => (message.isSettled ? message : run(message[internal.renewed]()))
    const failed = await this.#handleBatch(begun, steps)
    if (failed !== undefined) await narrowDown(failed, { isLast: isLastAttempt, isRetry, renew, call, fail })
    for (const slot of slotOf.values()) this.#running[slot]![internal.attempt].handleEnded()
    this.#running.fill(undefined, first, first + slotOf.size)
  }

  /** Calls the handler, unless there is no message. @returns the messages that it has left open by throwing */
  async #handleBatch(
    messages: readonly GroupMessage<T>[],
    steps: BatchSteps,
  ): Promise<FailedCall<GroupMessage<T>> | undefined> {
    if (messages.length === 0) return undefined
    let thrown: { readonly error: unknown } | undefined
    const handle = async () => this.#handle(messages)
    const endLimits = startShorterLimits(messages, this.#timeoutMsOf, (job, error) => this.#handleFailure(job, error))
    try {
      await (this.#hooks?.handle(messages as [GroupMessage<T>], handle) ?? handle())
    } catch (error) {
      thrown = { error }
    }
    const open: GroupMessage<T>[] = []
    const late = endLimits()
    if (this.#isClosing && messages.some((each) => each[internal.attempt].isStoppedAtCheckpoint))
      await this.#yieldBatch(messages, steps.longestMs)
    // An error does not concern the messages that the handler has settled before.
    for (const message of messages.filter((each) => !late.has(each)))
      if (thrown !== undefined && !message.isSettled) {
        if (
          this.#interruption !== undefined ||
          message[internal.attempt].isStoppedAtCheckpoint ||
          diesOfRefusal(message, thrown.error)
        )
          this.#handleFailure(message, thrown.error)
        // A late job may have caused the error, so the other jobs keep their attempts.
        else if (late.size > 0 && !message.signal.aborted) this.#abandon(message, thrown.error, thrown.error)
        else open.push(message)
      } else if (message[internal.attempt].unheededCall === undefined) this.#handleSuccess(message, undefined)
      else await this.#finishInBatch(message)
    return open.length === 0 ? undefined : { messages: open, wasAlone: messages.length === 1, error: thrown!.error }
  }

  /** Ends the work on a message that has not failed with its batch. */
  async #finishInBatch(message: GroupMessage<T>): Promise<void> {
    try {
      await message[internal.attempt].unheededCall
      this.#handleSuccess(message, undefined)
    } catch (error) {
      this.#handleFailure(message, error)
    }
  }

  /** A worker with kinds may never get a job, because all that wait are of other kinds. */
  #expectFirstDrained(): void {
    if (this.#stopTimer === undefined && !this.#isClosing && this.#subscription?.[internal.hasKinds])
      this.#expectDrained(true)
  }

  /** @param isFirst  whether the worker has had no job yet */
  #expectDrained(isFirst = false): void {
    if (this.#busyLoops + this.#storingCount > 0 || !this.#listeners.has('drained')) return
    this.#stopTimer?.()
    let isIdle = true
    const stop = after(DRAINED_MS, async () => {
      const waits =
        this.#isQueue &&
        (await this.#subscription![internal.expectsJobWithin](SOON_MS, isFirst).catch(
          (error) => isFirst || error.code !== 'NOT_AUTHORIZED',
        ))
      if (!isIdle) return
      if (waits) this.#expectDrained(isFirst)
      else this.#listeners.tell('drained', undefined)
    })
    this.#stopTimer = () => {
      isIdle = false
      stop()
    }
  }

  async #waitForNext(subscription: GroupSubscription<T>): Promise<GroupMessage<T> | undefined> {
    const { value } = await subscription.next()
    this.#turnedMs = performance.now()
    return value
  }

  /**
   * Called when no thread could be started for a message, which goes back. The other threads work on.
   *
   * @throws UnusableHandler  there is no other thread
   */
  async #handleUnusable(message: GroupMessage<T>, error: unknown): Promise<void> {
    this.#subscription![internal.putBack](message)
    if (this.#threads!.isEmpty) throw error
    warnOnce(`thread of ${this.#group}`, `${asError(error).message}; the worker goes on with its other threads`)
    this.#subscriptionEnd ??= new Promise((resolve) => this.#subscription![internal.onEnd](resolve))
    await atMost(THREAD_PAUSE_MS, this.#subscriptionEnd)
  }

  /**
   * Gives up a message whose handler was told to stop. The attempt counts only if the message must not run twice.
   * @param cause  for the dead letter
   * @param error  for the listeners
   */
  #abandon(message: GroupMessage<T>, cause: unknown, error: unknown): void {
    if (message.isSettled || !runsOnce(message)) return message[internal.attempt].giveUp('returned', cause)
    message[internal.attempt].giveUp('dead', cause)
    this.#emitFailure(message, { error })
  }

  /** A job's own limit replaces the worker's. A batch has the longest limit of its jobs. */
  readonly #timeoutMsOf = (work: Work<T>): number => {
    if (!this.#isQueue) return this.#timeoutMs
    if ('topic' in work) return jobTraitsOf(work.topic).attemptTimeoutMs ?? this.#timeoutMs
    return Math.max(...work.map(this.#timeoutMsOf))
  }

  #trackedOf(work: Work<T>): TrackedJob {
    const messages = 'topic' in work ? [work] : work
    return {
      group: this.#group,
      priority: Math.max(...messages.map(({ topic }) => jobTraitsOf(topic).priority ?? 0)),
      // The handler of a batch may have settled some of its messages.
      get offsets() {
        const open = messages.findLast(({ isSettled }) => !isSettled)
        return open === undefined ? [] : [open.offset]
      },
      handlePromoted: this.#handlePromoted,
    }
  }

  #handle(work: Work<T>): unknown {
    try {
      const limitMs = this.#timeoutMsOf(work)
      if (followUps.isTracking) return followUps.track(this.#trackedOf(work), () => this.#calls.run(work, limitMs))
      return this.#calls.run(work, limitMs)
    } finally {
      // If a handler has awaited something, the event loop was not blocked, and the worker yields without need. That
      // happens once per `COMPUTED_MS`, and costs less than timing each handler with two readings of the clock.
      if (performance.now() - this.#turnedMs >= COMPUTED_MS)
        this.#turn ??= nextTurn().then(() => {
          this.#turn = undefined
          this.#turnedMs = performance.now()
        })
    }
  }

  /** Calls the handler without the jobs whose saves are still refused. */
  async #resume(work: Work<T>, handle: (work: Work<T>) => unknown): Promise<unknown> {
    const resumed: GroupMessage<T>[] = []
    for (const job of 'topic' in work ? [work] : work)
      await this.#levelWaits.save(job).then(
        () => resumed.push(job),
        (error) => this.#handleFailure(job, error),
      )
    return resumed.length === 0 ? undefined : handle('topic' in work ? work : resumed)
  }

  /** Called when the handler has returned. A message that the handler settled itself stays as it is. */
  #handleSuccess(message: GroupMessage<T>, result: unknown): void {
    if (message[internal.attempt].cancelledBy !== undefined) return this.#handleCancelled(message)
    if (this.#isClosing && message[internal.attempt].isStoppedAtCheckpoint)
      return message[internal.attempt].giveUp('returned', YIELDED)
    // A handler may return early because of its signal.
    if (this.#interruption !== undefined) return this.#abandonInterrupted(message)
    if (message[internal.attempt].isGivenUp) return
    const listeners = this.#listeners
    const hasListener =
      listeners.has('completed') || listeners.has('lost') || listeners.has('cancelled') || listeners.has('drained')
    if (message.isSettled && message[internal.attempt].outcome !== 'done') {
      // If the message is settled but has no outcome, a transaction has acknowledged it.
      if (message[internal.attempt].outcome === undefined && message[internal.attempt].lostBy === undefined)
        this.#listeners.tell('completed', { message, result })
      else this.#emitFailure(message)
    } else if (!hasListener) message[internal.attempt].acknowledge(result)
    else {
      void message.ack({ result })
      this.#whenStored(message, () => listeners.tell('completed', { message, result }))
    }
  }

  /** Called when the handler of a cancelled message has ended, in whatever way. Until now the message kept its key. */
  #handleCancelled(message: GroupMessage<T>): void {
    const tell = () => this.#listeners.tell('cancelled', { message })
    message[internal.attempt].endCancelled().then(tell, tell)
  }

  #handleFailure(message: GroupMessage<T>, error: unknown): void {
    if (message[internal.attempt].cancelledBy !== undefined) return this.#handleCancelled(message)
    if (message[internal.attempt].lostBy !== undefined) return
    if (message[internal.attempt].isStoppedAtCheckpoint) return message[internal.attempt].giveUp('returned', YIELDED)
    if (this.#interruption !== undefined) return this.#abandonInterrupted(message)
    // If the handler was told to stop, the message has not failed.
    if (this.#isAborted) return message.isSettled ? undefined : this.#abandon(message, error, error)
    if (!message.isSettled && diesOfRefusal(message, error)) message[internal.attempt].giveUp('dead', error)
    else if (!message.isSettled && waitsForRoom(message, error)) message.postpone(ROOM_WAIT_MS).catch(() => {})
    else if (!message.isSettled && this.#levelWaits.handleThrown(message, error))
      message.postpone(this.#levelWaits.nextWaitMs(performance.now())).catch(() => {})
    else if (!message.isSettled) message[internal.attempt].giveUp('retry', error)
    // A transaction has the message. If that fails too, the message is with this worker again.
    else message[internal.attempt].unheededCall?.catch(() => message[internal.attempt].giveUp('retry', error))
    this.#emitFailure(message, { error })
  }

  /**
   * Notifies the listeners about a message that the handler settled, or for which it threw. An error that a handler
   * throws after it has acknowledged the message changes nothing for the message, but the listeners get it.
   */
  #emitFailure(message: GroupMessage<T>, thrown?: { readonly error: unknown }): void {
    if (message[internal.attempt].cancelledBy !== undefined) return
    const { outcome } = message[internal.attempt]
    const isDead = outcome === 'dead' || (outcome === 'retry' && isLastAttempt(message))
    if (!isDead && outcome !== 'retry' && thrown === undefined) return
    const isHeard = this.#hooks !== undefined || this.#listeners.has('failed') || this.#listeners.has('dead')
    if (thrown !== undefined && !isHeard) this.#unheardErrors.print(this.#name, thrown.error, performance.now())
    const error =
      thrown === undefined ? (message[internal.attempt].failure ?? 'the handler gave no reason') : thrown.error
    this.#whenStored(message, () => {
      const event = isDead ? 'dead' : 'failed'
      if (this.#listeners.has(event) && !message[internal.attempt].held.isDying)
        this.#listeners.tell(event, { message, error: asError(error) })
    })
  }

  /** Calls `tell` when the broker has stored the outcome. If that does not count, the listeners hear why. */
  #whenStored(message: GroupMessage<T>, tell: () => void): void {
    const count = () => {
      this.#storingCount--
      if (!this.#isClosing) this.#expectDrained()
    }
    if (this.#listeners.has('drained')) {
      this.#storingCount++
      message[internal.attempt].stored.then(count, count)
    }
    message[internal.attempt].stored.then(tell, (error: GomqError) => {
      if (error.code === 'JOB_CANCELLED') this.#listeners.tell('cancelled', { message })
      else if (message[internal.attempt].lostBy === undefined) this.#listeners.tell('lost', { message, error })
    })
  }

  #emitIfLost(message: GroupMessage<T>): void {
    const tell = () => {
      if (message[internal.attempt].lostBy !== undefined && message[internal.attempt].cancelledBy === undefined)
        this.#listeners.tell('lost', { message, error: message[internal.attempt].lostBy })
    }
    message.signal.addEventListener('abort', tell, { once: true })
  }
}
