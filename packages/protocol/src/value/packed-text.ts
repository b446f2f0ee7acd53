import { jsonOf } from './value-json.js'
import { unpackValue } from './value-reader.js'

/** A msgpack value as the JSON that readers of text get; undefined if the bytes are no such value. */
export function packedText(bytes: Uint8Array): string | undefined {
  try {
    return JSON.stringify(jsonOf(unpackValue(bytes)))
  } catch {
    return undefined
  }
}
