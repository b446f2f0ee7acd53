import { TextDecoder } from 'node:util'
import { usageError } from '../output/exit.js'

/** Bytes needed to detect the encoding: the longest byte order mark, or two letters in UTF-16. */
const HEAD_BYTES = 4

/**
 * Converts a stream of text to UTF-8 without a byte order mark. Decodes UTF-16 if it has a byte order mark; all other
 * bytes stay the same, even if they are not valid UTF-8. Yields each chunk as soon as it arrives.
 *
 * @throws GomqError INVALID_ARGUMENT  the text looks like UTF-16 without a byte order mark, or has half a character of
 *   UTF-16
 */
export async function* utf8Of(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let head: Uint8Array | undefined = new Uint8Array(0)
  let decoder: TextDecoder | undefined
  for await (const chunk of chunks) {
    let bytes = chunk
    if (head !== undefined) {
      bytes = Buffer.concat([head, chunk])
      // Waits for more bytes only if these may begin a byte order mark. A short typed line must not be held back.
      head = bytes.byteLength < HEAD_BYTES && mayBeMark(bytes) ? bytes : undefined
      if (head !== undefined) continue
      decoder = decoderOf(bytes)
      if (isUtf8Mark(bytes)) bytes = bytes.subarray(3)
    }
    yield decoder === undefined ? bytes : decoded(decoder, bytes)
  }
  if (head !== undefined && head.byteLength > 0) {
    decoder = decoderOf(head)
    yield decoder === undefined ? head.subarray(isUtf8Mark(head) ? 3 : 0) : decoded(decoder, head)
  }
  if (decoder !== undefined) decoded(decoder)
}

function mayBeMark([first]: Uint8Array): boolean {
  return first === undefined || first === 0xff || first === 0xfe || first === 0xef
}

function isUtf8Mark([first, second, third]: Uint8Array): boolean {
  return first === 0xef && second === 0xbb && third === 0xbf
}

/** The decoder for a text that begins with these bytes; undefined if the text needs no decoding. */
function decoderOf(bytes: Uint8Array): TextDecoder | undefined {
  const [first, second] = bytes
  if (first === 0xff && second === 0xfe) return new TextDecoder('utf-16le', { fatal: true })
  if (first === 0xfe && second === 0xff) return new TextDecoder('utf-16be', { fatal: true })
  if (isWide(bytes, 'utf-16le') || isWide(bytes, 'utf-16be'))
    throw usageError(
      "the input looks like UTF-16 without a byte order mark; convert it to UTF-8, as with iconv -f UTF-16LE -t UTF-8, or publish its bytes as one message with 'pub -'",
    )
  return undefined
}

/**
 * Whether bytes look like UTF-16 without a byte order mark: decoded as UTF-16 they are only characters of text, with a
 * line feed among them or at least half of them ASCII. A text in another encoding contains no 0 byte.
 */
function isWide(bytes: Uint8Array, encoding: 'utf-16le' | 'utf-16be'): boolean {
  if (!bytes.includes(0)) return false
  const text = new TextDecoder(encoding).decode(bytes, { stream: true })
  if (/[\p{Cn}\p{Co}\ufffd]|(?![\t\r\n])\p{Cc}/u.test(text)) return false
  return text.includes('\n') || text.replace(/[^ -~]/g, '').length >= text.length / 2
}

/** @param bytes  undefined at the end of the stream */
function decoded(decoder: TextDecoder, bytes?: Uint8Array): Uint8Array {
  try {
    return Buffer.from(decoder.decode(bytes, { stream: bytes !== undefined }))
  } catch (cause) {
    throw usageError(
      'the input is UTF-16, as its byte order mark says, and contains half a character; save it as UTF-8',
      cause,
    )
  }
}
