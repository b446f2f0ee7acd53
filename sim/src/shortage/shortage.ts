import type { BrokerMachine } from '../broker-machine.js'
import { Cluster } from '../cluster/cluster.js'
import type { ClusterMachine } from '../cluster/cluster-machine.js'
import { usedBytesOf } from '../faults/disk-usage.js'
import type { Run, World } from '../world.js'
import { type Order, Orders } from './orders.js'
import { DISK_RESERVE_BYTES, type Role, type ShortagePlan } from './shortage-plan.js'
import { ShortageWorker } from './shortage-worker.js'

/** The bound of the memory for jobs, with the requests that were accepted just below it. */
const FILL_MAX = 1.3
/** Most that all leaders together may take of the cleaner's half of the reserve: half of it. */
const OVERDRAFT_BYTES = DISK_RESERVE_BYTES / 4
/** Virtual time within which a broker must serve again, or some job that may run must finish. */
const STALL_MS = 30_000
const SAMPLE_MS = 100
const RESTARTS = 12
/** A new leader dispatches nothing for two seconds. */
const REIGN_MS = 3_000
/** A broker checks its disk once a second. */
const NOTICE_MS = 2_000
const DOWN_MS = 3_600_000

/** So much that the memory stays short when all jobs but the backlog have finished. */
const OLD_DRAFTS_BYTES = 250_000
const OLD_DRAFT: Order = { role: 'draft', kind: 'order', tenant: 'acme' }
const BACKLOGS: Record<ShortagePlan['backlog'], Order> = {
  plain: { ...OLD_DRAFT, role: 'plain' },
  draft: { ...OLD_DRAFT, tenant: 'big' },
}
/** No other job of their kind and tenant takes capacity during the shortage. */
const PLAIN_ORDERS: readonly Order[] = [
  { role: 'plain', kind: 'order', tenant: 'small' },
  { role: 'mail', kind: 'mail', tenant: 'big' },
]
/** Twenty rounds of them store twice as much as a full disk lends. */
const LARGE_ROLES: readonly Role[] = ['report', 'report', 'book', 'book', 'stream']
const TENANTS = ['acme', 'big', 'small']

/**
 * Fills the memory and the disks of brokers, restarts them, and checks that only jobs that need capacity wait for it.
 */
export class Shortage {
  readonly counts = { finished: 0, fillPercentMax: 0, lentKiBMax: 0 }
  readonly #world: World
  readonly #site: BrokerMachine | Cluster
  readonly #run: Run
  readonly #plan: ShortagePlan
  readonly #orders: Orders
  readonly #reported = new Set<string>()
  #full: readonly (BrokerMachine | ClusterMachine)[] = []

  constructor(world: World, site: BrokerMachine | Cluster, run: Run, plan: ShortagePlan) {
    this.#world = world
    this.#site = site
    this.#run = run
    this.#plan = plan
    this.#orders = new Orders(world)
  }

  async play(): Promise<void> {
    const [world, plan, { client }] = [this.#world, this.#plan, this.#orders]
    world.trace.add('world', JSON.stringify(plan))
    await this.#until(this.#orders.add(OLD_DRAFT, 1))
    for (const name of ['w1', 'w2']) new ShortageWorker(name, world, plan, this.#orders)
    await this.#suspendOldDrafts()
    await this.#until(client.insist('pause'))
    await this.#until(this.#fillMemory())
    if (this.#fill < 0.9) return this.#report('the backlog fills the memory', `memoryFill is ${this.#fill}`)
    await this.#fillDisks()
    await this.#until(client.insist('resume'))

    if (plan.restartsEarly) for (let i = 0; i < 2; i++) await this.#restart(world.random.below(REIGN_MS))
    await this.#expectFinished('no worker idles without need', this.#rolesThatGoOn)
    await this.#restartOften()

    world.trace.add('world', 'the disks have space')
    this.#full = []
    this.#site.heal()
    // Drafts may have taken the memory that output needs, and they never give it back.
    const roles: Role[] = ['plain', 'mail', 'report', 'page', 'book']
    if (plan.backlog === 'plain') roles.push('stream')
    await this.#expectFinished('jobs go on when there is space', roles)
    this.counts.finished = this.#orders.finished
  }

  /** The jobs that must finish during the shortage. */
  get #rolesThatGoOn(): Role[] {
    const { backlog, draftChunks } = this.#plan
    if (!this.#refusesPublishes) return ['plain', 'mail', 'report', 'page', 'book']
    const roles: Role[] = ['mail']
    // For the disk, all tenants of a kind that writes wait (docs/decisions/0114).
    if (backlog === 'plain' || draftChunks === 0) roles.push('plain')
    return roles
  }

  /** Whether the full disks stop publishes. A leader does not spare a follower that it can do without. */
  get #refusesPublishes(): boolean {
    return this.#plan.fullDisk === 'all' || this.#plan.fullDisk === 'needed follower'
  }

  /** Lets drafts take memory while there is plenty. */
  async #suspendOldDrafts(): Promise<void> {
    const usedBytes = () => this.#site.serving?.stats['memoryUsedBytes'] ?? 0
    await this.#expectFinished('no worker idles without need', ['draft'])
    const goalBytes = usedBytes() + OLD_DRAFTS_BYTES
    while (usedBytes() < goalBytes && (await this.#until(this.#orders.add(OLD_DRAFT, 10))))
      if (!(await this.#expectFinished('no worker idles without need', ['draft']))) return
  }

  /** Adds the backlog, with the other jobs spread over its first part, until the broker refuses more. */
  async #fillMemory(): Promise<void> {
    const { random } = this.#world
    const other = (role: Role): Order => ({ role, kind: role, tenant: random.pick(TENANTS) })
    for (let round = 0; ; round++) {
      const others = round < 20 ? [...PLAIN_ORDERS, ...LARGE_ROLES.map(other)] : []
      if (!(await this.#orders.add(BACKLOGS[this.#plan.backlog], 20, others))) return
    }
  }

  async #fillDisks(): Promise<void> {
    const [site, { fullDisk, spareBytes }] = [this.#site, this.#plan]
    if (fullDisk === 'none') return
    if (site instanceof Cluster) {
      await this.#pass(STALL_MS, () => site.isWell)
      const [follower, ...others] = site.machines.filter((machine) => machine !== site.leader)
      if (fullDisk === 'needed follower')
        for (const other of others.slice(0, site.machines.length >> 1)) other.kill(DOWN_MS)
      this.#full = fullDisk === 'all' ? site.machines : [follower!]
    } else this.#full = [site]
    for (const { disk } of this.#full) disk.faults.bytesMax = usedBytesOf(disk) + DISK_RESERVE_BYTES / 2 + spareBytes
    this.#world.faults.add(`full disk: ${fullDisk}`)
    await this.#pass(NOTICE_MS)
  }

  /** The first restarts leave time for the jobs that may still run. After them, no leader may start further drafts. */
  async #restartOften(): Promise<void> {
    const draftsAfter = async (restarts: number) => {
      for (let i = 0; i < restarts; i++) await this.#restart(REIGN_MS)
      return this.#orders.countOpen(['draft'])
    }
    const started = (await draftsAfter(RESTARTS / 2)) - (await draftsAfter(RESTARTS / 2))
    // A full disk refuses checkpoints, so those drafts have not had their allowance yet.
    if (this.#plan.draftChunks === 0 && this.#refusesPublishes) return
    if (started > 0) this.#report('a new leader lends no more memory', `${started} more drafts have taken some`)
  }

  /** Kills or stops the serving broker after `afterMs`, and waits for the next one. */
  async #restart(afterMs: number): Promise<void> {
    const [site, { random, faults }] = [this.#site, this.#world]
    await this.#pass(afterMs)
    const free = this.#full.map(({ disk }) => disk.freeBytes())
    this.#world.trace.add(
      'world',
      `the memory is at ${this.#fill.toFixed(3)}, and full disks have [${free}] bytes free`,
    )
    const before = site.serving
    const machine = site instanceof Cluster ? site.leader : site
    const how = random.pick(['stop', 'kill', 'crash'] as const)
    machine?.[how](150)
    faults.add(how)
    if (!(await this.#pass(STALL_MS, () => (site.serving ?? before) !== before)))
      this.#report('service resumes', `no broker serves after a ${how}`)
  }

  /** Waits for all jobs with these roles, as long as their number falls. @returns whether they have finished */
  async #expectFinished(invariant: string, roles: readonly Role[]): Promise<boolean> {
    const count = () => this.#orders.countOpen(roles)
    for (let open = count(); open > 0; open = count())
      if (!(await this.#pass(STALL_MS, () => count() < open))) {
        this.#report(invariant, `${this.#orders.describeOpen(roles)} wait, with the memory at ${this.#fill.toFixed(2)}`)
        return false
      }
    return true
  }

  async #until<T>(promise: Promise<T>): Promise<T | undefined> {
    let result: { value: T } | undefined
    void promise.then((value) => (result = { value }))
    if (!(await this.#pass(STALL_MS, () => result !== undefined))) this.#report('service resumes', 'a call hangs')
    return result?.value
  }

  /** Like {@link Run}, and checks the bounds meanwhile. */
  async #pass(durationMs: number, isDone = () => false): Promise<boolean> {
    for (let leftMs = durationMs; leftMs > 0 && !isDone(); leftMs -= SAMPLE_MS) {
      await this.#run(Math.min(leftMs, SAMPLE_MS))
      this.#checkBounds()
    }
    return isDone()
  }

  #checkBounds(): void {
    const [{ counts }, fill] = [this, this.#fill]
    counts.fillPercentMax = Math.max(counts.fillPercentMax, Math.floor(100 * fill))
    if (fill >= FILL_MAX) this.#report('memory is bounded', `memoryFill is ${fill.toFixed(2)}`)
    for (const { disk } of this.#refusesPublishes ? this.#full : []) {
      const lentBytes = DISK_RESERVE_BYTES / 2 - disk.freeBytes()
      counts.lentKiBMax = Math.max(counts.lentKiBMax, Math.floor(lentBytes / 1024))
      if (lentBytes > OVERDRAFT_BYTES)
        this.#report('the disk is bounded', `jobs have taken ${lentBytes} bytes of the cleaner's half of the reserve`)
    }
  }

  get #fill(): number {
    return this.#site.serving?.stats['memoryFill'] ?? 0
  }

  /** Reports each invariant once. */
  #report(invariant: string, detail: string): void {
    if (!this.#reported.has(invariant)) this.#world.report(invariant, detail)
    this.#reported.add(invariant)
  }
}
