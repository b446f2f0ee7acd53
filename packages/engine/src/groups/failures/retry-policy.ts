import type { GroupSettings } from '@gomq/protocol'
import { type AttemptLimits, attemptsMaxOf, nounsOf } from '@gomq/protocol'
import type { JobsOfGroup } from '../../job-table/job-port.js'
import type { Cause, CauseText } from '../../records/causes.js'
import type { Group } from '../../state/groups/groups.js'
import type { Attempts } from './attempts.js'

type FailFastOffsets = Pick<ReadonlySet<number>, 'has'>

const ONE_ATTEMPT: AttemptLimits = { maxAttempts: 1, maxInterruptions: undefined }

/** How often a message is tried, and what is reported of its failures. */
export class RetryPolicy {
  readonly #settings: () => GroupSettings
  readonly #jobs: JobsOfGroup
  readonly #attempts: Attempts
  readonly #group: Group
  readonly #failFast: FailFastOffsets
  /** Saves parsing a redrive policy for each message. */
  #known: { readonly settings: GroupSettings; readonly attemptsMax: number } | undefined

  constructor(
    settings: () => GroupSettings,
    jobs: JobsOfGroup,
    attempts: Attempts,
    group: Group,
    failFast: FailFastOffsets,
  ) {
    this.#settings = settings
    this.#jobs = jobs
    this.#attempts = attempts
    this.#group = group
    this.#failFast = failFast
  }

  /** Those of the group, unless the message is a job with its own, or a request with `failFast`. */
  limitsOf(offset: number): AttemptLimits {
    if (this.#failFast.has(offset)) return ONE_ATTEMPT
    const settings = this.#settings()
    if (this.#known?.settings !== settings)
      this.#known = { settings, attemptsMax: attemptsMaxOf(this.#group.name, settings) }
    const own = this.#jobs.traitsAt(offset)
    return {
      maxAttempts: own?.maxAttempts ?? this.#known.attemptsMax,
      maxInterruptions: own?.maxInterruptions ?? settings.maxInterruptions,
    }
  }

  /** One of the broker's own causes, in the words of this group or queue. */
  worded(cause: CauseText): string {
    return cause(nounsOf(this.#group.name))
  }

  /** The recorded error of the last attempt, if a dead letter may contain it. */
  lastCauseOf(offset: number): Cause | undefined {
    const last = this.#group.failed.lastOf(offset, this.#attempts.failuresOf(offset))
    return last === undefined || last.isWithheld ? undefined : { cause: last.error, details: last.details }
  }
}
