import type { Peer } from './peer.js'

/** Callbacks of a step loop. */
export interface StepLoopOptions {
  /** Called at the end of each step. No input waits then, unless the loop was suspended during the step. */
  afterStep(): void
  /** An input has thrown an error, which is a bug. No further input runs. */
  onError(error: unknown): void
  /** Whether output may be sent now; called before peers are flushed. By default, output may always be sent. */
  mayFlush?(): boolean
  /** Output may not be sent: the loop is suspended until {@link StepLoop.resume}. */
  onSuspended?(): void
}

/**
 * Runs the inputs of the engine one after another, then flushes every peer that has output. An input that arrives while
 * another runs waits for it, so that the engine is never called recursively. While the loop is suspended, inputs wait
 * and nothing is sent.
 */
export class StepLoop {
  readonly #options: StepLoopOptions
  #waiting: (() => void)[] = []
  readonly #dirty = new Set<Pick<Peer, 'flush'>>()
  #isRunning = false
  #isSuspended = false
  #isStopped = false

  constructor(options: StepLoopOptions) {
    this.#options = options
  }

  get isSuspended(): boolean {
    return this.#isSuspended
  }

  /** Runs `input` now, or after the one that is running. */
  step(input: () => void): void {
    if (this.#isStopped) return
    if (this.#isRunning || this.#isSuspended) {
      this.#waiting.push(input)
      return
    }
    this.#isRunning = true
    try {
      input()
      this.#settle()
      this.#options.afterStep()
    } catch (error) {
      this.stop()
      this.#options.onError(error)
    } finally {
      this.#isRunning = false
    }
  }

  /** The peer has output to flush at the end of the step. */
  markDirty(peer: Pick<Peer, 'flush'>): void {
    this.#dirty.add(peer)
  }

  /** Flushes these peers within a step, if output may leave now. */
  flushEarly(isMeant: (peer: Pick<Peer, 'flush'>) => boolean): void {
    if (this.#isSuspended || this.#options.mayFlush?.() === false) return
    for (const peer of this.#dirty) if (isMeant(peer) && this.#dirty.delete(peer)) peer.flush()
  }

  /** Makes inputs wait and peers keep their output. Calling it again does nothing. */
  suspend(): void {
    if (this.#isSuspended || this.#isStopped) return
    this.#isSuspended = true
    this.#options.onSuspended?.()
  }

  /** Continues with the inputs that wait. Does nothing if the loop is not suspended. */
  resume(): void {
    if (!this.#isSuspended) return
    this.#isSuspended = false
    this.step(() => undefined)
  }

  /** Drops all inputs from now on. */
  stop(): void {
    this.#isStopped = true
    this.#waiting = []
    this.#dirty.clear()
  }

  #settle(): void {
    while (!this.#isSuspended && (this.#waiting.length > 0 || this.#dirty.size > 0)) {
      const inputs = this.#waiting
      this.#waiting = []
      for (const input of inputs) input()
      if (this.#dirty.size > 0) this.#flush()
    }
  }

  #flush(): void {
    if (this.#options.mayFlush?.() === false) return this.suspend()
    for (const peer of this.#dirty) {
      this.#dirty.delete(peer)
      peer.flush()
    }
  }
}
