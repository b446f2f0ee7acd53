import type { FailureDetails, Nouns } from '@gomq/protocol'

/** Why a delivery has failed, or why a message becomes a dead letter. */
export interface Cause {
  readonly cause: string
  readonly details?: FailureDetails | undefined
}

/** A cause whose nouns differ between a group and a queue. */
export type CauseText = (nouns: Nouns) => string

/** The causes that the broker gives itself. They are stored, and programs compare them. */
export const CAUSES = {
  noReason: ({ consumer }: Nouns): string => `the ${consumer} gave no reason`,
  disconnected: ({ consumer }: Nouns): string => `the connection to the ${consumer} was lost`,
  notBack: ({ consumer }: Nouns): string =>
    `the connection to the ${consumer} was lost, and it did not come back in time`,
  left: ({ consumer, message }: Nouns): string => `the ${consumer} left while it worked on the ${message}`,
  leaseEnded: ({ consumer }: Nouns): string => `the ${consumer} was lost, and did not come back in time`,
  notSettled: ({ consumer }: Nouns): string => `its lease ended before the ${consumer} settled or extended it`,
  closed: ({ consumer, message }: Nouns): string => `the ${consumer} was closed while it worked on the ${message}`,
  expired: 'its time to live ended before the next attempt',
  notReadable: 'the group has other topics now, and its consumers may not read this one',
  denied: 'it is the dead letter of a message that is denied to the consumer',
  forgotten: 'the broker restarted before the cause was kept',
} as const

/** The cause for the messages of a member that has been silent for too long. */
export function silenceCause(silentMs: number): CauseText {
  return ({ consumer }) => `the ${consumer} gave no sign of life for ${Math.round(silentMs / 1000)} s`
}

/** The cause for a message that has had more attempts than its group allows now, if its error cannot be given. */
export function attemptsCause(attempts: number, maxAttempts: number): string {
  return `it has had ${attempts} attempts, and maxAttempts is ${maxAttempts}`
}
