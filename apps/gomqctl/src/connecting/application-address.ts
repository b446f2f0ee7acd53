import { splitAddresses } from '@gomq/client/internal'
import type { Command } from 'commander'
import { Reporter } from '../output/reporter.js'
import type { GlobalOptions } from '../program/options.js'
import { isSameAddress, sharesHost } from './broker-address.js'

const DEFAULT_PORTS: Readonly<Record<string, number>> = { 'http://': 80, 'https://': 443 }

const warned = new WeakSet<Command>()

/** Applications usually take their broker from GOMQ_URL, which gomqctl does not use. Warns once if the two differ. */
export function warnOfApplicationAddress(program: Command, { connect, http, namedBy }: GlobalOptions): void {
  const named = addressesIn(process.env['GOMQ_URL'] ?? '')
  if (named.length === 0 || warned.has(program)) return
  warned.add(program)
  // The ports of two protocols differ, so only their hosts can be compared.
  const isUsed = (url: string) => {
    if (namedBy === 'http') return sharesHost(url, http)
    return url.startsWith('http') ? sharesHost(url, connect) : connect.some((used) => isSameAddress(url, used))
  }
  if (named.some(isUsed)) return
  new Reporter(process.stderr, false).warn(
    `GOMQ_URL names ${named}, but this command goes to ${namedBy === 'http' ? http : connect}; gomqctl takes its broker from --connect, GOMQ_CONNECT or a context`,
  )
}

/** The addresses without users and paths. */
function addressesIn(text: string): string[] {
  return splitAddresses(text).flatMap((address) => {
    const [, scheme = 'gomq://', host] = /^(\w+:\/\/)?(?:.*@)?([^/?#]*)/s.exec(address)!
    if (!host) return []
    const port = /:\d+$/.test(host) ? '' : `:${DEFAULT_PORTS[scheme] ?? 9000}`
    return `${scheme}${host}${port}`
  })
}
