import { GROUP_ACK_TIMEOUT_MS_MAX, type ReportedOutcome, type RetryDelays, shown } from '@gomq/protocol'
import { clearTimeout, setTimeout } from '@gomq/protocol/node'
import { warnOnce } from '../options/option-rules.js'

/** The least milliseconds after which the broker ends a hold by itself. They include the sync of the outcome. */
const HOLD_MS_MIN = 5_000

/** By worker whose handler has saved after releasing a job: for how many milliseconds it holds its jobs. */
const neededMs = new WeakMap<object, number>()

/** What a {@link JobHold} needs to know of the attempt. */
interface Attempt {
  readonly worker: object
  readonly ackTimeoutMs: number
  readonly retry: RetryDelays | undefined
  /** Asks the broker to hold the job for at most `ms`. Returns what ends that. */
  hold(ms: number): (() => void) | undefined
  pendingSaves(): Promise<unknown> | undefined
}

/** Lets the next attempt of a job wait for a payload update of the handler that releases the job. */
export class JobHold {
  readonly #attempt: Attempt
  /** For how long the next attempt waits for the end of the handler. */
  readonly #ms: number
  #end: (() => void) | undefined

  constructor(attempt: Attempt) {
    this.#attempt = attempt
    this.#ms = neededMs.get(attempt.worker) ?? this.#usualMs
  }

  /** Calls `report`, under a hold if the outcome needs one. */
  around(outcome: ReportedOutcome, report: () => Promise<void>): Promise<void> {
    // A hold could cost a released or pausing job its place before the later ones.
    const isDelayed = outcome.kind === 'retry' || outcome.kind === 'postponed' || outcome.kind === 'waitsForCapacity'
    const isShort = isDelayed && (outcome.delayMs ?? this.#leastRetryMs) < this.#ms
    if (!isShort && !neededMs.has(this.#attempt.worker)) return report()
    const unhold = this.#attempt.hold(this.#ms)
    const ended = new Promise<void>((resolve) => {
      this.#end = resolve
    })
    const stored = report()
    void Promise.allSettled([stored]).then(async () => {
      // A handler that hangs must not keep the process alive after its client has closed.
      const timer = setTimeout(() => this.end(), this.#ms).unref()
      await ended
      clearTimeout(timer)
      await this.#attempt.pendingSaves()
      unhold?.()
    })
    return stored
  }

  /** Called when the handler has ended, or its time for a payload update is over. */
  end(): void {
    this.#end?.()
  }

  /** Called when the handler begins a payload update. Its worker's other handlers are likely to do the same. */
  handleSave(): void {
    this.#need(this.#usualMs)
  }

  /** Called when a payload update has come too late. The worker's holds grow, or the step could repeat for ever. */
  handleOvertaken(queue: string): void {
    if (this.#end !== undefined) this.#need(2 * this.#ms)
    warnOnce(
      `late save of ${queue}`,
      `a handler of ${shown(queue)} could not save after giving its job back, so a step runs again: the next attempt had started. From now on next attempts wait longer for this worker's handlers; call update first`,
    )
  }

  #need(ms: number): void {
    const { worker } = this.#attempt
    neededMs.set(worker, Math.min(GROUP_ACK_TIMEOUT_MS_MAX, Math.max(ms, neededMs.get(worker) ?? 0)))
  }

  get #leastRetryMs(): number {
    const { retry = { delaysMs: [0] } } = this.#attempt
    return 'delaysMs' in retry ? Math.min(...retry.delaysMs) : retry.firstMs
  }

  get #usualMs(): number {
    return Math.max(HOLD_MS_MIN, this.#attempt.ackTimeoutMs)
  }
}
