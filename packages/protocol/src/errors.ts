import { errorMessage } from './text/error-message.js'

/**
 * What an error code means in each interface: its number on the wire, whether a retry may help, the HTTP status, and
 * the exit code of gomqctl.
 */
export interface ErrorEntry {
  /** Number on the wire, 1 to 65,535. Never reused, even if the code is retired. */
  readonly wire: number
  /** Whether the same request may succeed later without changes. */
  readonly retriable: boolean
  readonly httpStatus: number
  /** Exit code of gomqctl (sysexits: 64 usage, 65 data, 69 down, 70 internal, 75 temporary, 77 refused, 78 config). */
  readonly exitCode: number
  /** One line for the reference documentation. */
  readonly summary: string
}

const USAGE = 64
const DATA = 65
const DOWN = 69
const INTERNAL = 70
const TEMPORARY = 75
const REFUSED = 77

function entry(wire: number, retriable: boolean, httpStatus: number, exitCode: number, summary: string): ErrorEntry {
  return { wire, retriable, httpStatus, exitCode, summary }
}

/** Code of an error. The set is closed, and all interfaces use it. */
export type ErrorCode =
  | 'UNSPECIFIED'
  | 'INTERNAL'
  | 'INVALID_ARGUMENT'
  | 'MALFORMED_FRAME'
  | 'FRAME_TOO_LARGE'
  | 'PROTOCOL_ERROR'
  | 'UNSUPPORTED_VERSION'
  | 'UNSUPPORTED_FEATURE'
  | 'CONNECT_TIMEOUT'
  | 'KEEP_ALIVE_TIMEOUT'
  | 'SESSION_TAKEN_OVER'
  | 'SLOW_CONSUMER'
  | 'SHUTTING_DOWN'
  | 'AUTH_FAILED'
  | 'NOT_AUTHORIZED'
  | 'NO_SUCH_USER'
  | 'USER_EXISTS'
  | 'INVALID_TOPIC'
  | 'INVALID_FILTER'
  | 'MESSAGE_TOO_LARGE'
  | 'MALFORMED_BATCH'
  | 'OUT_OF_SEQUENCE'
  | 'PRODUCER_FENCED'
  | 'OUTCOME_UNKNOWN'
  | 'BAD_RECORD'
  | 'LIMIT_EXCEEDED'
  | 'IDEMPOTENCY_KEY_REUSED'
  | 'TABLE_FULL'
  | 'NO_SUCH_SUBSCRIPTION'
  | 'SUBSCRIPTION_IN_USE'
  | 'OFFSET_OUT_OF_RANGE'
  | 'NO_SUCH_POLICY'
  | 'NO_SUCH_GROUP'
  | 'MESSAGE_REASSIGNED'
  | 'NO_SUCH_SCHEDULE'
  | 'NO_SUCH_JOB'
  | 'JOB_DEAD'
  | 'JOB_CANCELLED'
  | 'WRONG_JOB_STATE'
  | 'CORRUPT_BATCH'
  | 'CORRUPT_LOG'
  | 'STORAGE_FAILED'
  | 'DISK_FULL'
  | 'DATA_DIR_LOCKED'
  | 'UNSUPPORTED_FORMAT'
  | 'ERASURE_INCOMPLETE'
  | 'NOT_LEADER'
  | 'NO_LEADER'
  | 'COORDINATOR_UNAVAILABLE'
  | 'COORDINATOR_CHANGED'
  | 'UNAVAILABLE'
  | 'CONNECTION_LOST'
  | 'TIMEOUT'
  | 'ABORTED'
  | 'CLOSED'
  | 'BUFFER_FULL'
  | 'NO_RESPONDERS'
  | 'RESPONDER_FAILED'
  | 'CONFIG_INVALID'

/** All error codes with their meaning in each interface. `docs/reference/errors.md` is generated from this table. */
export const ERROR_TABLE: Readonly<Record<ErrorCode, ErrorEntry>> = {
  UNSPECIFIED: entry(1, false, 500, INTERNAL, 'A code that this version does not know; the message says more.'),
  INTERNAL: entry(2, false, 500, INTERNAL, 'A bug in GoMQ; please report it.'),
  INVALID_ARGUMENT: entry(3, false, 400, USAGE, 'A value is outside what the call allows.'),

  MALFORMED_FRAME: entry(10, false, 400, DATA, 'The bytes are not a frame of the protocol; the connection closes.'),
  FRAME_TOO_LARGE: entry(11, false, 413, DATA, 'A frame announces more bytes than the limit; the connection closes.'),
  PROTOCOL_ERROR: entry(12, false, 400, DATA, 'A packet that is not allowed here; the connection closes.'),
  UNSUPPORTED_VERSION: entry(
    13,
    false,
    400,
    DATA,
    'The client or a broker is too old, or they have no protocol version in common.',
  ),
  UNSUPPORTED_FEATURE: entry(
    14,
    false,
    400,
    DATA,
    'A feature that this broker does not have, or that its cluster cannot use yet.',
  ),
  CONNECT_TIMEOUT: entry(15, true, 408, TEMPORARY, 'No complete CONNECT in time; the connection closes.'),
  KEEP_ALIVE_TIMEOUT: entry(
    16,
    true,
    408,
    TEMPORARY,
    'The client sent nothing for 1.5 times the keep-alive; the connection closes.',
  ),
  SESSION_TAKEN_OVER: entry(
    17,
    false,
    409,
    TEMPORARY,
    'Another connection uses the same client id; the older one closes.',
  ),
  SLOW_CONSUMER: entry(18, true, 503, TEMPORARY, 'The client does not read its messages; the connection closes.'),
  SHUTTING_DOWN: entry(19, true, 503, TEMPORARY, 'The broker is stopping; connect again later.'),

  AUTH_FAILED: entry(30, false, 401, REFUSED, 'The broker does not accept the credentials.'),
  NOT_AUTHORIZED: entry(31, false, 403, REFUSED, 'The user may not do this.'),
  NO_SUCH_USER: entry(32, false, 404, DATA, 'No user, role or token has this name.'),
  USER_EXISTS: entry(33, false, 409, DATA, 'There is a user or a token with this name already.'),

  INVALID_TOPIC: entry(40, false, 400, DATA, 'Not a topic name.'),
  INVALID_FILTER: entry(41, false, 400, DATA, 'Not a topic filter.'),
  MESSAGE_TOO_LARGE: entry(42, false, 413, DATA, 'A message is larger than the limit.'),
  MALFORMED_BATCH: entry(43, false, 400, DATA, 'A record batch that breaks the format or its checksum.'),
  OUT_OF_SEQUENCE: entry(44, false, 409, DATA, 'A batch of a producer arrived before the one that it follows.'),
  PRODUCER_FENCED: entry(
    45,
    false,
    409,
    REFUSED,
    'A newer epoch or connection of the same producer is publishing, or another relay of the same outbox.',
  ),
  OUTCOME_UNKNOWN: entry(
    46,
    false,
    409,
    TEMPORARY,
    'It is not known whether the message was stored, or the change was made. The client makes it retriable if the call is safe to repeat.',
  ),
  BAD_RECORD: entry(47, false, 422, DATA, 'A record that cannot be decoded.'),
  LIMIT_EXCEEDED: entry(48, false, 429, REFUSED, 'A limit is reached; the message names it.'),
  IDEMPOTENCY_KEY_REUSED: entry(49, false, 422, DATA, 'An idempotency key came again with another request.'),
  TABLE_FULL: entry(50, true, 429, TEMPORARY, 'A table of the broker is full, so the relay of an outbox waits.'),

  NO_SUCH_SUBSCRIPTION: entry(60, false, 404, DATA, 'No such subscription.'),
  SUBSCRIPTION_IN_USE: entry(61, true, 409, TEMPORARY, 'The subscription is attached elsewhere on this connection.'),
  OFFSET_OUT_OF_RANGE: entry(62, false, 416, DATA, 'An offset outside the log.'),
  NO_SUCH_POLICY: entry(63, false, 404, DATA, 'No policy has this filter.'),
  NO_SUCH_GROUP: entry(64, false, 404, DATA, 'No group has this name.'),
  MESSAGE_REASSIGNED: entry(
    65,
    false,
    409,
    TEMPORARY,
    'This consumer no longer holds the message: it was reassigned, or is done.',
  ),
  NO_SUCH_SCHEDULE: entry(66, false, 404, DATA, 'No schedule has this name.'),
  NO_SUCH_JOB: entry(67, false, 404, DATA, 'No job has this id or name, or it is no longer kept.'),
  JOB_DEAD: entry(68, false, 422, DATA, 'The job has failed permanently, and is a dead letter.'),
  JOB_CANCELLED: entry(69, false, 409, DATA, 'The job or message was cancelled, or removed before it was done.'),
  WRONG_JOB_STATE: entry(70, false, 409, DATA, "The job's state does not allow this operation."),

  CORRUPT_BATCH: entry(80, false, 500, INTERNAL, 'A stored batch fails its checksum.'),
  CORRUPT_LOG: entry(81, false, 500, INTERNAL, 'The log is damaged; the broker refuses to serve it.'),
  STORAGE_FAILED: entry(82, false, 500, INTERNAL, 'A write or sync failed; the broker stops.'),
  DISK_FULL: entry(83, true, 507, TEMPORARY, 'No space left for messages.'),
  DATA_DIR_LOCKED: entry(84, true, 503, TEMPORARY, 'Another broker uses the data directory.'),
  UNSUPPORTED_FORMAT: entry(85, false, 500, DATA, 'A file has a version that this program cannot read.'),
  ERASURE_INCOMPLETE: entry(86, false, 409, DATA, 'An erasure could not reach a broker, or a part of the archive.'),

  NOT_LEADER: entry(100, true, 503, TEMPORARY, 'This broker is not the leader.'),
  NO_LEADER: entry(101, true, 503, TEMPORARY, 'The cluster has no leader at the moment.'),
  COORDINATOR_UNAVAILABLE: entry(102, true, 503, TEMPORARY, 'The broker cannot reach etcd.'),
  COORDINATOR_CHANGED: entry(
    103,
    false,
    500,
    INTERNAL,
    'The state in etcd is not the one that this broker has seen there: etcd was wiped or restored.',
  ),

  UNAVAILABLE: entry(120, true, 503, DOWN, 'No broker answers at the address.'),
  CONNECTION_LOST: entry(121, true, 503, TEMPORARY, 'The connection ended before the answer.'),
  TIMEOUT: entry(122, true, 504, TEMPORARY, 'No answer in time. A publish may still be stored.'),
  ABORTED: entry(123, false, 499, TEMPORARY, 'The caller aborted the call.'),
  CLOSED: entry(124, false, 410, TEMPORARY, 'The client or subscription is closed.'),
  BUFFER_FULL: entry(
    125,
    true,
    503,
    TEMPORARY,
    'The application filled the publish buffer without awaiting its publishes.',
  ),
  NO_RESPONDERS: entry(126, true, 503, TEMPORARY, 'No client listens to the topic of a request; it was not sent.'),
  RESPONDER_FAILED: entry(127, false, 502, DATA, 'The handler of a request has failed.'),
  CONFIG_INVALID: entry(140, false, 500, 78, 'The configuration is not valid.'),
}

/**
 * Errors of a broker that is not the leader yet, or not any more. Neither the request nor the client is at fault, so
 * the request may succeed on the next connection.
 */
export const PASSING_REFUSALS: ReadonlySet<ErrorCode> = new Set(['SHUTTING_DOWN', 'NOT_LEADER', 'NO_LEADER'])

const BY_WIRE = new Map<number, ErrorCode>(
  (Object.keys(ERROR_TABLE) as ErrorCode[]).map((code) => [ERROR_TABLE[code].wire, code]),
)

/** The error code for a number on the wire; `UNSPECIFIED` if this version does not know it. */
export function errorCodeFromWire(wire: number): ErrorCode {
  return BY_WIRE.get(wire) ?? 'UNSPECIFIED'
}

/**
 * Tells errors with the same code apart. A broker sends the first three with `LIMIT_EXCEEDED`, and the fourth with
 * `UNAVAILABLE`.
 *
 * - `JOBS_FULL`: the broker has no memory for more jobs now. They fit when other jobs have ended.
 * - `OUTPUT_LIMIT`: the output of a job is too large, as it would be in each attempt.
 * - `BUSY`: the broker has too many requests or producers now, and has not run the request. Send it again later.
 * - `RESULT_WAITS`: the disk has no space for a result that a worker reports. An HTTP worker sends it again later.
 * - `SUSPENDED`: a call or a sleep ends this run of a handler, which is no failure.
 * - `NO_ANSWER`: the address has been silent, or has closed the connection without a word.
 * - `NATIVE_ADDRESS`, `HTTP_ADDRESS`: the message advises giving another address of that kind.
 */
export type ErrorSubcode =
  'JOBS_FULL' | 'OUTPUT_LIMIT' | 'BUSY' | 'RESULT_WAITS' | 'SUSPENDED' | 'NO_ANSWER' | 'NATIVE_ADDRESS' | 'HTTP_ADDRESS'

/** The subcodes that a broker sends. */
export const BROKER_SUBCODES: readonly ErrorSubcode[] = ['JOBS_FULL', 'OUTPUT_LIMIT', 'BUSY', 'RESULT_WAITS']

/** The subcode that a broker has sent; undefined: it has sent none, or one that this version does not know. */
export function knownSubcode(sent: unknown): ErrorSubcode | undefined {
  return BROKER_SUBCODES.find((subcode) => subcode === sent)
}

/** Whether the error is a refusal of jobs that fit later. */
export function isJobsFull(error: unknown): boolean {
  return error instanceof GomqError && error.subcode === 'JOBS_FULL'
}

/**
 * Thrown if a request failed or a peer broke the protocol. `message` says what happened, why, and what to do. Programs
 * should compare `code` and `subcode`, never the message.
 */
export class GomqError extends Error {
  override readonly name = 'GomqError'
  /** What went wrong, such as `TIMEOUT`. */
  readonly code: ErrorCode
  /** The case, for a code that has several, such as `JOBS_FULL` for `LIMIT_EXCEEDED`. Most errors have none. */
  declare readonly subcode?: ErrorSubcode
  /** If one job of an HTTP request's list is refused: its position in the list, from 0. */
  declare readonly jobIndex?: number
  /** If the value of one field of an HTTP request is refused: its name, such as `cron` or `rate.burst`. */
  declare readonly field?: string

  constructor(
    code: ErrorCode,
    message: string,
    options?: {
      cause?: unknown
      retriable?: boolean
      subcode?: ErrorSubcode | undefined
      jobIndex?: number | undefined
      field?: string | undefined
    },
  ) {
    super(message, options)
    this.code = code
    if (options?.subcode !== undefined) this.subcode = options.subcode
    if (options?.jobIndex !== undefined) this.jobIndex = options.jobIndex
    if (options?.field !== undefined) this.field = options.field
    // A private field would make the types of two copies of this class incompatible.
    if (code === 'OUTCOME_UNKNOWN' && options?.retriable) Object.defineProperty(this, 'retriable', { value: true })
    if (code === 'DISK_FULL' && options?.retriable === false) Object.defineProperty(this, 'retriable', { value: false })
  }

  /**
   * Makes `error instanceof GomqError` true for errors of other copies of this class, too. A program may have one copy
   * for `import`, one for `require`, and one in an embedded broker. Subclasses inherit this method, but recognise only
   * their own instances.
   */
  // biome-ignore-start lint/complexity/noThisInStatic: `this` is the subclass.
  static override [Symbol.hasInstance](this: unknown, value: unknown): boolean {
    if (Function.prototype[Symbol.hasInstance].call(this, value)) return true
    return this === GomqError && value instanceof Error && value.name === 'GomqError' && 'code' in value
  }
  // biome-ignore-end lint/complexity/noThisInStatic: `this` is the subclass.

  /**
   * Whether the same request may succeed later without changes. This does not mean that the first attempt had no
   * effect: after the `TIMEOUT` of a publish the message may be stored, and a second publish may store it twice.
   * `OUTCOME_UNKNOWN` is retriable only if the call is safe to repeat, such as `cancel`, or `add` with a `dedupeId`.
   * `DISK_FULL` is not retriable for a result that was dropped.
   */
  get retriable(): boolean {
    return ERROR_TABLE[this.code].retriable
  }

  /** Returns `error` if it is a GomqError, otherwise a new one with `code` and `error` as its cause. */
  static from(error: unknown, code: ErrorCode = 'INTERNAL'): GomqError {
    if (error instanceof GomqError) return error
    return new GomqError(code, errorMessage(error), { cause: error })
  }
}

/** A broken invariant, which is a bug in GoMQ. The process must end. */
export class InvariantError extends Error {
  override readonly name = 'InvariantError'
}

/**
 * Throws {@link InvariantError} unless `condition` is true. Active in production, too. Formatting numbers costs more
 * than most checks, so code that runs for each batch writes `if (isBroken) invariant(false, message)`.
 */
export function invariant(condition: unknown, message: string): asserts condition {
  if (!condition) throw new InvariantError(`invariant broken: ${message}`)
}
