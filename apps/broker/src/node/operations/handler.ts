import type { AnswerOf, CheckedInputOf, OperationName, PlannedName, Preview } from '@gomq/api'
import { type ErrorCode, GomqError } from '@gomq/protocol'
import type { PublishRequest } from './messages/publish-request.js'
import type { Requester } from './requester.js'
import type { RequestMemory } from './stored-change.js'

/** Who calls an operation, and from where. */
export interface Caller {
  readonly requester: Requester
  /** `address:port` of the client, for logs and limits. */
  readonly remote: string
  /** The address of the client without its port, also if another broker has forwarded the request. */
  readonly address: string
  /** Whether the client is on the machine of this broker. */
  readonly isOnThisMachine: boolean
  /**
   * Counts bytes of the answer against the limit for all requests.
   * @throws GomqError LIMIT_EXCEEDED
   */
  hold(bytes: number): void
  /** Set if the request has an idempotency key, and its operation stores the answer with the change. */
  readonly memory?: RequestMemory | undefined
  /** For an operation that recognises a repeated request by itself. */
  readonly idempotencyKey?: string | undefined
  /** Sends a warning with the answer. The text must fit into an HTTP header. */
  readonly warn?: (text: string) => void
  /** Adds the trace of the request to messages. */
  readonly traced?: (publish: PublishRequest) => PublishRequest
  /** Counts the request among those that wait, until it is answered. @throws GomqError LIMIT_EXCEEDED */
  readonly willWait?: (kind: 'take' | 'watch') => void
  /** Rejects when the caller has hung up. */
  readonly whenGone?: () => Promise<never>
  /** Calls `run` if the caller hangs up, or has hung up, before the whole answer is written. */
  readonly ifUnanswered?: (run: () => void) => void
}

/**
 * For each operation, the function that carries it out. A handler must check a permission to particular topics itself;
 * the server checks all others.
 */
export type Handlers = {
  readonly [Name in OperationName]: (
    input: CheckedInputOf<Name>,
    caller: Caller,
  ) => Answer<Name> | Promise<Answer<Name>>
}

type Answer<Name extends OperationName> = AnswerOf<Name> | (Name extends PlannedName ? Preview : never)

/** An error whose HTTP status is not the usual one of its code. */
export class StatusError extends GomqError {
  readonly status: number

  constructor(status: number, code: ErrorCode, message: string) {
    super(code, message)
    this.status = status
  }
}
