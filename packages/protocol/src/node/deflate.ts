import { deflateRawSync, inflateRawSync } from 'node:zlib'
import type { Deflate, Inflate } from '../batch/compression.js'

/**
 * Level 1 makes a batch of JSON six times smaller. The default level makes it seven times smaller, but takes two to
 * three times as long.
 */
const LEVEL = 1

/** Largest output buffer that zlib gets at a time. A result up to this size needs only one allocation. */
const CHUNK_BYTES_MAX = 128 * 1024
const CHUNK_BYTES_MIN = 64

/** The native {@link Deflate}: 300 MB/s for JSON, so 0.4 ms for a batch of 128 KiB. */
export const deflate: Deflate = (bytes) => deflateRawSync(bytes, { level: LEVEL })

/**
 * The native {@link Inflate}: 1 GB/s for JSON.
 * @throws Error  the stream is damaged, has extra bytes at its end, or has another length
 */
export const inflate: Inflate = (bytes, length) => {
  const chunkSize = Math.max(CHUNK_BYTES_MIN, Math.min(length, CHUNK_BYTES_MAX))
  // The option `info` is documented, but missing in the types.
  const { buffer, engine } = inflateRawSync(bytes, { maxOutputLength: length, chunkSize, info: true }) as unknown as {
    buffer: Uint8Array
    engine: { bytesWritten: number }
  }
  if (buffer.byteLength !== length) throw new Error(`the stream holds ${buffer.byteLength} bytes instead of ${length}`)
  if (engine.bytesWritten !== bytes.byteLength)
    throw new Error(`the stream ends ${bytes.byteLength - engine.bytesWritten} bytes too early`)
  // A plain array, not a Buffer, because the values of the records are views of it.
  return new Uint8Array(buffer.buffer, buffer.byteOffset, buffer.byteLength)
}
