import type { Epoch } from '@gomq/protocol'
import type { Clock } from '../clock.js'
import type { ClusterView, CopyMark, InSyncKey, LeaderKey, RegisteredBroker, Replica } from '../cluster-view.js'
import type {
  AppointRequest,
  CampaignRequest,
  InSyncRequest,
  Lease,
  MarkRequest,
  ResizeRequest,
} from '../coordinator.js'

interface HeldLease {
  readonly ttlMs: number
  expiresAtMs: number
}

/** Shortest lease that etcd grants, in ms. */
const TTL_MS_MIN = 2000

/**
 * The keys of one cluster, with the rules of etcd: each write creates one revision, leases expire on the store's clock,
 * and the keys under a lease disappear with it. All calls take effect at once. `SimCoordinatorClient` adds delays and
 * faults.
 */
export class CoordinatorStore {
  coordinatorId: string
  #revision = 1
  #leases: Map<string, HeldLease> = new Map()
  #leaseCount = 0
  #cluster: { uuid: string; replicas: number } | undefined
  #inSync: InSyncKey | undefined
  #leader: { readonly key: LeaderKey; readonly leaseId: string } | undefined
  #brokers: Map<string, { readonly broker: RegisteredBroker; readonly leaseId: string }> = new Map()
  #copies: Map<string, CopyMark> = new Map()
  readonly #clock: Clock
  readonly #watchers: Set<() => void> = new Set()

  constructor(clock: Clock, coordinatorId: string) {
    this.#clock = clock
    this.coordinatorId = coordinatorId
  }

  /** Returns all keys at this moment. */
  view(): ClusterView {
    this.#expire()
    return {
      coordinatorId: this.coordinatorId,
      revision: this.#revision,
      cluster: this.#cluster,
      inSync: this.#inSync,
      leader: this.#leader?.key,
      brokers: [...this.#brokers.values()].map(({ broker }) => broker),
      copies: [...this.#copies.values()],
    }
  }

  /** Grants a lease and registers the broker under it. This replaces an older registration. */
  register(broker: RegisteredBroker, ttlMs: number): Lease {
    this.#expire()
    const granted = Math.max(TTL_MS_MIN, ttlMs)
    const id = `lease-${++this.#leaseCount}`
    this.#leases.set(id, { ttlMs: granted, expiresAtMs: this.#clock.monotonicMs() + granted })
    this.#brokers.set(broker.id, { broker, leaseId: id })
    this.#change()
    return { id, ttlMs: granted }
  }

  /** Renews a lease. @returns the new duration; 0 if the lease no longer exists */
  keepAlive(id: string): number {
    this.#expire()
    const lease = this.#leases.get(id)
    if (lease === undefined) return 0
    lease.expiresAtMs = this.#clock.monotonicMs() + lease.ttlMs
    return lease.ttlMs
  }

  /** Ends a lease and removes its keys. */
  revoke(id: string): void {
    this.#expire()
    if (this.#leases.has(id)) this.#drop(id)
  }

  /** @returns whether this call has formed the cluster */
  form(cluster: { uuid: string; replicas: number }, members: readonly Replica[]): boolean {
    this.#expire()
    if (this.#cluster !== undefined) return false
    this.#cluster = cluster
    this.#putInSync(0 as Epoch, members)
    return true
  }

  /** Elects a leader in one transaction (R1). @returns whether it was done */
  campaign({ lease, leader, members, inSyncRevision }: CampaignRequest): boolean {
    this.#expire()
    const stands = this.#leader === undefined && this.#inSync?.modRevision === inSyncRevision
    if (!stands || !this.#leases.has(lease.id)) return false
    this.#putInSync(leader.epoch, members)
    const { id, storeId, epoch, addresses } = leader
    const key = { id, storeId, epoch, addresses, createRevision: this.#revision }
    this.#leader = { key, leaseId: lease.id }
    return true
  }

  /** Changes the in-sync set in one transaction (R7). @returns whether it was done */
  changeInSync({ epoch, members, leaderRevision, inSyncRevision }: InSyncRequest): boolean {
    this.#expire()
    const leads = this.#leader?.key.createRevision === leaderRevision
    if (!leads || this.#inSync?.modRevision !== inSyncRevision) return false
    this.#putInSync(epoch, members)
    return true
  }

  /** Appoints one copy in one transaction (R19). @returns whether it was done */
  appoint({ cluster, epoch, member, inSyncRevision }: AppointRequest): boolean {
    this.#expire()
    if (this.#leader !== undefined || (this.#inSync?.modRevision ?? 0) !== inSyncRevision) return false
    this.#cluster = cluster
    this.#putInSync(epoch, [member])
    return true
  }

  /** Changes the number of brokers in one transaction. @returns whether it was done */
  resize({ cluster, leaderRevision }: ResizeRequest): boolean {
    this.#expire()
    if (this.#leader?.key.createRevision !== leaderRevision) return false
    this.#cluster = cluster
    this.#change()
    return true
  }

  /** Sets a mark in one transaction, without notifying the watches. @returns whether it was done */
  markCopy({ mark, revision, gone }: MarkRequest): boolean {
    this.#expire()
    const name = ({ id, storeId }: Replica) => `${id}/${storeId}`
    if ((this.#copies.get(name(mark))?.modRevision ?? 0) !== revision) return false
    this.#revision++
    this.#copies.set(name(mark), { ...mark, modRevision: this.#revision })
    for (const copy of gone) this.#copies.delete(name(copy))
    return true
  }

  /** @returns whether the key of this leader existed */
  removeLeader(leaderRevision: number): boolean {
    this.#expire()
    if (this.#leader?.key.createRevision !== leaderRevision) return false
    this.#leader = undefined
    this.#change()
    return true
  }

  /** Removes all keys and takes a new identity, like an etcd that was wiped. */
  wipe(coordinatorId: string): void {
    this.coordinatorId = coordinatorId
    this.#revision = 1
    this.#leases.clear()
    this.#cluster = this.#inSync = this.#leader = undefined
    this.#brokers.clear()
    this.#copies.clear()
    this.#notify()
  }

  /** Calls `onChange` after each change, except a change of a mark. @returns function that ends the watch */
  watch(onChange: () => void): () => void {
    this.#watchers.add(onChange)
    return () => void this.#watchers.delete(onChange)
  }

  #putInSync(epoch: Epoch, members: readonly Replica[]): void {
    this.#inSync = {
      epoch,
      members: members.map(({ id, storeId }) => ({ id, storeId })),
      modRevision: this.#revision + 1,
    }
    this.#change()
  }

  #expire(): void {
    const nowMs = this.#clock.monotonicMs()
    for (const [id, lease] of this.#leases) if (lease.expiresAtMs <= nowMs) this.#drop(id)
  }

  #drop(leaseId: string): void {
    this.#leases.delete(leaseId)
    let hasChanged = false
    for (const [id, registered] of this.#brokers)
      if (registered.leaseId === leaseId) hasChanged = this.#brokers.delete(id)
    if (this.#leader?.leaseId === leaseId) {
      this.#leader = undefined
      hasChanged = true
    }
    if (hasChanged) this.#change()
  }

  #change(): void {
    this.#revision++
    this.#notify()
  }

  #notify(): void {
    for (const onChange of this.#watchers) onChange()
  }
}
