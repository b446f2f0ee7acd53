import { GROUP_PRIORITY_MAX } from '@gomq/protocol'
import { Ranking } from '../../collections/ranking.js'
import type { JobsOfGroup } from '../../job-table/job-port.js'
import type { Demand } from '../tenants/aside-lanes.js'
import type { TenantQueues } from '../tenants/tenant-queues.js'

/** Most subqueues that one dispatch looks at without finding a job. */
const MISSES_MAX = 32

/** The due time of a job that lets any other go first. */
export const LAST_MS: number = Number.MAX_SAFE_INTEGER

const ANY_TIME = Number.POSITIVE_INFINITY

/**
 * Due jobs that keep coming back. Each waits behind the jobs of its priority and tenant that were queued before it
 * became due. Both times are stored, so a new leader finds the same places.
 *
 * Ready jobs go out by offset. So a job stays here until a free worker has its kind, and has nothing older to take.
 */
export class BackOfQueue {
  readonly #jobs: JobsOfGroup
  readonly #tenants: () => TenantQueues | undefined
  readonly #countMax: number
  readonly #places = new Map<number, Place>()
  readonly #urgentMsOf: (offset: number) => number | undefined
  /** Offsets, ranked by that time. */
  readonly #urgent = new Ranking<number>()
  /** By priority level. */
  readonly #levels = new Map<number, Level>()

  /**
   * @param countMax  most jobs that leave at once
   * @param urgentMsOf  from when on a job waits for no other, because it could expire; undefined: never
   */
  constructor(
    jobs: JobsOfGroup,
    tenants: () => TenantQueues | undefined,
    countMax: number,
    urgentMsOf: (offset: number) => number | undefined,
  ) {
    this.#urgentMsOf = urgentMsOf
    this.#jobs = jobs
    this.#tenants = tenants
    this.#countMax = countMax
  }

  get isEmpty(): boolean {
    return this.#places.size === 0
  }

  /** The same for all jobs that have one priority and, with fair shares, one tenant. */
  subqueueIdOf(offset: number): string {
    const { level, tenant } = this.#traitsAt(offset)
    return `${level} ${tenant}`
  }

  add(offset: number, dueMs: number): void {
    const { level: index, tenant, kind } = this.#traitsAt(offset)
    const level: Level = this.#levels.get(index) ?? { subqueues: new Map(), awake: new Set() }
    const subqueue: Subqueue = level.subqueues.get(tenant) ?? {
      level: index,
      tenant,
      byKind: new Map(),
      kinds: new Ranking(),
    }
    const offsets = subqueue.byKind.get(kind) ?? new Ranking<number>()
    offsets.set(offset, dueMs)
    subqueue.byKind.set(kind, offsets)
    subqueue.kinds.set(kind, offsets.lowest!)
    level.subqueues.set(tenant, subqueue)
    level.awake.add(subqueue)
    this.#levels.set(index, level)
    this.#places.set(offset, { subqueue, kind, dueMs })
    const urgentMs = this.#urgentMsOf(offset)
    if (urgentMs !== undefined) this.#urgent.set(offset, urgentMs)
  }

  /** @returns whether the job was here */
  delete(offset: number): boolean {
    const place = this.#places.get(offset)
    if (place === undefined) return false
    const { subqueue, kind } = place
    const [level, offsets] = [this.#levels.get(subqueue.level)!, subqueue.byKind.get(kind)!]
    offsets.delete(offset)
    if (offsets.count > 0) subqueue.kinds.set(kind, offsets.lowest!)
    else {
      subqueue.kinds.delete(kind)
      subqueue.byKind.delete(kind)
    }
    if (subqueue.byKind.size === 0) {
      level.subqueues.delete(subqueue.tenant)
      level.awake.delete(subqueue)
    }
    this.#urgent.delete(offset)
    return this.#places.delete(offset)
  }

  /** Moves a job to the subqueue of its present priority and tenant, if it is here. */
  refile(offset: number): void {
    const dueMs = this.#places.get(offset)?.dueMs
    if (this.delete(offset)) this.add(offset, dueMs!)
  }

  /** Must be run when the group begins or ends fair shares. Yields after each job. */
  *refileAll(): Generator<void> {
    for (const offset of [...this.#places.keys()]) yield this.refile(offset)
  }

  /** Must be called when the messages or limits of a tenant have changed. */
  handleTenant(tenant: string): void {
    for (const { subqueues, awake } of this.#levels.values())
      if (subqueues.has(tenant)) awake.add(subqueues.get(tenant)!)
  }

  /** Takes out the jobs that can wait no longer. */
  takeUrgent(nowMs: number): number[] {
    const taken: number[] = []
    while (taken.length < this.#countMax && (this.#urgent.lowest ?? ANY_TIME) <= nowMs) {
      taken.push(this.#urgent.first!)
      this.delete(this.#urgent.first!)
    }
    return taken
  }

  /**
   * Takes out the jobs whose turn has come.
   * @param next  the job that a worker would get otherwise; undefined: there is none
   */
  take(demand: Demand, next: number | undefined): number[] {
    const rival = next === undefined ? undefined : this.#traitsAt(next)
    const own = rival && this.#levels.get(rival.level)?.subqueues.get(rival.tenant)
    const queuedMs = next === undefined ? ANY_TIME : this.#jobs.storedAt(next)?.atMs
    // The message of a removed job is about to be dropped, and says nothing about the jobs behind it.
    if (queuedMs === undefined) return []
    const kinds = demand.kinds(Number.POSITIVE_INFINITY)
    const taken = own ? this.#takeFrom(own, kinds, queuedMs) : []
    for (const [level, { awake }] of this.#levels) {
      if (rival !== undefined && level > rival.level) continue
      const missed: Subqueue[] = []
      for (const subqueue of awake) {
        if (taken.length >= this.#countMax || (rival !== undefined && missed.length === MISSES_MAX)) break
        const ahead = this.#tenants()?.aheadIn(subqueue.tenant, level, demand)
        const found = ahead === undefined && subqueue !== own ? this.#takeFrom(subqueue, kinds, ANY_TIME) : []
        for (const offset of found) taken.push(offset)
        if (ahead === 'lasting') awake.delete(subqueue)
        else if (found.length === 0) missed.push(subqueue)
      }
      // The next call begins with the other subqueues.
      for (const subqueue of missed) if (awake.delete(subqueue)) awake.add(subqueue)
    }
    return taken
  }

  /** Takes out the first jobs that were due before a time. @param kinds  undefined: of any kind */
  #takeFrom(subqueue: Subqueue, kinds: Iterable<string> | undefined, beforeMs: number): number[] {
    const taken: number[] = []
    while (taken.length < this.#countMax) {
      const offsets = earliestOf(subqueue, kinds ?? [subqueue.kinds.first ?? ''])
      if (offsets === undefined || offsets.lowest! >= beforeMs) break
      taken.push(offsets.first!)
      this.delete(offsets.first!)
    }
    return taken
  }

  #traitsAt(offset: number): { readonly level: number; readonly tenant: string; readonly kind: string } {
    const { priority = 0, tenant = '', kind = '' } = this.#jobs.traitsAt(offset) ?? {}
    return { level: GROUP_PRIORITY_MAX - priority, tenant: this.#tenants() ? tenant : '', kind }
  }
}

interface Level {
  /** By tenant. Without fair shares there is one subqueue. */
  readonly subqueues: Map<string, Subqueue>
  /** The subqueues that may have no job ahead of them. The others cost a dispatch nothing. */
  readonly awake: Set<Subqueue>
}

/** The jobs of one priority and tenant. It is never empty. */
interface Subqueue {
  readonly level: number
  readonly tenant: string
  /** Offsets, ranked by their due times. */
  readonly byKind: Map<string, Ranking<number>>
  /** Ranked by their earliest due times. */
  readonly kinds: Ranking<string>
}

interface Place {
  readonly subqueue: Subqueue
  readonly kind: string
  readonly dueMs: number
}

/** The offsets of that kind whose first job was due first. */
function earliestOf({ byKind }: Subqueue, kinds: Iterable<string>): Ranking<number> | undefined {
  let earliest: Ranking<number> | undefined
  for (const kind of kinds) {
    const offsets = byKind.get(kind)
    if (offsets !== undefined && offsets.lowest! < (earliest?.lowest ?? ANY_TIME)) earliest = offsets
  }
  return earliest
}
