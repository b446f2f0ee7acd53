import type { Charge } from '@gomq/protocol'
import { offsetsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../engine-context.js'
import type { GroupRates } from './group-rates.js'
import type { Member } from './members/member.js'
import type { MessageStates } from './messages/message-states.js'

/** What {@link AttemptCosts} needs from the group. */
export interface AttemptCostsPort {
  readonly context: EngineContext
  readonly rates: GroupRates
  readonly counts: { cost: number }
  messages(): MessageStates
  /** Called when the usage of a tenant, or with null of the group, has changed. */
  handleUsage(tenant: string | null): void
}

/**
 * Counts each charge and each refund of an attempt once, however often its worker reports it. The attempt's total goes
 * into the same record as the usage of the rates, so a new leader has both or neither.
 */
export class AttemptCosts {
  readonly #port: AttemptCostsPort

  constructor(port: AttemptCostsPort) {
    this.#port = port
  }

  /** Counts what an attempt has cost so far. Does nothing unless the member holds the message in that handout. */
  charge(member: Member, offset: number, { handout, total }: Charge): void {
    const { context, counts, rates } = this.#port
    const reported = member.raiseCost(handout, offset, total)
    if (reported === undefined) return
    const delivery = member.deliveryOf(handout)
    this.#withPayers(offset, (payers) => {
      const { nowMs } = context.delivery
      const before = Math.max(reported, rates.totalOf(offset, delivery) ?? 0)
      if (total <= before) return
      counts.cost += total - before
      if (delivery !== undefined) rates.bursts.noteTotal(offset, delivery, total, nowMs)
      for (const payer of payers) if (rates.charge(payer, before, total, nowMs)) this.#port.handleUsage(payer)
    })
  }

  /** Called when a member gives back messages that never started. They are still in work. */
  handleUnbegun(member: Member, handout: number, ranges: readonly number[], handedMs: number): void {
    const { rates, messages } = this.#port
    // When an earlier leader has handed a message out is not known. Only a budget can do without that time.
    const isOwn = handout >= member.claimedBelow
    if (isOwn) rates.refund(ranges, handedMs, messages().ready.tenantQueues?.inWork)
    if (!rates.mayHaveBudget) return
    for (const offset of offsetsOf(ranges)) this.#refundBudgets(member, handout, offset, isOwn ? undefined : handedMs)
  }

  /**
   * Called when attempts pause their tenant or group, while their messages are still in work. The pause bounds the
   * calls to a service that refuses them, so a budget need not.
   * @param charged  see `Member.chargedIn`
   */
  handlePaused(
    member: Member,
    handout: number,
    ranges: readonly number[],
    handedMs: number,
    charged: ReturnType<Member['chargedIn']>,
  ): void {
    if (!this.#port.rates.mayHaveBudget) return
    for (const offset of offsetsOf(ranges))
      if (!charged?.has(offset)) this.#refundBudgets(member, handout, offset, handedMs)
  }

  /** @param handedMs  undefined: the rates have the prepayment back already, and that is only noted */
  #refundBudgets(member: Member, handout: number, offset: number, handedMs: number | undefined): void {
    const { context, rates } = this.#port
    const delivery = member.deliveryOf(handout)
    this.#withPayers(offset, (payers) => {
      const { nowMs } = context.delivery
      const budgets = payers.filter((payer) => rates.isBudget(payer))
      if (budgets.length === 0 || rates.totalOf(offset, delivery) !== undefined) return
      if (delivery !== undefined) rates.bursts.noteTotal(offset, delivery, 0, nowMs)
      for (const payer of budgets) {
        if (handedMs !== undefined) rates.refundStart(payer, handedMs, nowMs)
        this.#port.handleUsage(payer)
      }
    })
  }

  /** Calls `run` with null for the group, and with the tenant of a message in work. That may have to be read first. */
  #withPayers(offset: number, run: (payers: readonly (string | null)[]) => void): void {
    const inWork = this.#port.messages().ready.tenantQueues?.inWork
    if (inWork?.nameOf(offset) === undefined && !inWork?.unread.has(offset)) run([null])
    else inWork.withTenant(offset, (tenant) => run([null, tenant]))
  }
}
