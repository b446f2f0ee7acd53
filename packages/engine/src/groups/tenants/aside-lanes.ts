import type { Need } from '../messages/need.js'
import type { Wants } from '../messages/set-aside.js'
import { Lane, type Tenant, type TenantQueue, type TenantScheduler } from './tenant-scheduler.js'

/** What the members of a group can take now. */
export interface Demand extends Pick<Wants, 'kinds'> {
  /** The number of messages, at least. */
  readonly freeSlots: number
  /** Whether a ready member is fit for such messages. */
  takes(need: Need): boolean
}

/** A lane of messages for which no ready member was fit. The same members are fit for all of them. */
export class AsideLane extends Lane {
  readonly name: string
  /** That of the first message. */
  readonly need: Need
  /** None is empty. */
  readonly queues: Map<Tenant, TenantQueue> = new Map()
  /** Number of turns in a row in which no member was fit. */
  misses = 0

  constructor(level: number, name: string, need: Need) {
    super(level)
    this.name = name
    this.need = need
  }
}

/**
 * The lanes of the messages that are set aside. There may be as many as jobs, so a lane that no member wants falls
 * asleep, and costs a turn nothing. That takes as many turns as it has tenants, because waking it ranks them all again.
 */
export class AsideLanes {
  readonly awake: Set<AsideLane> = new Set()
  readonly #tenants: TenantScheduler
  /** By kind, and then by name. */
  readonly #lanes = new Map<string | undefined, Map<string, AsideLane>>()

  constructor(tenants: TenantScheduler) {
    this.#tenants = tenants
  }

  /** The queue of a tenant in the lane with this name. The caller must give it a message, and review the tenant. */
  queueOf(tenantName: string, level: number, name: string, need: Need): TenantQueue {
    const lanes = this.#lanes.get(need.kind) ?? new Map<string, AsideLane>()
    const lane = lanes.get(name) ?? new AsideLane(level, name, need)
    this.#lanes.set(need.kind, lanes.set(name, lane))
    if (!this.awake.has(lane)) this.#wake([lane])
    const queue = this.#tenants.queueOf(tenantName, lane)
    lane.queues.set(queue.tenant, queue)
    return queue
  }

  /** Drops a queue that has become empty, and its lane if that has no other. */
  drop(queue: TenantQueue, lane: AsideLane): void {
    const { tenant } = queue
    lane.ranking.delete(queue)
    lane.queues.delete(tenant)
    if (!tenant.asleep?.delete(queue)) tenant.queues.splice(tenant.queues.indexOf(queue), 1)
    if (lane.queues.size > 0) return
    const lanes = this.#lanes.get(lane.need.kind)!
    this.awake.delete(lane)
    lanes.delete(lane.name)
    if (lanes.size === 0) this.#lanes.delete(lane.need.kind)
  }

  /** Begins a turn. @returns the lanes for which a ready member is fit. They are awake */
  wantedBy({ kinds, takes }: Demand): AsideLane[] {
    if (this.#lanes.size === 0) return []
    const wanted = new Set<AsideLane>()
    const named = kinds(this.#lanes.size)
    for (const kind of named === undefined ? this.#lanes.keys() : [undefined, ...named])
      for (const lane of this.#lanes.get(kind)?.values() ?? []) if (takes(lane.need)) wanted.add(lane)
    for (const lane of this.awake) lane.misses = wanted.has(lane) ? 0 : lane.misses + 1
    this.#sleep([...this.awake].filter(({ misses, queues }) => misses > queues.size))
    this.#wake([...wanted].filter((lane) => !this.awake.has(lane)))
    return [...wanted]
  }

  #sleep(lanes: readonly AsideLane[]): void {
    for (const lane of lanes) {
      this.awake.delete(lane)
      for (const [tenant, queue] of lane.queues) {
        lane.ranking.delete(queue)
        tenant.asleep ??= new Set()
        tenant.asleep.add(queue)
      }
    }
    for (const tenant of tenantsOf(lanes)) tenant.queues = tenant.queues.filter((queue) => !tenant.asleep!.has(queue))
  }

  #wake(lanes: readonly AsideLane[]): void {
    for (const lane of lanes) {
      this.awake.add(lane)
      lane.misses = 0
      for (const [tenant, queue] of lane.queues) {
        tenant.asleep!.delete(queue)
        tenant.queues.push(queue)
      }
    }
    for (const tenant of tenantsOf(lanes)) this.#tenants.review(tenant)
  }
}

function tenantsOf(lanes: readonly AsideLane[]): Set<Tenant> {
  return new Set(lanes.flatMap(({ queues }) => [...queues.keys()]))
}
