import type { Broker } from '@gomq/broker'
import { type Offset, RETENTION_DEFAULTS, type TenantChange } from '@gomq/protocol'
import type { SeededRandom } from '@gomq/protocol/testing'
import { Caller } from '../clients/caller.js'
import { messageBatch } from '../clients/message-batch.js'
import { publishAlone } from '../clients/publish-alone.js'
import type { Served } from '../served.js'
import type { World } from '../world.js'
import type { GroupHistory } from './group-history.js'
import { TENANT_CHOICES, TENANTS, tenantFilter, tenantValue } from './group-plan.js'

/**
 * Publishes the messages of one group with tenants, under a policy that removes them once they are acknowledged. Pauses
 * and resumes tenants, so that they fall behind. After the last fault it only resumes them.
 */
export class TenantWork extends Caller {
  readonly #group: GroupHistory
  /** The tenants that may be paused. */
  readonly #paused = new Set<string>()
  #hasPolicy = false
  #published = 0

  constructor(world: World, site: Served, random: SeededRandom, group: GroupHistory) {
    super(world, site, random)
    this.#group = group
  }

  /** Whether it has made its last call. */
  isIdle = false

  protected pauseMs(): number {
    return 10 + this.random.below(150)
  }

  protected call(broker: Broker): void {
    const { random } = this
    const { plan } = this.#group
    const choice = random.below(20)
    const [paused] = this.#paused
    if (!this.world.isFaulty) {
      if (paused === undefined) this.isIdle = true
      else this.#resume(broker, paused)
    } else if (!this.#hasPolicy) this.#putPolicy(broker)
    else if (choice < 2) this.#pause(broker, random.pick(TENANTS))
    else if (choice < 5 && paused !== undefined) this.#resume(broker, paused)
    else if (choice === 5) this.#set(broker, random.pick(TENANTS), { inWorkMax: random.pick([1, null]) })
    else if (choice > 5 && choice < 8 && plan.isRearranged) this.#rearrange(broker)
    else if (choice === 8 && plan.isRearranged) this.#erase(broker)
    else this.#publish(broker)
  }

  #publish(broker: Broker): void {
    const { random } = this
    const { plan, messages } = this.#group
    const pick = () => (random.chance(0.4) ? TENANTS[0]! : random.pick(TENANTS))
    const topic = tenantFilter(plan.name, random.chance(0.2) ? 'urgent' : 'usual').replace('+', pick())
    const keys = Array.from({ length: 1 + random.below(random.chance(0.1) ? 20 : 4) }, pick)
    const values = keys.map((key) => tenantValue(plan.name, this.#published++, key))
    const published = publishAlone(broker, messageBatch(this.world, topic, values, { keys }))
    this.#then(broker, `publish ${keys.join(' ')} to ${topic}`, published, ([first]) => {
      for (const [i, value] of values.entries()) {
        const offset = (first! + i) as Offset
        messages.set(offset, { offset, topic, value })
      }
    })
  }

  #putPolicy(broker: Broker): void {
    const filter = tenantFilter(this.#group.plan.name)
    const policy = { ...RETENTION_DEFAULTS, filter, isAckedRemoved: true }
    this.world.history.policies.push({ filter, policy, outcome: 'info' })
    this.#then(
      broker,
      'put the policy',
      broker.command(({ policies }, nowMs) => policies.put(policy, nowMs)),
      () => (this.#hasPolicy = true),
    )
  }

  #pause(broker: Broker, tenant: string): void {
    this.#paused.add(tenant)
    this.#set(broker, tenant, { isPaused: true }, () =>
      this.#group.pauses.push({ tenant, fromMs: this.world.clock.nowMs(), toMs: Number.POSITIVE_INFINITY }),
    )
  }

  #resume(broker: Broker, tenant: string): void {
    const { plan, pauses } = this.#group
    for (const pause of pauses) if (pause.tenant === tenant) pause.toMs = Math.min(pause.toMs, this.world.clock.nowMs())
    // A group that has lost its tenants refuses the call, and a member may give them back later.
    if (broker.listing.group(plan.name)?.settings.tenants === undefined) this.#put(broker, plan.settings)
    else this.#set(broker, tenant, { isPaused: false }, () => this.#paused.delete(tenant))
  }

  #set(broker: Broker, tenant: string, change: TenantChange, onDone?: () => void): void {
    const set = broker.command(({ groups }, nowMs) => groups.tenants.set(this.#group.plan.name, tenant, change, nowMs))
    this.#then(broker, `set ${tenant} ${JSON.stringify(change)}`, set, onDone)
  }

  #rearrange(broker: Broker): void {
    const { random } = this
    const changes = [
      { tenants: random.pick(TENANT_CHOICES) },
      { orderBy: random.pick(['key', 'none'] as const) },
      { priorities: [0, random.pick([0, 5])] },
    ]
    this.#put(broker, { filters: this.#group.plan.settings.filters, ...random.pick(changes) })
  }

  #put(broker: Broker, change: GroupHistory['plan']['settings'] | { readonly filters: readonly string[] }): void {
    const put = broker.command(({ groups }, nowMs) => groups.put(this.#group.plan.name, change, 0 as Offset, nowMs))
    this.#then(broker, `put ${JSON.stringify(change)}`, put)
  }

  #erase(broker: Broker): void {
    const { erasures } = this.world.history
    const recent = [...this.#group.messages.values()].slice(-20).filter(({ offset }) => !erasures.has(offset))
    if (recent.length === 0) return this.callLater()
    const message = this.random.pick(recent)
    erasures.set(message.offset, 'info')
    const erased = broker.command(({ erasing }, nowMs) => erasing.erase([message], nowMs))
    this.#then(broker, `erase ${message.offset}`, erased)
  }

  /** Makes the next call when this one has ended. */
  #then<T>(broker: Broker, what: string, call: Promise<T>, onDone?: (result: T) => void): void {
    const end = (outcome: string) => {
      this.world.trace.add(this.#group.plan.name, `${what}: ${outcome}`)
      this.callLater()
    }
    const handleDone = (result: T) => {
      onDone?.(result)
      end(`done ${JSON.stringify(result)}`)
    }
    this.watch(broker, call, handleDone, (reason) => end(String(reason)))
  }
}
