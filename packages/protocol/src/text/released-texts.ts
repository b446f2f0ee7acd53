// Texts that must not change, because stored data has them or programs read them. Add none: give a new case a
// code or a subcode. `released-texts.test.ts` pins each text, also those that other files write.

/**
 * Begins the message of a refusal with the subcode `JOBS_FULL`. A handler may report only the text, such as what a
 * program has printed, so the broker and the worker also look for quotes of it.
 */
export const JOBS_FULL_TEXT = 'there is no room for more jobs now'

/**
 * Whether a text has the code or the message of a refusal for lack of disk space. It is for errors that have lost their
 * code, such as what a program has printed.
 */
export function quotesFullDisk(text: string): boolean {
  return /\bDISK_FULL\b|the disk of (the broker|broker \S+) is (nearly )?full/.test(text)
}

/** Errors in stored logs from which the engine reads a fact. Their records have no field for it. */
export const STORED_ERRORS: {
  /** In the dead letter of a parent: the id and the state of the child that has failed it. */
  readonly failedChild: RegExp
  /** The beginnings of the errors that releases before 0.5.0 record for a lost member. */
  readonly lostMember: readonly string[]
  /** The error that they record for the end of a lease over HTTP. */
  readonly lapsedLease: string
} = {
  failedChild: /^its child ([0-9a-f]{24}) is (dead|cancelled)$/,
  lostMember: ['the connection to the consumer was lost', 'the consumer gave no sign of life for'],
  lapsedLease: 'its lease ended before the consumer settled or extended it',
}
