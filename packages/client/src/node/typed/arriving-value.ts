import {
  bytesOf,
  CONTENT_TYPE_HEADER,
  GomqError,
  type Headers,
  MSGPACK_CONTENT_TYPE,
  packValue,
  unpackValue,
} from '@gomq/protocol'
import { decodeText, WAY_OUT } from '../../session/value-codec.js'

// A program gets bytes as a Buffer. That is also a Uint8Array, so it has the methods of whichever was sent.

/** The class behind `Buffer.from`, whose checks would double the cost of a view. */
const BufferView: new (buffer: ArrayBufferLike, start: number, length: number) => Buffer = Reflect.get(
  Buffer,
  Symbol.species,
)

/** A view of the same bytes. */
export function bufferOf(bytes: Uint8Array): Buffer {
  return new BufferView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
}

/** Decodes msgpack for a program. @throws GomqError BAD_RECORD */
export function unpackWithBuffers(bytes: Uint8Array): unknown {
  return unpackValue(bytes, BufferView)
}

/**
 * Reverses `encodeValue`.
 *
 * @throws GomqError BAD_RECORD  the bytes do not match the record's headers
 */
export function decodeValue(bytes: Uint8Array, isText: boolean, headers: Headers | null): unknown {
  if (isText) return decodeText(bytes)
  if (headers === null || headers[CONTENT_TYPE_HEADER] !== MSGPACK_CONTENT_TYPE) return bufferOf(bytes)
  try {
    return unpackWithBuffers(bytes)
  } catch (cause) {
    throw new GomqError('BAD_RECORD', `${GomqError.from(cause).message}; ${WAY_OUT}`, { cause })
  }
}

/** A value as its consumer will get it. One that `encodeValue` refuses stays as it is. */
export function asArriving(value: unknown): unknown {
  if (typeof value === 'string') return value
  try {
    const bytes = bytesOf(value)
    return bytes === undefined ? unpackWithBuffers(packValue(value)) : bufferOf(bytes)
  } catch {
    return value
  }
}

/** Restores, in place, the Buffers of a value that was copied from another thread as a structured clone. */
export function restoreBuffers(clone: unknown): void {
  const parts = new Set([clone])
  for (const part of parts) {
    if (part instanceof Uint8Array) Object.setPrototypeOf(part, Buffer.prototype)
    else if (typeof part === 'object' && part !== null && !ArrayBuffer.isView(part))
      for (const each of part instanceof Map || part instanceof Set ? part.values() : Object.values(part))
        if (typeof each === 'object') parts.add(each)
  }
}
