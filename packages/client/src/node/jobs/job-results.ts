import {
  ERROR_TABLE,
  type ErrorCode,
  GomqError,
  JOB_PROGRESS_BYTES_MAX,
  jobErrorText,
  type ListedJob,
  packValue,
  unpackValue,
} from '@gomq/protocol'
import type { PackedResult } from '../../session/groups/settlements.js'
import { warnOnce } from '../options/option-rules.js'

/** How one of the jobs in `after` has ended. `message.results()` yields it. */
export interface JobEnd<Result = unknown> {
  /** The id of the job; empty if it was erased, which counts as `cancelled`. */
  readonly id: string
  /** Its end. A dead job that was redriven since then still counts as `dead` until it ends again. */
  readonly state: 'done' | 'dead' | 'cancelled'
  /** What its handler returned; undefined unless the job is done and has a result. */
  readonly result: Result | undefined
  /** The last error, why the job was cancelled, or why a job that is done has no result; null if there is none. */
  readonly error: string | null
  /** The `code` of that error; null if it has none. */
  readonly code: string | null
}

/** Encodes what a handler returns or writes. Never throws: see {@link refusalOf}. */
export function packResult(result: unknown, bytesMax: number, name = 'result'): PackedResult {
  try {
    return {
      value: packValue(result, { bytesMax, name, mendsText: true }),
      code: null,
      error: null,
    }
  } catch (error) {
    const { code, message } = GomqError.from(error)
    return { value: null, code, error: message }
  }
}

/** Why a result cannot be stored, which is the death of its job; undefined: it can, or there is none. */
export function refusalOf(result: PackedResult | undefined): GomqError | undefined {
  if (result?.value !== null) return undefined
  const advice = 'the job is not retried. If no caller needs a result, let the handler return nothing'
  return new GomqError(result.code as ErrorCode, `${result.error}; ${advice}`, { retriable: false })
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
  return bytes === null ? undefined : unpackValue(bytes)
}

/** The result of a job that has ended. @throws GomqError  why there is none */
export function resultOf({ id, state, result, error, code }: ListedJob, group: string): unknown {
  if (state === 'dead') {
    const cause = Object.assign(new Error(error ?? 'the handler gave no reason'), code === null ? {} : { code })
    throw new GomqError('JOB_DEAD', `job ${id} has failed for good: ${cause.message}`, { cause })
  }
  if (state === 'cancelled')
    throw new GomqError(
      'JOB_CANCELLED',
      `job ${id} was cancelled${error === null ? '' : `: ${jobErrorText({ group, state, error })}`}`,
    )
  if (result !== null || code === null) return unpacked(result)
  return throwNoResult({ id, code, error })
}

/**
 * Yields the ends of a job's children, page by page.
 *
 * @param pageFrom  the children from an index on; none after the last
 */
export async function* endsOf<Result>(
  pageFrom: (index: number) => Promise<readonly (ListedJob | null)[]>,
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
      if (state === 'done' && code !== null) yield* withoutResult(ended)
      else yield ended
    }
  }
}

/**
 * Yields a child that is done, but whose result an earlier release has dropped. A parent that reads `result`, and
 * neither `error` nor `code`, would take the lost result for none. So it gets an error.
 */
function* withoutResult<Result>(child: JobEnd<Result>): Generator<JobEnd<Result>, void, undefined> {
  const read = new Set<string>()
  const note = (name: keyof JobEnd) => ({ enumerable: true, get: () => read.add(name) && child[name] })
  try {
    yield Object.defineProperties({ ...child }, { result: note('result'), error: note('error'), code: note('code') })
  } finally {
    if (read.size === 1 && read.has('result')) throwNoResult(child)
  }
}

function throwNoResult({ id, code, error }: Pick<JobEnd, 'id' | 'code' | 'error'>): never {
  const known = Object.hasOwn(ERROR_TABLE, code!) ? (code as ErrorCode) : 'INVALID_ARGUMENT'
  throw new GomqError(known, `job ${id} is done, but has no result: ${error}`, { retriable: false })
}
