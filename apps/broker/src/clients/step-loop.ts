import type { Peer } from './peer.js'

/** Callbacks of a step loop. */
export interface StepLoopOptions {
  /** Called at the end of each step. No input waits then, unless the loop was halted during the step. */
  afterStep(): void
  /** An input has thrown an error, which is a bug. No further input runs. */
  onError(error: unknown): void
  /** Whether output may be sent now; called before peers are flushed. By default, output may always be sent. */
  mayFlush?(): boolean
  /** Output may not be sent: the loop is halted until {@link StepLoop.resume}. */
  onHalted?(): void
}

/**
 * Runs the inputs of the engine one after another, then flushes every peer that has output. An input that arrives while
 * another runs waits for it, so that the engine is never called recursively. While the loop is halted, inputs wait
 * and nothing is sent.
 */
export class StepLoop {
  readonly #options: StepLoopOptions
  #waiting: (() => void)[] = []
  readonly #dirty = new Set<Pick<Peer, 'flush'>>()
  #isRunning = false
  #isHalted = false
  #isStopped = false

  constructor(options: StepLoopOptions) {
    this.#options = options
  }

  get isHalted(): boolean {
    return this.#isHalted
  }

  /** Runs `input` now, or after the one that is running. */
  step(input: () => void): void {
    if (this.#isStopped) return
    if (this.#isRunning || this.#isHalted) {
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
    if (this.#isHalted || this.#options.mayFlush?.() === false) return
    for (const peer of this.#dirty) if (isMeant(peer) && this.#dirty.delete(peer)) peer.flush()
  }

  /** Makes inputs wait and peers keep their output. Calling it again does nothing. */
  halt(): void {
    if (this.#isHalted || this.#isStopped) return
    this.#isHalted = true
    this.#options.onHalted?.()
  }

  /** Continues with the inputs that wait. Does nothing if the loop is not halted. */
  resume(): void {
    if (!this.#isHalted) return
    this.#isHalted = false
    this.step(() => undefined)
  }

  /** Drops all inputs from now on. */
  stop(): void {
    this.#isStopped = true
    this.#waiting = []
    this.#dirty.clear()
  }

  #settle(): void {
    while (!this.#isHalted && (this.#waiting.length > 0 || this.#dirty.size > 0)) {
      const inputs = this.#waiting
      this.#waiting = []
      for (const input of inputs) input()
      if (this.#dirty.size > 0) this.#flush()
    }
  }

  #flush(): void {
    if (this.#options.mayFlush?.() === false) return this.halt()
    for (const peer of this.#dirty) {
      this.#dirty.delete(peer)
      peer.flush()
    }
  }
}
