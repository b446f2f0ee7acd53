/** The limits of a message: those of its group, or of its job. */
export interface AttemptLimits {
  readonly maxAttempts: number
  readonly maxInterruptions?: number | undefined
}

/** One attempt of a message. */
export interface Attempt {
  /** Counts every start, from 1. */
  readonly attempt: number
  /** How many of the earlier attempts count as interruptions, and not as failures; 0 by default. */
  readonly interruptions?: number
}

/** The number of the attempt whose failure is final, unless more are interrupted. Users see it as `maxAttempts`. */
export function lastAttemptOf({ attempt, interruptions = 0 }: Attempt, maxAttempts: number): number {
  return Math.max(attempt, maxAttempts + interruptions)
}

/** Whether the message is dead if this attempt fails. */
export function diesOfFailure(run: Attempt, { maxAttempts }: AttemptLimits): boolean {
  return run.attempt === lastAttemptOf(run, maxAttempts)
}

/** Whether the message is dead if its consumer is lost in this attempt. */
export function diesOfInterruption(attempt: Attempt, limits: AttemptLimits): boolean {
  const { maxInterruptions } = limits
  return maxInterruptions === undefined
    ? diesOfFailure(attempt, limits)
    : (attempt.interruptions ?? 0) >= maxInterruptions
}

/** Whether a message that has started must not begin again, even if its consumer is closed in good order. */
export function bearsNoInterruption(limits: AttemptLimits): boolean {
  return diesOfInterruption({ attempt: 1 }, limits)
}
