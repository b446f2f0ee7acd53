import { GomqError, type Random, randomInteger } from '@gomq/protocol'
import type { Clock } from '../clock.js'
import type { ClusterView, RegisteredBroker, Replica } from '../cluster-view.js'
import type {
  AppointRequest,
  CampaignRequest,
  Coordinator,
  InSyncRequest,
  Lease,
  MarkRequest,
  ResizeRequest,
  WriteOutcome,
} from '../coordinator.js'
import { CoordinatorStore } from './coordinator-store.js'

/** Timeout of a call, in ms on the caller's clock. */
const DEADLINE_MS = 1500

/** Faults between one broker and the coordinator. They can be changed at any time. */
export interface CoordinatorFaults {
  /** No message arrives in either direction, and messages in transit are lost. */
  isUnreachable: boolean
  /** Probability that a request arrives but its answer is lost. */
  lostReplies: number
  /** Probability that a request is lost. */
  lostRequests: number
  /** Probability that a request arrives only after its timeout. */
  lateRequests: number
  /** Longest delay of a message in each direction, in ms. */
  delayMsMax: number
}

/**
 * An etcd in memory: one store, and a client for each broker with its own faults. Runs are deterministic, because clock
 * and random numbers are passed in.
 */
export class SimCoordinator {
  readonly store: CoordinatorStore
  readonly #clock: Clock
  readonly #random: Random

  /** @param clock  the coordinator's own clock */
  constructor(clock: Clock, random: Random) {
    this.#clock = clock
    this.#random = random
    this.store = new CoordinatorStore(clock, 'etcd-1')
  }

  /** Creates the client of a broker. @param clock  the broker's clock, which measures its timeouts */
  client(clock: Clock = this.#clock): SimCoordinatorClient {
    return new SimCoordinatorClient(this.store, this.#clock, clock, this.#random)
  }

  /** Removes all data of the coordinator and gives it a new identity. */
  wipe(): void {
    this.store.wipe(`${this.store.coordinatorId}+`)
  }
}

/** The {@link Coordinator} of one broker. */
export class SimCoordinatorClient implements Coordinator {
  readonly faults: CoordinatorFaults = {
    isUnreachable: false,
    lostReplies: 0,
    lostRequests: 0,
    lateRequests: 0,
    delayMsMax: 5,
  }
  readonly #store: CoordinatorStore
  readonly #world: Clock
  readonly #clock: Clock
  readonly #random: Random
  readonly #watches: Set<() => void> = new Set()
  #isClosed = false

  constructor(store: CoordinatorStore, world: Clock, clock: Clock, random: Random) {
    this.#store = store
    this.#world = world
    this.#clock = clock
    this.#random = random
  }

  read(): Promise<ClusterView> {
    return this.#request(() => this.#store.view())
  }

  register(broker: RegisteredBroker, ttlMs: number): Promise<Lease> {
    return this.#request(() => this.#store.register(broker, ttlMs))
  }

  keepAlive(lease: Lease): Promise<number> {
    return this.#request(() => this.#store.keepAlive(lease.id))
  }

  async revoke(lease: Lease): Promise<void> {
    await this.#request(() => this.#store.revoke(lease.id)).catch(() => undefined)
  }

  form(cluster: { uuid: string; replicas: number }, members: readonly Replica[]): Promise<WriteOutcome> {
    return this.#write(() => this.#store.form(cluster, members))
  }

  campaign(request: CampaignRequest): Promise<WriteOutcome> {
    return this.#write(() => this.#store.campaign(request))
  }

  changeInSync(request: InSyncRequest): Promise<WriteOutcome> {
    return this.#write(() => this.#store.changeInSync(request))
  }

  appoint(request: AppointRequest): Promise<WriteOutcome> {
    return this.#write(() => this.#store.appoint(request))
  }

  resize(request: ResizeRequest): Promise<WriteOutcome> {
    return this.#write(() => this.#store.resize(request))
  }

  markCopy(request: MarkRequest): Promise<WriteOutcome> {
    return this.#write(() => this.#store.markCopy(request))
  }

  removeLeader(leaderRevision: number): Promise<WriteOutcome> {
    return this.#write(() => this.#store.removeLeader(leaderRevision))
  }

  watch(onChange: () => void): () => void {
    const end = this.#store.watch(() => {
      if (this.#isCut(this.faults.lostReplies)) return
      this.#world.schedule(this.#delayMs(), () => {
        if (!this.#isClosed && this.#watches.has(end)) onChange()
      })
    })
    this.#watches.add(end)
    return () => {
      this.#watches.delete(end)
      end()
    }
  }

  async close(): Promise<void> {
    this.crash()
  }

  /** Simulates the end of the process: no more callbacks are called, but requests in transit may still arrive. */
  crash(): void {
    this.#isClosed = true
    for (const end of this.#watches) end()
    this.#watches.clear()
  }

  #write(write: () => boolean): Promise<WriteOutcome> {
    return this.#request((): WriteOutcome => ({ kind: write() ? 'done' : 'refused', view: this.#store.view() })).catch(
      () => ({ kind: 'unknown' }),
    )
  }

  /** Sends a request and returns the answer. The caller gives up after the timeout, wherever the request is then. */
  #request<T>(serve: () => T): Promise<T> {
    return new Promise((resolve, reject) => {
      if (this.#isClosed) return
      const deadline = this.#clock.schedule(DEADLINE_MS, () =>
        reject(new GomqError('COORDINATOR_UNAVAILABLE', 'the coordinator does not answer')),
      )
      if (this.#isCut(this.faults.lostRequests)) return
      const isLate = this.#random.next() < this.faults.lateRequests
      this.#world.schedule(isLate ? randomInteger(this.#random, DEADLINE_MS, 4 * DEADLINE_MS) : this.#delayMs(), () => {
        if (this.faults.isUnreachable) return
        const answer = serve()
        if (this.#isCut(this.faults.lostReplies)) return
        this.#world.schedule(this.#delayMs(), () => {
          if (this.faults.isUnreachable || this.#isClosed) return
          // A paused process handles the answer when it continues.
          this.#clock.schedule(0, () => {
            deadline.cancel()
            resolve(answer)
          })
        })
      })
    })
  }

  #isCut(chance: number): boolean {
    return this.faults.isUnreachable || (chance > 0 && this.#random.next() < chance)
  }

  #delayMs(): number {
    return randomInteger(this.#random, 0, this.faults.delayMsMax + 1)
  }
}
