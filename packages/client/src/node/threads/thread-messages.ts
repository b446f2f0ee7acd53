import { type ErrorSubcode, knownSubcode, type PackedResult } from '@gomq/protocol'
import type { GroupTraits } from '../groups/attempt-calls.js'
import type { TrackedJob } from '../jobs/tracked-job.js'
import { causesOf, fieldOf, messageOf } from '../thrown-value.js'

/** What a thread gets when it starts. */
export interface ThreadData {
  /** URL of the file whose default export is the handler. */
  readonly file: string
  /** One shared number: the id of the last message for which the thread has called the handler. */
  readonly startedId: Int32Array
  /** The memory of a `SharedProgress`. */
  readonly progress: SharedArrayBuffer
}

/** What the main thread has found out about a message. */
export interface WorkExtras {
  /** The headers that name the span of the work on the message, and its baggage. */
  readonly traceHeaders?: Readonly<Record<string, string>> | undefined
  /** For a typed topic: what its schema has returned. */
  readonly checked?: { readonly value: unknown } | undefined
}

/** The next message, as a batch of one record. */
export interface WorkOrder extends WorkExtras {
  readonly kind: 'work'
  readonly id: number
  readonly attempt: number
  readonly traits: GroupTraits
  readonly parsesJson: boolean | 'always'
  readonly resultBytesMax: number
  readonly batch: Uint8Array
  /** See `followUps.running`. */
  readonly running: Omit<TrackedJob, 'handlePromoted'> | undefined
}

/** Messages to the thread. */
export type ToThread =
  | WorkOrder
  /** Asks the handler to stop. */
  | { readonly kind: 'abort'; readonly id: number; readonly reason: PlainError }
  /** The answer to a {@link ThreadCall}. */
  | { readonly kind: 'answer'; readonly call: number; readonly result?: unknown; readonly error?: PlainError }

/** Methods of a message that a handler in a thread may call. */
export type MessageMethod =
  | 'ack'
  | 'beginStep'
  | 'childrenFrom'
  | 'decideToSuspend'
  | 'fail'
  | 'handleRefusedSave'
  | 'readSteps'
  | 'requeue'
  | 'reply'
  | 'saveCheckpoint'
  | 'saveWith'
  | 'storeStep'
  | 'suspend'
  | 'suspendAsDecided'
  | 'write'

/** Messages from the thread. */
export type FromThread =
  | { readonly kind: 'ready' }
  /** The file cannot be loaded. */
  | { readonly kind: 'unusable'; readonly error: PlainError }
  | ThreadCall
  /** The shared memory has new progress. */
  | { readonly kind: 'progress' }
  /** See `FollowUp.handlePromoted`. */
  | { readonly kind: 'promoted'; readonly id: number }
  | { readonly kind: 'log'; readonly id: number; readonly line: string }
  | { readonly kind: 'charge'; readonly id: number; readonly cost: number }
  /** `packed` is set if the message is a job with a result. */
  | {
      readonly kind: 'returned'
      readonly id: number
      readonly result: unknown
      readonly packed: PackedResult | undefined
    }
  | { readonly kind: 'threw'; readonly id: number; readonly error: PlainError; readonly isRefusedSave?: boolean }

/** The handler calls a method of its message. */
export interface ThreadCall {
  readonly kind: 'call'
  readonly id: number
  readonly call: number
  readonly method: MessageMethod
  readonly argument: unknown
}

/** A small value is a view of a large buffer, which would be copied to the other thread as a whole. */
export function withOwnBuffer(result: PackedResult | undefined): PackedResult | undefined {
  return result && { ...result, value: result.value?.slice() ?? null }
}

/** An error, or whatever was thrown, in a form that can be sent between threads. */
export type PlainError =
  | { readonly value: string }
  | {
      readonly name: string | undefined
      readonly message: string
      readonly stack: string | undefined
      readonly code: string | number | undefined
      /** See `GomqError.retriable`. */
      readonly retriable?: boolean
      readonly subcode?: ErrorSubcode
      /** The chain of causes, the nearest first. */
      readonly causes: readonly PlainError[]
    }

/** Converts a thrown value to a form that can be sent to another thread. Never throws. */
export function plainError(error: unknown, causes: readonly unknown[] = causesOf(error)): PlainError {
  if (Object(error) !== error) return { value: messageOf(error) }
  const [name, stack, code, retriable] = ['name', 'stack', 'code', 'retriable'].map((field) => fieldOf(error, field))
  const subcode = knownSubcode(fieldOf(error, 'subcode'))
  return {
    name: typeof name === 'string' ? name : undefined,
    message: messageOf(error),
    stack: typeof stack === 'string' ? stack : undefined,
    code: typeof code === 'string' || typeof code === 'number' ? code : undefined,
    ...(name === 'GomqError' && retriable === false && { retriable }),
    ...(subcode !== undefined && { subcode }),
    causes: causes.map((cause) => plainError(cause, [])),
  }
}

/**
 * Rebuilds the error with its name, code, stack and causes. An object without a name becomes a plain object with its
 * message, and any other value becomes its text.
 */
export function errorFrom(plain: PlainError): unknown {
  if ('value' in plain) return plain.value
  const { name, message, stack, code, retriable, subcode, causes } = plain
  const [next, ...causesOfNext] = causes
  const options = next && { cause: errorFrom({ ...next, causes: causesOfNext }) }
  const coded = code === undefined ? {} : { code }
  if (name === undefined) return { message, ...coded, ...options }
  const error = new Error(message, options)
  Object.defineProperty(error, 'name', { value: name, configurable: true, writable: true })
  error.stack = stack ?? ''
  if (retriable === false) Object.defineProperty(error, 'retriable', { value: false })
  return Object.assign(error, coded, subcode && { subcode })
}
