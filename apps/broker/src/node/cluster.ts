import type { BrokerAddresses, ReplicaLog, SnapshotStore } from '@gomq/cluster'
import type { Offset } from '@gomq/protocol'
import { crc32, joinBytes, systemRandom } from '@gomq/protocol/node'
import { type FileSystem, replicaLog, replicaRecordStore, snapshotStore } from '@gomq/storage'
import type { Broker } from '../broker.js'
import type { BrokerLog } from '../broker-log.js'
import type { ClusterMembership } from '../broker-options.js'
import { memoryPlan } from '../memory-plan.js'
import { nativeProtocol } from '../protocols/native/native-protocol.js'
import type { Protocol } from '../protocols/protocol.js'
import { type ClusterPorts, clusterPorts, replicationAddress } from './cluster-ports.js'
import type { Configuration } from './configuration/configuration.js'
import { formatEndpoint } from './configuration/option-parsers.js'
import { ClientForwarder, type ClientForwarderOptions } from './forwarding/client-forwarder.js'
import { takeForwardedClients } from './forwarding/forwarded-clients.js'
import { ClientIntake, type ClientIntakeOptions } from './sockets/client-intake.js'
import type { ServerCertificates } from './tls/server-certificates.js'
import { GOMQ_VERSION } from './version.js'

/** The parts that connect a broker to its cluster. */
export interface ClusterParts extends Pick<ClusterPorts, 'etcdCertificates'> {
  readonly membership: ClusterMembership
  /**
   * Accepts clients forwarded by other brokers, and forwards this broker's clients while another broker leads.
   * @param protocol  MQTT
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
  const { clusterSecret, dataDir: directory, nodeId: id, leaseMs, recoverAt, bootstrapNode } = configuration
  const { shared, transport, clock, newCoordinator, etcdCertificates } = await clusterPorts(
    configuration,
    log,
    certificates,
  )
  const { ClientLinks } = await import('@gomq/cluster/node')
  const { clusterReplication } = await import('./cluster-replication.js')
  const place = { fs, directory, crc32 }
  const records = replicaRecordStore(place)
  const membership: ClusterMembership = {
    isFilling: (await records.load())?.isFilling ?? false,
    replicate: ({
      log: ours,
      handler,
      appliedOffset,
      ownOutage,
      health,
      scrubbedTo,
      compactUpTo,
      quietly,
      skipOffsets,
    }) => {
      const replicated = replicaLog(ours)
      const emptied: ReplicaLog = Object.create(replicated, {
        reset: { value: (offset: Offset) => quietly(() => replicated.reset(offset)) },
      })
      const snapshots = snapshotStore(place)
      return clusterReplication({
        id,
        addresses: addressesOf(configuration),
        version: GOMQ_VERSION,
        featureLevelHeld: configuration.featureLevelMax,
        startedAtMs: Math.round(performance.timeOrigin),
        replicas: configuration.replicas,
        leaseMs,
        lagMs: configuration.replicaLagMs,
        coordinator: newCoordinator().monitored(),
        transport,
        log: emptied,
        snapshots: {
          open: () => snapshots.open(),
          install: (...snapshot: Parameters<SnapshotStore['install']>) => quietly(() => snapshots.install(...snapshot)),
        },
        records,
        clock,
        random: systemRandom,
        handler,
        appliedOffset,
        ...(scrubbedTo && { scrubbedTo }),
        compactUpTo,
        ownOutage,
        health,
        onWarning: (reason) => log.warn({}, reason),
        bootstrap:
          bootstrapNode === undefined
            ? undefined
            : {
                id: bootstrapNode,
                skipOffsets,
                onDone: () => log.info({}, "the cluster begins with this broker's log"),
              },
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
    etcdCertificates,
    forwardClients: ({ broker, connections, protocol, log }) => {
      const links = new ClientLinks({ ...shared, followers: () => broker.cluster.brokers.length - 1 })
      const { outputBytesMax } = memoryPlan(configuration.memoryBytes)
      const forwarder = new ClientForwarder({
        broker,
        open: (addressNow, purpose) => links.open(addressNow, purpose),
        connections,
        outputBytesMax,
        log,
      })
      const accept: ClientIntakeOptions['accept'] = (wire, spoken) => forwarder.accept(wire, spoken, true)
      // A forwarded client needs no TLS of its own: if the brokers use TLS, the link between them is encrypted.
      const takerOf = (spoken: Protocol) => {
        const intake = new ClientIntake({ protocol: spoken, isPlain: true, connections, accept })
        return takeForwardedClients({ intake, isProved: clusterSecret !== '', log })
      }
      transport.takeClients(takerOf(protocol))
      transport.takeClients(takerOf(nativeProtocol(joinBytes)), 'native')
      return (wire, spoken) => forwarder.accept(wire, spoken)
    },
  }
}

/** The addresses at which clients and other brokers reach this broker. */
function addressesOf(configuration: Configuration): BrokerAddresses {
  const { tcp, http, advertiseTcp, advertiseHttp } = configuration
  const advertisedHttp = advertiseHttp ?? http
  const tcpInside = configuration.advertiseTcpInside ?? configuration.tcpInside
  return {
    tcp: formatEndpoint(advertiseTcp ?? tcp),
    ...(tcpInside !== undefined && { tcpInside: formatEndpoint(tcpInside) }),
    http: advertisedHttp === undefined ? '' : formatEndpoint(advertisedHttp),
    replication: replicationAddress(configuration),
  }
}
