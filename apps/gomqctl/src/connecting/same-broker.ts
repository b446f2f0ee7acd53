import { GomqError } from '@gomq/client'
import type { Reporter } from '../output/reporter.js'
import { type GlobalOptions, withoutScheme } from '../program/options.js'
import { ask, isObjectList } from './admin.js'
import { type AddressKind, sharesHost } from './broker-address.js'

/** Milliseconds that each address has to say which broker it is. */
const ANSWER_TIMEOUT_MS = 5000

/**
 * If only `--http` names the broker, checks that the weaker `--connect` leads to the same broker or cluster. A broker
 * does not tell a user without the role `monitor`; then the host must be the same.
 * @throws GomqError INVALID_ARGUMENT
 */
export async function checkSameBroker(globals: GlobalOptions, reporter: Reporter): Promise<void> {
  if (globals.namedBy !== 'http') return
  const named = await storeIdsAt('http', globals)
  const other = named && (await storeIdsAt('connect', globals))
  if (named && other?.some((id) => named.includes(id))) return
  const http = globals.http.replace(/^http:\/\//, '')
  const connect = globals.connect.map(withoutScheme).join(', ')
  const advice = 'give its address with --connect host:port'
  if (other === undefined && sharesHost(globals.http, globals.connect))
    return reporter.hint(`this command uses ${connect}; if the broker with HTTP at ${http} is another, ${advice}`)
  throw new GomqError(
    'INVALID_ARGUMENT',
    `this command does not use HTTP, and ${connect} ${other ? 'is not' : 'may not be'} the broker with HTTP at ${http}; ${advice}`,
    { subcode: 'NATIVE_ADDRESS' },
  )
}

/** The identities of the data directories of a broker and its cluster; undefined if it does not tell. */
export async function storeIdsAt(namedBy: AddressKind, globals: GlobalOptions): Promise<string[] | undefined> {
  try {
    const cluster = await ask({ ...globals, namedBy }, 'getCluster', {}, ANSWER_TIMEOUT_MS)
    return isObjectList(cluster?.brokers) ? cluster.brokers.map(({ storeId }) => storeId) : undefined
  } catch (error) {
    if (error instanceof GomqError) return undefined
    throw error
  }
}
