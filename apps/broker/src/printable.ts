import { utf8Bytes } from '@gomq/protocol'

const BYTES_MAX = 256

/** Characters that control a terminal, break lines or change the direction of text. */
const CONTROLS = /[\p{Cc}\p{Cf}\p{Zl}\p{Zp}\p{Cs}]/gu

/**
 * Makes text from outside safe for a log line or a terminal. Escapes characters that control a terminal, break lines or
 * change the direction of text, and cuts text after `bytesMax` bytes.
 */
export function printable(text: string, bytesMax: number = BYTES_MAX): string {
  let safe = ''
  let bytes = 0
  for (const character of text) {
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
