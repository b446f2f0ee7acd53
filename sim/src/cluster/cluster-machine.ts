import { Broker } from '@gomq/broker'
import type { RecoveryWord } from '@gomq/cluster'
import { FEATURE_LEVEL_MAX, GomqError, InvariantError } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { replicaRecordStore } from '@gomq/storage'
import { SimDisk } from '@gomq/storage/testing'
import { brokerParts } from '../broker-parts.js'
import { type DiskPace, FaultyFileSystem } from '../faults/faulty-file-system.js'
import type { World } from '../world.js'
import { BrokerLife } from './broker-life.js'
import type { ClusterPorts } from './cluster-ports.js'
import type { LogMarks } from './committed-epochs.js'
import { LATER_LEVEL_MAX } from './feature-levels.js'
import type { Copy } from './witness.js'

/** Time allowed for a graceful stop. It is longer than a handover and leaving the cluster may take. */
const STOP_MS_MAX = 20_000

const NOTHING: LogMarks = { logStartOffset: 0, highWatermark: 0, syncedOffset: 0, logEndOffset: 0, epochStarts: [] }

/** A machine of a cluster, with its disk and wall clock. Faults kill the broker, and the machine restarts it. */
export class ClusterMachine {
  readonly id: string
  readonly pace: DiskPace
  /** Error of the wall clock. A process reads it once, when it starts. */
  wallOffsetMs = 0
  /** The highest feature level that the installed version supports. A process reads it once, when it starts. */
  featureLevelMax: number
  disk!: SimDisk
  /** Number of disks that the machine has had. */
  disks = 0
  /** Store id of the disk, once it has one. */
  storeId = ''
  /** Whether its disk is an older copy that has not caught up yet. */
  isOld = false
  /** The option `--recover-at`. It stays until the disk is replaced. */
  recoverAt: RecoveryWord | undefined
  /** The message with which the broker last refused to recover. */
  refusal = ''
  /** A copy of the disk, and `#markCount` at the time of the copy. */
  #backup: { readonly disk: SimDisk; readonly count: number } | undefined
  /** Content of the disks that were lost. */
  readonly #lost: Copy[] = []
  /** The last known content of the disk. Used while no broker has the log open. */
  #left: Copy
  readonly #world: World
  readonly #ports: ClusterPorts
  #life: BrokerLife | undefined
  #starts = 0

  constructor(world: World, ports: ClusterPorts, id: string) {
    this.#world = world
    this.#ports = ports
    this.id = id
    this.pace = { syncMsMax: 5, ignoresSyncs: world.plant === 'unsynced-acks' }
    this.featureLevelMax = world.isUpgraded ? FEATURE_LEVEL_MAX : LATER_LEVEL_MAX
    this.#left = this.#nothing()
    this.#newDisk()
    this.start()
  }

  get life(): BrokerLife | undefined {
    return this.#life
  }

  /** The broker, unless its process has ended or is paused. */
  get broker(): Broker | undefined {
    const life = this.#life
    return life === undefined || life.clock.isPaused ? undefined : life.broker
  }

  /** Appends every disk that the machine has had to `copies`, each in its current or last state. */
  addCopies(copies: Copy[]): void {
    copies.push(this.#life?.copy ?? this.#left, ...this.#lost)
  }

  /**
   * Simulates a power failure. The machine is unreachable until it restarts.
   * @param isWiped  whether it restarts with an empty disk
   */
  crash(restartMs: number, isWiped = false): void {
    this.#world.trace.add(this.id, isWiped ? 'power fails, and the disk is lost' : 'power fails')
    this.#die()
    this.#world.faults.add('unsynced writes lost', this.disk.crash())
    this.#ports.network.setDown(this.id, true)
    if (isWiped) this.#newDisk()
    this.#startLater(restartMs)
  }

  backUp(): void {
    this.#backup = {
      disk: this.disk.copy(new SeededRandom(this.#world.random.below(0x7fff_ffff))),
      count: this.#markCount,
    }
  }

  /**
   * Whether there is a backup that the broker will recognise as old, because the coordinator has a newer mark for this
   * disk. Without that mark, only the other brokers could notice, and only if they recorded what has committed.
   */
  get hasOldBackup(): boolean {
    return this.#backup !== undefined && !this.isOld && this.#markCount > this.#backup.count + 1
  }

  /** Simulates a power failure, and restarts the machine with the backup as its disk. */
  restoreOlderDisk(restartMs: number): void {
    this.#world.trace.add(this.id, 'power fails, and an older copy of the disk is put back')
    this.#die()
    this.disk.crash()
    this.#ports.network.setDown(this.id, true)
    this.#lost.push(this.#left)
    this.#left = this.#nothing()
    this.disk = this.#backup!.disk
    this.#backup = undefined
    this.isOld = true
    this.#startLater(restartMs)
  }

  /** Called when the broker warns that its disk is an older copy, or reports that it has caught up. */
  handleWarning(reason: string): void {
    this.#world.trace.add(this.id, `warns: ${reason}`)
    if (!this.#ports.hasOldCopies()) this.#world.report('only older copies are taken for such', `${this.id}: ${reason}`)
    if (reason.includes('has everything again')) this.isOld = false
  }

  /** Kills the process. The operating system and its cache survive. Returns false if there was no process. */
  kill(restartMs: number): boolean {
    if (this.#life === undefined) return false
    this.#world.trace.add(this.id, 'process is killed')
    this.#die()
    this.#startLater(restartMs)
    return true
  }

  /** Shuts the broker down gracefully and restarts it. Returns false if it is not up, or is stopping or paused. */
  stop(): boolean {
    const life = this.#life
    if (life?.broker === undefined || life.isStopping || life.clock.isPaused) return false
    life.isStopping = true
    this.#world.trace.add(this.id, 'stops')
    this.#world.network.listen(this.id, undefined)
    const finish = (how: string) => {
      if (this.#life !== life) return
      this.#world.trace.add(this.id, how)
      this.#die()
      this.#startLater(150)
    }
    life.broker.shutdown().then(
      () => finish('stopped'),
      (error: unknown) => finish(`stop failed: ${String(error)}`),
    )
    // A supervisor kills a process that does not stop.
    this.#world.clock.schedule(STOP_MS_MAX, () => finish('is killed, since it does not stop'))
    return true
  }

  /** Restarts the broker with `--recover-at`. If it refuses, it stays down. */
  recover(word: RecoveryWord): void {
    this.#world.trace.add(this.id, `is restarted to recover at ${word.end}@${word.epoch ?? 0}`)
    this.#die()
    this.recoverAt = word
    this.start()
  }

  /** Pauses the process for `durationMs`. Returns false if there is no process, or it is already paused. */
  pause(durationMs: number, stopsTime: boolean): boolean {
    const life = this.#life
    if (life === undefined || life.clock.isPaused) return false
    this.#world.trace.add(this.id, `stands still for ${durationMs} ms${stopsTime ? ', and so does its clock' : ''}`)
    life.clock.pause(stopsTime)
    this.#world.clock.schedule(durationMs, () => life.clock.resume())
    return true
  }

  /** Ends ongoing faults, and starts the machine if it is down. */
  heal(): void {
    this.disk.faults.syncsUntilError = undefined
    this.disk.faults.bytesMax = undefined
    this.pace.syncMsMax = 5
    this.#life?.clock.resume()
    if (this.#life === undefined) this.start()
  }

  start(): void {
    this.#starts++
    const world = this.#world
    const ports = this.#ports
    ports.network.setDown(this.id, false)
    const life = new BrokerLife(
      world,
      ports,
      this,
      (clock) => new FaultyFileSystem(this.disk.mount(), clock, world.random, this.pace),
    )
    this.#life = life
    this.#open(life).then(
      (broker) => {
        if (this.#life !== life) return
        life.broker = broker
        world.trace.add(this.id, `is up, high watermark ${broker.highWatermark}`)
        world.network.listen(this.id, (wire) => life.clock.accept(broker, wire))
      },
      (error: unknown) => this.#fail(life, error),
    )
  }

  async #open(life: BrokerLife): Promise<Broker> {
    const { fs, clock } = life
    const records = replicaRecordStore({ fs, directory: 'data', crc32: this.#world.crc32 })
    const isFilling = (await records.load())?.isFilling ?? false
    return Broker.open({
      ...brokerParts(this.#world, this.id, fs, clock),
      brokerId: this.id,
      featureLevelMax: life.featureLevelMax,
      cluster: { isFilling, replicate: (parts) => life.replicate(parts, records) },
      onFailure: (error) => this.#fail(life, error),
    })
  }

  #newDisk(): void {
    if (this.disks > 0) this.#lost.push(this.#left)
    this.disk = new SimDisk(new SeededRandom(this.#world.random.below(0x7fff_ffff)))
    this.disks++
    this.recoverAt = undefined
    this.isOld = false
    this.#backup = undefined
    this.storeId = ''
    this.#left = this.#nothing()
  }

  /** The count of this disk's latest mark in the coordinator; 0 if there is none. */
  get #markCount(): number {
    const { copies } = this.#ports.coordinator.store.view()
    return copies.find(({ id, storeId }) => id === this.id && storeId === this.storeId)?.count ?? 0
  }

  #nothing(): Copy {
    return { name: this.id, marks: NOTHING }
  }

  #die(): void {
    const life = this.#life
    this.#life = undefined
    if (life?.copy !== undefined) this.#left = { name: this.id, marks: marksOf(life.copy.marks) }
    life?.end()
    this.#world.network.listen(this.id, undefined)
    this.#world.network.cutAll(this.id)
    this.disk.locks.clear()
    this.disk.faults.syncsUntilError = undefined
  }

  #startLater(delayMs: number): void {
    const starts = this.#starts
    this.#world.clock.schedule(delayMs, () => {
      if (this.#life === undefined && this.#starts === starts) this.start()
    })
  }

  /** Ends the process of a failed broker. Reports every cause except a disk error and a refused recovery. */
  #fail(life: BrokerLife, error: unknown): void {
    if (this.#life !== life) return
    this.#world.trace.add(this.id, `failed: ${String(error)}`)
    const code = error instanceof GomqError ? error.code : undefined
    // A broker needs free space to start and to stop, but must keep running without any.
    const needsSpace = code === 'DISK_FULL' && (life.broker === undefined || life.isStopping)
    const isDisk = needsSpace || code === 'STORAGE_FAILED' || /EIO/.test(String(error))
    const isRefusal = code === 'CONFIG_INVALID' && this.recoverAt !== undefined
    if (isRefusal) this.refusal = String(error)
    else if (error instanceof InvariantError || !isDisk)
      this.#world.report('the broker goes on', `${this.id}: ${error instanceof Error ? error.stack : String(error)}`)
    this.#world.clock.schedule(0, () => {
      if (this.#life !== life) return
      this.#die()
      if (!isRefusal) this.#startLater(150)
    })
  }
}

/** A copy of the log's current offsets and epochs. Unsynced records count as lost. */
function marksOf({ logStartOffset, highWatermark, syncedOffset, epochStarts }: LogMarks): LogMarks {
  return { logStartOffset, highWatermark, syncedOffset, logEndOffset: syncedOffset, epochStarts: [...epochStarts] }
}
