import { ERROR_TABLE, type ErrorCode, GomqError } from '../errors.js'
import type { JobResult } from '../packets/job.js'
import { packValue } from '../value/value-writer.js'

/** What a handler has returned or written: its encoding, or why it has none. */
export type PackedResult = Omit<JobResult, 'offset'>

/** Encodes what a handler returns or writes. Never throws. */
export function packResult(result: unknown, bytesMax: number, name = 'result'): PackedResult {
  try {
    return { value: packValue(result, { bytesMax, name, mendsText: true }), code: null, error: null }
  } catch (error) {
    const { code, message } = GomqError.from(error)
    return { value: null, code, error: message }
  }
}

/** The error for the reader of a result that could not be stored; undefined if the job lacks no result. */
export function missingResultError(job: {
  readonly id: string
  readonly state: string
  readonly code: string | null
  readonly error: string | null
}): GomqError | undefined {
  if (job.state !== 'done' || job.code == null) return undefined
  const code = Object.hasOwn(ERROR_TABLE, job.code) ? (job.code as ErrorCode) : 'INVALID_ARGUMENT'
  return new GomqError(code, `job ${job.id} is done, but has no result: ${job.error}`, { retriable: false })
}
