import { checkRealTimers } from '@gomq/protocol/node/internal'
import { GomqClient } from './client.js'
import { parseAddress } from './connecting/address.js'
import { type ConnectOptions, resolveConnectOptions } from './connecting/connect-options.js'
import { addressesOf, withCredentials } from './connecting/given-addresses.js'
import { optionsObject } from './option-rules.js'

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
  checkRealTimers()
  options = optionsObject(options)
  const addresses = addressesOf('connect', urls, options, parseAddress)
  const client = new GomqClient(addresses, resolveConnectOptions(withCredentials(options, addresses)))
  await client.open(options.signal)
  return client
}
