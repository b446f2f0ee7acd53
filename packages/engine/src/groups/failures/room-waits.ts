import { NO_ROOM_FOR_JOBS } from '@gomq/protocol/internal'
import type { Failure } from './failure-queue.js'

const [WAIT_MS_MIN, WAIT_MS_MAX] = [2_000, 300_000]

/** Postpones the messages of a group whose handlers have found no room for a job. */
export class RoomWaits {
  /** The first such failure since a message was last done. */
  #sinceMs: number | undefined

  /** Whether a message was postponed for lack of room, and none was done since. */
  get isStalled(): boolean {
    return this.#sinceMs !== undefined
  }

  handleDone(): void {
    this.#sinceMs = undefined
  }

  /**
   * The failure as it counts. The wait grows while nothing gets done. Otherwise postponed jobs of a long queue would
   * keep its workers from ever reaching the follow-up jobs at its end.
   *
   * @param isLast  whether the attempt is the last. Its worker takes the message for dead, so it must die
   */
  review(failure: Failure, isLast: boolean): Failure {
    const { cause, details, reason, isFinal, delayMs, atMs } = failure
    if (reason !== 'retry') return failure
    if (!cause.includes(NO_ROOM_FOR_JOBS) && !details?.causes?.includes(NO_ROOM_FOR_JOBS)) return failure
    if (isLast || isFinal || delayMs !== null) {
      const causes = details?.causes ? asPast(details.causes) : null
      return { ...failure, cause: asPast(cause), details: details && { ...details, causes } }
    }
    this.#sinceMs ??= atMs
    const waitMs = Math.min(Math.max(atMs - this.#sinceMs, WAIT_MS_MIN), WAIT_MS_MAX)
    return { ...failure, reason: 'noRoom', delayMs: waitMs }
  }
}

/** A parent may throw the stored error of its dead child. That must not postpone the parent for ever. */
function asPast(text: string): string {
  return text.replaceAll(NO_ROOM_FOR_JOBS, 'there was no room for more jobs')
}
