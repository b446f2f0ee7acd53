import type { RunningMessages } from '@gomq/protocol'
import { OffsetNumbers } from '../../state/offset-numbers.js'

/** The jobs that some handlers have added together. */
interface AddedJobs {
  readonly number: number
  readonly group: string
  /** The messages of those handlers that ran at the last review, ascending. */
  offsets: number[]
  /** The keys of the jobs. The values mean nothing. */
  readonly keys: OffsetNumbers
}

/** Which jobs were added by a handler that still runs, in the leader's memory. */
export class JobsByHandler {
  readonly #byNumber = new Map<number, AddedJobs>()
  /** By {@link nameOf}: the set that takes further jobs of these handlers. */
  readonly #byName = new Map<string, AddedJobs>()
  /** By key: the number of the job's set. */
  readonly #numbers = new OffsetNumbers()
  #next = 0

  get isEmpty(): boolean {
    return this.#byNumber.size === 0
  }

  has(key: number): boolean {
    return this.#addedWith(key) !== undefined
  }

  /** The messages of the handlers that have added the job; undefined: none of them runs. */
  handlersOf(key: number): readonly number[] | undefined {
    return this.#addedWith(key)?.offsets
  }

  /** A job that was added before passes to these handlers. */
  add({ group, offsets }: RunningMessages, keys: readonly number[]): void {
    const handlers = { group, offsets: [...new Set(offsets)].sort((a, b) => a - b) }
    const name = nameOf(handlers)
    const added = this.#byName.get(name) ?? { ...handlers, number: this.#next++, keys: new OffsetNumbers() }
    this.#byName.set(name, added)
    this.#byNumber.set(added.number, added)
    for (const key of keys) {
      this.delete(key)
      this.#numbers.set(key, added.number)
      added.keys.set(key, 0)
    }
  }

  delete(key: number): void {
    if (this.#numbers.size === 0) return
    this.#addedWith(key)?.keys.delete(key)
    this.#numbers.delete(key)
  }

  /** Ends the sets whose handlers have all ended. @returns their jobs, which the caller must go through */
  review(runs: (group: string, offset: number) => boolean): Iterable<number> {
    const ended: AddedJobs[] = []
    this.#byName.clear()
    for (const added of this.#byNumber.values()) {
      added.offsets = added.offsets.filter((offset) => runs(added.group, offset))
      if (added.offsets.length > 0 && added.keys.size > 0) this.#byName.set(nameOf(added), added)
      else ended.push(added)
    }
    for (const { number } of ended) this.#byNumber.delete(number)
    return this.#release(ended)
  }

  /** The jobs of each set. Those that the caller goes through are kept no longer. */
  largestFirst(): Iterable<number>[] {
    return [...this.#byNumber.values()].sort((a, b) => b.keys.size - a.keys.size).map((added) => this.#end(added))
  }

  *#end(added: AddedJobs): Generator<number> {
    this.#byNumber.delete(added.number)
    if (this.#byName.get(nameOf(added)) === added) this.#byName.delete(nameOf(added))
    yield* this.#release([added])
  }

  *#release(ended: readonly AddedJobs[]): Generator<number> {
    for (const { number, keys } of ended)
      for (const [key] of keys.ascendingFrom(0)) {
        if (this.#numbers.get(key) === number) this.#numbers.delete(key)
        yield key
      }
  }

  #addedWith(key: number): AddedJobs | undefined {
    return this.#byNumber.get(this.#numbers.get(key) ?? -1)
  }
}

function nameOf({ group, offsets }: RunningMessages): string {
  return `${offsets} ${group}`
}
