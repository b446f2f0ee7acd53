import type { Broker } from '@gomq/broker'
import type { SeededRandom } from '@gomq/protocol/testing'
import { type Served, watchCall } from '../served.js'
import type { World } from '../world.js'

/** Calls methods of the serving broker again and again, directly and not through a connection. */
export abstract class Caller {
  protected readonly world: World
  protected readonly random: SeededRandom
  protected readonly site: Served
  #isStopped = false

  /** @param random  a separate generator, so that this caller does not shift the random numbers of other parts */
  constructor(world: World, site: Served, random: SeededRandom) {
    this.world = world
    this.site = site
    this.random = random
    this.callLater()
  }

  stop(): void {
    this.#isStopped = true
  }

  /** A random time until the next call. */
  protected abstract pauseMs(): number

  /** Makes the next call, and then schedules another with {@link callLater}. */
  protected abstract call(broker: Broker): void

  protected callLater(): void {
    this.world.clock.schedule(this.world.slowdown * this.pauseMs(), () => {
      if (this.#isStopped) return
      const broker = this.site.serving
      if (broker === undefined) this.callLater()
      else this.call(broker)
    })
  }

  /** Runs `onDone` or `onFailed` once; see {@link watchCall}. */
  protected watch<T>(
    broker: Broker,
    call: Promise<T>,
    onDone: (result: T) => void,
    onFailed: (reason: unknown) => void,
  ): void {
    watchCall({ world: this.world, site: this.site, broker }, call, onDone, onFailed)
  }
}
