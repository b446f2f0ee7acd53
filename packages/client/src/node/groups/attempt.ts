import { performance } from 'node:perf_hooks'
import {
  type AttemptError,
  type ErrorCode,
  GomqError,
  isFailure,
  isOfQueue,
  type JobUpdate,
  jobTraitsOf,
  type ListedJob,
  OUTCOMES,
  queueOf,
  type ReportedOutcome,
  type SuspensionTerms,
} from '@gomq/protocol'
import type { HeldMessage } from '../../session/groups/membership.js'
import { reassigned } from '../../session/groups/message-losses.js'
import type { PackedResult } from '../../session/groups/settlements.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import { lacksRoom } from '../jobs/follow-ups.js'
import { packResult, refusalOf } from '../jobs/job-results.js'
import type { ChildJob } from '../jobs/suspend-options.js'
import * as internal from '../member-keys.js'
import { numberOf, refuse } from '../options/option-rules.js'
import { JobHold } from '../payload-updates/job-hold.js'
import { lateSaves } from '../payload-updates/late-saves.js'
import { reportFailure } from '../publishing/request-failure.js'
import type { Message } from '../subscribing/message.js'
import { silent } from '../subscribing/silent.js'
import { detailsOf, messageOf, reasonOf } from '../thrown-value.js'
import { nextTurn } from '../timer.js'
import type { GroupMessageOwner, GroupTraits, HeldState } from './group-message-owner.js'
import { JobSaves } from './job-saves.js'
import { OutputBuffer } from './output-buffer.js'
import { exceedsOutputLimit, isPermanent, markRefused, waitsForCapacity } from './refused-saves.js'
import { WatchedCall } from './watched-call.js'

/** How a last attempt that has found no capacity is postponed. The broker chooses the delay. */
const CAPACITY_WAIT = { kind: 'waitsForCapacity', delayMs: 2_000 } as const

/** What an attempt reads of the object that the program has got. */
interface AttemptedMessage extends Message {
  readonly jobId: string | undefined
}

/**
 * One attempt at a message of a group. The program acts on it through its `GroupMessage`; a worker calls it directly.
 * Three things change independently:
 *
 *     the handler   none -> running -> ended     a loop and a thread stay at "none"
 *     who settles   the program -> the worker    see `isTakenOver`
 *     the outcome   none -> reported -> stored   only the first one counts
 *
 * At any time the broker may cancel the message or requeue it. The session records that in {@link held}.
 */
export class Attempt {
  /** The session's record of the message. */
  readonly held: HeldState
  /** Whether a closing worker has stopped the job, so that another worker goes on from its checkpoint. */
  isStoppedAtCheckpoint = false
  /** Whether a closing worker has told the handler to stop, and releases the message if the handler throws. */
  isHandedOver = false
  /** Whether the program has added the message's acknowledgement to a transaction. */
  isInTransaction = false
  readonly #message: AttemptedMessage
  readonly #owner: GroupMessageOwner<HeldState>

  /** Where a worker's call of its handler is; undefined in a loop or a thread. */
  #handlerState: 'running' | 'ended' | undefined
  /** The attempt as the first call of the handler had it. See {@link renew}. */
  #original: Attempt = this
  #isAnnounced = false
  #controller: AbortController | undefined
  #isAwaited = false
  /** Why the worker settles the message in place of the program. */
  #takenOverBy: GomqError | undefined
  /** The program's last call of {@link extend}. */
  #extension: { readonly atMs: number; readonly ms: number | undefined } | undefined

  #outcome: ReportedOutcome | undefined
  #failure: unknown
  /** The broker's answer to the outcome. */
  #stored: Promise<void> | undefined
  /** The last call that was meant to settle the message, and may have failed to. */
  #settlingCall: WatchedCall<unknown> | undefined
  /** What a handler in a thread has returned. It is encoded there, because a copy of it could differ. */
  #threadResult: PackedResult | undefined

  #suspension: 'asked' | 'stored' | undefined

  #output: OutputBuffer | undefined
  #saves: JobSaves | undefined
  #hasSavedPastLimit = false
  #usesCheckpoints = false
  /** The last checkpoint that this attempt has stored. */
  #checkpoint: Uint8Array | undefined
  #onCheckpoint: ((message: AttemptedMessage) => void) | undefined
  /** Set if a running handler has released its job. */
  #hold: JobHold | undefined

  constructor(message: AttemptedMessage, owner: GroupMessageOwner<HeldState>, held: HeldState) {
    this.#message = message
    this.#owner = owner
    this.held = held
  }

  /** Name of the group; undefined in a thread. */
  get group(): string | undefined {
    return this.#owner.group?.()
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

  /**
   * Called before the handler starts. Keeps the message until the program settles it.
   * @param onCheckpoint  gets the message when a checkpoint is stored. The handler gets what it throws
   */
  handleStarted<M extends AttemptedMessage>(onCheckpoint?: (message: M) => void): void {
    this.#onCheckpoint = onCheckpoint as ((message: AttemptedMessage) => void) | undefined
    this.#handlerState = 'running'
    lateSaves.handleStarted(this.#message)
    this.#owner.extend(this.held, Number.POSITIVE_INFINITY)
  }

  /** Called when the handler has ended. A message that a seek has taken from it kept its place until now. */
  handleEnded(): void {
    this.#handlerState = 'ended'
    lateSaves.handleEnded(this.#message)
    this.#hold?.end()
    if (this.held.lostBy !== undefined) this.#owner.acknowledge(this.held)
  }

  /** Notes that the worker emits `active`. @returns false if it has done so before */
  announce(): boolean {
    if (this.#original.#isAnnounced) return false
    this.#original.#isAnnounced = true
    return true
  }

  /**
   * Hands the attempt to another call of the handler, after its batch has failed. The earlier call may still be
   * running, and can no longer settle the message.
   *
   * @param create  makes the message for the new call
   */
  renew<M extends { readonly [internal.attempt]: Attempt }>(
    create: (owner: GroupMessageOwner<HeldState>, held: HeldState) => M,
  ): M {
    this.#takenOverBy = this.#reassigned('its batch has failed')
    this.#handlerState = 'ended'
    const message = create(this.#owner, this.held)
    const next = message[internal.attempt]
    next.#original = this.#original
    next.#handlerState = 'running'
    next.#checkpoint = this.#checkpoint
    next.#onCheckpoint = this.#onCheckpoint
    next.#output = this.#output
    next.#output?.rewind()
    return message
  }

  // Stopping, and asking for more time

  /** Made on first use, because most handlers never read it. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      const abort = new AbortController()
      this.#controller = abort
      this.held.onLost = (error) => abort.abort(error)
      const reason = this.held.cancelledBy ?? this.held.lostBy
      if (reason !== undefined) abort.abort(reason)
    }
    return this.#controller.signal
  }

  /**
   * Tells the program to stop working on the message.
   *
   * @param hasFailed  whether the attempt has failed, so that the program can no longer settle the message
   */
  abort(reason: unknown, hasFailed = false): void {
    if (hasFailed && !this.isSettled) this.#takenOverBy = this.#reassigned(reasonOf(reason))
    void this.signal
    this.#controller!.abort(reason)
  }

  /** Like {@link abort}, but the worker waits for the handler, and its outcome counts. */
  askToStop(reason: unknown): void {
    this.#isAwaited = true
    this.abort(reason)
  }

  /** Whether {@link askToStop} was called. */
  get isAwaited(): boolean {
    return this.#isAwaited
  }

  /** See `GroupMessage.extend`. */
  extend(ms?: number): Promise<void> {
    const refusal = this.lostBy ?? this.#takenOverBy
    return refusal === undefined ? silent(this.#extend(ms)) : silent(Promise.reject(refusal))
  }

  async #extend(ms: number | undefined): Promise<void> {
    if (ms !== undefined && !(numberOf(ms) > 0)) refuse('the time', ms, 'milliseconds above 0, or Infinity')
    this.#extension = { atMs: performance.now(), ms: ms === undefined ? ms : Number(ms) }
    this.#owner.extend(this.held, this.#extension.ms)
  }

  /** Milliseconds that are left of the time that the program has last asked for; 0: none. */
  extendedMs(ackTimeoutMs: number): number {
    if (this.#extension === undefined) return 0
    return Math.max(0, this.#extension.atMs + (this.#extension.ms ?? ackTimeoutMs) - performance.now())
  }

  // The outcome

  /** The outcome that the program or its worker has reported; undefined if none yet. */
  get outcome(): ReportedOutcome['kind'] | undefined {
    return this.#outcome?.kind
  }

  /** Whether a closing worker has told the handler to stop, and the message is neither done nor has it failed. */
  get endsInHandOver(): boolean {
    const outcome = this.#outcome
    return this.isHandedOver && (outcome === undefined || (outcome.kind !== 'done' && !isFailure(outcome)))
  }

  /** Whether the message needs no outcome any more. Its outcome may still wait for the job's output. */
  get isSettled(): boolean {
    return this.held.isSettled || this.#outcome !== undefined
  }

  /** The reason that was given to `nack` or `fail`, or the refusal of the result or of a chunk. */
  get failure(): unknown {
    return this.#failure
  }

  /** Resolves when the broker has stored the outcome; at once if no answer is awaited. */
  get stored(): Promise<void> {
    return this.#stored ?? Promise.resolve()
  }

  /** Whether the worker settles the message in place of the program. */
  get isTakenOver(): boolean {
    return this.#takenOverBy !== undefined
  }

  /**
   * A refused `nack` or `postpone`, or a commit, whose outcome the program does not know. The message is not done
   * before it has resolved.
   */
  get unheededCall(): Promise<unknown> | undefined {
    return this.#settlingCall === undefined || this.#settlingCall.isHeeded || this.#outcome !== undefined
      ? undefined
      : this.#settlingCall
  }

  /** Makes a call whose arguments may be refused. */
  unlessRefused(call: () => Promise<void>): Promise<void> {
    try {
      return call()
    } catch (error) {
      // The refusal comes in a later turn, so a handler that returns without waiting for it cannot have seen it.
      const refusal = WatchedCall.of<void>(nextTurn().then(() => Promise.reject(error)))
      this.#settlingCall = refusal
      return refusal
    }
  }

  /** Like {@link ack}, but makes no promise. This is the path of a quick job. */
  acknowledge(result?: unknown): void {
    if (this.#outcome !== undefined) return
    const call = this.unheededCall
    if (call !== undefined) return void call.catch((error) => this.settleForProgram('retry', error))
    const packed = this.packResult(result)
    if (packed?.value === null) return void this.ack(packed)
    if (this.#isOutputOpen) return void this.#report(OUTCOMES.done, undefined, packed)
    this.#outcome = OUTCOMES.done
    this.#owner.acknowledge(this.held, packed)
  }

  /** If the result cannot be stored, the job is dead, and the promise rejects with the reason. */
  ack(result: PackedResult | undefined): Promise<void> {
    const refusal = this.isSettled ? undefined : refusalOf(result)
    if (refusal !== undefined) return silent(this.fail('dead', null, refusal).then(() => Promise.reject(refusal)))
    const stored = this.settle(OUTCOMES.done, undefined, result)
    return this.#isOutputOpen ? silent(stored.then(() => this.#output!.stored())) : stored
  }

  fail(kind: 'retry' | 'dead', delayMs: number | null, reason: unknown): Promise<void> {
    if (reason === undefined || reason === null) return this.settle({ kind, delayMs, reason: null })
    if (kind === 'retry' && delayMs === null && this.#waitsForCapacity(reason)) return this.settle(CAPACITY_WAIT)
    return this.settle({ kind, delayMs, reason: messageOf(reason), ...factsOf(reason) }, reason)
  }

  /**
   * Settles for the program. A job that goes back is held for a while, because its handler may still save.
   * @param failure  see {@link failure}
   */
  settle(outcome: ReportedOutcome, failure?: unknown, result?: PackedResult): Promise<void> {
    if (this.#takenOverBy !== undefined) return silent(Promise.reject(this.#takenOverBy))
    if (outcome.kind === 'done' || outcome.kind === 'dead' || this.#usesCheckpoints || !this.#maySave)
      return this.#report(outcome, failure, result)
    const { ackTimeoutMs = 0, retry } = this.traits
    this.#hold = new JobHold({
      worker: this.#owner,
      ackTimeoutMs,
      retry: jobTraitsOf(this.#message.topic).retry ?? retry,
      hold: (ms) => this.#owner.hold?.(this.held, this.#message.jobId!, ms),
      pendingSaves: () => this.#saves?.pending,
    })
    return this.#hold.around(outcome, () => this.#report(outcome, failure))
  }

  /**
   * Settles the message in place of the program, as after a handler has thrown. `HandlerOutcomes` chooses the kind. The
   * program's own later calls to settle it are rejected.
   */
  settleForProgram(kind: 'retry' | 'dead' | 'handedOver', thrown: unknown): void {
    const reason = reasonOf(thrown)
    void silent(this.#report(this.#outcomeOf(kind, reason, thrown)))
    this.#takenOverBy = this.#reassigned(reason)
  }

  /** The outcome of an attempt that an error has ended. */
  #outcomeOf(kind: 'retry' | 'dead' | 'handedOver', reason: string, thrown: unknown): ReportedOutcome {
    if (kind === 'handedOver') return { kind, reason, ...factsOf(thrown) }
    if (kind === 'retry' && this.#waitsForCapacity(thrown)) return CAPACITY_WAIT
    return { kind, delayMs: null, reason, ...factsOf(thrown) }
  }

  /** Frees the places of a cancelled message, whose handler has ended. */
  endCancelled(): Promise<void> {
    return this.#report(OUTCOMES.done)
  }

  #report(outcome: ReportedOutcome, failure?: unknown, result?: PackedResult): Promise<void> {
    if (this.#stored === undefined) {
      // `acknowledge` has already settled the message, and keeps no promise for the broker's answer.
      if (this.#outcome !== undefined) return Promise.resolve()
      // For a handler in a thread, the main thread reports.
      const hasFailed = isFailure(outcome) && this.group !== undefined
      // The failure of a request goes to its requester. With `failFast` no further attempt follows.
      const isFinal = hasFailed && this.#loss === undefined && reportFailure(this.#message, outcome.reason)
      this.#outcome = isFinal ? { ...outcome, kind: 'dead' } : outcome
      this.#failure = failure
      if (outcome.kind !== 'done' && this.#handlerState === 'running' && !this.held.isSettled)
        lateSaves.handleReleased(this.#message)
      // A closing worker is about to leave, and the next attempt discards what is still on its way.
      this.#stored =
        this.#isOutputOpen && !this.endsInHandOver
          ? silent(this.#reportAfterOutput(this.#outcome, result))
          : this.#owner.settle(this.held, this.#outcome, result)
    }
    return this.#stored
  }

  /** For a handler in a thread, the main thread decides. */
  #waitsForCapacity(thrown: unknown): boolean {
    return this.group !== undefined && waitsForCapacity(this.held as HeldMessage, thrown)
  }

  /** A job whose output lacks a chunk is not done. If the output is too large, no other attempt follows. */
  async #reportAfterOutput(outcome: ReportedOutcome, result: PackedResult | undefined): Promise<void> {
    if (this.writing !== undefined) await this.writing
    const failure = this.writeFailure
    const isFinal = exceedsOutputLimit(failure)
    // The refusal is why the attempt fails, whatever the handler has made of it.
    const isCause = outcome.kind === 'retry' && (isFinal || (outcome.delayMs === null && lacksRoom(failure)))
    const isOverruled = outcome.kind === 'done' || isCause
    if (failure === undefined || !isOverruled || this.#loss !== undefined)
      return this.#owner.settle(this.held, outcome, result)
    this.#failure = failure
    this.#outcome = this.#outcomeOf(isFinal ? 'dead' : 'retry', reasonOf(failure), failure)
    return this.#owner.settle(this.held, this.#outcome)
  }

  /** Wraps the message so that a transaction can acknowledge it. */
  transacted(result?: unknown): TransactedMessage {
    const packed = this.packResult(result)
    const refusal = refusalOf(packed)
    if (refusal !== undefined) {
      markRefused(this.#message, refusal)
      throw refusal
    }
    const transacted = this.#owner.transacted(this.held, packed)
    const { reserve } = transacted
    return Object.assign(transacted, { reserve: () => !this.isTakenOver && !this.isSettled && reserve() })
  }

  /** How far a suspension of the job has come; undefined: the program has asked for none. */
  get suspension(): 'asked' | 'stored' | undefined {
    return this.#suspension
  }

  /** Whether a transaction was to acknowledge the message and is not stored, or to suspend it and is not committed. */
  get lacksCommit(): boolean {
    const isAsked = this.isInTransaction || (this.#suspension === 'asked' && this.#settlingCall === undefined)
    return isAsked && !this.isSettled
  }

  /** Wraps the message so that a transaction can suspend its job. */
  suspending(suspension: SuspensionTerms): TransactedMessage {
    const transacted = this.transacted()
    this.#suspension ??= 'asked'
    const finish = () => {
      this.#suspension = 'stored'
      transacted.finish()
    }
    return {
      ...transacted,
      result: undefined,
      suspension,
      finish,
      handleRefused: (error) => this.#handleRefused(error),
    }
  }

  /** Decides for every way to suspend whether its refusal ends the job. */
  #handleRefused(error: unknown): void {
    if (isPermanent(error)) markRefused(this.#message, error)
  }

  /** See `QueueJob.suspend`. */
  suspend(terms: SuspensionTerms, children: readonly ChildJob[]): Promise<void> {
    const commit = async () => {
      const earlier = this.storedBeforeCommit()
      if (earlier !== undefined) await earlier
      await this.#owner.commit!(this.suspending(terms), children)
    }
    this.#suspension ??= 'asked'
    // A handler in a thread gets a copy of the error.
    const passed = this.#owner.passSuspension?.(terms, children).catch((error: unknown) => {
      this.#handleRefused(error)
      throw error
    })
    const call = WatchedCall.of(passed ?? commit())
    this.#settlingCall = call
    return call
  }

  /** What a transaction with this job waits for: its output, and the saves that its next run needs. */
  storedBeforeCommit(): Promise<void> | undefined {
    const saves = this.#suspension && this.#saves?.pending
    return saves ? saves.then(() => this.outputStored()) : this.outputStored()
  }

  /** Called when the program calls `commit` on a transaction with this message. The commit may still fail. */
  handleCommit(commit: WatchedCall<unknown>): void {
    this.#settlingCall = commit
  }

  // Result, progress, log, cost and children of a job

  get resultBytesMax(): number {
    return this.#owner.resultBytesMax()
  }

  /** Encodes the result of a job; undefined if there is none, or the message is no job. */
  packResult(result: unknown): PackedResult | undefined {
    if (this.#threadResult !== undefined) return this.#threadResult
    return result === undefined || this.#message.jobId === undefined
      ? undefined
      : packResult(result, this.resultBytesMax)
  }

  /** Called when a handler in a thread has returned a result. */
  handleReturned(result: PackedResult | undefined): void {
    this.#threadResult = result
  }

  progress(value: Uint8Array): void {
    this.#owner.progress(this.held, value)
  }

  log(line: string): void {
    this.#owner.log?.(this.held, line)
  }

  charge(cost: number): void {
    this.#owner.charge?.(this.held, cost)
  }

  async childrenFrom(from: number): Promise<readonly (ListedJob | null)[]> {
    const { jobId } = this.#message
    if (jobId === undefined) return []
    const ask = () => this.#owner.children(jobId, from)
    // For a handler in a thread, the main thread waits.
    return this.group === undefined ? ask() : this.#openSaves().read(ask)
  }

  // The output of a job

  /** Resolves when the writes so far have ended, in whatever way; undefined: they have. */
  get writing(): Promise<unknown> | undefined {
    return this.#output?.pending
  }

  /** Why a chunk was not stored; undefined: none has failed. */
  get writeFailure(): unknown {
    return this.#output?.failure
  }

  /** Resolves when the chunks so far are stored, and rejects if one is not; undefined: they are. */
  outputStored(): Promise<void> | undefined {
    return this.#isOutputOpen ? this.#output!.stored() : undefined
  }

  /** See `QueueJob.write`. An unhandled rejection is ignored, because the attempt fails with it or has ended. */
  write(chunk: PackedResult): Promise<void> {
    if (this.#owner.passChunk !== undefined) return silent(this.#owner.passChunk(chunk))
    if (this.#loss !== undefined || this.isSettled || this.#handlerState === 'ended')
      return silent(Promise.reject(this.#tooLateFor('write')))
    this.#output ??= new OutputBuffer(
      (write) => this.#openSaves().write(() => this.#owner.write!(this.held, this.#message.jobId!, write)),
      this.resultBytesMax,
      this.#saves?.pending,
    )
    const { value, code, error } = chunk
    return value === null ? this.#output.fail(new GomqError(code as ErrorCode, error!)) : this.#output.add(value)
  }

  /** Whether a chunk is on its way, or has failed. */
  get #isOutputOpen(): boolean {
    return (this.writing ?? this.writeFailure) !== undefined
  }

  // Saves of a job's checkpoint or payload

  /** As msgpack. */
  get checkpoint(): Uint8Array | undefined {
    return this.#checkpoint ?? this.#message[internal.record].checkpoint
  }

  /** Undefined before the first save or read. */
  get saves(): JobSaves | undefined {
    return this.#saves
  }

  async sendCheckpoint(checkpoint: Uint8Array): Promise<void> {
    if (this.isSettled) throw this.#tooLateFor('saveCheckpoint')
    this.#usesCheckpoints = true
    const send = () => this.sendUpdate({ value: null, delay: null, priority: null, checkpoint })
    await (this.#output?.inOrder(send) ?? send())
    // In a thread, `sendUpdate` has only passed it on.
    this.#checkpoint = checkpoint
  }

  async sendUpdate(update: JobUpdate): Promise<{ readonly value: unknown } | undefined> {
    const send = () => this.#owner.save!(this.held, this.#message.jobId!, update)
    // For a handler in a thread, the main thread decides and waits.
    if (this.group === undefined) return send()
    this.#hold?.handleSave()
    // Past its time limit a handler may save where it has stopped. One that goes on saving ignores its signal.
    const overrun = this.#hasSavedPastLimit ? this.#takenOverBy : undefined
    this.#hasSavedPastLimit = this.isTakenOver
    await this.#openSaves()
      .save(send)
      .catch((error) => {
        const isLate = error?.code === 'MESSAGE_REASSIGNED' && this.#handlerState === 'running' && !this.isTakenOver
        if (isLate && this.#loss === undefined) this.#hold?.handleOvertaken(queueOf(this.#message.topic)!)
        throw error
      })
    if (update.checkpoint) {
      this.#checkpoint = update.checkpoint
      if (this.#handlerState === 'running') this.#onCheckpoint?.(this.#message)
    }
    if (overrun !== undefined) throw overrun
    return undefined
  }

  /** Whether a handler has this job, and has not settled it. */
  get #maySave(): boolean {
    return (
      this.#handlerState === 'running' &&
      !this.isSettled &&
      isOfQueue(this.#message.topic) &&
      this.#message.jobId !== undefined
    )
  }

  #openSaves(): JobSaves {
    return (this.#saves ??= new JobSaves({
      loss: () => this.#loss,
      refusal: () => this.#loss ?? this.#whyOver(),
      isSettled: () => this.held.isSettled,
    }))
  }

  /** Why a handler can no longer save, although its job is neither lost nor cancelled. */
  #whyOver(): GomqError | undefined {
    if (this.#handlerState === 'ended')
      return this.#takenOverBy ?? this.#reassigned('its handler has ended; await update')
    if (!this.held.isSettled || lateSaves.allows(this.#message)) return undefined
    return this.#reassigned('it is settled, and is done or has another attempt; call update first')
  }

  #tooLateFor(call: string): GomqError {
    return this.#loss ?? this.#takenOverBy ?? this.#reassigned(`it has an outcome; call ${call} first`)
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
