import { bytesIn, type JobInfo, parseExactJson, parseTypedJson, typedJsonOf } from '@gomq/api'
import { CONTENT_TYPE_HEADER, MSGPACK_CONTENT_TYPE, packValue, unpackValue } from '@gomq/protocol'

/** A value while it is edited. */
export interface Draft {
  readonly type: 'json' | 'text' | 'bytes'
  readonly text: string
}

/** The fields of a request that hold a value. */
export interface Body {
  readonly body: string
  readonly encoding?: 'base64'
  readonly headers?: Readonly<Record<string, string>>
}

const PACKED = { [CONTENT_TYPE_HEADER]: MSGPACK_CONTENT_TYPE }

/** The value of a job that was read with `raw`, byte for byte. */
export function storedBodyOf({ value, encoding, headers }: JobInfo): Body {
  if (encoding !== 'base64') return { body: String(value) }
  const isPacked = headers?.[CONTENT_TYPE_HEADER] === MSGPACK_CONTENT_TYPE
  return { body: String(value), encoding, ...(isPacked && { headers: PACKED }) }
}

/** A value that cannot be decoded is edited as bytes. */
export function draftOf({ body, encoding, headers }: Body): Draft {
  const plain = { type: encoding ? 'bytes' : 'text', text: body } as const
  try {
    return headers ? { type: 'json', text: typedJsonOf(unpackValue(bytesIn(body))) } : plain
  } catch {
    return plain
  }
}

/** The reverse of {@link draftOf}, or what is wrong with the draft. */
export function bodyOf({ type, text }: Draft): Body | Error {
  try {
    if (type === 'text') return { body: text }
    if (type === 'bytes') return { body: bytesIn(text).toBase64(), encoding: 'base64' }
    return { body: packValue(parseTypedJson(text)).toBase64(), encoding: 'base64', headers: PACKED }
  } catch (error) {
    return error as Error
  }
}

/** The result that a user has typed: a JSON value, or else text. What begins like JSON and is none is a mistake. */
export function resultIn(text: string): { readonly result?: unknown } | Error {
  try {
    return text === '' ? {} : { result: parseExactJson(text) }
  } catch (error) {
    if (!(error instanceof SyntaxError)) return new Error('Put long numbers in quotes.')
    return /^[[{"]/.test(text) ? new Error('This is not valid JSON.') : { result: text }
  }
}
