import { encodeUtf8 } from './utf8.js'

/**
 * The first bytes of a connection to the native port that carries HTTP. The broker confirms with the same bytes, or
 * refuses with a DISCONNECT frame. A browser cannot send them, and as a frame they announce far too many bytes, so a
 * reader of frames refuses them at once.
 */
export const ADMIN_PREAMBLE: Uint8Array = encodeUtf8('\0GOMQ HTTP\n')

/** Whether a connection begins with {@link ADMIN_PREAMBLE}; undefined: more bytes are needed to tell. */
export function beginsWithAdminPreamble(start: Uint8Array): boolean | undefined {
  if (start.subarray(0, ADMIN_PREAMBLE.length).some((byte, at) => byte !== ADMIN_PREAMBLE[at])) return false
  return start.length < ADMIN_PREAMBLE.length ? undefined : true
}
