import {
  decodeOutcome,
  GomqError,
  isOfQueue,
  nounsOf,
  OUTCOMES,
  type OutcomeFields,
  type PackedResult,
  type ReportedOutcome,
  uncountedChargeWarning,
} from '@gomq/protocol'
import { checkWorksIn, maySeeGroup, mayWorkIn, noSuchGroup, notOwnerOf } from '../../access/group-access.js'
import type { Principal } from '../../access/principal.js'
import type { EngineContext } from '../../context/engine-context.js'
import type { HttpSuspension } from '../../job-table/job-port.js'
import type { LogReads } from '../../log/log-reads.js'
import { CAUSES } from '../../records/causes.js'
import type { ConsumerGroups } from '../consumer-groups.js'
import type { GroupCoordinator } from '../group-coordinator.js'
import { becomeOwner } from '../members/first-consumer.js'
import type { Holder, OutcomeReport } from './http-leases.js'
import { refusalToWork, type Taken, type TakeRequest, type Worker } from './long-polls.js'
import { parseReceipt, type Receipt, receiptText } from './receipt.js'
import { RepeatedTakes } from './repeated-takes.js'

/** The outcome of one message, as a worker reports it. */
export interface Settlement
  extends Omit<OutcomeFields, 'isUnstarted'>,
    Omit<OutcomeReport, 'outcome' | 'results' | 'onDying'> {
  readonly receipt: string
  /** For `returned` without a delay: the worker is closing, and has stopped the handler. */
  readonly handOver?: boolean | undefined
  /** If the job dies of this outcome, its death is unheard until a worker confirms it. */
  readonly confirmsDeath?: boolean | undefined
  /** The result of a job, or why it has none. Ignored for other messages, and for other outcomes than `done`. */
  readonly result: PackedResult | null
  /** Lines for the log of a job. */
  readonly log?: readonly string[] | undefined
}

/** For each receipt of a request, why it has changed nothing; undefined: it counts. */
export type ReceiptErrors = readonly (GomqError | undefined)[]

/** Keeps what a worker reports about the job at an offset, if the message is a job of the group. */
interface JobReporter {
  setProgress(group: string, offset: number, value: Uint8Array): void
  addLines(group: string, offset: number, lines: readonly string[]): void
}

/** Keeps a death from the other workers of its queue for a while. */
interface DeathLeases {
  lease(group: string, offset: number): void
}

/** Handles one receipt. Must call `onNoted` when the group's next record has the change. */
type ReceiptStep = (
  coordinator: GroupCoordinator,
  receipt: Receipt,
  index: number,
  onNoted: () => void,
) => GomqError | undefined

/**
 * The commands of workers that have no connection: they take messages for a time, and extend or settle them by receipt.
 * Each command checks the permissions of its caller, and answers once: when its changes have committed, or with an
 * error if this broker stops leading first.
 */
export class HttpWorkerCommands {
  readonly #context: EngineContext
  readonly #groups: ConsumerGroups
  readonly #reports: JobReporter
  readonly #deaths: DeathLeases
  readonly #repeats: RepeatedTakes
  /** For each request without an answer, the function that ends it with an error. */
  readonly #open = new Set<(error: GomqError) => void>()
  #isStopped = false

  constructor(
    context: EngineContext,
    groups: ConsumerGroups,
    reports: JobReporter,
    deaths: DeathLeases,
    reads: LogReads,
  ) {
    this.#repeats = new RepeatedTakes(context, reads)
    this.#context = context
    this.#groups = groups
    this.#reports = reports
    this.#deaths = deaths
  }

  /**
   * Takes messages of a group. The caller limits the number of requests that wait, because each holds a connection.
   * @returns a function to call, in a step of the engine, if the answer has not reached the worker or will not. The
   *   messages are then free, and their attempts do not count
   * @throws GomqError NO_SUCH_GROUP, NOT_AUTHORIZED
   */
  take(
    name: string,
    request: TakeRequest,
    nowMs: number,
    then: (answer: Taken | GomqError) => void,
  ): (nowMs: number) => void {
    const { state, delivery } = this.#context
    const { principal } = request
    const group = state.groups.get(name)
    if (group === undefined || !maySeeGroup(principal, group.settings.filters)) throw missingGroup(name)
    checkWorksIn(principal, group)
    delivery.nowMs = nowMs
    let [taken, withdraw]: [Taken?, (() => boolean)?] = []
    const release = () => {
      const receipts = [...(taken?.messages.values() ?? [])].map(({ receipt }) => receipt)
      taken = undefined
      const step: ReceiptStep = ({ httpLeases }, receipt, _, onNoted) =>
        httpLeases.isRepeated(receipt)
          ? void onNoted()
          : httpLeases.settle(receipt, { outcome: OUTCOMES.released }, holderOf(request), delivery.nowMs, onNoted)
      if (receipts.length > 0) this.#forEach(undefined, receipts, step, () => undefined)
    }
    const end = (answer: Taken | GomqError) => {
      if (!(answer instanceof GomqError)) taken = answer
      if (!this.#open.delete(end)) return release()
      const isWithdrawn = answer instanceof GomqError && withdraw?.()
      then(this.#isStopped && request.key !== undefined && !isWithdrawn ? mayHoldLeases() : answer)
    }
    this.#open.add(end)
    const whenReady = () => this.#groups.whenReady(name, poll)
    const poll = (coordinator: GroupCoordinator | undefined) => {
      if (!this.#open.has(end)) return
      if (coordinator === undefined) return end(missingGroup(name))
      // Another consumer may have become the owner meanwhile.
      const ready = state.groups.get(name)!
      if (ready.settings.owner !== undefined && !mayWorkIn(principal, ready)) return end(notOwnerOf(name))
      if (becomeOwner(this.#groups.records, ready, principal, delivery.nowMs, whenReady)) return
      this.#groups.idling.handleJoin(name, delivery.nowMs)
      if (this.#repeats.answer(coordinator, request, end)) return this.#groups.dispatchLater(coordinator)
      const waitMs = Math.max(0, nowMs + request.waitMs - delivery.nowMs)
      withdraw = coordinator.longPolls.add({ ...request, waitMs }, delivery.nowMs, end)
      // A request that does not wait must get the messages that are due, even if the group has only just been loaded.
      coordinator.handleTick(delivery.nowMs)
    }
    whenReady()
    return (atMs) => {
      // The broker may lead again by now, with another engine.
      if (this.#isStopped) return
      delivery.nowMs = atMs
      end(new GomqError('ABORTED', 'the caller has hung up'))
    }
  }

  /**
   * Lets the leases of these receipts end `leaseMs` from now; by default after the group's `ackTimeoutMs`, and no
   * earlier than before.
   * @param progress  for those messages that are jobs, as msgpack
   */
  extend(
    worker: Worker,
    receipts: readonly string[],
    {
      leaseMs,
      progress,
      log,
      cost,
    }: Pick<Settlement, 'log' | 'cost'> & {
      readonly leaseMs: number | undefined
      readonly progress: Uint8Array | undefined
    },
    nowMs: number,
    then: (errors: ReceiptErrors | GomqError) => void,
  ): void {
    const { delivery } = this.#context
    delivery.nowMs = nowMs
    const step: ReceiptStep = (coordinator, receipt, _, onNoted) => {
      const lease = coordinator.httpLeases.findToExtend(receipt, holderOf(worker))
      const error = lease && coordinator.httpLeases.extend(lease, leaseMs, delivery.nowMs)
      if (lease !== undefined && progress !== undefined)
        this.#reports.setProgress(coordinator.name, receipt.offset, progress)
      if (lease !== undefined && log !== undefined) this.#reports.addLines(coordinator.name, receipt.offset, log)
      warnOfCost(worker, coordinator, cost)
      coordinator.httpLeases.charge(receipt, cost)
      onNoted()
      return lease === undefined ? coordinator.httpLeases.refusalOf(receipt) : error
    }
    this.#forEach(worker.principal, receipts, step, then)
  }

  /**
   * Settles messages. The same request may be sent again, and has the same answer. If a result does not fit on the
   * disk, its lease is extended, the other items count, and the answer is an error that asks for the request again.
   */
  settle(
    worker: Worker,
    items: readonly Settlement[],
    nowMs: number,
    then: (errors: ReceiptErrors | GomqError) => void,
  ): void {
    const { delivery, jobPort } = this.#context
    delivery.nowMs = nowMs
    const holder = holderOf(worker)
    let mustRepeat = false
    const step: ReceiptStep = (coordinator, receipt, index, onNoted) => {
      const item = items[index]!
      const { mayBeLate, written, log, cost } = item
      const outcome = outcomeOf(item, coordinator)
      warnOfCost(worker, coordinator, cost)
      if (outcome.kind === 'paused' && outcome.whole === 'tenant' && coordinator.settings.tenants === undefined) {
        onNoted()
        return new GomqError(
          'INVALID_ARGUMENT',
          `wholeTenant needs a ${nounsOf(coordinator.name).group} with tenants; use wholeGroup`,
        )
      }
      const result = item.result && { ...item.result, offset: receipt.offset }
      if (result && coordinator.messages.jobs.admitResults([result]) === undefined) {
        const lease = coordinator.httpLeases.findToExtend(receipt, holder)
        if (lease !== undefined) coordinator.httpLeases.keepForResult(lease, delivery.nowMs)
        if (mayBeLate || coordinator.httpLeases.mayFinish(receipt, holder, written)) {
          mustRepeat = true
          return void onNoted()
        }
      }
      if (log !== undefined && coordinator.httpLeases.findToExtend(receipt, holder))
        this.#reports.addLines(coordinator.name, receipt.offset, log)
      if (result && jobPort.changes.isFullWith([result])) this.#groups.records.flush(delivery.nowMs)
      const onDying = item.confirmsDeath ? () => this.#awaitConfirmation(coordinator, receipt) : undefined
      const report = { outcome, mayBeLate, written, cost, results: result && [result], onDying }
      return coordinator.httpLeases.settle(receipt, report, holder, delivery.nowMs, onNoted)
    }
    const receipts = items.map(({ receipt }) => receipt)
    const pauses = items.some((item) => item.pauses != null)
    this.#forEach(worker.principal, receipts, step, (errors) => then(mustRepeat ? resultWaits() : errors), { pauses })
  }

  #awaitConfirmation({ name, messages }: GroupCoordinator, { offset }: Receipt): void {
    if (messages.abandonDying(offset, offset + 1).length > 0) this.#deaths.lease(name, offset)
  }

  /**
   * Suspends the job of a receipt, and adds its new children. The same request may be sent again.
   * @param then  gets the refusal, if there is one
   */
  suspend(
    worker: Worker,
    text: string,
    { written, cost, ...terms }: HttpSuspension & Pick<OutcomeReport, 'written' | 'cost'>,
    nowMs: number,
    then: (refusal: GomqError | undefined) => void,
  ): void {
    this.#context.delivery.nowMs = nowMs
    const step: ReceiptStep = (coordinator, receipt, _, onNoted) => {
      try {
        warnOfCost(worker, coordinator, cost)
        // It counts even if the suspension is refused.
        coordinator.httpLeases.charge(receipt, cost)
        return this.#suspend(coordinator, worker, receipt, terms, { written, cost })
      } catch (error) {
        if (error instanceof GomqError) return error
        throw error
      } finally {
        onNoted()
      }
    }
    const answer = (errors: ReceiptErrors | GomqError) => then(errors instanceof GomqError ? errors : errors[0])
    this.#forEach(worker.principal, [text], step, answer, { needsKeys: true })
  }

  #suspend(
    coordinator: GroupCoordinator,
    worker: Worker,
    receipt: Receipt,
    terms: HttpSuspension,
    report: Pick<OutcomeReport, 'written' | 'cost'>,
  ): GomqError | undefined {
    const { delivery, jobPort } = this.#context
    const { name, httpLeases, messages } = coordinator
    const settle = () =>
      httpLeases.settle(receipt, { outcome: OUTCOMES.suspended, ...report }, holderOf(worker), delivery.nowMs, () => {})
    // The request is repeated, or the job has ended in another way.
    if (messages.jobs.isObsolete(receipt.offset, false) || httpLeases.wasDone(receipt)) {
      const isAcked = messages.jobs.isDone(receipt.offset) && messages.jobs.storedAt(receipt.offset)?.attempt !== 0
      return settle() ?? (isAcked ? httpLeases.refusalOf(receipt) : undefined)
    }
    const checkHeld = () => {
      if (!httpLeases.mayFinish(receipt, holderOf(worker), report.written))
        throw settle() ?? httpLeases.refusalOf(receipt)
    }
    jobPort.suspend(worker.principal, { group: name, offset: receipt.offset, checkHeld, settle }, terms)
    return undefined
  }

  /** Called when this broker stops or no longer leads. @param error  for the callers that wait */
  stop(error: GomqError): void {
    this.#isStopped = true
    for (const end of this.#open) end(error)
  }

  /**
   * Runs `step` for each valid receipt, as soon as its group is ready.
   * @param principal  undefined: the broker itself
   * @param needs  `pauses`: a step may pause a tenant or a group. `needsKeys`: it asks for the key of its message
   */
  #forEach(
    principal: Principal | undefined,
    texts: readonly string[],
    step: ReceiptStep,
    then: (errors: ReceiptErrors | GomqError) => void,
    { pauses = false, needsKeys = false } = {},
  ): void {
    const { delivery, state } = this.#context
    const { records } = this.#groups
    const receipts = texts.map(parseReceipt)
    const errors: (GomqError | undefined)[] = receipts.map((receipt) => (receipt ? undefined : unknownReceipt()))
    const end = (answer: ReceiptErrors | GomqError) => void (this.#open.delete(end) && then(answer))
    this.#open.add(end)
    const names = new Set(receipts.filter((receipt) => receipt !== undefined).map(({ group }) => group))
    const handleGroupEnded = countdown(names.size + 1, () => end(errors))
    const handleGroup = (name: string): void =>
      this.#groups.whenReady(name, (coordinator) => {
        const isUnread = (receipt?: Receipt) =>
          receipt?.group === name &&
          coordinator?.holders.claims.knowsKeyOf(receipt.offset, () => handleGroup(name)) === false
        if (needsKeys && receipts.some(isUnread)) return
        const salt = state.taken.of(name)?.salt
        const refusal = coordinator && principal && refusalToWork(principal, coordinator)
        const valid: number[] = []
        for (let index = 0; index < receipts.length; index++) {
          const receipt = receipts[index]
          if (receipt?.group !== name) continue
          if (salt === undefined || receiptText(receipt, salt) !== texts[index]) errors[index] = unknownReceipt()
          else if (refusal !== undefined) errors[index] = refusal
          else valid.push(index)
        }
        if (coordinator === undefined || valid.length === 0) return handleGroupEnded()
        if (coordinator.messages.progress.isRecordFull) records.flush(delivery.nowMs)
        const handleStored = pauses ? () => coordinator.recalls.whenOver(handleGroupEnded) : handleGroupEnded
        const onNoted = countdown(valid.length + 1, () => coordinator.httpLeases.afterCommit(handleStored))
        for (const index of valid) errors[index] = step(coordinator, receipts[index]!, index, onNoted)
        onNoted()
        this.#groups.dispatchLater(coordinator)
      })
    for (const name of names) handleGroup(name)
    handleGroupEnded()
  }
}

/** In a SETTLE any reason marks a hand-over. Over HTTP only `handOver` does, and its reason is optional. */
function outcomeOf(item: Settlement, { messages }: GroupCoordinator): ReportedOutcome {
  if (item.handOver) return decodeOutcome({ ...item, reason: item.reason ?? messages.policy.worded(CAUSES.closed) })
  const outcome = decodeOutcome(item)
  return outcome.kind === 'handedOver' ? OUTCOMES.released : outcome
}

/** Returns a function that calls `run` when it has been called `count` times. */
function countdown(count: number, run: () => void): () => void {
  let left = count
  return () => {
    if (--left === 0) run()
  }
}

function warnOfCost({ warn }: Worker, { name, settings }: GroupCoordinator, cost: number | undefined): void {
  const warning = cost ? uncountedChargeWarning(name, settings) : undefined
  if (warning !== undefined) warn?.(warning)
}

function holderOf({ principal: { user = '', identity }, remote }: Worker): Holder {
  return { user, remote, identity }
}

function missingGroup(name: string): GomqError {
  const { code, message } = noSuchGroup(name)
  const hint = isOfQueue(name) ? '' : '. For a queue, send queue in place of name'
  return new GomqError(
    code,
    `${message}; create it with PUT /v1/groups, or with gomqctl ${nounsOf(name).group}s set${hint}`,
  )
}

/** An empty answer would make the worker choose a new key. */
function mayHoldLeases(): GomqError {
  return new GomqError(
    'UNAVAILABLE',
    'the broker has stopped leading, and the request may hold leases; send it again with the same key',
  )
}

/** Workers repeat a request after the status 503, which `DISK_FULL` does not have. */
function resultWaits(): GomqError {
  return new GomqError(
    'UNAVAILABLE',
    'the disk of the broker has no space for a result; its lease is extended, so send the request again in a second',
    { subcode: 'RESULT_WAITS' },
  )
}

function unknownReceipt(): GomqError {
  return new GomqError(
    'INVALID_ARGUMENT',
    'this receipt is unknown; send it unchanged, as POST /v1/groups/take has given it',
  )
}
