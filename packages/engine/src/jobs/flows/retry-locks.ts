import type { GroupPort } from '../../groups/group-port.js'
import { idsOfLocks } from '../../job-table/exclusive-jobs.js'
import type { JobTable } from '../../job-table/job-table.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import { hashOfMessageKey } from '../../state/jobs/message-keys.js'
import { WaitGraph } from './wait-graph.js'

/** Why dead jobs cannot be retried now. */
export interface LockConflict {
  /** Names no job. */
  readonly why: string
  /** The row id of the job that is in the way. */
  readonly rival: number
}

const IN_USE = 'another job is using the key or unique name of its exclusive flow; retry it when that job has finished'
const TWICE = 'two exclusive jobs of its flow need the same key or unique name; retry one of them first'
const CYCLE = 'its flow and another job would wait for each other; retry it when that job has finished'

/**
 * Judges the retries of one request, in one turn of the event loop. A retry gives the job and its dead ancestors the
 * locks back that they had kept with `exclusive`. So it must not go ahead while another job runs with one of these
 * locks or keeps it, or if that would close a cycle.
 *
 * The queues of these jobs must be ready.
 */
export class RetryLocks {
  readonly #jobs: JobTable
  readonly #groups: GroupPort
  /** The jobs to which the accepted retries give their locks. */
  readonly #keepers = new Set<number>()
  /** The same jobs by lock. */
  readonly #claims = new Map<string, number[]>()
  /** By queue and lock: a job that a worker has. */
  readonly #inWork = new Map<string, Map<string, number>>()

  private constructor(jobs: JobTable, groups: GroupPort) {
    this.#jobs = jobs
    this.#groups = groups
  }

  /**
   * Changes nothing. Of two retries that need one lock, the first gets it.
   * @param flowOf  the dead jobs that are retried with a chosen one, each after its children
   * @returns the conflicts by the row id of the chosen job
   */
  static conflictsOf(
    jobs: JobTable,
    groups: GroupPort,
    chosen: readonly JobRow[],
    flowOf: (job: JobRow) => readonly JobRow[] = (job) => [job],
  ): Map<number, LockConflict> {
    const conflicts = new Map<number, LockConflict>()
    if (jobs.stored.suspensions.exclusions.size === 0) return conflicts
    const locks = new RetryLocks(jobs, groups)
    const accepted = new Map<number, readonly number[]>()
    for (const job of chosen) {
      const flow = flowOf(job).map(({ rowId }) => rowId)
      const keepers = jobs.exclusive.regainedWith(flow)
      const conflict = keepers.every((rowId) => locks.#keepers.has(rowId)) ? undefined : locks.#claim(flow)
      if (conflict === undefined) accepted.set(job.rowId, keepers)
      else conflicts.set(job.rowId, conflict)
    }
    const cycles = locks.#cycles()
    for (const [rowId, keepers] of accepted) {
      const rival = cycles.get(keepers.find((keeper) => cycles.has(keeper)) ?? -1)
      if (rival !== undefined) conflicts.set(rowId, { why: CYCLE, rival })
    }
    return conflicts
  }

  /** Claims all the locks that these jobs need, or none. */
  #claim(flow: readonly number[]): LockConflict | undefined {
    const claimed: number[] = []
    for (const rowId of flow)
      for (const keeper of this.#jobs.exclusive.regainedWith([rowId])) {
        if (this.#keepers.has(keeper)) continue
        const rival = this.#rivalOf(keeper, rowId)
        if (rival !== undefined) {
          for (const each of claimed) this.#keepers.delete(each)
          return { why: claimed.includes(rival) ? TWICE : IN_USE, rival }
        }
        claimed.push(keeper)
        this.#keepers.add(keeper)
        for (const lock of this.#locksOf(keeper)) this.#claims.set(lock, [...(this.#claims.get(lock) ?? []), keeper])
      }
    return undefined
  }

  /** A job may borrow a lock from an ancestor of the retried job, and lend it to a descendant. */
  #rivalOf(keeper: number, retried: number): number | undefined {
    const { exclusive } = this.#jobs
    const lenders = exclusive.withAncestors([retried])
    const isStranger = (holder: number) => !lenders.has(holder) && !exclusive.withAncestors([holder]).has(keeper)
    const inWork = this.#inWorkOf(this.#jobs.get(keeper)!.attributes.group)
    for (const lock of this.#locksOf(keeper)) {
      const claims = (this.#claims.get(lock) ?? []).filter((rowId) => this.#keepers.has(rowId))
      const rival = [...exclusive.holdersOf(lock), ...claims].find(isStranger) ?? inWork.get(lock)
      if (rival !== undefined) return rival
    }
    return undefined
  }

  /** For each keeper that would wait for itself, another job of the cycle: if possible one of another flow. */
  #cycles(): Map<number, number> {
    const jobs = this.#jobs
    const { exclusions } = jobs.stored.suspensions
    const keepers = [...this.#keepers].sort((a, b) => exclusions.get(a)!.since - exclusions.get(b)!.since)
    const graph = new WaitGraph(jobs, {
      children: new Map(),
      keepers,
      keyHashOf: (job) => this.#keyHashOf(job as number),
    })
    const cycles = new Map<number, number>()
    for (const keeper of keepers) {
      const cycle = graph.cycleThrough(keeper) as number[] | undefined
      const isStranger = (rowId: number) => !jobs.exclusive.withAncestors([rowId]).has(keeper)
      if (cycle !== undefined) cycles.set(keeper, cycle.find(isStranger) ?? cycle[1]!)
    }
    return cycles
  }

  #inWorkOf(group: string): ReadonlyMap<string, number> {
    return this.#inWork.getOrInsertComputed(group, () => {
      const held = this.#groups.of(group).heldOffsets()
      const rowIds = held.flatMap((offset) => this.#jobs.ofMessage(group, offset)?.rowId ?? [])
      return new Map(rowIds.flatMap((rowId) => this.#locksOf(rowId).map((lock) => [lock, rowId] as const)))
    })
  }

  #locksOf(rowId: number): string[] {
    return idsOfLocks(this.#jobs.get(rowId)!, this.#keyHashOf(rowId))
  }

  /** Without a stored hash, the job's group still knows the key once it has read the message. */
  #keyHashOf(rowId: number): number | undefined {
    const stored = this.#jobs.stored.suspensions.exclusions.get(rowId)?.keyHash ?? this.#jobs.keyHashOf(rowId)
    if (stored !== undefined) return stored
    const { attributes, offset } = this.#jobs.get(rowId)!
    const orderName = this.#groups.of(attributes.group).orderNameOf(offset)
    return orderName === undefined ? undefined : hashOfMessageKey(orderName)
  }
}
