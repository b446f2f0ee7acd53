import { pathToFileURL } from 'node:url'
import { Worker, type WorkerOptions } from 'node:worker_threads'
import { GomqError, type PackedResult } from '@gomq/protocol'
import { crc32 } from '@gomq/protocol/node'
import { THREAD_PROGRAM } from '#thread-program'
import { reassigned } from '../../session/groups/message-losses.js'
import type { GroupMessage } from '../groups/group-message.js'
import { afterOwnTime } from '../groups/job-saves.js'
import { warnOfLateCharge } from '../groups/late-charge.js'
import { markRefused } from '../groups/refused-saves.js'
import { followUps } from '../jobs/follow-ups.js'
import type { TrackedJob } from '../jobs/tracked-job.js'
import * as internal from '../member-keys.js'
import type { QueueJob } from '../queues/queue-job.js'
import type { ReplyOptions } from '../subscribing/message.js'
import { asError, reasonOf } from '../thrown-value.js'
import { after } from '../timer.js'
import { SharedProgress } from './shared-progress.js'
import {
  errorFrom,
  type FromThread,
  type MessageMethod,
  type PlainError,
  plainError,
  type ThreadCall,
  type ThreadData,
  type ToThread,
  type WorkExtras,
} from './thread-messages.js'

/** Milliseconds that a handler has to end after its signal has fired. Then the thread is terminated. */
const STOPPING_MS = 1_000

/** Milliseconds between two readings of a handler's progress. */
const PROGRESS_READ_MS = 10

/** The message that the thread is working on. */
interface Work {
  readonly id: number
  readonly message: GroupMessage
  readonly tracked: TrackedJob | undefined
  resolve(result: unknown): void
  reject(error: unknown): void
}

const packedResults = new WeakMap<GroupMessage, PackedResult>()

/** What the handler has returned for a job. It is encoded in the thread, because a copy of it could differ. */
export function packedInThread(message: GroupMessage): PackedResult | undefined {
  return packedResults.get(message)
}

/** The handler's file cannot be loaded. The code is INVALID_ARGUMENT. */
export class UnusableHandler extends GomqError {
  /** @ignore */
  constructor(path: string, cause: unknown) {
    super('INVALID_ARGUMENT', `the handler's file ${path} cannot be loaded: ${reasonOf(cause)}`, { cause })
  }
}

/**
 * A thread that has loaded the handler's file and works on one message at a time. It does not keep the process alive.
 */
export class HandlerThread {
  readonly #path: string
  readonly #thread: Worker
  /** Settles when the file is loaded. */
  readonly #ready: Promise<void>
  #becomeReady!: { resolve(): void; reject(error: UnusableHandler): void }
  #work: Work | undefined
  #lastId = 0
  readonly #startedId = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT))
  readonly #progress = new SharedProgress()
  /** True from loading the file until {@link end}. If the thread then exits between messages, a warning is emitted. */
  #isIdle = false
  #hasEnded = false

  constructor(path: string) {
    this.#path = path
    this.#ready = new Promise((resolve, reject) => (this.#becomeReady = { resolve, reject }))
    this.#ready.catch(() => {})
    // A thread inherits the flags of Node.js. Flags that say how to load the program's own source must not apply to it.
    const isWithoutFlags = process.execArgv.some((flag) => flag.startsWith('--input-type'))
    const workerData: ThreadData = {
      file: pathToFileURL(path).href,
      startedId: this.#startedId,
      progress: this.#progress.buffer,
    }
    this.#thread = startThread({ workerData, ...(isWithoutFlags && { execArgv: [] }) })
    this.#thread.unref()
    this.#thread.on('message', (message: FromThread) => this.#handleMessage(message))
    this.#thread.on('error', (error: Error) => this.#handleEnd(error))
    this.#thread.on('exit', (code) => this.#handleEnd(new Error(`the thread of ${path} ended with code ${code}`)))
  }

  get hasEnded(): boolean {
    return this.#hasEnded
  }

  /** Whether the thread has ended without calling the handler for its last message. */
  get hasEndedBeforeWork(): boolean {
    return this.#hasEnded && Atomics.load(this.#startedId, 0) !== (this.#lastId | 0)
  }

  /**
   * Resolves when the file is loaded.
   *
   * @throws UnusableHandler
   */
  get ready(): Promise<void> {
    return this.#ready
  }

  /**
   * Runs the handler for a message. Rejects with the handler's error, or with the error that ended the thread. If the
   * handler does not stop after its signal has fired, the thread is terminated, unless the worker still waits for it.
   *
   * @throws UnusableHandler  the file cannot be loaded; nothing was done
   */
  async run(message: GroupMessage, extras: WorkExtras = {}): Promise<unknown> {
    await this.#ready
    const { signal } = message
    signal.throwIfAborted()
    const batch = message[internal.toBatch](crc32)
    const id = ++this.#lastId
    // The thread may have ended while the message was checked.
    if (this.#hasEnded) throw new Error(`the thread of ${this.#path} has ended`)
    let stopTimer: (() => void) | undefined
    const saves = () => [message[internal.attempt].saves]
    const abort = () => {
      this.#send({ kind: 'abort', id, reason: plainError(signal.reason) })
      if (!message[internal.attempt].stop.isAwaited) stopTimer = afterOwnTime(STOPPING_MS, saves, () => void this.end())
    }
    signal.addEventListener('abort', abort)
    try {
      return await new Promise((resolve, reject) => {
        const tracked = followUps.running
        const running = tracked && { group: tracked.group, offsets: tracked.offsets, priority: tracked.priority }
        this.#work = { id, message, tracked, resolve, reject }
        const { attempt, [internal.parsesJson]: parsesJson } = message
        const { traits, resultBytesMax } = message[internal.attempt]
        this.#send({ kind: 'work', id, attempt, traits, parsesJson, resultBytesMax, batch, running, ...extras }, [
          batch.buffer as ArrayBuffer,
        ])
      })
    } finally {
      this.#work = undefined
      stopTimer?.()
      signal.removeEventListener('abort', abort)
    }
  }

  /** Terminates the thread, even if it is computing. Safe to call again. */
  async end(): Promise<void> {
    this.#isIdle = false
    await this.#thread.terminate()
  }

  #send(message: ToThread, transferred: ArrayBuffer[] = []): void {
    this.#thread.postMessage(message, transferred)
  }

  #handleMessage(message: FromThread): void {
    const work = this.#work
    if (message.kind === 'ready') {
      this.#isIdle = true
      this.#becomeReady.resolve()
    } else if (message.kind === 'unusable') {
      this.#hasEnded = true
      this.#becomeReady.reject(new UnusableHandler(this.#path, errorFrom(message.error)))
      void this.end()
    } else if (message.kind === 'call') void this.#answer(message)
    else if (message.kind === 'progress') this.#readProgressSoon()
    else if (work?.id !== message.id) {
      if (message.kind === 'charge') warnOfLateCharge()
    } else if (message.kind === 'charge') work.message[internal.attempt].charge(message.cost)
    else if (message.kind === 'log') work.message[internal.attempt].log(message.line)
    else if (message.kind === 'promoted') work.tracked?.handlePromoted()
    else if (message.kind === 'threw') {
      const error = errorFrom(message.error)
      if (message.isRefusedSave) markRefused(work.message[internal.attempt], error)
      work.reject(error)
    } else {
      if (message.packed !== undefined) packedResults.set(work.message, message.packed)
      work.resolve(message.result)
    }
  }

  #readProgressSoon(): void {
    after(PROGRESS_READ_MS, () => {
      const progress = this.#progress.read()
      if (progress === undefined && !this.#hasEnded) this.#readProgressSoon()
      else if (this.#work !== undefined && progress?.id === (this.#work.id | 0))
        this.#work.message[internal.attempt].progress(progress.value)
    })
  }

  async #answer({ id, call, method, argument }: ThreadCall): Promise<void> {
    const answer: { result?: unknown; error?: PlainError } = {}
    try {
      if (this.#work?.id !== id) throw reassigned('its handler has ended')
      const { message, tracked } = this.#work
      const run = () => callMethod(message, method, argument)
      // The children of a suspension are follow-up jobs.
      answer.result = await (tracked ? followUps.track(tracked, run) : run())
    } catch (error) {
      answer.error = plainError(error)
    }
    this.#send({ kind: 'answer', call, ...answer })
  }

  #handleEnd(error: Error): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#becomeReady.reject(new UnusableHandler(this.#path, error))
    if (this.#work !== undefined) this.#work.reject(error)
    else if (this.#isIdle)
      process.emitWarning(
        `the thread of ${this.#path} ended between two messages: ${asError(error).stack}`,
        'GomqWarning',
      )
  }
}

/** Starts `thread-main.ts` from its text, because a bundler would leave a file behind. */
function startThread(options: WorkerOptions): Worker {
  // Bun takes no long URL. Node.js needs one, because it ignores `--import` for a thread with `eval`.
  if ('bun' in process.versions) return new Worker(THREAD_PROGRAM, { ...options, eval: true })
  return new Worker(new URL(`data:text/javascript;base64,${Buffer.from(THREAD_PROGRAM).toString('base64')}`), options)
}

/** Calls a method of the message for the thread. */
function callMethod(message: GroupMessage, method: MessageMethod, argument: unknown): unknown {
  const attempt = message[internal.attempt]
  if (method === 'fail') {
    const { kind, delayMs, error } = argument as { kind: 'retry' | 'dead'; delayMs: number | null; error?: PlainError }
    return attempt.fail(kind, delayMs, error && errorFrom(error))
  }
  if (method === 'handleRefusedSave') return attempt.handleRefusedSave()
  if (method === 'suspend') return attempt.suspend(...(argument as [never, never]))
  if (method === 'saveWith') return (message as QueueJob)[internal.saveWith](argument as never, true)
  if (method !== 'reply') return attempt[method](argument as never)
  const { value, options } = argument as { value: unknown; options: ReplyOptions }
  return message.reply(value, options)
}
