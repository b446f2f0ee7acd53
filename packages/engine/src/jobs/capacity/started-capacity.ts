import type { JobTraits, RunningMessages } from '@gomq/protocol'
import { offsetsOf } from '../../collections/flat-ranges.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { GroupPort } from '../../groups/group-port.js'
import type { Hold } from '../../job-table/job-port.js'
import { OUTPUT_RESERVE_SHARE } from '../../limits.js'
import { isOpen, type Job } from '../../state/jobs/job.js'
import type { Timed } from '../../time/timed.js'
import type { SparedJobs } from '../maintenance/spared-jobs.js'
import type { LoanBook } from './loan-book.js'
import { MemoryLoan } from './memory-loan.js'

// Each share and fill in this file is a part of the memory for jobs: 1 is its limit.

/** A shortage begins when a queue's started jobs take so many times the memory that is free. */
const FREE_FACTOR = 4

/**
 * Share of the memory that started jobs may take without a shortage, even if it is full, so that a backlog drains. The
 * queues with started jobs get equal parts of it.
 */
const STARTED_SHARE_MIN = 1 / 32

/** Share of the memory that a queue may take during a shortage, beyond what its jobs free. */
const ALLOWANCE_SHARE = 1 / 256

/**
 * When a queue has used up its allowance, a kind and tenant is held back if its debt reaches this share. Many smaller
 * debts add up, and then hold back the whole kind or queue: see {@link MemoryLoan}.
 */
const DEBT_SHARE_MAX = 1 / 1024

/** From this fill of the memory, 112.5%, only the finisher may write in a queue with a shortage. */
const FINISHER_FILL = 1 + OUTPUT_RESERVE_SHARE / 2

const REVIEW_MS = 1_000

/**
 * Milliseconds for which refused writes hold back the jobs of their kind and tenant. The hold must end, because later
 * jobs may need no memory, and be the only ones that can free some.
 */
const REFUSED_MS = 30_000

/** If a queue's started jobs have not changed for so long, a running handler is assumed to wait for a held-back job. */
const STALL_MS = 3_000

/** Most jobs that one search of a review looks at. */
const SEARCHED_MAX = 10_000

/** An id that no job has. */
const NO_JOB = -1

/** A queue whose started jobs take as much memory as they may. */
interface Shortage {
  /** The debts of its kinds and tenants, in bytes. A _loan_ adds up debts, and tells whose are too high. */
  readonly loan: MemoryLoan
  /**
   * A second loan, which counts refused writes instead of bytes, and in which a debt of 1 is too high. Each job that is
   * done repays one. A refused write takes no memory, so without this count, more jobs of its kind and tenant would
   * start only to be refused too. Unlike in `loan`, done jobs earn credit here, so that a few refusals do not stop a
   * backlog whose other jobs finish. Undefined: no write was refused since the fill reached 112.5%.
   */
  refusals: MemoryLoan | undefined
  /** When the last write was refused. */
  refusedMs: number
  /** The id of the finisher: the one job that may take memory beyond {@link FINISHER_FILL}. */
  finisher: number | undefined
  /** The memory of its started jobs at the last review. */
  reviewedBytes: number
  /** Since when that has not changed. */
  stillSinceMs: number
  /** The search for started jobs that wait behind an ordering key. It may take several reviews. */
  search: Iterator<void> | undefined
}

/**
 * Lets started jobs finish when the memory for jobs is short (docs/decisions/0114). Here a job has _started_ if it has
 * output or a checkpoint, or has suspended. It frees that memory only when it ends, so if all jobs started, none could
 * finish. Therefore their output may exceed the limit by a reserve of 25%, and new jobs start only while it is safe.
 *
 * A job is named by its `id`, which is its `rowId` in the table of jobs.
 *
 * Example: each job of the queue "agents" writes output, and then suspends for a child of the same kind and tenant. The
 * percentages show how much of the memory for jobs is in use. In this example nothing else takes any.
 *
 *     80%      The started jobs take four times what is free, so the queue has a _shortage_. From now on, what a kind
 *              and tenant takes is its _debt_.
 *     80.4%    The debts have used up the queue's allowance. Jobs of the kinds and tenants with much debt are _held
 *              back_: no worker gets them. The child of the suspended agent "a" is such a job, but it starts anyway,
 *              because it is _under way_: a started job waits for it.
 *     112.5%   The started agents have written on. The next one that writes, "b", becomes the _finisher_. Only "b" and
 *              its children may write, and enqueue beyond the reserves. The other handlers are refused, and their jobs
 *              run again later. When "b" ends, it frees its memory, and the next agent that writes is the finisher.
 *     125%     Every write is refused, even that of the finisher.
 *
 * A job cannot finish before those for which it waits. So these share its permissions: they start if it has started,
 * and they write if it is the finisher. There are three such waits: a parent for its children, a handler for the jobs
 * that it has added (its _follow-ups_), and a job for the earlier one with its ordering key.
 */
export class StartedCapacity implements Timed {
  readonly #context: EngineContext
  readonly #groups: GroupPort
  /** Knows which running handlers have added a job. */
  readonly #followUps: Pick<SparedJobs, 'handlersOf'>
  /** Stores the debts in the log, so that a restart does not grant the allowance again. */
  readonly #book: LoanBook
  readonly #shortages = new Map<string, Shortage>()
  /** For a job, those that a review has found to wait for it. The table of jobs does not know of these waits. */
  readonly #waiters = new Map<number, Set<number>>()
  #reviewMs = 0

  constructor(context: EngineContext, groups: GroupPort, spared: SparedJobs, book: LoanBook) {
    this.#context = context
    this.#groups = groups
    this.#followUps = spared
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

  /** A quick check before {@link holdOf}: false if the queue holds back no job, true if it may. */
  holdsBack(group: string): boolean {
    const shortage = this.#trackShortage(group)
    return shortage !== undefined && (shortage.refusals !== undefined || this.#isOverdrawn(shortage))
  }

  /**
   * Why jobs of this kind and tenant are held back, unless they are {@link isUnderWay under way}.
   * @returns undefined if they may start
   */
  holdOf(group: string, kind: string, tenant?: string): Hold | undefined {
    const shortage = this.#trackShortage(group)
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

  /**
   * Called when any job is done. The memory of its entry in the table of jobs repays a debt. It earns no credit in
   * bytes for later, because a producer may take that memory at once.
   */
  handleDone(job: Job): void {
    const shortage = this.#shortages.size === 0 ? undefined : this.#shortages.get(job.attributes.group)
    if (shortage === undefined) return
    const { state, budget } = this.#context
    const traits = state.jobs.sharedAttributes.traitsOf(job.attributes)
    const { kind = '', tenant = '' } = traits
    shortage.refusals?.add(kind, tenant, -1)
    const debt = shortage.loan.debtOf(kind, tenant)
    if (debt > 0)
      this.handleResized(job.attributes.group, traits, -Math.min(debt, budget.capacities.jobs.table.entryBytes))
  }

  /** Whether the job has started, or a started job or a running handler waits for it. Then it is never held back. */
  isUnderWay(id: number): boolean {
    const { jobs } = this.#context.state
    return this.#isSelfOrWaiter(id, (each) => jobs.hasStarted(each) || this.#followUps.handlersOf(each) !== undefined)
  }

  /**
   * Decides whether a running job may write more. The call can make it the finisher, or count a refusal.
   * @param pendingBytes  the memory for all writes that have not committed
   */
  admitsOutput(job: Job, pendingBytes: number): boolean {
    const { budget, state } = this.#context
    const memoryFill = budget.capacities.jobs.memoryFill + this.#shareOf(pendingBytes)
    const shortage = this.#trackShortage(job.attributes.group)
    if (memoryFill < FINISHER_FILL) return true
    if (memoryFill < 1 + OUTPUT_RESERVE_SHARE && (shortage === undefined || this.#claimLastMemory(job, shortage)))
      return true
    if (shortage === undefined) return false
    const { kind = '', tenant = '' } = state.jobs.sharedAttributes.traitsOf(job.attributes)
    shortage.refusals ??= new MemoryLoan(1)
    shortage.refusals.add(kind, tenant, 1)
    shortage.refusedMs = this.#context.delivery.nowMs
    return false
  }

  /**
   * Asked only when the table of jobs and its reserves have no capacity for the jobs that one of these handlers adds.
   * The finisher may still add them. So an `add` can also choose the finisher, even below 112.5%.
   * @param fill  the share of the memory that is in use if they are added
   */
  admitsFollowUps({ group, offsets }: RunningMessages, fill: number): boolean {
    const shortage = this.#trackShortage(group)
    if (shortage === undefined || fill >= 1 + OUTPUT_RESERVE_SHARE) return false
    return offsets.some((offset) => {
      const job = this.#context.jobs.ofMessage(group, offset)
      return (
        job !== undefined && this.#groups.of(group).holderOf(offset).isInWork && this.#claimLastMemory(job, shortage)
      )
    })
  }

  /**
   * Called when a started job begins to wait for this one. Releases it and its descendants, if they are held back.
   */
  handleAwaited(id: number): void {
    if (this.#shortages.size === 0) return
    const ids = new Set([id])
    for (const each of ids) {
      const job = this.#context.jobs.committed(each)
      if (job === undefined || !isOpen(job)) continue
      for (const child of job.wait?.after ?? []) ids.add(child)
      if (job.stage === 'queued' && this.#shortages.has(job.attributes.group))
        this.#groups.of(job.attributes.group).reviewHeldBack(job.offset)
    }
  }

  handleTick(nowMs: number): void {
    if (this.#shortages.size === 0 || nowMs < this.#reviewMs) return
    this.#reviewMs = nowMs + REVIEW_MS
    for (const id of this.#waiters.keys()) if (!isOpen(this.#context.jobs.get(id))) this.#waiters.delete(id)
    for (const [group, shortage] of this.#shortages) {
      // Another queue may have freed the memory.
      this.#groups.of(group).reviewHeldBack()
      if (this.#isShort(group)) this.#review(group, shortage, nowMs)
      else this.#endShortage(group, shortage)
    }
    if (this.#shortages.size === 0) this.#waiters.clear()
  }

  /** Runs once a second during a shortage. It ends holds for old refusals, and looks for {@link #waiters}. */
  #review(group: string, shortage: Shortage, nowMs: number): void {
    if (this.#context.budget.capacities.jobs.memoryFill < FINISHER_FILL) shortage.refusals = undefined
    // An empty loan holds back nobody, and still counts the jobs that are done from now on.
    else if (shortage.refusals?.hasDebts && nowMs >= shortage.refusedMs + REFUSED_MS)
      shortage.refusals = new MemoryLoan(1)
    shortage.search ??= this.#findBehindKeys(group)
    for (let left = SEARCHED_MAX; left > 0 && shortage.search !== undefined; left--)
      if (shortage.search.next().done) shortage.search = undefined
    const bytes = this.#context.state.jobs.started.byQueue.get(group)!
    const isUnchanged = bytes === shortage.reviewedBytes
    const hasStalled = isUnchanged && nowMs >= shortage.stillSinceMs + STALL_MS
    if (hasStalled) this.#assumeWaitsForFollowUps(group)
    if (hasStalled || !isUnchanged) Object.assign(shortage, { reviewedBytes: bytes, stillSinceMs: nowMs })
  }

  /** Notes which jobs are under way but behind an ordering key, so that the first job of that key may start. */
  *#findBehindKeys(group: string): Generator<void> {
    const { jobs } = this.#context.state
    for (const [first, keyQueue] of this.#groups.of(group).keyQueues())
      for (const offset of offsetsOf(keyQueue)) {
        const id = jobs.rowIdAt(offset)
        if (offset !== first && this.isUnderWay(id)) this.#noteWaiter(jobs.rowIdAt(first), id)
        yield
      }
  }

  /**
   * Ends a deadlock in which a running handler awaits the result of its follow-up, and that job is held back. A client
   * can name the handler that adds a job, but that slows its process down. So it does this only for handlers that began
   * after the broker has said that it is nearly full. For an earlier handler, any job that was added since it began may
   * be its follow-up. So this takes the oldest running handler that is under way, of any queue because follow-ups cross
   * queues, and notes that it waits for all jobs of this queue that are younger than its run.
   */
  #assumeWaitsForFollowUps(group: string): void {
    const { stored, states, runs } = this.#context.jobs
    const startedMsOf = (id: number) => runs.of(id)?.startedMs ?? Number.POSITIVE_INFINITY
    let oldest: number | undefined
    for (const name of stored.groupNames)
      for (const id of states.oldest(name, 'inWork', SEARCHED_MAX))
        if (startedMsOf(id) < startedMsOf(oldest ?? NO_JOB) && this.isUnderWay(id)) oldest = id
    if (oldest === undefined) return
    const isYounger = (id: number) => stored.get(id)!.atMs >= startedMsOf(oldest)
    // Searches backwards from the newest job.
    const younger = states.listOf(group, 'queued')?.find(Number.MAX_SAFE_INTEGER, -1, SEARCHED_MAX, isYounger).found
    for (const id of younger ?? []) this.#noteWaiter(id, oldest)
  }

  #noteWaiter(id: number, waiter: number): void {
    const wasUnderWay = this.isUnderWay(id)
    this.#waiters.set(id, (this.#waiters.get(id) ?? new Set<number>()).add(waiter))
    if (!wasUnderWay) this.handleAwaited(id)
  }

  /**
   * Makes the job the finisher if the queue has none.
   * @returns whether it is the finisher, or the finisher waits for it
   */
  #claimLastMemory({ rowId: id }: Job, shortage: Shortage): boolean {
    if (!isOpen(this.#context.jobs.get(shortage.finisher ?? NO_JOB))) shortage.finisher = id
    return this.#isSelfOrWaiter(id, (each) => each === shortage.finisher)
  }

  /** Whether `matches` is true for the job itself, or for an unfinished job that waits for it, also through others. */
  #isSelfOrWaiter(id: number, matches: (id: number) => boolean): boolean {
    const { jobs } = this.#context
    const ids = new Set([id])
    for (const each of ids) {
      if (!isOpen(jobs.stored.get(each))) continue
      if (matches(each)) return true
      for (const parent of jobs.parents.parentsOf(each)) ids.add(parent)
      for (const waiter of this.#waiters.get(each) ?? []) ids.add(waiter)
      for (const offset of this.#followUps.handlersOf(each) ?? []) ids.add(jobs.stored.rowIdAt(offset))
    }
    return false
  }

  /** Begins a shortage if the queue {@link #isShort}. @returns its shortage; undefined if it is not short now */
  #trackShortage(group: string): Shortage | undefined {
    return this.#isShort(group) ? this.#beginShortage(group) : undefined
  }

  /** Whether the started jobs of the queue take as much memory as they may. */
  #isShort(group: string): boolean {
    const { state, budget } = this.#context
    const { byQueue } = state.jobs.started
    const bytes = byQueue.size === 0 ? undefined : byQueue.get(group)
    if (bytes === undefined) return false
    // The memory for jobs is part of the budget of all tables. The fuller of the two decides.
    const free = 1 - Math.max(budget.capacities.jobs.memoryFill, budget.fill)
    const shareMax = Math.max(FREE_FACTOR * free, STARTED_SHARE_MIN / byQueue.size)
    return this.#shareOf(bytes) >= shareMax
  }

  /** Returns the shortage that has started already, if there is one. */
  #beginShortage(group: string): Shortage {
    const shortage = this.#shortages.get(group) ?? {
      loan: new MemoryLoan(this.#bytesOf(DEBT_SHARE_MAX)),
      refusals: undefined,
      refusedMs: 0,
      finisher: undefined,
      reviewedBytes: this.#context.state.jobs.started.byQueue.get(group) ?? 0,
      stillSinceMs: this.#context.delivery.nowMs,
      search: undefined,
    }
    this.#shortages.set(group, shortage)
    return shortage
  }

  #endShortage(group: string, { loan }: Shortage): void {
    for (const debtor of loan.debtors()) this.#book.set(['memory', group, ...debtor], 0)
    this.#shortages.delete(group)
  }

  /** Whether the debts of the queue have used up its allowance. */
  #isOverdrawn({ loan }: Shortage): boolean {
    return this.#shareOf(loan.bytes) >= ALLOWANCE_SHARE
  }

  /** The share of the memory for jobs that so many bytes are. */
  #shareOf(extraBytes: number): number {
    return this.#context.budget.capacities.jobs.memoryShareOf({ count: 0, extraBytes })
  }

  #bytesOf(share: number): number {
    return Math.ceil(share / this.#shareOf(1))
  }
}
