import type { FailureDetails, SettleOutcome, SettlePacket } from '../packets/group.js'

/** What a worker knows about the error that has ended an attempt. */
export interface AttemptError {
  /** For the dead letter; null: the worker gives none. */
  readonly reason: string | null
  readonly details?: FailureDetails | undefined
  /** Whether it is a refusal for lack of memory or disk space, or was caused by one; undefined: not known. */
  readonly lacksRoom?: boolean | undefined
}

/** The attempt has failed. `retry`: another one follows, if one is left. `dead`: none follows. */
export interface FailedOutcome extends AttemptError {
  readonly kind: 'retry' | 'dead'
  /** Milliseconds until the next attempt; null: as the group's settings say. */
  readonly delayMs: number | null
}

/** The message comes again after `delayMs` milliseconds. */
export type PostponedOutcome =
  /** The handler has asked for that. */
  | { readonly kind: 'postponed'; readonly delayMs: number }
  /** The whole tenant or group waits with it. `lacksRoom`: the message itself waits for capacity, too. */
  | {
      readonly kind: 'paused'
      readonly delayMs: number
      readonly whole: 'tenant' | 'group'
      readonly lacksRoom?: true | undefined
      /** Set by a client that has sent the pause ahead of this outcome. */
      readonly hasStarted?: true
    }
  /** The broker has refused the handler for lack of memory or disk space. It replaces the delay with its own. */
  | { readonly kind: 'waitsForCapacity'; readonly delayMs: number }

/** The message comes again at once. */
export type ReleasedOutcome =
  /** The worker had prefetched it, and no handler got it. It does not count for a rate. */
  | { readonly kind: 'unstarted' }
  /** The handler has asked for that. */
  | { readonly kind: 'released' }
  /** A closing worker has stopped the handler. The job keeps its place, and does not expire. */
  | ({ readonly kind: 'handedOver'; readonly reason: string } & AttemptError)

/** The outcomes that a SETTLE can report. */
export type ReportedOutcome = { readonly kind: 'done' } | FailedOutcome | PostponedOutcome | ReleasedOutcome

/**
 * How an attempt has ended. Only a failure uses up one of the message's attempts.
 * `suspended`: the message is done, and its job goes on later. A transaction reports that, with the job's children.
 */
export type AttemptOutcome = ReportedOutcome | { readonly kind: 'suspended' }

/** The outcomes that have no fields, so that reporting one allocates nothing. */
export const OUTCOMES: { readonly [Kind in 'done' | 'suspended' | 'unstarted' | 'released']: { readonly kind: Kind } } =
  {
    done: { kind: 'done' },
    suspended: { kind: 'suspended' },
    unstarted: { kind: 'unstarted' },
    released: { kind: 'released' },
  }

/** The fields of a SETTLE that hold the outcome. */
export type OutcomeFields = Pick<
  SettlePacket,
  'outcome' | 'delayMs' | 'reason' | 'details' | 'pauses' | 'lacksRoom' | 'isUnstarted'
>

/** Whether the outcome reports a failure. It uses up an attempt, unless the broker finds that it lacked capacity. */
export function isFailure(outcome: AttemptOutcome): outcome is FailedOutcome {
  return outcome.kind === 'retry' || outcome.kind === 'dead'
}

/** Whether the message comes again at once, and the attempt does not count. */
export function isRelease(outcome: AttemptOutcome): outcome is ReleasedOutcome {
  return outcome.kind === 'unstarted' || outcome.kind === 'released' || outcome.kind === 'handedOver'
}

/** Whether the message comes again after a delay, and the attempt does not count. */
export function isPostponed(outcome: AttemptOutcome): outcome is PostponedOutcome {
  return outcome.kind === 'postponed' || outcome.kind === 'paused' || outcome.kind === 'waitsForCapacity'
}

/** The word for the outcome in a SETTLE, over HTTP, and in the stored end of a lease. */
export function settleOutcomeOf(outcome: AttemptOutcome): SettleOutcome {
  if (isRelease(outcome) || isPostponed(outcome)) return 'returned'
  return outcome.kind === 'suspended' ? 'done' : outcome.kind
}

/** Reads the outcome of a SETTLE. Fields that mean nothing for it are ignored. */
export function decodeOutcome(fields: OutcomeFields): ReportedOutcome {
  const { outcome, delayMs, reason, pauses } = fields
  if (outcome === 'done') return OUTCOMES.done
  const details = fields.details ?? undefined
  const lacksRoom = fields.lacksRoom ?? undefined
  if (outcome !== 'returned') return { kind: outcome, delayMs, reason, details, lacksRoom }
  if (delayMs === null) {
    if (fields.isUnstarted) return OUTCOMES.unstarted
    return reason === null ? OUTCOMES.released : { kind: 'handedOver', reason, details, lacksRoom }
  }
  if (pauses != null) return { kind: 'paused', delayMs, whole: pauses, lacksRoom: lacksRoom || undefined }
  return { kind: lacksRoom ? 'waitsForCapacity' : 'postponed', delayMs }
}

/** The inverse of {@link decodeOutcome}. */
export function encodeOutcome(outcome: ReportedOutcome): OutcomeFields {
  const plain = { outcome: settleOutcomeOf(outcome), delayMs: null, reason: null }
  switch (outcome.kind) {
    case 'done':
    case 'released':
      return plain
    case 'unstarted':
      return { ...plain, isUnstarted: true }
    case 'retry':
    case 'dead':
      return { ...plain, delayMs: outcome.delayMs, ...errorOf(outcome) }
    case 'handedOver':
      return { ...plain, ...errorOf(outcome) }
    case 'postponed':
      return { ...plain, delayMs: outcome.delayMs }
    case 'paused':
      return { ...plain, delayMs: outcome.delayMs, pauses: outcome.whole, lacksRoom: outcome.lacksRoom }
    case 'waitsForCapacity':
      return { ...plain, delayMs: outcome.delayMs, lacksRoom: true }
  }
}

function errorOf({ reason, details, lacksRoom }: AttemptError): AttemptError {
  return { reason, details, lacksRoom }
}
