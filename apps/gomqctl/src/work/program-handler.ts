import { constants } from 'node:os'
import { durationText } from '@gomq/api'
import type { GroupMessage } from '@gomq/client'
import { runsOnce } from '@gomq/client/internal'
import { jobTraitsOf } from '@gomq/protocol'
import { plainValueOf } from '../messages/plain-value.js'
import type { Reporter } from '../output/reporter.js'
import { OrphanWatcher } from './orphan-watcher.js'
import { unusableBy } from './program-file.js'
import { type ProgramEnd, ProgramRun } from './program-run.js'
import { failureOf, inputOf, resultOf } from './program-values.js'

/**
 * The signals that end the worker. SIGTERM, which a deployment sends, lets the programs finish. The others come from a
 * terminal, which does not reach the programs, so they are passed on.
 */
const SIGNALS = ['SIGINT', 'SIGTERM', 'SIGHUP', 'SIGQUIT'] as const

/** How the program runs. */
export interface ProgramOptions {
  /** Milliseconds that one run may take. */
  readonly timeout?: number
  readonly jsonResult?: boolean
}

/** The handler of a worker that runs a program for each message. It handles signals until it is disposed. */
export class ProgramHandler implements Disposable {
  /** The exit code of gomqctl, once {@link stopped} or {@link closing} has fired. */
  exitCode: number | undefined
  readonly #words: readonly string[]
  readonly #options: ProgramOptions
  readonly #reporter: Reporter
  readonly #runs = new Set<ProgramRun>()
  readonly #watcher = new OrphanWatcher()
  readonly #stop = new AbortController()
  readonly #close = new AbortController()
  #isSignalled = false

  constructor(words: readonly string[], options: ProgramOptions, reporter: Reporter) {
    this.#words = words
    this.#options = options
    this.#reporter = reporter
    for (const signal of SIGNALS) process.on(signal, this.#handleSignal)
    process.on('exit', this.#killAll)
  }

  /** Fires when the worker must take no more messages, and end when its programs have finished. */
  get closing(): AbortSignal {
    return this.#close.signal
  }

  /** Fires when the worker must end: its programs got a signal, cannot be started, or have lost their output. */
  get stopped(): AbortSignal {
    return this.#stop.signal
  }

  /** Runs the program. @returns the result of a job @throws Error  the program has failed */
  async handle(message: GroupMessage): Promise<unknown> {
    // The worker enforces a job's own limit, which replaces this one.
    const timeout = jobTraitsOf(message.topic).attemptTimeoutMs === undefined ? this.#options.timeout : undefined
    const run = new ProgramRun(inputOf(message, this.#words))
    this.#runs.add(run)
    this.#watcher.watch(this.#runs)
    // Without this, a worker that is stopping gives the message away after `ackTimeoutMs`, while the program runs.
    void message.extend(Number.POSITIVE_INFINITY)
    message.signal.addEventListener('abort', () => {
      if (message.signal.reason !== this.stopped.reason) run.stop()
    })
    let lateness: string | undefined
    const stopLate = () => {
      if (run.stop()) lateness = `not done within ${durationText(timeout!)}`
    }
    const timer = timeout === undefined ? undefined : setTimeout(stopLate, timeout)
    let end: ProgramEnd
    try {
      end = await run.ended
    } catch (error) {
      return this.#handleUnstarted(message, error)
    } finally {
      clearTimeout(timer)
      this.#runs.delete(run)
      this.#watcher.watch(this.#runs)
    }
    if (end.isOutputLost) this.#abandon(new Error('the output of the program could not be printed'))
    // A supervisor may send its SIGTERM to all processes. That is no failure of the program.
    const isTerminated = end.signal === 'SIGTERM' || end.exitCode === 128 + constants.signals.SIGTERM
    if (isTerminated && this.closing.aborted && lateness === undefined) this.#abandon(failureOf(end, undefined))
    if (end.exitCode !== 0 || lateness !== undefined) throw failureOf(end, lateness)
    return this.#parsed(resultOf(end))
  }

  [Symbol.dispose](): void {
    this.#killAll()
    this.#watcher[Symbol.dispose]()
    for (const signal of SIGNALS) process.off(signal, this.#handleSignal)
    process.off('exit', this.#killAll)
  }

  /** A program that is missing would fail every message. So the message goes back, and the worker ends. */
  #handleUnstarted(message: GroupMessage, error: unknown): void {
    const unusable = unusableBy(this.#words[0]!, (error as NodeJS.ErrnoException).code)
    if (unusable === undefined) throw error
    if (this.exitCode === undefined) this.#reporter.warn(unusable.text)
    this.exitCode ??= unusable.exitCode
    // A release could end a job that an earlier worker has handed over, and a hand-over one that runs at most once.
    if (!runsOnce(message)) this.#abandon(error as Error)
    void message.release()
    this.#stop.abort()
  }

  /**
   * Abandons a message whose program has started. A stopped worker counts no attempt for what its handler throws,
   * unless the message must not run twice: then it becomes a dead letter.
   */
  #abandon(cause: Error): never {
    this.#stop.abort()
    throw cause
  }

  /** The work is done, so a job whose output is not JSON is done too, and says why it has no result. */
  #parsed(result: string | Uint8Array | undefined): unknown {
    if (result === undefined || this.#options.jsonResult !== true) return result
    try {
      return plainValueOf(result, 'the output').value
    } catch (error) {
      // The worker stores the error with which the encoding of a result fails.
      return {
        toJSON() {
          throw error
        },
      }
    }
  }

  readonly #handleSignal = (signal: NodeJS.Signals): void => {
    this.exitCode ??= 128 + constants.signals[signal]
    if (this.#isSignalled && this.#runs.size === 0) process.exit(this.exitCode)
    const isFirst = !this.#isSignalled
    this.#isSignalled = true
    if (isFirst && signal === 'SIGTERM') this.#close.abort()
    else {
      this.#stop.abort()
      for (const run of this.#runs) run.signal(isFirst ? signal : 'SIGKILL')
    }
    if (isFirst && this.#runs.size > 0)
      this.#reporter.report('gomqctl: waiting for the running programs; a second signal kills them')
  }

  readonly #killAll = (): void => {
    for (const run of this.#runs) run.signal('SIGKILL')
  }
}
