import { utf8Bytes } from '@gomq/protocol'

const BYTES_MAX = 256

/** Characters that control a terminal, break lines or change the direction of text. */
const CONTROLS = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu

/** A JSON Web Token, or its beginning. Its header and its claims begin with `eyJ`, which is `{"` in base64. */
const TOKENS = /(?<![\w-])eyJ[\w-]{8,}\.eyJ[\w.-]*/g

/** Whether the text contains a signed token. */
export function hasToken(text: string): boolean {
  return text.search(TOKENS) >= 0
}

/**
 * Makes text from outside safe for a log line or a terminal. Escapes characters that control a terminal, break lines or
 * change the direction of text, leaves out signed tokens, and cuts text after `bytesMax` bytes.
 */
export function printable(text: string, bytesMax: number = BYTES_MAX): string {
  let safe = ''
  let bytes = 0
  for (const character of text.replace(TOKENS, '<token>')) {
    const shown = withoutControls(character)
    bytes += utf8Bytes(shown)
    if (bytes > bytesMax) return `${safe}…`
    safe += shown
  }
  return safe
}

/** Escapes the same characters as {@link printable}, but does not truncate the text. */
export function withoutControls(text: string): string {
  return text.replace(CONTROLS, escapeCharacter)
}

function escapeCharacter(character: string): string {
  return `\\u{${character.codePointAt(0)!.toString(16)}}`
}
