import { clearInterval, setInterval } from '@gomq/protocol/node'
import type { GroupMessage } from '../groups/group-message.js'
import { type HandlerFile, handlerPath, type MessageCheck } from './handler-file.js'
import { HandlerThread } from './handler-thread.js'
import type { WorkExtras } from './thread-messages.js'

/** A thread ends if it gets no message between two checks, which are this many ms apart. */
const CHECK_MS = 15_000

/** The threads of a worker whose handler is in a file: one for each message that it works on at a time. */
export class HandlerThreads {
  readonly #path: string
  readonly #check: MessageCheck | undefined
  readonly #all = new Set<HandlerThread>()
  /** The thread that has worked last comes last, and is taken first. */
  readonly #idle: HandlerThread[] = []
  /** So many of the first idle threads were not taken since the last check. */
  #unusedCount = 0
  /** The callers of {@link reserve} that have no thread yet. At least as many threads are starting. */
  readonly #waiting: { resolve(thread: HandlerThread): void; reject(error: unknown): void }[] = []
  #startingCount = 0
  #timer: NodeJS.Timeout | undefined

  /** @throws GomqError INVALID_ARGUMENT  the file does not exist */
  constructor(file: HandlerFile, check?: MessageCheck) {
    this.#check = check
    this.#path = handlerPath(file)
  }

  /** Whether no thread runs or starts. */
  get isEmpty(): boolean {
    return [...this.#all].every(({ hasEnded }) => hasEnded)
  }

  /** Starts the first thread. @throws GomqError INVALID_ARGUMENT  the file cannot be loaded */
  async start(): Promise<void> {
    this.#timer = setInterval(() => this.endUnused(), CHECK_MS).unref()
    const free = await this.reserve()
    free()
  }

  /**
   * Takes a thread that has loaded the file, and starts one if necessary. The callers get threads in their order,
   * whichever is free first.
   *
   * @returns a function that frees the thread for the next call of {@link run}
   * @throws GomqError INVALID_ARGUMENT  the file cannot be loaded
   */
  async reserve(): Promise<() => void> {
    const thread = this.#takeIdle() ?? (await this.#waitForThread())
    return () => void this.#idle.push(thread)
  }

  /**
   * Runs the handler for a message, see {@link HandlerThread.run}. If what an earlier message has left behind ends the
   * thread before the handler is called, a new thread takes over.
   */
  async run(message: GroupMessage, traceHeaders?: WorkExtras['traceHeaders']): Promise<unknown> {
    // The thread is taken before the check, so that no other message takes it meanwhile.
    let thread = this.#takeIdle() ?? this.#add()
    try {
      const checked = this.#check && (await this.#check(message))
      if (this.#check !== undefined && checked === undefined) return undefined
      const extras = { traceHeaders, checked: checked && { value: checked.value } }
      try {
        return await thread.run(message, extras)
      } catch (error) {
        if (!thread.hasEndedBeforeWork || message.signal.aborted) throw error
        this.#all.delete(thread)
        thread = this.#add()
        return await thread.run(message, extras)
      }
    } finally {
      if (!thread.hasEnded) this.#free(thread)
      else this.#all.delete(thread)
    }
  }

  /** Ends the threads that have had no message since the last call. One stays, so that a message need not wait. */
  endUnused(): void {
    for (const thread of this.#idle.splice(0, Math.min(this.#unusedCount, this.#all.size - 1))) {
      this.#all.delete(thread)
      void thread.end()
    }
    this.#unusedCount = this.#idle.length
  }

  async close(): Promise<void> {
    clearInterval(this.#timer)
    await Promise.all([...this.#all].map((thread) => thread.end()))
  }

  #waitForThread(): Promise<HandlerThread> {
    return new Promise((resolve, reject) => {
      if (this.#waiting.push({ resolve, reject }) > this.#startingCount) void this.#startThread()
    })
  }

  async #startThread(): Promise<void> {
    let thread: HandlerThread | undefined
    this.#startingCount++
    try {
      thread = this.#add()
      await thread.ready
      this.#free(thread)
    } catch (error) {
      this.#all.delete(thread!)
      if (this.#waiting.length >= this.#startingCount) this.#waiting.pop()!.reject(error)
    }
    this.#startingCount--
  }

  #free(thread: HandlerThread): void {
    if (this.#waiting.length === 0) this.#idle.push(thread)
    else this.#waiting.shift()!.resolve(thread)
  }

  #add(): HandlerThread {
    const thread = new HandlerThread(this.#path)
    this.#all.add(thread)
    return thread
  }

  /** Takes an idle thread. Drops threads that have ended in the meantime. */
  #takeIdle(): HandlerThread | undefined {
    for (let thread = this.#idle.pop(); thread !== undefined; thread = this.#idle.pop()) {
      this.#unusedCount = Math.min(this.#unusedCount, this.#idle.length)
      if (!thread.hasEnded) return thread
      this.#all.delete(thread)
    }
    return undefined
  }
}
