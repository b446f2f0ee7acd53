import { readFileSync } from 'node:fs'

/** Violations of a group's guarantees, found in the members' logs. Each count must be 0. */
export interface GroupAudit {
  /** Messages that no member finished. */
  readonly lost: number
  /** Messages whose acknowledgement the broker confirmed twice. */
  readonly doneTwice: number
  /** Messages that were delivered after the broker had confirmed their acknowledgement. */
  readonly cameAgain: number
  /** Messages that were delivered before the previous message with the same key was done. */
  readonly outOfOrder: number
  /** Messages that were delivered as a first attempt after the broker had confirmed a failed attempt. */
  readonly wrongAttempts: number
}

/** The result of {@link GroupLedger.audit} if nothing went wrong. */
export const DONE_ONCE: GroupAudit = { lost: 0, doneTwice: 0, cameAgain: 0, outOfOrder: 0, wrongAttempts: 0 }

const LINE_FEED = 10
const SPACE = 32
const DIGIT_ZERO = 48

/**
 * The logs of a `GroupCrew`, by message. Messages are numbered from 0, and every `keys`-th one has the same key. Times
 * are milliseconds since the crew started.
 */
export class GroupLedger {
  /** Deliveries of all messages, including redeliveries. */
  dispatches = 0
  readonly #keys: number
  readonly #firstMs: Float64Array
  readonly #lastMs: Float64Array
  /** By message: the time of its last delivery as a first attempt, and of its first delivery as a retry. */
  readonly #lastNewMs: Float64Array
  readonly #firstRetryMs: Float64Array
  readonly #failedMs: Float64Array
  readonly #saidMs: Float64Array
  readonly #doneMs: Float64Array
  readonly #doneCounts: Uint8Array

  constructor(count: number, keys: number, files: readonly string[]) {
    this.#keys = keys
    const times = (value: number) => new Float64Array(count).fill(value)
    const [never, notYet] = [Number.NEGATIVE_INFINITY, Number.POSITIVE_INFINITY]
    this.#firstMs = times(notYet)
    this.#lastMs = times(never)
    this.#lastNewMs = times(never)
    this.#firstRetryMs = times(notYet)
    this.#failedMs = times(notYet)
    this.#saidMs = times(notYet)
    this.#doneMs = times(notYet)
    this.#doneCounts = new Uint8Array(count)
    for (const file of files) this.#read(readFileSync(file))
  }

  /** Counts what went wrong. */
  audit(): GroupAudit {
    const audit = { lost: 0, doneTwice: 0, cameAgain: 0, outOfOrder: 0, wrongAttempts: 0 }
    for (let id = 0; id < this.#firstMs.length; id++) {
      if (this.#saidMs[id] === Number.POSITIVE_INFINITY) audit.lost++
      if (this.#doneCounts[id]! > 1) audit.doneTwice++
      if (this.#lastMs[id]! > this.#doneMs[id]!) audit.cameAgain++
      if (id >= this.#keys && this.#firstMs[id]! < this.#saidMs[id - this.#keys]!) audit.outOfOrder++
      if (this.#lastNewMs[id]! > this.#failedMs[id]!) audit.wrongAttempts++
    }
    return audit
  }

  /** Milliseconds from the first delivery to the last acknowledgement that the broker confirmed. */
  spanMs(): number {
    const isTime = (ms: number) => Number.isFinite(ms)
    return this.#doneMs.filter(isTime).reduce(max, 0) - this.#firstMs.filter(isTime).reduce(min, Number.MAX_VALUE)
  }

  /**
   * How late the retries of failed messages arrived, in milliseconds, in ascending order.
   * @param delayMs  how long a message had to wait for its retry
   */
  lateness(delayMs: number): number[] {
    const late: number[] = []
    for (const [id, failedMs] of this.#failedMs.entries())
      if (failedMs !== Number.POSITIVE_INFINITY) late.push(this.#firstRetryMs[id]! - failedMs - delayMs)
    return late.sort((a, b) => a - b)
  }

  /** Reads the log of one process. A process that was killed may have left half a line at the end. */
  #read(bytes: Uint8Array): void {
    for (let at = 0; at < bytes.length;) {
      const end = bytes.indexOf(LINE_FEED, at)
      if (end < 0) return
      const kind = String.fromCharCode(bytes[at]!)
      const numbers: number[] = []
      for (let i = at + 1; i < end; i++)
        if (bytes[i] === SPACE) numbers.push(0)
        else numbers[numbers.length - 1] = 10 * numbers.at(-1)! + bytes[i]! - DIGIT_ZERO
      this.#take(kind, numbers)
      at = end + 1
    }
  }

  #take(kind: string, numbers: readonly number[]): void {
    const id = numbers[0]!
    const ms = numbers.at(-1)!
    if (kind === 'h') {
      this.dispatches++
      lower(this.#firstMs, id, ms)
      raise(this.#lastMs, id, ms)
      if (numbers[1] === 1) raise(this.#lastNewMs, id, ms)
      else lower(this.#firstRetryMs, id, ms)
    } else if (kind === 'f') lower(this.#failedMs, id, ms)
    else if (kind === 'a') lower(this.#saidMs, id, ms)
    else {
      lower(this.#doneMs, id, ms)
      this.#doneCounts[id]!++
    }
  }
}

const max = (a: number, b: number): number => Math.max(a, b)
const min = (a: number, b: number): number => Math.min(a, b)

function lower(times: Float64Array, id: number, ms: number): void {
  times[id] = Math.min(times[id]!, ms)
}

function raise(times: Float64Array, id: number, ms: number): void {
  times[id] = Math.max(times[id]!, ms)
}
