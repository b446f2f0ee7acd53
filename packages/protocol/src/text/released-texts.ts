// Every released text by which GoMQ decides something. Released programs write or read these texts, so they never
// change. Add none: give a new case an error code or a field. `released-texts.test.ts` pins each text.
//
// These texts are read by code that has its own copy:
//
//     text                                    written by                    read by
//     JOBS_FULL_TEXT                        the engine                    Python, to raise NoRoomError
//     "output" in a LIMIT_EXCEEDED            the engine, for job output    Python, which does not repeat that write
//     "jobs[3]: " before a refusal            the broker, for many jobs     gomqctl, to name the line of a file
//     "no broker", "did not answer"           the client                    gomqctl, to tell that no broker is there
//     "--connect", "--http"                   the client and gomqctl        gomqctl, to say where an address is from
//     CANCEL_REASONS.groupDeleted             the engine                    gomqctl, when it imports jobs
//     "the caller has left"                   the NestJS transporter        the same, which counts it as no failure
//     "CODE: message" in a refused row        the relay of an outbox        the outbox, for the state of a job

/**
 * Begins the message of a LIMIT_EXCEEDED for jobs that fit later. Workers know the refusal by it, also if it has come
 * over HTTP or from a thread, so it never changes.
 */
export const JOBS_FULL_TEXT = 'there is no room for more jobs now'

/** Whether this is the message of a refusal of jobs that fit later. One that only quotes such a refusal is not. */
export function isJobsFull(message: string): boolean {
  return message.startsWith(JOBS_FULL_TEXT)
}

/**
 * Whether a text has the code or the message of a refusal for lack of disk space. It is for errors that have lost their
 * code, such as what a program has printed.
 */
export function quotesFullDisk(text: string): boolean {
  return /\bDISK_FULL\b|the disk of (the broker|broker \S+) is (nearly )?full/.test(text)
}

/** Errors in the log from which the engine reads a fact that no field has. */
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
