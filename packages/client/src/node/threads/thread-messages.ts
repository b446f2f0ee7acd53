/** What a thread gets when it starts. */
export interface ThreadData {
  /** URL of the file whose default export is the handler. */
  readonly file: string
}

/** Messages to the thread. */
export type ToThread =
  /** The next message, as a batch of one record. */
  | { readonly kind: 'work'; readonly id: number; readonly attempt: number; readonly batch: Uint8Array }
  /** Asks the handler to stop. */
  | { readonly kind: 'abort'; readonly id: number; readonly isLost: boolean; readonly reason: PlainError }
  /** The answer to a {@link ThreadCall}. */
  | { readonly kind: 'answer'; readonly call: number; readonly result?: unknown; readonly error?: PlainError }

/** Methods of a message that a handler in a thread may call. */
export type MessageMethod = 'ack' | 'nack' | 'fail' | 'release' | 'postpone' | 'reply'

/** Messages from the thread. */
export type FromThread =
  | { readonly kind: 'ready' }
  /** The file cannot be loaded. */
  | { readonly kind: 'unusable'; readonly error: PlainError }
  | ThreadCall
  | { readonly kind: 'returned'; readonly id: number; readonly result: unknown }
  | { readonly kind: 'threw'; readonly id: number; readonly error: PlainError }

/** The handler calls a method of its message. */
export interface ThreadCall {
  readonly kind: 'call'
  readonly id: number
  readonly call: number
  readonly method: MessageMethod
  readonly argument: unknown
}

/** An error, or whatever was thrown, in a form that can be sent between threads. */
export type PlainError =
  | { readonly value: string }
  | { readonly name: string; readonly message: string; readonly stack: string | undefined; readonly code: unknown }

/** Converts a thrown value to a form that can be sent to another thread. */
export function plainError(error: unknown): PlainError {
  if (!(error instanceof Error)) return { value: String(error) }
  const { name, message, stack } = error
  const { code } = error as { code?: unknown }
  return { name, message, stack, code: typeof code === 'string' || typeof code === 'number' ? code : undefined }
}

/** Rebuilds the error with its name, code and stack. If the thrown value was not an `Error`, returns its text. */
export function errorFrom(plain: PlainError): unknown {
  if ('value' in plain) return plain.value
  const { name, message, stack, code } = plain
  const error = new Error(message)
  Object.defineProperty(error, 'name', { value: name, configurable: true, writable: true })
  if (stack !== undefined) error.stack = stack
  return code === undefined ? error : Object.assign(error, { code })
}
