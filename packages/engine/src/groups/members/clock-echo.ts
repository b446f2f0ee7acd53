import type { DispatchPacket } from '@gomq/protocol'
import type { EngineContext } from '../../context/engine-context.js'

/** A reading of a member's clock. Dispatches repeat it, so that the member can tell how old they are at most. */
export class ClockEcho {
  readonly #context: EngineContext
  readonly #clockMs: number
  readonly #heardMs: number
  readonly #heardMonotonicMs: number

  /** @param clockMs  from a CREDIT that has just arrived */
  constructor(context: EngineContext, clockMs: number) {
    this.#context = context
    this.#clockMs = clockMs
    this.#heardMs = context.delivery.nowMs
    this.#heardMonotonicMs = this.#monotonicMs
  }

  /** The fields for a dispatch that is made now. */
  get fields(): Pick<DispatchPacket, 'clockMs' | 'sinceClockMs'> {
    // Recalls count in the engine's time, but that time may jump ahead.
    const sinceMs = Math.min(this.#context.delivery.nowMs - this.#heardMs, this.#monotonicMs - this.#heardMonotonicMs)
    return { clockMs: this.#clockMs, sinceClockMs: Math.max(0, Math.floor(sinceMs)) }
  }

  get #monotonicMs(): number {
    return this.#context.options.outbox.monotonicMs?.() ?? this.#context.delivery.nowMs
  }
}
