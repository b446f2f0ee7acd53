import { GomqError } from '@gomq/protocol'
import type { Clock } from './clock.js'
import type { ClusterView, StoppingBroker } from './cluster-view.js'
import type { Coordinator, Lease } from './coordinator.js'
import { copiesMin } from './core/in-sync-set.js'
import { absentMembersOf, isTaken } from './core/members.js'
import { canSpareOne, stayingBrokers, stopLine } from './core/stop-order.js'
import { ROUND_MS, STOP_ANNOUNCED_MS, STOP_POLL_MS } from './limits.js'
import { probe } from './probe.js'
import type { LinkFailure, Transport } from './transport.js'

/** Options of {@link waitToStop}. */
export interface StopWaitOptions {
  /** Id of the broker that is to stop. */
  readonly id: string
  /** Its replication address. */
  readonly address: string
  readonly coordinator: Pick<Coordinator, 'read' | 'keepAlive'> & {
    /** Puts the broker at the end of {@link ClusterView.stopping}, under a new lease. */
    announceStop(broker: StoppingBroker, ttlMs: number): Promise<Lease>
  }
  readonly transport: Transport
  readonly clock: Clock
  readonly timeoutMs: number
  /** Duration of a leader's lease. */
  readonly leaseMs: number
  /** Asks the broker whether it is ready for clients; false if it does not answer. */
  isReady(): Promise<boolean>
  /** Called when the reason for waiting has changed. */
  onWaiting(reason: string): void
}

/** Whether a broker may stop now, and why. */
export interface StopResult {
  readonly mayStop: boolean
  readonly reason: string
}

/**
 * Waits until the cluster can commit without one broker, or waiting is of no use. It runs beside the broker, in a
 * process of its own. It protects only the flow of publishes: no safety rule relies on it.
 *
 * A cluster that works without the coordinator needs every in-sync broker (R29), so the wait goes on. It gives up after
 * `timeoutMs`, and after two leases in which the coordinator was away and the broker was not ready or not reachable.
 * The latter ends an uninstall, which removes the coordinator together with the brokers' host names.
 */
export function waitToStop(options: StopWaitOptions): Promise<StopResult> {
  return new StopWait(options).run()
}

class StopWait {
  readonly #options: StopWaitOptions
  #lease: Lease | undefined
  /** When the coordinator last answered, or the broker last worked without it, in monotonic ms. */
  #heardMs: number
  /** Since when every running broker is in the line, in monotonic ms. */
  #allStopSinceMs: number | undefined

  constructor(options: StopWaitOptions) {
    this.#options = options
    this.#heardMs = options.clock.monotonicMs()
  }

  async run(): Promise<StopResult> {
    const { clock, timeoutMs, leaseMs, onWaiting } = this.#options
    const untilMs = clock.monotonicMs() + timeoutMs
    let reported: string | undefined
    for (;;) {
      const result = await this.#check()
      const nowMs = clock.monotonicMs()
      if (result.mayStop || nowMs >= untilMs || nowMs - this.#heardMs >= 2 * leaseMs) return result
      if (result.reason !== reported) onWaiting(result.reason)
      reported = result.reason
      await new Promise<void>((resolve) => clock.schedule(STOP_POLL_MS, resolve))
    }
  }

  async #check(): Promise<StopResult> {
    const { id, address, clock, isReady } = this.#options
    const own = await this.#probe(address)
    if (own === 'refused') return go(`${id} does not run`)
    let view: ClusterView
    try {
      view = await this.#readInLine()
    } catch (error) {
      if (!(error instanceof GomqError)) throw error
      this.#allStopSinceMs = undefined
      if (own === 'open' && (await isReady())) this.#heardMs = clock.monotonicMs()
      return wait(error.message)
    }
    this.#heardMs = clock.monotonicMs()
    if (view.cluster === undefined) return go('the cluster has not formed')
    const { replicas } = view.cluster
    if (!canSpareOne(replicas))
      return go(`a cluster of ${replicas} has no majority without ${id}, however long it waits`)
    if (!stopLine(view).some((broker) => broker.id === id))
      return own === 'open' ? wait(`${id} is not registered in etcd`) : go(`${id} does not run`)
    if (this.#isEveryoneStopping(view) && !(await this.#runsWithoutLease(view)))
      return go('every running broker is stopping')
    return view.leader === undefined ? wait('no broker leads') : await this.#countOthers(view, replicas)
  }

  /** Reads a view in which the broker has its place in the line, if the broker is registered. */
  async #readInLine(): Promise<ClusterView> {
    const { id, coordinator } = this.#options
    const view = await coordinator.read()
    const self = view.brokers.find((broker) => broker.id === id)
    if (self === undefined) return view
    if (this.#lease !== undefined && stopLine(view).includes(self)) {
      await coordinator.keepAlive(this.#lease)
      return view
    }
    this.#lease = await coordinator.announceStop({ id, startedAtMs: self.startedAtMs }, STOP_ANNOUNCED_MS)
    return await coordinator.read()
  }

  /** After an outage of the coordinator, the other brokers need a round or two to register again. */
  #isEveryoneStopping(view: ClusterView): boolean {
    const isSo = stopLine(view).length === view.brokers.length
    this.#allStopSinceMs = isSo ? (this.#allStopSinceMs ?? this.#heardMs) : undefined
    return this.#allStopSinceMs !== undefined && this.#heardMs - this.#allStopSinceMs >= 2 * ROUND_MS
  }

  /** Whether a broker runs that cannot reach the coordinator, and so needs another one to lead. */
  async #runsWithoutLease(view: ClusterView): Promise<boolean> {
    const addresses = absentMembersOf(view).flatMap(({ mark }) => mark?.address ?? [])
    const probes = addresses.filter((address) => !isTaken(view, address)).map((address) => this.#probe(address))
    return (await Promise.all(probes)).includes('open')
  }

  /** A broker that hangs is listed as in sync for some seconds more, so each one must also answer. */
  async #countOthers(view: ClusterView, replicas: number): Promise<StopResult> {
    const staying = stayingBrokers(view, this.#options.id)
    const answers = await Promise.all(staying.map(({ addresses }) => this.#probe(addresses.replication)))
    const ids = staying.filter((_, i) => answers[i] === 'open').map(({ id }) => id)
    const needed = copiesMin(replicas)
    if (ids.length >= needed) return go(`${ids.join(', ')} are in sync`)
    return wait(`${needed} other brokers must be in sync and keep running; so far: ${ids.join(', ') || 'none'}`)
  }

  #probe(address: string): Promise<LinkFailure | 'open'> {
    return new Promise((resolve) => probe(this.#options.transport, address, resolve))
  }
}

function go(reason: string): StopResult {
  return { mayStop: true, reason }
}

function wait(reason: string): StopResult {
  return { mayStop: false, reason }
}
