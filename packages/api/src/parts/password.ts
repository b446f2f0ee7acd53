import { CREDENTIAL_BYTES_MAX, utf8Bytes } from '@gomq/protocol'
import { refuse } from '../field.js'

/** Least number of characters of a password. */
export const PASSWORD_LENGTH_MIN = 8

/** Checks a new password, and returns it. @throws GomqError INVALID_ARGUMENT */
export function parsePassword(value: unknown): string {
  if (typeof value !== 'string' || value.includes('\0')) return refuse('password is not text without NUL')
  if (value.length < PASSWORD_LENGTH_MIN || utf8Bytes(value) > CREDENTIAL_BYTES_MAX)
    return refuse(
      `password must have at least ${PASSWORD_LENGTH_MIN} characters and at most ${CREDENTIAL_BYTES_MAX} bytes`,
    )
  // White space around a password in a file is ignored, so such a password could not be read from a file.
  if (value.trim() !== value) return refuse('password begins or ends with a space; leave it out')
  return value
}
