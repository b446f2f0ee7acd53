import { GomqError } from '@gomq/protocol'
import { isSystemError } from '../file-system.js'
import { FULL_DISK_GRACE_MS, FULL_DISK_PAUSE_MS_MAX, FULL_DISK_PAUSE_MS_MIN, ROUND_BYTES_MAX } from '../limits.js'
import type { LogContext } from '../log-options.js'

/** Whether the operating system reports that the disk or the quota is full. */
export function isOutOfSpace(error: unknown): boolean {
  return isSystemError(error, 'ENOSPC') || isSystemError(error, 'EDQUOT')
}

/** Whether the error is the log's own DISK_FULL. ENOSPC from a sync has no such code and counts as a failed sync. */
export function isDiskFull(error: unknown): error is GomqError {
  return error instanceof GomqError && error.code === 'DISK_FULL'
}

/** The error for a full disk. `state` says what this means for the stored data. */
export function diskFull(directory: string, state: string, cause: unknown): GomqError {
  return new GomqError('DISK_FULL', `the disk of ${directory} is full; ${state}`, { cause })
}

/**
 * Awaits an operation that changes nothing if the disk is full, and turns that failure into DISK_FULL.
 * @param state  the consequence in words, for the error message
 * @throws GomqError DISK_FULL
 */
export async function orDiskFull<T>(directory: string, state: string, operation: Promise<T>): Promise<T> {
  try {
    return await operation
  } catch (error) {
    throw isOutOfSpace(error) ? diskFull(directory, `${state}; make room`, error) : error
  }
}

/**
 * Waits for space on a full disk. A failed write is repeated until it succeeds, with growing pauses up to a second.
 *
 *     write -> ENOSPC -> wait (50 ms) -> write -> ENOSPC -> wait (100 ms) ... -> write -> handleWritten
 */
export class FullDisk {
  readonly #context: LogContext
  #isWaiting = false
  #pauseMs = 0
  #roundBytesMax = ROUND_BYTES_MAX
  #leftMs = Number.POSITIVE_INFINITY

  constructor(context: LogContext) {
    this.#context = context
  }

  /**
   * Limit of the next round's size, not counting its last atomic unit. If there is little space, one batch may fit when
   * many do not.
   */
  get roundBytesMax(): number {
    return this.#roundBytesMax
  }

  /**
   * Awaits an operation that needs space on the disk, and rejects with DISK_FULL if there is none. Not for syncs:
   * ENOSPC from a sync means that written data was lost.
   */
  async needSpace(operation: Promise<void>): Promise<void> {
    await orDiskFull(this.#context.directory, 'appended data waits and is written when there is room', operation)
  }

  /**
   * Settles when it is time for the next attempt to write.
   *
   * @param error  the error of {@link needSpace}
   * @throws GomqError DISK_FULL  the log does not wait for space, or the time that {@link hurry} allows is over
   */
  async wait(error: GomqError): Promise<void> {
    const { pause, onFull } = this.#context
    if (pause === undefined || this.#leftMs <= 0)
      throw diskFull(
        this.#context.directory,
        'acknowledged data is safe, and nothing more is acknowledged; make room and start again',
        error.cause,
      )
    this.#roundBytesMax = 1
    if (!this.#isWaiting) onFull(error)
    this.#isWaiting = true
    this.#pauseMs = Math.min(FULL_DISK_PAUSE_MS_MAX, Math.max(FULL_DISK_PAUSE_MS_MIN, 2 * this.#pauseMs))
    const pauseMs = Math.min(this.#pauseMs, this.#leftMs)
    this.#leftMs -= pauseMs
    await pause(pauseMs)
  }

  /**
   * Called when a round is on disk. Raises the size limit for rounds again. The disk no longer counts as full when the
   * limit has its normal value, or when nothing is left to write.
   */
  handleWritten(isAll: boolean): void {
    if (!this.#isWaiting) return
    this.#pauseMs = 0
    this.#roundBytesMax = Math.min(ROUND_BYTES_MAX, 16 * this.#roundBytesMax)
    if (!isAll && this.#roundBytesMax < ROUND_BYTES_MAX) return
    this.#roundBytesMax = ROUND_BYTES_MAX
    this.#isWaiting = false
    this.#context.onFull(undefined)
  }

  /**
   * Limits the remaining time to wait for space to {@link FULL_DISK_GRACE_MS} in total. Calling it again changes
   * nothing.
   */
  hurry(): void {
    this.#leftMs = Math.min(this.#leftMs, FULL_DISK_GRACE_MS)
  }

  /** Removes the limit of {@link hurry}. */
  relax(): void {
    this.#leftMs = Number.POSITIVE_INFINITY
  }
}
