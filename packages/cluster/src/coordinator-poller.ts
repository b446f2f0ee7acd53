import type { Clock, ScheduledCall } from './clock.js'
import type { ClusterView, RegisteredBroker } from './cluster-view.js'
import type { Coordinator, Lease, WriteOutcome } from './coordinator.js'
import type { Ready } from './core/ready.js'
import type { Replica } from './core/replica.js'
import { ROUND_MS } from './limits.js'
import { levelOf } from './readable-level.js'

type Of<K extends Ready['kind']> = Extract<Ready, { kind: K }>

/** Options of {@link CoordinatorPoller}. */
export interface RoundsOptions {
  readonly coordinator: Coordinator
  readonly clock: Clock
  readonly replica: Replica
  readonly leaseMs: number
  /** Returns what this broker publishes about itself. */
  registration(): RegisteredBroker
  /** Creates an identity for a new cluster. */
  newUuid(): string
  /** Executes the replica's actions; called after each input. */
  pump(): void
  /** Called with each view, before the replica gets it. */
  onView(view: ClusterView, isFirst: boolean): void
}

/** Shortest pause between two rounds, even if a round fails at once. */
const ROUND_PAUSE_MS_MIN = 200

/**
 * Communicates with the coordinator. Once a second it renews the lease and reads the view. In between it reads when a
 * watch reports a change, and it makes the writes that the replica asks for.
 */
export class CoordinatorPoller {
  readonly #options: RoundsOptions
  #lease: Lease | undefined
  #timer: ScheduledCall | undefined
  #endWatch: (() => void) | undefined
  #isOver = false
  #hasView = false
  #isReading = false
  #mustReadAgain = false
  /** The greatest revision in any answer so far. */
  #revision = 0
  #failedSinceMs: number | undefined

  constructor(options: RoundsOptions) {
    this.#options = options
  }

  /** When the coordinator stopped answering, in monotonic ms; undefined if it answers. */
  get failedSinceMs(): number | undefined {
    return this.#failedSinceMs
  }

  start(): void {
    this.#endWatch = this.#options.coordinator.watch(() => this.readView())
    void this.#round()
  }

  /** Stops the rounds and revokes the lease, which removes all data that was stored under it. */
  async stop(): Promise<void> {
    if (this.#isOver) return
    this.#isOver = true
    this.#timer?.cancel()
    this.#endWatch?.()
    const lease = this.#lease
    this.#lease = undefined
    if (lease !== undefined) await this.#options.coordinator.revoke(lease)
  }

  /** Reads the view as soon as possible. If a read is already running, another one follows it. */
  readView(): void {
    if (this.#isReading) this.#mustReadAgain = true
    else void this.#readOnce()
  }

  /** Revokes the lease if it has this id. The next round requests a new one. */
  async dropLease(leaseId: string): Promise<void> {
    const lease = this.#lease
    if (lease?.id !== leaseId) return
    this.#lease = undefined
    this.#hear((replica, nowMs) => replica.handleLeaseLost(leaseId, nowMs))
    await this.#options.coordinator.revoke(lease)
  }

  async form({ replicas, members }: Of<'form'>): Promise<void> {
    const { newUuid, replica } = this.#options
    const cluster = { uuid: newUuid(), replicas, foundersLevel: levelOf(...replica.view!.brokers) }
    const outcome = await this.#write((coordinator) => coordinator.form(cluster, members))
    this.#hear((replica, nowMs) => replica.handleFormOutcome(outcome, nowMs))
  }

  /** Tries to make this broker the leader. If the outcome is unknown, reads the view until a read succeeds (R1). */
  async campaign({ token, leaseId, epoch, members, inSyncRevision }: Of<'campaign'>): Promise<void> {
    const lease = this.#lease
    const { id, storeId, addresses } = this.#options.registration()
    const leader = { id, storeId, epoch, addresses }
    const outcome: WriteOutcome =
      lease?.id === leaseId
        ? await this.#write((coordinator) => coordinator.campaign({ lease, leader, members, inSyncRevision }))
        : { kind: 'unknown' }
    if (outcome.kind !== 'unknown')
      return this.#hear((replica, nowMs) => replica.handleCampaignOutcome(token, outcome, nowMs))
    let view = await this.#read()
    while (view === undefined && !this.#isOver) {
      await this.#pause(ROUND_PAUSE_MS_MIN)
      view = await this.#read()
    }
    if (view === undefined) return
    const known = view
    this.#hear((replica, nowMs) => replica.handleCampaignOutcome(token, { kind: 'unclear', view: known }, nowMs))
  }

  async changeInSync({ token, epoch, members, leaderRevision, inSyncRevision }: Of<'changeInSync'>): Promise<void> {
    const request = { epoch, members, leaderRevision, inSyncRevision }
    const outcome = await this.#write((coordinator) => coordinator.changeInSync(request))
    this.#hear((replica, nowMs) => replica.handleInSyncOutcome(token, outcome, nowMs))
  }

  /**
   * Changes the number of brokers in the cluster.
   * @returns `refused` if another broker leads now; `unknown` if the coordinator did not answer
   */
  async resize(request: Parameters<Coordinator['resize']>[0]): Promise<WriteOutcome['kind']> {
    const outcome = await this.#write((coordinator) => coordinator.resize(request))
    if (outcome.kind !== 'unknown') this.#hear((replica, nowMs) => replica.handleView(outcome.view, nowMs))
    return outcome.kind
  }

  async markCopy({ mark, revision, gone }: Of<'markCopy'>): Promise<void> {
    const { addresses, featureLevelMax } = this.#options.registration()
    const request = { mark: { ...mark, address: addresses.replication, featureLevelMax }, revision, gone }
    const outcome = await this.#write((coordinator) => coordinator.markCopy(request))
    this.#hear((replica, nowMs) => replica.handleMarkOutcome(outcome, nowMs))
  }

  async removeLeader(leaderRevision: number): Promise<void> {
    const outcome = await this.#write((coordinator) => coordinator.removeLeader(leaderRevision))
    this.#hear((replica, nowMs) => replica.handleRemoveOutcome(leaderRevision, outcome, nowMs))
  }

  /**
   * Runs one round. The renewed lease is measured from the time at which the renewal was sent. A leader may rely on it
   * only if the view of the same round shows the leader's key (R17).
   */
  async #round(): Promise<void> {
    const sentMs = this.#options.clock.monotonicMs()
    const held = this.#lease
    const [granted, view] = await Promise.all([this.#renew(), this.#read()])
    if (this.#isOver) return
    const lease = this.#lease
    this.#hear((replica, nowMs) => {
      if (granted > 0 && lease !== undefined) replica.handleLease(lease.id, sentMs, granted)
      if (view !== undefined) replica.handleView(view, nowMs, granted > 0 && lease !== undefined)
    })
    if (held !== undefined && view !== undefined && !this.#isRegistered(view)) void this.dropLease(held.id)
    const tookMs = this.#options.clock.monotonicMs() - sentMs
    this.#timer = this.#options.clock.schedule(
      Math.max(ROUND_PAUSE_MS_MIN, ROUND_MS - tookMs),
      () => void this.#round(),
    )
  }

  /**
   * Whether the view has the current registration of this broker. An earlier registration request that had timed out
   * may arrive late and replace the current registration. The broker would then disappear from the view when the
   * earlier lease expires. Always true for a leader: it must keep its lease, because its key is stored under that
   * lease.
   */
  #isRegistered(view: ClusterView): boolean {
    const { replica } = this.#options
    if (replica.leadership !== undefined) return true
    const { id, storeId, addresses } = this.#options.registration()
    return view.brokers.some(
      (broker) =>
        broker.id === id && broker.storeId === storeId && broker.addresses.replication === addresses.replication,
    )
  }

  /** Renews the lease, or requests a new one. @returns the granted duration in ms; 0 if none was granted */
  async #renew(): Promise<number> {
    const { coordinator, leaseMs } = this.#options
    const held = this.#lease
    try {
      if (held === undefined) {
        const lease = await coordinator.register(this.#options.registration(), leaseMs)
        if (this.#isOver) {
          await coordinator.revoke(lease)
          return 0
        }
        this.#lease = lease
        return lease.ttlMs
      }
      const granted = await coordinator.keepAlive(held)
      if (this.#lease !== held) return 0
      if (granted > 0) return granted
      this.#lease = undefined
      this.#hear((replica, nowMs) => replica.handleLeaseLost(held.id, nowMs))
      return 0
    } catch {
      return 0
    }
  }

  async #readOnce(): Promise<void> {
    this.#isReading = true
    const view = await this.#read()
    this.#isReading = false
    if (this.#isOver) return
    if (view !== undefined) this.#hear((replica, nowMs) => replica.handleView(view, nowMs))
    if (!this.#mustReadAgain) return
    this.#mustReadAgain = false
    this.readView()
  }

  async #read(): Promise<ClusterView | undefined> {
    const floor = this.#revision
    try {
      const view = await this.#options.coordinator.read()
      this.#failedSinceMs = undefined
      this.#options.onView(view, !this.#hasView)
      this.#hasView = true
      this.#see(view, floor)
      return view
    } catch {
      this.#failedSinceMs ??= this.#options.clock.monotonicMs()
      return undefined
    }
  }

  async #write(write: (coordinator: Coordinator) => Promise<WriteOutcome>): Promise<WriteOutcome> {
    const floor = this.#revision
    const outcome = await write(this.#options.coordinator)
    if (outcome.kind !== 'unknown') this.#see(outcome.view, floor)
    return outcome
  }

  /**
   * Detects a coordinator that went back in time: its answer is older than `floor`, the greatest revision known when
   * the request was sent (R2). A revision that became known later proves nothing, because answers may arrive out of
   * order.
   */
  #see(view: ClusterView, floor: number): void {
    if (view.revision < floor) this.#options.replica.handleWentBack(view.revision, floor)
    this.#revision = Math.max(this.#revision, view.revision)
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => void this.#options.clock.schedule(ms, resolve))
  }

  #hear(input: (replica: Replica, nowMs: number) => void): void {
    if (this.#isOver) return
    input(this.#options.replica, this.#options.clock.monotonicMs())
    this.#options.pump()
  }
}
