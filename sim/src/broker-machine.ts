import { Broker } from '@gomq/broker'
import { GomqError, InvariantError } from '@gomq/protocol'
import { SeededRandom } from '@gomq/protocol/testing'
import { type FileSystem, fencedFileSystem } from '@gomq/storage'
import { SimDisk } from '@gomq/storage/testing'
import { brokerParts } from './broker-parts.js'
import { ProcessClock } from './cluster/process-clock.js'
import { usedBytesOf } from './faults/disk-usage.js'
import { CLIENT_FAULTS, done, type Fault } from './faults/fault-schedule.js'
import { type DiskPace, FaultyFileSystem } from './faults/faulty-file-system.js'
import { plantedFiles } from './plant.js'
import type { Site } from './site.js'
import type { World } from './world.js'

const RESTART_MS = 150
/** Longest time that a broker may keep running after a pause before it checks its lock. */
const UNAWARE_MS_MAX = 1_000

/** The address of a broker without a cluster. */
export const SOLO_ADDRESS = 'broker'

/** One run of the broker's process. Its timers and file operations wait while it is paused, and end with it. */
class Process {
  readonly clock: ProcessClock
  readonly files: FileSystem
  readonly #disk: FaultyFileSystem

  constructor(world: World, disk: SimDisk, pace: DiskPace) {
    this.clock = new ProcessClock(world.clock, 0)
    this.#disk = new FaultyFileSystem(disk.mount(), this.clock, world.random, pace)
    this.files = plantedFiles(world.plant, fencedFileSystem(this.#disk))
  }

  end(): void {
    this.clock.end()
    this.#disk.kill()
  }
}

/** The machine and disk of a broker without a cluster. Faults kill the process, and the machine restarts it. */
export class BrokerMachine implements Site {
  readonly faults: readonly Fault[] = faultsOf(this)
  readonly faultIntervalMs = 400
  readonly startMs = 1_000
  readonly isWell = true
  disk: SimDisk
  readonly pace: DiskPace
  readonly #world: World
  #process: Process | undefined
  #broker: Broker | undefined
  #isStarting = false
  #isStopping = false

  constructor(world: World) {
    this.#world = world
    this.disk = new SimDisk(new SeededRandom(world.random.below(0x7fff_ffff)))
    this.pace = { syncMsMax: 5, ignoresSyncs: world.plant === 'unsynced-acks' }
    this.#start()
  }

  get serving(): Broker | undefined {
    return this.#broker?.state === 'serving' ? this.#broker : undefined
  }

  /** Simulates a power failure, which may lose unsynced writes. The broker restarts soon. */
  crash(): void {
    this.#world.trace.add('broker', 'power fails')
    this.#die()
    this.#world.faults.add('unsynced writes lost', this.disk.crash())
    this.#startLater()
  }

  /** Kills the process. The operating system and its cache survive. */
  kill(): void {
    this.#world.trace.add('broker', 'process is killed')
    this.#die()
    this.#startLater()
  }

  /** Shuts the broker down gracefully and restarts it. Returns false if no broker was serving. */
  stop(): boolean {
    const broker = this.serving
    const process = this.#process
    if (broker === undefined) return false
    this.#isStopping = true
    this.#world.trace.add('broker', 'stops')
    this.#world.network.listen(SOLO_ADDRESS, undefined)
    const finish = (how: string) => {
      if (this.#process !== process) return
      this.#world.trace.add('broker', how)
      this.#die()
      this.#startLater()
    }
    broker.shutdown().then(
      () => finish('stopped'),
      (error: unknown) => finish(`stop failed: ${String(error)}`),
    )
    // A supervisor kills a process that does not stop.
    this.#world.clock.schedule(5_000, () => finish('is killed, since it does not stop'))
    return true
  }

  /** Kills the process and starts it again with another disk. `prepare` takes no virtual time. */
  replaceDisk(prepare: () => Promise<SimDisk>): void {
    this.#die()
    prepare().then(
      (disk) => {
        this.disk = disk
        this.#startLater()
      },
      (error: unknown) => this.#world.report('a backup can be restored', String(error)),
    )
  }

  /**
   * Pauses the process, possibly in the middle of a disk operation. A second process takes over the directory and
   * serves. Then the first process continues. Returns false if no broker was serving, or it was stopping.
   */
  sleep(): boolean {
    const { clock, random, trace, hasGroups, hasGroupJobs, hasQueue } = this.#world
    const sleeper = this.#process
    if (sleeper === undefined || this.serving === undefined || this.#isStopping) return false
    trace.add('broker', 'falls asleep')
    // With groups or jobs the clock never stops. A broker whose clock stopped cannot notice the pause, so it could
    // dispatch messages that are already done, or report an old state of a job.
    const stopsTime = random.chance(0.5) && !hasGroups && !hasGroupJobs && !hasQueue
    sleeper.clock.pause(stopsTime)
    this.disk.takeLock('data')
    this.#process = undefined
    this.#broker = undefined
    this.#world.network.listen(SOLO_ADDRESS, undefined)
    this.#startLater()
    clock.schedule(RESTART_MS + random.below(3_000), () => {
      trace.add('broker', 'that fell asleep wakes')
      const unawareMs = random.below(UNAWARE_MS_MAX)
      if (stopsTime) this.#world.history.unawareTimes.push([clock.nowMs(), clock.nowMs() + unawareMs])
      sleeper.clock.resume()
      clock.schedule(unawareMs, () => {
        trace.add('broker', 'that fell asleep ends')
        sleeper.end()
        this.#world.network.cutAll(SOLO_ADDRESS)
      })
    })
    return true
  }

  heal(): void {
    this.disk.faults.bytesMax = undefined
    this.disk.faults.syncsUntilError = undefined
    this.pace.syncMsMax = 5
  }

  changeHands(): void {
    // There is no other broker.
  }

  inspect(): void {
    // Every guarantee of a single broker can be checked on the clients' side.
  }

  async verify(): Promise<void> {
    // The checks on the clients' side cover everything.
  }

  #die(): void {
    this.#process?.end()
    this.#process = undefined
    this.#broker = undefined
    this.#world.network.listen(SOLO_ADDRESS, undefined)
    this.#world.network.cutAll(SOLO_ADDRESS)
    // The operating system releases the locks of dead processes.
    this.disk.locks.clear()
    // A disk reports an error only once. It works again after the next start.
    this.disk.faults.syncsUntilError = undefined
  }

  #startLater(): void {
    if (this.#isStarting) return
    this.#isStarting = true
    this.#world.clock.schedule(RESTART_MS, () => {
      this.#isStarting = false
      this.#start()
    })
  }

  #start(): void {
    const world = this.#world
    const process = new Process(world, this.disk, this.pace)
    this.#process = process
    this.#isStopping = false
    Broker.open({
      ...brokerParts(world, 'broker', process.files, process.clock),
      brokerId: 'sim',
      onFailure: (error) => this.#fail(process, error),
    }).then(
      (broker) => {
        if (this.#process !== process) return
        this.#broker = broker
        world.trace.add('broker', `serves from offset ${broker.highWatermark}`)
        world.network.listen(SOLO_ADDRESS, (wire) => process.clock.accept(broker, wire))
      },
      (error: unknown) => this.#fail(process, error),
    )
  }

  /**
   * Ends the process of a broker that failed or could not start. Reports a damaged log or a bug, because no fault may
   * cause them. A full disk is reported too, unless the broker is starting or stopping.
   */
  #fail(process: Process, error: unknown): void {
    if (this.#process !== process) return
    this.#world.trace.add('broker', `failed: ${String(error)}`)
    const code = error instanceof GomqError ? error.code : undefined
    const isStorage =
      code === 'STORAGE_FAILED' || (code === 'DISK_FULL' && (this.#isStopping || this.#broker === undefined))
    const isSystem = code === undefined && /EIO/.test(String(error))
    if (error instanceof InvariantError || (!isStorage && !isSystem))
      this.#world.report('the broker goes on', error instanceof Error ? (error.stack ?? error.message) : String(error))
    this.#world.clock.schedule(0, () => {
      if (this.#process !== process) return
      this.#die()
      this.#startLater()
    })
  }
}

function faultsOf(machine: BrokerMachine): readonly Fault[] {
  return [
    { name: 'crash', weight: 2, strike: () => done(machine.crash()) },
    { name: 'kill', weight: 2, strike: () => done(machine.kill()) },
    { name: 'stop', weight: 2, strike: () => machine.stop() },
    { name: 'sleep', weight: 2, strike: () => machine.sleep() },
    ...CLIENT_FAULTS,
    {
      name: 'slow-disk',
      weight: 3,
      strike: ({ random, clock }) => {
        machine.pace.syncMsMax = 50 + random.below(300)
        clock.schedule(1_000, () => (machine.pace.syncMsMax = 5))
        return true
      },
    },
    {
      name: 'sync-error',
      weight: 1,
      strike: (world) => done((machine.disk.faults.syncsUntilError = 1 + world.random.below(3))),
    },
    {
      name: 'disk-full',
      weight: 1,
      strike: ({ random, clock }) => {
        const { faults } = machine.disk
        // Leaves so little space that the log's writes fail, or enough that the broker refuses publishes before that.
        faults.bytesMax = usedBytesOf(machine.disk) + random.below(random.chance(0.5) ? 2_000 : 60_000)
        clock.schedule(500 + random.below(4_000), () => (faults.bytesMax = undefined))
        return true
      },
    },
  ]
}
