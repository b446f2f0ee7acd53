import type { SettlePacket } from '@gomq/protocol'
import { NO_ROOM_FOR_JOBS } from '@gomq/protocol/internal'
import type { JobPort } from '../job-port.js'
import type { Failure } from './failure-queue.js'

const [WAIT_MS_MIN, WAIT_MS_MAX] = [2_000, 300_000]

/** Postpones the messages of a group whose handlers have found no room for a job. */
export class CapacityWaits {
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
    const { cause, details, isFinal, delayMs, atMs } = failure
    if (!failure.lacksRoom) return failure
    if (isLast || isFinal || delayMs !== null) {
      const causes = details?.causes ? asPast(details.causes) : null
      return { ...failure, cause: asPast(cause), details: details && { ...details, causes } }
    }
    this.#sinceMs ??= atMs
    const waitMs = Math.min(Math.max(atMs - this.#sinceMs, WAIT_MS_MIN), WAIT_MS_MAX)
    return { ...failure, reason: 'noRoom', delayMs: waitMs }
  }
}

/** Whether a worker reports a refused job. Up to 0.6.0 workers send only the text, which any error may quote. */
export function reportsNoRoom(
  { lacksRoom, reason, details }: Pick<SettlePacket, 'lacksRoom' | 'reason' | 'details'>,
  jobs: Pick<JobPort, 'isRefusing'>,
): boolean {
  return lacksRoom ?? ([reason, details?.causes].some((text) => text?.includes(NO_ROOM_FOR_JOBS)) && jobs.isRefusing())
}

/** A parent may throw the stored error of its dead child. A worker of 0.6.0 would postpone that parent for ever. */
function asPast(text: string): string {
  return text.replaceAll(NO_ROOM_FOR_JOBS, 'there was no room for more jobs')
}
