import type { SeededRandom } from '@gomq/protocol/testing'
import type { World } from '../world.js'
import type { JobClient } from './job-client.js'
import type { JobHistory } from './job-history.js'

/** Pauses the queue while jobs are stuck on their way to a worker. */
export class QueuePauses {
  readonly #world: World
  readonly #random: SeededRandom
  readonly #client: JobClient
  readonly #history: JobHistory
  #isBusy = false

  constructor(world: World, random: SeededRandom, client: JobClient, history: JobHistory) {
    this.#world = world
    this.#random = random
    this.#client = client
    this.#history = history
  }

  /** Whether the last pause is over. */
  get isIdle(): boolean {
    return !this.#isBusy
  }

  /** @returns false if a pause is under way */
  strike(worker: string): boolean {
    if (this.#isBusy) return false
    for (const connection of this.#world.network.connections)
      if (connection.remote.startsWith(`${worker}/`)) connection.stall('toClient', this.#random.below(3_000))
    this.#isBusy = true
    void this.#pause().then(() => (this.#isBusy = false))
    return true
  }

  async #pause(): Promise<void> {
    const { clock, trace } = this.#world
    await this.#client.sleep(this.#random.below(600))
    await this.#client.insist('pause')
    const fromMs = clock.nowMs()
    trace.add('office', 'has paused the queue')
    await this.#client.sleep(this.#random.below(2_000))
    this.#history.pauses.push({ fromMs, toMs: clock.nowMs() })
    await this.#client.insist('resume')
  }
}
