import { GomqError } from '@gomq/protocol'
import { MemoryStore } from '@gomq/storage'

/** One process's way to a bucket that outlives it. It tells which maintenance it sees. */
export class BucketConnection extends MemoryStore {
  override readonly objects: Map<string, Uint8Array>
  /** After so many further changes, all changes fail. */
  writesLeft: number = Number.POSITIVE_INFINITY
  readonly #onEvent: (event: string) => void

  constructor(objects: Map<string, Uint8Array>, onEvent: (event: string) => void) {
    super()
    this.objects = objects
    this.#onEvent = onEvent
  }

  override async put(key: string, bytes: Uint8Array): Promise<void> {
    this.#checkIsUp()
    // The key of batches begins with their end offset.
    const [sameEnd] = /^.*\/batches\/\d+/.exec(key) ?? []
    if (key.includes('/bases/')) this.#onEvent(this.objects.has(key) ? 'base rewritten' : 'base stored')
    else if (sameEnd !== undefined && this.objects.has(key)) this.#onEvent('object rewritten')
    else if (sameEnd !== undefined && [...this.objects.keys()].some((other) => other.startsWith(sameEnd)))
      this.#onEvent('objects joined')
    await super.put(key, bytes)
  }

  override async delete(key: string): Promise<void> {
    this.#checkIsUp()
    if (key.includes('/bases/')) this.#onEvent('base expired')
    await super.delete(key)
  }

  #checkIsUp(): void {
    if (this.writesLeft-- <= 0) throw new GomqError('UNAVAILABLE', 'the bucket is away')
  }
}
