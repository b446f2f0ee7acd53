import type { LoopProfile } from '../profile/profiler.js'

/** The topic of all workloads with a single topic. */
export const TOPIC = 'bench/throughput'

/** The consumer group of the workload with a group. */
export const GROUP = 'bench-group'

/**
 * Adapter for a measured broker: how to start its server, and the fastest way to use its client. All code that is
 * specific to a broker belongs in its adapter.
 */
export interface System {
  readonly name: string
  /** `floor`: the baseline, a minimal relay (`servers/relay.ts`). `peer`: another broker to compare GoMQ with. */
  readonly role: 'gomq' | 'floor' | 'peer'
  /** What an acknowledged publish guarantees. */
  readonly durability: string
  /** The settings of server and client that make it fast, in one line. */
  readonly setup: string
  /** If set, the system runs only these workloads, and those that name it in `Workload.systems`. */
  readonly only?: readonly string[]
  /**
   * Most messages of a measurement with one worker. For a system that takes messages so much faster than one worker
   * handles them that the warm-up alone would pass the time limit.
   */
  readonly backlogMax?: number
  /** Workloads that it cannot do, with the reason. */
  readonly cannot?: Readonly<Record<string, string>>
  /**
   * Returns why the system cannot be measured here and how to fix that, or undefined if it can. Installs missing
   * programs if that is allowed and possible.
   */
  missing(mayInstall: boolean): string | undefined
  /** Name and version of the server program. */
  version(): string
  /** Whether its server is a single Node.js process, which {@link start} can prepare for a profile. */
  readonly isNode?: boolean
  /**
   * Starts a server with an empty data directory below `workDirectory`, on free loopback ports.
   * @param isProfiled  whether {@link Server.profiler} will be used
   */
  start(workDirectory: string, isProfiled?: boolean): Promise<Server>
  /** Creates durable subscriptions and disconnects, so that the broker keeps later messages for the subscribers. */
  prepare(address: string, subscriptions: Subscriptions): Promise<void>
  connect(address: string, options: ConnectOptions): Promise<Client>
}

/** The processes of a measured system. */
export interface Server {
  /** Address for {@link System.connect}. */
  readonly address: string
  /** CPU time and memory that all processes have used so far. */
  usage(): Usage
  /** Bytes of the messages on disk; undefined if that is not measured. */
  readonly storedBytes?: number
  /** Profiles the server's event loop between the two calls; undefined unless the server was started for that. */
  readonly profiler?: { start(): void; stop(): Promise<LoopProfile> } | undefined
  /** Kills the process, or a cluster's leader, and starts it again with its data. Does not wait until it is ready. */
  crash?(): Promise<void>
  /** Ends the processes and removes their data. */
  stop(): Promise<void>
}

/** Resources used by processes. */
export interface Usage {
  readonly cpuSec: number
  /** The part of `cpuSec` that was spent in the kernel. */
  readonly kernelSec: number
  readonly rssBytes: number
  /** Sum of each process's peak resident memory. */
  readonly rssBytesMax: number
}

/** Subscribers and the topics that they subscribe to. */
export interface Subscriptions {
  readonly subscribers: readonly string[]
  /** A filter in MQTT syntax: a topic, or a filter that ends with `#`. */
  readonly filter: string
  /** Whether the subscriber is {@link GROUP}, which several clients will share. */
  readonly isGroup?: boolean
}

/** Options of a connection. */
export interface ConnectOptions {
  /** Unique in a measurement. A subscriber uses the same name when it reconnects. */
  readonly clientId: string
  /** Whether it connects to a subscription that was prepared. */
  readonly isDurable: boolean
  /** Number of connections of the producer, which share the window of unacknowledged messages. */
  readonly connections: number
  readonly messageBytes: number
  readonly compression?: 'none' | 'deflate' | undefined
}

/** One connection, which either publishes or consumes. */
export interface Client {
  /** Publishes as fast as possible, with the best window size. Settles when all messages are acknowledged. */
  publishAll(job: PublishJob): Promise<void>
  /** Like {@link publishAll}, but with one call and one promise per message. Only GoMQ implements it. */
  publishEach?(job: PublishJob): Promise<void>
  /** Publishes one durable message to {@link TOPIC}. Settles when it is acknowledged. */
  publish(value: Uint8Array): Promise<unknown>
  /** Starts to consume and acknowledge. Settles when the subscription is active. */
  consume(job: ConsumeJob): Promise<void>
  /** Only for systems whose jobs have results. */
  readonly jobs?: JobCalls
  /** Only for systems that run the workloads `service` or `add`. */
  readonly service?: ServiceCalls
  /** Closes the connection after pending acknowledgements were sent. */
  close(): Promise<void>
}

/** Jobs whose result is the `id` of their value. For GoMQ, `variant` says whether a queue or a group has them. */
export interface JobCalls {
  /** Starts a worker. Settles when it is ready. */
  work(concurrency: number, variant: JobVariant): Promise<unknown>
  /** Adds a job, and settles with its result. */
  call(order: object, variant: JobVariant): Promise<unknown>
}

/** Jobs that are kept: all alike, with mixed traits, in a queue that has events, or each with one `nack`. */
export type JobVariant = 'queue' | 'mix' | 'events' | 'nacks' | 'batchNacks'

/**
 * The cases of the workload `service`. `ids`: each job has an id. `topics`: the jobs have many topics. `delays`: each
 * waits for a moment. `failures`: every twentieth fails once. Only GoMQ has more than `plain`.
 */
export const SERVICE_VARIANTS = ['plain', 'ids', 'topics', 'delays', 'failures'] as const

export type ServiceVariant = (typeof SERVICE_VARIANTS)[number] | JobVariant

/** The value of a job. Its `id` is its slot. */
export interface Order {
  readonly id: number
}

/** Jobs of {@link GROUP} with objects as their values, through the calls that a program would use. */
export interface ServiceCalls {
  /** Settles when the job is stored. */
  add(order: object, topic: string, variant: ServiceVariant): Promise<unknown>
  /** Starts a worker. Settles when it is ready. `handler` gets each job once, when it does not fail. */
  work(handler: (order: Order) => void, concurrency: number, variant: ServiceVariant): Promise<unknown>
}

/** Messages to publish. */
export interface PublishJob {
  readonly count: number
  /** 1: acknowledged after the message is stored. 0: done when it was written to the socket. */
  readonly qos: 0 | 1
  topicAt(index: number): string
  /** Whether all messages have the same topic. */
  readonly isOneTopic: boolean
  valueAt(index: number): Uint8Array
  /** For clients that accept objects: the object that {@link valueAt} encodes as JSON. Undefined for byte values. */
  readonly objectAt?: ((index: number) => object) | undefined
  /** Whether each message gets a deduplication id that no other has. Only GoMQ heeds this. */
  readonly hasIds?: boolean
  /** Called with the number of messages acknowledged since the last call. */
  onAcked(count: number): void
}

/** Options for consuming. Each message is acknowledged when `onMessage` returns. */
export interface ConsumeJob {
  /** With QoS 1, the name of a prepared subscription. With QoS 0, the subscription ends with the connection. */
  readonly subscriber: string
  readonly qos: 0 | 1
  /** Whether the messages are already stored, not published during the measurement. */
  readonly isStored: boolean
  /** Whether it is a member of {@link GROUP}, and acknowledges each message separately. */
  readonly isGroup: boolean
  /** Whether to read one message at a time, even if the system can deliver many at once. */
  readonly isLoop?: boolean | undefined
  /** For a group member: how many messages the handler processes at once; undefined means the fastest setting. */
  readonly concurrency?: number | undefined
  onMessage(value: Uint8Array): void
}

/** A client's window size: `messagesMax`, or fewer if that many messages would exceed 64 MiB, but at least 8. */
export function windowFor(messagesMax: number, messageBytes: number): number {
  return Math.max(8, Math.min(messagesMax, Math.floor((64 * 1024 * 1024) / messageBytes)))
}
