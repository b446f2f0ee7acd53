import type { JobState } from '@gomq/protocol'
import { isJobEnd } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'
import { FETCHED_WAIT_MS, JOB_CHECK_MS } from '../../limits.js'
import type { JobRow } from '../../state/jobs/job-transition.js'
import type { Timed } from '../../time/timed.js'
import type { JobQueryParts } from './job-queries.js'

/** Lets a command wait until it is known whether workers have its jobs. */
export class CommandWaits implements Timed {
  readonly #context: EngineContext
  readonly #parts: Pick<JobQueryParts, 'groups' | 'sweep'>
  /** The commands that wait in {@link waitWhile}. */
  readonly #checks = new Set<() => void>()
  #checkMs = 0

  constructor(context: EngineContext, parts: Pick<JobQueryParts, 'groups' | 'sweep'>) {
    this.#context = context
    this.#parts = parts
  }

  get nextDeadlineMs(): number | undefined {
    return this.#checks.size > 0 ? this.#checkMs : undefined
  }

  handleTick(nowMs: number): void {
    if (nowMs >= this.#checkMs) this.work()
  }

  /** Must be called after each commit. */
  work(): void {
    this.#checkMs = this.#context.delivery.nowMs + JOB_CHECK_MS / 4
    for (const poll of this.#checks) poll()
  }

  /** Drops the commands that wait. A worker cannot answer a broker that stops. */
  clear(): void {
    this.#checks.clear()
  }

  /**
   * Lets no worker get these jobs until the returned function is called.
   * @param recalls  whether workers must release those that they have fetched
   */
  withhold(group: string, rowIds: readonly number[], recalls = true): () => void {
    const { withheld } = this.#context.jobs
    for (const rowId of rowIds) {
      const { count = 0, waiting = [] } = withheld.get(rowId) ?? {}
      withheld.set(rowId, { count: count + 1, waiting })
    }
    const found = rowIds.flatMap((rowId) => this.#context.jobs.get(rowId) ?? [])
    if (recalls) this.#parts.groups.of(group).recall(this.fetched(found, group).map(({ offset }) => offset))
    return () => {
      for (const rowId of rowIds) {
        const hold = withheld.get(rowId)!
        if (--hold.count === 0 && withheld.delete(rowId)) for (const free of hold.waiting) free()
      }
    }
  }

  /** Those of the jobs that a worker has, and has not reported as started. */
  fetched(some: readonly JobRow[], group: string): JobRow[] {
    const held = this.#parts.groups.of(group).held()
    const waits = (state: JobState = 'done') => state !== 'inWork' && !isJobEnd(state)
    return some.filter(({ rowId, offset }) => held?.has(offset) && waits(this.#context.jobs.get(rowId)?.state))
  }

  /** Calls `then` as soon as `waits` returns false, and after `ms` at the latest. */
  waitWhile(waits: () => boolean, then: () => void, ms: number = FETCHED_WAIT_MS): void {
    const { delivery } = this.#context
    const untilMs = delivery.nowMs + ms
    const poll = () => {
      if (waits() && delivery.nowMs < untilMs) return
      this.#checks.delete(poll)
      then()
    }
    this.#checks.add(poll)
    poll()
  }

  /**
   * Calls `then` when the states of the group's jobs are known.
   * @param needsHeld  also of those that an earlier leader dispatched
   */
  whenSure(group: string, needsHeld: boolean, then: () => void): void {
    const { groups, sweep } = this.#parts
    groups.of(group)[needsHeld ? 'whenMembersAreKnown' : 'whenReady'](() => sweep.whenSwept(then))
  }

  /** {@link whenSure} for several groups. */
  whenAllSure(groups: readonly string[], needsHeld: boolean, then: () => void): void {
    let left = groups.length
    if (left === 0) then()
    for (const group of groups) this.whenSure(group, needsHeld, () => --left === 0 && then())
  }

  /** Calls `then` at a moment when all these groups are ready. @param ready  one that is known to be */
  whenAllReady(groups: readonly string[], then: () => void, ready?: string): void {
    for (const group of groups) {
      if (group === ready) continue
      let [isReady, isLate] = [false, false]
      this.#parts.groups.of(group).whenReady(() => (isLate ? this.whenAllReady(groups, then, group) : (isReady = true)))
      isLate = true
      if (!isReady) return
    }
    then()
  }
}

/** Whether a worker may have a job that is stored or listed in this state. */
export function mayBeHeld(state: JobState | undefined): boolean {
  return state === 'queued' || state === 'retrying' || state === 'cancelled'
}
