import { performance } from 'node:perf_hooks'
import {
  checkStepName,
  encodeStep,
  errorOfCall,
  GomqError,
  JOB_STEPS_MAX,
  lostChild,
  type PackedResult,
  packResult,
  type Step,
  shown,
  tooManySteps,
  withinStepBytes,
} from '@gomq/protocol'
import { type StepStore, StoredSteps, setImmediate } from '@gomq/protocol/node'
import { isPermanent, markRefused, type RefusableSaves } from '../groups/refused-saves.js'
import { refuse } from '../options/option-rules.js'
import type { Duration, Time } from '../options/temporal.js'
import { causesOf } from '../thrown-value.js'
import { StepPromise } from './step-promise.js'
import { inStepSpan } from './step-span.js'
import { valueOfStep } from './step-value.js'
import {
  type CalledJob,
  type CallOptions,
  callOf,
  type StepSuspension,
  type StepWait,
  sleepOf,
  suspensionFor,
  suspensionToFail,
  type WaitOptions,
} from './step-waits.js'

/** What the steps of a run need from its attempt. */
export interface StepsPort extends StepStore, RefusableSaves {
  /** Whether the work on the job has a span. */
  isTraced: boolean
  /** Largest result, in bytes. */
  readonly resultBytesMax: number
  /**
   * Called before the function of a step runs.
   * @param isAlone  whether no other step runs
   * @throws GomqError  the attempt is over, or its worker is closing
   */
  beginStep(isAlone: boolean): Promise<void> | void
  /**
   * Decides that the job suspends when its handler has ended.
   * @returns false if another decision came first
   * @throws GomqError INVALID_ARGUMENT  the job has no handler of its own
   */
  decideToSuspend(): Promise<boolean> | boolean
  suspendAsDecided(suspension: StepSuspension): Promise<void>
}

const NO_RESULT: PackedResult = { value: null, code: null, error: null }

/**
 * The named steps of one run of a handler (docs/decisions/0126). It lives in the handler's thread.
 *
 * A call or a sleep that is not stored yet is only noted. At the end of that tick the run _stops_: these calls throw,
 * and so does every later step. {@link end} then waits for the steps that still run, and suspends the job.
 */
export class JobSteps {
  readonly #port: StepsPort
  #stored: Promise<StoredSteps> | undefined
  /** The names of this run, except those of steps that have thrown. */
  readonly #names = new Set<string>()
  /** Of the job: those that are stored, and the new ones of this run. */
  #count = 0
  #resultBytes = 0
  /** The steps that have not ended, and how many of them are in their function. */
  readonly #open = new Set<Promise<unknown>>()
  #runningCount = 0
  readonly #failed: { readonly promise: StepPromise<unknown>; readonly error: unknown }[] = []
  readonly #waits: StepWait[] = []
  #stopping: Promise<never> | undefined
  /** What further steps throw. */
  #stop: GomqError | undefined
  #suspends = false
  /** The errors of failed calls. Those after which the handler has taken no step are also in `#uncaught`. */
  readonly #callErrors = new WeakSet<object>()
  readonly #uncaught = new Map<unknown, Step & WaitOptions>()
  #hasEnded = false

  constructor(port: StepsPort) {
    this.#port = port
  }

  step(name: string, run: () => unknown): Promise<unknown> {
    return this.#take(name, {}, async () => {
      if (typeof run !== 'function') refuse(`the step ${shown(name)}`, run, 'a function, such as () => pay(order)')
      return [await this.#run(name, run)]
    })
  }

  call(name: string, children: CalledJob | CalledJob[], options: CallOptions): Promise<unknown> {
    const isList = Array.isArray(children)
    const call = async () => (isList && children.length === 0 ? [] : this.#wait(await callOf(name, children, options)))
    return this.#take(name, options, call, (values) => (isList ? values : values[0]))
  }

  sleep(name: string, time: Duration | Time, options: WaitOptions): Promise<unknown> {
    return this.#take(
      name,
      options,
      () => this.#wait(sleepOf(name, time, options)),
      () => undefined,
    )
  }

  /**
   * Called when the handler has ended. Further calls only pass its outcome on.
   * @param handled  what the handler has returned, perhaps as a promise
   * @returns the outcome of the run; undefined if the job is suspended
   */
  async end(handled: unknown): Promise<unknown> {
    if (this.#hasEnded) return handled
    this.#hasEnded = true
    this.#stop ??= new GomqError('MESSAGE_REASSIGNED', 'the handler of this job has ended; await each step')
    const [outcome] = await Promise.allSettled([handled, ...this.#open])
    if (this.#suspends) return this.#refusing(() => this.#port.suspendAsDecided(suspensionFor(this.#waits)))
    if (outcome.status === 'rejected') return this.#fail(outcome.reason)
    const unseen = this.#failed.find(({ promise, error }) => !promise.isHeeded || error === this.#stop)
    return unseen === undefined ? outcome.value : this.#fail(unseen.error)
  }

  /** Called if the worker goes on without the handler, whose steps may never end. */
  abandon(): void {
    this.#hasEnded = true
  }

  /** @param begin  takes a step that is not stored, and gives its results */
  #take(
    name: string,
    options: WaitOptions,
    begin: () => Promise<readonly PackedResult[]>,
    shape: (values: unknown[]) => unknown = (values) => values[0],
  ): Promise<unknown> {
    const taking = this.#resultsOf(name, options, begin).then((results) =>
      shape(results.map((result) => valueOfStep(name, result, (error) => markRefused(this.#port, error)))),
    )
    const promise = StepPromise.of(taking)
    const open: Promise<unknown> = taking
      .catch((error) => this.#failed.push({ promise, error }))
      .then(() => this.#open.delete(open))
    this.#open.add(open)
    return promise
  }

  async #resultsOf(name: string, options: WaitOptions, begin: () => Promise<readonly PackedResult[]>) {
    if (this.#stop !== undefined) throw this.#stop
    this.#uncaught.clear()
    await this.#refusing(() => this.#note(name))
    const stored = await (this.#stored ??= this.#read())
    const step = stored.byName.get(name)
    if (step?.failure) return this.#throwFailure({ ...step, exclusive: options?.exclusive })
    if (step !== undefined) return stored.resultsOf(step) ?? this.#stopForGood(lostChild(name))
    if (this.#count >= JOB_STEPS_MAX) return this.#stopForGood(tooManySteps(name))
    this.#count++
    try {
      return await begin()
    } catch (error) {
      this.#count--
      this.#names.delete(name)
      throw error
    }
  }

  /** @throws GomqError INVALID_ARGUMENT */
  #note(name: string): void {
    checkStepName(name)
    if (this.#names.has(name))
      throw new GomqError(
        'INVALID_ARGUMENT',
        `the handler has two steps named ${shown(name)}, so the second would get the result of the first; in a loop, add an index, as in \`${name} \${i}\``,
      )
    this.#names.add(name)
  }

  async #read(): Promise<StoredSteps> {
    const stored = await StoredSteps.read(this.#port)
    this.#count = stored.byName.size
    this.#resultBytes = stored.resultBytes
    return stored
  }

  async #run(name: string, run: () => unknown): Promise<PackedResult> {
    const isAlone = this.#runningCount++ === 0
    try {
      await this.#port.beginStep(isAlone)
      const [startedMs, sinceMs] = [Date.now(), performance.now()]
      const value = await (this.#port.isTraced ? inStepSpan(name, run) : run())
      const durationMs = Math.round(performance.now() - sinceMs)
      const packed = value === undefined ? NO_RESULT : packResult(value, this.#port.resultBytesMax)
      const result = withinStepBytes(packed, this.#resultBytes)
      this.#resultBytes += result.value?.byteLength ?? 0
      await this.#port.storeStep(encodeStep({ name, kind: 'step', startedMs, durationMs, results: [result] }))
      return result
    } finally {
      this.#runningCount--
    }
  }

  #wait(wait: StepWait): Promise<never> {
    this.#waits.push(wait)
    return (this.#stopping ??= this.#stopAfterTick(wait.name))
  }

  async #stopAfterTick(name: string): Promise<never> {
    await endOfTick()
    const stop = new GomqError('ABORTED', `the job is suspended at ${shown(name)}; let this error end the handler`, {
      subcode: 'SUSPENDED',
    })
    this.#stop = stop
    this.#suspends = await this.#refusing(() => this.#port.decideToSuspend())
    throw stop
  }

  /** Other branches of the handler first get their stored steps. So a step after the error is one of its `catch`. */
  async #throwFailure(call: Step & WaitOptions): Promise<never> {
    await endOfTick()
    const error = errorOfCall(call.name, call.failure!)
    this.#callErrors.add(error)
    this.#uncaught.set(error, call)
    throw error
  }

  /** No `catch` may take this error for the failure of the step, and compensate. */
  #stopForGood(error: GomqError): never {
    markRefused(this.#port, error)
    throw (this.#stop = error)
  }

  /** Ends a run with an error. That of a call would come again in each attempt, so the job is dead at once. */
  async #fail(thrown: unknown): Promise<undefined> {
    const error = [thrown, ...causesOf(thrown)].find((each) => this.#callErrors.has(each as object))
    if (error === undefined) throw thrown
    try {
      if (this.#uncaught.has(error) && (await this.#port.decideToSuspend()))
        return void (await this.#port.suspendAsDecided(suspensionToFail([...this.#uncaught.values()])))
    } catch (refusal) {
      if (GomqError.from(refusal).retriable) throw thrown
    }
    markRefused(this.#port, error)
    throw thrown
  }

  /** Lets a refusal that each attempt would get make the job dead at once. */
  async #refusing<T>(run: () => T): Promise<Awaited<T>> {
    try {
      return await run()
    } catch (error) {
      if (isPermanent(error)) markRefused(this.#port, error)
      throw error
    }
  }
}

function endOfTick(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}
