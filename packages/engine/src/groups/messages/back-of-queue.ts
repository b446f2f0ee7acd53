import { GROUP_PRIORITY_MAX } from '@gomq/protocol'
import type { JobsOfGroup } from '../job-port.js'
import type { TenantQueues } from '../tenants/tenant-queues.js'

/** From so many failed attempts on, a job of an SQS worker goes to the back, as at Amazon. */
export const FAILURES_TO_BACK = 3

interface Place {
  /** Stands for the job's kind and tenant. */
  readonly line: string
  /** The count of deliveries at which the job has its turn. */
  readonly turn: number
  /** The jobs below this offset were there when it failed. */
  readonly end: number
}

/**
 * Failed jobs that are due, but let those go first that were waiting when they failed. SQS has no backoff, so a few
 * such jobs could otherwise keep all workers busy. This is not stored: a new leader hands each out once more.
 */
export class BackOfQueue {
  readonly #jobs: JobsOfGroup
  /** By offset, in the order of failing. */
  readonly #places = new Map<number, Place>()
  readonly #lines = new Map<string, Set<number>>()
  #deliveries = 0

  constructor(jobs: JobsOfGroup) {
    this.#jobs = jobs
  }

  get isEmpty(): boolean {
    return this.#places.size === 0
  }

  /** The job must count as retrying already. @param end  see {@link Place.end} */
  add(offset: number, end: number): void {
    const line = JSON.stringify([this.#jobs.kindAt(offset), this.#jobs.traitsAt(offset)?.tenant])
    this.#places.set(offset, { line, end, turn: this.#deliveries + this.#jobs.waitingCount - 1 })
    this.#lines.set(line, (this.#lines.get(line) ?? new Set<number>()).add(offset))
  }

  /** @returns whether the job was here */
  delete(offset: number): boolean {
    const place = this.#places.get(offset)
    if (place === undefined) return false
    const line = this.#lines.get(place.line)!
    if (line.delete(offset) && line.size === 0) this.#lines.delete(place.line)
    return this.#places.delete(offset)
  }

  /** Counts deliveries, and takes out the jobs whose turn has come. */
  takeAfter(deliveries: number, tenants: TenantQueues | undefined): number[] {
    const [taken, kept]: [number[], [offset: number, end: number][]] = [[], []]
    this.#deliveries += deliveries
    for (const [offset, { turn, end }] of this.#places) {
      if (turn > this.#deliveries) break
      this.delete(offset)
      // The deliveries may have gone to other tenants.
      if (this.#wouldPass(offset, end, tenants)) kept.push([offset, end])
      else taken.push(offset)
    }
    for (const [offset, end] of kept) this.add(offset, end)
    return taken
  }

  /** Takes out the first jobs before their turn, for workers that have nothing else to do. */
  takeEarly(
    countMax: number,
    isWanted: (kind: string | undefined) => boolean,
    tenants: TenantQueues | undefined,
  ): number[] {
    const taken: number[] = []
    for (const line of this.#lines.values())
      for (const offset of line) {
        // A worker is also idle if the waiting jobs belong to a tenant at its limit.
        if (!isWanted(this.#jobs.kindAt(offset)) || this.#wouldPass(offset, this.#places.get(offset)!.end, tenants))
          break
        this.delete(offset)
        if (taken.push(offset) >= countMax) return taken
      }
    return taken
  }

  #wouldPass(offset: number, end: number, tenants: TenantQueues | undefined): boolean {
    const traits = this.#jobs.traitsAt(offset)
    if (traits === undefined || tenants === undefined) return false
    return tenants.hasNewBelow(traits.tenant ?? '', GROUP_PRIORITY_MAX - (traits.priority ?? 0), end)
  }
}
