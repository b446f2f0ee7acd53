import { getBOMEncoding } from '#exodus-bytes'
import { GomqError } from '../errors.js'
import { isUtf8 } from '../wire/utf8.js'

// Every JavaScript runtime has this class. Pure code is compiled without the types of the DOM and of Node.
declare class TextDecoder {
  constructor(encoding: string)
  decode(bytes: Uint8Array): string
}

/** Shared, because a consumer decodes each message of JSON. */
const utf8 = new TextDecoder('utf-8')

/** NUL, which UTF-16 without a byte order mark is full of, or U+FFFD, which stands for bytes that cannot be decoded. */
const DAMAGE = /[\0\ufffd]/

/** The encoding of a text that begins with these bytes: the one that its byte order mark names, or else UTF-8. */
export function encodingOfText(start: Uint8Array): string {
  return getBOMEncoding(start) ?? 'utf-8'
}

/**
 * Decodes a text file that was saved by any editor: UTF-8 with or without a byte order mark, or UTF-16 with one. The
 * mark is left out.
 *
 * @throws GomqError INVALID_ARGUMENT  the text holds NUL or U+FFFD, so the file has another encoding; the message is
 *   the rest of a sentence that begins with the file's name
 */
export function decodeFileText(bytes: Uint8Array): string {
  const text = decodeDamagedText(bytes)
  return DAMAGE.test(text) ? refuse(text) : text
}

/** Like {@link decodeFileText}, for a message. A program may have written U+FFFD on purpose, so UTF-8 may hold it. */
export function decodeMessageText(bytes: Uint8Array): string {
  const text = decodeDamagedText(bytes)
  return DAMAGE.test(text) && (text.includes('\0') || !isUtf8(bytes, 0, bytes.byteLength)) ? refuse(text) : text
}

/** Like {@link decodeFileText}, but refuses nothing: bytes that cannot be decoded become U+FFFD. */
export function decodeDamagedText(bytes: Uint8Array): string {
  const encoding = encodingOfText(bytes)
  return (encoding === 'utf-8' ? utf8 : new TextDecoder(encoding)).decode(bytes)
}

/**
 * Reads a password from a file. It must be the only line; blank lines and spaces around the password are ignored.
 *
 * @throws GomqError INVALID_ARGUMENT  {@link decodeFileText} fails, or there is not exactly one line
 */
export function decodePasswordFile(bytes: Uint8Array): string {
  const lines = decodeFileText(bytes)
    .split(/[\r\n]+/)
    .map((line) => line.trim())
    .filter((line) => line !== '')
  const [password] = lines
  if (password !== undefined && lines.length === 1) return password
  throw new GomqError(
    'INVALID_ARGUMENT',
    password === undefined
      ? 'holds no password; write one there'
      : `has ${lines.length} lines; a password is a single one`,
  )
}

function refuse(text: string): never {
  const reason = text.includes('\0')
    ? 'holds NUL bytes, as UTF-16 without a byte order mark does'
    : `is not UTF-8 in line ${text.slice(0, text.search(DAMAGE)).split('\n').length}; it may be in Latin-1 or another code page of Windows`
  throw new GomqError('INVALID_ARGUMENT', `${reason}; save it as UTF-8`)
}
