import {
  failureOf,
  GomqError,
  JOB_PROGRESS_BYTES_MAX,
  type ListedJob,
  missingResultError,
  type PackedResult,
  packResult,
  packValue,
  queueOf,
} from '@gomq/protocol'
import { warnOnce } from '../options/option-rules.js'
import { unpackWithBuffers } from '../typed/arriving-value.js'

/** How one of the jobs in `after` has ended. `message.results()` yields it. */
export interface JobEnd<Result = unknown> {
  /** The id of the job; empty if it was erased, which counts as `cancelled`. */
  readonly id: string
  /** Its end. A dead job that was redriven since then still counts as `dead` until it ends again. */
  readonly state: 'done' | 'dead' | 'cancelled'
  /**
   * What its handler returned; undefined unless the job is done. If that could not be stored, `error` says why, and
   * reading this field throws. A handler that does not catch that error makes its job dead at once.
   */
  readonly result: Result | undefined
  /** The last error, why the job was cancelled, or why a job that is done has no result; null if there is none. */
  readonly error: string | null
  /** The `code` of that error; null if it has none. */
  readonly code: string | null
}

/** Encodes the result of a job; undefined if there is none, or the message is no job. Never throws. */
export function packedResultOf(
  message: { readonly jobId: string | undefined },
  result: unknown,
  bytesMax: number,
): PackedResult | undefined {
  return result === undefined || message.jobId === undefined ? undefined : packResult(result, bytesMax)
}

/** Warns once for each queue or group whose job is done with a result that cannot be stored. */
export function warnOfMissingResult(group: string, result: PackedResult | undefined): void {
  if (result?.value !== null) return
  warnOnce(
    `result of ${group}`,
    `a job of ${JSON.stringify(queueOf(group) ?? group)} is done, but its result cannot be stored, and a reader of it gets an error: ${result.error}. If no caller needs a result, let the handler return nothing`,
  )
}

/** Encodes the progress of a job; undefined if it is too large. @throws GomqError INVALID_ARGUMENT */
export function packProgress(progress: unknown): Uint8Array | undefined {
  try {
    return packValue(progress, {
      bytesMax: JOB_PROGRESS_BYTES_MAX,
      name: 'progress',
      mendsText: true,
    })
  } catch (error) {
    if (GomqError.from(error).code !== 'MESSAGE_TOO_LARGE') throw error
    const message = `progress has more than ${JOB_PROGRESS_BYTES_MAX} bytes, and is dropped; report a number or a few fields, and return the rest as the result`
    return void warnOnce('large progress', message)
  }
}

/** Decodes a result or progress; undefined if there is none. */
export function unpacked(bytes: Uint8Array | null): unknown {
  return bytes === null ? undefined : unpackWithBuffers(bytes)
}

/** The result of a job that has ended. @throws GomqError  why there is none */
export function resultOf({ id, state, result, error, code }: ListedJob, group: string): unknown {
  if (state === 'dead' || state === 'cancelled') throw failureOf({ id, state, error, code }, group)
  const missing = missingResultError({ id, state, code, error })
  if (missing !== undefined) throw missing
  return unpacked(result)
}

/**
 * Yields the ends of a job's children, page by page.
 *
 * @param pageFrom  the children from an index on; none after the last
 * @param onMissing  gets the error when the program reads a result that was not stored
 */
export async function* endsOf<Result>(
  pageFrom: (index: number) => Promise<readonly (ListedJob | null)[]>,
  onMissing: (error: GomqError) => void,
): AsyncGenerator<JobEnd<Result>, void, undefined> {
  for (let index = 0; ;) {
    const page = await pageFrom(index)
    if (page.length === 0) return
    index += page.length
    for (const child of page) {
      if (child === null)
        throw new GomqError('NO_SUCH_JOB', 'the job has ended before, and the results of its after are no longer kept')
      const { id, state, result, error, code } = child
      const end = state === 'done' || state === 'cancelled' ? state : 'dead'
      const ended = { id, state: end, result: unpacked(result) as Result | undefined, error, code } as const
      const missing = missingResultError(child)
      const refuseRead = () => {
        onMissing(missing!)
        throw missing
      }
      yield missing === undefined ? ended : Object.defineProperty(ended, 'result', { get: refuseRead })
    }
  }
}
