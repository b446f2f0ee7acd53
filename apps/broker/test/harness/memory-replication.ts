import type { ClusterStatus, ReplicaRole, Replication, ReplicationHandler } from '@gomq/cluster'
import { epoch, FEATURE_LEVEL_MAX, type Offset, type ReadableLevel } from '@gomq/protocol'
import type { Log } from '@gomq/storage'
import type { SimDisk } from '@gomq/storage/testing'
import { expect } from 'vitest'
import type { Broker } from '../../src/broker.js'
import type { BrokerOptions, ReplicationParts } from '../../src/broker-options.js'
import type { Roles } from '../../src/role/roles.js'
import { memoryDisk, openBroker } from './memory-broker.js'

const ADDRESSES = { http: '', replication: '' }

/** Replication that the test controls: it chooses the leader, copies batches and commits them. */
export class MemoryReplication implements Replication {
  role: ReplicaRole = 'joining'
  /** Whether the leader's lease is valid. */
  isLeaseValid = true
  /** Whether the leader commits its batches as soon as it has synced them. */
  commitsAtOnce = true
  readableLevel: ReadableLevel = { level: FEATURE_LEVEL_MAX, reason: 'this version reads no higher level' }
  readonly said: string[] = []
  readonly id: string
  readonly #parts: ReplicationParts
  #epoch = 0

  constructor(id: string, parts: ReplicationParts) {
    this.id = id
    this.#parts = parts
  }

  get log(): Log {
    return this.#parts.log
  }

  get handler(): ReplicationHandler {
    return this.#parts.handler
  }

  get appliedOffset(): Offset {
    return this.#parts.appliedOffset()
  }

  /** The entries that a snapshot of the current state would have, sorted. */
  get entries(): string[] {
    const state = (this.#parts.handler as Roles).snapshotState()
    if (state === undefined) return []
    return [...state.snapshotEntries()].map((entry) => Buffer.from(entry).toString('hex')).sort()
  }

  get status(): ClusterStatus {
    const { highWatermark } = this.log
    const common = { clusterUuid: 'c', replicas: 2, epoch: epoch(this.#epoch), leaderId: undefined }
    return { ...common, role: this.role, highWatermark, brokers: [], outage: undefined, problem: undefined }
  }

  async start(): Promise<void> {
    this.said.push('start')
  }

  handleWritten(): void {
    // Batches commit when they are synced, not when they are written.
  }

  handleSynced(): void {
    if (this.role === 'leader' && this.commitsAtOnce) this.commit(this.log.syncedOffset)
  }

  mayAcknowledge(): boolean {
    return this.role === 'leader' && this.isLeaseValid
  }

  async resign(): Promise<void> {
    this.said.push(`resign at ${this.log.logEndOffset === this.log.highWatermark ? 'the end' : 'a loss'}`)
    this.follow(undefined)
  }

  async resize(replicas: number): Promise<void> {
    this.said.push(`resize to ${replicas}`)
  }

  async stop(): Promise<void> {
    this.said.push('stop')
  }

  lead(number: number): void {
    this.role = 'leader'
    this.#epoch = number
    this.handler.handleLeading(epoch(number))
    this.handleSynced()
  }

  follow(leader: MemoryReplication | undefined): void {
    this.role = 'member'
    this.handler.handleFollowing(
      leader && {
        id: leader.id,
        addresses: { ...ADDRESSES, tcp: `${leader.id}:9000`, tcpInside: `${leader.id}.inside:9000` },
        epoch: epoch(leader.#epoch),
      },
    )
  }

  commit(to: Offset): void {
    if (to > this.log.highWatermark) this.log.setHighWatermark(to)
    this.handler.handleCommitted(to)
  }

  suspend(isSuspended: boolean): void {
    this.isLeaseValid = !isSuspended
    this.handler.handleSuspended(isSuspended)
  }

  /** Copies the leader's batches that this log lacks, and commits up to the leader's high watermark. */
  async copyFrom(leader: MemoryReplication): Promise<void> {
    await this.storeFrom(leader)
    await expect.poll(() => this.appliedOffset).toBe(this.log.highWatermark)
  }

  /** Like {@link copyFrom}, but does not wait until the batches are applied. */
  async storeFrom(leader: MemoryReplication): Promise<void> {
    const { log } = this
    for (let at = log.logEndOffset; at < leader.log.syncedOffset;) {
      const { batches, nextOffset } = await leader.log.read({ from: at, to: leader.log.syncedOffset, bytesMax: 1e6 })
      for (const batch of batches) log.append(Uint8Array.from(batch))
      at = nextOffset
    }
    await expect.poll(() => log.syncedOffset).toBe(log.logEndOffset)
    this.commit(leader.log.highWatermark)
  }

  /** Simulates an operator who chooses this copy for recovery: its log continues above the offsets of the others. */
  skipOffsets(number: number): Promise<void> {
    return this.#parts.skipOffsets(epoch(number))
  }

  /** Removes the batches from offset `to` on, which no other broker has. */
  async truncate(to: Offset): Promise<void> {
    await this.log.truncate(to)
    this.handler.handleTruncated(to)
  }
}

/** A broker of a cluster, with its replication and its disk. */
interface Member {
  readonly broker: Broker
  readonly replication: MemoryReplication
  readonly disk: SimDisk
}

/** Opens a broker of a cluster whose replication the test controls. */
export async function openMember(
  id: string,
  options: Partial<BrokerOptions> & { disk?: SimDisk; isFilling?: boolean } = {},
): Promise<Member> {
  const { disk = memoryDisk(), isFilling = false, ...rest } = options
  let replication: MemoryReplication | undefined
  const cluster: BrokerOptions['cluster'] = {
    isFilling,
    replicate: (parts) => {
      replication = new MemoryReplication(id, parts)
      return replication
    },
  }
  const broker = await openBroker({ brokerId: id, disk, ...rest, cluster })
  return { broker, replication: replication!, disk }
}

/** Makes a broker the leader of an epoch, and waits until it serves clients. */
export async function lead({ broker, replication }: Member, epoch: number): Promise<void> {
  replication.lead(epoch)
  await expect.poll(() => broker.state).toBe('serving')
}

/** Two brokers of a cluster: `a` leads and serves clients, and `b` follows. `options` apply to `b`. */
export async function openPair(
  options: Partial<BrokerOptions> = {},
  ofLeader: Partial<BrokerOptions> = {},
): Promise<{ a: Member; b: Member }> {
  const a = await openMember('a', ofLeader)
  const b = await openMember('b', options)
  b.replication.follow(a.replication)
  await lead(a, 1)
  return { a, b }
}
