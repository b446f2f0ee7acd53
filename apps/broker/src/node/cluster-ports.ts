import type { Clock } from '@gomq/cluster'
import type { EtcdCoordinator, LinkTls, TcpTransport } from '@gomq/cluster/node'
import type { BrokerLog } from '../broker-log.js'
import { NodeScheduler } from './clock/node-scheduler.js'
import type { Configuration } from './configuration/configuration.js'
import { formatEndpoint } from './configuration/option-parsers.js'
import { CertificateFiles, readCredentials } from './tls/certificate-files.js'
import type { ServerCertificates } from './tls/server-certificates.js'

/** The means by which a process reaches etcd and the brokers of its cluster. */
export interface ClusterPorts {
  /** What both ends of a link must agree on. */
  readonly shared: { readonly cluster: string; readonly secret: string; readonly tls: LinkTls | undefined }
  /** It does not listen yet. */
  readonly transport: TcpTransport
  readonly clock: Clock
  /** They are not watched yet. */
  readonly etcdCertificates: CertificateFiles | undefined
  /** Connects to etcd. */
  newCoordinator(): EtcdCoordinator
}

/**
 * Creates the ports for the configured cluster.
 * @throws GomqError CONFIG_INVALID  a certificate for etcd cannot be read or used
 */
export async function clusterPorts(
  configuration: Configuration,
  log: BrokerLog,
  certificates: ServerCertificates | undefined,
): Promise<ClusterPorts> {
  const { etcd, cluster, replication, clusterSecret, replicationTls, etcdUser, etcdPassword } = configuration
  const etcdCertificates = await etcdCertificatesOf(configuration, log)
  const { EtcdCoordinator, TcpTransport } = await import('@gomq/cluster/node')
  const scheduler = new NodeScheduler()
  const tls: LinkTls | undefined =
    certificates === undefined || replicationTls === 'off'
      ? undefined
      : { mode: replicationTls, credentials: () => certificates.towardsBrokers }
  const shared = { cluster, secret: clusterSecret, tls }
  return {
    shared,
    etcdCertificates,
    transport: new TcpTransport({
      ...shared,
      listen: replication,
      onRefused: (remote, reason) => log.warn({ remote, reason }, 'a link with another broker was refused or broke'),
    }),
    clock: {
      // This clock also counts the time that the machine was asleep. After a sleep, a leader must notice at once that
      // its lease has expired.
      monotonicMs: () => scheduler.elapsedMs(),
      schedule: (delayMs, run) => scheduler.schedule(delayMs, run),
    },
    newCoordinator: () =>
      new EtcdCoordinator({
        endpoints: etcd,
        cluster,
        ...(etcdUser !== undefined && { auth: { username: etcdUser, password: etcdPassword } }),
        ...(etcdCertificates && { currentTls: () => etcdCertificates.current }),
        onError: (reason) =>
          reason === undefined
            ? log.info({}, 'etcd does again what the broker asks for')
            : log.warn({ reason }, 'etcd does not do what the broker asks for; it is asked again'),
      }),
  }
}

/** The address at which other brokers reach this one. */
export function replicationAddress({ replication, advertiseReplication }: Configuration): string {
  return formatEndpoint(advertiseReplication ?? replication)
}

/** Reads the certificates for etcd, if any are configured. @throws GomqError CONFIG_INVALID */
export async function etcdCertificatesOf(
  { etcdCa: ca, etcdCert: cert, etcdKey: key }: Configuration,
  log: BrokerLog,
): Promise<CertificateFiles | undefined> {
  if (ca === undefined && cert === undefined && key === undefined) return undefined
  const read = () => readCredentials({ ca, cert, key }, 'etcd')
  return new CertificateFiles('etcd', await read(), read, log)
}
