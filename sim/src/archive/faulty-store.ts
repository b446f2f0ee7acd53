import type { Scheduler } from '@gomq/broker'
import type { ByteRange, ListedObject, ListOptions, ObjectStore } from '@gomq/storage'
import type { Bucket, World } from '../world.js'

/** Share of the calls that fail while faults happen. */
const FAILURE_SHARE = 0.08

/**
 * The bucket as one broker process sees it. Calls take time, and fail. A failed change may take effect all the same,
 * also much later, and so may the change of a process that has died meanwhile.
 */
export class FaultyStore implements ObjectStore {
  readonly address = 'bucket'
  readonly #world: World
  readonly #bucket: Bucket
  readonly #scheduler: Scheduler

  /** @param scheduler  that of the process: a dead process gets no answer */
  constructor(world: World, bucket: Bucket, scheduler: Scheduler) {
    this.#world = world
    this.#bucket = bucket
    this.#scheduler = scheduler
  }

  put(key: string, bytes: Uint8Array): Promise<void> {
    return this.#call(() => this.#bucket.content.put(key, bytes))
  }

  get(key: string, range?: ByteRange): Promise<Uint8Array | undefined> {
    return this.#call(() => this.#bucket.content.get(key, range))
  }

  async *list(prefix: string, options?: ListOptions): AsyncGenerator<ListedObject, void> {
    yield* await this.#call(async () => {
      const listed: ListedObject[] = []
      for await (const object of this.#bucket.content.list(prefix, options)) listed.push(object)
      return listed
    })
  }

  delete(key: string): Promise<void> {
    return this.#call(() => this.#bucket.content.delete(key))
  }

  close(): void {
    // Requests that are on their way still arrive.
  }

  #call<T>(work: () => Promise<T>): Promise<T> {
    const { clock, random, isFaulty, faults } = this.#world
    const isAway = clock.nowMs() < this.#bucket.awayUntilMs
    const delayMs = 1 + random.below(isFaulty && random.chance(0.03) ? 400 : 8)
    return new Promise((resolve, reject) => {
      if (!isAway && !(isFaulty && random.chance(FAILURE_SHARE))) {
        clock.schedule(delayMs, () => void work().then((result) => this.#scheduler.schedule(1, () => resolve(result))))
        return
      }
      faults.add('calls of the bucket failed', 1)
      if (!isAway && random.chance(0.5)) clock.schedule(random.below(1_000), () => void work())
      this.#scheduler.schedule(delayMs, () => reject(new Error('503 Slow Down')))
    })
  }
}
