import type { SeededRandom } from '@gomq/protocol/testing'
import { backUp, type FileSystem, restore } from '@gomq/storage'
import type { SimDisk } from '@gomq/storage/testing'
import type { World } from './world.js'

/** A machine whose disk can be replaced. */
export interface Restored {
  readonly disk: SimDisk
  /** Kills the broker's process and starts it again with the disk that `prepare` returns. */
  replaceDisk(prepare: () => Promise<SimDisk>): void
}

/**
 * Resets the data directory of a broker to an earlier state while its clients continue. Either the operator restores a
 * backup, or the volume is reset to a snapshot without telling the broker.
 */
export class Restorer {
  readonly #world: World
  readonly #machine: Restored
  readonly #random: SeededRandom
  readonly #isBackup: boolean
  #replacedMs = Number.POSITIVE_INFINITY

  /**
   * @param random      a separate generator, so that the reset does not shift the random numbers of other parts
   * @param durationMs  length of the fault phase; the copy is made in its first half, and restored `durationMs / 2` or
   *   more after that
   */
  constructor(world: World, machine: Restored, random: SeededRandom, durationMs: number) {
    this.#world = world
    this.#machine = machine
    this.#random = random
    this.#isBackup = world.plant === null ? random.chance(0.5) : world.plant === 'reused-offsets'
    const half = Math.floor(durationMs / 2)
    world.clock.schedule(random.below(half), () => this.#copy(half + random.below(half)))
  }

  /** Whether a backup is restored, not a volume snapshot. After a backup, no offset is used twice. */
  get isBackup(): boolean {
    return this.#isBackup
  }

  /** When the earlier state was restored; infinite until then. */
  get replacedMs(): number {
    return this.#replacedMs
  }

  #copy(delayMs: number): void {
    const { trace, clock } = this.#world
    const random = this.#random
    trace.add('operator', this.#isBackup ? 'makes a backup' : 'takes a snapshot of the volume')
    const copied = this.#isBackup ? this.#backUp() : Promise.resolve(this.#machine.disk.copy(random))
    // The error is reported where the copy is awaited.
    copied.catch(() => undefined)
    clock.schedule(delayMs, () => {
      trace.add('operator', this.#isBackup ? 'restores the backup' : 'puts the snapshot back')
      this.#replacedMs = clock.nowMs()
      this.#machine.replaceDisk(async () => {
        const disk = await copied
        if (this.#isBackup && this.#world.plant !== 'reused-offsets') await this.#restore(disk.mount())
        return disk
      })
    })
  }

  /**
   * Makes the backup on a snapshot of the volume, which has enough space even if the broker's disk is full.
   * @returns a disk with the backup and the original data directory
   */
  async #backUp(): Promise<SimDisk> {
    const { crc32, clock } = this.#world
    const random = this.#random
    const disk = this.#machine.disk.copy(random)
    await backUp({ fs: disk.mount(), directory: 'data', target: 'backup', crc32, random, nowMs: clock.nowMs() })
    return disk
  }

  async #restore(fs: FileSystem): Promise<void> {
    const { crc32, clock } = this.#world
    for (const name of await fs.list('data')) if (name.startsWith('staging.')) await fs.removeDirectory!(`data/${name}`)
    for (const folder of ['data', 'data/log', 'data/snapshots']) {
      for (const name of await fs.list(folder)) await fs.remove(`${folder}/${name}`)
      await fs.syncDirectory(folder)
    }
    await restore({ fs, backup: 'backup', directory: 'data', crc32, random: this.#random, nowMs: clock.nowMs() })
  }
}
