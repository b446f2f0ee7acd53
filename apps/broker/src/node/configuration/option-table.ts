import { defaultCountMax, TABLES, type TableName } from '@gomq/engine/internal'
import { FEATURE_LEVEL_MAX, FEATURE_LEVEL_MIN, MESSAGE_BYTES_LIMIT } from '@gomq/protocol'
import { REPLICAS_MAX } from '@gomq/protocol/api/internal'
import { DEDUPE_IDS_LIMIT, HTTP_CONNECTIONS_MAX, SCRUB_WITHIN_MS_DEFAULT } from '../../limits.js'
import { MEMORY_BYTES_MIN, type MemoryPlan } from '../../memory-plan.js'
import type { Configuration } from './configuration.js'
import {
  boolean,
  durationMs,
  durationOrForever,
  endpoint,
  endpointOrNone,
  endpoints,
  hostNames,
  httpEndpointOrOff,
  identifier,
  integer,
  mqttEndpoint,
  name,
  nameOrNone,
  networks,
  oneOf,
  origins,
  password,
  path,
  pathOrNone,
  recoverAtOrNone,
  type Schema,
  secret,
  sizeBytes,
  sizeBytesOrAuto,
  topicFilters,
  urls,
} from './values.js'

/**
 * An option. Its key `dataDir` is `--data-dir` on the command line, `GOMQ_DATA_DIR` in the environment, and `data-dir`
 * in the file.
 */
export interface Option<T> {
  /** Name of the value in `--help`; undefined: a switch without a value. */
  readonly placeholder: string | undefined
  /** The default value, as an operator would write it; absent if there is no default. */
  readonly fallback?: string
  readonly description: string
  readonly schema: Schema<T>
  /** What the value `auto` stands for, if it follows from the memory. */
  readonly auto?: (plan: MemoryPlan, hasTls: boolean) => number
}

const KIB = 1024
const MIB: number = 1024 * KIB
const GIB: number = 1024 * MIB

/** With TLS a connection takes about twice the memory, most of it outside the heap. */
const TLS_CONNECTIONS = { ...TABLES.connections, entryBytes: 2 * TABLES.connections.entryBytes }
const HTTPS_CONNECTIONS = { ...TABLES.connections, entryBytes: 44_000, countMax: HTTP_CONNECTIONS_MAX }

/** The limit of entries for one of the broker's tables. */
function tableOption(name: TableName, what: string, schema: Schema<number> = integer(1, 8_000_000)): Option<number> {
  const { countMax } = TABLES[name]
  return {
    placeholder: 'count|auto',
    fallback: 'auto',
    description: `${what} auto is what fits into the memory${Number.isFinite(countMax) ? `, up to ${countMax}` : ''}.`,
    schema,
    auto: ({ budgetBytes }) => defaultCountMax(TABLES[name], budgetBytes),
  }
}

/**
 * Every option, in the order of `--help`. The help, the reference documentation and the parsing of all three sources
 * use this table.
 */
export const OPTIONS: { readonly [K in keyof Configuration]: Option<Configuration[K]> } = {
  dataDir: {
    placeholder: 'directory',
    fallback: './gomq-data',
    description: 'Directory of the log and the snapshots. The broker makes it if it does not exist.',
    schema: path,
  },
  groupRead: {
    placeholder: undefined,
    fallback: 'false',
    description:
      "Lets the group of the broker's account read new files of the data directory, for backups by another account. Without it only the broker's account can.",
    schema: boolean,
  },
  tcp: {
    placeholder: 'host:port',
    fallback: '127.0.0.1:9000',
    description: 'Address for native clients. With port 0 the broker takes a free port; the ready line names it.',
    schema: endpoint,
  },
  mqtt: {
    placeholder: 'host:port|auto|off',
    fallback: 'auto',
    description:
      'Address for MQTT clients. auto is 127.0.0.1:1883; if that port is taken, the broker starts without MQTT. With port 0 the broker takes a free port; the ready line names it.',
    schema: mqttEndpoint,
  },
  http: {
    placeholder: 'host:port|off',
    fallback: '127.0.0.1:8000',
    description: 'Address for HTTP. With port 0 the broker takes a free port.',
    schema: httpEndpointOrOff,
  },
  httpHosts: {
    placeholder: 'names',
    description:
      'Host names, with commas between them, that HTTP requests may be addressed to, beside localhost and IP addresses. The broker refuses other names, which stops DNS rebinding.',
    schema: hostNames,
  },
  websocketOrigins: {
    placeholder: 'origins',
    description:
      'Origins of web pages, such as https://app.example, with commas between them, that may connect with MQTT over WebSocket. The broker refuses pages of other origins than these and its own.',
    schema: origins,
  },
  tlsCert: {
    placeholder: 'file',
    description:
      'Certificate of the broker in PEM, with the intermediate certificates. With it --tcp, --tcp-inside, --mqtt and --http use TLS. The broker notices a new file within 10 seconds.',
    schema: pathOrNone,
  },
  tlsKey: {
    placeholder: 'file',
    description: 'Key of that certificate in PEM, without a passphrase, if it is not in the same file.',
    schema: pathOrNone,
  },
  tlsCa: {
    placeholder: 'file',
    description: 'Authorities in PEM. The broker accepts only clients with a certificate that one of them has signed.',
    schema: pathOrNone,
  },
  mqttPlain: {
    placeholder: 'addresses',
    description: 'Further addresses for MQTT clients, without TLS: host:port, with commas between them.',
    schema: endpoints,
  },
  tcpPlain: {
    placeholder: 'host:port',
    description: 'A second address for native clients, without TLS.',
    schema: endpointOrNone,
  },
  httpPlain: {
    placeholder: 'host:port',
    description: 'A second address for HTTP, without TLS.',
    schema: endpointOrNone,
  },
  proxyFrom: {
    placeholder: 'addresses',
    description:
      'Load balancers that begin each connection with a header of the PROXY protocol, version 1 or 2: addresses or networks such as 10.0.0.0/8, with commas between them. Limits, logs and permissions then see the address of the client.',
    schema: networks,
  },
  nodeId: {
    placeholder: 'name',
    fallback: 'gomq-1',
    description: 'Name of this broker, for clients and logs.',
    schema: name,
  },
  messageBytesMax: {
    placeholder: 'size',
    fallback: '4MiB',
    description: 'Maximum size of the value of one message, up to 64MiB.',
    schema: sizeBytes(1, MESSAGE_BYTES_LIMIT),
  },
  memoryBytes: {
    placeholder: 'size|auto',
    fallback: 'auto',
    description:
      "Memory that the broker's process may use. The limits of its tables and buffers follow from it. auto is the limit of the container or machine, and at most twice the heap of Node.js.",
    schema: sizeBytesOrAuto(MEMORY_BYTES_MIN, 4096 * GIB),
  },
  jobsMax: tableOption('jobs', 'Jobs that are open or kept at a time.', integer(1, 20_000_000)),
  delayedMax: tableOption('delays', 'Delayed messages and jobs that wait at a time.', integer(1, 50_000_000)),
  retainedTopicsMax: tableOption('retained', 'Topics that may have a retained message.', integer(0, 100_000_000)),
  subscriptionsPerClientMax: {
    placeholder: 'count',
    fallback: '10000',
    description: 'Topic filters that one client may subscribe to.',
    schema: integer(1, 1_000_000),
  },
  dedupeIdsMax: tableOption(
    'ids',
    'Ids of messages (dedupeId) that are remembered at a time.',
    integer(1, DEDUPE_IDS_LIMIT),
  ),
  sessionsMax: tableOption('sessions', 'Stored sessions: those with a will or a durable subscription.'),
  producersMax: tableOption('producers', 'Native clients that publish within an hour.'),
  idempotencyKeysMax: tableOption('keys', 'Idempotency keys of messages that are published over HTTP within an hour.'),
  groupsMax: tableOption('groups', 'Groups and queues.'),
  schedulesMax: tableOption('schedules', 'Schedules.'),
  subscriptionsMax: tableOption('subscriptions', 'Open subscriptions of all clients.'),
  jobWaitsMax: tableOption('waits', 'Callers that wait for jobs at a time.'),
  notesBytesMax: {
    placeholder: 'size|auto',
    fallback: 'auto',
    description:
      'Memory for the answers to calls that may be repeated, errors of attempts, progress of jobs and names of publishers. Beyond it the oldest are forgotten. auto follows the memory.',
    schema: sizeBytes(MIB, 64 * GIB),
    auto: (plan) => plan.notesBytesMax,
  },
  featureLevelMax: {
    placeholder: 'level',
    fallback: `${FEATURE_LEVEL_MAX}`,
    description:
      'Holds the feature level of the log, so that you can go back to an older release. What needs a higher level is refused with UNSUPPORTED_FEATURE. In a cluster the lowest value counts.',
    schema: integer(FEATURE_LEVEL_MIN, FEATURE_LEVEL_MAX),
  },
  segmentBytes: {
    placeholder: 'size',
    fallback: '128MiB',
    description: 'Size at which a segment file of the log is closed and the next one begins.',
    schema: sizeBytes(64 * KIB, GIB),
  },
  tailCacheBytes: {
    placeholder: 'size|auto',
    fallback: 'auto',
    description:
      'Size of the newest part of the log that stays in memory, so that live readers do not use the disk. auto follows the memory, up to 32MiB.',
    schema: sizeBytes(0, 4 * GIB),
    auto: (plan) => plan.tailCacheBytes,
  },
  snapshotIntervalBytes: {
    placeholder: 'size',
    fallback: '256MiB',
    description:
      'Amount of log between two snapshots of the state. A start replays at most about this much. Many small batches bring a snapshot sooner.',
    schema: sizeBytes(64 * KIB, 64 * GIB),
  },
  cleanIntervalMs: {
    placeholder: 'milliseconds',
    fallback: '10000',
    description: 'Time between two searches of the log for messages that the retention policies remove.',
    schema: durationMs(10, 86_400_000),
  },
  scrubWithinMs: {
    placeholder: 'milliseconds',
    fallback: String(SCRUB_WITHIN_MS_DEFAULT),
    description: "Time within which a message that was removed or erased leaves all of this broker's files.",
    schema: durationMs(1_000, 365 * 86_400_000),
  },
  archive: {
    placeholder: 's3://bucket/prefix|folder',
    description:
      "Where the log is copied to continuously. Credentials, region and endpoint are found as by AWS's tools. The same for all brokers of a cluster.",
    schema: pathOrNone,
  },
  archiveIntervalMs: {
    placeholder: 'milliseconds',
    fallback: '5000',
    description: 'Time between two uploads to the archive, while there are new messages.',
    schema: durationMs(10, 3_600_000),
  },
  archiveKeep: {
    placeholder: 'time|forever',
    fallback: 'forever',
    description: 'How long the archive keeps history, such as 400d. What the newest restore needs always stays.',
    schema: durationOrForever,
  },
  unsyncedBytesMax: {
    placeholder: 'size|auto',
    fallback: 'auto',
    description:
      'Bytes of all clients that are published and not yet on disk. Above it the broker stops reading from publishers. auto follows the memory, up to 64MiB.',
    schema: sizeBytes(MIB, 4 * GIB),
    auto: (plan) => plan.unsyncedBytesMax,
  },
  diskReserveBytes: {
    placeholder: 'size|auto',
    fallback: 'auto',
    description:
      'Free space of the disk below which the broker refuses publishes with DISK_FULL. Acknowledgements and the cleaner may use it. auto is two segments and two snapshots, 0 is none.',
    schema: sizeBytesOrAuto(0, 1024 * GIB),
  },
  connectionsMax: {
    ...tableOption('connections', 'Connections of clients at a time.', integer(1, 1_000_000)),
    auto: ({ budgetBytes }, hasTls) => defaultCountMax(hasTls ? TLS_CONNECTIONS : TABLES.connections, budgetBytes),
  },
  connectionsPerAddressMax: {
    placeholder: 'count',
    fallback: '200',
    description: 'TCP connections at a time from one address; loopback is exempt.',
    schema: integer(1, 1_000_000),
  },
  httpConnectionsMax: {
    placeholder: 'count|auto',
    fallback: 'auto',
    description: `HTTP connections at a time. auto is ${HTTP_CONNECTIONS_MAX}, or with TLS what fits into the memory. Requests that wait may take 7/8 of them, and event streams and waits for jobs half. Give all brokers of a cluster the same number.`,
    schema: integer(64, 1_000_000),
    auto: ({ budgetBytes }, hasTls) =>
      hasTls ? defaultCountMax(HTTPS_CONNECTIONS, budgetBytes) : HTTP_CONNECTIONS_MAX,
  },
  shutdownTimeoutMs: {
    placeholder: 'milliseconds',
    fallback: '10000',
    description: 'Time that an orderly stop may take. Then the broker cuts the remaining connections off.',
    schema: durationMs(0, 600_000),
  },
  etcd: {
    placeholder: 'urls',
    description:
      'Addresses of etcd, with commas between them. With them the broker is part of a cluster. Without them it works alone and needs no etcd.',
    schema: urls,
  },
  cluster: {
    placeholder: 'name',
    fallback: 'gomq',
    description: 'Name of the cluster, the same for all its brokers: letters, digits, dots, hyphens and underscores.',
    schema: identifier,
  },
  replicas: {
    placeholder: 'count',
    fallback: '3',
    description:
      'Number of brokers that keep the log. More than half of them must have a message before it is acknowledged. Ignored once the cluster exists: `gomqctl cluster set --replicas` changes it.',
    schema: integer(1, REPLICAS_MAX),
  },
  replication: {
    placeholder: 'host:port',
    fallback: '127.0.0.1:9100',
    description: 'Address for the other brokers of the cluster.',
    schema: endpoint,
  },
  clusterSecret: {
    placeholder: 'text|@file',
    description:
      'Secret that the brokers of a cluster share: the text, or @ and the name of a file with it. Needed if --replication is not a loopback address.',
    schema: secret,
  },
  replicationTls: {
    placeholder: 'off|both|only',
    fallback: 'off',
    description:
      'Whether the brokers of a cluster speak TLS with each other, with the certificate of --tls-cert. both also accepts brokers without TLS: use it to change from off to only, one broker at a time.',
    schema: oneOf('off', 'both', 'only'),
  },
  clusterCa: {
    placeholder: 'file',
    description:
      "Authority in PEM that signed the certificates of the cluster's brokers, if it is neither --tls-ca nor a public one.",
    schema: pathOrNone,
  },
  etcdCa: {
    placeholder: 'file',
    description: "Authority in PEM that signed etcd's certificate, for https addresses in --etcd.",
    schema: pathOrNone,
  },
  etcdCert: {
    placeholder: 'file',
    description: 'Certificate in PEM that the broker shows to etcd.',
    schema: pathOrNone,
  },
  etcdKey: {
    placeholder: 'file',
    description: 'Key of that certificate in PEM, if it is not in the same file.',
    schema: pathOrNone,
  },
  etcdUser: {
    placeholder: 'name',
    description: 'User of the broker in etcd, where etcd asks for one.',
    schema: nameOrNone,
  },
  etcdPassword: {
    placeholder: 'text|@file',
    description: 'Password of that user: the text, or @ and the name of a file that contains it.',
    schema: password,
  },
  leaseMs: {
    placeholder: 'milliseconds',
    fallback: '5000',
    description: 'Time after which a leader loses its leadership if it does not reach etcd.',
    schema: durationMs(2_000, 60_000),
  },
  replicaLagMs: {
    placeholder: 'milliseconds',
    fallback: '3000',
    description: 'Time that a member may be behind. Then acknowledgements no longer wait for it.',
    schema: durationMs(500, 60_000),
  },
  preStopTimeoutMs: {
    placeholder: 'milliseconds',
    fallback: '300000',
    description: 'Longest time that gomq-pre-stop waits for the other brokers to be a majority in sync.',
    schema: durationMs(0, 86_400_000),
  },
  bootstrapNode: {
    placeholder: 'name',
    description:
      'The --node-id of the only broker that may begin the cluster; the same at all brokers. If its data directory was restored, or is that of a single broker, the cluster begins with these messages.',
    schema: nameOrNone,
  },
  recoverAt: {
    placeholder: 'offset@epoch',
    description:
      "For a cluster that has lost all brokers in sync, or its etcd: continues with this broker's copy of the log. Messages that only other copies have are lost. See docs/operating/cluster.md.",
    schema: recoverAtOrNone,
  },
  advertiseTcp: {
    placeholder: 'host:port',
    description: 'Address at which native clients reach this broker, if it differs from --tcp.',
    schema: endpointOrNone,
  },
  tcpInside: {
    placeholder: 'host:port',
    description:
      "A second address for native clients in the brokers' own network, such as other containers, which cannot use the address for all others.",
    schema: endpointOrNone,
  },
  advertiseTcpInside: {
    placeholder: 'host:port',
    description: 'Address at which clients of --tcp-inside reach this broker, if it differs from that.',
    schema: endpointOrNone,
  },
  advertiseHttp: {
    placeholder: 'host:port',
    description: 'Address at which HTTP clients reach this broker, if it differs from --http.',
    schema: endpointOrNone,
  },
  advertiseReplication: {
    placeholder: 'host:port',
    description: 'Address at which the other brokers reach this one, if it differs from --replication.',
    schema: endpointOrNone,
  },
  readyFile: {
    placeholder: 'file',
    description:
      'File with the ready line, for health checks and scripts. It exists while clients can reach the broker.',
    schema: pathOrNone,
  },
  countTopics: {
    placeholder: 'filters',
    description:
      'Topic filters with commas between them, such as orders/#,payments/+, whose published messages and bytes have metrics of their own. At most 50.',
    schema: topicFilters,
  },
  logLevel: {
    placeholder: 'level',
    fallback: 'info',
    description: 'Lowest level that is logged: trace, debug, info, warn, error, silent.',
    schema: oneOf('trace', 'debug', 'info', 'warn', 'error', 'silent'),
  },
  logFormat: {
    placeholder: 'format',
    fallback: 'auto',
    description: 'Format of the log: json, text for people, or auto: text on a terminal and else json.',
    schema: oneOf('auto', 'json', 'text'),
  },
  adminPasswordFile: {
    placeholder: 'file',
    description:
      "File with a password. A broker without users creates the administrator 'admin' with it when it starts. Ignored if there are users.",
    schema: pathOrNone,
  },
  usersFile: {
    placeholder: 'file',
    description:
      'File in JSON that declares users and roles, read at the start and on SIGHUP: see docs/operating/security.md. Users and roles that it does not name are kept.',
    schema: pathOrNone,
  },
  insecure: {
    placeholder: undefined,
    fallback: 'false',
    description:
      'Serves other machines while there are no users: any program that reaches the port can read and write everything. With users it changes nothing.',
    schema: boolean,
  },
}

/** Keys of {@link OPTIONS}, in order. */
export const OPTION_KEYS: readonly (keyof Configuration)[] = Object.keys(OPTIONS) as (keyof Configuration)[]

/** Name of an option on the command line and in the file. */
export function flagOf(key: keyof Configuration): string {
  return key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)
}

/** Name of an option in the environment. */
export function environmentName(key: keyof Configuration): string {
  return `GOMQ_${flagOf(key).toUpperCase().replaceAll('-', '_')}`
}

/** Options whose values are secret. They never appear in messages, process lists or reports. */
export const SECRETS: readonly (keyof Configuration)[] = ['clusterSecret', 'etcdPassword']
