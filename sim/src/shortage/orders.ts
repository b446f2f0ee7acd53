import { JobClient } from '../jobs/job-client.js'
import { type Job, JobHistory } from '../jobs/job-history.js'
import type { World } from '../world.js'
import { ORDERS, type Role } from './shortage-plan.js'

/** Which jobs to add. */
export interface Order {
  readonly role: Role
  readonly kind: string
  readonly tenant: string
}

const PAGES_PER_BOOK = 3

/** The program that adds the jobs of a run with little capacity, and knows which of them still have to run. */
export class Orders {
  readonly client: JobClient
  /** Number of jobs whose handler has finished. */
  finished = 0
  readonly #history = new JobHistory(ORDERS)
  readonly #all = new Map<string, Order>()
  /** The jobs that are neither done nor suspended. */
  readonly #open = new Map<Role, Set<string>>()
  readonly #world: World
  #approvals = 0

  constructor(world: World) {
    this.#world = world
    this.client = new JobClient('shop', world, ORDERS)
  }

  /**
   * Adds `count` equal jobs and some others in one transaction. A book comes with its pages.
   * @returns whether the broker has accepted them
   */
  async add(equal: Order, count: number, others: readonly Order[] = []): Promise<boolean> {
    const otherBatches = others.flatMap((order) => {
      const page = { ...order, role: 'page', kind: 'page' } as const
      const pages = Array.from({ length: order.role === 'book' ? PAGES_PER_BOOK : 0 }, () => this.#newJob(page, []))
      return [pages, [this.#newJob(order, pages)]].filter((batch) => batch.length > 0)
    })
    const batches = [Array.from({ length: count }, () => this.#newJob(equal, [])), ...otherBatches]
    const isAccepted = (await this.client.add(batches, false)) === 'ok'
    if (!isAccepted) for (const { id } of batches.flat()) this.#openOf(this.roleOf(id)).delete(id)
    return isAccepted
  }

  roleOf(id: string): Role {
    return this.#all.get(id)!.role
  }

  newApprovalId(): string {
    return String(++this.#approvals).padStart(24, 'a')
  }

  /** Called when a handler has returned, or has suspended its job. */
  handleFinished(id: string): void {
    if (this.#openOf(this.roleOf(id)).delete(id)) this.finished++
  }

  /** Number of jobs with these roles that still have to run. */
  countOpen(roles: readonly Role[]): number {
    return roles.reduce((sum, role) => sum + this.#openOf(role).size, 0)
  }

  /** The same jobs, by role, kind and tenant. */
  describeOpen(roles: readonly Role[]): string {
    const counts = new Map<string, number>()
    for (const id of roles.flatMap((role) => [...this.#openOf(role)])) {
      const { role, kind, tenant } = this.#all.get(id)!
      const name = `${role} jobs of the kind ${kind} and the tenant ${tenant}`
      counts.set(name, (counts.get(name) ?? 0) + 1)
    }
    return [...counts].map(([name, count]) => `${count} ${name}`).join(', ')
  }

  #newJob(order: Order, after: readonly Job[]): Job {
    const tenant = this.#world.plant === 'blind-tenants' ? undefined : order.tenant
    // A parent is stored as a delayed message.
    const dueMs = after.length > 0 ? this.client.process.nowMs() + 1 : 0
    const job = this.#history.add({ traits: { kind: order.kind, tenant }, key: undefined, after, dueMs })
    this.#all.set(job.id, order)
    this.#openOf(order.role).add(job.id)
    return job
  }

  #openOf(role: Role): Set<string> {
    if (!this.#open.has(role)) this.#open.set(role, new Set())
    return this.#open.get(role)!
  }
}
