import { baseOffsetOf } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import { ScatteredOffsets } from '../../collections/scattered-offsets.js'
import { KEYS_READ_BYTES_MAX } from '../../limits.js'
import { type GroupReads, IN_ALL_TOPICS, type TopicBatch } from '../group-reads.js'
import type { Tenant, TenantScheduler } from './tenant-scheduler.js'

/** What {@link TenantsInWork} needs from the group. */
export interface TenantsInWorkPort {
  readonly reads: GroupReads
  tenantAt(batch: TopicBatch, index: number): string
  pause(tenant: string, untilMs: number): void
  /** Whether a member that has not joined this leader has the message, or may have it. */
  isInherited(offset: number): boolean
}

/**
 * The tenant of each message in work. The counts of the tenants follow from it, and are not stored, so that no slot
 * can leak.
 */
export class TenantsInWork {
  /** Messages whose tenant must be read before anything is dispatched. */
  readonly unread: ScatteredOffsets = new ScatteredOffsets()
  readonly #tenants: TenantScheduler
  readonly #port: TenantsInWorkPort
  readonly #known = new Map<number, Tenant>()
  /** The messages in work that are not in `#known`. */
  readonly #unknown = new ScatteredOffsets()
  /** See {@link setStuck}. All are in `#known`. */
  readonly #stuck = new Set<number>()
  /** The messages that count in `Tenant.inherited`. All are in `#known`. */
  readonly #inherited = new Set<number>()
  /** By unread message, what waits in {@link withTenant}. */
  readonly #waiting = new Map<number, ((tenant: string) => void)[]>()

  constructor(tenants: TenantScheduler, port: TenantsInWorkPort) {
    this.#tenants = tenants
    this.#port = port
  }

  /** Half-open ranges, in no order. */
  get ranges(): number[] {
    return [...this.#unknown.toArray(), ...[...this.#known.keys()].flatMap((offset) => [offset, offset + 1])]
  }

  /** The offset of one message in work for each tenant that has some, by name. */
  oneOfEach(): Map<string, number> {
    return new Map(Array.from(this.#known, ([offset, { name }]) => [name, offset]))
  }

  /** The tenant of a message in work; undefined: it is not read yet. */
  nameOf(offset: number): string | undefined {
    return this.#known.get(offset)?.name
  }

  /** Whether a message in work is of this tenant, or its tenant is not read yet. */
  mayBeOf(name: string, offset: number): boolean {
    return (this.nameOf(offset) ?? name) === name
  }

  /** A member gets a message of the tenant. */
  serve(offset: number, tenant: Tenant): void {
    this.#known.set(offset, tenant)
    this.#tenants.handleServed(tenant)
  }

  /** The messages in [from, to) are in work, and were not dispatched here. */
  start(from: number, to: number): void {
    for (let offset = from; offset < to; offset++) {
      const tenant = this.#known.get(offset)
      if (tenant === undefined) for (const set of [this.#unknown, this.unread]) set.add(offset, offset + 1)
      else if (this.#inherited.delete(offset)) {
        tenant.inherited--
        this.#tenants.review(tenant)
      }
    }
  }

  /** Must be called when an absent member has returned, because the others can run fewer messages. @internal */
  reviewInherited(): void {
    for (const tenant of new Set(Array.from(this.#inherited, (offset) => this.#known.get(offset)!)))
      this.#tenants.review(tenant)
  }

  /** The messages in [from, to) are not in work. They need not have been. */
  stop(from: number, to: number): void {
    if (this.#unknown.count > 0) this.#unknown.remove(from, to)
    if (to - from <= this.#known.size) for (let offset = from; offset < to; offset++) this.#stop(offset)
    else for (const offset of this.#known.keys()) if (offset >= from && offset < to) this.#stop(offset)
  }

  /**
   * Names the messages that a member has fetched ahead and does not begin, because it hangs or is gone. If they counted
   * for the shares, their tenants would get nothing from the other members.
   */
  setStuck(offsets: Iterable<number>): void {
    const changed = new Set<Tenant>()
    for (const offset of this.#stuck) changed.add(this.#known.get(offset)!)
    for (const tenant of changed) tenant.stuck = 0
    this.#stuck.clear()
    for (const offset of offsets) {
      const tenant = this.#known.get(offset)
      if (tenant === undefined || this.#stuck.has(offset)) continue
      this.#stuck.add(offset)
      changed.add(tenant)
      tenant.stuck++
    }
    for (const tenant of changed) this.#tenants.review(tenant)
  }

  /** Pauses the tenant of a message in work. */
  pause(offset: number, untilMs: number): void {
    this.withTenant(offset, (tenant) => this.#port.pause(tenant, untilMs))
  }

  /** Calls `run` with the tenant of a message in work. If that is unread, it does so before the next dispatch. */
  withTenant(offset: number, run: (tenant: string) => void): void {
    const tenant = this.#known.get(offset)
    if (tenant !== undefined) run(tenant.name)
    else if (this.unread.has(offset)) this.#waiting.set(offset, [...(this.#waiting.get(offset) ?? []), run])
  }

  /** Reads the tenants that are not known. @returns whether all are known */
  read(): boolean {
    if (this.unread.count === 0) return true
    this.#port.reads.readAgain(this.unread, KEYS_READ_BYTES_MAX, IN_ALL_TOPICS, (found) => {
      for (const each of found)
        for (const index of offsetsOf(each.positions))
          this.learn(baseOffsetOf(each.batch) + index, this.#port.tenantAt(each, index))
    })
    return false
  }

  /** Names the tenant of a message that {@link start} has got. */
  learn(offset: number, name: string): void {
    const waiting = this.#waiting.get(offset)
    if (this.#waiting.delete(offset)) for (const run of waiting!) run(name)
    if (!this.#unknown.has(offset)) return
    for (const set of [this.#unknown, this.unread]) set.remove(offset, offset + 1)
    const tenant = this.#tenants.of(name)
    this.#known.set(offset, tenant)
    if (this.#port.isInherited(offset)) {
      this.#inherited.add(offset)
      tenant.inherited++
    }
    this.#tenants.count(tenant, 1)
  }

  #stop(offset: number): void {
    const tenant = this.#known.get(offset)
    if (this.#stuck.delete(offset)) tenant!.stuck--
    if (this.#inherited.delete(offset)) tenant!.inherited--
    if (this.#known.delete(offset)) this.#tenants.count(tenant!, -1)
  }
}
