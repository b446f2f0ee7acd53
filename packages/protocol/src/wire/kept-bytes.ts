import { SHARED_BUFFER_BYTES_MAX } from '../limits.js'

/** Larger bytes may be a view of a buffer that is this many times their size. */
const VIEW_SHARE_MIN = 4

/** Whether a program may keep `length` bytes as a view of buffers with `bufferBytes`. */
export function mayKeepView(length: number, bufferBytes: number): boolean {
  return bufferBytes <= SHARED_BUFFER_BYTES_MAX || bufferBytes <= VIEW_SHARE_MIN * length
}

/** The same bytes for a program that may keep them: a copy, if they are a small part of a large buffer. */
export function keptBytes(bytes: Uint8Array): Uint8Array {
  // The `slice` of a Buffer would not copy.
  return mayKeepView(bytes.byteLength, bytes.buffer.byteLength) ? bytes : Uint8Array.prototype.slice.call(bytes)
}
