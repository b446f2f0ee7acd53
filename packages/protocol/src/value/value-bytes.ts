// Pure code is compiled without the types of Node.js, and also runs in browsers.
declare const Buffer:
  | { readonly [Symbol.species]: new (buffer: ArrayBufferLike, start: number, length: number) => Uint8Array }
  | undefined

/** The class behind `Buffer.from`, whose checks would double the cost of a view. */
const BytesView = typeof Buffer === 'undefined' ? Uint8Array<ArrayBufferLike> : Buffer[Symbol.species]

/**
 * A view of bytes as a program gets them in a value. In Node.js that is a `Buffer`, which is also a `Uint8Array`, so
 * the bytes have the methods of whichever was sent.
 */
export function valueBytes(bytes: Uint8Array, start = 0, length: number = bytes.byteLength): Uint8Array {
  return new BytesView(bytes.buffer, bytes.byteOffset + start, length)
}
