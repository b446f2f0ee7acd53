import type { FailureDetails, GomqError } from '@gomq/protocol'
import type { JobResult } from '@gomq/protocol/internal'
import { REFUSING_MS } from '../limits.js'

/** A result of at most this many bytes is always stored. The note that it was left out would take as much space. */
const SMALL_RESULT_BYTES = 128

const NO_RESULT = {
  value: null,
  code: 'DISK_FULL',
  error: "the broker's disk was nearly full when the job ended; free space there, and add the job again",
}

/**
 * Keeps the reserve of the disk free of what workers send with their outcomes. The outcomes themselves are always
 * stored, because only they let the cleaner free space.
 */
export class DiskReserve {
  /** Why publishes are refused; undefined while the disk has room. */
  noRoom: GomqError | undefined = undefined

  /** When {@link noRoom} has last ended. */
  freedMs: number = Number.NEGATIVE_INFINITY

  /** Bytes of dead letters and schedules that may still be stored. Further letters wait for room. */
  letterBytes: number = Number.POSITIVE_INFINITY

  /** Whether publishes are refused, or were a moment ago. */
  isRefusingAt(nowMs: number): boolean {
    return this.noRoom !== undefined || nowMs < this.freedMs + REFUSING_MS
  }

  /**
   * A program puts its schedules before it starts the workers that free the disk, so schedules may use spare bytes.
   * @throws GomqError DISK_FULL
   */
  bookSchedule(bytes: number): void {
    if (bytes > this.letterBytes) throw this.noRoom
    this.letterBytes -= bytes
  }

  /** The result, or a note for the job's caller that it was not stored. */
  resultToStore(result: JobResult): JobResult {
    const bytes = result.value?.byteLength ?? 0
    return this.noRoom === undefined || bytes <= SMALL_RESULT_BYTES ? result : { ...result, ...NO_RESULT }
  }

  /** The details of a failed attempt, or only its code. */
  detailsToStore(details: FailureDetails | null | undefined): FailureDetails | undefined {
    if (details == null) return undefined
    return this.noRoom === undefined ? details : { code: details.code, causes: null, stack: null }
  }
}
