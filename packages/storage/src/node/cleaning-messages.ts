import { GomqError, InvariantError } from '@gomq/protocol'
import type { CleaningWork } from '../cleaning/cleaning-work.js'
import type { Fence } from '../file-system.js'

/** The `workerData` of the cleaner's thread. */
export interface CleaningThreadData {
  /** The staging directory of the data directory that this process has locked. */
  readonly fence: Fence | undefined
  readonly keyBytesMax: number
  readonly digestCacheBytes: number | undefined
  readonly pauseMs: number
  readonly fileMode: number
}

/** A call from the cleaner to its thread. */
export interface CleaningCall {
  readonly id: number
  readonly method: keyof CleaningWork
  readonly argument: unknown
}

/** The answer to a call. */
export type CleaningAnswer =
  { readonly id: number; readonly result: unknown } | { readonly id: number; readonly error: PlainError }

/** An error as plain values that can be sent between threads. */
export interface PlainError {
  readonly kind: 'gomq' | 'invariant' | 'other'
  /** Code of a {@link GomqError} or of an error of the operating system. */
  readonly code: string | undefined
  readonly message: string
  readonly stack: string | undefined
}

/** Converts an error to plain values. */
export function plainError(error: unknown): PlainError {
  if (!(error instanceof Error)) return { kind: 'other', code: undefined, message: String(error), stack: undefined }
  const kind = error instanceof GomqError ? 'gomq' : error instanceof InvariantError ? 'invariant' : 'other'
  const code = 'code' in error && typeof error.code === 'string' ? error.code : undefined
  return { kind, code, message: error.message, stack: error.stack }
}

/** Restores the error with its class, code, message and stack. */
export function errorFrom({ kind, code, message, stack }: PlainError): Error {
  const error =
    kind === 'gomq'
      ? new GomqError(code as GomqError['code'], message)
      : kind === 'invariant'
        ? new InvariantError(message)
        : Object.assign(new Error(message), code !== undefined && { code })
  if (stack !== undefined) error.stack = stack
  return error
}
