import type { EngineContext } from '../context/engine-context.js'
import { CLIENTS_LOST_GRACE_MS, PRODUCER_SWEEP_MS, PRODUCERS_FORGOTTEN_AT_ONCE } from '../limits.js'
import type { Timed } from '../time/timed.js'

/** Forgets producers that have been idle for a long time. */
export class ProducerSweep implements Timed {
  readonly #context: EngineContext
  #nextMs = 0

  constructor(context: EngineContext) {
    this.#context = context
  }

  get nextDeadlineMs(): number {
    return this.#nextMs
  }

  /** Called when this broker becomes the leader. */
  start(nowMs: number): void {
    // The first sweep waits until the wills of the previous leader's clients were handled. The state of the producers
    // shows which wills were already published.
    this.#nextMs = nowMs + 2 * CLIENTS_LOST_GRACE_MS
  }

  handleTick(nowMs: number): void {
    if (nowMs < this.#nextMs) return
    this.#nextMs = nowMs + PRODUCER_SWEEP_MS
    const { state, queue } = this.#context
    const idle = state.producers.idle(nowMs)
    for (let at = 0; at < idle.length; at += PRODUCERS_FORGOTTEN_AT_ONCE) {
      const producerIds = idle.slice(at, at + PRODUCERS_FORGOTTEN_AT_ONCE)
      queue.appendControl([{ kind: 'forgetProducers', producerIds }], nowMs)
    }
  }
}
