import { TextDecoder } from 'node:util'
import { decodeUtf8, encodingOfText } from '@gomq/protocol'
import { usageError } from '../output/exit.js'

const UTF8_MARK = Buffer.from('\ufeff')

/**
 * Converts a stream of text to UTF-8 without a byte order mark. Decodes UTF-16 if it has a byte order mark; all other
 * bytes stay the same, even if they are not valid UTF-8. Yields each chunk as soon as it arrives.
 *
 * @throws GomqError INVALID_ARGUMENT  the text holds NUL, or half a character of UTF-16
 */
export async function* utf8Of(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let decoder: TextDecoder | undefined
  let isFirst = true
  for await (let bytes of withWholeMark(chunks)) {
    if (isFirst) {
      const encoding = encodingOfText(bytes)
      if (encoding !== 'utf-8') decoder = new TextDecoder(encoding, { fatal: true })
      else if (UTF8_MARK.equals(bytes.subarray(0, UTF8_MARK.byteLength))) bytes = bytes.subarray(UTF8_MARK.byteLength)
      isFirst = false
    }
    if (decoder !== undefined) bytes = decoded(decoder, bytes)
    if (bytes.includes(0))
      throw usageError(
        "the input holds NUL bytes, as UTF-16 without a byte order mark does; save it as UTF-8, or publish its bytes as one message with 'pub -'",
      )
    yield bytes
  }
  if (decoder !== undefined) decoded(decoder)
}

/** @throws GomqError INVALID_ARGUMENT  the line is not UTF-8 */
export function textOfLine(line: Uint8Array): string {
  try {
    return decodeUtf8(line)
  } catch (cause) {
    const reason = 'it is not UTF-8; the file may have been saved in Latin-1 or another code page of Windows'
    throw usageError(reason, cause)
  }
}

/** Joins the first chunks until they are as long as any byte order mark. A short typed line is not held back. */
async function* withWholeMark(chunks: AsyncIterable<Uint8Array>): AsyncGenerator<Uint8Array> {
  let head: Uint8Array | undefined = new Uint8Array(0)
  for await (const chunk of chunks) {
    const bytes: Uint8Array = head === undefined ? chunk : Buffer.concat([head, chunk])
    // No mark holds a line feed.
    head = head !== undefined && bytes.byteLength < UTF8_MARK.byteLength && !bytes.includes(0x0a) ? bytes : undefined
    if (head === undefined) yield bytes
  }
  if (head !== undefined) yield head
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
