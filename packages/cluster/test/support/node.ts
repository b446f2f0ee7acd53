import { type Epoch, nextOffsetOf, type Offset, type Random } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import type { ClusterRecovery } from '../../src/cluster-recovery.js'
import { ClusterReplication } from '../../src/cluster-replication.js'
import type { Coordinator } from '../../src/coordinator.js'
import type { WatchedLog } from '../../src/copy-fetch.js'
import type { OwnCondition } from '../../src/core/disk-condition.js'
import type { Outage } from '../../src/messages.js'
import type { ReplicaRecord } from '../../src/replica-log.js'
import type { ReplicationHandler } from '../../src/replication.js'
import { MemoryReplicaLog, type StoredLog } from '../../src/testing/memory-replica-log.js'
import { MemoryRecordStore, MemorySnapshotStore } from '../../src/testing/memory-stores.js'
import type { Transport } from '../../src/transport.js'
import type { ProcessClock } from './process-clock.js'
import { testBatch } from './test-batch.js'

/** Number of offsets that the log of a recovered cluster skips. */
export const SKIPPED_OFFSETS = 1_000_000

/** The data that survives a crash. */
export interface Disk {
  readonly log: StoredLog | { readonly storeId: string }
  readonly record: ReplicaRecord | undefined
  readonly snapshot: { readonly beginOffset: Offset; readonly bytes: Uint8Array } | undefined
}

/** Options of a node. */
export interface NodeOptions {
  readonly id: string
  /** For other brokers; the id by default. */
  readonly address?: string
  readonly replicas: number
  readonly clock: ProcessClock
  readonly random: Random
  readonly coordinator: Coordinator
  readonly transport: Transport
  readonly disk: Disk
  readonly onFailure: (error: Error) => void
  readonly recovery?: Omit<ClusterRecovery, 'skipOffsets'> | undefined
  readonly bootstrapId?: string | undefined
  /** Lets it act as another release. */
  readonly featureLevelMax?: number | undefined
  readonly featureLevelHeld?: number | undefined
}

/**
 * A minimal broker, which only appends, applies and commits records: the simplest user of {@link ClusterReplication}.
 */
export class Node implements ReplicationHandler {
  readonly id: string
  readonly log: MemoryReplicaLog
  readonly records: MemoryRecordStore
  readonly snapshots: MemorySnapshotStore
  readonly replication: ClusterReplication
  readonly clock: ProcessClock
  readonly #random: Random
  readonly #onFailure: (error: Error) => void
  /** Longest duration of a sync in ms. */
  syncMsMax = 8
  /** Fraction of a sync round after which its records are written and can be sent to followers. */
  writeShare = 0.2
  leadingEpoch: Epoch | undefined
  /** Where this node would send its clients as a follower. */
  leaderId: string | undefined
  /** What prevents publishes if this node leads. */
  ownOutage: Outage | undefined
  copySources: Parameters<WatchedLog['mendFrom']>[0] = () => []
  saveProgress = () => ({ asked: 0, done: 0 })
  readonly health: WatchedLog & { condition: OwnCondition } = {
    condition: { waitMs: 0, stalledMs: 0 },
    readCopy: async () => ({ batches: [], nextOffset: this.log.logStartOffset, tombstonesTo: 0 as Offset }),
    watchSaves: (progress) => void (this.saveProgress = progress),
    mendFrom: (sources) => void (this.copySources = sources),
  }
  isSuspended = false
  appliedOffset: Offset = 0 as Offset
  failure: Error | undefined
  /** Warnings for the operator. */
  readonly warnings: string[] = []
  #isSyncing = false

  readonly compactionsAsked: Offset[] = []
  /** A compaction lasts until this resolves. */
  compacting: Promise<void> | undefined

  constructor(options: NodeOptions) {
    const { id, clock, disk, random } = options
    this.id = id
    this.clock = clock
    this.#random = random
    this.#onFailure = options.onFailure
    const log = new MemoryReplicaLog(disk.log)
    this.log = log
    this.records = new MemoryRecordStore(disk.record)
    this.snapshots = new MemorySnapshotStore(disk.snapshot)
    const isFilling = disk.record?.isFilling === true
    this.appliedOffset = isFilling ? (0 as Offset) : log.highWatermark
    log.onAppended = () => this.#syncSoon()
    log.onWritten = () => this.replication.handleWritten()
    log.onSynced = (offset) => this.replication.handleSynced(offset)
    const pause = () => this.#sleep(this.#random.next() * this.syncMsMax * 2)
    log.pause = pause
    this.records.pause = pause
    this.replication = new ClusterReplication({
      id,
      addresses: { tcp: `${id}:9000`, http: `${id}:8000`, replication: options.address ?? id },
      version: '0.0.0',
      ...(options.featureLevelMax !== undefined && { featureLevelMax: options.featureLevelMax }),
      featureLevelHeld: options.featureLevelHeld,
      replicas: options.replicas,
      leaseMs: 5000,
      lagMs: 3000,
      coordinator: options.coordinator,
      transport: options.transport,
      log: this.log,
      snapshots: this.snapshots,
      records: this.records,
      clock,
      random,
      handler: this,
      appliedOffset: () => this.appliedOffset,
      compactUpTo: async (offset) => {
        this.compactionsAsked.push(offset)
        await this.compacting
      },
      health: this.health,
      ownOutage: () => this.ownOutage,
      recovery: options.recovery && { ...options.recovery, skipOffsets: (epoch) => this.skipOffsets(epoch) },
      bootstrap:
        options.bootstrapId === undefined
          ? undefined
          : { id: options.bootstrapId, skipOffsets: (epoch) => this.skipOffsets(epoch), onDone: () => undefined },
      onWarning: (reason) => this.warnings.push(reason),
    })
  }

  /** Whether this node accepts publishes. */
  get isServing(): boolean {
    return this.leadingEpoch !== undefined && !this.isSuspended && this.failure === undefined
  }

  /** Appends a message as the leader. */
  append(message: number, records: number): Offset {
    const batch = testBatch(message, this.log.logEndOffset, this.leadingEpoch!, records)
    this.log.append(batch)
    return nextOffsetOf(batch)
  }

  /** Skips offsets of the log, as a recovery requires. */
  async skipOffsets(epoch: Epoch): Promise<void> {
    const startOffset = this.log.logEndOffset
    const endOffset = (startOffset + SKIPPED_OFFSETS) as Offset
    async function* chunks() {
      yield new Uint8Array(1)
    }
    await this.snapshots.install(endOffset, chunks())
    const stretch = await this.log.receiveCleaned({ endOffset, epochStarts: [{ epoch, startOffset }] })
    await stretch.finish()
  }

  /** Crashes the node and returns its disk. `random` decides whether some of the unsynced data survives. */
  crash(random: SeededRandom): Disk {
    this.clock.end()
    const { boundaries, syncedOffset } = this.log
    const tail = boundaries.filter((offset) => offset > syncedOffset)
    const log = this.log.crash(tail.length > 0 && random.chance(0.5) ? random.pick(tail) : undefined)
    return { log, record: this.records.saved, snapshot: this.snapshots.newest }
  }

  handleLeading(epoch: Epoch): void {
    this.leadingEpoch = epoch
    this.isSuspended = false
    this.append(0, 1)
  }

  handleFollowing(leader?: { readonly id: string }): void {
    this.leaderId = leader?.id
    this.leadingEpoch = undefined
  }

  handleTruncated(to: Offset): void {
    if (this.appliedOffset > to || to > this.log.highWatermark) this.appliedOffset = to
    if (this.log.logStartOffset === to) this.appliedOffset = to
  }

  handleSnapshotInstalled(beginOffset: Offset): void {
    this.appliedOffset = beginOffset
  }

  handleCommitted(highWatermark: Offset): void {
    if (highWatermark > this.appliedOffset) this.appliedOffset = highWatermark
  }

  handleSuspended(isSuspended: boolean): void {
    this.isSuspended = isSuspended
  }

  handleFailure(error: Error): void {
    this.failure = error
    this.leadingEpoch = undefined
    this.#onFailure(error)
  }

  /**
   * Syncs in rounds: each one includes the records that existed when it began. They are written some time before they
   * are synced.
   */
  #syncSoon(): void {
    if (this.#isSyncing) return
    this.#isSyncing = true
    const end = this.log.logEndOffset
    const syncMs = this.#random.next() * this.syncMsMax
    const writeMs = this.writeShare * syncMs
    this.clock.schedule(writeMs, () => {
      this.log.write(end)
      this.clock.schedule(syncMs - writeMs, () => {
        this.#isSyncing = false
        this.log.sync(end)
        if (this.log.logEndOffset > this.log.syncedOffset) this.#syncSoon()
      })
    })
  }

  #sleep(ms: number): Promise<void> {
    return new Promise((resolve) => void this.clock.schedule(ms, resolve))
  }
}
