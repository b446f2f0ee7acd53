import { performance } from 'node:perf_hooks'
import {
  type AttemptError,
  GomqError,
  isFailure,
  isOfQueue,
  type JobUpdate,
  type ListedJob,
  OUTCOMES,
  type OutputPage,
  type PackedResult,
  type ReportedOutcome,
  type SuspensionTerms,
} from '@gomq/protocol'
import type { HeldMessage } from '../../session/groups/membership.js'
import { reassigned } from '../../session/groups/message-losses.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import { lacksRoom } from '../jobs/follow-ups.js'
import { packedResultOf, warnOfMissingResult } from '../jobs/job-results.js'
import type { ChildJob } from '../jobs/suspend-options.js'
import * as internal from '../member-keys.js'
import { reportFailure } from '../publishing/request-failure.js'
import type { JobSteps } from '../steps/job-steps.js'
import type { StepSuspension } from '../steps/step-waits.js'
import { silent } from '../subscribing/silent.js'
import { detailsOf, messageOf, reasonOf } from '../thrown-value.js'
import { type AttemptCalls, type AttemptedMessage, type GroupTraits, wantedMsOf } from './attempt-calls.js'
import { AttemptStop } from './attempt-stop.js'
import { AttemptWrites } from './attempt-writes.js'
import type { GroupMessageOwner } from './group-message-owner.js'
import type { JobSaves } from './job-saves.js'
import { exceedsOutputLimit, isPermanent, markRefused, waitsForCapacity } from './refused-saves.js'
import { WatchedCall } from './watched-call.js'

/**
 *     open ----> running --+--> decided ----+--> reported
 *      |                   +--> takenOver --+      ^
 *      |                   +-----------------------+
 *      +-------------------------------------------+
 *
 * A failure after a refused save takes `decided` back to `running`. A failed batch ends `running` or `takenOver` with
 * `replaced` instead. `refusal` is what the program gets if it still tries to settle the message, and `failure` the
 * reason of a failed outcome.
 */
type State =
  /** No handler has the message. A loop reports each outcome at once. */
  | { readonly is: 'open' }
  /** A handler has it. Its `ack` and `fail` are reported at once, and so is its end. */
  | { readonly is: 'running' }
  /** The handler wants to give the message back, which waits for its end. It may still save and write. */
  | { readonly is: 'decided'; readonly outcome: ReportedOutcome; readonly failure: unknown; readonly atMs: number }
  /** A time limit, a closing worker or a call of children has stopped the handler. The worker chooses the outcome. */
  | { readonly is: 'takenOver'; readonly refusal: GomqError; readonly hasSaved: boolean }
  /** The outcome is on its way, or stored. */
  | {
      readonly is: 'reported'
      readonly outcome: ReportedOutcome
      readonly failure?: unknown
      readonly stored?: Promise<void>
      readonly refusal?: GomqError
    }
  /** Another call of the handler goes on with the message, in a new `Attempt`. */
  | { readonly is: 'replaced'; readonly refusal: GomqError }

/** What an attempt knows of the worker whose handler has its message. */
interface Handler<M = AttemptedMessage> {
  readonly isBatch?: true
  /**
   * Called when a checkpoint is stored, and before a step begins. The handler gets what it throws.
   * @param isIdle  whether no step runs that the job's signal would abort
   */
  handleCheckpoint(message: M, isIdle: boolean): void
}

const OPEN: State = { is: 'open' }
const RUNNING: State = { is: 'running' }
const ACKNOWLEDGED: State = { is: 'reported', outcome: OUTCOMES.done }

/**
 * A handler waits for the broker to confirm a pause of at least so many milliseconds. That can take a second. A shorter
 * pause could be over by then, and later jobs would pass the one that has asked for it.
 */
const AWAITED_PAUSE_MS_MIN = 2_000

/** How a last attempt that has found no capacity is postponed. The broker chooses the delay. */
const CAPACITY_WAIT = { kind: 'waitsForCapacity', delayMs: 2_000 } as const

/**
 * One attempt at a message of a group. The program acts on it through its `GroupMessage`; a worker calls it directly.
 * The first decision counts: see {@link State}. In any state a transaction may settle the message, and the broker may
 * cancel or requeue it. The session records that in {@link held}.
 */
export class Attempt implements AttemptCalls {
  /** The session's record of the message. */
  readonly held: HeldMessage
  readonly stop: AttemptStop
  hasRefusedSave = false
  isTraced = false
  steps: JobSteps | undefined
  readonly #message: AttemptedMessage
  readonly #owner: GroupMessageOwner
  #state = OPEN
  /** What the program has last asked a transaction to do with the message. `suspended`: that is stored. */
  #commit: 'acknowledges' | 'suspends' | 'suspended' | undefined
  /** The last call that was meant to settle the message, and may have failed to. */
  #settlingCall: WatchedCall<unknown> | undefined
  /** Made on first use, because most handlers neither save nor write. */
  #writes: AttemptWrites | undefined
  #handler: Handler | undefined

  constructor(message: AttemptedMessage, owner: GroupMessageOwner, held: HeldMessage) {
    this.#message = message
    this.#owner = owner
    this.held = held
    this.stop = new AttemptStop(held)
  }

  get number(): number {
    return this.held.dispatch.attempt
  }

  get group(): string {
    return this.#owner.group()
  }

  get traits(): GroupTraits {
    return this.#owner.traits(this.held)
  }

  /** Why the message went to another consumer, though the program had not settled it. */
  get lostBy(): GomqError | undefined {
    return this.held.lostBy
  }

  /** Set if the message was cancelled while the program worked on it. */
  get cancelledBy(): GomqError | undefined {
    return this.held.cancelledBy
  }

  get #loss(): GomqError | undefined {
    return this.cancelledBy ?? this.lostBy
  }

  // The handler

  /** Called before the handler starts. Keeps the message until its outcome is reported. */
  handleStarted<M extends AttemptedMessage>(handler?: Handler<M>): void {
    this.#handler = handler as Handler | undefined
    this.#state = RUNNING
    this.#owner.extend(this.held, Number.POSITIVE_INFINITY)
  }

  /** Called when the worker has finished with the message. One that a seek has taken kept its place until now. */
  handleEnded(): void {
    if (this.held.lostBy !== undefined) this.#owner.acknowledge(this.held)
  }

  /**
   * Hands the message to another call of the handler, after its batch has failed. The earlier call may still be
   * running, and can no longer settle the message.
   *
   * @param create  makes the message for the new call
   */
  renew<M>(create: (attemptOf: (message: AttemptedMessage) => Attempt) => M): M {
    this.#state = { is: 'replaced', refusal: this.#reassigned('its batch has failed') }
    return create((message) => {
      const next = new Attempt(message, this.#owner, this.held)
      next.handleStarted(this.#handler)
      if (this.#writes !== undefined) next.#openWrites().continueFrom(this.#writes)
      return next
    })
  }

  get signal(): AbortSignal {
    return this.stop.signal
  }

  abort(reason: unknown, hasFailed = false): void {
    if (hasFailed) this.takeOver(reasonOf(reason))
    this.stop.abort(reason)
  }

  /** From now on the program cannot settle the message, unless it has already. @returns whether that is new */
  takeOver(why: string): boolean {
    if (this.isSettled || this.isTakenOver) return false
    this.#state = { is: 'takenOver', refusal: this.#reassigned(why), hasSaved: false }
    return true
  }

  async extend(ms: number | undefined): Promise<void> {
    const refusal = this.lostBy ?? this.#refusal
    if (refusal !== undefined) throw refusal
    const wantedMs = wantedMsOf(ms)
    this.stop.handleExtended(wantedMs)
    this.#owner.extend(this.held, wantedMs)
  }

  // The outcome

  get outcome(): ReportedOutcome['kind'] | undefined {
    return 'outcome' in this.#state ? this.#state.outcome.kind : undefined
  }

  get failure(): unknown {
    return 'failure' in this.#state ? this.#state.failure : undefined
  }

  get isSettled(): boolean {
    return this.held.isSettled || 'outcome' in this.#state
  }

  /** Whether the worker settles the message in place of the program. */
  get isTakenOver(): boolean {
    return this.#refusal !== undefined
  }

  get #refusal(): GomqError | undefined {
    return 'refusal' in this.#state ? this.#state.refusal : undefined
  }

  /** Whether a closing worker has told the handler to stop, and the message is neither done nor has it failed. */
  get endsInHandOver(): boolean {
    const { outcome } = this
    return this.stop.handsOver && outcome !== 'done' && outcome !== 'retry' && outcome !== 'dead'
  }

  /** Resolves when the broker has stored the outcome; at once if no answer is awaited. */
  get stored(): Promise<void> {
    return (this.#state.is === 'reported' && this.#state.stored) || Promise.resolve()
  }

  /**
   * A refused `nack`, `postpone` or save, or a commit, whose outcome the program does not know. The message is not done
   * before it has resolved.
   */
  get unheededCall(): Promise<unknown> | undefined {
    return this.#settlingCall?.isUnheededAfter(this.outcome) ? this.#settlingCall : undefined
  }

  watch(call: WatchedCall<unknown>): void {
    this.#settlingCall = call
  }

  /** Like {@link ack}, but makes no promise. This is the path of a quick job. */
  acknowledge(result?: PackedResult): void {
    if ('outcome' in this.#state) return
    const call = this.unheededCall
    if (call !== undefined) return void call.catch((error) => this.settleForProgram('retry', error))
    if (this.#writes?.isOutputOpen || result?.value === null) return void this.ack(result)
    this.#state = ACKNOWLEDGED
    this.#owner.acknowledge(this.held, result)
  }

  ack(result: PackedResult | undefined): Promise<void> {
    if (!this.isSettled && !this.isTakenOver) warnOfMissingResult(this.group, result)
    const stored = this.#settle(OUTCOMES.done, undefined, result)
    const writes = this.#writes
    return writes?.isOutputOpen ? silent(stored.then(() => writes.outputStored())) : stored
  }

  fail(kind: 'retry' | 'dead', delayMs: number | null, reason: unknown): Promise<void> {
    this.handleFailing()
    if (reason === undefined || reason === null) return this.#settle({ kind, delayMs, reason: null })
    if (kind === 'retry' && delayMs === null && waitsForCapacity(this.held, reason)) return this.#settle(CAPACITY_WAIT)
    return this.#settle({ kind, delayMs, reason: messageOf(reason), ...factsOf(reason) }, reason)
  }

  requeue(outcome: ReportedOutcome): Promise<void> {
    return this.#settle(outcome)
  }

  /** Takes an outcome from the program. */
  #settle(outcome: ReportedOutcome, failure?: unknown, result?: PackedResult): Promise<void> {
    this.steps?.handleDecision()
    if (this.#refusal !== undefined) return silent(Promise.reject(this.#refusal))
    if ('outcome' in this.#state) return this.stored
    const endsMessage = outcome.kind === 'done' || outcome.kind === 'dead'
    const waitsForEnd = this.#state.is === 'running' && !endsMessage && !this.held.isSettled
    if (!waitsForEnd) return this.#report(outcome, failure, result)
    const pauses = outcome.kind === 'paused' && this.#loss === undefined
    const decision: ReportedOutcome = pauses ? { ...outcome, hasStarted: true } : outcome
    this.#state = { is: 'decided', outcome: decision, failure, atMs: performance.now() }
    if (!pauses) return this.#loss === undefined ? Promise.resolve() : silent(Promise.reject(this.#loss))
    const paused = silent(this.#owner.pause(this.held, outcome))
    return outcome.delayMs < AWAITED_PAUSE_MS_MIN ? Promise.resolve() : paused
  }

  /** Called when the handler has ended, or is abandoned. The decision's delay has run since the handler's call. */
  reportDecision(): void {
    if (this.#state.is !== 'decided') return
    const { outcome, failure, atMs } = this.#state
    const passedMs = Math.floor(performance.now() - atMs)
    const isDelayed = 'delayMs' in outcome && outcome.delayMs !== null
    void silent(
      this.#report(isDelayed ? { ...outcome, delayMs: Math.max(0, outcome.delayMs! - passedMs) } : outcome, failure),
    )
  }

  handleRefusedSave(): void {
    this.hasRefusedSave = true
  }

  /** Called when the handler fails. After a refused save, its decision would repeat the same step for ever. */
  handleFailing(): void {
    if (this.hasRefusedSave && this.#state.is === 'decided') this.#state = RUNNING
  }

  /**
   * Settles the message in place of the program, as after a handler has thrown, unless the program has decided. Its
   * later calls to settle the message are rejected.
   */
  settleForProgram(kind: 'retry' | 'dead' | 'handedOver', thrown: unknown): void {
    this.reportDecision()
    void silent(this.#report(this.#outcomeOf(kind, thrown)))
    if (this.#state.is === 'reported') this.#state = { ...this.#state, refusal: this.#reassigned(reasonOf(thrown)) }
  }

  /** The outcome of an attempt that an error has ended. */
  #outcomeOf(kind: 'retry' | 'dead' | 'handedOver', thrown: unknown): ReportedOutcome {
    const error = { reason: reasonOf(thrown), ...factsOf(thrown) }
    if (kind === 'handedOver') return { kind, ...error }
    return kind === 'retry' && waitsForCapacity(this.held, thrown) ? CAPACITY_WAIT : { kind, delayMs: null, ...error }
  }

  /** Frees the places of a cancelled message, whose handler has ended. */
  endCancelled(): Promise<void> {
    return this.#report(OUTCOMES.done)
  }

  /** The only step into `reported`, except for the quick path of {@link acknowledge}. */
  #report(given: ReportedOutcome, failure?: unknown, result?: PackedResult): Promise<void> {
    if (this.#state.is === 'reported') return this.stored
    // The failure of a request goes to its requester. With `failFast` no further attempt follows.
    const isFinal = isFailure(given) && this.#loss === undefined && reportFailure(this.#message, given.reason)
    const outcome: ReportedOutcome = isFinal ? { ...given, kind: 'dead' } : given
    this.#state = { is: 'reported', outcome, failure }
    // A closing worker is about to leave, and the next attempt discards what is still on its way.
    const stored =
      this.#writes?.isOutputOpen && !this.endsInHandOver
        ? silent(this.#reportAfterOutput(this.#writes, outcome, result))
        : this.#owner.settle(this.held, outcome, result)
    // A chunk that has failed may have changed the outcome.
    this.#state = { ...this.#state, stored }
    return stored
  }

  /** A job whose output lacks a chunk is not done. If the output is too large, no other attempt follows. */
  async #reportAfterOutput(writes: AttemptWrites, outcome: ReportedOutcome, result?: PackedResult): Promise<void> {
    if (writes.pendingOutput !== undefined) await writes.pendingOutput
    const failure = writes.outputFailure
    const isFinal = exceedsOutputLimit(failure)
    // The refusal is why the attempt fails, whatever the handler has made of it.
    const isCause = outcome.kind === 'retry' && (isFinal || (outcome.delayMs === null && lacksRoom(failure)))
    // An outcome that uses no attempt would meet the same refusal for ever.
    const isEndless = !isFailure(outcome) && (isFinal || isPermanent(failure))
    const isOverruled = outcome.kind === 'done' || isCause || isEndless
    if (failure === undefined || !isOverruled || this.#loss !== undefined)
      return this.#owner.settle(this.held, outcome, result)
    const overruling = this.#outcomeOf(isFinal ? 'dead' : 'retry', failure)
    this.#state = { ...this.#state, is: 'reported', outcome: overruling, failure }
    return this.#owner.settle(this.held, overruling)
  }

  // Transactions

  transacted(result?: unknown): TransactedMessage {
    const packed = packedResultOf(this.#message, result, this.resultBytesMax)
    warnOfMissingResult(this.group, packed)
    if (!this.isSuspended) this.#commit = 'acknowledges'
    const transacted = this.#owner.transacted(this.held, packed)
    const { reserve } = transacted
    return Object.assign(transacted, {
      reserve: () => !this.isTakenOver && !this.isSettled && reserve(),
      handleMayWait: () => this.#openWrites().saves.excuse(),
    })
  }

  /** Whether the broker has stored a suspension of the job. */
  get isSuspended(): boolean {
    return this.#commit === 'suspended'
  }

  /** Whether a transaction was to acknowledge the message and is not stored, or to suspend it and is not committed. */
  get lacksCommit(): boolean {
    const isAsked = this.#commit === 'acknowledges' || (this.#commit === 'suspends' && this.#settlingCall === undefined)
    return isAsked && !this.isSettled
  }

  suspending(suspension: SuspensionTerms): TransactedMessage {
    const transacted = this.transacted()
    if (!this.isSuspended) this.#commit = 'suspends'
    return {
      ...transacted,
      suspension,
      finish: () => {
        this.#commit = 'suspended'
        transacted.finish()
      },
      handleRefused: (error) => void (isPermanent(error) && markRefused(this, error)),
    }
  }

  suspend(terms: SuspensionTerms, children: readonly ChildJob[]): Promise<void> {
    const commit = async () => {
      const suspending = this.suspending(terms)
      const earlier = this.storedBeforeCommit()
      if (earlier !== undefined) await earlier
      await this.#owner.commit(suspending, children)
    }
    const call = WatchedCall.of(commit())
    this.watch(call)
    return call
  }

  /** What a transaction with this job waits for: its output, and the saves that its next run needs. */
  storedBeforeCommit(): Promise<void> | undefined {
    const writes = this.#writes
    const pending = this.#commit === 'suspends' ? writes?.pending : undefined
    return pending ? pending.then(() => writes!.outputStored()) : writes?.outputStored()
  }

  // Progress, log, cost and children of a job

  get resultBytesMax(): number {
    return this.#owner.resultBytesMax()
  }

  progress(value: Uint8Array): void {
    this.#owner.progress(this.held, value)
  }

  log(line: string): void {
    this.#owner.log(this.held, line)
  }

  charge(cost: number): void {
    this.#owner.charge(this.held, cost)
  }

  async childrenFrom(from: number): Promise<readonly (ListedJob | null)[]> {
    const { jobId } = this.#message
    return jobId === undefined ? [] : this.#openWrites().saves.read(() => this.#owner.children(jobId, from))
  }

  // Named steps

  async readSteps(): Promise<Uint8Array[]> {
    const records: Uint8Array[] = []
    for (let seen: string | null = null; ;) {
      const page: OutputPage = await this.#openWrites().saves.read(() => this.#owner.steps(this.#message.jobId!, seen))
      if (page.chunks.length === 0) return records
      records.push(...page.chunks)
      seen = `${page.offsets.at(-1)}`
    }
  }

  beginStep(isAlone: boolean): void {
    const refusal = this.#whyTooLate('each step') ?? this.#refusal ?? this.writeFailure
    if (refusal !== undefined) throw refusal
    this.#handler?.handleCheckpoint(this.#message, isAlone)
  }

  async storeStep(record: Uint8Array): Promise<void> {
    const refusal = this.#whyTooLate('each step')
    if (refusal !== undefined) throw refusal
    await this.#openWrites().storeStep(record)
  }

  decideToSuspend(): boolean {
    if (this.#handler === undefined || this.#handler.isBatch)
      throw new GomqError('INVALID_ARGUMENT', 'a call or a sleep needs a handler that gets one job at a time')
    return this.#loss === undefined && this.takeOver('it suspends for a call or a sleep')
  }

  suspendAsDecided([terms, added]: StepSuspension): Promise<void> {
    if (this.#state.is === 'takenOver') this.#state = RUNNING
    return this.suspend(terms, added)
  }

  // Saves and output

  /** Undefined before the first call that may stall. */
  get saves(): JobSaves | undefined {
    return this.#writes?.saves
  }

  /** Why a chunk was not stored; undefined: none has failed. */
  get writeFailure(): unknown {
    return this.#writes?.outputFailure
  }

  /**
   * What the end of the handler waits for; undefined: nothing. That is its output, and its saves unless the job will be
   * done: a full disk takes no save, and only jobs that end free it.
   */
  pendingWrites(hasThrown: boolean): Promise<unknown> | undefined {
    return hasThrown || this.#state.is === 'decided' ? this.#writes?.pending : this.#writes?.pendingOutput
  }

  get checkpoint(): Uint8Array | undefined {
    return this.#writes?.checkpoint ?? this.#message[internal.record].checkpoint
  }

  write(chunk: PackedResult): Promise<void> {
    const refusal = this.#whyTooLate('write')
    return refusal === undefined ? this.#openWrites().write(chunk) : silent(Promise.reject(refusal))
  }

  saveCheckpoint(checkpoint: Uint8Array): Promise<void> {
    return this.#save('saveCheckpoint', async (writes) => {
      await writes.saveCheckpoint(checkpoint)
      if (this.#state.is !== 'replaced') this.#handler?.handleCheckpoint(this.#message, true)
    })
  }

  async saveValue(update: JobUpdate): Promise<undefined> {
    await this.#save('update', (writes) => writes.save(update))
  }

  expectSave(save: Promise<unknown>): void {
    this.#openWrites().expect(save)
  }

  async #save(call: string, run: (writes: AttemptWrites) => Promise<void>): Promise<void> {
    const refusal = this.#whyTooLate(call)
    if (refusal !== undefined) throw refusal
    const state = this.#state
    if (state.is === 'takenOver') this.#state = { ...state, hasSaved: true }
    await run(this.#openWrites())
    // Past its time limit a handler may save where it has stopped. One that goes on saving ignores its signal.
    if (state.is === 'takenOver' && state.hasSaved) throw state.refusal
  }

  #openWrites(): AttemptWrites {
    const { held } = this
    return (this.#writes ??= new AttemptWrites({
      chunkBytesMax: this.resultBytesMax,
      save: (update) => this.#owner.save(held, this.#message.jobId!, update),
      write: (output) => this.#owner.write(held, this.#message.jobId!, output),
      loss: () => this.#loss,
      refusal: () => (held.isSettled || this.#state.is === 'replaced' ? this.#whyTooLate('the save') : this.#loss),
      isSettled: () => held.isSettled,
    }))
  }

  /** Why the handler can no longer save or write; undefined: it can. */
  #whyTooLate(call: string): GomqError | undefined {
    const isOver = this.held.isSettled || this.#state.is === 'reported' || this.#state.is === 'replaced'
    if (this.#loss !== undefined || !isOver) return this.#loss
    return this.#refusal ?? this.#reassigned(`it has an outcome; await ${call} before the handler ends, and before ack`)
  }

  #reassigned(why: string): GomqError {
    if (!isOfQueue(this.#message.topic)) return reassigned(why)
    return new GomqError('MESSAGE_REASSIGNED', `the attempt of this job has ended: ${why}`)
  }
}

/** What the broker learns of an error besides its text. */
function factsOf(thrown: unknown): Omit<AttemptError, 'reason'> {
  // `false` would stop the broker from looking for a refusal that the handler has wrapped in its own text.
  return { details: detailsOf(thrown), lacksRoom: lacksRoom(thrown) || undefined }
}
