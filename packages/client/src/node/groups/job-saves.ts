import { performance } from 'node:perf_hooks'
import { GomqError } from '@gomq/protocol'
import { lacksRoom } from '../jobs/follow-ups.js'
import { after, atMost } from '../timer.js'

/** Milliseconds between two tries of a save. A save that takes as long has stalled. */
const RETRY_MS = 250

/** How often a save is sent again if the broker denies a job that the worker has. Its claim may be on its way. */
const DENIALS_MAX = 20

/** What {@link JobSaves} needs to know of the attempt. */
export interface SavingAttempt {
  /** Why the handler can no longer save; undefined: it can. */
  refusal(): GomqError | undefined
  /** Why the job was taken from the worker, or cancelled. */
  loss(): GomqError | undefined
  isSettled(): boolean
}

/** The saves and reads of one call of a handler. Each outlasts the broker's trouble while the handler has its job. */
export class JobSaves {
  readonly #attempt: SavingAttempt
  /** The numbers of the saves that are neither stored nor refused. */
  readonly #open = new Set<number>()
  #count = 0
  #newestStored = 0
  #pending: Promise<unknown> | undefined
  #lastEndMs = 0
  #stalledMs = 0

  constructor(attempt: SavingAttempt) {
    this.#attempt = attempt
  }

  /** Resolves when all saves and reads so far have ended; undefined: they have. */
  get pending(): Promise<unknown> | undefined {
    return this.#pending
  }

  /** Total time of the stalled saves and reads that have ended. */
  get stalledMs(): number {
    return this.#stalledMs
  }

  /** Sends at once, so that the job's outcome cannot pass the save. Saves end in the order of the calls. */
  async save(send: () => Promise<unknown>): Promise<undefined> {
    const number = ++this.#count
    this.#open.add(number)
    await this.#inOrder(this.#store(number, send).finally(() => this.#open.delete(number)))
  }

  /** Repeats a request that changes nothing until the broker answers, or the attempt is over. */
  read<T>(ask: () => Promise<T>): Promise<T> {
    return this.#inOrder(this.#repeat(ask))
  }

  /**
   * Repeats a write of output until it is stored or refused. Unlike a save, no later one replaces it.
   * @param waitsForDisk  true for steps, whose work a failed attempt would repeat
   */
  write(send: () => Promise<unknown>, waitsForDisk: boolean): Promise<void> {
    return this.#inOrder(this.#write(send, waitsForDisk))
  }

  /** Counts the time of another call of the handler, if it stalls. @returns a function that ends the call */
  excuse(): () => void {
    const { promise, resolve } = Promise.withResolvers<void>()
    void this.#inOrder(promise)
    return () => resolve()
  }

  /** Lets a call end after the earlier ones, and counts its time if it stalls. */
  async #inOrder<T>(call: Promise<T>): Promise<T> {
    const startMs = performance.now()
    const end = () => {
      const fromMs = Math.max(startMs, this.#lastEndMs)
      this.#lastEndMs = performance.now()
      if (this.#lastEndMs - fromMs >= RETRY_MS) this.#stalledMs += this.#lastEndMs - fromMs
      if (this.#pending === pending) this.#pending = undefined
    }
    const earlier = this.#pending
    const pending: Promise<unknown> = (earlier === undefined ? call : Promise.allSettled([earlier, call])).then(
      end,
      end,
    )
    this.#pending = pending
    await pending
    return await call
  }

  async #repeat<T>(ask: () => Promise<T>): Promise<T> {
    for (;;) {
      try {
        return await ask()
      } catch (error) {
        if (!GomqError.from(error).retriable) throw error
        if (this.#attempt.isSettled() || this.#attempt.refusal() !== undefined) throw this.#attempt.loss() ?? error
        await new Promise<void>((resolve) => after(RETRY_MS, resolve))
      }
    }
  }

  async #store(number: number, send: () => Promise<unknown>): Promise<void> {
    for (let denials = 0; this.#newestStored < number;) {
      const refusal = this.#attempt.refusal()
      if (refusal !== undefined) throw refusal
      try {
        await this.#unlessLost(send())
        this.#newestStored = Math.max(this.#newestStored, number)
      } catch (error) {
        const { code, retriable } = GomqError.from(error)
        const mayBeClaimed = code === 'MESSAGE_REASSIGNED' && denials++ < (this.#attempt.isSettled() ? 1 : DENIALS_MAX)
        // Saves that were not awaited pile up in an outage.
        const isCrowded = code === 'LIMIT_EXCEEDED' && !lacksRoom(error)
        const loss = this.#attempt.loss()
        if (loss !== undefined || !(retriable || isCrowded || mayBeClaimed))
          throw loss ?? this.#attempt.refusal() ?? error
        // An older value must not replace a newer one.
        do await new Promise<void>((resolve) => after(RETRY_MS, resolve))
        while (this.#hasOpenAfter(number) && this.#newestStored < number)
      }
    }
  }

  async #write(send: () => Promise<unknown>, waitsForDisk: boolean): Promise<void> {
    for (let denials = 0; this.#attempt.loss() === undefined;) {
      try {
        return await this.#unlessLost(send())
      } catch (error) {
        const { code, retriable } = GomqError.from(error)
        // Only jobs that end free a full disk, so they must not wait for it.
        const mayPass =
          code === 'MESSAGE_REASSIGNED' ? denials++ < DENIALS_MAX : retriable && (waitsForDisk || code !== 'DISK_FULL')
        if (!mayPass || this.#attempt.isSettled() || this.#attempt.loss()) throw this.#attempt.loss() ?? error
        await new Promise<void>((resolve) => after(RETRY_MS, resolve))
      }
    }
    throw this.#attempt.loss()
  }

  #hasOpenAfter(number: number): boolean {
    for (let later = number + 1; later <= this.#count; later++) if (this.#open.has(later)) return true
    return false
  }

  async #unlessLost(answer: Promise<unknown>): Promise<void> {
    while (!(await atMost(RETRY_MS, answer))) if (this.#attempt.loss() !== undefined) throw this.#attempt.loss()
    await answer
  }
}

/**
 * Like `after`, for the time that a handler has. Stalled calls do not count, because they are the broker's fault.
 * @param savesOf  the saves of each of the handler's jobs; undefined before the first
 */
export function afterOwnTime(ms: number, savesOf: () => (JobSaves | undefined)[], listener: () => void): () => void {
  const stalls = () => savesOf().map((saves) => saves?.stalledMs ?? 0)
  const [endMs, earlier] = [performance.now() + ms, stalls()]
  let isStopped = false
  const poll = async () => {
    const pending = savesOf().flatMap((saves) => saves?.pending ?? [])
    if (pending.length > 0) await Promise.all(pending)
    if (isStopped) return
    const stalledMs = Math.max(...stalls().map((each, i) => each - earlier[i]!))
    const leftMs = endMs + stalledMs - performance.now()
    if (stalledMs > 0 && leftMs > 0) stopTimer = after(leftMs, poll)
    else listener()
  }
  let stopTimer = after(ms, poll)
  return () => {
    isStopped = true
    stopTimer()
  }
}
