import type { RunningMessages } from '@gomq/protocol'
import { OffsetNumbers } from '../../state/offset-numbers.js'

/** The jobs that some handlers have added together. */
interface AddedJobs {
  readonly number: number
  readonly group: string
  /** The messages of those handlers that ran at the last review, ascending. */
  offsets: number[]
  /** The row ids of the jobs. The values mean nothing. */
  readonly rowIds: OffsetNumbers
}

/** Which jobs were added by a handler that still runs, in the leader's memory. */
export class JobsByHandler {
  readonly #byNumber = new Map<number, AddedJobs>()
  /** By {@link nameOf}: the set that takes further jobs of these handlers. */
  readonly #byName = new Map<string, AddedJobs>()
  /** By row id: the number of the job's set. */
  readonly #numbers = new OffsetNumbers()
  #next = 0

  get isEmpty(): boolean {
    return this.#byNumber.size === 0
  }

  has(rowId: number): boolean {
    return this.#addedWith(rowId) !== undefined
  }

  /** The messages of the handlers that have added the job; undefined: none of them runs. */
  handlersOf(rowId: number): readonly number[] | undefined {
    return this.#addedWith(rowId)?.offsets
  }

  /** A job that was added before passes to these handlers. */
  add({ group, offsets }: RunningMessages, rowIds: readonly number[]): void {
    const handlers = { group, offsets: [...new Set(offsets)].sort((a, b) => a - b) }
    const name = nameOf(handlers)
    const added = this.#byName.get(name) ?? { ...handlers, number: this.#next++, rowIds: new OffsetNumbers() }
    this.#byName.set(name, added)
    this.#byNumber.set(added.number, added)
    for (const rowId of rowIds) {
      this.delete(rowId)
      this.#numbers.set(rowId, added.number)
      added.rowIds.set(rowId, 0)
    }
  }

  delete(rowId: number): void {
    if (this.#numbers.size === 0) return
    this.#addedWith(rowId)?.rowIds.delete(rowId)
    this.#numbers.delete(rowId)
  }

  /** Ends the sets whose handlers have all ended. @returns their jobs, which the caller must go through */
  review(runs: (group: string, offset: number) => boolean): Iterable<number> {
    const ended: AddedJobs[] = []
    this.#byName.clear()
    for (const added of this.#byNumber.values()) {
      added.offsets = added.offsets.filter((offset) => runs(added.group, offset))
      if (added.offsets.length > 0 && added.rowIds.size > 0) this.#byName.set(nameOf(added), added)
      else ended.push(added)
    }
    for (const { number } of ended) this.#byNumber.delete(number)
    return this.#release(ended)
  }

  /** The jobs of each set. Those that the caller goes through are kept no longer. */
  largestFirst(): Iterable<number>[] {
    return [...this.#byNumber.values()].sort((a, b) => b.rowIds.size - a.rowIds.size).map((added) => this.#end(added))
  }

  *#end(added: AddedJobs): Generator<number> {
    this.#byNumber.delete(added.number)
    if (this.#byName.get(nameOf(added)) === added) this.#byName.delete(nameOf(added))
    yield* this.#release([added])
  }

  *#release(ended: readonly AddedJobs[]): Generator<number> {
    for (const { number, rowIds } of ended)
      for (const [rowId] of rowIds.ascendingFrom(0)) {
        if (this.#numbers.get(rowId) === number) this.#numbers.delete(rowId)
        yield rowId
      }
  }

  #addedWith(rowId: number): AddedJobs | undefined {
    return this.#byNumber.get(this.#numbers.get(rowId) ?? -1)
  }
}

function nameOf({ group, offsets }: RunningMessages): string {
  return `${offsets} ${group}`
}
