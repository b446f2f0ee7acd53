import { performance } from 'node:perf_hooks'
import type { Losable } from '../../session/groups/message-losses.js'

/** How the program is told to stop working on a message, and for how long a closing worker waits for it. */
export class AttemptStop {
  /** Whether a closing worker has told the handler to stop, and releases the message if the handler throws. */
  handsOver = false
  /** Whether a closing worker has stopped the job, so that another worker goes on from its checkpoint. */
  isAtCheckpoint = false
  #isAwaited = false
  readonly #held: Losable
  #controller: AbortController | undefined
  /** The program's last call of `extend`. */
  #extension: { readonly atMs: number; readonly ms: number | undefined } | undefined

  constructor(held: Losable) {
    this.#held = held
  }

  /** Made on first use, because most handlers never read it. */
  get signal(): AbortSignal {
    if (this.#controller === undefined) {
      const abort = new AbortController()
      this.#controller = abort
      this.#held.onLost = (error) => abort.abort(error)
      const reason = this.#held.cancelledBy ?? this.#held.lostBy
      if (reason !== undefined) abort.abort(reason)
    }
    return this.#controller.signal
  }

  /** Whether {@link ask} was called. */
  get isAwaited(): boolean {
    return this.#isAwaited
  }

  abort(reason: unknown): void {
    void this.signal
    this.#controller!.abort(reason)
  }

  /** Like {@link abort}, but the worker waits for the handler, even in a thread. */
  ask(reason: unknown): void {
    this.#isAwaited = true
    this.abort(reason)
  }

  /** @param ms  undefined: the group's `ackTimeoutMs` */
  handleExtended(ms: number | undefined): void {
    this.#extension = { atMs: performance.now(), ms }
  }

  /** Milliseconds that are left of the time that the program has last asked for; 0: none. */
  extendedMs(ackTimeoutMs: number): number {
    if (this.#extension === undefined) return 0
    return Math.max(0, this.#extension.atMs + (this.#extension.ms ?? ackTimeoutMs) - performance.now())
  }
}
