import { isLoopback } from './loopback.js'
import { entriesOf, password, refuse, type Schema } from './option-parsers.js'

/** The members of a group at the OpenID provider get a role. */
export interface GroupRole {
  readonly group: string
  readonly role: string
}

/** The URL of an OpenID provider, or an empty string. */
export const issuerOrNone: Schema<string | undefined> = (value) => {
  const text = String(value)
  if (text === '') return undefined
  if (!URL.canParse(text)) return refuse("is not a URL; write it as in 'https://login.example/realms/staff'")
  const { protocol, hostname, href, origin, pathname } = new URL(text)
  if (protocol !== 'https:' && !(protocol === 'http:' && isLoopback(hostname.replace(/^\[|\]$/g, ''))))
    return refuse('must begin with https://, unless the provider is on this machine')
  // With the address of the discovery document, the library would accept any issuer in it.
  if (href !== origin + pathname || pathname.includes('/.well-known/'))
    return refuse('is more than the issuer; leave out any user, query, fragment and /.well-known/ path')
  return text
}

/** The URL of an HTTP proxy, which may have a user and a password; or `@file`, or an empty string. */
export const proxyOrNone: Schema<string | undefined> = (value) => {
  const text = password(value).trim()
  if (text === '') return undefined
  return /^https?:\/\/[^/?#]+\/?$/i.test(text) && URL.canParse(text) && !/%(?![\da-f]{2})/i.test(text)
    ? text
    : refuse("is not the URL of a proxy; write it as in 'http://proxy.example:3128', and percent-encode a password")
}

/** Pairs `group=role`: an array, also as JSON, or a comma-separated string. The name of a group may contain `=`. */
export const groupRoles: Schema<readonly GroupRole[]> = (value) =>
  entriesOf(jsonListIn(value) ?? value).map((pair) => {
    const [, group, role] = /^(.+)=([^=]+)$/.exec(pair) ?? []
    if (group === undefined || role === undefined)
      return refuse("is not a list of groups with their roles; write it as in 'sre=monitor,developers=monitor'")
    return { group: group.trim(), role: role.trim() }
  })

/** Scopes of OpenID Connect: an array, or a string with spaces or commas. */
export const scopes: Schema<readonly string[]> = (value) => {
  const given = entriesOf(value).flatMap((entry) => entry.split(/\s+/))
  return given.includes('openid') ? given : refuse("lacks the scope openid; write it as in 'openid email groups'")
}

function jsonListIn(value: unknown): unknown[] | undefined {
  try {
    const parsed: unknown = JSON.parse(String(value))
    return Array.isArray(parsed) ? parsed : undefined
  } catch {
    return undefined
  }
}
