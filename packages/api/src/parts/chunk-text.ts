import { bytesIn } from './typed-json.js'

/** A chunk of a job's output in JSON. */
export interface ChunkJson {
  readonly value: unknown
  readonly encoding?: 'base64'
}

/**
 * A chunk of a job's output for people: text as it is, bytes as UTF-8, and any other value as a line of JSON.
 * @param decoder  one `TextDecoder` for the whole output, because a character may span two chunks
 */
export function chunkText(
  { value, encoding }: ChunkJson,
  decoder: { decode(bytes: Uint8Array, options: { stream: true }): string },
): string {
  if (typeof value !== 'string') return `${JSON.stringify(value)}\n`
  return encoding === 'base64' ? decoder.decode(bytesIn(value), { stream: true }) : value
}
