import { answerJsonOf } from '../../value/value-json.js'
import { unpackValue } from '../../value/value-reader.js'

/** The first bytes of `bin 8`, `bin 16` and `bin 32` in msgpack. */
const BINARY_FORMATS: readonly unknown[] = [0xc4, 0xc5, 0xc6]

/** A worker's value for JSON. The broker does not check it, so bytes that are no msgpack are shown in base64. */
export function packedJson(bytes: Uint8Array | null): unknown {
  if (bytes === null) return null
  try {
    return answerJsonOf(unpackValue(bytes)) ?? null
  } catch {
    return Buffer.from(bytes).toString('base64')
  }
}

/** A chunk of a job's output for JSON. It has `encoding` if the handler has written bytes. */
export function chunkJson(chunk: Uint8Array): { readonly value: unknown; readonly encoding?: 'base64' } {
  return { value: packedJson(chunk), ...(BINARY_FORMATS.includes(chunk[0]) && { encoding: 'base64' }) }
}
