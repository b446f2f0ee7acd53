import { performance } from 'node:perf_hooks'
import {
  GomqError,
  type RetryDelays,
  type SettleOutcome,
  type TenantSettings,
  validateRetryDelay,
} from '@gomq/protocol'
import {
  isOfQueue,
  JOB_HEADER,
  JOB_ID_PATTERN,
  type JobUpdate,
  jobTraitsOf,
  type ListedJob,
  nounsOf,
  queueOf,
  tenantOf,
} from '@gomq/protocol/internal'
import { unsupported } from '../../session/broker-features.js'
import { type HeldMessage, reassigned } from '../../session/groups/membership.js'
import type { PackedResult, SettleDetails } from '../../session/groups/settlements.js'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import { keepFormerNames } from '../former-names.js'
import { lacksRoom } from '../jobs/follow-ups.js'
import { endsOf, type JobEnd, packProgress, packResult } from '../jobs/job-results.js'
import * as internal from '../member-keys.js'
import { checkExtraOptions, warnOfNames } from '../options/extra-options.js'
import { checkOptions, flag, numberOf, optionRules, refuse, unchecked } from '../options/option-rules.js'
import { JobHold } from '../payload-updates/job-hold.js'
import { lateSaves } from '../payload-updates/late-saves.js'
import { reportFailure } from '../publishing/request-failure.js'
import { Message } from '../subscribing/message.js'
import { recogniseCopies } from '../subscribing/recognise-copies.js'
import { silent } from '../subscribing/silent.js'
import { detailsOf, messageOf, reasonOf } from '../thrown-value.js'
import { nextTurn } from '../timer.js'
import { JobSaves } from './job-saves.js'
import { WatchedCall } from './watched-call.js'

/** Options of `message.ack` and `transaction.ack`. */
export interface AckOptions {
  /** The result of a job, for `job.result()`: any value that can be published. Ignored if the message is no job. */
  readonly result?: unknown
}

/** Options of `message.nack`. */
export interface NackOptions {
  /**
   * Milliseconds until the next attempt, from 0 up to 366 days; fractions are rounded up. By default the group's
   * `retry` setting decides.
   */
  readonly delayMs?: number
  /** Why the attempt failed. Shown by `gomqctl groups`, and kept in the dead letter if this was the last attempt. */
  readonly reason?: string | Error
}

const ACK_RULES = optionRules<AckOptions>({ result: unchecked }, 'ack')

/** The result among the options of `ack`. As a callback, `ack` may get any other value. @internal */
export function resultIn(options: AckOptions | undefined): unknown {
  warnOfNames(options, ACK_RULES)
  return options?.result
}

const NACK_RULES = optionRules<NackOptions>({ delayMs: unchecked, reason: unchecked }, 'nack')

/** Options of `message.postpone`. */
export interface PostponeOptions {
  /** Whether no other message of this message's tenant is delivered during that time. The group must have tenants. */
  readonly wholeTenant?: boolean
  /** Whether the group delivers no message at all during that time. */
  readonly wholeGroup?: boolean
}

const POSTPONE_RULES = optionRules<PostponeOptions>({ wholeTenant: flag, wholeGroup: flag }, 'postpone')

/** What a message needs to know about its group and its broker. */
export interface GroupTraits {
  /** Whether the broker can deliver the message later without counting the attempt. */
  readonly canPostpone: boolean
  /** Whether it can pause a tenant or the group for that time. */
  readonly canPause: boolean
  /** Whether it keeps the logs of jobs. */
  readonly canLog?: boolean
  readonly ackTimeoutMs?: number | undefined
  readonly retry?: RetryDelays | undefined
  readonly maxAttempts?: number | undefined
  /** How many earlier attempts of the message do not count against that. */
  readonly interruptions?: number | undefined
  /** Undefined: the group has no tenants. */
  readonly tenantsBy: TenantSettings['by'] | undefined
}

/** The part of {@link HeldMessage} that a message needs. A handler's thread has only this part. */
export interface HeldState extends Pick<HeldMessage, 'isSettled' | 'isDying' | 'lostBy' | 'cancelledBy' | 'onLost'> {
  readonly handout: { readonly attempt: number }
}

/** Called when a checkpoint is stored. The handler gets what it throws. @internal */
export type CheckpointListener = (message: GroupMessage) => void

/** What a message of a group needs from its subscription. */
export interface GroupMessageOwner<Held extends HeldState = HeldMessage> {
  /** Name of the group. A handler in a thread does not know it. */
  group?(): string
  /** Acknowledges the message without waiting for the broker's answer. */
  acknowledge(held: Held, result?: PackedResult): void
  /** Reports the outcome of the message. Resolves when the broker has stored it. An unhandled rejection is ignored. */
  settle(held: Held, outcome: SettleOutcome, details?: SettleDetails, result?: PackedResult): Promise<void>
  /** Largest result of a job, in bytes. */
  resultBytesMax(): number
  /** Reports the encoded progress of a job. */
  progress(held: Held, value: Uint8Array): void
  /** Adds a line to the log of a job. */
  log?(held: Held, line: string): void
  /** Stores the value or checkpoint of a running job. In a thread it resolves as `QueueJob.saveWith` does. */
  save?(held: Held, jobId: string, update: JobUpdate): Promise<{ readonly value: unknown } | undefined>
  /** Lets no worker get a job that is about to be given back, until the returned function is called or for `ms`. */
  hold?(held: Held, jobId: string, ms: number): () => void
  /** Asks for the jobs that a job has waited for, from an index on. */
  children(jobId: string, from: number): Promise<readonly (ListedJob | null)[]>
  /** Extends the deadline to at least `ms` milliseconds from now; undefined means the group's `ackTimeoutMs`. */
  extend(held: Held, ms: number | undefined): void
  traits(held: Held): GroupTraits
  /**
   * Wraps the message so that a transaction can acknowledge it.
   *
   * @throws GomqError INVALID_ARGUMENT  the message cannot be part of a transaction
   */
  transacted(held: Held, result?: PackedResult): TransactedMessage
}

/**
 * A message of a consumer group. No other consumer gets it until this consumer settles it, or until `ackTimeoutMs` has
 * passed. Settle it with `ack`, `nack`, `fail`, `release` or `postpone`; only the first of these calls counts.
 */
export class GroupMessage<T = unknown> extends Message<T> {
  static {
    checkExtraOptions('job', GroupMessage.prototype, { fail: null })
    recogniseCopies(GroupMessage, 'GroupMessage')
    keepFormerNames(GroupMessage, 'cancel', 'group')
  }

  readonly #held: HeldState
  readonly #groupOwner: GroupMessageOwner<HeldState>
  #settled: Promise<void> | undefined
  #outcome: SettleOutcome | undefined
  #failure: unknown
  #abort: AbortController | undefined
  /** Why the worker settles the message in place of the program. */
  #givenUpBy: GomqError | undefined
  #isAwaited = false
  /** Where a worker's call of its handler is; undefined in a loop or a thread. */
  #handler: 'running' | 'ended' | undefined
  #saves: JobSaves | undefined
  #hasSavedPastLimit = false
  #usesCheckpoints = false
  /** The last one that this attempt has stored. */
  #checkpoint: Uint8Array | undefined
  #refusedSave: JobUpdate | undefined
  #onCheckpoint: CheckpointListener | undefined
  /** Set if a running handler has given its job back. */
  #hold: JobHold | undefined
  #jobId: string | undefined
  /** The queue's option `strictCheckpoints`. */
  #isStrict = false
  /** The program's last call of {@link extend}. */
  #extension: { readonly atMs: number; readonly ms: number | undefined } | undefined
  /** The last call that was meant to settle the message, and may have failed to. */
  #call: WatchedCall<unknown> | undefined
  /** What a handler in a thread has returned. It is encoded there, because a copy of it could differ. */
  #returned: PackedResult | undefined

  /** @ignore */
  constructor(
    records: ConstructorParameters<typeof Message>[0],
    index: number,
    owner: ConstructorParameters<typeof Message>[2],
    groupOwner: GroupMessageOwner<HeldState>,
    held: HeldState,
  ) {
    super(records, index, owner)
    this.#held = held
    this.#groupOwner = groupOwner
  }

  /**
   * The number of this attempt: 1 the first time. An attempt counts once a consumer has started on the message, even
   * if that consumer's process then died.
   */
  get attempt(): number {
    return this.#held.handout.attempt
  }

  /** Name of the group, for `@gomq/postgres`; undefined in a thread. @internal */
  get [internal.group](): string | undefined {
    return this.#groupOwner.group?.()
  }

  /**
   * The tenant of the message: its key or a level of its topic, as the group's setting `tenants` says. Empty if the
   * message has none; undefined if the group has no tenants.
   */
  get tenant(): string | undefined {
    const by = this[internal.traits].tenantsBy
    try {
      return by && tenantOf(by, this.topic, by === 'key' ? this.key : null)
    } catch {
      // The message cannot be decoded, so the broker has found no key either.
      return ''
    }
  }

  /** The id of the job; undefined if the message was not added as a job. */
  get jobId(): string | undefined {
    if (this.#jobId !== undefined) return this.#jobId
    try {
      const id = this.headers?.[JOB_HEADER]
      if (typeof id === 'string' && JOB_ID_PATTERN.test(id)) this.#jobId = id
      return this.#jobId
    } catch {
      // The message cannot be decoded. It must still be possible to settle it.
      return undefined
    }
  }

  /** Whether the program has settled the message (with `ack`, `nack` and so on), or its `ackTimeoutMs` has passed. */
  get isSettled(): boolean {
    return this.#held.isSettled
  }

  /** @internal */
  get [internal.isStrict](): boolean {
    return this.#isStrict
  }

  /** Whether the program has called {@link fail}. */
  get isDead(): boolean {
    return this.#outcome === 'dead'
  }

  /** The first outcome that the program reported; undefined if none yet. @internal */
  get [internal.outcome](): SettleOutcome | undefined {
    return this.#outcome
  }

  /** The reason that the program gave to {@link nack} or {@link fail}. @internal */
  get [internal.failure](): unknown {
    return this.#failure
  }

  /**
   * A refused `nack` or `postpone`, or a commit, whose outcome the program does not know. The message is not done
   * before it has resolved.
   *
   * @internal
   */
  get [internal.unheededCall](): Promise<unknown> | undefined {
    return this.#call === undefined || this.#call.isHeeded || this.#outcome !== undefined ? undefined : this.#call
  }

  /** @internal */
  get [internal.traits](): GroupTraits {
    return this.#groupOwner.traits(this.#held)
  }

  /** @internal */
  get [internal.held](): HeldState {
    return this.#held
  }

  /** Why the message went to another consumer, though the program had not settled it. @internal */
  get [internal.lostBy](): GomqError | undefined {
    return this.#held.lostBy
  }

  /** Set if the message was cancelled while the program worked on it. @internal */
  get [internal.cancelledBy](): GomqError | undefined {
    return this.#held.cancelledBy
  }

  /** @internal */
  get [internal.resultBytesMax](): number {
    return this.#groupOwner.resultBytesMax()
  }

  /**
   * Aborts when the program should stop working on the message: its job was cancelled (the reason's code is then
   * JOB_CANCELLED), another consumer may get it, the worker's `timeoutMs` has passed, or the worker ends. Pass it to
   * `fetch` and other calls that may take long.
   */
  get signal(): AbortSignal {
    if (this.#abort === undefined) {
      const abort = new AbortController()
      this.#abort = abort
      this.#held.onLost = (error) => abort.abort(error)
      const reason = this.#held.cancelledBy ?? this.#held.lostBy
      if (reason !== undefined) abort.abort(reason)
    }
    return this.#abort.signal
  }

  /** @ignore  As a callback it gets an argument that is no options. There the compiler takes `any` for `None`. */
  override ack<None extends never = never>(ignored?: None): Promise<void>
  /**
   * Tells the group that the message is done. Resolves when the broker has stored that; then the group never delivers
   * the message again. You need not await it: an unhandled rejection is ignored.
   *
   * @throws GomqError MESSAGE_REASSIGNED  `ackTimeoutMs` has passed, or the connection was lost for too long. Another
   *   consumer has the message, or may get it
   * @throws GomqError JOB_CANCELLED       the job was cancelled first. The message is settled, and does not come again
   */
  override ack<_None extends never = never>(options?: AckOptions): Promise<void>
  override ack(options?: AckOptions): Promise<void> {
    return this[internal.ackWith](this[internal.pack](resultIn(options)))
  }

  /**
   * Reports how far the job has come, to `job.status()` and `job.watch()`. Call it as often as you like: the client
   * sends the last value, at most ten times a second, and the broker keeps it only in memory. Does nothing if the
   * message is no job, or is no longer with this consumer.
   *
   * @param value  any value that can be published. One above 1 KiB is dropped with a warning
   * @throws GomqError INVALID_ARGUMENT  the value cannot be encoded
   */
  progress<Progress>(value: Progress): void {
    const packed = this.jobId === undefined ? undefined : packProgress(value)
    if (packed !== undefined) this[internal.progressWith](packed)
  }

  /**
   * Yields the end of each job in this job's `after`, in that order. It reads them from the broker page by page. Yields
   * nothing if the message is no job, or waited for none. In an outage it waits for as long as the worker has the job.
   *
   *     for await (const { state, result } of message.results<Page>()) if (state === 'done') pages.push(result)
   */
  results<Result = unknown>(): AsyncGenerator<JobEnd<Result>, void, undefined> {
    return endsOf((from) => this[internal.childrenFrom](from))
  }

  /** Encodes the result of a job; undefined if there is none, or the message is no job. @internal */
  [internal.pack](result: unknown): PackedResult | undefined {
    if (this.#returned !== undefined) return this.#returned
    return result === undefined || this.jobId === undefined
      ? undefined
      : packResult(result, this[internal.resultBytesMax])
  }

  /** Called when a handler in a thread has returned a result. @internal */
  [internal.handleReturned](result: PackedResult | undefined): void {
    this.#returned = result
  }

  /** @internal */
  [internal.ackWith](result: PackedResult | undefined): Promise<void> {
    return this.#settle('done', undefined, undefined, result)
  }

  /** @internal */
  [internal.logWith](line: string): void {
    this.#groupOwner.log?.(this.#held, line)
  }

  /** @internal */
  async [internal.sendUpdate](update: JobUpdate): Promise<{ readonly value: unknown } | undefined> {
    const send = () => this.#groupOwner.save!(this.#held, this.jobId!, update)
    // For a handler in a thread, the main thread decides and waits.
    if (this[internal.group] === undefined) return send()
    this.#hold?.handleSave()
    // Past its time limit a handler may save where it has stopped. One that goes on saving ignores its signal.
    const overrun = this.#hasSavedPastLimit ? this.#givenUpBy : undefined
    this.#hasSavedPastLimit = this[internal.isGivenUp]
    await this.#openSaves()
      .save(send)
      .catch((error) => {
        this.#refusedSave = update
        const isLate = error?.code === 'MESSAGE_REASSIGNED' && this.#handler === 'running' && !this[internal.isGivenUp]
        if (isLate && this.#loss === undefined) this.#hold?.handleOvertaken(queueOf(this.topic)!)
        throw error
      })
    if (update.checkpoint) {
      this.#checkpoint = update.checkpoint
      if (this.#handler === 'running') this.#onCheckpoint?.(this)
    }
    if (overrun !== undefined) throw overrun
    return undefined
  }

  /** The last save that was refused. @internal */
  get [internal.refusedSave](): JobUpdate | undefined {
    return this.#refusedSave
  }

  /** As msgpack. @internal */
  get [internal.checkpoint](): Uint8Array | undefined {
    return this.#checkpoint ?? this[internal.record].checkpoint
  }

  /** @internal */
  async [internal.sendCheckpoint](checkpoint: Uint8Array): Promise<void> {
    if (this.isSettled)
      throw this.#loss ?? this.#givenUpBy ?? this.#reassigned('it has an outcome; call saveCheckpoint first')
    this.#usesCheckpoints = true
    await this[internal.sendUpdate]({ value: null, delay: null, priority: null, checkpoint })
    // In a thread, `sendUpdate` has only passed it on.
    this.#checkpoint = checkpoint
  }

  /** Undefined before the first save or read. @internal */
  get [internal.saves](): JobSaves | undefined {
    return this.#saves
  }

  /** @internal */
  [internal.progressWith](value: Uint8Array): void {
    this.#groupOwner.progress(this.#held, value)
  }

  /** @internal */
  async [internal.childrenFrom](from: number): Promise<readonly (ListedJob | null)[]> {
    const { jobId } = this
    if (jobId === undefined) return []
    const ask = () => this.#groupOwner.children(jobId, from)
    // For a handler in a thread, the main thread waits.
    return this[internal.group] === undefined ? ask() : this.#openSaves().read(ask)
  }

  /**
   * Tells the group that the attempt failed. The group delivers the message again after a delay, or makes it a dead
   * letter after `maxAttempts`. You need not await it. If it is refused and not awaited, a worker fails the attempt.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   * @throws GomqError INVALID_ARGUMENT    `delayMs` is not a number from 0 up to 366 days
   */
  nack(options: NackOptions = {}): Promise<void> {
    return this.#unlessRefused(() => {
      const { delayMs, reason } = checkOptions(options, NACK_RULES)
      return this.#fail('retry', delayMs === undefined || delayMs === null ? null : wholeDelay(delayMs), reason)
    })
  }

  /**
   * Makes the message a dead letter at once, with this reason.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   */
  fail(reason?: string | Error): Promise<void> {
    return this.#fail('dead', null, reason)
  }

  /**
   * Gives the message back. The group delivers it again at once, and does not count the attempt.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   */
  release(): Promise<void> {
    return this.#settle('returned')
  }

  /** @ignore  As a callback it gets an argument that is no options. There the compiler takes `any` for `None`. */
  postpone<None extends never = never>(ms: number, ignored?: None): Promise<void>
  /**
   * Postpones the message: after `ms` milliseconds the group delivers it again, to any consumer. The attempt does not
   * count. Fractions are rounded up. You need not await it; see {@link nack}.
   *
   *     if (answer.status === 429) return message.postpone(60_000, { wholeTenant: true })
   *
   * @throws GomqError MESSAGE_REASSIGNED   see {@link ack}
   * @throws GomqError INVALID_ARGUMENT     `ms` is not a number from 0 up to 366 days, or the group has no tenants
   * @throws GomqError UNSUPPORTED_FEATURE  the broker is too old; the message is not settled
   */
  postpone<_None extends never = never>(ms: number, options?: PostponeOptions): Promise<void>
  postpone(ms: number, options: PostponeOptions = {}): Promise<void> {
    return this.#unlessRefused(() => {
      const delayMs = wholeDelay(ms)
      const { wholeTenant, wholeGroup } = checkOptions(options, POSTPONE_RULES)
      const { canPostpone, canPause, tenantsBy } = this[internal.traits]
      if (!canPostpone)
        throw new GomqError(
          'UNSUPPORTED_FEATURE',
          'the broker cannot postpone messages; update it to @gomq/broker 0.3.0, or use nack({ delayMs }), which counts the attempt',
        )
      if (!wholeTenant && !wholeGroup) return this.#settle('returned', { delayMs, reason: null })
      if (!canPause) throw unsupported('tenants')
      const noun = nounsOf(this.topic).group
      if (!wholeGroup && tenantsBy === undefined)
        throw new GomqError(
          'INVALID_ARGUMENT',
          `wholeTenant needs a ${noun} with tenants; give the ${noun} that option, or use wholeGroup`,
        )
      return this.#settle('returned', { delayMs, reason: null, pauses: wholeGroup ? 'group' : 'tenant' })
    })
  }

  /**
   * Asks for more time: the message stays with this consumer for at least `ms` milliseconds from now, or by default for
   * the group's `ackTimeoutMs`. A worker does this automatically. You need not await the result. Does nothing after
   * the program has settled the message.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   * @throws GomqError INVALID_ARGUMENT    `ms` is not above 0
   */
  extend(ms?: number): Promise<void> {
    const refusal = this[internal.lostBy] ?? this.#givenUpBy
    return refusal === undefined ? silent(this.#extend(ms)) : silent(Promise.reject(refusal))
  }

  /** Called before the handler starts. Keeps the message until the program settles it. @internal */
  [internal.keep](isStrict = false, onCheckpoint?: CheckpointListener): void {
    this.#onCheckpoint = onCheckpoint
    this.#isStrict = isStrict
    this.#handler = 'running'
    lateSaves.handleBegun(this)
    this.#groupOwner.extend(this.#held, Number.POSITIVE_INFINITY)
  }

  /** Called when the handler has ended. A message that a seek has taken from it kept its place until now. @internal */
  [internal.handleEnded](): void {
    this.#handler = 'ended'
    lateSaves.handleEnded(this)
    this.#hold?.end()
    if (this.#held.lostBy !== undefined) this.#groupOwner.acknowledge(this.#held)
  }

  /**
   * Tells the program to stop working on the message.
   *
   * @param hasFailed  whether the attempt has failed, so that the program can no longer settle the message
   * @internal
   */
  [internal.cancel](reason: unknown, hasFailed = false): void {
    if (hasFailed && !this.isSettled) this.#givenUpBy = this.#reassigned(reasonOf(reason))
    void this.signal
    this.#abort!.abort(reason)
  }

  /** Like {@link cancel}, but the worker waits for the handler, and its outcome counts. @internal */
  [internal.askToStop](reason: unknown): void {
    this.#isAwaited = true
    this[internal.cancel](reason)
  }

  /** Milliseconds that are left of the time that the program has last asked for; 0: none. @internal */
  [internal.extendedMs](ackTimeoutMs: number): number {
    if (this.#extension === undefined) return 0
    return Math.max(0, this.#extension.atMs + (this.#extension.ms ?? ackTimeoutMs) - performance.now())
  }

  /** Whether the worker settles the message in place of the program. @internal */
  get [internal.isGivenUp](): boolean {
    return this.#givenUpBy !== undefined
  }

  /** Whether {@link askToStop} was called. @internal */
  get [internal.isAwaited](): boolean {
    return this.#isAwaited
  }

  /**
   * Settles the message in place of the program. The program's own later calls to settle it are rejected.
   *
   * @internal
   */
  [internal.giveUp](outcome: SettleOutcome, thrown: unknown): void {
    const reason = reasonOf(thrown)
    void silent(this.#report(outcome, { delayMs: null, reason, ...factsOf(thrown) }))
    this.#givenUpBy = this.#reassigned(reason)
  }

  /** Frees the places of a cancelled message, whose handler has ended. @internal */
  [internal.endCancelled](): Promise<void> {
    return this.#report('done')
  }

  /** Resolves when the broker has stored the outcome; at once if no answer is awaited. @internal */
  get [internal.stored](): Promise<void> {
    return this.#settled ?? Promise.resolve()
  }

  /**
   * The same message for another call of the handler, with a new signal. The earlier call may still be running, and can
   * no longer settle it.
   *
   * @internal
   */
  [internal.renewed](): GroupMessage<T> {
    this.#givenUpBy = this.#reassigned('its batch has failed')
    this.#handler = 'ended'
    const next = new (this.constructor as typeof GroupMessage)<T>(
      ...this[internal.origin],
      this.#groupOwner,
      this.#held,
    )
    next.#handler = 'running'
    next.#isStrict = this.#isStrict
    next.#checkpoint = this.#checkpoint
    next.#onCheckpoint = this.#onCheckpoint
    return next
  }

  /** Called when a transaction that acknowledges the message is committed. @internal */
  [internal.handleCommit](commit: WatchedCall<unknown>): void {
    this.#call = commit
  }

  /** @internal */
  override [internal.transacted](result?: unknown): TransactedMessage {
    const transacted = this.#groupOwner.transacted(this.#held, this[internal.pack](result))
    const { reserve } = transacted
    return Object.assign(transacted, { reserve: () => !this[internal.isGivenUp] && reserve() })
  }

  /** @internal */
  override [internal.acknowledge](result?: unknown): void {
    if (this.#outcome !== undefined) return
    const call = this[internal.unheededCall]
    if (call !== undefined) return void call.catch((error) => this[internal.giveUp]('retry', error))
    this.#outcome = 'done'
    this.#groupOwner.acknowledge(this.#held, this[internal.pack](result))
  }

  async #extend(ms: number | undefined): Promise<void> {
    if (ms !== undefined && !(numberOf(ms) > 0)) refuse('the time', ms, 'milliseconds above 0, or Infinity')
    this.#extension = { atMs: performance.now(), ms: ms === undefined ? ms : Number(ms) }
    this.#groupOwner.extend(this.#held, this.#extension.ms)
  }

  get #loss(): GomqError | undefined {
    return this[internal.cancelledBy] ?? this[internal.lostBy]
  }

  #openSaves(): JobSaves {
    return (this.#saves ??= new JobSaves({
      loss: () => this.#loss,
      refusal: () => this.#loss ?? this.#whyOver(),
      isSettled: () => this.#held.isSettled,
    }))
  }

  /** Why a handler can no longer save, although its job is neither lost nor cancelled. */
  #whyOver(): GomqError | undefined {
    if (this.#handler === 'ended') return this.#givenUpBy ?? this.#reassigned('its handler has ended; await update')
    if (!this.#held.isSettled || lateSaves.allows(this)) return undefined
    return this.#reassigned('it is settled, and is done or has another attempt; call update first')
  }

  #reassigned(why: string): GomqError {
    if (!isOfQueue(this.topic)) return reassigned(why)
    return new GomqError('MESSAGE_REASSIGNED', `the attempt of this job has ended: ${why}`)
  }

  /** Makes a call whose arguments may be refused. */
  #unlessRefused(call: () => Promise<void>): Promise<void> {
    try {
      return call()
    } catch (error) {
      // The refusal comes in a later turn, so a handler that returns without waiting for it cannot have seen it.
      const refusal = WatchedCall.of<void>(nextTurn().then(() => Promise.reject(error)))
      this.#call = refusal
      return refusal
    }
  }

  /** Whether a handler has this job, and has not settled it. */
  get #maySave(): boolean {
    return this.#handler === 'running' && !this.isSettled && isOfQueue(this.topic) && this.jobId !== undefined
  }

  #fail(outcome: 'retry' | 'dead', delayMs: number | null, reason: unknown): Promise<void> {
    if (reason === undefined || reason === null) return this.#settle(outcome, { delayMs, reason: null })
    return this.#settle(outcome, { delayMs, reason: messageOf(reason), ...factsOf(reason) }, reason)
  }

  #settle(outcome: SettleOutcome, details?: SettleDetails, reason?: unknown, result?: PackedResult): Promise<void> {
    if (this.#givenUpBy !== undefined) return silent(Promise.reject(this.#givenUpBy))
    if (outcome === 'done' || outcome === 'dead' || this.#usesCheckpoints || !this.#maySave)
      return this.#report(outcome, details, reason, result)
    const { ackTimeoutMs = 0, retry } = this[internal.traits]
    this.#hold = new JobHold({
      worker: this.#groupOwner,
      isStrict: this.#isStrict,
      ackTimeoutMs,
      retry: jobTraitsOf(this.topic).retry ?? retry,
      hold: (ms) => this.#groupOwner.hold?.(this.#held, this.jobId!, ms),
      pendingSaves: () => this.#saves?.pending,
    })
    return this.#hold.around(details, () => this.#report(outcome, details, reason))
  }

  #report(outcome: SettleOutcome, details?: SettleDetails, reason?: unknown, result?: PackedResult): Promise<void> {
    if (this.#settled === undefined) {
      // `acknowledge` has already settled the message, and keeps no promise for the broker's answer.
      if (this.#outcome !== undefined) return Promise.resolve()
      // For a handler in a thread, the main thread reports.
      const hasFailed = (outcome === 'retry' || outcome === 'dead') && this[internal.group] !== undefined
      const isFinal = hasFailed && this.#loss === undefined && reportFailure(this, details?.reason)
      this.#outcome = isFinal ? 'dead' : outcome
      this.#failure = reason
      if (outcome !== 'done' && this.#handler === 'running' && !this.isSettled) lateSaves.handleGivenBack(this)
      this.#settled = this.#groupOwner.settle(this.#held, this.#outcome, details, result)
    }
    return this.#settled
  }
}

/** What the broker learns of an error besides its text. */
function factsOf(thrown: unknown): Pick<SettleDetails, 'details' | 'lacksRoom'> {
  // `false` would stop the broker from looking for a refusal that the handler has wrapped in its own text.
  return { details: detailsOf(thrown), lacksRoom: lacksRoom(thrown) || undefined }
}

/** @throws GomqError INVALID_ARGUMENT  the delay is not a number of ms from 0 up to 366 days */
function wholeDelay(ms: number): number {
  const whole = typeof ms === 'number' && ms > 0 ? Math.ceil(ms) : ms
  validateRetryDelay(whole)
  return whole
}
