import { closeSync, openSync, readFileSync, readSync } from 'node:fs'
import { type ConnectOptions, GomqError, type WillOptions } from '@gomq/client'
import { decodePasswordFile, withoutLineEnd } from '@gomq/protocol'
import { type TlsSources, tlsCredentials } from '@gomq/protocol/node'
import { usageError } from '../output/exit.js'
import type { ConnectionFlags } from '../program/options.js'

/** Most bytes that are read from a password file. No password is that long. */
const PASSWORD_FILE_BYTES_MAX = 4096

/** Turns the flags into client options. Reads the password file. @throws GomqError INVALID_ARGUMENT */
export function connectOptionsOf(flags: ConnectionFlags): ConnectOptions {
  const { clientId, username, keepAlive, cleanSession, sessionExpiry, compression } = flags
  const password = passwordOf(flags)
  const will = willOf(flags)
  const tls = tlsCredentials(tlsOptionsOf(flags))
  if (password !== undefined && username === undefined)
    throw usageError('a password needs a user name; give one with --username or GOMQ_USERNAME')
  if (cleanSession === false && clientId === undefined)
    throw usageError('--no-clean-session keeps the session of a client id; give one with --client-id or GOMQ_CLIENT_ID')
  return {
    ...(clientId !== undefined && { clientId }),
    ...(username !== undefined && { username }),
    ...(password !== undefined && { password }),
    ...(Object.keys(tls).length > 0 && { tls }),
    ...(keepAlive !== undefined && { keepAliveSec: keepAlive }),
    ...(cleanSession !== undefined && { cleanSession }),
    ...(sessionExpiry !== undefined && { sessionExpirySec: sessionExpiry }),
    ...(compression !== undefined && { compression }),
    ...(will !== undefined && { will }),
  }
}

/**
 * The same flags without those that discard or keep the session. For commands that only read and must leave the session
 * as it is.
 */
export function withoutSession<Flags extends ConnectionFlags>(flags: Flags): Omit<Flags, 'cleanSession'> {
  const { cleanSession: _, ...others } = flags
  return others
}

/** Reads the certificate files that the flags name. @throws GomqError INVALID_ARGUMENT  a file cannot be read */
export function tlsOptionsOf({ ca, cert, certKey }: Pick<ConnectionFlags, 'ca' | 'cert' | 'certKey'>): TlsSources {
  const source = (flag: string, file: string) => ({ name: `--${flag} ${file}`, content: readPem(flag, file) })
  // Without --cert-key the key must be in the file of --cert. If it is not, the error names the missing option.
  const keyOf = (cert: string) => ({ ...source('cert', cert), name: `--cert ${cert}, without --cert-key,` })
  return {
    ...(ca !== undefined && { ca: source('ca', ca) }),
    ...(cert !== undefined && { cert: source('cert', cert), key: keyOf(cert) }),
    ...(certKey !== undefined && { key: source('cert-key', certKey) }),
  }
}

function readPem(flag: string, file: string): Uint8Array {
  try {
    return readFileSync(file)
  } catch (cause) {
    throw usageError(`--${flag} ${file} cannot be read: ${(cause as Error).message}`, cause)
  }
}

/**
 * Adds advice on the login options to an `AUTH_FAILED` error if the client did not try to log in. Other errors are
 * returned unchanged.
 */
export function withLoginAdvice(
  error: GomqError,
  { username, cert }: Pick<ConnectionFlags, 'username' | 'cert'>,
): GomqError {
  if (error.code !== 'AUTH_FAILED' || username !== undefined || cert !== undefined) return error
  const advice = 'gomqctl has --username, --password-file and --cert for that'
  return new GomqError(error.code, `${error.message}; ${advice}`, { cause: error })
}

/**
 * Returns the password from `--password` or `--password-file`.
 * @throws GomqError INVALID_ARGUMENT  both flags are given, or the file holds no password
 */
export function passwordOf({
  password,
  passwordFile,
}: Pick<ConnectionFlags, 'password' | 'passwordFile'>): string | undefined {
  if (passwordFile === undefined) return password && withoutLineEnd(password)
  if (password !== undefined) throw usageError('--password and --password-file are both given; use one of the two')
  return readPassword(passwordFile)
}

/** Reads the password in a file. @throws GomqError INVALID_ARGUMENT */
export function readPassword(file: string): string {
  const bytes = Buffer.alloc(PASSWORD_FILE_BYTES_MAX + 1)
  let length = 0
  try {
    const descriptor = openSync(file, 'r')
    try {
      for (let read = -1; read !== 0 && length < bytes.byteLength; length += read)
        read = readSync(descriptor, bytes, length, bytes.byteLength - length, null)
    } finally {
      closeSync(descriptor)
    }
  } catch (cause) {
    throw usageError(`the password file '${file}' cannot be read: ${(cause as Error).message}`, cause)
  }
  if (length > PASSWORD_FILE_BYTES_MAX)
    throw usageError(
      `the password file '${file}' has more than ${PASSWORD_FILE_BYTES_MAX} bytes; is it the right file?`,
    )
  try {
    return decodePasswordFile(bytes.subarray(0, length))
  } catch (cause) {
    throw usageError(`the password file '${file}' ${(cause as Error).message}`, cause)
  }
}

function willOf(flags: ConnectionFlags): WillOptions | undefined {
  const { willTopic, willMessage, willQos, willRetain } = flags
  if (willTopic !== undefined)
    return {
      topic: willTopic,
      value: willMessage ?? '',
      ...(willQos !== undefined && { qos: willQos }),
      ...(willRetain !== undefined && { retain: willRetain }),
    }
  if (willMessage !== undefined || willQos !== undefined || willRetain !== undefined)
    throw usageError('a will needs a topic; give one with --will-topic or GOMQ_WILL_TOPIC')
  return undefined
}
