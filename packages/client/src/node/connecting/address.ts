import { GomqError, type TlsCredentials } from '@gomq/protocol'
import { refuse } from '../options/option-rules.js'

/** The port if the address names none. */
export const DEFAULT_PORT = 9000

/** The address of a broker. */
export interface Address {
  readonly host: string
  readonly port: number
  readonly isTls: boolean
  /** The address as the program gave it, without the user, for error messages. */
  readonly text: string
  /** The user in the address, if it has one. */
  readonly credentials?: AddressCredentials
}

/** A user in an address: `gomq://ann:secret@host`. */
export interface AddressCredentials {
  readonly username: string
  readonly password: string
}

/** How a connected client reaches its brokers. */
export interface BrokerAccess {
  addresses(): readonly Address[]
  readonly credentials: TlsCredentials
  readonly login: AddressCredentials | undefined
}

/**
 * Parses `gomq://host:port`, `gomqs://host:port` (TLS) or `host:port`. Each may have `user:password@` before the host.
 *
 * @throws GomqError INVALID_ARGUMENT
 */
export function parseAddress(text: string): Address {
  if (typeof text !== 'string') refuse('an address', text, "text such as 'gomq://127.0.0.1:9000'")
  // Error messages must not contain the password: it may end up in a log.
  const shown = text.replace(/^(\w+:\/\/)?.*@/s, '$1')
  let url: URL
  try {
    url = new URL(text.includes('://') ? text : `gomq://${text}`)
  } catch {
    // The error of `URL` is not kept as the cause, because it contains the whole text.
    const advice = shown === text ? '' : '; in a user or a password write / ? # as %2F %3F %23'
    throw new GomqError('INVALID_ARGUMENT', `'${shown}' is not an address; expected gomq://host:port${advice}`)
  }
  if ((url.protocol !== 'gomq:' && url.protocol !== 'gomqs:') || url.hostname === '') {
    throw new GomqError(
      'INVALID_ARGUMENT',
      `'${shown}' is not the address of a broker; expected gomq://host:port or gomqs://host:port`,
    )
  }
  // The path is not shown, because it may be the rest of a password.
  if (`${url.pathname}${url.search}${url.hash}`.length > 1)
    throw new GomqError(
      'INVALID_ARGUMENT',
      "a broker's address has no path or query, because all clients of a broker share its queues; leave it out, and give each environment its own broker, or a prefix in the names of its queues. In a password write / ? # as %2F %3F %23",
    )
  return {
    host: url.hostname.replace(/^\[(.*)\]$/, '$1'),
    port: url.port === '' ? DEFAULT_PORT : Number(url.port),
    isTls: url.protocol === 'gomqs:',
    text: shown,
    ...(url.username !== '' && { credentials: credentialsOf(url) }),
  }
}

function credentialsOf({ username, password }: URL): AddressCredentials {
  try {
    return { username: decodeURIComponent(username), password: decodeURIComponent(password) }
  } catch (cause) {
    throw new GomqError(
      'INVALID_ARGUMENT',
      'the user or the password in the address holds a % that encodes nothing; write it as %25',
      { cause },
    )
  }
}
