import {
  CANCEL_REASONS,
  DEDUPE_MS_DEFAULT,
  type ErrorCode,
  GomqError,
  isJobEnd,
  JOB_KEEP_MS_MIN,
  JOB_STATES,
  type JobState,
  QUEUE_NOUNS,
  type RetryDelays,
} from '@gomq/protocol'
import { GROUP_MESSAGES_PER_TURN } from '../limits.js'
import { CAUSES } from '../records/causes.js'
import type { CancelReason } from '../state/jobs/job.js'
import type {
  Action,
  Details,
  Filter,
  NewJob,
  Outcome,
  QueueCalls,
  Settings,
  Status,
  Update,
  Waiting,
} from './calls.js'
import { HANDED_OVER } from './calls.js'
import { waitsForItself } from './cycles.js'
import { Quotas } from './quotas.js'
import { isEarly, isOpen, isPlainlyQueued, isWaiting, type Moment, type Row } from './row.js'
import type { RuleCheck } from './rules.js'
import { checkPlace, countPass, noteOutcome, noteWait, takeProbe } from './turns.js'

/** Where a broker may choose, the model follows it. Returns what the broker has of a job; undefined: nothing. */
export type Choice = (id: number) => BrokerJob | undefined

interface BrokerJob {
  readonly state: JobState
  readonly offset: number
  readonly error?: string | null
  /** Of its dead letter; undefined: it is not dead, or is beyond `keep.dead`. */
  readonly letterOffset: number | undefined
  /** Whether a worker has prefetched it, and returned it. */
  readonly wasPrefetched: boolean
}

const NEVER = Number.POSITIVE_INFINITY

/** The specification of a queue: an array of rows. Crashes, snapshots and cleaning change nothing here. */
export class ModelQueue implements QueueCalls {
  /** In the order in which the jobs were added. */
  rows: Row[] = []
  settings: Settings
  now: Moment = { ms: 0, turn: 0 }
  /** By paused tenant, when its pause ends; undefined stands for the whole queue. */
  readonly paused: Map<string | undefined, number> = new Map()
  /** What the broker has done wrong so far. The model has followed it. */
  /** Each time that a rule of places or turns has applied. */
  readonly ruleChecks: RuleCheck[] = []
  /** By `dedupeId`: its job, and the end of `dedupeMs` or `maxWaitMs`. */
  readonly #ids = new Map<string | undefined, { readonly row: Row; readonly untilMs: number }>()
  readonly #quotas = new Quotas()
  readonly #events: Record<number, string[]> = {}
  readonly #choice: Choice
  readonly #perStep: number
  #ends = 0
  #exclusions = 0
  #lastStep = this.now

  /** @param perStep  how many new jobs the broker sorts by tenant in one step */
  constructor(settings: Settings, choice: Choice, perStep: number = GROUP_MESSAGES_PER_TURN) {
    this.#perStep = perStep
    this.settings = settings
    this.#choice = choice
  }

  // Adding

  add(jobs: readonly NewJob[]): (number | null)[] {
    const isNew = (id: number) => jobs.some((job) => job.id === id)
    for (const id of jobs.flatMap(({ after = [] }) => after)) if (!isNew(id)) this.#row(id)
    const originals = new Map<number, number>()
    return jobs.map((job) => {
      const after = job.after?.map((id) => originals.get(id) ?? id)
      const children = after && { after, borrowed: after.filter((id) => !job.after!.includes(id)) }
      const row = this.earlierOf(job, originals) ?? this.#insert({ ...job, ...children })
      originals.set(job.id, row.id)
      return this.rows.includes(row) ? row.id : null
    })
  }

  /** The job of which this one is a duplicate. @param added  by id, the earlier jobs of its transaction */
  earlierOf(
    { unique, uniqueWhile, dedupeId, replace }: NewJob,
    added: ReadonlyMap<number, number> = new Map(),
  ): Row | undefined {
    const takesName = (row: Row) =>
      isOpen(row) &&
      !(uniqueWhile === 'waiting' && (row.isRunning || row.hasSuspended)) &&
      (added.has(row.id) || !this.#isDoomed(row))
    if (unique !== undefined) return this.rows.findLast((row) => row.unique === unique && takesName(row))
    const known = this.#ids.get(dedupeId)
    if (known === undefined || replace) return undefined
    return holdsId(known.row) || (!known.row.replace && this.now.ms < known.untilMs) ? known.row : undefined
  }

  #insert(job: NewJob): Row {
    const row: Row = {
      ...job,
      state: job.after ? 'blocked' : 'delayed',
      attempt: 0,
      movedMs: this.now.ms,
      dueMs: this.now.ms + (job.delayMs ?? 0),
    }
    let untilMs = this.now.ms + (job.replace ? (job.maxWaitMs ?? NEVER) : (job.dedupeMs ?? DEDUPE_MS_DEFAULT))
    const known = this.#ids.get(job.dedupeId)
    if (job.replace && known !== undefined && holdsId(known.row)) {
      this.#cancel(known.row, 'notPublished')
      if (known.row.replace && job.maxWaitMs !== undefined) untilMs = Math.min(untilMs, known.untilMs)
    }
    if (job.replace) row.dueMs = Math.min(row.dueMs, untilMs)
    if (job.dedupeId !== undefined) this.#ids.set(job.dedupeId, { row, untilMs })
    if (job.isExclusive) {
      Object.assign(row, { hasSuspended: true, wasSuspended: Boolean(job.after) })
      row.exclusiveNumber = ++this.#exclusions
    }
    if ((job.after ?? job.delayMs) === undefined) this.#wait(row)
    this.rows.push(row)
    return row
  }

  // Working

  /**
   * The jobs of which a free worker must get one.
   * @param chosen  the one that it has got
   * @param beside  the jobs that run in the worker's other slots
   */
  next(chosen: number | undefined, beside: readonly number[]): Row[] {
    // The broker chooses the order of a key's jobs that differ in priority or tenant. And while it stores a step of a
    // job, the plainly queued jobs may pass the others.
    const isStoring = chosen !== undefined && this.#lastStep.turn === this.now.turn - 1
    const mayWait = (row: Row) =>
      (isStoring && !isPlainlyQueued(row)) || this.mayIsolate(row, beside) || this.#hasRival(row)
    const ready = this.rows.filter((row) => this.mayStart(row) && (row.id === chosen || !mayWait(row)))
    const urgent = withLeast(ready, (row) => -(row.priority ?? 0))
    // Workers do not stand idle until all of a large add is sorted by tenant.
    const added = this.rows.filter((row) => row.queued?.turn === this.now.turn - 1)
    const unsorted = added.toSorted((a, b) => (b.priority ?? 0) - (a.priority ?? 0)).slice(this.#perStep)
    const own = urgent.find(({ id }) => id === chosen)
    const known = urgent.filter((row) => own === undefined || this.#shareTenant(row, own) || !unsorted.includes(row))
    const fair = withLeast(known, (row) => this.#running(row).length)
    const plainlyQueued = fair.filter(isPlainlyQueued)
    const passes = (row: Row, other: Row) => this.#shareTenant(row, other) && this.#isBefore(other, row)
    return fair.filter((row) => !plainlyQueued.includes(row) || !plainlyQueued.some((other) => passes(row, other)))
  }

  /** Judges a start by the other jobs of its priority and tenant that could have had the slot. */
  passOver(chosen: number, beside: readonly number[]): void {
    const started = this.#row(chosen)
    const subqueue = this.rows.filter((row) => isOpen(row) && this.#shareSubqueue(row, started))
    const isPassed = (row: Row) =>
      row !== started && this.mayStart(row) && !this.mayIsolate(row, beside) && !this.#hasRival(row)
    // After half of its time to live a job that does not pause keeps its place, so only that time bounds its starts.
    const isUrgent = started.backBy !== 'pause' && this.hasExpired({ ...started, ttlMs: (started.ttlMs ?? NEVER) / 2 })
    for (const row of subqueue)
      if (!isPassed(row)) row.passes = undefined
      else if (!isUrgent) this.ruleChecks.push(...countPass(row, started, subqueue.length))
    this.ruleChecks.push(...this.placesTakenBy(started, isPassed))
    // It has kept its place only if a new job could have taken it.
    if (subqueue.some((row) => isPassed(row) && !row.hasRun)) this.ruleChecks.push(...checkPlace(started, started))
    if (started.backBy === 'handOver' && this.hasExpired(started))
      this.ruleChecks.push({ rule: 'a hand-over does not make a job expire' })
  }

  /** The breaches if this job starts before jobs that have kept their places. */
  placesTakenBy(started: Row, couldStart: (row: Row) => boolean): RuleCheck[] {
    const subqueue = this.rows.filter((row) => isOpen(row) && this.#shareSubqueue(row, started))
    const isBack = (row: Row) => row.backBy && row !== started && !this.#hasJustResumed(row) && !this.#awaitsKey(row)
    const passed = subqueue.filter((row) => isBack(row) && couldStart(row) && this.#isBefore(row, started))
    const isProbe = passed.some(({ backBy }) => backBy === 'pause') && takeProbe(subqueue)
    // Jobs that have paused keep their order among each other, and so do those that have suspended.
    const isPeer = ({ backBy }: Row) => backBy === started.backBy && (backBy === 'pause' || backBy === 'suspension')
    const isJudged = (row: Row) => (!started.hasRun || isPeer(row)) && !(isProbe && row.backBy === 'pause')
    return passed.filter(isJudged).flatMap((row) => checkPlace(row, started))
  }

  /** While the broker stores that a suspended job goes on, a free worker may take another. */
  #hasJustResumed({ resumed }: Row): boolean {
    return resumed?.turn === this.now.turn - 1
  }

  /**
   * A suspended job may find its key taken, and so may any job by an older one that was retried. It waits for the key
   * until the broker has stored the other job's end.
   */
  #awaitsKey(row: Row): boolean {
    const hasJustEnded = (other: Row) => other.hasRun && !isOpen(other) && other.ended!.turn === this.now.turn - 1
    const couldPass = (other: Row) => row.backBy === 'suspension' || (other.queued && this.#isBefore(other, row))
    return (
      row.key !== undefined && this.rows.some((each) => each.key === row.key && hasJustEnded(each) && couldPass(each))
    )
  }

  /** A new leader gives a probe again that the last one has given. */
  handleCrash(): void {
    for (const row of this.rows) {
      row.pausesAtTry = undefined
      row.passes &&= { ...row.passes, pausesLeft: NEVER }
    }
  }

  /** Whether a job with the same key waits with another priority or tenant. */
  #hasRival(row: Row): boolean {
    const isRival = (other: Row) => other.key === row.key && isWaiting(other) && !this.#shareSubqueue(row, other)
    return row.key !== undefined && this.rows.some(isRival)
  }

  /** Whether the search for a poison job may keep this job from a worker that runs the others. */
  mayIsolate(row: Row, beside: readonly number[]): boolean {
    const suspects = this.rows.filter(({ id, losses }) => losses && beside.includes(id))
    const mayBeAlone = (each: Row) => {
      const { losses = 0, attempt, isRunning, maxAttempts, maxInterruptions } = { ...this.settings, ...each }
      return maxInterruptions ? losses > 1 : attempt + Number(!isRunning) >= maxAttempts!
    }
    if (!row.losses) return suspects.some(mayBeAlone)
    return suspects.length > 0 && [row, ...suspects].some((each) => each.losses! > 1 || mayBeAlone(each))
  }

  /** The jobs that one worker must start before this one. */
  aheadOf(row: Row): Row[] {
    const isAhead = (other: Row) => isWaiting(other) && this.#shareSubqueue(other, row) && this.#isBefore(other, row)
    return isPlainlyQueued(row) ? this.rows.filter(isPlainlyQueued).filter(isAhead) : []
  }

  /** Whether the job needs nothing but a worker. */
  mayStart(row: Row): boolean {
    const { inWorkMax, tenants } = this.settings
    if (!isWaiting(row) || row.dueMs > this.now.ms || this.#waitsForChild(row)) return false
    if (this.hasExpired(row) && row.backBy !== 'handOver') return false
    if (this.paused.has(undefined) || this.#running().length >= (inWorkMax || NEVER)) return false
    if (tenants && this.paused.has(row.tenant ?? '')) return false
    if (tenants && this.#running(row).length >= (tenants.inWorkMax || NEVER)) return false
    if (this.#spentQuotasOf(row).length > 0) return false
    if (this.#keeperOf(row, 'key') ?? this.#keeperOf(row, 'unique')) return false
    return !this.rows.some((other) => other !== row && this.#holdsUp(other, row))
  }

  /** The reasons for the quotas that the job needs, and that are used up. */
  #spentQuotasOf({ tenant = '' }: Row): string[] {
    return [
      ...(this.#quotas.isSpent(this.settings, undefined) ? ['rate'] : []),
      ...(this.#quotas.isSpent(this.settings, tenant) ? [`rate ${tenant}`] : []),
    ]
  }

  /** @param tenant  undefined: the queue */
  usedBy(tenant: string | undefined): number | undefined {
    return this.#quotas.usedBy(this.settings, tenant)
  }

  /** The suspended job that keeps this one from using its key or name. Its descendants may use both. */
  #keeperOf(row: Row, what: 'key' | 'unique'): Row | undefined {
    const keepers = this.rows.filter((each) => row[what] !== undefined && each[what] === row[what] && this.#keeps(each))
    const [last] = withLeast(keepers, (each) => -each.exclusiveNumber!)
    return last && !this.#withAncestors(row).includes(last) ? last : undefined
  }

  /** Whether a job keeps its key and name now. A dead one does while a descendant goes on. */
  #keeps(row: Row): boolean {
    if (!row.exclusiveNumber || isOpen(row)) return Boolean(row.exclusiveNumber)
    return this.rows.some((each) => this.#goesOn(each) && this.#withAncestors(each).includes(row))
  }

  /** A job that waits for a kept name lets the keeper's descendants use its key. So do the jobs behind it. */
  #passesForKeeper(row: Row, other: Row): boolean {
    if (!isWaiting(other)) return false
    return this.rows.some((first) => {
      const isAhead = first.key === row.key && isWaiting(first) && !this.#isBefore(other, first)
      const keeper = isAhead ? this.#keeperOf(first, 'unique') : undefined
      return keeper && this.#withAncestors(row).includes(keeper) && !this.#withAncestors(other).includes(keeper)
    })
  }

  #holdsUp(other: Row, row: Row): boolean {
    const hasKey = row.key !== undefined && other.key === row.key
    if (other.isRunning) return hasKey || (row.unique !== undefined && other.unique === row.unique)
    if (this.#hasJustResumed(other) || (hasKey && this.#passesForKeeper(row, other))) return false
    // A parent that waits for a retried child gives up its turn, because that child may be behind it.
    if (!hasKey || this.#keeperOf(other, 'key') || (other.dueMs <= this.now.ms && this.#waitsForChild(other)))
      return false
    if (!isWaiting(other) || this.#regainsTurn(other) || this.#keeperIsDying(row)) return false
    return this.#shareSubqueue(other, row) && this.#isBefore(other, row)
  }

  /** A suspended ancestor keeps the job's key until the broker has stored its death. */
  #keeperIsDying(row: Row): boolean {
    const isDying = ({ isFailedByChild, ended }: Row) => isFailedByChild && ended!.turn === this.now.turn - 1
    return this.#withAncestors(row).some((each) => each.key === row.key && each.hasSuspended && isDying(each))
  }

  /** A queued parent gets its turn back when the broker has stored the end of its retried child. */
  #regainsTurn({ after, queued }: Row): boolean {
    const turn = this.now.turn - 1
    const hasJustEnded = (child: Row) => after?.includes(child.id) && !isOpen(child) && child.ended!.turn === turn
    return queued !== undefined && queued.turn < turn && this.rows.some(hasJustEnded)
  }

  #shareSubqueue(a: Row, b: Row): boolean {
    const wereApart = a.key !== undefined && a.hadFairShare && b.hadFairShare && a.tenant !== b.tenant
    return a.priority === b.priority && this.#shareTenant(a, b) && !wereApart
  }

  /** A worker begins one of {@link next}. @returns the number of the attempt */
  start(id: number, isReceived = false): number {
    const row = this.#row(id)
    this.#quotas.start(this.settings, row)
    Object.assign(row, {
      state: 'inWork',
      attempt: row.attempt + 1,
      isRunning: true,
      hasRun: true,
      charged: 0,
      isReceived,
      backBy: undefined,
      movedMs: this.now.ms,
    })
    return row.attempt
  }

  progress(id: number, value: string): void {
    if (this.#row(id).state === 'inWork') this.#row(id).progress = value
  }

  log(id: number, text: string): void {
    const row = this.#row(id)
    row.lines = [...(row.lines ?? []), `${row.attempt} ${text}`]
  }

  charge(id: number, total: number): void {
    const row = this.#row(id)
    const before = row.charged ?? 0
    this.#quotas.charge(this.settings, row, before, total)
    row.charged = Math.max(before, total)
  }

  save(id: number): void {
    const { state, isRunning } = this.#row(id)
    if (state === 'cancelled') refuse('JOB_CANCELLED')
    if (!isRunning) refuse('MESSAGE_REASSIGNED')
  }

  saveCheckpoint(id: number, checkpoint: string): void {
    this.save(id)
    this.#row(id).checkpoint = checkpoint
  }

  /** @param isLost  whether its worker has not reported the outcome */
  settle(id: number, outcome: Outcome, isLost = false): void {
    const row = this.#row(id)
    row.isRunning = false
    this.#lastStep = this.now
    if (!isOpen(row)) return
    if (outcome.is === 'done') return this.#end(row, 'done', { result: outcome.result, unstored: outcome.unstored })
    if (outcome.is === 'handedOver' && this.runsOnce(row)) outcome = { is: 'dead', error: HANDED_OVER }
    noteOutcome(row, outcome)
    if (outcome.is === 'returned' && !(outcome.pauses === 'group' || (outcome.pauses && this.settings.tenants)))
      this.#quotas.keep(row)
    else if (outcome.is === 'returned' || outcome.is === 'handedOver') this.#quotas.release(this.settings, row)
    if (outcome.is === 'handedOver') return this.#release(row, 0)
    if (outcome.is === 'returned') return this.#release(row, outcome.delayMs ?? 0, outcome.pauses)
    const { maxAttempts, retry } = { ...this.settings, ...row }
    row.error = outcome.error
    const failures = row.attempt - (row.interruptions ?? 0)
    if (outcome.is === 'dead' || failures >= maxAttempts!) return this.#end(row, 'dead')
    if (!isLost) this.#quotas.release(this.settings, row)
    this.#publish('failed', row)
    this.#wait(row, outcome.delayMs ?? delayOf(retry!, failures))
  }

  /** Whether the job must not start again, even after a hand-over. */
  runsOnce(row: Row): boolean {
    const { maxAttempts, maxInterruptions = false } = { ...this.settings, ...row }
    return maxInterruptions === false ? maxAttempts === 1 : maxInterruptions === 0
  }

  /** The job becomes a parent. Each child's name is judged while the job still runs. */
  suspend(id: number, { children, after: named, onChildFailure, checkpoint, exclusive }: Waiting): (number | null)[] {
    const [row, rows] = [this.#row(id), [...this.rows]]
    // Over HTTP a suspension is an outcome, and any outcome frees the slot of a cancelled job.
    if (row.isReceived && row.state === 'cancelled') this.settle(id, { is: 'done', result: null })
    this.save(id)
    for (const child of named) if (!children.some((job) => job.id === child)) this.#row(child)
    const added = this.add(children)
    const after = named.map((child) => added[children.findIndex((job) => job.id === child)] ?? child)
    const hasOwnKey = row.key !== undefined && row.key !== row.unique
    const mustChoose = hasOwnKey && (exclusive ?? row.exclusiveNumber) === undefined
    const isExclusive = Boolean(exclusive ?? row.exclusiveNumber ?? row.unique)
    const suspended: Row = { ...row, after, exclusiveNumber: isExclusive ? this.#exclusions + 1 : undefined }
    const planned = this.rows.map((each) => (each === row ? suspended : each))
    const keepers = planned.filter((each) => this.#keeps(each))
    if (mustChoose || waitsForItself(suspended, planned, keepers, (a, b) => this.#isBefore(a, b))) {
      this.rows = rows
      refuse('INVALID_ARGUMENT')
    }
    const { queued, hadFairShare } = row
    this.#quotas.release(this.settings, row)
    this.#noteFinished(row)
    this.#requeue(Object.assign(row, { state: 'blocked', attempt: 0, isRunning: false }), 0)
    Object.assign(row, { after, borrowed: after.filter((child) => !named.includes(child)), onChildFailure })
    Object.assign(row, { losses: 0, passes: undefined, wasSuspended: after.length > 0 })
    row.returns = row.postponements ?? 0
    const openChildren = this.rows.filter((child) => after.includes(child.id) && isOpen(child))
    const keepsPlace = noteWait(row, openChildren) && this.#waitsForChild(row)
    Object.assign(row, { hasSuspended: true, hadFairShare, oldPlace: keepsPlace ? queued : undefined })
    row.exclusiveNumber = isExclusive ? ++this.#exclusions : undefined
    row.checkpoint = checkpoint ?? row.checkpoint
    this.#lastStep = this.now
    return added
  }

  /** The job has not paused, so those of its subqueue that go on pausing may be bad. */
  #noteFinished(row: Row): void {
    for (const other of this.rows) if (this.#shareSubqueue(other, row)) other.mayBeBad = true
  }

  /** The attempt does not count. */
  #release(row: Row, delayMs: number, pauses?: 'group' | 'tenant'): void {
    if (delayMs === 0) row.returnedMs = this.now.ms
    this.#wait(row, delayMs, row.attempt - 1)
    if (pauses) this.pauseFor(delayMs, pauses === 'tenant' ? (row.tenant ?? '') : undefined)
  }

  /** An SQS worker deletes a job with the receipt of an earlier attempt. Another worker may go on for a while. */
  deleteLate(id: number): void {
    const row = this.#row(id)
    if (row.isReceived && row.key === undefined) row.isRunning = false
    this.#end(row, 'done', { result: null, isUnheard: false, isDiscarded: false })
  }

  /** The worker of these jobs has been away for too long. */
  loseWorker(ids: readonly number[]): void {
    const rows = ids.map((id) => this.#row(id))
    for (const row of rows) this.#interrupt(row, rows.length > 1)
    this.#orderDeaths(rows.filter(({ state }) => state === 'dead'))
  }

  #interrupt(row: Row, isShared: boolean): void {
    const { id } = row
    row.losses = (row.losses ?? 0) + 1
    const { maxInterruptions = false } = { ...this.settings, ...row }
    if (maxInterruptions !== false) row.interruptions = (row.interruptions ?? 0) + 1
    const error = CAUSES.notBack(QUEUE_NOUNS)
    // From the third loss on, the broker's halving may have singled the job out.
    const wasRetried = (job = this.#choice(id)) => job?.state === 'retrying' || job?.error === CAUSES.expired
    const isSpared = isShared && maxInterruptions && (row.losses < 3 || wasRetried())
    const isSpent = maxInterruptions !== false && row.interruptions! > maxInterruptions && !isSpared
    this.settle(id, isSpent ? { is: 'dead', error } : { is: 'retry', error, delayMs: 0 }, true)
    row.isUnheard = row.state === 'dead'
  }

  hearDeaths(): number[] {
    const unheard = this.rows.filter((row) => row.isUnheard)
    for (const row of unheard) row.isUnheard = false
    return unheard.map(({ id }) => id)
  }

  // Commands

  cancel(id: number, withChildren = false): boolean {
    const row = this.#row(id)
    const below = withChildren ? this.#descendantsOf(row) : []
    return [this.#withdraw(row, 'asked'), ...below.map((each) => this.#withdraw(each, 'withParent'))].includes(true)
  }

  #withdraw(row: Row, reason: CancelReason): boolean {
    if (!isOpen(row)) return false
    if (isEarly(row)) this.#freeId(row)
    this.#cancel(row, reason)
    return true
  }

  change(action: Action, id: number, withChildren = false): void {
    const row = this.#row(id)
    const isStopping = row.state !== 'done' && this.#parentsOf(row).some((parent) => parent.onChildFailure)
    const failsParent = this.#parentsOf(row).some((each) => each.onChildFailure === 'fail' && [row, each].some(isOpen))
    const leavesFlow = action === 'remove' && !row.isRunning && isStopping && !failsParent
    if (!leavesFlow && !this.#allows(action, row)) refuse('WRONG_JOB_STATE')
    if (action === 'retry' && this.#withFreeLocks([row]).length === 0) refuse('WRONG_JOB_STATE')
    const below = withChildren ? this.#descendantsOf(row) : []
    this.#change(action, row)
    if (leavesFlow) this.#forget(row)
    for (const each of below) {
      this.#withdraw(each, 'withParent')
      each.isRemoved = true
    }
    this.#forgetRemoved()
  }

  complete(id: number, result: string | null): void {
    const row = this.#row(id)
    if (!isOpen(row) || row.isRunning) refuse('WRONG_JOB_STATE')
    this.#end(row, 'done', { result })
  }

  startOver(id: number): void {
    const row = this.#row(id)
    if (row.wasSuspended && this.#isRetriable(row)) {
      if (this.#withFreeLocks([row], () => [row]).length === 0) refuse('WRONG_JOB_STATE')
      this.#retry(row)
      row.exclusiveNumber = undefined
      Object.assign(row, { state: 'queued', after: [], onChildFailure: undefined, hasErasedChild: false })
      this.#requeue(Object.assign(row, { wasSuspended: false, losses: 0, returns: 0 }), 0)
    } else this.change('retry', id)
    row.checkpoint = undefined
  }

  #forgetRemoved(): void {
    for (const row of this.#parentsFirst) if (row.isRemoved && this.#allows('remove', row)) this.#change('remove', row)
  }

  #change(action: Action, row: Row): void {
    if (action === 'retry') {
      for (const each of this.#retriedWith(row)) if (each.state === 'dead') this.#retry(each)
      return
    }
    if (action === 'runNow') return this.#wait(row, Math.min(0, row.dueMs - this.now.ms))
    this.cancel(row.id)
    this.#freeId(row)
    if (!this.#isNeeded(row)) this.#forget(row)
  }

  #retry(row: Row): void {
    Object.assign(row, { interruptions: 0, isUnheard: false, isDiscarded: false, movedMs: this.now.ms })
    if (row.isFailedByChild) this.#blockAgain(row)
    else this.#wait(row, 0, 0)
  }

  /** The job, and the failed and blocked jobs that keep it from running, at any depth. */
  #retriedWith(row: Row): Row[] {
    const blocked = this.#childrenOf(row).filter((child) => this.#stateOf(child) === 'blocked')
    return [...new Set([...blocked, ...this.#failedChildrenOf(row)].flatMap((child) => this.#retriedWith(child))), row]
  }

  /**
   * Those of the dead jobs whose retry finds its locks free. It gives the retried jobs and their dead ancestors their
   * keys and names back. Of two retries that need one, the first gets it. None may close a cycle.
   */
  #withFreeLocks(chosen: readonly Row[], flowOf = (row: Row) => this.#retriedWith(row)): Row[] {
    const before = this.rows.filter((row) => this.#keeps(row))
    const deadOf = (row: Row) => flowOf(row).filter(({ state }) => state === 'dead')
    const regainedWith = (row: Row) =>
      this.#withAncestors(row).filter((each) => each.exclusiveNumber && !before.includes(each))
    let keepers = before
    const accepted = chosen.filter((root) => {
      const claims = [...keepers]
      for (const row of deadOf(root))
        for (const keeper of regainedWith(row).filter((each) => !claims.includes(each))) {
          const isStranger = (other: Row) =>
            !this.#withAncestors(row).includes(other) && !this.#withAncestors(other).includes(keeper)
          const users = [...this.#running(), ...claims.filter(isStranger)]
          if (users.some((other) => shareLock(keeper, other))) return false
          claims.push(keeper)
        }
      keepers = claims
      return true
    })
    const isInCycle = (row: Row) => waitsForItself(row, this.rows, keepers, (a, b) => this.#isBefore(a, b))
    return accepted.filter((root) => !deadOf(root).flatMap(regainedWith).some(isInCycle))
  }

  #mayRunAgain(row: Row): boolean {
    return !row.hasErasedChild && (isOpen(row) || this.#isRetriable(row))
  }

  #isRetriable(row: Row): boolean {
    return row.state === 'dead' && (!row.isDiscarded || this.#isNeeded(row)) && !this.hasExpired(row)
  }

  update(id: number, { value, delayMs, priority }: Update): void {
    const row = this.#row(id)
    if ((value ?? delayMs ?? priority) === undefined) refuse('INVALID_ARGUMENT')
    if (row.state === 'dead' ? row.isDiscarded : !isOpen(row) || row.isRunning) refuse('WRONG_JOB_STATE')
    if (row.state === 'dead' && delayMs !== undefined) {
      const below = this.#retriedWith(row).slice(0, -1)
      if (row.hasErasedChild || !below.every((each) => this.#mayRunAgain(each))) refuse('WRONG_JOB_STATE')
      if (this.#withFreeLocks([row]).length === 0) refuse('WRONG_JOB_STATE')
      for (const each of below) if (each.state === 'dead') this.#retry(each)
    }
    const hasOtherPriority = priority !== undefined && priority !== row.priority
    const leftMs = Math.max(0, row.dueMs - this.now.ms)
    if (hasOtherPriority) Object.assign(row, { priority })
    const hasOtherTime = delayMs !== undefined && delayMs + leftMs > 0
    if (hasOtherTime || hasOtherPriority) Object.assign(row, { backBy: undefined, passes: undefined })
    if (row.state === 'retrying') return this.#wait(row, hasOtherTime ? delayMs : undefined)
    if (row.state === 'dead' ? delayMs !== undefined : hasOtherPriority || hasOtherTime)
      this.#requeue(row, delayMs ?? leftMs)
  }

  /** The job waits as if it were added now. */
  #requeue(row: Row, delayMs: number): void {
    Object.assign(row, { delayMs, dueMs: this.now.ms + delayMs, queued: undefined, movedMs: this.now.ms })
    Object.assign(row, { hadFairShare: false, oldPlace: undefined })
    if (row.isFailedByChild) this.#blockAgain(row)
    Object.assign(row, { interruptions: 0, isUnheard: false, hadRun: row.hadRun || row.hasRun, hasRun: false })
    if (row.state !== 'blocked') this.#wait(row, delayMs, 0)
  }

  #blockAgain(row: Row): void {
    Object.assign(row, { state: 'blocked', isFailedByChild: false, oldPlace: undefined })
  }

  #allows(action: Action, row: Row): boolean {
    if (action === 'retry')
      return row.state === 'dead' && this.#retriedWith(row).every((each) => this.#mayRunAgain(each))
    if (action === 'runNow') return row.state === 'delayed' || row.state === 'retrying'
    return !row.isRunning && (isOpen(row) || !this.#isNeeded(row))
  }

  changeAll(action: Action | 'cancel', filter: Filter): number {
    const isTooWide = filter.states.length === 0 ? filter.ids === undefined : filter.states.includes('inWork')
    if (action === 'remove' && isTooWide) refuse('INVALID_ARGUMENT')
    if (action === 'cancel') {
      if (filter.states.length === 0 && isTooWide) refuse('INVALID_ARGUMENT')
      return this.list(filter, true).filter(({ id }) => this.cancel(id)).length
    }
    let count = 0
    let chosen = this.list(filter, false).map(({ id }) => this.#row(id))
    if (action === 'retry') chosen = this.#withFreeLocks(chosen.filter((row) => this.#allows(action, row)))
    for (const row of this.#parentsFirst) {
      if (!chosen.includes(row) || !this.#allows(action, row)) continue
      count += action === 'retry' ? this.#retriedWith(row).filter(({ state }) => state === 'dead').length : 1
      this.#change(action, row)
    }
    return count
  }

  configure(settings: Settings): void {
    if (this.settings.tenants)
      for (const row of this.rows) row.hadFairShare = (row.queued ?? row.oldPlace) !== undefined
    // The tenants' subqueues become one, so each job has others before it.
    if (this.settings.tenants && !settings.tenants) for (const row of this.rows) row.passes = undefined
    this.settings = settings
  }

  pause(isPaused: boolean, tenant?: string): void {
    if (tenant !== undefined && !this.settings.tenants) refuse('INVALID_ARGUMENT')
    if (isPaused) return this.pauseFor(NEVER, tenant)
    if (!this.paused.delete(tenant)) return
    // A job whose delay outlasts its pause is merely postponed.
    for (const row of this.rows)
      if (row.dueMs <= this.now.ms) row.hasSeenLaterPause = true
      else if (tenant === undefined || tenant === (row.tenant ?? '')) row.backBy = undefined
  }

  resetUsed(tenant?: string): void {
    if (tenant !== undefined && !this.settings.tenants) refuse('INVALID_ARGUMENT')
    this.#quotas.reset(tenant)
  }

  /** Of two pauses the later end counts. */
  pauseFor(ms: number, tenant: string | undefined): void {
    for (const row of this.rows) if (row.dueMs <= this.now.ms) row.hasSeenLaterPause = true
    this.paused.set(tenant, Math.max(this.paused.get(tenant) ?? 0, this.now.ms + ms))
  }

  purge(): void {
    for (const row of this.rows.filter(isEarly)) this.#freeId(row)
    for (const row of this.rows.filter(isOpen)) this.#cancel(row, 'skipped')
  }

  erase(id: number): void {
    this.cancel(id)
    for (const parent of this.#parentsOf(this.#row(id))) parent.hasErasedChild = parent.onChildFailure === 'fail'
    this.#forget(this.#row(id))
  }

  // What happens by itself

  /** Lets time pass, and begins a new turn. */
  pass(ms: number): void {
    this.now = { ms: this.now.ms + ms, turn: this.now.turn }
    for (const [tenant, untilMs] of this.paused) if (untilMs <= this.now.ms) this.paused.delete(tenant)
    this.catchUp()
    this.now = { ms: this.now.ms, turn: this.now.turn + 1 }
  }

  /** Takes all steps that are due. */
  catchUp(): void {
    const open = this.rows.filter(isOpen)
    for (const row of this.#parentsFirst.toReversed()) {
      if (row.state === 'blocked' && this.#isDoomed(row)) this.#failByChild(row)
      if (row.state === 'delayed' || (row.state === 'blocked' && !this.#waitsForChild(row))) this.#wait(row)
      if (isWaiting(row) && this.hasExpired(row)) this.#expire(row)
    }
    this.#orderDeaths(open.filter(({ state }) => state === 'dead'))
    this.#forgetRemoved()
    this.#keepDead()
    this.#keepDone()
  }

  /** A parent needs no worker, quota or turn to die. The broker chooses the child that it names. */
  #failByChild(row: Row): void {
    const { error } = this.#choice(row.id) ?? {}
    const errors = row.hasErasedChild
      ? ['one of its children was erased']
      : this.#failedChildrenOf(row).map(errorOfParent)
    row.isFailedByChild = true
    this.#end(row, 'dead', { error: errors.find((each) => error?.startsWith(each)) ?? errors[0]!, isUnheard: true })
  }

  /** The broker chooses the order of jobs that die together, and so the ones that `keep.dead` keeps. */
  #orderDeaths(rows: readonly Row[]): void {
    const letterOf = ({ id }: Row) => this.#choice(id)?.letterOffset ?? -1
    for (const row of rows.toSorted((a, b) => letterOf(a) - letterOf(b)))
      row.ended = { ...this.now, number: ++this.#ends }
  }

  #keepDead(): void {
    const { dead } = this.settings.keep
    const isDead = (row: Row) => row.state === 'dead' && !row.isDiscarded && !this.#isNeeded(row)
    const { rows } = this
    for (const row of this.#surplus(isDead, dead.count, () => dead.ms)) row.isDiscarded = true
    for (const row of this.#parentsFirst) if (row.isDiscarded && this.#mayForget(row)) this.#forget(row)
    // The children of a forgotten parent count from now on.
    if (this.rows !== rows) this.#keepDead()
  }

  /** `keep.done` counts the done and the cancelled jobs that nothing needs any more. */
  #keepDone(): void {
    const { done } = this.settings.keep
    const isCounted = (row: Row) => !isOpen(row) && row.state !== 'dead' && !row.isRunning && !this.#isNeeded(row)
    // The broker chooses among jobs that have ended together, and need not keep a job whose place is free again.
    const kept = this.rows.filter(isCounted)
    for (const row of kept) {
      row.wasSurplus ||=
        kept.length > done.count && kept.filter(({ ended }) => ended!.turn >= row.ended!.turn).length > done.count
      if (row.wasSurplus && this.#mayForget(row) && this.#choice(row.id) === undefined) this.#forget(row)
    }
    // A job that has lost its place stays until it is a second old, and pushes out no other meanwhile.
    const hasPlace = (row: Row) => isCounted(row) && (!row.wasSurplus || this.#mayForget(row))
    for (const row of this.#surplus(hasPlace, done.count, ({ keepMs }) => keepMs ?? done.ms))
      if (this.#mayForget(row)) this.#forget(row)
  }

  hasExpired({ queued, hasSuspended, ttlMs = NEVER }: Row): boolean {
    return queued !== undefined && !hasSuspended && this.now.ms >= queued.ms + ttlMs
  }

  /**
   * A job that is not plainly queued, or was prefetched, may end only at its turn. One that has run may be dead, and is
   * if it has failed.
   */
  #expire(row: Row): void {
    const { state = 'cancelled', wasPrefetched } = this.#choice(row.id) ?? {}
    if ((!isPlainlyQueued(row) || wasPrefetched) && !isJobEnd(state)) return
    if (row.backBy === 'handOver')
      this.ruleChecks.push({ rule: 'a hand-over does not make a job expire', breach: `job ${row.id} is ${state}` })
    if (row.attempt > 0 || (row.hasRun && state === 'dead'))
      this.#end(row, 'dead', { error: CAUSES.expired, isUnheard: true })
    else this.#cancel(row, 'expired')
  }

  /** The ended jobs of a sort that are beyond the limits of `keep`. */
  #surplus(isOfSort: (row: Row) => boolean, count: number, keepMsOf: (row: Row) => number): Row[] {
    const newestFirst = this.rows.filter(isOfSort).sort((a, b) => b.ended!.number - a.ended!.number)
    const kept = newestFirst.filter((row) => this.now.ms < row.ended!.ms + keepMsOf(row)).slice(0, count)
    return newestFirst.filter((row) => !kept.includes(row))
  }

  #mayForget(row: Row): boolean {
    return !this.#isNeeded(row) && this.now.ms >= row.ended!.ms + JOB_KEEP_MS_MIN
  }

  // Questions

  /** The reasons of which an open job must have one, each with its tenant or the job that holds it up. */
  reasonsOf(row: Row, hasIdleWorker: boolean, hasWorker: boolean = hasIdleWorker): string[] {
    const { inWorkMax, tenants } = this.settings
    const [running, tenant] = [this.#running(), row.tenant ?? '']
    if (row.isRunning) return ['running']
    const failed = this.#failedChildrenOf(row).map(({ id }) => `children ${id}`)
    if (this.#stateOf(row) === 'blocked')
      return (failed.length > 0 ? failed : ['children']).map((each) => (this.#willFail(row) ? `${each} fails` : each))
    if (row.dueMs > this.now.ms) return [row.attempt > 0 ? 'retry' : 'delay']
    if (this.paused.has(undefined)) return ['pause']
    if (tenants && this.paused.has(tenant)) return [`pause ${tenant}`]
    if (!hasWorker && running.length === 0) return ['noWorker']
    const ofKey = this.rows.filter((other) => other !== row && row.key !== undefined && other.key === row.key)
    const holders = ofKey.filter(
      (other) =>
        this.#holdsUp(other, row) ||
        (isWaiting(other) && (!this.#shareSubqueue(other, row) || this.#waitsForChild(other))),
    )
    const slot =
      tenants && this.#running(row).length >= (tenants.inWorkMax || NEVER)
        ? `limit ${tenant}`
        : running.length >= (inWorkMax || NEVER)
          ? 'limit'
          : !hasIdleWorker && 'busy'
    const cancelled = slot && !running.some(isOpen) ? running : []
    // The broker learns of a key or a retried child when it comes to the job, and a long backlog hides the holder.
    const [ofItsKey, ofItsName] = [this.#keeperOf(row, 'key'), this.#keeperOf(row, 'unique')]
    return [
      ...[...holders, ...(ofItsKey ? [ofItsKey] : [])].flatMap(({ id }) => [`key ${id}`, 'key']),
      ofItsName !== undefined && `name ${ofItsName.id}`,
      ...running.map(({ id, unique }) => unique !== undefined && unique === row.unique && `name ${id}`),
      this.#waitsForChild(row) && 'children',
      ...this.#spentQuotasOf(row),
      slot,
      ...cancelled.map(({ id }) => `${slot === 'busy' ? slot : 'limit'} ${id}`),
    ].filter((reason) => reason !== false)
  }

  /** Since when an open job waits or runs. An attempt that its worker has released may count as waiting. */
  timesOf(row: Row): number[] {
    const { state, movedMs, dueMs, returnedMs } = row
    if (this.#stateOf(row) !== state) return [movedMs, Math.max(movedMs, dueMs)]
    if (state === 'blocked' || dueMs > this.now.ms) return [movedMs]
    return [Math.max(movedMs, dueMs), ...(dueMs === returnedMs ? [movedMs] : [])]
  }

  status(id: number): Status {
    const { state, attempt, dueMs, ended, result = null, error = null, unstored } = this.#row(id)
    const atMs = isJobEnd(state) ? ended!.ms : state !== 'blocked' && dueMs > this.now.ms ? dueMs : null
    const hasError = ['retrying', 'dead', 'cancelled'].includes(state) || (state === 'inWork' && attempt > 1)
    return {
      id,
      state: this.#stateOf(this.#row(id)),
      attempt,
      atMs,
      result,
      error: hasError ? this.#withChildError(error) : (unstored?.error ?? null),
      ...(unstored && { code: unstored.code }),
    }
  }

  #withChildError(error: string | null): string | null {
    const child = this.rows.find((row) => errorOfParent(row) === error)
    return child?.error ? `${error}: ${this.#withChildError(child.error)}` : error
  }

  get(id: number): Details {
    const { unique = null, progress = null, checkpoint = null, hasRun = false, hadRun } = this.#row(id)
    return { ...this.status(id), unique, progress, checkpoint, hasRun: hadRun || hasRun }
  }

  find(unique: string): Status {
    const named = this.rows.filter((row) => row.unique === unique)
    return this.status((named.findLast(isOpen) ?? named.at(-1))?.id ?? refuse('NO_SUCH_JOB'))
  }

  children(id: number): (Status | null)[] {
    return (this.#row(id).after ?? []).map((child) =>
      this.rows.some((row) => row.id === child) ? this.status(child) : null,
    )
  }

  events(): Record<number, string[]> {
    return this.#events
  }

  logs(id: number): string[] {
    return this.#row(id).lines ?? []
  }

  counts(filter: Filter = { states: [] }): Record<JobState, number> {
    const jobs = this.list(filter, false)
    const counts = JOB_STATES.map((state) => [state, jobs.filter((row) => row.state === state).length])
    return Object.fromEntries(counts)
  }

  list(
    { states, kind, tenant, ids, error, sinceMs = 0, untilMs = NEVER }: Filter,
    isNewestFirst: boolean,
    skip = 0,
  ): Details[] {
    return (isNewestFirst ? this.rows.toReversed() : this.rows)
      .filter((row) => (states.length === 0 || states.includes(this.#stateOf(row))) && (ids?.includes(row.id) ?? true))
      .filter((row) => row.kind === (kind ?? row.kind) && row.tenant === (tenant ?? row.tenant))
      .filter((row) => isOpen(row) || (sinceMs <= row.ended!.ms && row.ended!.ms < untilMs))
      .slice(skip)
      .map(({ id }) => this.get(id))
      .filter((job) => error === undefined || (job.error !== null && this.#row(job.id).error?.includes(error)))
  }

  // Rows

  #row(id: number): Row {
    return this.rows.find((row) => row.id === id) ?? refuse('NO_SUCH_JOB')
  }

  /** Lets a job wait for its time, and then for a worker. */
  #wait(row: Row, delayMs = row.dueMs - this.now.ms, attempt = row.attempt): void {
    const state = attempt > 0 ? 'retrying' : delayMs > 0 ? 'delayed' : 'queued'
    if (row.state === 'blocked') row.movedMs = this.now.ms
    Object.assign(row, { state, attempt, dueMs: this.now.ms + delayMs })
    if (state !== 'delayed') this.#lastStep = this.now
    if (state !== 'queued' || row.queued !== undefined) return
    if (row.oldPlace)
      Object.assign(row, { queued: row.oldPlace, oldPlace: undefined, resumed: this.now, backBy: 'suspension' })
    else Object.assign(row, { queued: this.now, wasLate: (row.delayMs ?? row.after) !== undefined })
  }

  #end(row: Row, state: JobState, more: Partial<Row> = {}): void {
    this.#noteFinished(row)
    if (state !== 'cancelled') this.#quotas.keep(row)
    if (state !== 'dead') row.exclusiveNumber = undefined
    Object.assign(row, { state, backBy: undefined, ended: { ...this.now, number: ++this.#ends } }, more)
    this.#publish(state === 'done' ? 'completed' : state, row)
    this.#lastStep = this.now
  }

  #publish(type: string, { id, attempt, kind, tenant }: Row): void {
    if (this.settings.events) (this.#events[id] ??= []).push([type, attempt, kind, tenant].join())
  }

  #cancel(row: Row, reason: CancelReason): void {
    this.#end(row, 'cancelled', { error: CANCEL_REASONS[reason] })
  }

  #forget(row: Row): void {
    this.rows = this.rows.filter((other) => other !== row)
  }

  #freeId(row: Row): void {
    if (this.#ids.get(row.dedupeId)?.row === row) this.#ids.delete(row.dedupeId)
  }

  /** A queued parent shows that it waits for a child again. */
  #stateOf(row: Row): JobState {
    return row.state === 'queued' && this.#waitsForChild(row) ? 'blocked' : row.state
  }

  #waitsForChild(row: Row): boolean {
    if (this.#isDoomed(row)) return false
    if (this.#failedChildrenOf(row).length > 0) return true
    return this.#childrenOf(row).some(isOpen)
  }

  #childrenOf({ after }: Row): Row[] {
    return after === undefined ? [] : this.rows.filter(({ id }) => after.includes(id))
  }

  /** The children that stop a parent. */
  #failedChildrenOf(row: Row): Row[] {
    if (row.onChildFailure === undefined) return []
    return this.#childrenOf(row).filter(({ state }) => state === 'dead' || state === 'cancelled')
  }

  #willFail(row: Row): boolean {
    return row.hasErasedChild || (row.onChildFailure === 'fail' && this.#failedChildrenOf(row).length > 0)
  }

  /** A flow ends as a whole: a parent dies only when none of its children goes on. */
  #isDoomed(row: Row): boolean {
    return this.#willFail(row) && !this.#childrenOf(row).some((child) => this.#goesOn(child))
  }

  /** Whether a job is open, and needs no operator to go on. */
  #goesOn(row: Row): boolean {
    if (!isOpen(row)) return false
    if (this.#stateOf(row) !== 'blocked' || !this.#waitsForChild(row)) return true
    return this.#childrenOf(row).some((child) => this.#goesOn(child))
  }

  /** The parents that may still read the end of this job. */
  #parentsOf({ id }: Row): Row[] {
    return this.rows.filter((parent) => parent.after?.includes(id) && (isOpen(parent) || parent.state === 'dead'))
  }

  /** The job after all that wait for it. */
  #withAncestors(row: Row): Row[] {
    return [...new Set(this.#parentsOf(row).flatMap((parent) => this.#withAncestors(parent))), row]
  }

  /** Otherwise the newest first. */
  get #parentsFirst(): Row[] {
    return [...new Set(this.rows.toReversed().flatMap((row) => this.#withAncestors(row)))]
  }

  #isNeeded(row: Row): boolean {
    return this.#parentsOf(row).length > 0
  }

  /** Those that no other parent needs. */
  #descendantsOf(root: Row): Row[] {
    const flow = [root]
    const joins = (row: Row) =>
      !flow.includes(row) &&
      flow.some(({ after, borrowed }) => after?.includes(row.id) && !borrowed?.includes(row.id)) &&
      this.#parentsOf(row).every((each) => flow.includes(each))
    for (let row = this.rows.findLast(joins); row; row = this.rows.findLast(joins)) flow.push(row)
    return flow.slice(1)
  }

  /** @param like  only those of this job's tenant */
  #running(like?: Row): Row[] {
    return this.rows.filter((row) => row.isRunning && this.#shareTenant(row, like ?? row))
  }

  #shareTenant(a: Row, b: Row): boolean {
    return !this.settings.tenants || a.tenant === b.tenant
  }

  /** The broker chooses the order of jobs whose waits end together. */
  #isBefore(a: Row, b: Row): boolean {
    if (a.queued!.turn !== b.queued!.turn) return a.queued!.turn < b.queued!.turn
    return a.wasLate || b.wasLate ? this.#choice(a.id)!.offset < this.#choice(b.id)!.offset : a.id < b.id
  }
}

/** Whether a job keeps its `dedupeId` beyond `dedupeMs`, and can be replaced. A suspended one has started its work. */
function holdsId(row: Row): boolean {
  return isEarly(row) && !row.hasSuspended
}

function shareLock(a: Row, b: Row): boolean {
  return (a.key !== undefined && a.key === b.key) || (a.unique !== undefined && a.unique === b.unique)
}

/** Without the jitter, which may shorten a backoff by half. */
function delayOf(retry: RetryDelays, failures: number): number {
  if ('delaysMs' in retry) return retry.delaysMs[failures - 1] ?? retry.delaysMs.at(-1)!
  return Math.min(retry.firstMs * 2 ** (failures - 1), retry.maxMs)
}

function withLeast(rows: readonly Row[], measure: (row: Row) => number): Row[] {
  const least = Math.min(...rows.map(measure))
  return rows.filter((row) => measure(row) === least)
}

function refuse(code: ErrorCode): never {
  throw new GomqError(code, 'the model refuses this call')
}

function errorOfParent(child: Row): string {
  return `its child ${child.id.toString(16).padStart(24, '0')} is ${child.state}`
}
