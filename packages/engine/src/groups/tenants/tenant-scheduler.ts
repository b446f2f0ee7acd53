import type { GroupSettings, OffsetRanges, Rate, TenantSettings } from '@gomq/protocol'
import { Deadlines } from '../../collections/deadlines.js'
import { Ranking } from '../../collections/ranking.js'
import { NO_OWN_LIMITS, type OwnLimits } from '../../state/groups/tenant-limits.js'
import type { Backlog } from '../backlogs/backlogs.js'
import type { TenantRates } from './tenant-rates.js'

/** A rank is `inWork` times this value, plus `turn` modulo this value. Even the largest rank fits into 53 bits. */
const TURNS = 2 ** 32

/**
 * From so many tenants on, each still has one turn in a cycle, but within a cycle they follow the order of the log.
 * Otherwise each turn would lead to another batch.
 */
const CYCLING_FROM = 64

/** An offset modulo this value orders the tenants of a cycle. It is the fraction of their rank, which has few bits. */
const OFFSETS = 2 ** 17

/** Queues whose tenants take turns: those of a priority level, or those with messages that only some members take. */
export class Lane {
  readonly level: number
  /** The queues that can be served. */
  readonly ranking: Ranking<TenantQueue> = new Ranking()

  constructor(level: number) {
    this.level = level
  }
}

/** The messages of one tenant in one lane that wait for a member. Redeliveries go first. */
export interface TenantQueue {
  readonly tenant: Tenant
  readonly lane: Lane
  /** Redeliveries; undefined: none. */
  again: OffsetRanges | undefined
  /** New messages; undefined: none. */
  backlog: Backlog | undefined
}

/** A tenant with messages that wait or are in work. */
export interface Tenant {
  readonly name: string
  queues: TenantQueue[]
  /** Queues that take no turns, because no member has wanted their messages lately. None is empty. */
  asleep: Set<TenantQueue> | undefined
  inWork: number
  /** How many of these are stuck in a member, and do not count for the tenant's share. */
  stuck: number
  /** How many of those in work may be with an absent member of an earlier leader. @internal */
  inherited: number
  /** Orders the tenants by when they appeared, or last began or ended a message. */
  turn: number
  /** Whether the last review has found no limit and no pause. */
  isFree: boolean
}

/** The limits that apply to a tenant. */
export interface TenantLimits {
  /** 0: any number. */
  readonly inWorkMax: number
  readonly rate: Rate | undefined
  readonly isPaused: boolean
}

/** Why a tenant gets no message now. */
export interface TenantBlock {
  readonly reason: 'pause' | 'limit' | 'rate' | 'memory'
  /** Infinity: until a message ends, memory is free, or an operator changes something. */
  readonly untilMs: number
}

const AT_LIMIT: TenantBlock = { reason: 'limit', untilMs: Number.POSITIVE_INFINITY }
const NO_MEMORY: TenantBlock = { reason: 'memory', untilMs: Number.POSITIVE_INFINITY }

/** Any group may free the memory for rates. It is checked at this interval, for so many waiting tenants at a time. */
const [MEMORY_CHECK_MS, ADMITTED_AT_ONCE] = [100, 100]

/** What {@link TenantScheduler} needs from the group. */
export interface TenantsPort {
  nowMs(): number
  readonly rates: TenantRates
  /** See `InheritedMembers`. */
  readonly inheritedMembers: { runningAmong(count: number): number }
  /** They have tenants. */
  settings(): GroupSettings
  ownLimitsOf(tenant: string): OwnLimits | undefined
  pausedUntilMsOf(tenant: string): number
  /** Called when the messages, limits or pause of a tenant may have changed. */
  handleRanked(tenant: string): void
}

/** The limits of a tenant: its own, or else those of its group. */
export function limitsOf(settings: TenantSettings, own: OwnLimits = NO_OWN_LIMITS): TenantLimits {
  const rate = own.rate ?? settings.rate
  return { inWorkMax: own.inWorkMax ?? settings.inWorkMax ?? 0, rate: rate || undefined, isPaused: own.isPaused }
}

/**
 * The tenants of a group. Chooses the one that gets the next member: within its limits, with the fewest messages in
 * work, and in a tie the one that has waited longest. The choice looks at no message, and at no tenant that is held.
 */
export class TenantScheduler {
  readonly #port: TenantsPort
  readonly #isOpen: (queue: TenantQueue) => boolean
  readonly #byName = new Map<string, Tenant>()
  /** When the holds of tenants end. */
  readonly #reviews = new Deadlines<Tenant>()
  /** The tenants that wait for memory for their rate, the longest wait first. */
  readonly #withoutMemory = new Set<Tenant>()
  #checkMs = 0
  #turn = 0
  /** The turn of the tenants that were served in this cycle. A new tenant ends the cycle, so that none passes it. */
  #cycle = -1

  /** @param isOpen  whether a queue has a message that could be dispatched, and waits for no read */
  constructor(port: TenantsPort, isOpen: (queue: TenantQueue) => boolean) {
    this.#port = port
    this.#isOpen = isOpen
  }

  /** When {@link handleTick} must be called; undefined: not before something changes. */
  get nextMs(): number | undefined {
    const { nextMs } = this.#reviews
    return this.#withoutMemory.size === 0 ? nextMs : Math.min(nextMs ?? this.#checkMs, this.#checkMs)
  }

  values(): IterableIterator<Tenant> {
    return this.#byName.values()
  }

  names(): IterableIterator<string> {
    return this.#byName.keys()
  }

  get(name: string): Tenant | undefined {
    return this.#byName.get(name)
  }

  /** The tenant with this name. If it is new, the caller must give it a message, and call {@link review}. */
  of(name: string): Tenant {
    let tenant = this.#byName.get(name)
    if (tenant !== undefined) return tenant
    tenant = {
      name,
      queues: [],
      asleep: undefined,
      inWork: 0,
      stuck: 0,
      inherited: 0,
      turn: this.#turn++,
      isFree: false,
    }
    this.#byName.set(name, tenant)
    this.#cycle = this.#turn++
    return tenant
  }

  /** Like {@link of}, for one of the tenant's queues. */
  queueOf(name: string, lane: Lane): TenantQueue {
    const tenant = this.of(name)
    for (const queue of tenant.queues) if (queue.lane === lane) return queue
    const queue = { tenant, lane, again: undefined, backlog: undefined }
    tenant.queues.push(queue)
    return queue
  }

  /** Counts a message that a member gets now. */
  handleServed(tenant: Tenant): void {
    const rate = tenant.isFree ? undefined : this.#limitsOf(tenant).rate
    if (rate !== undefined) this.#port.rates.take(tenant.name, rate, this.#port.nowMs())
    this.count(tenant, 1)
  }

  /** Changes the number of a tenant's messages in work. */
  count(tenant: Tenant, change: 1 | -1): void {
    tenant.inWork += change
    if (this.#byName.size < CYCLING_FROM) tenant.turn = this.#turn++
    else if (change > 0) tenant.turn = this.#cycle = tenant.turn < this.#cycle ? this.#cycle : this.#turn++
    if (tenant.isFree) this.#rank(tenant, false)
    else this.review(tenant)
  }

  handleTick(): void {
    const nowMs = this.#port.nowMs()
    for (let due = this.#reviews.takeDue(nowMs); due !== undefined; due = this.#reviews.takeDue(nowMs)) this.review(due)
    this.#checkMs = nowMs + MEMORY_CHECK_MS
    let left = this.#port.rates.isFull ? 0 : ADMITTED_AT_ONCE
    for (const tenant of this.#withoutMemory) {
      if (left-- === 0) break
      this.review(tenant)
    }
  }

  /** How many more messages the tenant may have in work. */
  placesOf(tenant: Tenant): number {
    return (this.#limitsOf(tenant).inWorkMax || Number.POSITIVE_INFINITY) - this.#slotsInUse(tenant)
  }

  /** Why the tenant gets no message now; undefined: it gets one in its turn. */
  holdOf(
    tenant: Tenant,
    { inWorkMax, rate, isPaused }: TenantLimits = this.#limitsOf(tenant),
  ): TenantBlock | undefined {
    const nowMs = this.#port.nowMs()
    const pausedUntilMs = isPaused ? Number.POSITIVE_INFINITY : this.#port.pausedUntilMsOf(tenant.name)
    if (pausedUntilMs > nowMs) return { reason: 'pause', untilMs: pausedUntilMs }
    if (inWorkMax > 0 && this.#slotsInUse(tenant) >= inWorkMax) return AT_LIMIT
    if (rate === undefined) return undefined
    const untilMs = this.#port.rates.nextMsOf(tenant.name, rate, nowMs)
    if (untilMs > nowMs) return { reason: 'rate', untilMs }
    return this.#port.rates.hasCapacityFor(tenant.name) ? undefined : NO_MEMORY
  }

  /** Must be called when a tenant's messages, limits or pause have changed. */
  review(tenant: Tenant): void {
    const limits = this.#limitsOf(tenant)
    const hold = this.holdOf(tenant, limits)
    tenant.isFree = hold === undefined && limits.inWorkMax === 0 && limits.rate === undefined
    const waits = this.#rank(tenant, hold !== undefined)
    if (waits && hold !== undefined && hold.untilMs < Number.POSITIVE_INFINITY) this.#reviews.set(tenant, hold.untilMs)
    else this.#reviews.delete(tenant)
    if (waits && hold === NO_MEMORY) this.#withoutMemory.add(tenant)
    else this.#withoutMemory.delete(tenant)
  }

  /** @returns whether a message of the tenant waits */
  #rank(tenant: Tenant, isHeld: boolean): boolean {
    const rank = (tenant.inWork - tenant.stuck) * TURNS + (tenant.turn % TURNS)
    let waits = (tenant.asleep?.size ?? 0) > 0
    for (const queue of tenant.queues) {
      const { ranking } = queue.lane
      waits ||= queue.again !== undefined || queue.backlog !== undefined
      if (isHeld || !this.#isOpen(queue)) ranking.delete(queue)
      else ranking.set(queue, rank + ((queue.backlog?.from ?? 0) % OFFSETS) / (2 * OFFSETS))
    }
    // A read may have kept a queue of an earlier tenant with this name.
    if (!waits && tenant.inWork === 0 && this.#byName.get(tenant.name) === tenant) this.#byName.delete(tenant.name)
    this.#port.handleRanked(tenant.name)
    return waits
  }

  #slotsInUse({ inWork, inherited }: Tenant): number {
    return inherited === 0 ? inWork : inWork - inherited + this.#port.inheritedMembers.runningAmong(inherited)
  }

  #limitsOf({ name }: Tenant): TenantLimits {
    return limitsOf(this.#port.settings().tenants!, this.#port.ownLimitsOf(name))
  }
}

/** The offset of the next message of a queue; undefined: there is none, or it is not known yet. */
export function firstOf({ again, backlog }: TenantQueue): number | undefined {
  return again?.min ?? backlog?.queue.min
}
