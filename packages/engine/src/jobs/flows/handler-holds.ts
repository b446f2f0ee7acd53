import type { RunningMessages } from '@gomq/protocol/internal'
import { OffsetNumbers } from '../../state/offset-numbers.js'

/** The jobs that some handlers have added together. */
interface Hold {
  readonly number: number
  readonly group: string
  /** The messages of those handlers that ran at the last review, ascending. */
  offsets: number[]
  /** The keys of the jobs. The values mean nothing. */
  readonly keys: OffsetNumbers
}

/** Which jobs were added by a handler that still runs, in the leader's memory. */
export class HandlerHolds {
  readonly #holds = new Map<number, Hold>()
  /** By {@link nameOf}: the hold that takes further jobs of these handlers. */
  readonly #byName = new Map<string, Hold>()
  /** By key: the number of the job's hold. */
  readonly #numbers = new OffsetNumbers()
  #next = 0

  get isEmpty(): boolean {
    return this.#holds.size === 0
  }

  has(key: number): boolean {
    return this.#holdOf(key) !== undefined
  }

  /** A job that was added before passes to these handlers. */
  add({ group, offsets }: RunningMessages, keys: readonly number[]): void {
    const handlers = { group, offsets: [...new Set(offsets)].sort((a, b) => a - b) }
    const name = nameOf(handlers)
    const hold = this.#byName.get(name) ?? { ...handlers, number: this.#next++, keys: new OffsetNumbers() }
    this.#byName.set(name, hold)
    this.#holds.set(hold.number, hold)
    for (const key of keys) {
      this.delete(key)
      this.#numbers.set(key, hold.number)
      hold.keys.set(key, 0)
    }
  }

  delete(key: number): void {
    if (this.#numbers.size === 0) return
    this.#holdOf(key)?.keys.delete(key)
    this.#numbers.delete(key)
  }

  /** Ends the holds whose handlers have all ended. @returns their jobs, which the caller must go through */
  review(runs: (group: string, offset: number) => boolean): Iterable<number> {
    const ended: Hold[] = []
    this.#byName.clear()
    for (const hold of this.#holds.values()) {
      hold.offsets = hold.offsets.filter((offset) => runs(hold.group, offset))
      if (hold.offsets.length > 0 && hold.keys.size > 0) this.#byName.set(nameOf(hold), hold)
      else ended.push(hold)
    }
    for (const { number } of ended) this.#holds.delete(number)
    return this.#release(ended)
  }

  /** The jobs of each hold. Those that the caller goes through are held no longer. */
  largestFirst(): Iterable<number>[] {
    return [...this.#holds.values()].sort((a, b) => b.keys.size - a.keys.size).map((hold) => this.#end(hold))
  }

  *#end(hold: Hold): Generator<number> {
    this.#holds.delete(hold.number)
    if (this.#byName.get(nameOf(hold)) === hold) this.#byName.delete(nameOf(hold))
    yield* this.#release([hold])
  }

  *#release(ended: readonly Hold[]): Generator<number> {
    for (const { number, keys } of ended)
      for (const [key] of keys.ascendingFrom(0)) {
        if (this.#numbers.get(key) === number) this.#numbers.delete(key)
        yield key
      }
  }

  #holdOf(key: number): Hold | undefined {
    return this.#holds.get(this.#numbers.get(key) ?? -1)
  }
}

function nameOf({ group, offsets }: RunningMessages): string {
  return `${offsets} ${group}`
}
