import type { JobHolder } from '@gomq/protocol'
import { AwaitedRecord } from '../log/awaited-record.js'
import { addTotal, totalIn } from '../state/groups/counted-totals.js'
import { setAccount } from '../state/groups/job-accounts.js'
import type { CountedTotal, JobAccount, SpentRate, SpentRates, SpentRecord } from '../state/groups/spent-rates.js'
import type { RateLimiter } from './rate-limiter.js'

/** Charges ask for a record at most this often. A handler may charge for each token of a stream. */
const CHARGES_STORED_EVERY_MS = 250

/** Stores what a group and its tenants have used of their bursts and quotas, so that no leader grants it again. */
export class PendingRateUsage {
  /** By the row id of the job, with the changes that are not stored yet. @internal */
  readonly accounts: Map<number, JobAccount>
  readonly #changedAccounts = new Set<number>()
  readonly #spent: SpentRates
  readonly #group: string
  readonly #needRecord: () => void
  readonly #noted = new Map<string | null, RateLimiter>()
  /** Stands for the next record, if that has some usage. Dispatches leave the broker when it has committed. */
  #next: AwaitedRecord | undefined
  /** The same for each pending record. */
  readonly #pending: (AwaitedRecord | undefined)[] = []
  /** By offset, the totals for the next record, and those in each pending one. */
  #totals = new Map<number, CountedTotal[]>()
  readonly #pendingTotals: (ReadonlyMap<number, CountedTotal[]> | undefined)[] = []
  #dispatchIdMax = 0
  /** Before this time no charge asks for a record. */
  #chargesWaitUntilMs = 0
  #hasCharges = false

  constructor(spent: SpentRates, group: string, accounts: Map<number, JobAccount>, needRecord: () => void) {
    this.accounts = accounts
    this.#spent = spent
    this.#group = group
    this.#needRecord = needRecord
  }

  /** The latest record with usage that is not stored yet. */
  get unstored(): AwaitedRecord | undefined {
    return this.#next ?? this.#pending.findLast(Boolean)
  }

  /** See {@link SpentRates.get}. */
  storedOf(tenant: string | null): SpentRate | undefined {
    return this.#spent.get(this.#group, tenant)
  }

  /** See {@link SpentRates.allOf}. */
  stored(): Iterator<SpentRate, void> | undefined {
    return this.#spent.allOf(this.#group)
  }

  /** Must be called when the limiter counts something. @param tenant  null: it is that of the group */
  note(tenant: string | null, limiter: RateLimiter): AwaitedRecord {
    this.#noted.set(tenant, limiter)
    this.#needRecord()
    return (this.#next ??= new AwaitedRecord())
  }

  /** Like {@link note}, for a charge. Nothing waits for it, and the record of its outcome has it at the latest. */
  noteCharge(tenant: string | null, limiter: RateLimiter, nowMs: number): void {
    this.#noted.set(tenant, limiter)
    this.#hasCharges = true
    this.handleTick(nowMs)
  }

  /** Must be called in the step in which the limiters count a total, so that one record has both. @internal */
  noteTotal(offset: number, { member, dispatchId }: JobHolder, total: number, nowMs: number): void {
    addTotal(this.#totals, [offset, member, dispatchId, total])
    this.#dispatchIdMax = Math.max(this.#dispatchIdMax, dispatchId)
    this.#hasCharges = true
    this.handleTick(nowMs)
  }

  /** The same for the account of a job; undefined: it has ended. It asks for no record. @internal */
  noteAccount(rowId: number, account: JobAccount | undefined): void {
    setAccount(this.accounts, rowId, account)
    this.#changedAccounts.add(rowId)
  }

  /** The latest total of an attempt that is not stored yet. @internal */
  totalOf(offset: number, delivery: JobHolder): number | undefined {
    let total: number | undefined
    for (const totals of [...this.#pendingTotals, this.#totals]) total = totalIn(totals?.get(offset), delivery) ?? total
    return total
  }

  /** The highest dispatch id that {@link noteTotal} has got. @internal */
  get dispatchIdMax(): number {
    return this.#dispatchIdMax
  }

  /** When {@link handleTick} must be called; infinity: never. */
  get nextMs(): number {
    return this.#hasCharges ? this.#chargesWaitUntilMs : Number.POSITIVE_INFINITY
  }

  handleTick(nowMs: number): void {
    if (nowMs < this.nextMs) return
    this.#chargesWaitUntilMs = nowMs + CHARGES_STORED_EVERY_MS
    this.#hasCharges = false
    this.#needRecord()
  }

  /** Must be called for each progress record. @returns the dispatches since the last call, if there are any */
  takeRecords(): SpentRecord[] {
    this.#pending.push(this.#next)
    this.#next = undefined
    this.#hasCharges = false
    const totals = this.#totals.size === 0 ? undefined : this.#totals
    this.#pendingTotals.push(totals)
    if (totals !== undefined) this.#totals = new Map()
    const accounts = Array.from(this.#changedAccounts, (rowId) => [rowId, this.accounts.get(rowId)] as const)
    this.#changedAccounts.clear()
    const ofJobs = (totals || accounts.length > 0) && { totals: [...(totals?.values() ?? [])].flat(), accounts }
    if (!ofJobs && this.#noted.size === 0) return []
    const all = Array.from(this.#noted, ([tenant, limiter]) => limiter.takeSpent(tenant))
    this.#noted.clear()
    const rates = all.filter(([, , runs]) => runs.length > 0)
    return [{ kind: 'ratesSpent', name: this.#group, rates, ...ofJobs }]
  }

  /** Must be called when a progress record has committed. */
  handleWritten(nowMs: number): void {
    this.#pendingTotals.shift()
    this.#pending.shift()?.handleStored(nowMs)
  }
}
