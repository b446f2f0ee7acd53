import type { Charge } from '@gomq/protocol'
import { offsetsOf } from '../collections/flat-ranges.js'
import type { EngineContext } from '../context/engine-context.js'
import type { JobsOfGroup } from '../job-table/job-port.js'
import type { JobAccount } from '../state/groups/spent-rates.js'
import type { GroupRates } from './group-rates.js'
import type { Member } from './members/member.js'
import type { TenantsInWork } from './tenants/tenants-in-work.js'

/** What {@link JobCosts} needs from the group. */
export interface JobCostsPort {
  readonly context: EngineContext
  readonly rates: GroupRates
  readonly counts: { cost: number }
  messages(): {
    readonly jobs: JobsOfGroup
    readonly ready: { readonly tenantQueues: { readonly inWork: TenantsInWork } | undefined }
  }
  /** Called when the usage of a tenant, or with null of the group, has changed. */
  handleUsage(tenant: string | null): void
}

/**
 * Counts each charge once, and lets a job prepay a budget once (docs/decisions/0107). A running job holds the part of
 * its prepayment that its charges have not used. Totals and accounts go into the same record as the usage of the rates,
 * so a new leader has all of them or none.
 */
export class JobCosts {
  readonly #port: JobCostsPort

  constructor(port: JobCostsPort) {
    this.#port = port
  }

  /** Must be called when the rates have taken a whole prepayment for each of these messages. */
  handleDispatched(ranges: readonly number[], nowMs: number): void {
    const { rates, messages } = this.#port
    if (!rates.mayHaveBudget) return
    for (const offset of offsetsOf(ranges)) {
      const tenant = messages().ready.tenantQueues?.inWork.nameOf(offset) ?? null
      const prepaid = payersOf(tenant).map((payer) => rates.prepaymentOf(payer))
      if (!prepaid.some(Boolean)) continue
      const rowId = messages().jobs.rowIdAt(offset)
      // Its last worker may have been lost.
      this.#release(rowId)
      const charged = rates.bursts.accounts.get(rowId)?.charged ?? 0
      rates.bursts.noteAccount(rowId, { tenant, charged, startMs: nowMs, prepaid })
      for (const [i, payer] of payersOf(tenant).entries())
        this.#refund(payer, Number(charged >= prepaid[i]!), nowMs, Math.min(charged, prepaid[i]!))
    }
  }

  /** Counts what an attempt has cost so far. Does nothing unless the member holds the message in that dispatch. */
  charge(member: Member, offset: number, { dispatchId, total }: Charge): void {
    const { context, counts, rates, messages } = this.#port
    const reported = member.raiseCost(dispatchId, offset, total)
    if (reported === undefined) return
    const [delivery, rowId] = [member.deliveryOf(dispatchId), messages().jobs.rowIdAt(offset)]
    this.#withTenant(offset, (tenant) => {
      const { nowMs } = context.delivery
      const before = Math.max(reported, rates.totalOf(offset, delivery) ?? 0)
      if (total <= before) return
      counts.cost += total - before
      const account = rates.bursts.accounts.get(rowId)
      if (account) rates.bursts.noteAccount(rowId, { ...account, charged: account.charged + total - before })
      if (delivery !== undefined) rates.bursts.noteTotal(offset, delivery, total, nowMs)
      for (const [i, payer] of payersOf(tenant).entries())
        if (rates.charge(payer, before, total, account ? heldIn(account, i) : 0, nowMs)) this.#port.handleUsage(payer)
    })
  }

  /** Gives the budgets back what these jobs hold. The jobs will start again. */
  release(ranges: readonly number[]): void {
    for (const rowId of this.#rowIdsOf(ranges)) this.#release(rowId)
  }

  /** The budgets keep what these jobs hold. If one starts again, it prepays as a new job does. */
  keep(ranges: readonly number[]): void {
    for (const rowId of this.#rowIdsOf(ranges)) this.#port.rates.bursts.noteAccount(rowId, undefined)
  }

  /** Must be called before the usage of a tenant, or with null of the group, is reset. Jobs then hold none of it. */
  handleReset(payer: string | null): void {
    const { bursts } = this.#port.rates
    for (const [rowId, account] of [...bursts.accounts]) {
      const i = payersOf(account.tenant).indexOf(payer)
      if (account.prepaid[i]) bursts.noteAccount(rowId, { ...account, prepaid: account.prepaid.with(i, 0) })
    }
  }

  #release(rowId: number): void {
    const { bursts } = this.#port.rates
    const account = bursts.accounts.get(rowId)
    if (!account?.prepaid.length) return
    bursts.noteAccount(rowId, { ...account, prepaid: [] })
    for (const [i, payer] of payersOf(account.tenant).entries())
      this.#refund(payer, 1, account.startMs, heldIn(account, i))
  }

  /** @param starts  1 if the start then holds nothing, so that a later quota of jobs does not count it; otherwise 0 */
  #refund(payer: string | null, starts: number, startMs: number, cost: number): void {
    if (cost === 0 || !this.#port.rates.isBudget(payer)) return
    this.#port.rates.refundTo(payer, starts, startMs, cost)
    this.#port.handleUsage(payer)
  }

  /** The row ids of those of the jobs that have an account. */
  #rowIdsOf(ranges: readonly number[]): number[] {
    const { accounts } = this.#port.rates.bursts
    if (accounts.size === 0) return []
    const { jobs } = this.#port.messages()
    return Array.from(offsetsOf(ranges), (offset) => jobs.rowIdAt(offset)).filter((rowId) => accounts.has(rowId))
  }

  /** Calls `run` with the tenant of a message in work, which may have to be read first; null: it has none. */
  #withTenant(offset: number, run: (tenant: string | null) => void): void {
    const inWork = this.#port.messages().ready.tenantQueues?.inWork
    if (inWork?.nameOf(offset) === undefined && !inWork?.unread.has(offset)) run(null)
    else inWork.withTenant(offset, run)
  }
}

/** @param i  the index of a payer */
function heldIn({ prepaid, charged }: JobAccount, i: number): number {
  return Math.max(0, (prepaid[i] ?? 0) - charged)
}

/** Null stands for the group. */
function payersOf(tenant: string | null): (string | null)[] {
  return tenant === null ? [null] : [null, tenant]
}
