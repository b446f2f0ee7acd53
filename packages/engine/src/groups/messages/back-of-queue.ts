import type { JobsOfGroup } from '../job-port.js'

/** From so many failed attempts on, a job of an SQS worker goes to the back, as at Amazon. */
export const FAILURES_TO_BACK = 3

/**
 * Failed jobs that are due, but let those go first that were waiting when they failed. SQS has no backoff, so a few
 * such jobs could otherwise keep all workers busy. This is not stored: a new leader hands each out once more.
 */
export class BackOfQueue {
  readonly #jobs: JobsOfGroup
  /** By kind, in the order of failing: the count of deliveries at which each job has its turn. */
  readonly #turns = new Map<string | undefined, Map<number, number>>()
  readonly #kinds = new Map<number, string | undefined>()
  #deliveries = 0

  constructor(jobs: JobsOfGroup) {
    this.#jobs = jobs
  }

  get isEmpty(): boolean {
    return this.#kinds.size === 0
  }

  /** The job must count as retrying already. */
  add(offset: number): void {
    const kind = this.#jobs.kindAt(offset)
    const turn = this.#deliveries + this.#jobs.waitingCount - 1
    this.#kinds.set(offset, kind)
    this.#turns.set(kind, (this.#turns.get(kind) ?? new Map()).set(offset, turn))
  }

  /** @returns whether the job was here */
  delete(offset: number): boolean {
    const kind = this.#kinds.get(offset)
    if (!this.#kinds.delete(offset)) return false
    const turns = this.#turns.get(kind)!
    if (turns.delete(offset) && turns.size === 0) this.#turns.delete(kind)
    return true
  }

  /** Counts deliveries, and takes out the jobs whose turn has come. */
  takeAfter(deliveries: number): number[] {
    const taken: number[] = []
    this.#deliveries += deliveries
    for (const [offset, kind] of this.#kinds) {
      if (this.#turns.get(kind)!.get(offset)! > this.#deliveries) break
      this.delete(offset)
      taken.push(offset)
    }
    return taken
  }

  /** Takes out the first jobs before their turn, for workers that have nothing else to do. */
  takeEarly(countMax: number, isWanted: (kind: string | undefined) => boolean): number[] {
    const taken: number[] = []
    for (const [kind, turns] of this.#turns)
      for (const offset of isWanted(kind) ? turns.keys() : []) {
        this.delete(offset)
        if (taken.push(offset) >= countMax) return taken
      }
    return taken
  }
}
