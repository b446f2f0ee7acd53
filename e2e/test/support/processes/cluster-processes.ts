import { setTimeout as delay } from 'node:timers/promises'
import { freePort } from '@gomq/test-support'
import type { ClusterNetwork } from '../faults/cluster-network.js'
import { until } from '../until.js'
import { BrokerProcess } from './broker-process.js'
import { EtcdProcess } from './etcd-process.js'

/** Flags with which no broker leaves the in-sync set or the registry for its silence while a test runs. */
export const PATIENT: readonly string[] = ['--replica-lag-ms', '60000', '--lease-ms', '60000']

/** Options of a cluster that a test starts. */
export interface ClusterOptions {
  /** Brokers, 3 by default. */
  readonly brokers?: number
  /** Replicas of the log; by default as many as there are brokers. Any extra brokers are spares. */
  readonly replicas?: number
  /** Path of the broker program; by default the one in this repository. */
  readonly main?: string
  /** More flags of each broker. */
  readonly args?: readonly string[]
  /** Flags of Node.js for each broker. */
  readonly nodeArgs?: readonly string[]
  /** Additional environment variables of each broker. */
  readonly env?: Readonly<Record<string, string>>
  /** Where each broker keeps its data; temporary folders by default. */
  readonly dataDirectories?: readonly string[]
  /** Members of etcd, 1 by default. */
  readonly etcdMembers?: number
  /** Another cluster, whose etcd this one shares. Give this one its own `--cluster`. */
  readonly beside?: ClusterProcesses
  /** A network between the processes that can fail. By default they connect directly. */
  readonly network?: ClusterNetwork
}

/** The answer of `GET /v1/cluster?local=true`, with the fields that tests use. */
export interface ClusterAnswer {
  readonly featureLevel?: number | null
  readonly role: string
  readonly epoch: number
  readonly leaderId: string | null
  readonly highWatermark: number
  readonly brokers: readonly {
    readonly id: string
    readonly role: string
    readonly isInSync: boolean
    readonly version: string
    readonly featureLevelMax: number
    readonly logEndOffset: number | null
  }[]
}

/** An etcd and some brokers, each in a process of its own. They and their data are removed with the test. */
export class ClusterProcesses {
  /** The members of etcd; none if it shares that of another cluster. */
  readonly etcds: readonly EtcdProcess[]
  readonly brokers: readonly BrokerProcess[]
  readonly #replicas: number

  private constructor(etcds: readonly EtcdProcess[], brokers: readonly BrokerProcess[], replicas: number) {
    this.etcds = etcds
    this.brokers = brokers
    this.#replicas = replicas
  }

  /** Starts all processes. Resolves when a leader serves, and as many brokers are in sync as there are replicas. */
  static async start(options: ClusterOptions = {}): Promise<ClusterProcesses> {
    const count = options.brokers ?? 3
    const replicas = options.replicas ?? count
    const etcds = options.beside ? [] : await EtcdProcess.startMembers(options.etcdMembers ?? 1)
    const etcdUrls = (options.beside?.etcds ?? etcds).map(({ url }) => url).join(',')
    const brokers: BrokerProcess[] = []
    for (let i = 1; i <= count; i++) {
      const ports = [await freePort(), await freePort(), await freePort()]
      const args = [
        ...['--etcd', etcdUrls, '--cluster', 'test', '--node-id', `b${i}`, '--replicas', String(replicas)],
        // If a flag is given twice, the later one wins.
        ...['--tcp', `127.0.0.1:${ports[0]}`, '--http', `127.0.0.1:${ports[1]}`],
        ...['--replication', `127.0.0.1:${ports[2]}`],
        ...((await options.network?.join(etcds[0]!.url, `127.0.0.1:${ports[2]}`)) ?? []),
        ...(options.args ?? []),
      ]
      const dataDirectory = options.dataDirectories?.[i - 1]
      brokers.push(
        BrokerProcess.prepare({
          ...{ args, nodeArgs: options.nodeArgs ?? [], env: options.env ?? {} },
          ...(dataDirectory && { dataDirectory }),
          ...(options.main !== undefined && { main: options.main }),
        }),
      )
    }
    const cluster = new ClusterProcesses(etcds, brokers, replicas)
    options.network?.handleStarting(brokers)
    try {
      await Promise.all(brokers.map((broker) => broker.restart()))
      await cluster.settled()
      // A broker has the role of the leader a moment before it takes requests.
      await until('the leader takes requests', async () => isReady(await cluster.leader()))
    } catch (error) {
      await cluster[Symbol.asyncDispose]()
      throw error
    }
    return cluster
  }

  /** The first member of etcd, which is the only one by default. */
  get etcd(): EtcdProcess {
    return this.etcds[0]!
  }

  /** The URLs of all brokers, for the client's `connect`. */
  get urls(): string[] {
    return this.brokers.map((broker) => broker.url)
  }

  /** The first broker that reports itself as the leader. Waits until there is one. */
  async leader(withinMs = 60_000): Promise<BrokerProcess> {
    const untilMs = Date.now() + withinMs
    while (Date.now() < untilMs) {
      for (const broker of this.brokers) if ((await statusOf(broker))?.role === 'leader') return broker
      await delay(50)
    }
    throw new Error(`nobody leads; the brokers said:\n${this.brokers.map(({ stderr }) => stderr).join('\n---\n')}`)
  }

  /** Waits until `count` brokers are in sync; by default as many as there are replicas. */
  async settled(withinMs = 60_000, count: number = this.#replicas): Promise<ClusterAnswer> {
    const untilMs = Date.now() + withinMs
    let last: ClusterAnswer | undefined
    while (Date.now() < untilMs) {
      last = await statusOf(await this.leader(withinMs))
      if (last !== undefined && last.brokers.filter(({ isInSync }) => isInSync).length >= count) return last
      await delay(100)
    }
    throw new Error(
      `not ${count} are in sync: ${JSON.stringify(last)}; the brokers said:\n${this.brokers.map(({ stderr }) => stderr).join('\n---\n')}`,
    )
  }

  /** The brokers other than this one. */
  others(than: BrokerProcess): BrokerProcess[] {
    return this.brokers.filter((broker) => broker !== than)
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.brokers.map((broker) => broker[Symbol.asyncDispose]()))
    await Promise.all(this.etcds.map((etcd) => etcd[Symbol.asyncDispose]()))
  }
}

/** A broker's view of the cluster; undefined if it does not answer. */
export async function statusOf(broker: BrokerProcess): Promise<ClusterAnswer | undefined> {
  try {
    const url = broker.httpPlainUrl ?? broker.httpUrl
    const answer = await fetch(`${url}/v1/cluster?local=true`, { signal: AbortSignal.timeout(1000) })
    return answer.ok ? ((await answer.json()) as ClusterAnswer) : undefined
  } catch {
    return undefined
  }
}

async function isReady(broker: BrokerProcess): Promise<boolean> {
  const answer = await fetch(`${broker.httpPlainUrl ?? broker.httpUrl}/readyz`).catch(() => undefined)
  return answer?.ok === true
}

/** How many brokers are in sync according to this broker; undefined if it does not answer. */
export async function inSyncCount(broker: BrokerProcess): Promise<number | undefined> {
  return (await statusOf(broker))?.brokers.filter(({ isInSync }) => isInSync).length
}

/** Waits until one of these brokers leads, and returns it. */
export async function nextLeader(brokers: readonly BrokerProcess[]): Promise<BrokerProcess> {
  const untilMs = Date.now() + 60_000
  while (Date.now() < untilMs) {
    for (const broker of brokers) if ((await statusOf(broker))?.role === 'leader') return broker
    await delay(20)
  }
  throw new Error('nobody leads')
}
