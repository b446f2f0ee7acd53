import {
  GomqError,
  JOB_HEADER,
  JOB_ID_PATTERN,
  nounsOf,
  OUTCOMES,
  type ReportedOutcome,
  tenantOf,
  validateRetryDelay,
} from '@gomq/protocol'
import type { TransactedMessage } from '../../session/publishing/transacted-message.js'
import { endsOf, type JobEnd, packedResultOf, packProgress } from '../jobs/job-results.js'
import * as internal from '../member-keys.js'
import { checkExtraOptions, checkIfOptions } from '../options/extra-options.js'
import { checkOptions, flag, optionRules, refuse, unchecked } from '../options/option-rules.js'
import { type Duration, millisecondsOf } from '../options/temporal.js'
import { Message } from '../subscribing/message.js'
import { recogniseCopies } from '../subscribing/recognise-copies.js'
import { silent } from '../subscribing/silent.js'
import type { Attempt } from './attempt.js'
import type { AttemptCalls, AttemptedMessage } from './attempt-calls.js'
import { markRefused } from './refused-saves.js'
import { unlessRefused, type WatchedCall } from './watched-call.js'

/** Options of `message.ack` and `transaction.ack`. */
export interface AckOptions {
  /**
   * The result of a job, for `job.result()`: any value that can be published. With another value the job is done, and a
   * reader of its result gets an error. Ignored if the message is no job.
   */
  readonly result?: unknown
}

/** Options of `message.nack`. */
export interface NackOptions {
  /**
   * Milliseconds until the next attempt, from 0 up to 366 days; fractions are rounded up. By default the group's
   * `retry` setting decides.
   */
  readonly delayMs?: Duration
  /** Why the attempt failed. Shown by `gomqctl groups`, and kept in the dead letter if this was the last attempt. */
  readonly reason?: string | Error
}

const ACK_RULES = optionRules<AckOptions>({ result: unchecked }, 'ack')

/** The result among the options of `ack`. As a callback, `ack` may get any other value. @internal */
export function resultIn(options: AckOptions | undefined): unknown {
  checkIfOptions(options, ACK_RULES)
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

/**
 * A message of a consumer group. No other consumer gets it until this consumer settles it, or until `ackTimeoutMs` has
 * passed. Settle it with `ack`, `nack`, `fail`, `release` or `postpone`; only the first of these calls counts.
 *
 * In a worker, `nack`, `release` and `postpone` resolve at once. The worker sends that decision when the handler has
 * ended, behind its saves. The others, and all in a loop, resolve when the broker has stored the outcome.
 */
export class GroupMessage<T = unknown> extends Message<T> {
  static {
    checkExtraOptions('job', GroupMessage.prototype, { fail: null })
    recogniseCopies(GroupMessage, 'GroupMessage')
  }

  readonly #attempt: AttemptCalls
  #jobId: string | undefined

  /** @ignore */
  constructor(
    records: ConstructorParameters<typeof Message>[0],
    index: number,
    owner: ConstructorParameters<typeof Message>[2],
    attemptOf: (message: AttemptedMessage) => AttemptCalls,
  ) {
    super(records, index, owner)
    this.#attempt = attemptOf(this)
  }

  /**
   * The number of this attempt: 1 the first time. An attempt counts once a consumer has started on the message, even
   * if that consumer's process then died.
   */
  get attempt(): number {
    return this.#attempt.number
  }

  /**
   * The tenant of the message: its key or a level of its topic, as the group's setting `tenants` says. Empty if the
   * message has none; undefined if the group has no tenants.
   */
  get tenant(): string | undefined {
    const by = this.#attempt.traits.tenantsBy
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
    return this.#attempt.isSettled
  }

  /** Whether the program has called {@link fail}. */
  get isDead(): boolean {
    return this.#attempt.outcome === 'dead'
  }

  /**
   * Aborts when the program should stop working on the message: the job was cancelled (the reason's code is then
   * JOB_CANCELLED), another consumer may get it, the worker's `timeoutMs` has passed, or the worker ends. Pass it to
   * `fetch` and other calls that may take long.
   */
  get signal(): AbortSignal {
    return this.#attempt.signal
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
    const attempt = this.#attempt
    return unlessRefused(attempt, () => attempt.ack(packedResultOf(this, resultIn(options), attempt.resultBytesMax)))
  }

  /**
   * Reports how far the job has come, to `job.status()` and `job.watch()`. Call it as often as you like: the client
   * sends the last value, at most ten times a second, and the broker keeps it only in memory. Has an effect only for a
   * job that is still with this consumer.
   *
   * @param value  any value that can be published. One above 1 KiB is dropped with a warning
   * @throws GomqError INVALID_ARGUMENT  the value cannot be encoded
   */
  progress<Progress>(value: Progress): void {
    const packed = this.jobId === undefined ? undefined : packProgress(value)
    if (packed !== undefined) this.#attempt.progress(packed)
  }

  /**
   * Adds to the cost of this attempt, such as its tokens. Under a rate with `costPerJob`, the part of the total that
   * exceeds this prepayment holds back later starts, however the attempt ends. The call never waits. After the attempt
   * has ended it only warns.
   *
   *     job.charge((await ask(job.value)).tokens)
   *
   * @param cost  a finite number from 0 up
   * @throws GomqError INVALID_ARGUMENT  `cost` is something else
   */
  charge(cost: number): void {
    if (!(Number.isFinite(cost) && cost >= 0))
      refuse('the cost', cost, 'a finite number from 0 up, not a bigint or text')
    if (cost > 0) this.#attempt.charge(cost)
  }

  /**
   * Yields the end of each job in this job's `after`, in that order. It reads them from the broker page by page. Yields
   * nothing without `after`. In an outage it waits for as long as the worker has the job.
   *
   *     for await (const { state, result } of message.results<Page>()) if (state === 'done') pages.push(result)
   */
  results<Result = unknown>(): AsyncGenerator<JobEnd<Result>, void, undefined> {
    return endsOf(
      (from) => this.#attempt.childrenFrom(from),
      (error) => markRefused(this.#attempt, error),
    )
  }

  /**
   * Tells the group that the attempt failed. The group delivers the message again after a delay, or makes it a dead
   * letter after `maxAttempts`. You need not await it. If it is refused and not awaited, a worker fails the attempt.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   * @throws GomqError INVALID_ARGUMENT    `delayMs` is not a number from 0 up to 366 days
   */
  nack(options: NackOptions = {}): Promise<void> {
    return unlessRefused(this.#attempt, () => {
      const { delayMs, reason } = checkOptions(options, NACK_RULES)
      return this.#attempt.fail('retry', delayMs === undefined || delayMs === null ? null : wholeDelay(delayMs), reason)
    })
  }

  /**
   * Makes the message a dead letter at once, with this reason.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   */
  fail(reason?: string | Error): Promise<void> {
    return this.#attempt.fail('dead', null, reason)
  }

  /**
   * Releases the message. The group delivers it again at once, and does not count the attempt.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   */
  release(): Promise<void> {
    return this.#attempt.requeue(OUTCOMES.released)
  }

  /** @ignore  As a callback it gets an argument that is no options. There the compiler takes `any` for `None`. */
  postpone<None extends never = never>(ms: Duration, ignored?: None): Promise<void>
  /**
   * Postpones the message: `ms` milliseconds after this call the group delivers it again, to any consumer. The attempt
   * does not count. Fractions are rounded up. A pause begins at once, and not at the handler's end. For one of two
   * seconds or more, the call resolves when it holds for all workers. You need not await it; see {@link nack}.
   *
   *     if (answer.status === 429) return message.postpone(60_000, { wholeTenant: true })
   *
   * @throws GomqError MESSAGE_REASSIGNED   see {@link ack}
   * @throws GomqError INVALID_ARGUMENT     `ms` is not a number from 0 up to 366 days, or the group has no tenants
   */
  postpone<_None extends never = never>(ms: Duration, options?: PostponeOptions): Promise<void>
  postpone(ms: Duration, options: PostponeOptions = {}): Promise<void> {
    return unlessRefused(this.#attempt, () => {
      const delayMs = wholeDelay(millisecondsOf('the delay', ms))
      const { wholeTenant, wholeGroup } = checkOptions(options, POSTPONE_RULES)
      const { tenantsBy } = this.#attempt.traits
      if (!wholeTenant && !wholeGroup) return this.#attempt.requeue({ kind: 'postponed', delayMs })
      const noun = nounsOf(this.topic).group
      if (!wholeGroup && tenantsBy === undefined)
        throw new GomqError(
          'INVALID_ARGUMENT',
          `wholeTenant needs a ${noun} with tenants; give the ${noun} that option, or use wholeGroup`,
        )
      return this.#attempt.requeue({ kind: 'paused', delayMs, whole: wholeGroup ? 'group' : 'tenant' })
    })
  }

  /**
   * Asks for more time: the message stays with this consumer for at least `ms` milliseconds from now, or by default for
   * the group's `ackTimeoutMs`. A worker does this automatically. You need not await the result. Does nothing after
   * the outcome is sent.
   *
   * @throws GomqError MESSAGE_REASSIGNED  see {@link ack}
   * @throws GomqError INVALID_ARGUMENT    `ms` is not above 0
   */
  extend(ms?: Duration): Promise<void> {
    return silent(this.#attempt.extend(millisecondsOf('the time', ms)))
  }

  /** A getter, because a field would show when the message is printed. @internal */
  get [internal.calls](): AttemptCalls {
    return this.#attempt
  }

  /** For workers, loops and transactions, which have no message of a thread. @internal */
  get [internal.attempt](): Attempt {
    return this.#attempt as Attempt
  }

  /** The same message for another call of the handler, with a new signal. @internal */
  [internal.renewed](): GroupMessage<T> {
    const type = this.constructor as typeof GroupMessage
    return this[internal.attempt].renew((attemptOf) => new type<T>(...this[internal.origin], attemptOf))
  }

  // Other packages and other releases of the client use the members below, so these must keep their keys.

  /** For `@gomq/postgres`. @internal */
  get [internal.group](): string | undefined {
    return this.#attempt.group
  }

  /** For `@gomq/nestjs`. @internal */
  [internal.cancel](reason: unknown, hasFailed = false): void {
    this.#attempt.abort(reason, hasFailed)
  }

  /** For the hooks of `@gomq/client/otel`. @internal */
  get [internal.outcome](): ReportedOutcome['kind'] | undefined {
    return this.#attempt.outcome
  }

  /** @internal Whether a closing worker releases the message, so that its handler's error is not a failure. */
  get [internal.isHandedOver](): boolean {
    return this[internal.attempt].endsInHandOver
  }

  /** For the hooks of `@gomq/client/otel`. @internal */
  get [internal.failure](): unknown {
    return this[internal.attempt].failure
  }

  /** For transactions. @internal */
  override [internal.transacted](result?: unknown): TransactedMessage {
    return this.#attempt.transacted(result)
  }

  /** For transactions. @internal */
  [internal.handleCommit](commit: WatchedCall<unknown>): void {
    this.#attempt.watch(commit)
  }

  /** For loops. @internal */
  override [internal.acknowledge](): void {
    this[internal.attempt].acknowledge()
  }
}

/** @throws GomqError INVALID_ARGUMENT  the delay is not a number of ms from 0 up to 366 days */
function wholeDelay(ms: number): number {
  const whole = typeof ms === 'number' && ms > 0 ? Math.ceil(ms) : ms
  validateRetryDelay(whole)
  return whole
}
