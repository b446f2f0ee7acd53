import { readFile } from 'node:fs/promises'
import { decodePasswordFile, GomqError } from '@gomq/protocol'

const PASSWORD_LENGTH_MIN = 8

/**
 * Reads the password in a file.
 * @throws GomqError CONFIG_INVALID  the file cannot be read, or its password is not valid
 */
export async function passwordIn(file: string): Promise<string> {
  const refuse = (why: string, cause?: unknown) =>
    new GomqError('CONFIG_INVALID', `the password file ${file} ${why}`, { cause })
  let password: string
  try {
    password = decodePasswordFile(await readFile(file))
  } catch (cause) {
    const { message } = cause as Error
    throw refuse(
      cause instanceof GomqError ? message : `cannot be read (${message}); name one that the broker may read`,
      cause,
    )
  }
  if (password.length >= PASSWORD_LENGTH_MIN && !password.includes('\0')) return password
  throw refuse(`holds a password of ${password.length} characters; use ${PASSWORD_LENGTH_MIN} or more`)
}
