// The life of a worker:
//
//     joining -> working -> closing -> leaving -> ended
//
// - joining: it asks the broker until it is a member of the group. Then `ready` resolves.
// - working: `concurrency` loops take messages (`MessageLoop`, or `BatchLoop`) and call the handler (`HandlerRunner`).
//   `HandlerOutcomes` turns the end of each call into an outcome for the broker and an event for the program.
// - closing: after `close` or its signal, it takes no more messages and waits for its handlers (`WorkerClosing`).
// - leaving: it sends the last outcomes and leaves the group. Then `done` settles. An error leads directly here.
//
// This file has the public calls, and connects those parts. The state of one message is in its `Attempt`.

import { GomqError, isOfQueue, queueOf } from '@gomq/protocol'
import { onAbort } from '../abort.js'
import type { GroupConsumer } from '../groups/group-consumer.js'
import type { GroupMessage } from '../groups/group-message.js'
import { GROUP_RULES, type GroupOptions } from '../groups/group-options.js'
import type { HookedDeliveries } from '../hooks.js'
import * as internal from '../member-keys.js'
import { CLOSE_RULES, type CloseOptions } from '../options/close-options.js'
import {
  callback,
  checkOptions,
  duration,
  integer,
  isRecord,
  optionRules,
  type RulesOf,
  refuse,
} from '../options/option-rules.js'
import type { Duration } from '../options/temporal.js'
import { CheckedFile, HANDLER_EXPECTED, type HandlerFile, isHandlerFile } from '../threads/handler-file.js'
import { HandlerThreads } from '../threads/handler-threads.js'
import { atMost } from '../timer.js'
import { endsOfBatch } from './batches/batch-ends.js'
import { BatchLoop } from './batches/batch-loop.js'
import { type BatchOptions, checkGathered, prefetchFor } from './batches/worker-batch.js'
import { DrainedEvent } from './drained-event.js'
import { EventLoopTurns } from './event-loop-turns.js'
import type { Work } from './handler-calls.js'
import { HandlerOutcomes } from './handler-outcomes.js'
import { HandlerRunner } from './handler-runner.js'
import type { LoopParts } from './loop-parts.js'
import { MessageLoop } from './message-loop.js'
import { RunningMessages } from './running-messages.js'
import { WorkerClosing } from './worker-closing.js'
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
  readonly timeoutMs?: Duration
  /**
   * Closes the worker, and aborts `message.signal` for the running handlers. The worker waits for them, and what they
   * do still counts. After the group's `ackTimeoutMs` it gives their messages to other workers, unless a handler has
   * asked for more time with `message.extend`.
   */
  readonly signal?: AbortSignal
}

/** What a queue or gomqctl changes about the events of its worker. */
interface EventRules<T> {
  /** Whether a listener for `dead` also gets jobs that die without a worker. Only one worker gets each. */
  takesDeaths: boolean
  /** Gives such a job the value that a handler would get. */
  parseDead?: (job: GroupMessage) => Promise<unknown>
  /** Whether the handler checks each job first, and calls {@link emitActive} itself. */
  checksFirst: boolean
  /** Emits `active`, once for each attempt. */
  readonly emitActive: (message: GroupMessage<T>) => void
}

/**
 * Does the work for one message, and may be async. When it returns, the message is done, and a job has the returned
 * value as its result. When it throws, the message is tried again.
 */
export type WorkHandler<T = unknown> = (message: GroupMessage<T>) => unknown

/**
 * The handler of a worker with the option `batch`. It may return an array with one item for each message, in their
 * order: the job's result, a promise of it, or an item of `Promise.allSettled`. A rejection fails only its message.
 */
export type BatchHandler<T = unknown> = (messages: GroupMessage<T>[]) => unknown

/** Milliseconds allowed for notifying the broker about messages whose handlers did not end in time. */
const LAST_WORD_MS = 250

const CONCURRENCY = integer(1, 10_000)

const workerRules: RulesOf<WorkerOptions> = optionRules<WorkerOptions & { batch?: BatchOptions }>(
  {
    ...GROUP_RULES,
    batch: { expected: 'an object such as { size: 100, waitMs: 50 }', accepts: isRecord },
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
  readonly done: Promise<void>
  /** @internal */
  readonly [internal.eventRules]: EventRules<T> = {
    takesDeaths: true,
    checksFirst: false,
    emitActive: (message) => {
      const { held } = message[internal.attempt]
      if (!this.#listeners.has('active') || this.#announced.has(held)) return
      this.#announced.add(held)
      this.#listeners.emit('active', { message })
    },
  }
  readonly #group: string
  /** The queue or group, as an error names it. */
  readonly #name: string
  readonly #batchOptions: BatchOptions | undefined
  readonly #hooks: HookedDeliveries | undefined
  /** The threads that run the handler, if it is in a file. */
  readonly #threads: HandlerThreads | undefined
  readonly #listeners = new WorkerListeners<T>()
  /** The attempts for which `active` was emitted. A failed batch may call the handler again in the same attempt. */
  readonly #announced = new WeakSet<object>()
  readonly #running = new RunningMessages<T>()
  /** Lets the event loop run between CPU-bound handlers, so that the client can still send to the broker. */
  readonly #eventLoopTurns = new EventLoopTurns()
  readonly #loops: WorkerLoops
  readonly #runner: HandlerRunner<T>
  readonly #outcomes: HandlerOutcomes<T>
  readonly #drained: DrainedEvent<T>
  readonly #closing: WorkerClosing<T>
  /** Resolves with undefined if the worker is closed before it has joined. */
  readonly #subscribing: Promise<GroupConsumer<T> | undefined>
  /** Set when the worker has joined. */
  #consumer: GroupConsumer<T> | undefined
  /** Removes the listener from the option `signal`. */
  #forgetSignal: (() => void) | undefined
  /** Stops listening for the end of the client. */
  #forgetClient: (() => void) | undefined

  /** @ignore */
  constructor(
    subscribe: (options: GroupOptions, slots?: () => number) => Promise<GroupConsumer<T>>,
    given: WorkerOptions & { readonly batch?: BatchOptions },
    handler: WorkHandler<T> | HandlerFile | CheckedFile,
    hooks?: HookedDeliveries,
  ) {
    if (typeof subscribe === 'string') throw new TypeError('a queue makes workers; write mq.queue(name).work(handler)')
    const { concurrency, timeoutMs, signal, batch, ...rest } = checkOptions(given, workerRules)
    const options = batch == null ? rest : { ...rest, prefetch: prefetchFor(batch, concurrency ?? 1, rest.prefetch) }
    const { handle, threads } = openHandler(handler, batch != null, hooks)
    const group = given?.group
    const isQueue = typeof group === 'string' && isOfQueue(group)
    this.#group = group
    this.#name = isQueue ? `queue '${queueOf(group)}'` : `group '${group}'`
    this.#batchOptions = batch ?? undefined
    this.#hooks = hooks
    this.#threads = threads
    this.#loops = new WorkerLoops(concurrency ?? 1)

    const listeners = this.#listeners
    const running = this.#running
    const ackTimeoutMs = () => this.#consumer!.settings!.ackTimeoutMs
    const closing = new WorkerClosing(running, signal?.aborted === true, {
      stopTaking: () => void this.#subscribing.then((consumer) => consumer?.stop()).catch(() => {}),
      abandon: (message) => this.#outcomes.abandonInterrupted(message),
      ackTimeoutMs,
      onDone: (listener) => void this.done.then(listener, listener),
    })
    const drained = new DrainedEvent({ isQueue, listeners, running, closing, consumer: () => this.#consumer })
    this.#closing = closing
    this.#drained = drained
    this.#outcomes = new HandlerOutcomes({ name: this.#name, hooks, listeners, closing, drained })
    this.#runner = new HandlerRunner(handle, {
      group,
      isQueue,
      timeoutMs: timeoutMs ?? Number.POSITIVE_INFINITY,
      hasThreads: threads !== undefined,
      turns: this.#eventLoopTurns,
      ackTimeoutMs,
      hasLeft: () => this.#consumer!.hasLeft,
      handlePromoted: () => this.#consumer!.handlePromoted(),
    })

    // The broker is told how many messages the handlers can have at a time.
    const slots = () => this.#loops.wanted * (batch?.size ?? 1)
    this.#subscribing = closing.hasStarted ? Promise.resolve(undefined) : this.#join(() => subscribe(options, slots))
    this.done = this.#run()
    if (signal) this.#forgetSignal = onAbort(signal, () => closing.abort(signal.reason))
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
    return this.#running.busyLoops > 0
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
    if (event === 'drained') this.#drained.scheduleFirst()
    this.#listenForDeaths()
    return () => {
      remove()
      this.#listenForDeaths()
    }
  }

  /**
   * Stops taking messages, releases those that no handler has started, and waits for the running handlers. A job goes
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
    this.#closing.begin()
    if (typeof timeoutMs === 'number' && timeoutMs !== Number.POSITIVE_INFINITY)
      this.#closing.interruptAfter(Math.max(0, timeoutMs))
    await this.done
  }

  /** Closes the worker at the end of an `await using` block. */
  [Symbol.asyncDispose](): Promise<void> {
    return this.close()
  }

  /** Joins the group. Retries after a timeout, so that a worker survives a broker outage. */
  async #join(subscribe: () => Promise<GroupConsumer<T>>): Promise<GroupConsumer<T> | undefined> {
    await this.#threads?.start()
    while (!this.#closing.hasStarted)
      try {
        this.#consumer = await subscribe()
        // A closing client does not wait for handlers.
        this.#forgetClient = this.#consumer.beforeClientEnds(() => {
          for (const message of this.#running.slots) message?.[internal.attempt].reportDecision()
        })
        this.#listenForDeaths()
        this.#drained.scheduleFirst()
        return this.#consumer
      } catch (error) {
        const { code } = GomqError.from(error)
        // The program has closed the client.
        if (code === 'CLOSED') return undefined
        if (code !== 'TIMEOUT') throw error
      }
    return undefined
  }

  /** Works until the loops have ended or their handlers are abandoned. Then leaves the group. */
  async #run(): Promise<void> {
    try {
      const working = this.#subscribing.then((consumer) => consumer && this.#runLoops(consumer))
      await Promise.race([working, this.#closing.abandoned])
    } catch (cause) {
      const { code, message } = GomqError.from(cause)
      const error = new GomqError(code, `the worker of ${this.#name} has ended: ${message}`, { cause })
      this.#listeners.emit('error', error)
      throw error
    } finally {
      this.#forgetSignal?.()
      this.#forgetClient?.()
      this.#runner.calls.close()
      this.#drained.cancel()
      const leaving = this.#subscribing.then((consumer) => consumer?.close()).catch(() => {})
      await Promise.race([leaving, this.#closing.abandoned.then(() => atMost(LAST_WORD_MS, leaving))])
      await this.#threads?.close()
    }
  }

  /** Settles when all loops have ended, or one has thrown. */
  #runLoops(consumer: GroupConsumer<T>): Promise<void> {
    const parts: LoopParts<T> = {
      group: this.#group,
      consumer,
      loops: this.#loops,
      running: this.#running,
      closing: this.#closing,
      turns: this.#eventLoopTurns,
      runner: this.#runner,
      threads: this.#threads,
      hooks: this.#hooks,
      outcomes: this.#outcomes,
      drained: this.#drained,
      announce: (message) => {
        const rules = this[internal.eventRules]
        if (!rules.checksFirst) rules.emitActive(message)
      },
    }
    if (this.#batchOptions === undefined) {
      const messages = new MessageLoop(parts)
      return this.#loops.run((loop) => messages.run(loop))
    }
    const batches = new BatchLoop(parts, this.#batchOptions)
    return this.#loops.run(async (loop) => batches.run(loop))
  }

  /** While `dead` has a listener, asks the broker for the jobs that die without a worker, as after a crash. */
  #listenForDeaths(): void {
    const listeners = this.#listeners
    const rules = this[internal.eventRules]
    const emit: WorkerEvents<T>['dead'] = async (info) => {
      // A value that does not match the schema stays as it is.
      if (rules.parseDead !== undefined) await rules.parseDead(info.message).catch(() => {})
      listeners.emit('dead', info)
    }
    this.#consumer?.onDeath(rules.takesDeaths && listeners.has('dead') ? emit : undefined)
  }
}

/**
 * The function to call with each message or batch. For a handler in a file, it passes the message to a thread.
 * @throws GomqError INVALID_ARGUMENT  the handler is neither a function nor a file, or a file would get a batch
 */
function openHandler<T>(
  handler: WorkHandler<T> | HandlerFile | CheckedFile,
  hasBatches: boolean,
  hooks: HookedDeliveries | undefined,
): { readonly handle: (work: Work<T>) => unknown; readonly threads?: HandlerThreads } {
  if (handler instanceof CheckedFile || isHandlerFile(handler)) {
    if (hasBatches) refuse('the handler', handler, 'a function, because a handler in a file cannot get a batch')
    const { file, check } = handler instanceof CheckedFile ? handler : { file: handler, check: undefined }
    const threads = new HandlerThreads(file, check)
    const handle = (work: Work<T>) =>
      threads.run(work as GroupMessage<T>, hooks?.threadHeaders(work as GroupMessage<T>))
    return { handle, threads }
  }
  if (!callback.accepts(handler)) refuse('the handler', handler, HANDLER_EXPECTED)
  const handle = handler as (work: Work<T>) => unknown
  return { handle: hasBatches ? (work) => endsOfBatch(work as GroupMessage<T>[], handle) : handle }
}

/** Leaves the jobs that die without a worker to the `dead` listeners of other workers. Call it before `on('dead')`. */
export function leaveDeathsToOthers<T>(worker: Worker<T>): void {
  worker[internal.eventRules].takesDeaths = false
}
