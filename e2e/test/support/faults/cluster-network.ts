import type { BrokerProcess } from '../processes/broker-process.js'
import { BLACK_HOLE, FaultProxy, type Passages } from './fault-proxy.js'

/**
 * The connections between the brokers of a cluster, and from each broker to etcd. They go through proxies that can fail
 * on demand.
 */
export class ClusterNetwork implements AsyncDisposable {
  /** The proxy from the n-th broker to etcd. */
  readonly #toEtcd: FaultProxy[] = []
  /** The proxy to the n-th broker's replication listener. */
  readonly #toBroker: FaultProxy[] = []
  #brokers: readonly BrokerProcess[] = []

  /** Adds a broker. Returns the flags that route its connections through the proxies. */
  async join(etcdUrl: string, replication: string): Promise<string[]> {
    const toEtcd = await FaultProxy.start(new URL(etcdUrl).host)
    const toBroker = await FaultProxy.start(replication, () => this.#brokers.map(({ pid }) => pid))
    this.#toEtcd.push(toEtcd)
    this.#toBroker.push(toBroker)
    return ['--etcd', `http://${toEtcd.address}`, '--advertise-replication', toBroker.address]
  }

  /** Sets the broker processes, in the order of their {@link join} calls. */
  handleStarting(brokers: readonly BrokerProcess[]): void {
    this.#brokers = brokers
  }

  /** The proxy from a broker to etcd. */
  toEtcd(broker: BrokerProcess): FaultProxy {
    return this.#toEtcd[this.#brokers.indexOf(broker)]!
  }

  /** The proxy for all connections to a broker's replication listener. */
  toBroker(broker: BrokerProcess): FaultProxy {
    return this.#toBroker[this.#brokers.indexOf(broker)]!
  }

  /** Blocks all traffic from `a` to `b`, and from `b` to `a` unless `isOneWay`. */
  part(a: BrokerProcess, b: BrokerProcess, isOneWay = false): void {
    const held = { isHeld: true }
    this.toBroker(b).treat(a.pid, isOneWay ? { toTarget: held } : BLACK_HOLE)
    this.toBroker(a).treat(b.pid, isOneWay ? { fromTarget: held } : BLACK_HOLE)
  }

  /** Undoes {@link part} for two brokers. */
  reunite(a: BrokerProcess, b: BrokerProcess): void {
    this.toBroker(b).treat(a.pid, {})
    this.toBroker(a).treat(b.pid, {})
  }

  /** Applies `passages` to all connections between this broker and the other brokers. */
  treat(broker: BrokerProcess, passages: Passages): void {
    for (const proxy of this.#toBroker) if (proxy !== this.toBroker(broker)) proxy.treat(broker.pid, passages)
    this.toBroker(broker).treat(undefined, passages)
  }

  /** Removes all faults. */
  heal(): void {
    for (const proxy of [...this.#toEtcd, ...this.#toBroker]) proxy.heal()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all([...this.#toEtcd, ...this.#toBroker].map((proxy) => proxy[Symbol.asyncDispose]()))
  }
}
