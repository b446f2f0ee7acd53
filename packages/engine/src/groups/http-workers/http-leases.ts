import {
  type AttemptOutcome,
  bearsNoInterruption,
  FEATURE_LEVEL_HTTP_PREFETCH,
  GomqError,
  type JobResult,
  lastAttemptOf,
  nounsOf,
  OUTCOMES,
  randomIdentity,
  START_PERMIT_MS,
  settleOutcomeOf,
} from '@gomq/protocol'
import type { Identity } from '../../access/authorizer.js'
import { Deadlines } from '../../collections/deadlines.js'
import { countOf, offsetsOf } from '../../collections/flat-ranges.js'
import { outputLost } from '../../job-table/job-port.js'
import { TAKE_POLL_MS } from '../../limits.js'
import { CAUSES } from '../../records/causes.js'
import {
  keyOfLease,
  type LeaseEnd,
  type LeasesRecord,
  type TakenDelivery,
} from '../../state/groups/stored-http-leases.js'
import type { WaitReason } from '../../state/groups/waits.js'
import { partsOfSessionKey } from '../../state/sessions/session-key.js'
import { httpDelivery } from '../holders/deliveries.js'
import { HttpWorker } from './http-worker.js'
import type { HttpWorkersPort } from './http-workers-port.js'
import { PendingLeases } from './pending-leases.js'
import { parseReceipt, type Receipt, receiptText } from './receipt.js'

/** A message that a worker has taken. */
export interface TakenMessage {
  readonly receipt: string
  readonly attempt: number
  /** How often handlers have postponed the job; undefined: never. */
  readonly postponements?: number | undefined
  /** The attempt whose failure is final. */
  readonly maxAttempts?: number | undefined
  /** How many earlier attempts count as interruptions; undefined: none. */
  readonly interruptions?: number | undefined
  readonly maxInterruptions?: number | undefined
  /** Set if the message must not begin again after a hand-over. */
  readonly runsOnce?: true | undefined
  /** Set if the worker starts the message later, or returns it. */
  readonly isPrefetched?: true | undefined
}

/** How a worker settles a message. */
export interface OutcomeReport {
  readonly outcome: AttemptOutcome
  /** For `done`: the result of the job. */
  readonly results?: JobResult[] | null
  /** For `done`: whether it counts although later attempts have started. */
  readonly mayBeLate?: boolean | undefined
  /** For `done`: the sequence of the worker's next write of output. */
  readonly written?: number | undefined
  /** What the attempt has cost in all. */
  readonly cost?: number | undefined
  /** Called if the message is dying of this outcome. */
  readonly onDying?: (() => void) | undefined
}

/** The worker that sends a receipt. */
export interface Holder extends Pick<TakenDelivery, 'user' | 'remote'> {
  readonly identity: Identity
}

interface Lease {
  readonly offset: number
  readonly delivery: TakenDelivery
  readonly httpWorker: HttpWorker
  readonly dispatchId: number
  /** Its end in ms since 1970. It does not lapse while its record has not committed. */
  untilMs: number
  /** Time beyond the job's time limit: what stalls of the broker have taken, and the worker's grace period. */
  extraMs: number
  /** Counts its records, so that only the last one starts its time. */
  version: number
}

/** A request that was answered, and holds messages. */
interface Answered {
  readonly httpWorker: HttpWorker
  readonly delivery: TakenDelivery
  /** Whether the request has come again, so that two answers have its receipts. */
  isRepeated?: true
}

/** The terms of a request for its leases. */
export interface LeaseTerms {
  readonly leaseMs: number
  /** See `TakeRequest.graceMs`. */
  readonly graceMs?: number | undefined
  /** See `TakeRequest.key`. */
  readonly key?: number | undefined
}

/** The dispatch of a message that was taken under an earlier leader, or whose lease had lapsed. */
const RESTORED_DISPATCH_ID = 1

/** The waits that a lease leaves behind if its start was never reported. They have not counted its attempt. */
const UNSTARTED_WAITS: readonly (WaitReason | undefined)[] = ['reserved', 'returned', 'requeued']

/**
 * The messages of a group that workers have taken over HTTP. For the group they are in work at a {@link HttpWorker}.
 * The log lists each as it lists any message with a lease, and has the number of its delivery. So the next leader holds
 * it for the same receipt.
 *
 * The lease of a prefetched message counts no attempt until its worker extends it, which reports the start.
 */
export class HttpLeases {
  /** Whether workers may have prefetched messages from an earlier leader. */
  readonly mayInheritPrefetched: boolean
  readonly #port: HttpWorkersPort
  readonly #leases = new Map<number, Lease>()
  /** The leases that a seek has ended. Each keeps its place until its worker settles it, or its time is over. */
  readonly #revoked = new Map<number, Lease>()
  /** By the number of the delivery. Each holds at least one message. */
  readonly #workers = new Map<number, Answered>()
  /** Those of them whose requests had a key. */
  readonly #byKey = new Map<number, Answered>()
  /** The prefetched messages without a report of their start, and until when their workers may start them. */
  readonly #unstarted = new Map<Lease, number>()
  readonly #deadlines = new Deadlines<Lease>()
  readonly #pending = new PendingLeases()
  #salt: number | undefined
  #lastDelivery: number
  /** Until then no lease lapses, because the next record is full. */
  #pausedUntilMs = 0

  constructor(port: HttpWorkersPort) {
    const stored = port.context.state.taken.of(port.name)
    this.#port = port
    this.#salt = stored?.salt
    this.#lastDelivery = stored?.lastDelivery ?? 0
    this.mayInheritPrefetched =
      Boolean(stored?.leases.size) && port.context.queue.featureLevel >= FEATURE_LEVEL_HTTP_PREFETCH
    if (stored?.leases.size) port.messages().load(this.#recover(stored.leases))
  }

  get isEmpty(): boolean {
    return this.#leases.size === 0
  }

  /** The answered requests that still hold messages. */
  get httpWorkers(): HttpWorker[] {
    return [...this.#workers.values()].map(({ httpWorker }) => httpWorker)
  }

  /** The answered request that holds the message. */
  httpWorkerOf(offset: number): HttpWorker | undefined {
    return (this.#leases.get(offset) ?? this.#revoked.get(offset))?.httpWorker
  }

  /** The receipt of the message's lease, if it has one. */
  receiptOf(offset: number): string | undefined {
    const lease = this.#leases.get(offset)
    return lease && receiptText({ group: this.#port.name, offset, delivery: lease.delivery.number }, this.#salt!)
  }

  /** Whether the lease of this receipt has ended, and no later request has got the message. */
  wasLast(offset: number, receipt: string): boolean {
    const { context, name: group } = this.#port
    const [stored, delivery] = [context.state.taken.of(group), parseReceipt(receipt)?.delivery ?? 0]
    if (stored === undefined || receipt !== receiptText({ group, offset, delivery }, stored.salt)) return false
    if ((this.#endOf(delivery, offset)?.outcome ?? 'lost') === 'lost') return false
    for (const end of stored.ends.values()) if (end.offset === offset && end.delivery > delivery) return false
    return (stored.leases.get(offset)?.number ?? delivery) === delivery
  }

  /** Whether the receipt was settled as `done`, or so long ago that the group has forgotten how. */
  wasDone({ offset, delivery }: Receipt): boolean {
    const outcome = this.#endOf(delivery, offset)?.outcome ?? 'done'
    return (
      outcome === 'done' && delivery <= this.#lastDelivery && this.#leases.get(offset)?.delivery.number !== delivery
    )
  }

  /**
   * A worker cannot be asked for its prefetched messages, but soon starts or returns them by itself.
   * @returns a function that tells whether one of those that are affected now can still start
   */
  watchPrefetched(isAffected: (offset: number) => boolean): () => boolean {
    const { delivery } = this.#port.context
    const leases = [...this.#unstarted.keys()].filter(({ offset }) => isAffected(offset))
    return () => leases.some((lease) => delivery.nowMs < (this.#unstarted.get(lease) ?? 0))
  }

  /** When {@link lapse} must be called; infinity: never. */
  get nextMs(): number {
    return Math.max(this.#deadlines.nextMs ?? Number.POSITIVE_INFINITY, this.#pausedUntilMs)
  }

  /**
   * Starts a lease for each message that the HTTP worker has got.
   * @param then  called when the leases have committed, with the messages by offset
   */
  grant(
    httpWorker: HttpWorker,
    dispatches: readonly number[],
    { leaseMs, graceMs = 0, key }: LeaseTerms,
    nowMs: number,
    then: (messages: Map<number, TakenMessage>) => void,
  ): void {
    const { user = '', remote } = httpWorker.connection
    this.#salt ??= randomIdentity(this.#port.context.options.random)
    const sinceMs = Math.floor(nowMs)
    const delivery = { number: ++this.#lastDelivery, user, remote, sinceMs, ...(key !== undefined && { key }) }
    const leases: Lease[] = []
    this.#addWorker(httpWorker, delivery)
    for (const dispatchId of dispatches)
      for (const offset of offsetsOf(httpWorker.heldWithin(dispatchId, 0, Number.POSITIVE_INFINITY))) {
        leases.push(this.#add(offset, delivery, httpWorker, dispatchId))
        this.#pending.begin(delivery, offset)
      }
    for (const lease of leases) {
      const isPrefetched = !httpWorker.hasStarted(lease.offset)
      lease.extraMs = isPrefetched ? graceMs + START_PERMIT_MS : graceMs
      if (isPrefetched) this.#unstarted.set(lease, nowMs + START_PERMIT_MS)
    }
    this.#port.messages().jobs.handleDelivered(httpWorker.held, httpDelivery(delivery.number))
    this.#port
      .messages()
      .jobs.handleStarted(httpWorker.heldByStart.started, this.#port.outcomeHandler.runOf(httpWorker, nowMs))
    this.renew(leases, leaseMs, nowMs)
    this.afterCommit(() => then(this.#takenOf(leases)))
  }

  /**
   * Grants the leases of the earlier request with this key again. Their times start anew, because the worker has not
   * had the messages. Undefined: that request holds none.
   * @returns their offsets in the order of the first answer, and a function like the `then` of {@link grant}
   */
  repeat(
    { leaseMs, graceMs = 0, key }: LeaseTerms,
    nowMs: number,
  ): { readonly offsets: number[]; whenStored(then: (messages: Map<number, TakenMessage>) => void): void } | undefined {
    const answered = key === undefined ? undefined : this.#byKey.get(key)
    if (answered === undefined) return undefined
    const leases = [...this.#leases.values()].filter(({ httpWorker }) => httpWorker === answered.httpWorker)
    if (leases.length === 0) return undefined
    answered.isRepeated = true
    for (const lease of leases)
      lease.extraMs = Math.max(lease.extraMs, Math.ceil(nowMs) - lease.delivery.sinceMs + graceMs)
    // The first answer may have arrived after all, and its worker may count on a longer lease.
    this.renew(
      leases.filter(({ untilMs }) => untilMs < nowMs + leaseMs),
      leaseMs,
      nowMs,
    )
    return {
      offsets: leases.map(({ offset }) => offset),
      whenStored: (then) => this.afterCommit(() => then(this.#takenOf(leases))),
    }
  }

  /** Whether a second answer has this receipt. Then the loss of one answer does not free the message. */
  isRepeated({ delivery }: Receipt): boolean {
    return this.#workers.get(delivery)?.isRepeated === true
  }

  /** What a worker is told of the leases that still hold. Ends those whose messages must not reach it. */
  #takenOf(leases: readonly Lease[]): Map<number, TakenMessage> {
    const messages = this.#port.messages()
    const taken = new Map<number, TakenMessage>()
    for (const lease of leases) {
      const { offset } = lease
      if (this.#leases.get(offset) !== lease) continue
      if (messages.isCancelled(offset) || this.#port.context.state.erasures.has(offset)) this.#drop(lease)
      else {
        const [attempt, limits] = [messages.attempts.attemptOf(offset), messages.policy.limitsOf(offset)]
        const interruptions = messages.attempts.interruptionsOf(offset)
        taken.set(offset, {
          receipt: this.receiptOf(offset)!,
          attempt,
          maxAttempts: lastAttemptOf({ attempt, interruptions }, limits.maxAttempts),
          interruptions: interruptions || undefined,
          maxInterruptions: limits.maxInterruptions,
          runsOnce: bearsNoInterruption(limits) || undefined,
          isPrefetched: this.#unstarted.has(lease) || undefined,
          postponements: messages.jobs.postponementsAt(offset) || undefined,
        })
      }
    }
    return taken
  }

  /** The lease of a receipt. One that has lapsed begins again, if no consumer has had the message since. */
  #find({ offset, delivery }: Receipt, { user, remote }: Holder): Lease | undefined {
    const lease = this.#leases.get(offset)
    if (lease !== undefined) return lease.delivery.number === delivery ? lease : undefined
    // A lapsed lease does not tell when its attempt began.
    if (this.#limitMsOf(offset) < Number.POSITIVE_INFINITY) return undefined
    const end = this.#endOf(delivery, offset)
    const wait = this.#port.messages().attempts.waitOf(offset)
    if (end?.outcome !== 'lapsed' || wait?.dueMs !== end.dueMs) return undefined
    const isUnstarted = UNSTARTED_WAITS.includes(wait.reason)
    const sinceMs = isUnstarted ? Math.floor(this.#port.context.delivery.nowMs) : end.dueMs
    return this.#claim(offset, { number: delivery, user, remote, sinceMs }, isUnstarted)
  }

  /**
   * The lease that a late `done` ends: another worker's, or a new one if the message is free. The next message of a key
   * must not start beside that worker, and a consumer with a connection ends its message itself.
   */
  #findLate({ offset, delivery }: Receipt, { user, remote }: Holder, nowMs: number): Lease | undefined {
    const { locks, inherited, jobs } = this.#port.messages()
    if (jobs.isSuperseded(offset, httpDelivery(delivery))) return undefined
    const lease = this.#leases.get(offset)
    if (lease !== undefined) return locks.mayHaveKey(offset) ? undefined : lease
    if (inherited.has(offset)) return undefined
    return this.#claim(offset, { number: delivery, user, remote, sinceMs: Math.floor(nowMs) })
  }

  /** The lease of a receipt whose work goes on. So one that has lapsed begins again only if its place is still free. */
  findToExtend(receipt: Receipt, holder: Holder): Lease | undefined {
    const { offset } = receipt
    return this.#leases.has(offset) || this.#port.hasSlotFor(offset) ? this.#find(receipt, holder) : undefined
  }

  /**
   * Records that the leases end `leaseMs` from now. This leader counts from the commit, when their worker is notified.
   */
  renew(leases: readonly Lease[], leaseMs: number, nowMs: number): void {
    const [started, unstarted]: [number[], number[]] = [[], []]
    for (const lease of leases) {
      const ranges = this.#unstarted.has(lease) ? unstarted : started
      ranges.push(lease.offset, lease.offset + 1)
      lease.untilMs = Math.ceil(nowMs) + leaseMs
      this.#deadlines.delete(lease)
    }
    const versions = leases.map((lease) => ++lease.version)
    this.#port.messages().lease(started, Math.ceil(nowMs) + leaseMs, 'awaited')
    this.#port.messages().lease(unstarted, Math.ceil(nowMs) + leaseMs, 'prefetched')
    this.afterCommit(() => {
      const untilMs = Math.ceil(this.#port.context.delivery.nowMs) + leaseMs
      for (const [i, lease] of leases.entries())
        if (lease.version === versions[i] && this.#leases.get(lease.offset) === lease) this.#schedule(lease, untilMs)
      this.#port.wake()
    })
  }

  /**
   * Like {@link renew}, for a lease that {@link findToExtend} has returned. A prefetched message has now started.
   * @param askedMs  undefined: the group's `ackTimeoutMs`, or the rest of the lease if that is longer
   */
  extend(lease: Lease, askedMs: number | undefined, nowMs: number): GomqError | undefined {
    const leaseMs = askedMs ?? Math.max(this.#port.settings().ackTimeoutMs, lease.untilMs - Math.ceil(nowMs))
    const { httpWorker, offset } = lease
    this.#pending.begin(lease.delivery, offset)
    if (this.#unstarted.delete(lease)) {
      httpWorker.handleStarted(offset, nowMs)
      this.#port.messages().jobs.handleStarted([offset, offset + 1], this.#port.outcomeHandler.runOf(httpWorker, nowMs))
    }
    this.renew([lease], leaseMs, nowMs)
    return this.#port.messages().isCancelled(offset) ? cancelled(this.#port.name) : undefined
  }

  /** Like {@link extend}, while a result waits for disk space. Its handler has ended, so no time limit applies. */
  keepForResult(lease: Lease, nowMs: number): void {
    lease.extraMs = Number.POSITIVE_INFINITY
    this.extend(lease, undefined, nowMs)
  }

  /** Whether {@link settle} would count `done` now. A lease that has lapsed may begin again. */
  mayFinish(receipt: Receipt, holder: Holder, written: OutcomeReport['written']): boolean {
    const messages = this.#port.messages()
    if (messages.jobs.lacksOutput(receipt.offset, written) || messages.isCancelled(receipt.offset)) return false
    return this.#find(receipt, holder) !== undefined
  }

  /** Counts what the attempt of a receipt has cost so far, if it has a lease. */
  charge({ offset, delivery }: Receipt, total: number | undefined): void {
    if (total === undefined) return
    for (const lease of [this.#leases.get(offset), this.#revoked.get(offset)])
      if (lease?.delivery.number === delivery)
        this.#port.charge(lease.httpWorker, offset, { dispatchId: lease.dispatchId, total })
  }

  /**
   * Settles the message of a receipt. A repeated call changes nothing and has the same result.
   * @param onNoted  called when the next record has the outcome
   * @returns why the outcome does not count; undefined: it counts
   */
  settle(
    receipt: Receipt,
    report: OutcomeReport,
    holder: Holder,
    nowMs: number,
    onNoted: () => void,
  ): GomqError | undefined {
    const { offset, delivery } = receipt
    const said = settleOutcomeOf(report.outcome)
    this.charge(receipt, report.cost)
    const revoked = this.#revoked.get(offset)
    if (revoked?.delivery.number === delivery) this.#endRevoked(revoked)
    // A suspension counts as `done`, and its message may be unfinished again.
    const wasSuspended = this.#port.messages().jobs.hasSuspended(offset) && this.wasDone(receipt)
    if (said === 'done' && !wasSuspended && this.#port.messages().jobs.lacksOutput(offset, report.written)) {
      onNoted()
      return outputLost()
    }
    const isLate = report.mayBeLate && said === 'done' && this.#endOf(delivery, offset)?.outcome !== 'lost'
    const lease = this.#find(receipt, holder) ?? (isLate ? this.#findLate(receipt, holder, nowMs) : undefined)
    // A lease that had lapsed may have started again.
    this.charge(receipt, report.cost)
    if (lease !== undefined && !this.#port.messages().isCancelled(offset)) {
      const { httpWorker, dispatchId } = lease
      // Its permissions decide whether a dead letter may have the reason.
      httpWorker.connection.identity = holder.identity
      const { results, onDying } = report
      const settled = { requestId: 0, messages: [dispatchId, offset, offset + 1], results, onDying }
      this.#port.outcomeHandler.settle(httpWorker, this.#outcomeOf(lease, report.outcome), settled, nowMs, onNoted)
      this.#end(lease, said, nowMs)
      return undefined
    }
    if (lease !== undefined) this.#drop(lease)
    onNoted()
    if (isLate && (this.#port.messages().jobs.isDone(offset) ?? this.#isFinished(offset))) return undefined
    const outcome =
      this.#endOf(delivery, offset)?.outcome ?? (wasSuspended || this.#isFinished(offset) ? 'done' : 'lost')
    return outcome === said ? undefined : this.refusalOf(receipt)
  }

  /** Makes the two decisions that a client with a connection makes itself. */
  #outcomeOf(lease: Lease, reported: AttemptOutcome): AttemptOutcome {
    if (reported.kind === 'released' && this.#unstarted.has(lease)) return OUTCOMES.unstarted
    // A job that must not run twice cannot be handed over.
    if (reported.kind === 'handedOver' && bearsNoInterruption(this.#port.messages().policy.limitsOf(lease.offset)))
      return { ...reported, kind: 'dead', delayMs: null }
    return reported
  }

  /** Why a receipt has no lease. */
  refusalOf({ delivery, offset }: Receipt): GomqError {
    const outcome = this.#endOf(delivery, offset)?.outcome
    if (outcome === 'cancelled' || this.#port.messages().isCancelled(offset)) return cancelled(this.#port.name)
    const { group, consumer, message } = nounsOf(this.#port.name)
    const why =
      outcome === 'lapsed'
        ? `its lease has ended, and the ${message} has gone to another ${consumer}, has lost its place to another ${message} or has ended; extend leases in time`
        : outcome === 'lost'
          ? `the ${group} was moved or purged`
          : `it was settled${outcome === undefined ? ', or its lease has ended' : ` as "${outcome}"`}`
    const text = `this receipt no longer holds the ${message} at offset ${offset}: ${why}`
    return new GomqError('MESSAGE_REASSIGNED', text)
  }

  /** See `Engine.handleStall`. The log keeps the earlier ends. @internal */
  handleStall(lostMs: number): void {
    this.#deadlines.postponeAll(lostMs)
    for (const lease of this.#leases.values()) lease.extraMs += lostMs
  }

  /** Ends the leases whose time is over. Attempts that have started count as failed, and make suspects. */
  lapse(nowMs: number): void {
    while (this.nextMs <= nowMs) {
      if (this.#port.messages().progress.isRecordFull) {
        this.#pausedUntilMs = nowMs + TAKE_POLL_MS
        return
      }
      const lease = this.#deadlines.takeDue(nowMs)!
      if (this.#revoked.has(lease.offset)) this.#endRevoked(lease)
      else if (this.#unstarted.has(lease)) this.#lapseUnstarted(lease, nowMs)
      else this.#lapse(lease, nowMs)
    }
  }

  /** The message may have started all the same, and killed its worker. So it is not prefetched again. */
  #lapseUnstarted(lease: Lease, nowMs: number): void {
    const messages = this.#port.messages()
    const ranges = this.#release(lease)
    messages.suspects.add(ranges, 'unknown')
    messages.release(ranges, nowMs)
    this.#end(lease, 'lapsed', nowMs, messages.attempts.waitOf(lease.offset)?.dueMs)
  }

  #lapse(lease: Lease, nowMs: number): void {
    const { httpWorker, dispatchId, offset, untilMs: atMs } = lease
    const limitMs = this.#limitMsOf(offset)
    if (atMs >= lease.delivery.sinceMs + limitMs) {
      const outcome = { kind: 'retry', delayMs: null, reason: `the worker did not end within ${limitMs} ms` } as const
      const settled = { requestId: 0, messages: [dispatchId, offset, offset + 1] }
      this.#port.outcomeHandler.settle(httpWorker, outcome, settled, nowMs)
      this.#port.messages().abandonDying(offset, offset + 1)
    } else {
      const { clientId } = partsOfSessionKey(httpWorker.connection.clientId)
      const messages = this.#port.messages()
      // The leases of a request lapse one by one, and the first still sees what was running together.
      const { started } = httpWorker.heldByStart
      httpWorker.crash ??= messages.suspects.crashOf(offsetsOf(started), countOf(started) > 1)
      const how = { reason: 'lapsed', crash: httpWorker.crash, isFinal: false, delayMs: 0 } as const
      this.#port.counts.failed++
      messages.fail(this.#release(lease), { cause: messages.policy.worded(CAUSES.notSettled), clientId, atMs, ...how })
    }
    this.#end(lease, 'lapsed', nowMs, atMs)
  }

  /** Calls `run` when all changes so far have committed. */
  afterCommit(run: () => void): void {
    this.#pending.afterNext(run)
    this.#port.handleProgress()
  }

  /** The record that must follow the group's next progress record, if any. */
  takeChanges(): { readonly record: LeasesRecord | undefined; handleCommitted(): void } | undefined {
    const noted = this.#pending.take()
    if (noted === undefined) return undefined
    const { content, handleCommitted } = noted
    const record = content && ({ kind: 'leases', name: this.#port.name, salt: this.#salt!, ...content } as const)
    return { record, handleCommitted }
  }

  /**
   * Called when the group has another position. The record of that change has ended all leases.
   * @returns half-open ranges of the messages on which workers may still work
   */
  handleMoved(): number[] {
    for (const lease of this.#leases.values()) {
      this.#revoked.set(lease.offset, lease)
      this.#schedule(lease, lease.untilMs)
    }
    this.#leases.clear()
    this.#pending.clear()
    return this.httpWorkers.flatMap(({ held }) => held)
  }

  /** Frees the places of the leases that a purge has ended, without waiting for their workers. */
  endAllRevoked(): void {
    for (const lease of this.#revoked.values()) this.#endRevoked(lease)
  }

  /** Holds the messages for which the log has a lease. Yields after each. */
  *#recover(stored: ReadonlyMap<number, TakenDelivery>): Generator<void> {
    const { attempts } = this.#port.messages()
    for (const [offset, delivery] of stored) {
      const { dueMs: untilMs = 0, reason } = attempts.waitOf(offset) ?? {}
      const lease = this.#claim(offset, delivery, reason === 'reserved')
      // The worker may have finished within its time limit, while there was no broker to tell.
      const graceMs = Math.min(this.#limitMsOf(offset), this.#port.settings().ackTimeoutMs)
      if (lease !== undefined) this.#schedule(lease, untilMs, Math.ceil(this.#port.context.delivery.nowMs) + graceMs)
      else {
        this.#pending.end(delivery, { delivery: delivery.number, offset, outcome: 'lapsed', dueMs: untilMs })
        this.#port.handleProgress()
      }
      yield
    }
  }

  /** Puts a message in work again. The log counts its attempt as failed, unless its start was never reported. */
  #claim(offset: number, known: TakenDelivery, isUnstarted = false): Lease | undefined {
    const { memberSet } = this.#port
    const messages = this.#port.messages()
    if (messages.jobs.isSuperseded(offset, httpDelivery(known.number))) return undefined
    if (!messages.takeover.claim(offset, messages.attempts.failuresOf(offset) + Number(isUnstarted))) return undefined
    const { number, user, remote, sinceMs } = known
    const origin = { user, remote, process: messages.jobs.processAt(offset) }
    const { httpWorker, delivery } =
      this.#workers.get(number) ?? this.#addWorker(new HttpWorker(origin, sinceMs), known)
    memberSet.restore(httpWorker, RESTORED_DISPATCH_ID, [offset, offset + 1])
    memberSet.update(httpWorker)
    const lease = this.#add(offset, delivery, httpWorker, RESTORED_DISPATCH_ID)
    if (isUnstarted) {
      httpWorker.handlePrefetched(offset)
      this.#unstarted.set(lease, 0)
    } else messages.reportHeld({ started: [offset, offset + 1], unstarted: [] })
    return lease
  }

  #addWorker(httpWorker: HttpWorker, delivery: TakenDelivery): Answered {
    const answered = { httpWorker, delivery }
    this.#workers.set(delivery.number, answered)
    if (delivery.key !== undefined) this.#byKey.set(delivery.key, answered)
    return answered
  }

  #forgetIfEmpty({ httpWorker, delivery: { number, key } }: Lease): void {
    if (httpWorker.heldCount > 0) return
    this.#workers.delete(number)
    if (key !== undefined && this.#byKey.get(key)?.httpWorker === httpWorker) this.#byKey.delete(key)
  }

  #add(offset: number, delivery: TakenDelivery, httpWorker: HttpWorker, dispatchId: number): Lease {
    const lease = { offset, delivery, httpWorker, dispatchId, untilMs: 0, extraMs: 0, version: 0 }
    httpWorker.delivery ??= httpDelivery(delivery.number)
    this.#leases.set(offset, lease)
    return lease
  }

  /**
   * A lease lapses after its last millisecond. So any later due time of its message is another one.
   * @param graceEndMs  the job's time limit does not end the lease before this time
   */
  #schedule(lease: Lease, untilMs: number, graceEndMs = 0): void {
    const limitEndMs = lease.delivery.sinceMs + lease.extraMs + this.#limitMsOf(lease.offset)
    lease.untilMs = Math.min(untilMs, Math.max(limitEndMs, graceEndMs))
    this.#deadlines.set(lease, lease.untilMs + 1)
  }

  #limitMsOf(offset: number): number {
    return this.#port.messages().jobs.traitsAt(offset)?.attemptTimeoutMs ?? Number.POSITIVE_INFINITY
  }

  #release({ httpWorker, dispatchId, offset }: Lease): number[] {
    return this.#port.memberSet.release(httpWorker, dispatchId, [offset, offset + 1])
  }

  /** Ends a message that was cancelled or erased. */
  #drop(lease: Lease): void {
    const messages = this.#port.messages()
    const ranges = this.#release(lease)
    messages.jobs.handleLeft(ranges)
    messages.finish(ranges)
    this.#end(lease, 'cancelled', this.#port.context.delivery.nowMs)
  }

  #endRevoked(lease: Lease): void {
    this.#port.messages().endRevoked(this.#release(lease))
    this.#revoked.delete(lease.offset)
    this.#unstarted.delete(lease)
    this.#deadlines.delete(lease)
    this.#forgetIfEmpty(lease)
  }

  /** @param dueMs  see {@link LeaseEnd.dueMs} */
  #end(lease: Lease, outcome: LeaseEnd['outcome'], nowMs: number, dueMs = 0): void {
    const { offset, delivery, httpWorker } = lease
    this.#leases.delete(offset)
    this.#unstarted.delete(lease)
    this.#deadlines.delete(lease)
    this.#forgetIfEmpty(lease)
    if (outcome !== 'done') this.#port.recordFirst(offset)
    this.#pending.end(delivery, { delivery: delivery.number, offset, outcome, dueMs })
    this.#port.handleProgress()
    this.#port.handleLeft(httpWorker, nowMs)
  }

  #endOf(delivery: number, offset: number): LeaseEnd | undefined {
    const stored = this.#port.context.state.taken.of(this.#port.name)
    return this.#pending.endOf(delivery, offset) ?? stored?.ends.get(keyOfLease(delivery, offset))
  }

  #isFinished(offset: number): boolean {
    const { context, name } = this.#port
    const messages = this.#port.messages()
    if (messages.isCancelled(offset)) return false
    return !messages.progress.isNoted(offset) && !context.state.groups.get(name)?.dead.has(offset)
  }
}

function cancelled(group: string): GomqError {
  return new GomqError(
    'JOB_CANCELLED',
    `the ${nounsOf(group).message} was cancelled; stop working on it, no outcome counts`,
  )
}
