import type { Configuration } from './configuration.js'
import { flagOf } from './option-table.js'

const LISTENERS = ['tcp', 'tcpInside', 'tcpPlain', 'mqtt', 'mqttPlain', 'http', 'httpPlain', 'replication'] as const

/** A warning for each two options that would listen at the same address. */
export function sharedPorts(configuration: Configuration): string[] {
  const listeners = LISTENERS.filter((key) => key !== 'replication' || configuration.etcd.length > 0)
    .flatMap((key) => [configuration[key] ?? []].flat().map(({ host, port }) => ({ flag: flagOf(key), host, port })))
    .filter(({ port }) => port !== 0)
  return listeners.flatMap(({ flag, host, port }, at) =>
    listeners
      .slice(at + 1)
      .filter((other) => other.port === port && (covers(host, other.host) || covers(other.host, host)))
      .map((other) => `--${flag} and --${other.flag} both have port ${port}; give one of them another port`),
  )
}

function covers(host: string, other: string): boolean {
  return host === other || host === '::' || (host === '0.0.0.0' && !other.includes(':'))
}
