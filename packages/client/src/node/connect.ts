import { checkRealTimers } from '@gomq/protocol/node'
import { GomqClient } from './client.js'
import { type Address, parseAddress } from './connecting/address.js'
import {
  type ConnectOptions,
  type ResolvedConnectOptions,
  resolveConnectOptions,
} from './connecting/connect-options.js'
import { addressesOf, withCredentials } from './connecting/given-addresses.js'
import * as internal from './member-keys.js'
import { optionsObject } from './options/option-rules.js'

/**
 * Connects to a broker. If there are several addresses, `connect` tries them in turn and uses the first broker that
 * answers. If the connection is lost later, the client reconnects automatically, with no limit on the attempts.
 *
 *     const mq = await connect('gomq://127.0.0.1:9000', { clientId: 'billing-1' })
 *     await mq.publish('orders/eu', { id: 7 })
 *     await mq.close()
 *
 * @param urls     `gomq://host:port`, or `gomqs://host:port` for TLS. For a cluster, the addresses of all its brokers:
 *   an array, or one text with commas
 * @param options  see {@link ConnectOptions}; each has a default
 * @throws GomqError UNAVAILABLE       no broker answers; the error names the address. See `waitForBrokerMs`
 * @throws GomqError AUTH_FAILED       the user name, password or certificate is wrong
 * @throws GomqError INVALID_ARGUMENT  an address or an option is invalid; the error names it
 * @throws GomqError ABORTED           the signal fired
 */
export async function connect(urls: string | readonly string[], options: ConnectOptions = {}): Promise<GomqClient> {
  const client = new GomqClient(...resolveArguments('connect', urls, options))
  await client[internal.open](options?.signal)
  return client
}

/** On `globalThis`, because a development server also loads this module again. */
const SHARED_CLIENTS = Symbol.for('gomq.sharedClients')

/**
 * Returns a client at once, which connects when a call first needs the broker. So a module can export its queues
 * without `await`, and a build that loads the module needs no broker. Calls wait for the connection, up to their
 * timeouts.
 *
 *     export const emails = sharedClient('gomq://127.0.0.1:9000').queue('emails')
 *
 * The same arguments give the same client until it is closed, so hot reloading opens no further connection. Hooks
 * count as the same if their code is.
 *
 * @throws GomqError INVALID_ARGUMENT  an address or an option is invalid; the error names it
 */
export function sharedClient(
  urls: string | readonly string[],
  options: Omit<ConnectOptions, 'signal' | 'waitForBrokerMs'> = {},
): GomqClient {
  const [addresses, resolved] = resolveArguments('sharedClient', urls, options)
  const key = JSON.stringify([urls, Object.keys(options ?? {}).sort(), comparable(resolved)])
  const scope = globalThis as { [SHARED_CLIENTS]?: Map<string, GomqClient> }
  // Not enumerable, because a key may hold a password.
  if (!(SHARED_CLIENTS in scope)) Object.defineProperty(scope, SHARED_CLIENTS, { value: new Map() })
  const clients = scope[SHARED_CLIENTS]!
  for (const [other, client] of clients) if (client[internal.isClosed]) clients.delete(other)
  if (!clients.has(key)) clients.set(key, new GomqClient(addresses, resolved))
  return clients.get(key)!
}

/** All that a client uses of its options, as data. The time of the will differs from call to call. */
function comparable({ hooks, will, ...rest }: ResolvedConnectOptions): object {
  return {
    ...rest,
    hooks: hooks.map(({ publish, handle, request }) => [publish, handle, request].map(String)),
    will: will && { ...will, request: { ...will.request, timestampMs: 0 } },
  }
}

function resolveArguments(
  call: string,
  urls: string | readonly string[],
  given: ConnectOptions,
): [Address[], ResolvedConnectOptions] {
  checkRealTimers()
  const options = optionsObject(given)
  const addresses = addressesOf(call, urls, options, parseAddress)
  return [addresses, resolveConnectOptions(withCredentials(options, addresses))]
}
