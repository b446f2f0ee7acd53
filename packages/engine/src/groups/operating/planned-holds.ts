import { tenantOfOrderName } from '../../records/message-key.js'
import type { CommittedState } from '../../state/committed-state.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import { limitsOf } from '../tenants/tenant-scheduler.js'

/**
 * Under a group's rate with a period up to this, only a backlog makes a message wait longer. The alert for a group that
 * is behind has the same threshold.
 */
const SHORT_PERIOD_MS_MAX = 300_000

/**
 * Which messages of a group are held back at one moment as the application has planned: by their tenant's pause or
 * rate, or by a rate of the group with a long period. More workers would not start them.
 */
export class PlannedHolds {
  readonly hasFreeWorker: boolean
  readonly #state: CommittedState
  readonly #coordinator: GroupCoordinator
  readonly #nowMs: number
  readonly #holdsAll: boolean
  /** A rate is the cause of a wait only if it lasts beyond this time. */
  readonly #soonMs: number

  constructor(state: CommittedState, coordinator: GroupCoordinator, nowMs: number) {
    const { settings, rates, members, holders, httpLeases } = coordinator
    this.#state = state
    this.#coordinator = coordinator
    this.#nowMs = nowMs
    // Each start uses up a rate for a moment, also if the workers are too few to reach it.
    this.hasFreeWorker =
      [...members].some(({ isReady }) => isReady) || (httpLeases.isEmpty && holders.hasHttpWorkers(nowMs))
    this.#soonMs = this.hasFreeWorker ? nowMs : nowMs + SHORT_PERIOD_MS_MAX
    const isLong = (settings.rate?.perMs ?? 0) > SHORT_PERIOD_MS_MAX
    this.#holdsAll = isLong && rates.ofGroup.leftAt(nowMs) < 1 && rates.ofGroup.nextMsFrom(nowMs) >= this.#soonMs
  }

  holds(tenant: string): boolean {
    const { name, settings, pauses, rates } = this.#coordinator
    if (this.#holdsAll || settings.tenants === undefined) return this.#holdsAll
    const { rate, isPaused } = limitsOf(settings.tenants, this.#state.tenantLimits.ownOf(name).get(tenant))
    if (isPaused || pauses.untilMsOf(tenant) > this.#nowMs) return true
    return rate !== undefined && rates.ofTenants.nextMsOf(tenant, rate, this.#nowMs) > this.#soonMs
  }

  /** All waiting messages below this offset are held. It takes a pass over the tenants. */
  firstFree(): number {
    const { settings, messages } = this.#coordinator
    const tenants = messages.ready.tenantQueues?.tenants
    if (this.#holdsAll) return Number.POSITIVE_INFINITY
    if (settings.tenants === undefined || tenants === undefined) return 0
    let first = Math.min(...messages.ready.reach)
    const note = (tenant: string, offset = first) => {
      if (offset < first && !this.holds(tenant)) first = offset
    }
    for (const { name, queues, asleep = [] } of tenants.values())
      for (const { again, backlog } of [...queues, ...asleep]) {
        note(name, again?.min)
        note(name, backlog?.from)
      }
    for (const [orderName, , offset] of messages.locks.behindKeys())
      note(tenantOfOrderName(settings.tenants, orderName), offset)
    return first
  }
}
