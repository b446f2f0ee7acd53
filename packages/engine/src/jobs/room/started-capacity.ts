import type { JobTraits, RunningMessages } from '@gomq/protocol/internal'
import { offsetsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { Hold } from '../../groups/job-port.js'
import { OUTPUT_RESERVE_SHARE } from '../../limits.js'
import { isOpen, type Job } from '../../state/jobs/job.js'
import type { Timed } from '../../time/timed.js'
import type { SparedJobs } from '../maintenance/spared-jobs.js'
import type { LoanBook } from './loan-book.js'
import { MemoryLoan } from './memory-loan.js'

/** The started jobs of a queue may take so many times the memory that is free. Alone they get 80% of it. */
const FREE_FACTOR = 4

/** Share of the memory that the started jobs of all queues may take even if it is full, so that a backlog drains. */
const STARTED_SHARE_MIN = 1 / 32

/** Share of the memory that a queue may take during a shortage, beyond what its jobs free. */
const ALLOWANCE_SHARE = 1 / 256

/** When a queue has used up its allowance, the jobs of a kind and tenant wait if they have taken this share. */
const DEBT_SHARE_MAX = 1 / 1024

/** From this fill of the memory, only the finisher of a queue may grow. */
const FINISHER_FILL = 1 + OUTPUT_RESERVE_SHARE / 2

const REVIEW_MS = 1_000

/** Milliseconds for which refusals hold back jobs. Later ones may need no memory, and be the only ones to free it. */
const REFUSED_MS = 30_000

/** If the started jobs of a queue have not changed for so long, running handlers may wait for held-back jobs. */
const STALL_MS = 3_000

/** Most jobs that one search of a review looks at. */
const SEARCHED_MAX = 10_000

/** A queue whose started jobs take as much memory as they may. */
interface Shortage {
  readonly loan: MemoryLoan
  /**
   * The refused writes, less the jobs that were done since the first. Those jobs take no memory, but others like them
   * would start in vain. Undefined: no write was refused.
   */
  refusals: MemoryLoan | undefined
  refusedMs: number
  /** The key of the job that may use the last of the memory. */
  finisher: number | undefined
  /** The memory of its started jobs, and since when it is the same. */
  bytes: number
  sinceMs: number
  /** The search of the lines of its keys, which may take several reviews. */
  search: Iterator<void> | undefined
}

/**
 * Lets started jobs finish when memory is short (docs/decisions/0114). The numbers are shares of the memory for jobs.
 *
 *     from 0.8     a queue whose started jobs take much of it holds back the kinds and tenants that take still more memory
 *     from 1.125   only one job of such a queue may grow, until it ends: its _finisher_
 *     from 1.25    no job may
 *
 * A job has the rights of the jobs that wait for it: its parents, the handler that added it, and those behind its key.
 */
export class StartedCapacity implements Timed {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  readonly #spared: SparedJobs
  readonly #book: LoanBook
  readonly #shortages = new Map<string, Shortage>()
  /** By key: the jobs that a review has found to wait for this one. */
  readonly #waiters = new Map<number, Set<number>>()
  #reviewMs = 0

  constructor(context: EngineContext, groups: GroupPort, spared: SparedJobs, book: LoanBook) {
    this.#context = context
    this.#groups = groups
    this.#spared = spared
    this.#book = book
  }

  get nextDeadlineMs(): number | undefined {
    return this.#shortages.size === 0 ? undefined : this.#reviewMs
  }

  /** Called when this broker becomes the leader. The first review drops the loans of a shortage that has ended. */
  start(): void {
    for (const [[, group, kind, tenant], bytes] of this.#book.stored('memory'))
      this.#beginShortage(group).loan.add(kind, tenant, bytes)
  }

  /** False if the queue holds back no job. */
  holdsBack(group: string): boolean {
    const shortage = this.#shortageOf(group)
    return shortage !== undefined && (shortage.refusals !== undefined || this.#isOverdrawn(shortage))
  }

  /** See {@link MemoryLoan.holdOf}. */
  holdOf(group: string, kind: string, tenant?: string): Hold | undefined {
    const shortage = this.#shortageOf(group)
    const forDebt = shortage && this.#isOverdrawn(shortage) ? shortage.loan.holdOf(kind, tenant) : undefined
    return forDebt ?? shortage?.refusals?.holdOf(kind, tenant)
  }

  /** Called when a started job takes memory, or gives it back. */
  handleResized(group: string, { kind = '', tenant = '' }: JobTraits, bytes: number): void {
    const loan = this.#shortages.get(group)?.loan
    if (loan === undefined) return
    loan.add(kind, tenant, bytes)
    this.#book.set(['memory', group, kind, tenant], loan.debtOf(kind, tenant))
  }

  /** Called when any job is done. Its row repays a debt, but earns no credit: a producer may take that memory again. */
  handleDone(job: Job): void {
    const shortage = this.#shortages.size === 0 ? undefined : this.#shortages.get(job.kind.group)
    if (shortage === undefined) return
    const { state, budget } = this.#context
    const traits = state.jobs.kinds.traitsOf(job.kind)
    const { kind = '', tenant = '' } = traits
    shortage.refusals?.add(kind, tenant, -1)
    const debt = shortage.loan.debtOf(kind, tenant)
    if (debt > 0) this.handleResized(job.kind.group, traits, -Math.min(debt, budget.rooms.jobs.table.entryBytes))
  }

  /** Whether the job has started, or a job that has started waits for it. */
  isUnderWay(key: number): boolean {
    const { jobs } = this.#context.state
    return this.#isForAny(key, (each) => jobs.hasStarted(each) || this.#spared.handlersOf(each) !== undefined)
  }

  /**
   * Whether a running job may write more. It may become a finisher.
   * @param pendingBytes  the memory for all writes that have not committed
   */
  admitsOutput(job: Job, pendingBytes: number): boolean {
    const { budget, state } = this.#context
    const memoryFill = budget.rooms.jobs.memoryFill + this.#shareOf(pendingBytes)
    const shortage = this.#shortageOf(job.kind.group)
    if (memoryFill < FINISHER_FILL) return true
    if (memoryFill < 1 + OUTPUT_RESERVE_SHARE && (shortage === undefined || this.#finishes(job, shortage))) return true
    if (shortage === undefined) return false
    const { kind = '', tenant = '' } = state.jobs.kinds.traitsOf(job.kind)
    shortage.refusals ??= new MemoryLoan(1)
    shortage.refusals.add(kind, tenant, 1)
    shortage.refusedMs = this.#context.delivery.nowMs
    return false
  }

  /** Whether one of these handlers may add jobs to a full table. Its job may become a finisher. */
  admitsFollowUps({ group, offsets }: RunningMessages, fill: number): boolean {
    const shortage = this.#shortageOf(group)
    if (shortage === undefined || fill >= 1 + OUTPUT_RESERVE_SHARE) return false
    return offsets.some((offset) => {
      const job = this.#context.jobs.ofMessage(group, offset)
      return job !== undefined && this.#groups.of(group).holderOf(offset).isInWork && this.#finishes(job, shortage)
    })
  }

  /** Called when a started job has begun to wait for this one, which may be held back, as may its descendants. */
  handleAwaited(key: number): void {
    if (this.#shortages.size === 0) return
    const keys = new Set([key])
    for (const each of keys) {
      const job = this.#context.jobs.committed(each)
      if (job === undefined || !isOpen(job)) continue
      for (const child of job.wait?.after ?? []) keys.add(child)
      if (job.stage === 'queued' && this.#shortages.has(job.kind.group))
        this.#groups.of(job.kind.group).reviewHeldBack(job.offset)
    }
  }

  handleTick(nowMs: number): void {
    if (this.#shortages.size === 0 || nowMs < this.#reviewMs) return
    this.#reviewMs = nowMs + REVIEW_MS
    for (const key of this.#waiters.keys()) if (!isOpen(this.#context.jobs.get(key))) this.#waiters.delete(key)
    for (const [group, shortage] of this.#shortages) {
      // Another queue may have freed the memory.
      this.#groups.of(group).reviewHeldBack()
      if (this.#shortageOf(group) === undefined) this.#endShortage(group, shortage)
      else this.#review(group, shortage, nowMs)
    }
    if (this.#shortages.size === 0) this.#waiters.clear()
  }

  #review(group: string, shortage: Shortage, nowMs: number): void {
    if (this.#context.budget.rooms.jobs.memoryFill < FINISHER_FILL) shortage.refusals = undefined
    else if (shortage.refusals?.hasDebts && nowMs >= shortage.refusedMs + REFUSED_MS)
      shortage.refusals = new MemoryLoan(1)
    shortage.search ??= this.#findBehindKeys(group)
    for (let left = SEARCHED_MAX; left > 0 && shortage.search !== undefined; left--)
      if (shortage.search.next().done) shortage.search = undefined
    const bytes = this.#context.state.jobs.started.byQueue.get(group)!
    if (bytes === shortage.bytes && nowMs < shortage.sinceMs + STALL_MS) return
    if (bytes === shortage.bytes) this.#findUnnamedChildren(group)
    Object.assign(shortage, { bytes, sinceMs: nowMs })
  }

  *#findBehindKeys(group: string): Generator<void> {
    const { jobs } = this.#context.state
    for (const [holder, line] of this.#groups.of(group).keyLines())
      for (const offset of offsetsOf(line)) {
        const key = jobs.keyAt(offset)
        if (offset !== holder && this.isUnderWay(key)) this.#noteWaiter(jobs.keyAt(holder), key)
        yield
      }
  }

  /** A handler that began while there was room does not name itself. So it may wait for any later job. */
  #findUnnamedChildren(group: string): void {
    const { stored, states, runs } = this.#context.jobs
    const begunMsOf = (key: number) => runs.of(key)?.begunMs ?? Number.POSITIVE_INFINITY
    let first: number | undefined
    for (const name of stored.groupNames)
      for (const key of states.oldest(name, 'inWork', SEARCHED_MAX))
        if (begunMsOf(key) < begunMsOf(first ?? -1) && this.isUnderWay(key)) first = key
    if (first === undefined) return
    const isLater = (key: number) => stored.get(key)!.atMs >= begunMsOf(first)
    const later = states.listOf(group, 'queued')?.find(Number.MAX_SAFE_INTEGER, -1, SEARCHED_MAX, isLater).found
    for (const key of later ?? []) this.#noteWaiter(key, first)
  }

  #noteWaiter(key: number, waiter: number): void {
    const wasUnderWay = this.isUnderWay(key)
    this.#waiters.set(key, (this.#waiters.get(key) ?? new Set<number>()).add(waiter))
    if (!wasUnderWay) this.handleAwaited(key)
  }

  #finishes({ key }: Job, shortage: Shortage): boolean {
    if (!isOpen(this.#context.jobs.get(shortage.finisher ?? -1))) shortage.finisher = key
    return this.#isForAny(key, (each) => each === shortage.finisher)
  }

  /** Whether the job is wanted, or an open job that waits for it, also through others. */
  #isForAny(key: number, isWanted: (key: number) => boolean): boolean {
    const { jobs } = this.#context
    const keys = new Set([key])
    for (const each of keys) {
      if (!isOpen(jobs.stored.get(each))) continue
      if (isWanted(each)) return true
      for (const parent of jobs.parents.parentsOf(each)) keys.add(parent)
      for (const waiter of this.#waiters.get(each) ?? []) keys.add(waiter)
      for (const offset of this.#spared.handlersOf(each) ?? []) keys.add(jobs.stored.keyAt(offset))
    }
    return false
  }

  /** Undefined: the started jobs of the queue may take more memory. Otherwise the queue is reviewed from now on. */
  #shortageOf(group: string): Shortage | undefined {
    const { state, budget } = this.#context
    const { byQueue } = state.jobs.started
    const bytes = byQueue.size === 0 ? undefined : byQueue.get(group)
    if (bytes === undefined) return undefined
    const free = 1 - Math.max(budget.rooms.jobs.memoryFill, budget.fill)
    const shareMax = Math.max(FREE_FACTOR * free, STARTED_SHARE_MIN / byQueue.size)
    if (this.#shareOf(bytes) < shareMax) return undefined
    return this.#beginShortage(group)
  }

  /** Returns the shortage that has begun already, if there is one. */
  #beginShortage(group: string): Shortage {
    const shortage = this.#shortages.get(group) ?? {
      loan: new MemoryLoan(Math.ceil(DEBT_SHARE_MAX / this.#shareOf(1))),
      refusals: undefined,
      refusedMs: 0,
      finisher: undefined,
      bytes: this.#context.state.jobs.started.byQueue.get(group) ?? 0,
      sinceMs: this.#context.delivery.nowMs,
      search: undefined,
    }
    this.#shortages.set(group, shortage)
    return shortage
  }

  #endShortage(group: string, { loan }: Shortage): void {
    for (const debtor of loan.debtors()) this.#book.set(['memory', group, ...debtor], 0)
    this.#shortages.delete(group)
  }

  #isOverdrawn({ loan }: Shortage): boolean {
    return this.#shareOf(loan.bytes) >= ALLOWANCE_SHARE
  }

  #shareOf(extraBytes: number): number {
    return this.#context.budget.rooms.jobs.memoryShareOf({ count: 0, extraBytes })
  }
}
