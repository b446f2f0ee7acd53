import type { ProgressPacket } from '@gomq/protocol'
import { JOB_LOG_LINES_MAX } from '@gomq/protocol'
import { JOB_PROGRESS_MS } from '../limits.js'

/** The part of a held message that concerns its progress. */
interface Reported {
  readonly offset: number
  readonly isSettled: boolean
  readonly lostBy: unknown
}

interface Report {
  value: Uint8Array
  isSent: boolean
  /** The earliest time at which the next value may be sent. */
  dueMs: number
}

/**
 * The last progress of each job that a member works on. It is sent at most once in {@link JOB_PROGRESS_MS}, and before
 * the job's outcome, because the broker keeps it.
 */
export class ProgressReports {
  readonly #reports = new Map<Reported, Report>()
  /** The lines for the logs of jobs that are not sent. Each is sent once, also before the outcome. */
  readonly #lines = new Map<Reported, string[]>()

  get isEmpty(): boolean {
    return this.#reports.size + this.#lines.size === 0
  }

  /**
   * Replaces the progress of a job.
   *
   * @returns whether nothing was sent for so long that the handler may be blocking the event loop
   */
  set(message: Reported, value: Uint8Array, nowMs: number): boolean {
    const report = this.#reports.get(message)
    if (report === undefined) {
      this.#reports.set(message, { value, isSent: false, dueMs: nowMs })
      return false
    }
    report.value = value
    report.isSent = false
    return nowMs >= report.dueMs + JOB_PROGRESS_MS
  }

  addLine(message: Reported, line: string): void {
    const lines = this.#lines.get(message) ?? []
    this.#lines.set(message, lines)
    if (lines.push(line) > JOB_LOG_LINES_MAX) lines.shift()
  }

  /** Called when the member has joined on a new connection. The broker may be another one, which knows no progress. */
  handleJoined(): void {
    for (const report of this.#reports.values()) report.isSent = false
  }

  /** Returns the values to send now, and forgets the jobs that the member no longer works on. */
  take(nowMs: number): Pick<ProgressPacket, 'offset' | 'value' | 'lines'>[] {
    const due = []
    for (const [{ offset, lostBy }, lines] of this.#lines)
      if (lostBy === undefined) due.push({ offset, value: new Uint8Array(0), lines })
    this.#lines.clear()
    for (const [message, report] of this.#reports) {
      if (message.isSettled || message.lostBy !== undefined) this.#reports.delete(message)
      if (!report.isSent && message.lostBy === undefined && (message.isSettled || nowMs >= report.dueMs)) {
        due.push({ offset: message.offset, value: report.value })
        report.isSent = true
        report.dueMs = nowMs + JOB_PROGRESS_MS
      }
    }
    return due
  }
}
