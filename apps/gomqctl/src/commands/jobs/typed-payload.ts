import { bytesIn, type JobInfo, type JobOwner, parseTypedJson } from '@gomq/api'
import {
  CONTENT_TYPE_HEADER,
  decodeMessageText,
  errorMessage,
  GomqError,
  MSGPACK_CONTENT_TYPE,
  unpackValue,
} from '@gomq/protocol'
import { ask } from '../../connecting/admin.js'
import { PlainValue } from '../../messages/publisher.js'
import { usageError } from '../../output/exit.js'
import type { GlobalOptions } from '../../program/options.js'
import { forJob } from './job-choice.js'

/** The payload of a job, with its types. @throws GomqError  the broker does not have it, or does not show it */
export async function storedPayloadOf(globals: GlobalOptions, job: string, owner: JobOwner): Promise<unknown> {
  const found: JobInfo = await forJob(job, owner, (choice) => ask(globals, 'getJob', { ...choice, raw: true }))
  const { id, value, encoding, headers } = found
  if (typeof value !== 'string')
    throw new GomqError('INVALID_ARGUMENT', `the payload of job ${id} is gone, or this user may not read it`)
  if (encoding !== 'base64') return value
  return headers?.[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE ? unpackValue(bytesIn(value)) : bytesIn(value)
}

/** Parses the payload of `--typed-json`. @throws GomqError INVALID_ARGUMENT */
export function typedValueOf(text: string | Uint8Array): PlainValue {
  try {
    return new PlainValue(parseTypedJson(typeof text === 'string' ? text : decodeMessageText(text)), text.length)
  } catch (cause) {
    throw usageError(`the payload is not valid typed JSON: ${errorMessage(cause)}`, cause)
  }
}

/**
 * Names the types that the stored payload of a job has and `plain` lacks, such as "dates and bytes". Empty if there are
 * none, or if the payload cannot be read: a warning must not make a command fail.
 */
export async function lostTypesOf(
  globals: GlobalOptions,
  job: string,
  owner: JobOwner,
  plain: unknown,
): Promise<string> {
  const lost = new Set(typesIn(await storedPayloadOf(globals, job, owner).catch(() => null)))
  for (const kept of typesIn(plain)) lost.delete(kept)
  return [...lost].join(' and ')
}

/** The types in a value that JSON lacks. */
function* typesIn(value: unknown): Generator<string> {
  if (value instanceof Date) yield 'dates'
  else if (value instanceof Uint8Array) yield 'bytes'
  else if (typeof value === 'bigint') yield 'bigints'
  else if (typeof value === 'number' && !Number.isFinite(value)) yield 'non-finite numbers'
  else if (typeof value === 'object' && value !== null) for (const each of Object.values(value)) yield* typesIn(each)
}
