import { AsyncLocalStorage } from 'node:async_hooks'
import { performance } from 'node:perf_hooks'
import {
  checkStepName,
  encodeStep,
  GomqError,
  JOB_STEPS_MAX,
  lostChild,
  type PackedResult,
  packResult,
  shown,
  tooManySteps,
  withinStepBytes,
} from '@gomq/protocol'
import { type StepStore, StoredSteps, setImmediate } from '@gomq/protocol/node'
import { isPermanent, markRefused, type RefusableSaves } from '../groups/refused-saves.js'
import { refuse } from '../options/option-rules.js'
import type { Duration, Time } from '../options/temporal.js'
import { StepErrors } from './step-errors.js'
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
import { allowUnhandled } from './stopped-branches.js'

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

/** A step whose function runs. */
interface RunningStep {
  readonly steps: JobSteps
  readonly name: string
  isOver: boolean
  /** Set if the function has stopped the run. The step is not stored then, whatever it returns. */
  stop?: GomqError
}

/** Tells what a step's function does from what another branch of the handler does meanwhile. */
const inStep = new AsyncLocalStorage<RunningStep>()

/**
 * The named steps of one run of a handler (docs/decisions/0126). It lives in the handler's thread.
 *
 * A call or a sleep that is not stored yet is only noted. When no branch of the handler has a step to run, the run
 * _stops_: these calls throw, and so does every later step. {@link end} then suspends the job.
 */
export class JobSteps {
  readonly #port: StepsPort
  #stored: Promise<StoredSteps> | undefined
  /** The names of this run, except those of steps that have thrown. */
  readonly #names = new Set<string>()
  /** Of the job: those that are stored, and the new ones of this run. */
  #count = 0
  #resultBytes = 0
  /** The steps that have not ended, and those among them that run or are being stored. */
  readonly #open = new Set<Promise<unknown>>()
  readonly #running = new Set<Promise<unknown>>()
  readonly #failed: { readonly promise: StepPromise<unknown>; readonly error: unknown }[] = []
  readonly #waits: StepWait[] = []
  #stopping: Promise<never> | undefined
  /** What further steps throw. */
  #stop: GomqError | undefined
  #suspends = false
  /** Set if a step has decided the job's outcome, so that the stop is no failure. */
  #hasDecided = false
  #hasThrown = false
  readonly #errors = new StepErrors()
  #hasEnded = false

  constructor(port: StepsPort) {
    this.#port = port
  }

  step(name: string, run: () => unknown): Promise<unknown> {
    return this.#take(name, {}, async () => {
      if (typeof run !== 'function') refuse(`the step ${shown(name)}`, run, 'a function, such as () => pay(order)')
      return [await this.#whileRunning(this.#run(name, run))]
    })
  }

  call(name: string, children: CalledJob | CalledJob[], options: CallOptions): Promise<unknown> {
    const isList = Array.isArray(children)
    const call = async () => (isList && children.length === 0 ? [] : this.#wait(() => callOf(name, children, options)))
    return this.#take(name, options, call, (values) => (isList ? values : values[0]))
  }

  sleep(name: string, time: Duration | Time, options: WaitOptions): Promise<unknown> {
    return this.#take(
      name,
      options,
      () => this.#wait(() => sleepOf(name, time, options)),
      () => undefined,
    )
  }

  /** Called when the program settles or postpones the job. A step that does so has not finished its work. */
  handleDecision(): void {
    const step = this.#enclosing
    if (step === undefined) return
    this.#hasDecided = true
    this.#stop = step.stop = new GomqError('ABORTED', `the step ${shown(step.name)} has ended this run of the job`)
  }

  /**
   * Called when the handler has ended. Further calls only pass its outcome on.
   * @param handled  what the handler has returned, perhaps as a promise
   * @returns the outcome of the run; undefined if the job is suspended
   */
  async end(handled: unknown): Promise<unknown> {
    if (this.#hasEnded) return handled
    this.#hasEnded = true
    const [outcome] = await Promise.allSettled([handled])
    this.#hasThrown = outcome.status === 'rejected'
    await Promise.all(this.#open)
    if (this.#suspends) return this.#refusing(() => this.#port.suspendAsDecided(suspensionFor(this.#waits)))
    if (this.#hasDecided) return undefined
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
      .catch((error) => {
        if (error === this.#stop) allowUnhandled(error)
        this.#failed.push({ promise, error })
      })
      .then(() => this.#open.delete(open))
    this.#open.add(open)
    return promise
  }

  async #resultsOf(name: string, options: WaitOptions, begin: () => Promise<readonly PackedResult[]>) {
    if (this.#hasEnded) this.#stop ??= new GomqError('MESSAGE_REASSIGNED', 'the handler has ended; await each step')
    if (this.#stop !== undefined) throw this.#stop
    this.#errors.handleTaken()
    await this.#refusing(() => this.#note(name))
    const stored = await (this.#stored ??= this.#read())
    const step = stored.byName.get(name)
    if (step?.failure) {
      // Other branches of the handler first get their stored steps. So a step after the error is one of its `catch`.
      await endOfTick()
      throw this.#errors.errorOfCall({ ...step, exclusive: options?.exclusive })
    }
    const error = step && this.#errors.errorOfStep(step)
    if (error !== undefined) {
      this.#names.delete(name)
      throw error
    }
    if (step !== undefined && !step.thrown) {
      // In a race with a call the sleep is its timeout, and must not win against a child that has finished.
      if (step.kind === 'sleep') await undefined
      return stored.resultsOf(step) ?? this.#stopForGood(lostChild(name))
    }
    if (this.#count >= JOB_STEPS_MAX) return this.#stopForGood(tooManySteps(name))
    this.#count++
    return begin().catch((error) => {
      this.#count--
      this.#names.delete(name)
      throw error
    })
  }

  async #storeCaught(next: string): Promise<void> {
    const record = this.#errors.takeCaught(next)
    if (record !== undefined) await orStop(() => this.#port.storeStep(record))
  }

  get #enclosing(): RunningStep | undefined {
    const step = inStep.getStore()
    return step?.steps === this && !step.isOver ? step : undefined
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
    await orStop(() => this.#port.beginStep(this.#running.size === 0))
    await this.#storeCaught(name)
    const [startedMs, sinceMs] = [Date.now(), performance.now()]
    const value = await this.#call(name, run)
    const durationMs = Math.round(performance.now() - sinceMs)
    const packed = value === undefined ? NO_RESULT : packResult(value, this.#port.resultBytesMax)
    const result = withinStepBytes(packed, this.#resultBytes)
    this.#resultBytes += result.value?.byteLength ?? 0
    const record = encodeStep({ name, kind: 'step', startedMs, durationMs, results: [result] })
    await orStop(() => this.#port.storeStep(record))
    this.#errors.handleSucceeded()
    return result
  }

  /** Calls the function of a step. */
  async #call(name: string, run: () => unknown): Promise<unknown> {
    const step: RunningStep = { steps: this, name, isOver: false }
    try {
      const value = await inStep.run(step, () => (this.#port.isTraced ? inStepSpan(name, run) : run()))
      if (step.stop !== undefined) throw step.stop
      return value
    } catch (error) {
      this.#errors.handleThrown(name, error)
      throw step.stop ?? error
    } finally {
      step.isOver = true
    }
  }

  async #wait(describe: () => StepWait | Promise<StepWait>): Promise<never> {
    const outer = this.#enclosing
    const wait = await this.#refusing(describe)
    if (outer !== undefined) this.#stopForGood((outer.stop = waitsInStep(wait.name, outer.name)))
    this.#waits.push(wait)
    await this.#whileRunning(this.#storeCaught(wait.name))
    return (this.#stopping ??= this.#stopWhenIdle(wait.name))
  }

  async #stopWhenIdle(name: string): Promise<never> {
    do {
      await Promise.allSettled(this.#running)
      await endOfTick()
    } while (this.#running.size > 0)
    // An error or a decision of the handler came first.
    if (this.#hasThrown) this.#stop ??= new GomqError('ABORTED', 'the handler has failed')
    if (this.#stop !== undefined) throw this.#stop
    const message = `the job is suspended at ${shown(name)}; let this error end the handler`
    this.#stop = new GomqError('ABORTED', message, { subcode: 'SUSPENDED' })
    this.#suspends = await this.#refusing(() => this.#port.decideToSuspend())
    throw this.#stop
  }

  /** Lets a suspension wait for this work, and for what the handler does next. */
  #whileRunning<T>(work: Promise<T>): Promise<T> {
    this.#running.add(work)
    return work.finally(() => this.#running.delete(work))
  }

  /** No `catch` may take this error for the failure of the step, and compensate. */
  #stopForGood(error: GomqError): never {
    markRefused(this.#port, error)
    throw (this.#stop = error)
  }

  /** Ends a run with an error. A stored one would come again in each attempt, so the job is dead at once. */
  async #fail(thrown: unknown): Promise<undefined> {
    const error = this.#errors.storedIn(thrown)
    if (error === undefined) throw thrown
    const calls = this.#errors.uncaughtWith(error)
    try {
      if (calls.length > 0 && (await this.#port.decideToSuspend()))
        return void (await this.#port.suspendAsDecided(suspensionToFail(calls)))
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

/** The port throws if the attempt is over, or its worker is closing. That stops all branches at once. */
async function orStop<T>(call: () => T): Promise<Awaited<T>> {
  try {
    return await call()
  } catch (error) {
    if (error instanceof GomqError) allowUnhandled(error)
    throw error
  }
}

function endOfTick(): Promise<void> {
  return new Promise((resolve) => setImmediate(resolve))
}

function waitsInStep(name: string, outer: string): GomqError {
  return new GomqError(
    'INVALID_ARGUMENT',
    `${shown(name)} would suspend the job inside the step ${shown(outer)}, whose function would then run again; call or sleep outside of steps`,
  )
}
