// The type of the one function that we use of `@exodus/bytes`. The library's own types would bring those of Node.js
// into pure code.

/** The encoding that a byte order mark at the start of the bytes names; null: there is no mark. */
export function getBOMEncoding(bytes: Uint8Array): 'utf-8' | 'utf-16le' | 'utf-16be' | null
