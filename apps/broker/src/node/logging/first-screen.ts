import { resolve } from 'node:path'
import { shellOption } from '@gomq/protocol'
import { withoutControls } from '../../printable.js'
import { type Endpoint, formatEndpoint } from '../configuration/option-parsers.js'
import { OPTIONS } from '../configuration/option-table.js'

/** Where a broker that has started listens. */
interface Addresses {
  readonly tcp: Endpoint
  readonly http: Endpoint | undefined
  readonly mqtt: Endpoint | undefined
  readonly isSecure: boolean
}

/** What a person at a terminal reads when the broker is ready. */
export function firstScreen(version: string, dataDir: string, { tcp, http, mqtt, isSecure }: Addresses): string {
  const urlOf = (scheme: string, endpoint: Endpoint) => `${scheme}${isSecure ? 's' : ''}://${reachable(endpoint)}`
  const address = isSecure ? urlOf('gomq', tcp) : reachable(tcp)
  const gomqctl = `npx gomqctl${address === OPTIONS.tcp.fallback ? '' : ` ${shellOption('-c', address)}`}`
  // Without HTTP the broker has no admin API, which the commands for queues need.
  const commands = http ? ['jobs add --queue emails hello', 'queues'] : ['pub news hello --qos 1', 'list news']
  return [
    '',
    `  GoMQ ${version.split('+')[0]} is running. Ctrl-C stops it.`,
    '',
    ...(http ? [`  Console  ${urlOf('http', http)}`] : []),
    `  Clients  ${urlOf('gomq', tcp)}`,
    ...(mqtt ? [`  MQTT     ${urlOf('mqtt', mqtt)}`] : []),
    `  Data     ${withoutControls(resolve(dataDir))}`,
    '',
    '  Try in another terminal:',
    ...commands.map((command) => `    ${gomqctl} ${command}`),
    '\n',
  ].join('\n')
}

/** A browser cannot open the address that stands for all of a machine's. */
function reachable({ host, port }: Endpoint): string {
  return formatEndpoint({ host: { '0.0.0.0': '127.0.0.1', '::': '::1' }[host] ?? host, port })
}
