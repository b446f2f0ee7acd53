import { GomqError, markedVariable } from '@gomq/protocol'
import { warnOnce } from '../options/option-rules.js'
import type { Address } from './address.js'
import type { ConnectOptions } from './connect-options.js'

/**
 * Parses the addresses that a program gives to the function named `call`. One text may have several, with commas.
 * @throws GomqError INVALID_ARGUMENT
 */
export function addressesOf<Parsed extends Address>(
  call: string,
  urls: string | readonly string[],
  options: Pick<ConnectOptions, 'tls'>,
  parse: (url: string) => Parsed,
): Parsed[] {
  warnOfMarkedVariable()
  const addresses = (Array.isArray(urls) ? urls : [urls as string]).flatMap(splitAddresses).map((url) => parse(url))
  if (addresses.length === 0) throw new GomqError('INVALID_ARGUMENT', `${call} needs at least one address`)
  if (options.tls && !addresses.some(({ isTls }) => isTls))
    throw new GomqError(
      'INVALID_ARGUMENT',
      `tls is given, but ${addresses[0]!.text} is an address without TLS; begin it with gomqs://`,
    )
  return addresses
}

/**
 * Splits a text at the commas between addresses. A password may contain commas too, but no slash. An address without a
 * scheme gets that of the one before, so that `gomqs://a,b` never sends a password without TLS.
 */
export function splitAddresses(text: string): string[] {
  if (typeof text !== 'string') return [text]
  return text.split(/,(?=\s*\w+:\/\/)/).flatMap((part) => {
    const [, scheme = '', rest = ''] = /^(\w+:\/\/)?(.*)$/s.exec(part.trim())!
    return splitBeforeUsers(rest).flatMap((each) => {
      const [, user = '', hosts] = /^(.*@)?([^?#]*)$/s.exec(each) ?? []
      return hosts?.split(',').map((host) => scheme + user + host.trim()) ?? [scheme + each]
    })
  })
}

/** Complete addresses without a scheme. Captures the user, and the port of the last one. */
const ADDRESSES = /^(?:([^:@]*)(?::.*)?@)?(?:(?:[\w.-]+|\[[\w:.]+\])(:\d{1,5})?\/?\s*(?:,\s*|$))+$/s

/**
 * Splits a text without a scheme at each comma between a complete address and a user. A password may look like that
 * too. So the address must have a user, and the next user must be the same, or have a password and follow a port.
 */
function splitBeforeUsers(text: string): string[] {
  for (const { index } of text.matchAll(/,/g)) {
    const [before, after] = [text.slice(0, index), text.slice(index + 1).trimStart()]
    const [, user, port] = ADDRESSES.exec(before) ?? []
    const [, nextUser, password] = /^([^,:@]+)(:.*)?@/s.exec(after) ?? []
    if (user === undefined || nextUser === undefined) continue
    if (nextUser === user || (password !== undefined && port !== undefined)) return [before, ...splitBeforeUsers(after)]
  }
  return [text]
}

/** The program has read its variables before it calls the client, so it is too late to correct the name. */
function warnOfMarkedVariable(): void {
  const { name } = markedVariable(process.env) ?? {}
  if (name?.startsWith('GOMQ_'))
    warnOnce(
      'byte order mark',
      `the environment variable ${name} is not set, because its file begins with a byte order mark; save the file as UTF-8 without one`,
    )
}

/**
 * Adds the user name and password from the addresses to the options, unless the options have a `username`.
 *
 * @throws GomqError INVALID_ARGUMENT  the addresses name several users
 */
export function withCredentials<Options extends Pick<ConnectOptions, 'username' | 'password'>>(
  options: Options,
  addresses: readonly Address[],
): Options {
  if (options.username != null) return options
  const given = addresses.flatMap(({ credentials }) => credentials ?? [])
  const [first] = given
  if (first === undefined) return options
  if (given.some(({ username, password }) => username !== first.username || password !== first.password))
    throw new GomqError(
      'INVALID_ARGUMENT',
      'the addresses name several users; write the same one into each, or use username',
    )
  return { ...options, ...first }
}
