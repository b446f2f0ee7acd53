import type { Broker } from '@gomq/broker'
import {
  ClusterReplication,
  type RecoveryWord,
  type ReplicaLog,
  type ReplicaRecordStore,
  type Replication,
  type ReplicationHandler,
  type SnapshotStore,
} from '@gomq/cluster'
import type { MemoryTransport, SimCoordinatorClient } from '@gomq/cluster/testing'
import { baseOffsetOf, continuesUnit, GomqError, nextOffsetOf, type Offset } from '@gomq/protocol'
import { type Log, replicaLog, snapshotStore } from '@gomq/storage'
import type { DiskPace, FaultyFileSystem } from '../faults/faulty-file-system.js'
import type { World } from '../world.js'
import type { ClusterPorts } from './cluster-ports.js'
import { plantedCoordinator, plantedHealth, plantedLog, plantedRecords, plantedTransport } from './planted-ports.js'
import { ProcessClock } from './process-clock.js'
import type { Copy } from './witness.js'

const LEASE_MS = 5_000
const LAG_MS = 3_000
const READ_BYTES = 64 * 1024

type BrokerOptions = Parameters<typeof Broker.open>[0]
type Parts = Parameters<NonNullable<BrokerOptions['cluster']>['replicate']>[0]

/** What a process needs from its machine. */
export interface Host {
  readonly id: string
  readonly wallOffsetMs: number
  readonly featureLevelMax: number
  readonly pace: DiskPace
  readonly recoverAt: RecoveryWord | undefined
  storeId: string
  handleWarning(reason: string): void
}

/**
 * One run of a broker's process. Its clock, files, network links and coordinator calls end with it. It compares the
 * broker's committed records with those of other brokers.
 */
export class BrokerLife {
  readonly featureLevelMax: number
  readonly clock: ProcessClock
  readonly fs: FaultyFileSystem
  readonly client: SimCoordinatorClient
  broker: Broker | undefined
  log: Log | undefined
  /** The broker's log, once it is open. */
  copy: Copy | undefined
  isStopping = false
  /** Time until which the process cannot reach the coordinator. */
  cutOffUntilMs = 0
  readonly #world: World
  readonly #ports: ClusterPorts
  readonly #host: Host
  readonly #transport: MemoryTransport
  #isOver = false
  #epoch: number | undefined
  #comparedTo = 0
  #isComparing = false
  #isUnreadable = false

  constructor(world: World, ports: ClusterPorts, host: Host, mount: (clock: ProcessClock) => FaultyFileSystem) {
    this.#world = world
    this.#ports = ports
    this.#host = host
    this.featureLevelMax = host.featureLevelMax
    this.clock = new ProcessClock(world.clock, host.wallOffsetMs)
    this.fs = mount(this.clock)
    this.client = ports.coordinator.client(this.clock)
    this.#transport = ports.network.transport(host.id, this.clock)
  }

  /** Whether the broker believes that it is the leader. */
  get isLeading(): boolean {
    return this.#epoch !== undefined
  }

  end(): void {
    this.#isOver = true
    this.clock.end()
    this.fs.kill()
    this.#transport.crash()
    this.client.crash()
  }

  /** Creates the replication in the same way as the real broker program. */
  replicate(
    { log, handler, appliedOffset, health, compactUpTo, quietly, skipOffsets }: Parts,
    records: ReplicaRecordStore,
  ): Replication {
    const { crc32, random, plant } = this.#world
    const { id, recoverAt } = this.#host
    this.log = log
    this.copy = { name: id, marks: log }
    this.#host.storeId = log.storeId
    const replicated = replicaLog(log)
    const emptied: ReplicaLog = Object.create(replicated, {
      reset: { value: (offset: Offset) => quietly(() => replicated.reset(offset)) },
    })
    const snapshots = snapshotStore({ fs: this.fs, directory: 'data', crc32 })
    const planted = {
      plant,
      id,
      log,
      isLeading: () => this.isLeading,
      epoch: () => replication.status.epoch,
      replicas: () => this.#ports.replicas(),
    }
    const replication = new ClusterReplication({
      id,
      addresses: { tcp: id, http: '', replication: id },
      version: '0.0.0',
      featureLevelMax: this.featureLevelMax,
      replicas: this.#ports.count,
      leaseMs: LEASE_MS,
      lagMs: LAG_MS,
      coordinator: plantedCoordinator(this.client, planted),
      transport: plantedTransport(this.#transport, planted),
      log: plantedLog(emptied, planted),
      snapshots: {
        open: () => snapshots.open(),
        install: (...snapshot: Parameters<SnapshotStore['install']>) => quietly(() => snapshots.install(...snapshot)),
      },
      records: plantedRecords(records, planted),
      clock: this.clock,
      random,
      handler: this.#witnessed(handler, log),
      appliedOffset,
      compactUpTo,
      health: plantedHealth(health, planted),
      recovery: recoverAt && { word: recoverAt, skipOffsets, onDone: () => undefined },
      onWarning: (reason) => this.#host.handleWarning(reason),
    })
    return replication
  }

  /** Compares all records below the high watermark with the records of other brokers. */
  async compareAll(): Promise<void> {
    while (this.#isComparing) await this.#world.clock.sleep(10)
    this.#comparedTo = 0
    await this.#compare()
  }

  #witnessed(handler: ReplicationHandler, log: Log): ReplicationHandler {
    const { trace, witness, plant } = this.#world
    const { id } = this.#host
    return {
      handleLeading: (epoch) => {
        this.#epoch = epoch
        trace.add(id, `leads epoch ${epoch}, high watermark ${log.highWatermark} of ${log.logEndOffset}`)
        witness!.handleLeading(id, epoch, log)
        for (const other of this.#ports.leadersWithoutEtcd(epoch))
          this.#world.report('no election against a promise', `${id} leads, and ${other} still serves`)
        handler.handleLeading(epoch)
      },
      handleFollowing: (leader) => {
        this.#epoch = undefined
        trace.add(id, `follows ${leader?.id ?? 'nobody'}, high watermark ${log.highWatermark} of ${log.logEndOffset}`)
        handler.handleFollowing(leader)
      },
      handleTruncated: (to) => {
        trace.add(id, `cuts its log at ${to}`)
        this.#comparedTo = Math.min(this.#comparedTo, to)
        handler.handleTruncated(to)
      },
      handleSnapshotInstalled: (offset) => {
        trace.add(id, `has a snapshot from ${offset}`)
        handler.handleSnapshotInstalled(offset)
      },
      handleCommitted: (highWatermark) => {
        if (this.#epoch !== undefined)
          witness!.handleCommitted({
            id,
            epoch: this.#epoch,
            marks: log,
            highWatermark,
            hasLostTime: this.clock.hasLostTime,
          })
        // With the plant `unsynced-leader` the log's high watermark is lower, and the engine would read for ever.
        handler.handleCommitted(
          plant === 'unsynced-leader' ? (Math.min(highWatermark, log.highWatermark) as Offset) : highWatermark,
        )
        void this.#compare()
      },
      handleSuspended: (isSuspended) => {
        trace.add(id, isSuspended ? 'is suspended' : 'is suspended no more')
        handler.handleSuspended(isSuspended)
      },
      handleFailure: (error) => handler.handleFailure(error),
    }
  }

  async #compare(): Promise<void> {
    const { log } = this
    if (this.#isComparing || log === undefined) return
    this.#isComparing = true
    try {
      while (!this.#isOver && this.#comparedTo < log.highWatermark) await this.#comparePiece(log)
    } catch (error) {
      // These errors are harmless: the log may have been emptied, cleaned or closed during the read.
      const isOfNobody = error instanceof GomqError && /CLOSED|OFFSET_OUT_OF_RANGE|STORAGE_FAILED/.test(error.code)
      if (!isOfNobody && this.#host.pace.failure !== 'rot' && !this.#isOver && !/EIO/.test(String(error)))
        this.#reportUnreadable(`${this.#host.id} cannot read its log from ${this.#comparedTo} on: ${String(error)}`)
    }
    this.#isComparing = false
  }

  #reportUnreadable(what: string): void {
    this.#world.trace.add(this.#host.id, what)
    if (!this.#isUnreadable) this.#world.report('logs stay readable', what)
    this.#isUnreadable = true
  }

  async #comparePiece(log: Log): Promise<void> {
    const { id } = this.#host
    const to = log.highWatermark
    const from = Math.max(this.#comparedTo, log.logStartOffset) as Offset
    if (from >= to) {
      this.#comparedTo = to
      return
    }
    const { batches, nextOffset, isThinned } = await log.read({ from, to, bytesMax: READ_BYTES })
    if (this.#isOver) return
    let next = from as number
    for (const batch of batches) {
      if (!isThinned && baseOffsetOf(batch) > next)
        this.#world.report('one committed prefix', `${id} has nothing from ${next} to ${baseOffsetOf(batch)}`)
      next = nextOffsetOf(batch)
      this.#world.witness!.compare(id, batch)
    }
    const last = batches.at(-1)
    if (!isThinned && last !== undefined && next === to && continuesUnit(last))
      this.#world.report('atomic units are whole', `${id} has committed up to ${to}, inside one`)
    this.#comparedTo = Math.max(nextOffset, from)
  }
}
