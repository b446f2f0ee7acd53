import {
  GomqError,
  type JobUpdate,
  type ListedJob,
  type PackedResult,
  packValue,
  type ReportedOutcome,
  type SuspensionTerms,
  unpackValue,
} from '@gomq/protocol'
import { type AttemptCalls, type AttemptedMessage, type GroupTraits, wantedMsOf } from '../groups/attempt-calls.js'
import { isPermanent, markRefused } from '../groups/refused-saves.js'
import { WatchedCall } from '../groups/watched-call.js'
import type { ChildJob } from '../jobs/suspend-options.js'
import * as internal from '../member-keys.js'
import type { JobSteps } from '../steps/job-steps.js'
import type { StepSuspension } from '../steps/step-waits.js'
import { silent } from '../subscribing/silent.js'
import { restoreBuffers } from '../typed/arriving-value.js'
import { type MessageMethod, plainError, type WorkOrder, withOwnBuffer } from './thread-messages.js'

/** How a {@link ThreadAttempt} reaches the main thread. */
interface MainThread extends Pick<AttemptCalls, 'progress' | 'log' | 'charge'> {
  call<Result = void>(method: MessageMethod, argument?: unknown): Promise<Result>
}

type AttemptFacts = Pick<WorkOrder, 'attempt' | 'traits' | 'resultBytesMax' | 'traceHeaders'>

/** The attempt of a handler in a thread. It passes each call to the `Attempt` in the main thread, which decides. */
export class ThreadAttempt implements AttemptCalls {
  readonly group = undefined
  readonly number: number
  readonly traits: GroupTraits
  readonly resultBytesMax: number
  hasRefusedSave = false
  isTraced: boolean
  steps: JobSteps | undefined
  readonly #message: AttemptedMessage
  readonly #main: MainThread
  readonly #controller = new AbortController()
  #outcome: ReportedOutcome['kind'] | undefined
  #isSuspended = false
  #settlingCall: WatchedCall<unknown> | undefined
  #checkpoint: Uint8Array | undefined

  constructor(message: AttemptedMessage, order: AttemptFacts, main: MainThread) {
    const { attempt, traits, resultBytesMax, traceHeaders } = order
    this.isTraced = traceHeaders !== undefined
    this.number = attempt
    this.traits = traits
    this.resultBytesMax = resultBytesMax
    this.#message = message
    this.#main = main
  }

  get signal(): AbortSignal {
    return this.#controller.signal
  }

  get outcome(): ReportedOutcome['kind'] | undefined {
    return this.#outcome
  }

  get isSettled(): boolean {
    return this.#outcome !== undefined || this.#isSuspended
  }

  get checkpoint(): Uint8Array | undefined {
    return this.#checkpoint ?? this.#message[internal.record].checkpoint
  }

  /** See `Attempt.unheededCall`. */
  get unheededCall(): Promise<unknown> | undefined {
    return this.#settlingCall?.isUnheededAfter(this.#outcome) ? this.#settlingCall : undefined
  }

  ack(result: PackedResult | undefined): Promise<void> {
    return this.#settle('done', 'ack', withOwnBuffer(result))
  }

  fail(kind: 'retry' | 'dead', delayMs: number | null, reason: unknown): Promise<void> {
    return this.#settle(kind, 'fail', { kind, delayMs, error: reason == null ? undefined : plainError(reason) })
  }

  requeue(outcome: ReportedOutcome): Promise<void> {
    return this.#settle(outcome.kind, 'requeue', outcome)
  }

  #settle(kind: ReportedOutcome['kind'], method: MessageMethod, argument: unknown): Promise<void> {
    this.steps?.handleDecision()
    this.#outcome ??= kind
    return silent(this.#main.call(method, argument))
  }

  suspend(terms: SuspensionTerms, children: readonly ChildJob[]): Promise<void> {
    const pass = async () => {
      await this.#main.call('suspend', [terms, children.map(plainChild)])
      this.#isSuspended = true
    }
    const call = WatchedCall.of(
      pass().catch((error: unknown) => {
        if (isPermanent(error)) markRefused(this, error)
        throw error
      }),
    )
    this.watch(call)
    return call
  }

  watch(call: WatchedCall<unknown>): void {
    this.#settlingCall = call
  }

  handleRefusedSave(): void {
    this.hasRefusedSave = true
    void silent(this.#main.call('handleRefusedSave'))
  }

  transacted(): never {
    const why = 'a message in a thread belongs to the connection of the program: it cannot be in a transaction here'
    throw new GomqError('INVALID_ARGUMENT', `${why}; call the message's own ack or suspend`)
  }

  suspending(): never {
    return this.transacted()
  }

  abort(reason: unknown): void {
    this.#controller.abort(reason)
  }

  /** The worker keeps the message while the handler runs. */
  async extend(ms: number | undefined): Promise<void> {
    if (this.signal.reason?.code === 'MESSAGE_REASSIGNED') throw this.signal.reason
    wantedMsOf(ms)
  }

  progress(value: Uint8Array): void {
    this.#main.progress(value)
  }

  log(line: string): void {
    this.#main.log(line)
  }

  charge(cost: number): void {
    this.#main.charge(cost)
  }

  childrenFrom(from: number): Promise<readonly (ListedJob | null)[]> {
    return this.#main.call('childrenFrom', from)
  }

  readSteps(): Promise<Uint8Array[]> {
    return this.#main.call('readSteps')
  }

  beginStep(isAlone: boolean): Promise<void> {
    return this.#main.call('beginStep', isAlone)
  }

  storeStep(record: Uint8Array): Promise<void> {
    return this.#main.call('storeStep', record.slice())
  }

  decideToSuspend(): Promise<boolean> {
    return this.#main.call('decideToSuspend')
  }

  async suspendAsDecided([terms, added]: StepSuspension): Promise<void> {
    await this.#main.call('suspendAsDecided', [terms, added.map(plainChild)])
    this.#isSuspended = true
  }

  write(chunk: PackedResult): Promise<void> {
    return silent(this.#main.call('write', withOwnBuffer(chunk)))
  }

  async saveCheckpoint(checkpoint: Uint8Array): Promise<void> {
    await this.#main.call('saveCheckpoint', checkpoint)
    this.#checkpoint = checkpoint
  }

  async saveValue(update: JobUpdate): Promise<{ readonly value: unknown } | undefined> {
    const checked: { readonly value: unknown } | undefined = await this.#main.call('saveWith', update)
    restoreBuffers(checked)
    return checked
  }

  /** Only the main thread has a schema. */
  expectSave(): void {}
}

/** With the value as it will be stored. A copy for another thread would lose its `toJSON`. */
function plainChild(child: ChildJob): ChildJob {
  return typeof child.value === 'object' ? { ...child, value: unpackValue(packValue(child.value).slice()) } : child
}
