import type { BrokerAddresses, ReplicaLog, SnapshotStore } from '@gomq/cluster'
import type { LinkTls } from '@gomq/cluster/node'
import type { Offset } from '@gomq/protocol'
import { crc32, systemRandom } from '@gomq/protocol/node'
import { type FileSystem, replicaLog, replicaRecordStore, snapshotStore } from '@gomq/storage'
import type { Broker } from '../broker.js'
import type { BrokerLog } from '../broker-log.js'
import type { ClusterMembership } from '../broker-options.js'
import { memoryPlan } from '../memory-plan.js'
import type { Protocol } from '../protocols/protocol.js'
import { NodeScheduler } from './clock/node-scheduler.js'
import type { Configuration } from './configuration/configuration.js'
import { formatEndpoint } from './configuration/values.js'
import { ClientForwarder, type ClientForwarderOptions } from './forwarding/client-forwarder.js'
import { takeForwardedClients } from './forwarding/forwarded-clients.js'
import { ClientIntake, type ClientIntakeOptions } from './sockets/client-intake.js'
import { readCredentials, type ServerCertificates } from './tls/server-certificates.js'
import { GOMQ_VERSION } from './version.js'

/** The parts that connect a broker to its cluster. */
export interface ClusterParts {
  readonly membership: ClusterMembership
  /**
   * Accepts clients forwarded by other brokers, and forwards this broker's clients while another broker leads.
   * @param protocol  protocol of the forwarded clients
   * @returns the function that accepts this broker's clients
   */
  forwardClients(
    parts: Pick<ClientForwarderOptions, 'connections' | 'log'> & {
      readonly broker: Broker
      readonly protocol: Protocol
    },
  ): ClientIntakeOptions['accept']
}

/**
 * Makes the broker a member of the configured cluster: connects to etcd and the other brokers, and replicates the log.
 * A broker without a cluster does not load this code.
 */
export async function joinCluster(
  configuration: Configuration,
  fs: FileSystem,
  log: BrokerLog,
  certificates: ServerCertificates | undefined,
): Promise<ClusterParts> {
  const {
    etcd,
    cluster,
    replication,
    clusterSecret,
    dataDir: directory,
    nodeId: id,
    leaseMs,
    recoverAt,
  } = configuration
  const { replicationTls, etcdUser, etcdPassword } = configuration
  const etcdTls = await etcdCredentials(configuration)
  const { ClientLinks, EtcdCoordinator, TcpTransport } = await import('@gomq/cluster/node')
  const { ClusterReplication } = await import('@gomq/cluster')
  const place = { fs, directory, crc32 }
  const records = replicaRecordStore(place)
  const scheduler = new NodeScheduler()
  const tls: LinkTls | undefined =
    certificates === undefined || replicationTls === 'off'
      ? undefined
      : { mode: replicationTls, credentials: () => certificates.towardsBrokers }
  const shared = { cluster, secrets: clusterSecret.length === 0 ? [''] : [...clusterSecret], tls }
  const transport = new TcpTransport({
    ...shared,
    listen: replication,
    onRefused: (remote, reason) => log.warn({ remote, reason }, 'a link with another broker was refused or broke'),
  })
  const membership: ClusterMembership = {
    isFilling: (await records.load())?.isFilling ?? false,
    replicate: ({ log: ours, handler, appliedOffset, ownOutage, scrubbedTo, quietly, skipOffsets }) => {
      const replicated = replicaLog(ours)
      const emptied: ReplicaLog = Object.create(replicated, {
        reset: { value: (offset: Offset) => quietly(() => replicated.reset(offset)) },
      })
      const snapshots = snapshotStore(place)
      return new ClusterReplication({
        id,
        addresses: addressesOf(configuration),
        version: GOMQ_VERSION,
        featureLevelHeld: configuration.featureLevelMax,
        startedAtMs: Math.round(performance.timeOrigin),
        replicas: configuration.replicas,
        leaseMs,
        lagMs: configuration.replicaLagMs,
        coordinator: new EtcdCoordinator({
          endpoints: etcd,
          cluster,
          ...(etcdUser !== undefined && { auth: { username: etcdUser, password: etcdPassword } }),
          ...(etcdTls && { tls: etcdTls }),
          onTrouble: (reason) =>
            reason === undefined
              ? log.info({}, 'etcd does again what the broker asks for')
              : log.warn({ reason }, 'etcd does not do what the broker asks for; it is asked again'),
        }),
        transport,
        log: emptied,
        snapshots: {
          open: () => snapshots.open(),
          install: (...snapshot: Parameters<SnapshotStore['install']>) => quietly(() => snapshots.install(...snapshot)),
        },
        records,
        clock: {
          // This clock also counts the time that the machine was asleep. After a sleep, a leader must notice at once
          // that its lease has expired.
          monotonicMs: () => scheduler.elapsedMs(),
          schedule: (delayMs: number, run: () => void) => scheduler.schedule(delayMs, run),
        },
        random: systemRandom,
        handler,
        appliedOffset,
        ...(scrubbedTo && { scrubbedTo }),
        ownOutage,
        onWarning: (reason) => log.warn({}, reason),
        recovery:
          recoverAt === undefined
            ? undefined
            : {
                word: recoverAt,
                skipOffsets,
                onDone: (wasNeeded) =>
                  wasNeeded
                    ? log.warn(
                        { ...recoverAt },
                        'the cluster was recovered from this copy by --recover-at; data that only other brokers have is lost, and those brokers start with empty data directories',
                      )
                    : log.warn({}, '--recover-at was not needed: leave it out'),
              },
      })
    },
  }
  return {
    membership,
    forwardClients: ({ broker, connections, protocol, log }) => {
      const links = new ClientLinks(shared)
      const { outputBytesMax } = memoryPlan(configuration.memoryBytes)
      const forwarder = new ClientForwarder({
        broker,
        open: (addressNow) => links.open(addressNow),
        connections,
        outputBytesMax,
        log,
      })
      const accept: ClientIntakeOptions['accept'] = (wire, spoken) => forwarder.accept(wire, spoken, true)
      // A forwarded client needs no TLS of its own: if the brokers use TLS, the link between them is encrypted.
      const intake = new ClientIntake({ protocol, isPlain: true, connections, accept })
      transport.takeClients(takeForwardedClients({ intake, isProved: clusterSecret.length > 0, log }))
      return (wire, spoken) => forwarder.accept(wire, spoken)
    },
  }
}

/**
 * The certificates for the connection to etcd.
 * @throws GomqError CONFIG_INVALID  a file cannot be read or used
 */
async function etcdCredentials({ etcdCa: ca, etcdCert: cert, etcdKey: key }: Configuration) {
  if (ca === undefined && cert === undefined && key === undefined) return undefined
  const credentials = await readCredentials({ ca, cert, key }, 'etcd')
  return Object.fromEntries(Object.entries(credentials).map(([name, pem]) => [name, Buffer.from(pem)]))
}

/** The addresses at which clients and other brokers reach this broker. */
function addressesOf(configuration: Configuration): BrokerAddresses {
  const { tcp, http, replication, advertiseTcp, advertiseHttp, advertiseReplication } = configuration
  const advertisedHttp = advertiseHttp ?? http
  const tcpInside = configuration.advertiseTcpInside ?? configuration.tcpInside
  return {
    tcp: formatEndpoint(advertiseTcp ?? tcp),
    ...(tcpInside !== undefined && { tcpInside: formatEndpoint(tcpInside) }),
    http: advertisedHttp === undefined ? '' : formatEndpoint(advertisedHttp),
    replication: formatEndpoint(advertiseReplication ?? replication),
  }
}
